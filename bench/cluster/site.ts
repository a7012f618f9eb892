// One cluster for either load balancer: an API server, the controllers of its manifests, a webhook, three speakers in one gossip ring, and two
// routers for BGP. Both get the same objects, flags, environment and credentials, as in their Pods.

import { randomBytes } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import {
  accountOf,
  addControlPlane,
  CONTROL_PLANE,
  ControlPlane,
} from '../../test/cluster/support/control-plane.ts'
import { inPod } from '../../test/cluster/support/in-pod.ts'
import { layer2Text, POOL4, podName, podText } from '../../test/cluster/support/layer2-objects.ts'
import {
  addressOfNode,
  COMMUNITY,
  NAMES,
  NAMESPACE,
  NODE_ASN,
  type NodeName,
  namespaceText,
  objectText,
  peerText,
  poolText,
  ROUTER,
  SHOP,
} from '../../test/cluster/support/objects.ts'
import { connectWebhook } from '../../test/cluster/support/webhook.ts'
import { Hearing } from '../../test/support/lab/hearing.ts'
import { metallbManifest } from '../../test/support/metallb/manifest.ts'
import { buildOf, METALLB } from '../../test/support/metallb/programs.ts'
import { nodeText } from '../../test/support/objects/many-services.ts'
import { Component } from '../../test/support/site/component-process.ts'
import { imageFrr } from '../../test/support/site/frr-versions.ts'
import { frrFlagsOf, openSite, type Site } from '../../test/support/site/site.ts'
import type { LabFrr } from '../../tools/lab/frr.ts'
import type { Netns } from '../../tools/lab/netns.ts'
import { inCgroup, startProbes } from './kubelet.ts'

export interface LoadBalancer {
  readonly name: 'Ferrule' | 'MetalLB'
  /** The program of a role, and its first arguments. */
  command(role: 'controller' | 'speaker'): Promise<readonly [string, ...string[]]>
  install(plane: ControlPlane): Promise<void>
}

const WEBHOOK_MANIFESTS = join(import.meta.dirname, '../../manifests/webhook')

/** `program` is a bin/ferrule.js. */
export const ferrule = (program: string): LoadBalancer => ({
  name: 'Ferrule',
  command: async (role) => [program, role],
  install: async (plane) => {
    await plane.install()
    await plane.server.kubectl('apply', '--server-side', '-k', WEBHOOK_MANIFESTS)
  },
})

/** In native mode, its lightest and fastest. */
export const metallb: LoadBalancer = {
  name: 'MetalLB',
  command: async (role) => [await buildOf(METALLB, role)],
  install: async (plane) => {
    await plane.apply(metallbManifest('native') + namespaceText(SHOP))
    await plane.server.crdsEstablished()
  },
}

export interface BenchNode {
  readonly name: NodeName
  readonly netns: Netns
  readonly speaker: Component
  readonly frr: LabFrr | undefined
}

export interface BenchCluster extends AsyncDisposable {
  readonly site: Site
  readonly nodes: readonly BenchNode[]
  readonly plane: ControlPlane
  /** The leader first. Ferrule also has a stand-by. */
  readonly controllers: readonly Component[]
  readonly speakers: readonly Component[]
  /** Empty for MetalLB, and without BGP. */
  readonly frrs: readonly LabFrr[]
  /** One for each node and router. */
  readonly hearings: readonly Hearing[]
}

/** A pool on layer 2, for Services that ask for it. */
export const LAN_POOL = 'lan'
export const LAYER2_OBJECTS =
  poolText(LAN_POOL, `"${POOL4}"`, { autoAssign: false }) +
  layer2Text(LAN_POOL, { ipAddressPools: [LAN_POOL] })

const ROUTERS = [ROUTER.address, '192.0.2.2']
const FLAGS = ['--port=9120', '--log-level=info', '--health-probe-port=17472']
/** Both controllers make their Pod the owner of a status. */
const CONTROLLER_POD = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'controller', namespace: NAMESPACE },
  spec: {
    serviceAccountName: 'controller',
    automountServiceAccountToken: false,
    containers: [{ name: 'controller', image: 'controller' }],
  },
}

interface ClusterSetUp {
  /** Without BGP the cluster has no routers, no FRR and no pool. */
  readonly hasBgp: boolean
  /** More flags and variables for all processes. */
  readonly args?: readonly string[]
  readonly env?: Readonly<Record<string, string>>
}

