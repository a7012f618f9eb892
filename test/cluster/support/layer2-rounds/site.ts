// The LAN of the drill `layer2`: a cluster with dual-stack Services, a client that never asks again, a client that always
// asks, and a machine outside the cluster. Kernels and tcpdump say where an address is; Ferrule has no part in that.

import type { ConfigurationStateStatus } from '../../../../src/api/status-kinds.ts'
import { pathOf, RESOURCES } from '../../../../src/kube/client/resources.ts'
import { macOf, type Netns } from '../../../../tools/lab/netns.ts'
import { letTimePass } from '../../../support/harness/duration.ts'
import { captureFrames, type FrameCapture } from '../frame-capture.ts'
import { type Layer2Cluster, openLayer2Cluster } from '../layer2-cluster.ts'
import { layer2ServiceText } from '../layer2-objects.ts'
import { endpointsText, NAMES, type NodeName, SHOP } from '../objects.ts'
import { ipv6Of } from '../verdict-site.ts'
import {
  delegated,
  featurePoolsText,
  featureServices,
  featureServiceText,
  hostOf,
  type PoolField,
  PROVIDER,
} from './features.ts'

/** The machine outside the cluster. */
export const STRANGER = 'stranger'
export const STRANGER_IP = '192.0.2.60'
export const STRANGER_MAC = macOf(STRANGER, 'eth0')
const ASKER_MAC = macOf('visitor', 'eth0')
/** The client knows a new address from a machine that is gone, so only an announcement leads it to the owner. */
const GONE_MAC = macOf('gone', 'eth0')
/** No event shows that a machine stays silent. A late answer only makes the caller look again. */
const LISTEN_MS = 400
const POOL_SIZE = 62

export type PrefixState = 'preferred' | 'deprecated' | 'gone'

export interface RoundService {
  readonly name: string
  /** IPv4 and IPv6. */
  addresses: readonly string[]
  readonly policy: 'Cluster' | 'Local'
  /** The node of its only Pod. */
  pod: NodeName
  /** It gets its addresses through this field of its pool. */
  readonly needs?: PoolField
  /** Only if it shares its addresses. */
  readonly port?: number
}

/** One look at the LAN and the statuses. Machines have their names. */
export interface Sighting {
  /** By address: the entry of the client that never asks again. */
  readonly cached: ReadonlyMap<string, string>
  /** By address: all machines that answered a fresh request. */
  readonly answering: ReadonlyMap<string, readonly string[]>
  readonly statuses: readonly { readonly serviceName: string; readonly node: string }[]
  /** By name: the addresses in the status of the Service. */
  readonly ingress: ReadonlyMap<string, readonly string[]>
}

export const roundServiceText = (
  { name, addresses, policy }: RoundService,
  clusterIPs?: readonly string[],
): string =>
  layer2ServiceText(name, { address: addresses.join(), policy, isDual: true, clusterIPs })

export async function openRoundSite(ownership: string): Promise<RoundSite> {
  await using stack = new AsyncDisposableStack()
  const speakerFlags = [`--l2-ownership=${ownership}`, '--layer2-only', '--answer-ping']
  const cluster = stack.use(await openLayer2Cluster({ speakerFlags, everyMs: 1_000 }))
  for (const { name, netns } of cluster.nodes)
    await netns.addAddresses('eth0', [`${ipv6Of(name)}/64`])
  const client = await cluster.addMachine('client', ['192.0.2.50/24', 'fd00:2::50/64'])
  // The client sends nothing, so its kernel never asks. It must still keep its unused entries.
  await client.sysctl({
    'ipv4/neigh/eth0/gc_stale_time': 86_400,
    'ipv6/neigh/eth0/gc_stale_time': 86_400,
  })
  const stranger = await cluster.addMachine(STRANGER, [`${STRANGER_IP}/24`, 'fd00:2::60/64'])
  await stranger.sysctl({ 'ipv4/conf/eth0/arp_notify': 1, 'ipv6/conf/eth0/ndisc_notify': 1 })
  const capture = cluster.site.use(await captureFrames(cluster.lan.netns, 'br0'))
  await cluster.visitor.netns.ip(`route add ${PROVIDER} dev eth0`)
  for (const { name, netns } of cluster.nodes) await netns.ip(prefixLine(name, 1, 'preferred'))
  await cluster.apply(featurePoolsText())
  stack.move()
  return new RoundSite({ cluster, client, stranger, capture })
}

