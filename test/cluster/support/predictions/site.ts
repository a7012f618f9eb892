// The cluster of the drill `predictions`: three speakers, the webhook, two routers and a client. It also reads the wire.

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { execa } from 'execa'
import { parse } from 'yaml'
import type { NodeNetworkStatus } from '../../../../src/api/specs/node-network.ts'
import type { LabFrr } from '../../../../tools/lab/frr.ts'
import { programPath } from '../../../kube/support/programs.ts'
import { eventually } from '../../../support/harness/eventually.ts'
import { MAIN } from '../../../support/repository/program.ts'
import { openLayer2Cluster } from '../layer2-cluster.ts'
import {
  addressOfNode,
  endpointsText,
  NAMES,
  NAMESPACE,
  type NodeName,
  SHOP,
  serviceText,
} from '../objects.ts'
import { configureNeighbors, startClusterRouter } from '../router.ts'
import { answersTo, type OnWire, routesIn } from '../verdict-site.ts'
import { connectWebhook } from '../webhook.ts'
import {
  CLASSES,
  type Draws,
  NETWORKS6,
  objectsOf,
  passwordIn,
  placedHosts,
  ROUTERS,
} from './edits.ts'

const LOCAL = { externalTrafficPolicy: 'Local' }
const DUAL = { ipFamilyPolicy: 'RequireDualStack' }
const sharing = (port: number) => ({ loadBalancerIP: '192.0.2.175', ports: [{ port }] })
/** The name begins with the pool. */
const SERVICES: readonly [name: string, tier: string, pods: NodeName[], spec?: object][] = [
  ['lan-a', 'edge', ['n1']],
  ['lan-local', 'inner', ['n2'], LOCAL],
  ['both-a', 'inner', ['n2'], DUAL],
  ['both-local', 'edge', ['n1'], LOCAL],
  ['both-host', 'edge', ['n3'], { loadBalancerIP: '0.0.0.172' }],
  ['both-external', 'inner', ['n3'], { externalIPs: ['192.0.2.173'] }],
  ['both-class', 'edge', ['n1'], { loadBalancerClass: CLASSES.plain }],
  ['both-gateway', 'inner', ['n3'], { ...LOCAL, loadBalancerClass: CLASSES.gateway }],
  ['both-sharer-a', 'edge', ['n1', 'n2'], { ...LOCAL, ...sharing(80) }],
  ['both-sharer-b', 'inner', ['n2', 'n3'], { ...LOCAL, ...sharing(81) }],
  ['both-sharer-c', 'inner', ['n1'], sharing(82)],
  ['routed-a', 'inner', ['n1']],
  ['routed-dual', 'edge', ['n1'], DUAL],
  ['routed-local', 'edge', ['n3'], LOCAL],
  ['routed-without-pod', 'inner', []],
]
const GATEWAY_STATUS = { status: { loadBalancer: { ingress: [{ ip: '192.0.2.174' }] } } }

function servicesText(): string {
  const texts = SERVICES.map(([name, tier, pods, spec]) => {
    const service = parse(serviceText(name))
    const { annotations } = Object.assign(service.metadata, { labels: { tier } })
    // This one falls back to the pool `lan`, so its return shows that `externalIPs` is a request.
    if (name !== 'both-external') annotations['metallb.io/address-pool'] = name.split('-')[0]
    if (name.includes('sharer')) annotations['metallb.io/allow-shared-ip'] = 'key'
    Object.assign(service.spec, spec)
    const slices = pods.map((pod, at) =>
      endpointsText(name, pod).replace(`${name}-1`, `${name}-${pod}`).replace('.1.5', `.${at}.5`),
    )
    return `---\n${JSON.stringify(service)}\n${slices.join('')}`
  })
  return texts.join('')
}

/** With the policy Local, a node drops the traffic of a Service whose address it announces only for another one. */
function nodesReaching(service: string): readonly NodeName[] {
  const [, , pods, spec = {}] = SERVICES.find(([name]) => name === service)!
  return service.includes('sharer') && 'externalTrafficPolicy' in spec ? pods : NAMES
}

export interface Wire {
  /** By `namespace/name`, then by address. */
  readonly services: Readonly<Record<string, Readonly<Record<string, OnWire>>>>
  /** By `NODE ROUTER`, for each session that is up: how often it came up. */
  readonly sessions: Readonly<Record<string, number>>
}

export const listText = (items: readonly object[]): string =>
  JSON.stringify({ apiVersion: 'v1', kind: 'List', items })

const GRACE = '--grace-period-ms=1000'
const WEBHOOK = join(import.meta.dirname, '../../../../manifests/webhook')

export type PredictionSite = Awaited<ReturnType<typeof openPredictionSite>>