/** Resolves when all sessions are up. */
export async function openBenchCluster(
  balancer: LoadBalancer,
  options: ClusterSetUp,
): Promise<BenchCluster> {
  await using stack = new AsyncDisposableStack()
  const site = stack.use(await openSite(await imageFrr()))
  const parts = await addControlPlane(site)
  const plane = new ControlPlane(parts)
  await balancer.install(plane)
  const nodes = NAMES.map((node) =>
    nodeText({ node, nodeAddress: addressOfNode(node), nodeAsn: NODE_ASN, ...ROUTER }),
  )
  await plane.applyWithStatus([...nodes, ...NAMES.map((node) => podText(node))].join(''))
  await plane.apply(JSON.stringify(CONTROLLER_POD))
  const place = { site, plane, balancer, ...options }
  // MetalLB's server reads its certificate from this folder in TMPDIR, whatever --cert-dir says.
  const certDir = join(site.dir, 'k8s-webhook-server/serving-certs')
  const controller = await startRole(place, {
    role: 'controller',
    netns: plane.control,
    env: { METALLB_HOST: CONTROL_PLANE, METALLB_POD_NAME: 'controller', TMPDIR: site.dir },
    args: ['--webhook-mode=enabled', `--cert-dir=${certDir}`],
  })
  await connectWebhook(plane, certDir)
  const controllers =
    balancer.name === 'Ferrule' ? [controller, await startStandBy(place)] : [controller]
  const hearings = options.hasBgp ? await startRouters(place) : []
  await writeFile(join(site.dir, 'secretkey'), randomBytes(16).toString('base64url'))
  const started = []
  for (const node of NAMES) started.push(await startNode(place, node))
  for (const hearing of hearings) await hearing.established()
  const owned = stack.move()
  return {
    site,
    nodes: started,
    plane,
    controllers,
    hearings,
    speakers: started.map(({ speaker }) => speaker),
    frrs: started.flatMap(({ frr }) => frr ?? []),
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  }
}

interface Place extends ClusterSetUp {
  readonly site: Site
  readonly plane: ControlPlane
  readonly balancer: LoadBalancer
}

async function startStandBy(place: Place): Promise<Component> {
  const [name, address] = ['stand-by', '192.0.2.4']
  const { site, plane } = place
  await plane.apply(JSON.stringify({ ...CONTROLLER_POD, metadata: { name, namespace: NAMESPACE } }))
  return await startRole(place, {
    role: 'controller',
    netns: await site.addMachine('standby', [`${address}/24`]),
    env: { METALLB_HOST: address, METALLB_POD_NAME: name },
    args: ['--webhook-mode=enabled', `--cert-dir=${site.dir}/k8s-webhook-server/serving-certs`],
  })
}

async function startRouters({ site, plane }: Place): Promise<Hearing[]> {
  const peers = ROUTERS.map((address, at) => peerText(`router-${at + 1}`, { address }))
  const advertisement = objectText('BGPAdvertisement', 'all', {
    ipAddressPools: ['all'],
    communities: [COMMUNITY],
  })
  // MetalLB's native mode rejects this field.
  await plane.apply(poolText() + advertisement + peers.join('').replace(/.*connectTime.*/g, ''))
  const hearings: Hearing[] = []
  for (const [at, address] of ROUTERS.entries()) {
    const netns = await site.addMachine(`router${at + 1}`, [`${address}/24`])
    const witness = await site.startWitness({ netns, asn: ROUTER.asn })
    hearings.push(...NAMES.map((node) => new Hearing(witness, addressOfNode(node))))
  }
  return hearings
}

async function startNode(place: Place, node: NodeName): Promise<BenchNode> {
  const { site, balancer, hasBgp } = place
  const address = addressOfNode(node)
  const netns = await site.addMachine(node, [`${address}/24`])
  const isFerrule = balancer.name === 'Ferrule'
  const frr = isFerrule && hasBgp ? await site.startFrr(netns) : undefined
  const args = [
    ...(isFerrule ? [`--state-dir=${site.makeDir(`${node}/state`)}`] : []),
    ...(frr ? frrFlagsOf(frr) : []),
  ]
  const env = {
    METALLB_NODE_NAME: node,
    METALLB_POD_NAME: podName(node),
    METALLB_HOST: address,
    METALLB_ML_BIND_ADDR: address,
    METALLB_ML_LABELS: 'app=metallb,component=speaker',
    METALLB_ML_SECRET_KEY_PATH: site.dir,
  }
  const speaker = await startRole(place, { role: 'speaker', netns, env, args })
  return { name: node, netns, frr, speaker }
}

interface RoleStart {
  readonly role: 'controller' | 'speaker'
  readonly netns: Netns
  readonly env: Readonly<Record<string, string>>
  readonly args: readonly string[]
}

async function startRole(
  { site, plane, balancer, hasBgp, ...more }: Place,
  { role, netns, env, args }: RoleStart,
): Promise<Component> {
  const name = `${role}-${netns.name}`
  const login = await plane.server.access(accountOf(role), 'inside')
  const [file, ...first] = await balancer.command(role)
  const variables = Object.entries({ ...env, ...more.env, METALLB_NAMESPACE: NAMESPACE })
  const pod = await inPod(file, login, join(site.dir, `${name}-account`))
  const program = ['env', ...variables.map((pair) => pair.join('=')), ...pod]
  const mode = balancer.name === 'Ferrule' && !hasBgp ? ['--layer2-only'] : []
  const all = [...first, ...FLAGS, ...mode, ...args, ...(more.args ?? [])]
  const prefix = await inCgroup(site)
  const component = new Component({ netns, dir: site.dir, name, prefix, program, args: all })
  site.defer(() => component.end())
  await component.start()
  // As in the manifests of each.
  const health = `http://${role === 'speaker' ? '127.0.0.1' : env.METALLB_HOST}:17472`
  const periods = {
    [`${health}/healthz`]: 10,
    [`${health}/readyz`]: balancer.name === 'Ferrule' ? 5 : 10,
  }
  await startProbes(site, { netns, logPath: join(site.dir, `${name}-probes.log`), periods })
  return component
}