function prefixLine(node: NodeName, prefix: number, state: PrefixState): string {
  if (state === 'gone') return `address flush dev eth0 to ${delegated(prefix)}/64`
  const address = `${delegated(prefix, hostOf(ipv6Of(node)))}/64`
  return `address replace ${address} dev eth0 nodad preferred_lft ${state === 'preferred' ? 'forever' : 0}`
}

type Machines = Pick<RoundSite, 'cluster' | 'client' | 'stranger' | 'capture'>

export class RoundSite implements AsyncDisposable {
  readonly cluster: Layer2Cluster
  readonly client: Netns
  readonly stranger: Netns
  /** At the switch, so it also has the frames from one speaker to another. */
  readonly capture: FrameCapture
  readonly services = new Set<RoundService>()
  /** The number of the provider's present prefix. */
  prefix = 1
  #planned = 0

  constructor({ cluster, client, stranger, capture }: Machines) {
    this.cluster = cluster
    this.client = client
    this.stranger = stranger
    this.capture = capture
  }

  /** Creates the Services that outlive a round, unless they exist. */
  async populate(): Promise<void> {
    if (this.services.size > 0) return
    for (const policy of ['Cluster', 'Local'] as const)
      await this.create(NAMES.map((pod) => this.plan(policy, pod)))
    const featured = featureServices(this.prefix)
    await this.create(featured, GONE_MAC, featureServiceText)
    const { name, addresses } = featured.find(({ needs }) => needs === 'extraClasses')!
    const status = { loadBalancer: { ingress: addresses.map((ip) => ({ ip })) } }
    await this.#patchAsOtherProgram(name, { status }, '/status')
    // From now on only its status has the host part.
    await this.cluster.addressesOf('any-host')
    const annotations = {
      'metallb.io/loadBalancerIPs': null,
      'metallb.io/address-pool': 'relative',
    }
    await this.#patchAsOtherProgram('any-host', { metadata: { annotations } })
  }

