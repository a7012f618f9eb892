// The cluster of the drill `verdicts`: three nodes with BGP and layer 2, a router with FRR, a client, and Services of every
// kind. It also reads the wire, which no code of Ferrule has a part in.

import type { LabFrr } from '../../../tools/lab/frr.ts'
import { letTimePass } from '../../support/harness/duration.ts'
import { type Layer2Cluster, openLayer2Cluster } from './layer2-cluster.ts'
import {
  type Layer2ServiceOptions,
  layer2ServiceText,
  layer2Text,
  POOL4,
  POOL6,
} from './layer2-objects.ts'
import {
  addressOfNode,
  endpointsText,
  NAMES,
  NODE_ASN,
  type NodeName,
  objectText,
  ROUTER,
} from './objects.ts'
import { configureNeighbors, startClusterRouter } from './router.ts'
import type { Visitor } from './visitor.ts'

/** By name: the Service, and the node of its Pod. */
export const SERVICES: Readonly<Record<string, Layer2ServiceOptions & { pod: NodeName }>> = {
  lan: { address: '192.0.2.193', pod: 'n1' },
  'lan-local': { address: '192.0.2.194', policy: 'Local', pod: 'n2' },
  'lan-dual': { address: '192.0.2.195,fd00:2::101', isDual: true, pod: 'n3' },
  'lan-three': { address: '192.0.2.196,192.0.2.197,192.0.2.198', pod: 'n1' },
  'routed-local': { address: '198.51.100.1', policy: 'Local', pod: 'n3' },
  'routed-dual': { address: '198.51.100.2,2001:db8:64::2', isDual: true, pod: 'n1' },
  both: { address: '192.0.2.161', pod: 'n2' },
}

/** A machine outside the cluster has this address of the pool. */
export const PRINTER = '192.0.2.250'

export const ipv6Of = (node: NodeName): string => `fd00:2::1${node.slice(1)}`

export const lanAdText = (spec: object = {}): string =>
  layer2Text('all', { ipAddressPools: ['all', 'both', 'needed'], ...spec })

export const routedAdText = (spec: object = {}): string =>
  objectText('BGPAdvertisement', 'all', {
    ipAddressPools: ['routed', 'both'],
    communities: [],
    ...spec,
  })

export const routerPeerText = (spec: object = {}): string =>
  objectText(
    'BGPPeer',
    'router',
    {
      myASN: NODE_ASN,
      peerASN: ROUTER.asn,
      peerAddress: ROUTER.address,
      dualStackAddressFamily: true,
      holdTime: '6s',
      connectTime: '1s',
      ...spec,
    },
    'v1beta2',
  )

const POOLS = [
  objectText('IPAddressPool', 'all', { addresses: [POOL4, POOL6], maxAddressesPerService: 3 }),
  objectText('IPAddressPool', 'routed', { addresses: ['198.51.100.0/24', '2001:db8:64::/120'] }),
  objectText('IPAddressPool', 'both', { addresses: ['192.0.2.160/28'] }),
  objectText('IPAddressPool', 'needed', { addresses: ['192.0.2.1-192.0.2.13'] }),
].join('')

export const servedText = (name: string, options: (typeof SERVICES)[string]): string =>
  layer2ServiceText(name, options) + endpointsText(name, options.pod)

/** The nodes from which the router has the route of an address, and the machines that answer the client for it. */
export interface OnWire {
  readonly bgp: readonly string[]
  readonly layer2: readonly string[]
}

export interface VerdictSite extends AsyncDisposable {
  readonly cluster: Layer2Cluster
  readonly router: LabFrr
  readonly client: Visitor
  configureRouter(...lines: string[]): Promise<unknown>
  readWire(addresses: readonly string[]): Promise<ReadonlyMap<string, OnWire>>
}

export async function openVerdictSite(
  speakerFlags: readonly string[] = [],
  controllerFlags: readonly string[] = ['--service-conditions'],
): Promise<VerdictSite> {
  await using stack = new AsyncDisposableStack()
  const cluster = stack.use(await openLayer2Cluster({ frr: NAMES, speakerFlags }))
  const router = await startClusterRouter(cluster.site, cluster.visitor.netns)
  // The capture keeps every frame, and a long run would fill the memory at the usual pace.
  const client = await cluster.addVisitor('client', '192.0.2.50', 300)
  await client.netns.addAddresses('eth0', ['fd00:2::50/64'])
  await cluster.addVisitor('printer', PRINTER)
  for (const { name, netns } of cluster.nodes) {
    await netns.addAddresses('eth0', [`${ipv6Of(name)}/64`])
    await netns.ip(`route add default via ${ROUTER.address}`)
  }
  const configureRouter = (...lines: string[]) => configureNeighbors(router, lines)
  await cluster.apply(lanAdText() + POOLS + routedAdText() + routerPeerText())
  await cluster.apply(
    Object.entries(SERVICES)
      .map(([name, options]) => servedText(name, options))
      .join(''),
  )
  await cluster.controller.kill('SIGTERM')
  cluster.controller.setFlags(...controllerFlags)
  await cluster.controller.start()
  async function readWire(addresses: readonly string[]): Promise<Map<string, OnWire>> {
    const [routes, answers] = await Promise.all([routesIn(router), answersTo(client, addresses)])
    const entries = addresses.map((address) => {
      const layer2 = answers.filter((frame) => frame.address === address)
      const names = [...new Set(layer2.map(({ from }) => cluster.nameOf(from)))]
      return [address, { bgp: routes.get(address) ?? [], layer2: names.sort() }] as const
    })
    return new Map(entries)
  }
  const open = stack.move()
  return {
    cluster,
    router,
    client,
    configureRouter,
    readWire,
    [Symbol.asyncDispose]: () => open.disposeAsync(),
  }
}

interface RouterTable {
  readonly routes?: Record<string, readonly { readonly peerId: string; readonly stale?: boolean }[]>
}

export async function routesIn(router: LabFrr): Promise<Map<string, string[]>> {
  const tables = await Promise.all(
    ['ipv4', 'ipv6'].map((family) => router.show<RouterTable>(`show bgp ${family} unicast`)),
  )
  const all = tables.flatMap(({ routes = {} }) => Object.entries(routes))
  return new Map(
    all.map(([prefix, paths]) => [
      prefix.split('/')[0]!,
      NAMES.filter((name) => paths.some(({ peerId }) => peerId === addressOfNode(name))),
    ]),
  )
}

/** No event shows that a machine stays silent. A late answer only makes the caller read the wire again. */
const LISTEN_MS = 300

export async function answersTo(client: Visitor, addresses: readonly string[]) {
  const mark = client.capture.mark()
  const inLan = addresses.filter((address) => /^(?:192\.0\.2\.|fd00:2:)/.test(address))
  await client.asksAll(inLan)
  await letTimePass('listening', LISTEN_MS)
  return client.capture.since(mark).filter(({ kind }) => kind === 'answer')
}
