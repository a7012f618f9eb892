// A cluster without kubelets in the network of the tier `nodes`. Two nodes run kube-proxy in IPVS mode, FRR, a speaker and
// one Pod. The API server is the one in memory: a real one takes the guest 90 s before it serves the CRDs.

import { symlink, writeFile } from 'node:fs/promises'
import { createServer as createWebServer } from 'node:http'
import { connect, createServer, type Server } from 'node:net'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { parseAllDocuments, stringify } from 'yaml'
import { pathOf, RESOURCES, type ServedKind } from '../../../src/kube/client/resources.ts'
import type { Netns } from '../../../tools/lab/netns.ts'
import { until } from '../../../tools/lab/until.ts'
import { writeKubeconfig } from '../../kube/support/access.ts'
import { Daemon } from '../../kube/support/daemon.ts'
import { programPath } from '../../kube/support/programs.ts'
import { addOutside, addressing, connectNode, type Outside } from '../../nodes/support/machines.ts'
import {
  addressesOf,
  bothOf,
  CONTROL_PLANE,
  type Dual,
  type NodeName,
  numberOf,
  ONE_RACK,
  onLink,
  podSubnets,
} from '../../nodes/support/network.ts'
import { kubeProxyConfig } from '../../nodes/support/node-files.ts'
import {
  CONFIGURATION,
  type ProxiedService,
  SERVICES,
  serviceText,
} from '../../nodes/support/proxied-services.ts'
import {
  type FakeApiServer,
  type FakeObject,
  reply,
  startFakeApiServer,
} from '../../support/api-server/fake-api-server.ts'
import { NAMESPACE } from '../../support/objects/build.ts'
import type { Component } from '../../support/site/component-process.ts'
import { getFrom, inside } from '../../support/site/inside.ts'
import { gossipFlagsOf, openSite, type Site } from '../../support/site/site.ts'
import { PATIENCE } from './wire.ts'

const NAMES = ['n1', 'n2'] as const
const API_PORT = 6443
const POD_PORT = 8080
const PROXY_METRICS_PORT = 10_249
/** One line for each family. */
const SYNCED = /^kubeproxy_sync_proxy_rules_duration_seconds_count\S* [1-9]/gm

export interface IpvsNode {
  readonly name: NodeName
  readonly netns: Netns
  readonly speaker: Component
  /** Starts kube-proxy, or starts it again. Resolves when the kernel has all its rules. */
  startProxy(settings: { readonly strictARP: boolean }): Promise<void>
}

export interface IpvsCluster extends Outside {
  readonly nodes: readonly IpvsNode[]
  /** Advertises one of the held Services on layer 2. */
  advertise(service: ProxiedService): void
}

/**
 * Resolves when the controller has given all Services their addresses. The `held` ones have no advertisement yet. They exist
 * from the start, because each change of a Service costs kube-proxy hundreds of processes. The test starts kube-proxy and the speakers.
 */
export async function openIpvsCluster(
  stack: AsyncDisposableStack,
  held: readonly ProxiedService[],
): Promise<IpvsCluster> {
  const site = stack.use(await openSite())
  const control = await site.addMachine('control', onLink(CONTROL_PLANE))
  const api = await startApi(site, control)
  const kubeconfig = site.folder.path('kubeconfig')
  await writeKubeconfig(kubeconfig, {
    url: `http://${CONTROL_PLANE.v4}:${API_PORT}`,
    authority: '',
    token: '',
  })
  const put = (object: FakeObject) => api.put(listOf(object), object)
  const all = [...SERVICES, ...held]
  const services = all.map(serviceObject)
  const configuration = [...objectsIn(CONFIGURATION), ...held.map(ownPool)]
  for (const object of [
    ...NAMES.map(nodeObject),
    ...configuration,
    ...services,
    ...all.flatMap(endpointSlices),
  ])
    put(object)

  const controller = site.addController(control, { source: ['--kubeconfig', kubeconfig] })
  await controller.start()
  const outside = await addOutside({ site, racks: ONE_RACK })
  const nodes: IpvsNode[] = []
  for (const name of NAMES) nodes.push(await addNode(site, name, kubeconfig))
  const hasStatus = (service: FakeObject) =>
    api.get(`${listOf(service)}/${service.metadata.name}`)?.status
  await until('the Services have addresses', () => services.every(hasStatus), PATIENCE)
  await controller.end()
  return {
    ...outside,
    nodes,
    advertise: ({ name }) =>
      put(configurationObject('L2Advertisement', name, { ipAddressPools: [name] })),
  }
}

const listOf = ({ kind, metadata: { namespace } }: FakeObject): string =>
  pathOf(RESOURCES[kind as ServedKind], { namespace })

async function startApi(stack: AsyncDisposableStack, control: Netns): Promise<FakeApiServer> {
  const api = stack.use(await startFakeApiServer())
  // The client of kube-proxy finds no items in an object of the kind `List`.
  api.intercept = (asked, response) => {
    if (asked.method !== 'GET' || asked.query.has('watch')) return false
    const [status, body] = api.answer(asked) as [number, FakeObject]
    reply(
      response,
      status,
      body.kind === 'List' ? { metadata: body.metadata, items: body.items } : body,
    )
    return true
  }
  const relay = createServer((client) => {
    const server = connect(Number(new URL(api.url).port), '127.0.0.1')
    pipeline(client, server, client, () => server.destroy())
  })
  listen(control, relay, API_PORT)
  return api
}