  async #patchAsOtherProgram(name: string, body: object, subresource = ''): Promise<void> {
    const path = pathOf(RESOURCES.Service, { namespace: SHOP, name }) + subresource
    const query = { fieldManager: 'other-program' }
    await this.cluster.client.request({ method: 'PATCH', patch: 'merge', path, query, body })
  }

  addresses(): string[] {
    return [...new Set(this.services.values().flatMap((service) => service.addresses))]
  }

  setPrefix(node: NodeName, prefix: number, state: PrefixState): Promise<void> {
    return this.cluster.node(node).netns.ip(prefixLine(node, prefix, state))
  }

  /** From now on, the Services must have their host parts in this prefix. Returns the addresses that they had. */
  async expectPrefix(prefix: number): Promise<string[]> {
    this.prefix = prefix
    const former: string[] = []
    for (const service of this.services.values().filter(({ needs }) => needs === 'nodeNetwork')) {
      const [four = '', six = ''] = service.addresses
      const next = delegated(prefix, hostOf(six))
      former.push(six)
      service.addresses = [four, next]
      await this.mislead([next])
    }
    return former
  }

  /** Sets the client's entries for the addresses. */
  async mislead(addresses: readonly string[], mac = GONE_MAC): Promise<void> {
    const entry = (address: string) => `neigh replace ${address} lladdr ${mac} nud stale dev eth0`
    await this.client.ip(...addresses.map(entry))
  }

  /** Goes round the pool, because speakers remember the last machine of an address for minutes. */
  plan(policy: RoundService['policy'], pod: NodeName): RoundService {
    const number = this.#planned++
    const at = number % POOL_SIZE
    const addresses = [`192.0.2.${193 + at}`, `fd00:2::${100 + at}`]
    if (this.services.values().some((other) => other.addresses[0] === addresses[0]))
      return this.plan(policy, pod)
    return { name: `${policy.toLowerCase()}-${number}`, addresses, policy, pod }
  }

  /** The client's entries for the addresses begin with `mac`. */
  async create(
    services: readonly RoundService[],
    mac = GONE_MAC,
    serviceText: (service: RoundService) => string = roundServiceText,
  ): Promise<void> {
    await this.mislead(
      services.flatMap(({ addresses }) => addresses),
      mac,
    )
    for (const service of services) this.services.add(service)
    const textOf = (service: RoundService) =>
      serviceText(service) + endpointsText(service.name, service.pod)
    await this.cluster.apply(services.map(textOf).join(''))
  }

  async remove(service: RoundService): Promise<void> {
    this.services.delete(service)
    const path = pathOf(RESOURCES.Service, { namespace: SHOP, name: service.name })
    await this.cluster.client.request({ method: 'DELETE', path })
    // All network namespaces share one limit for their entries.
    const unused = service.addresses.filter((address) => !this.addresses().includes(address))
    await this.client.ip(...unused.map((address) => `neigh del ${address} dev eth0`))
  }

  /** Without kubectl, which starts too slowly for a brief move. */
  async movePod(service: RoundService, nodeName: NodeName): Promise<void> {
    service.pod = nodeName
    await this.cluster.client.request({
      method: 'PATCH',
      patch: 'merge',
      path: pathOf(RESOURCES.EndpointSlice, { namespace: SHOP, name: `${service.name}-1` }),
      body: { endpoints: [{ addresses: ['10.244.1.5'], nodeName, conditions: { ready: true } }] },
    })
  }

  /** Asks for the addresses of all Services, and for `more`. */
  async look(more: readonly string[] = []): Promise<Sighting> {
    const answering = await this.#ask([...new Set([...this.addresses(), ...more])])
    const table: { dst: string; lladdr?: string }[] = JSON.parse(
      await this.client.exec(['ip', '-json', 'neigh']),
    )
    const cached = new Map(table.map(({ dst, lladdr = GONE_MAC }) => [dst, this.nameOf(lladdr)]))
    const objects = await this.cluster.list('ServiceL2Status')
    const ingress = new Map(
      (await this.cluster.list('Service', SHOP)).map(({ metadata, status }) => [
        metadata.name,
        status.loadBalancer.ingress?.map(({ ip }: { ip: string }) => ip) ?? [],
      ]),
    )
    return { cached, answering, ingress, statuses: objects.flatMap(({ status }) => status ?? []) }
  }

  /** Pings from the client that always asks. Returns the addresses that did not answer. */
  async withoutEcho(addresses: readonly string[]): Promise<string[]> {
    const script = 'for to; do ping -n -c1 -W1 "$to" >/dev/null || echo "$to" & done; wait'
    const output = await this.cluster.visitor.netns.exec(['sh', '-c', script, 'sh', ...addresses])
    return output.split('\n').filter(Boolean)
  }

  async #ask(addresses: readonly string[]): Promise<Sighting['answering']> {
    const mark = this.capture.mark()
    // `use` makes the kernel ask, as a packet to the address would.
    const requests = addresses.map((address) => `neigh replace ${address} dev eth0 use nud none`)
    await this.cluster.visitor.netns.ip('neigh flush dev eth0', ...requests)
    await letTimePass('listening', LISTEN_MS)
    const answers = this.capture
      .since(mark)
      .filter(({ kind, to }) => kind === 'answer' && to === ASKER_MAC)
    const machinesOf = (address: string) =>
      answers.filter((frame) => frame.address === address).map(({ from }) => this.nameOf(from))
    return new Map(addresses.map((address) => [address, [...new Set(machinesOf(address))].sort()]))
  }

  /** The frames after the mark, without the requests of `look` and their answers. */
  unaskedFrames(mark: number) {
    return this.capture.since(mark).filter(({ from, to }) => from !== ASKER_MAC && to !== ASKER_MAC)
  }

  async states(): Promise<readonly ConfigurationStateStatus[]> {
    const states = await this.cluster.list('ConfigurationState')
    return states.flatMap(({ status }) => status ?? [])
  }

  nameOf(mac: string): string {
    if (mac === GONE_MAC) return 'a machine that is gone'
    return mac === STRANGER_MAC ? STRANGER : this.cluster.nameOf(mac)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.cluster[Symbol.asyncDispose]()
  }
}
