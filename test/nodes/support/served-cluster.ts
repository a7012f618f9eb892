// A cluster with Ferrule installed and an application in three Pods, which six addresses lead to: over BGP with both
// traffic policies, and on layer 2, each in both IP families. Clients use all of them all the time.
import assert from 'node:assert/strict'
import { eventually } from '../../support/harness/eventually.ts'
import { read } from '../../support/repository/source.ts'
import { type Cluster, type ClusterOptions, openCluster } from './cluster.ts'
import { Customer, type Experience } from './customer.ts'
import { type NodeName, type Racks, routerIn } from './network.ts'
import { webText } from './web.ts'

const NAMES = ['BGP, Cluster', 'BGP, Local', 'layer 2'] as const
const ADDRESSES = [
  ['198.51.100.10', '2001:db8:64::10'],
  ['198.51.100.11', '2001:db8:64::11'],
  ['192.0.2.210', '2001:db8:2::210'],
] as const

interface Target {
  /** The column of the table. */
  readonly name: string
  readonly address: string
  readonly url: string
}

export const TARGETS: readonly Target[] = NAMES.flatMap((name, index) =>
  ADDRESSES[index]!.map((address) =>
    address.includes(':')
      ? { name: `${name}, IPv6`, address, url: `http://[${address}]/` }
      : { name: `${name}, IPv4`, address, url: `http://${address}/` },
  ),
)

const EVERY_MS = 40

export class ServedCluster implements AsyncDisposable {
  readonly cluster: Cluster
  readonly #customers: readonly Customer[]
  readonly #stack: AsyncDisposableStack

  constructor(
    cluster: Cluster,
    { customers, stack }: { customers: readonly Customer[]; stack: AsyncDisposableStack },
  ) {
    this.cluster = cluster
    this.#customers = customers
    this.#stack = stack
  }

  /** Runs a change, and waits until every address answers after it. Returns what the clients noticed, by address. */
  async during(change: () => Promise<unknown>): Promise<ReadonlyMap<string, Experience>> {
    await this.#served()
    const from = Date.now()
    await change()
    await this.#served()
    return new Map(TARGETS.map(({ name, url }) => [name, this.#customerOf(url).since(from, url)]))
  }

  async kubectl(...args: string[]): Promise<string> {
    return await this.cluster.server.kubectl(...args)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stack.disposeAsync()
  }

  #customerOf(url: string): Customer {
    return this.#customers.find(({ urls }) => urls.includes(url)) ?? assert.fail(url)
  }

  async #served(): Promise<void> {
    for (const { url } of TARGETS) await this.#customerOf(url).served(url)
  }
}

export const isOnLan = ({ name }: Target): boolean => name.startsWith('layer 2')

export interface ServedOptions extends ClusterOptions {
  /** Another way to install Ferrule than install.yaml. */
  readonly install?: (cluster: Cluster) => Promise<void>
  /** The Services also have the UDP port 80, and the pools ask for the hand-over of its flows. */
  readonly hasUdp?: boolean
}

/** Installs Ferrule, and gives the six addresses to the Pods with the label `app: web`. */
export async function installServices(cluster: Cluster, options: ServedOptions): Promise<void> {
  const { server } = cluster
  await (options.install?.(cluster) ?? server.apply(read('manifests/install.yaml')))
  const own = ['-n', 'metallb-system']
  await server.kubectl(...own, 'rollout', 'status', 'deployment/controller', '--timeout=300s')
  // The webhook answers a moment after its Pod is ready.
  await eventually(() => server.apply(objects(cluster.racks, options)))
  await server.apply(services(options))
}

/** Returns when every address answers. */
export async function openServedCluster(options: ServedOptions = {}): Promise<ServedCluster> {
  await using stack = new AsyncDisposableStack()
  const cluster = stack.use(await openCluster(options))
  const { server, client, neighbor } = cluster
  await installServices(cluster, options)
  await server.apply(webText(cluster.images.ferrule, 3))
  await server.kubectl('rollout', 'status', 'deployment/web', '--timeout=300s')
  const urlsOf = (targets: readonly Target[]) => targets.map(({ url }) => url)
  const outside = urlsOf(TARGETS.filter((target) => !isOnLan(target)))
  const customers = [
    stack.use(new Customer(client, outside, EVERY_MS)),
    stack.use(new Customer(neighbor, urlsOf(TARGETS.filter(isOnLan)), EVERY_MS)),
  ]
  for (const customer of customers) for (const url of customer.urls) await customer.served(url)
  return new ServedCluster(cluster, { customers, stack: stack.move() })
}

const object = (apiVersion: string, kind: string, name: string, spec: object): string =>
  JSON.stringify({
    apiVersion: `metallb.io/${apiVersion}`,
    kind,
    metadata: { name, namespace: 'metallb-system' },
    spec,
  })

/** JSON is YAML, too. */
function objects(racks: Racks, { bfd, hasUdp }: ServedOptions): string {
  const udp = hasUdp ? { udpHandover: true } : {}
  const profile = bfd ? { bfdProfile: 'fast' } : {}
  const only = (nodes: readonly NodeName[]) => {
    const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: nodes }]
    return racks.length > 1 ? { nodeSelectors: [{ matchExpressions }] } : {}
  }
  const lan = ADDRESSES[2].map((address) => `${address}/${address.includes(':') ? 128 : 32}`)
  return [
    object('v1beta1', 'IPAddressPool', 'routed', {
      addresses: ['198.51.100.0/24', '2001:db8:64::/120'],
      ...udp,
    }),
    object('v1beta1', 'IPAddressPool', 'lan', { addresses: lan, ...udp }),
    object('v1beta1', 'BFDProfile', 'fast', { receiveInterval: 300, transmitInterval: 300 }),
    ...racks.flatMap((rack, at) =>
      Object.entries(routerIn(rack)).map(([family, peerAddress]) =>
        object('v1beta2', 'BGPPeer', at === 0 ? family : `${rack.lan}-${family}`, {
          myASN: 64513,
          peerASN: 64512,
          peerAddress,
          ...profile,
          ...only(rack.nodes),
        }),
      ),
    ),
    object('v1beta1', 'BGPAdvertisement', 'routed', { ipAddressPools: ['routed'] }),
    object('v1beta1', 'L2Advertisement', 'lan', {
      ipAddressPools: ['lan'],
      ...only(racks[0].nodes),
    }),
  ].join('\n---\n')
}

const UDP_PORT = '{ name: udp, protocol: UDP, port: 80, targetPort: 8080 }'

const services = ({ hasUdp }: ServedOptions): string =>
  NAMES.map(
    (name, index) => `---
apiVersion: v1
kind: Service
metadata:
  name: web-${index}
  namespace: default
  annotations: { metallb.io/loadBalancerIPs: "${ADDRESSES[index]}" }
spec:
  type: LoadBalancer
  externalTrafficPolicy: ${name.endsWith('Local') ? 'Local' : 'Cluster'}
  ipFamilyPolicy: RequireDualStack
  selector: { app: web }
  ports: [{ name: http, port: 80, targetPort: http }, ${hasUdp ? UDP_PORT : ''}]
`,
  ).join('')