/** The server lasts as long as this process, and does not keep it alive. */
function listen(netns: Netns, server: Server, port: number): void {
  using _ = inside(netns)
  server.listen(port).unref()
}

async function addNode(site: Site, name: NodeName, kubeconfig: string): Promise<IpvsNode> {
  const dir = site.makeDir(name)
  const netns = await site.net.addNetns(name, { forwarding: true })
  await connectNode({ site, racks: ONE_RACK }, name)
  await addPod(site, name)
  const { speaker } = await site.addNode(netns, {
    source: ['--kubeconfig', kubeconfig],
    flags: ['--port', '0', ...gossipFlagsOf(addressesOf(name).v4, [addressesOf(NAMES[0]).v4])],
  })
  const argv = [
    'env',
    `PATH=${await legacyIptables(dir)}`,
    await programPath('kube-proxy'),
    '--config=kube-proxy.yaml',
  ]
  const proxy = new Daemon({ name: 'kube-proxy', dir, argv, netns })
  const startProxy: IpvsNode['startProxy'] = async ({ strictARP }) => {
    await proxy.stop('SIGKILL')
    const config = kubeProxyConfig({ name, ...addressing(name, ONE_RACK) }, 'ipvs')
    const clientConnection = { kubeconfig, contentType: 'application/json' }
    const ipvs = { strictARP, syncPeriod: '1h' }
    await writeFile(join(dir, 'kube-proxy.yaml'), stringify({ ...config, clientConnection, ipvs }))
    await proxy.start(async () => true)
    const hasSynced = async () =>
      (await getFrom(netns, PROXY_METRICS_PORT, '/metrics')).match(SYNCED)?.length === 2
    await until(`kube-proxy on ${name} has set its rules`, hasSynced, {
      timeoutMs: 600_000,
      everyMs: 1_000,
    })
  }
  return { name, netns, speaker, startProxy }
}

/** Returns a PATH in which iptables is the legacy one, because the guest's nftables has no tables for IPv4 and IPv6. */
async function legacyIptables(dir: string): Promise<string> {
  for (const family of ['iptables', 'ip6tables']) {
    for (const ending of ['', '-save', '-restore']) {
      await symlink('/usr/sbin/xtables-legacy-multi', join(dir, family + ending))
    }
  }
  return `${dir}:${process.env.PATH}`
}

function inPodSubnets(node: NodeName, host: number): Dual {
  const { v4, v6 } = podSubnets(numberOf(node))
  return { v4: v4.replace('0/24', String(host)), v6: v6.replace('/64', String(host)) }
}

const podOf = (node: NodeName): Dual => inPodSubnets(node, 2)

/** The Pod answers as those of test/nodes/support/web.ts do. */
async function addPod(site: Site, node: NodeName): Promise<void> {
  const pod = await site.addBehind(site.net.netns(node), {
    name: `web-${node}`,
    addresses: onLink(podOf(node)),
    ifname: 'cni0',
    gateways: onLink(inPodSubnets(node, 1)),
  })
  const server = createWebServer(({ socket }, response) =>
    response.end(`${pod.name} ${socket.remoteAddress}`),
  )
  listen(pod, server, POD_PORT)
}

const objectsIn = (yaml: string): FakeObject[] =>
  parseAllDocuments(yaml).map((document) => document.toJS())

const configurationObject = (kind: ServedKind, name: string, spec: object): FakeObject => ({
  apiVersion: RESOURCES[kind].apiVersion,
  kind,
  metadata: { name, namespace: NAMESPACE },
  spec,
})

const ownPool = ({ name, address: { v4, v6 } }: ProxiedService): FakeObject =>
  configurationObject('IPAddressPool', name, { addresses: [`${v4}/32`, `${v6}/128`] })

const nodeObject = (name: NodeName): FakeObject => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name },
  status: {
    addresses: bothOf(addressesOf(name)).map((address) => ({ type: 'InternalIP', address })),
  },
})

/** With the fields that a real API server fills in. */
function serviceObject(service: ProxiedService, index: number): FakeObject {
  const [object] = objectsIn(serviceText(service))
  const clusterIPs = [`10.96.0.${index + 1}`, `fd00:10:96::${index + 1}`]
  const ports = [{ port: 80, targetPort: POD_PORT, protocol: 'TCP' }]
  const filled = { clusterIP: clusterIPs[0], clusterIPs, ipFamilies: ['IPv4', 'IPv6'], ports }
  return { ...object!, spec: { ...(object!.spec as object), ...filled } }
}

const endpointSlices = ({ name: service }: ProxiedService): FakeObject[] =>
  (['v4', 'v6'] as const).map((family) => ({
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: {
      name: `${service}-${family}`,
      namespace: 'default',
      labels: { 'kubernetes.io/service-name': service },
    },
    addressType: `IP${family}`,
    ports: [{ name: '', port: POD_PORT, protocol: 'TCP' }],
    endpoints: NAMES.map((nodeName) => ({
      addresses: [podOf(nodeName)[family]],
      nodeName,
      conditions: { ready: true },
    })),
  }))
