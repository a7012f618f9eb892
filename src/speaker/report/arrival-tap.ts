// Sees the new connections that reach this node from outside. A packet socket for all protocols gets them before netfilter, IPVS
// and the eBPF programs of tc do, and needs only NET_RAW. Nothing wakes the speaker: it reads what the kernel has queued.
import { networkInterfaces } from 'node:os'
import { readDefaultRoutes, readLinks } from '../../l2/kernel/default-routes.ts'
import { closeSocket, receiveMessages } from '../../l2/kernel/libc.ts'
import { BATCH_FRAMES, FrameBatch } from '../../l2/kernel/packet-socket.ts'
import { openPacketSocket } from '../../l2/kernel/socket.ts'
import { type Address, parseAddress } from '../../net/address.ts'
import { ownSubnets } from '../../net/machine.ts'
import { contains } from '../../net/prefix.ts'
import { ARRIVAL_BYTES, arrivalFilter, decodeArrival, type Transport } from './arrival-filter.ts'

export interface TapQuestion {
  readonly transport: Transport
  readonly addresses: readonly Address[]
  /** The address or the interface of each BGP neighbor. */
  readonly routers: readonly string[]
}

const ETH_P_ALL = 3
/** Of a flood, a sample is enough. */
const BATCHES_MAX = 32
const REMEMBERED_MAX = 100_000
/** The kinds of interfaces behind which network plugins put Pods. */
const POD_LINKS: ReadonlySet<string | undefined> = new Set([
  'veth',
  'netkit',
  'bridge',
  'openvswitch',
])

export class ArrivalTap implements Disposable {
  readonly #question: TapQuestion
  readonly #wanted: ReadonlySet<string>
  readonly #batch = new FrameBatch(ARRIVAL_BYTES)
  readonly #fd: number
  /** UDP has no SYN, so the first datagram of a flow stands for it. */
  readonly #flows = new Set<string>()
  /** By index of the interface. */
  #leadsOutside = new Map<number, boolean>()

  constructor(question: TapQuestion) {
    const { transport, addresses } = question
    this.#question = question
    this.#wanted = new Set(addresses.map(({ text }) => text))
    const filter = arrivalFilter(transport, addresses)
    this.#fd = openPacketSocket({ protocol: ETH_P_ALL, filter, stripsLinkHeader: true })
  }

  /** An address that has got a new connection since the last call. */
  take(): string | undefined {
    const batch = this.#batch
    let found: string | undefined
    for (let turn = 0, count = BATCH_FRAMES; turn < BATCHES_MAX && count === BATCH_FRAMES; turn++) {
      count = receiveMessages(this.#fd, batch.vectorAt(0), BATCH_FRAMES)
      for (let nth = 0; nth < count; nth++) {
        if (!this.#isOutside(batch.receivedOn(nth))) continue
        const at = batch.frameAt(nth)
        const packet = decodeArrival(batch.bytes.subarray(at, at + batch.receivedLength(nth)))
        if (!packet || !this.#wanted.has(packet.destination.text)) continue
        if (this.#isNew(packet.flow)) found ??= packet.destination.text
      }
    }
    return found
  }

  [Symbol.dispose](): void {
    closeSocket(this.#fd)
  }

  #isNew(flow: string): boolean {
    if (this.#question.transport === 'tcp') return true
    if (this.#flows.has(flow)) return false
    if (this.#flows.size >= REMEMBERED_MAX) this.#flows.clear()
    this.#flows.add(flow)
    return true
  }

  #isOutside(index: number): boolean {
    if (!this.#leadsOutside.has(index)) {
      // An interface that has gone already was a Pod's.
      this.#leadsOutside = new Map([[index, false], ...judgeLinks(this.#question)])
    }
    return this.#leadsOutside.get(index)!
  }
}

/**
 * The node serves its own Pods whatever the routers do. But a node may also be a container, or have its uplink in a bridge: then
 * a default route, a BGP neighbor or the subnet of a Service shows the way out.
 */
function judgeLinks({ addresses, routers }: TapQuestion): [number, boolean][] {
  const uplinks = new Set([...routers, ...readDefaultRoutes().map((route) => route.interface)])
  const outside = [...addresses, ...routers.flatMap((router) => parseAddress(router) ?? [])]
  const interfaces = networkInterfaces()
  const sharesSubnet = (name: string) =>
    ownSubnets({ [name]: interfaces[name] }).some((subnet) =>
      outside.some((at) => contains(subnet, at)),
    )
  return readLinks().map(({ index, name, type }) => [
    index,
    name !== 'lo' && (!POD_LINKS.has(type) || uplinks.has(name) || sharesSubnet(name)),
  ])
}