export async function openPredictionSite() {
  await using stack = new AsyncDisposableStack()
  const cluster = stack.use(await openLayer2Cluster({ frr: NAMES, speakerFlags: [GRACE] }))
  const { site, server, controller } = cluster
  const { folder } = site
  const client = await cluster.addVisitor('client', '192.0.2.50', 300)
  await client.netns.addAddresses(
    'eth0',
    NETWORKS6.map((network) => network.replace('/', '50/')),
  )
  const second = await cluster.addVisitor('second', ROUTERS.b)
  const routers = new Map<string, LabFrr>([
    [ROUTERS.a, await startClusterRouter(site, cluster.visitor.netns)],
    [ROUTERS.b, await startClusterRouter(site, second.netns)],
  ])
  for (const { name, netns } of cluster.nodes) {
    const addresses = NETWORKS6.map((network) => network.replace('/', `1${name.slice(1)}/`))
    await netns.addAddresses('eth0', addresses)
  }
  await server.kubectl('delete', 'ipaddresspools,l2advertisements', '--all', '-A')
  await controller.kill('SIGTERM')
  await server.kubectl('apply', '--server-side', '-k', WEBHOOK)
  controller.setFlags(GRACE)
  await controller.start()
  await connectWebhook(cluster, folder.path('certificate'))
  await cluster.apply(
    'apiVersion: v1\nkind: Node\nmetadata: {name: n4, labels: {kubernetes.io/hostname: n4}}',
  )
  await cluster.apply(servicesText())
  await server.kubectl(
    ...['patch', 'service', 'both-gateway', '-n', SHOP, '--subresource=status'],
    ...['--field-manager=gateway', '-p', JSON.stringify(GATEWAY_STATUS)],
  )

  const env = { KUBECONFIG: server.kubeconfig, KUBECACHEDIR: folder.path('cache'), KUBERC: 'off' }
  const kubectl = await programPath('kubectl')
  const ferrule = (args: readonly string[], input = '') =>
    execa(process.execPath, [MAIN, ...args, '--kubeconfig', server.kubeconfig], {
      input,
      reject: false,
    })
  let written = { secrets: '', password: undefined as unknown, isSharing: false }
  const open = stack.move()
  return {
    cluster,
    ferrule,
    /** Resolves with the warnings. */
    tryAtServer: async (verb: string, input: string) =>
      (await execa(kubectl, [verb, '--dry-run=server', '-f', '-'], { env, input })).stderr,

    async write(draws: Draws): Promise<void> {
      const isSharing = !draws.has('IPAddressPool both localSharing')
      // For a minute, a controller ranks the sharers by the order in which its writes arrived, and no command knows that.
      if (written.isSharing && !isSharing) {
        await controller.kill('SIGTERM')
        await controller.start()
      }
      const all = objectsOf(draws)
      const secrets = listText(all.filter(({ kind }) => kind === 'Secret'))
      if (secrets !== written.secrets) await cluster.apply(secrets)
      const objects = listText(all.filter(({ kind }) => kind !== 'Secret'))
      const { failed, stderr } = await ferrule(
        ['apply', '-f', '-', '--prune', '--allow-service-loss'],
        objects,
      )
      if (failed) throw new Error(stderr)
      const password = passwordIn(draws) ?? written.password
      if (password !== written.password)
        await configureNeighbors(routers.get(ROUTERS.b)!, [], `password ${password}`)
      written = { secrets, password, isSharing }
      const placed = placedHosts(draws)
      if (!placed) return
      await eventually(async () => {
        const pools = await cluster.list('IPAddressPool', NAMESPACE)
        const networks: NodeNetworkStatus[] = pools.flatMap((it) => it.status?.nodeNetworks ?? [])
        assert.deepEqual(
          networks.flatMap(({ addresses }) => addresses),
          placed,
        )
      })
    },

    async readWire(): Promise<Wire> {
      const given = (await cluster.list('Service', SHOP)).map(({ metadata, status }) => ({
        key: `${SHOP}/${metadata.name}`,
        nodes: nodesReaching(metadata.name),
        addresses: (status.loadBalancer.ingress ?? []).map(
          ({ ip }: { ip: string }) => ip,
        ) as string[],
      }))
      const [answers, tables, sessions] = await Promise.all([
        answersTo(client, [...new Set(given.flatMap(({ addresses }) => addresses))]),
        Promise.all(routers.values().map(routesIn)),
        Promise.all(routers.entries().map(sessionsOf)),
      ])
      const onWire = (address: string, nodes: readonly NodeName[]): OnWire => ({
        bgp: nodes.filter((node) => tables.some((table) => table.get(address)?.includes(node))),
        layer2: nodes.filter((node) =>
          answers.some((frame) => frame.address === address && cluster.nameOf(frame.from) === node),
        ),
      })
      const services = given.map(({ key, addresses, nodes }) => [
        key,
        Object.fromEntries(addresses.map((address) => [address, onWire(address, nodes)])),
      ])
      return {
        services: Object.fromEntries(services),
        sessions: Object.fromEntries(sessions.flat()),
      }
    },
    [Symbol.asyncDispose]: () => open.disposeAsync(),
  }
}

async function sessionsOf([address, router]: [string, LabFrr]): Promise<[string, number][]> {
  type Neighbors = Record<string, { bgpState: string; connectionsEstablished: number }>
  const neighbors = await router.show<Neighbors>('show bgp neighbors')
  return NAMES.flatMap((node) => {
    const { bgpState, connectionsEstablished } = neighbors[addressOfNode(node)]!
    return bgpState === 'Established' ? [[`${node} ${address}`, connectionsEstablished]] : []
  })
}
