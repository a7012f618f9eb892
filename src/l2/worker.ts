// The worker that answers ARP and NDP. In a speaker it has a thread of its own (worker-entry.ts). Nothing here may block: a
// thread that waits inside a system call keeps the whole process from ending. So it does not wait in poll(2), which would
// answer a little sooner. A lower priority for the main thread hardly helps, and slows BGP down.
import { networkInterfaces } from 'node:os'
import { address } from '../net/address.ts'
import { Announcer } from './announce/announcer.ts'
import { Gratuitous } from './announce/gratuitous.ts'
import { Answerer, type FrameAnswer } from './answer.ts'
import { FrameCounters } from './counters.ts'
import { DisputeTable } from './disputes/dispute-table.ts'
import { openProxyCheck } from './kernel/gateways.ts'
import { LinkRouteWatch } from './kernel/link-routes.ts'
import { MulticastGroups } from './kernel/multicast-groups.ts'
import { PacketSocket } from './kernel/packet-socket.ts'
import { PromiscuousLinks } from './kernel/promiscuous-links.ts'
import type { L2Link } from './layer2.ts'
import { isMainThreadHung } from './life-watch.ts'
import { AnsweringLinks } from './links/answering-links.ts'
import { parseExclusion } from './links/exclusion.ts'
import { LinkWatch } from './links/link-watch.ts'
import { LinkTable } from './links/links.ts'
import {
  type AddressEntry,
  AddressTable,
  type AnsweringLink,
  addressEntryOf,
  bytesOf,
  canAnswerOn,
} from './table.ts'
import type { WorkerOrder, WorkerReport, WorkerSettings } from './thread.ts'
import type { SlottedAddress } from './wanted-addresses.ts'
import { narrowFilter } from './wire/address-filter.ts'
import { readArpSender } from './wire/arp.ts'
import { type Mac, readMac } from './wire/bytes.ts'
import { ETHERTYPE, type Frame } from './wire/frame.ts'
import { ARP_FILTER, NDP_FILTER } from './wire/packet-filter.ts'

/**
 * Connects the parts of layer 2: each part decides for itself, and this class passes on what the others need.
 */
class Layer2Worker implements Disposable {
  readonly #report: (report: WorkerReport) => void
  readonly #stack: DisposableStack
  readonly #table = new AddressTable()
  /** The answerer reads this for every frame. */
  readonly #state: {
    readonly table: AddressTable
    links: Map<number, AnsweringLink>
    ownMacs: ReadonlySet<Mac>
    readonly disputes: DisputeTable
  }
  readonly #linkTable: LinkTable
  readonly #links: AnsweringLinks
  readonly #routes: LinkRouteWatch
  #linkTimer: NodeJS.Timeout | undefined
  readonly #sockets: Readonly<Record<4 | 6, PacketSocket>>
  #filteredMacs: readonly Mac[] = []
  readonly #announcer: Announcer
  readonly #gratuitous: Gratuitous
  readonly #disputes: DisputeTable
  /** The main thread hung, and has not applied its table since. */
  #isStalled = false
  #nodeAddresses: readonly Uint8Array[] = []
  readonly #groups: MulticastGroups
  readonly #promiscuous: PromiscuousLinks
  /** The links of the latest report, as JSON. Undefined until all links are known. */
  #reportedLinks: string | undefined
  /** The generation of a table that came before the links were known. It is in force only with them. */
  #waitingGeneration: number | undefined
  #reportedAnswered: string | undefined

  constructor(settings: WorkerSettings, report: (report: WorkerReport) => void) {
    // Closes what is open already if a later part cannot be opened.
    using stack = new DisposableStack()
    const counters = new FrameCounters(settings.counters)
    this.#report = report
    const disputes = new DisputeTable({
      isProxy: openProxyCheck(() => this.#nodeAddresses),
      isStalled: () => this.#isStalled || isMainThreadHung(counters),
      skipsProbe: settings.skipsProbe,
      epochMs: performance.timeOrigin,
    })
    this.#disputes = disputes
    this.#state = { table: this.#table, links: new Map(), ownMacs: new Set(), disputes }
    this.#linkTable = new LinkTable(parseExclusion(settings.excluded))
    this.#links = new AnsweringLinks(settings.refreshEveryMs)
    const { arp, ndp } = this.#openSockets(counters, stack)
    this.#sockets = { 4: arp, 6: ndp }
    const { refreshEveryMs, packetsPerSecond } = settings
    const mayAnnounce = disputes.mayAnnounce.bind(disputes)
    this.#gratuitous = new Gratuitous({
      table: this.#table,
      mayAnnounce,
      refreshEveryMs,
      packetsPerSecond,
    })
    this.#announcer = stack.use(
      new Announcer({
        disputes,
        gratuitous: this.#gratuitous,
        arp: arp.announcements,
        ndp: ndp.announcements,
        counters,
        report,
        onRun: settings.reportsAnswered ? () => this.#reportAnswered() : undefined,
      }),
    )
    const warn = (message: string) => report({ kind: 'note', level: 'warn', message })
    this.#groups = stack.use(new MulticastGroups(warn))
    this.#promiscuous = stack.use(new PromiscuousLinks(settings.promiscuous, warn))
    this.#routes = stack.use(new LinkRouteWatch(() => this.#readLinks()))
    stack.use(new LinkWatch(this.#linkTable, () => this.#readLinks()))
    this.#stack = stack.move()
  }

  handle(order: Exclude<WorkerOrder, { kind: 'stop' }>): void {
    switch (order.kind) {
      case 'change':
        this.#change(order)
        return
      case 'nodes':
        this.#links.admission.setNodes(order.allAlive)
        break
      case 'exclude':
        this.#linkTable.exclude(parseExclusion(order.patterns))
        break
      case 'cluster':
        this.#disputes.cluster = order.cluster.mark
        this.#nodeAddresses = order.cluster.nodeAddresses.map((text) => bytesOf(address(text)))
        return
      case 'resume':
        this.#isStalled = false
        this.#disputes.decideAgain()
        // The socket may have had no room for the claims of that time.
        this.#gratuitous.announceAll()
        break
      case 'announce-all':
        this.#links.admission.requestAnnounceAll(performance.now())
        break
    }
    // Each of these orders may let another interface answer. Before the first report the table of links is
    // incomplete.
    if (this.#reportedLinks !== undefined) this.#readLinks()
  }

  /** Another node takes over. This one cannot learn which addresses it still has before its main thread has applied a table. */
  #noteStall(counters: FrameCounters): void {
    if (this.#isStalled || !isMainThreadHung(counters)) return
    this.#isStalled = true
    this.#report({ kind: 'stalled' })
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#linkTimer)
    this.#stack.dispose()
  }

  #openSockets(counters: FrameCounters, stack: DisposableStack) {
    const answerer = new Answerer(this.#state)
    const onClaim = (answer: FrameAnswer, index: number) => {
      this.#noteStall(counters)
      this.#claim(answer, index)
    }
    const onArp = (frame: Frame) => this.#hearOwn(frame, readArpSender(frame))
    const onNdp = (frame: Frame) => this.#hearOwn(frame, 0)
    const note = (message: string) => this.#report({ kind: 'note', level: 'info', message })
    const arp = new PacketSocket(
      { protocol: ETHERTYPE.arp, filter: ARP_FILTER, note },
      { counters, onClaim, onOwn: onArp, answer: (frame, reply) => answerer.arp(frame, reply) },
    )
    stack.use(arp)
    const ndp = new PacketSocket(
      // The note would be the same as that of the first socket.
      { protocol: ETHERTYPE.ipv6, filter: NDP_FILTER, note: () => {} },
      { counters, onClaim, onOwn: onNdp, answer: (frame, reply) => answerer.ndp(frame, reply) },
    )
    return { arp, ndp: stack.use(ndp) }
  }

  #change({ generation, put, removed }: WorkerOrder & { readonly kind: 'change' }): void {
    this.#remove(removed)
    for (const entry of put.map((address) => this.#put(address))) {
      this.#disputes.put(entry, performance.now())
      this.#gratuitous.put(entry)
    }
    this.#narrowFilters()
    this.#announcer.run()
    if (this.#reportedLinks === undefined) this.#waitingGeneration = generation
    else this.#report({ kind: 'applied', generation })
  }

  /** Call this before the first frame about a new address or from a new interface leaves. */
  #narrowFilters(macs = this.#filteredMacs): void {
    this.#filteredMacs = macs
    const all = [...this.#table.entries()].map(({ address }) => address)
    for (const family of [4, 6] as const) {
      const addresses = all.filter((own) => own.family === family).map(({ bits }) => bits)
      this.#sockets[family].setFilter(narrowFilter(family, { addresses, macs }))
    }
  }

  #put(fresh: SlottedAddress): AddressEntry {
    const { address } = fresh
    const known = this.#table.get(address.text)
    const sinceMs = known?.sinceMs ?? performance.now()
    const lastOwner = known ? 'living' : fresh.lastOwner
    const entry = addressEntryOf({ ...fresh, sinceMs, lastOwner })
    this.#table.put(entry)
    if (!known && address.family === 6) this.#groups.addAddress(entry.bytes)
    return entry
  }

  #remove(addresses: readonly string[]): void {
    for (const text of addresses) {
      const entry = this.#table.remove(text)
      this.#disputes.remove(text)
      this.#gratuitous.remove(text)
      if (entry?.address.family === 6) this.#groups.removeAddress(entry.bytes)
    }
  }

  #claim(answer: FrameAnswer, index: number): void {
    const { claimed, asked, claimant, rank, isDirect, overrides } = answer
    const link = this.#state.links.get(index)
    const entry = claimed ?? asked
    if (!entry || !link) return
    const claim = isDirect ? 'answer' : 'claim'
    const kind = claimed ? claim : 'probe'
    this.#disputes.hear({ kind, entry, link, mac: claimant, rank, overrides }, performance.now())
    this.#announcer.schedule()
  }

  /** Two interfaces in one LAN hear each other. The one that stays announces once more, to be the last one heard. */
  #hearOwn(frame: Frame, sender: number): void {
    const { bytes, at, index } = frame
    const from = this.#linkTable.senderOf(readMac(bytes, at + 6), sender)
    if (from === undefined || !this.#links.hear([from, index], performance.now())) return
    this.#readLinks()
    for (const moved of [from, index]) this.#gratuitous.queueOf(moved)?.announceAll()
    this.#announcer.run()
  }

  #readLinks(): void {
    const now = performance.now()
    const overview = this.#linkTable.read()
    const decision = this.#links.decide(overview, addressLookup(), now, this.#routes.routesOf)
    if (decision.hasReturned) this.#report({ kind: 'link-back' })
    const before = this.#state.links
    const links = new Map(decision.links.map((link) => [link.index, link]))
    this.#state.ownMacs = overview.ownMacs
    this.#state.links = links
    const macs = overview.answering.map(({ mac }) => mac)
    if (macs.join() !== this.#filteredMacs.join()) this.#narrowFilters(macs)
    for (const index of before.keys()) {
      if (links.has(index)) continue
      this.#disputes.removeLink(index)
      this.#gratuitous.removeLink(index)
    }
    for (const link of links.values()) {
      if (before.get(link.index) === link) continue
      this.#disputes.putLink(link, now)
      this.#gratuitous.putLink(link)
    }
    for (const index of this.#linkTable.takeMoved()) this.#gratuitous.queueOf(index)?.announceAll()
    for (const link of decision.toBeHeard) this.#announceOne(link)
    if (decision.announceAll) this.#gratuitous.announceAll()
    this.#announcer.run()
    this.#groups.setLinks(overview.multicast)
    this.#promiscuous.setLinks(decision.links)
    this.#reportLinks(decision.reported)
    this.#readLinksAfter(this.#links.nextAt() - now)
  }

  #announceOne(link: AnsweringLink): void {
    const entry = [...this.#table.entries()].find((entry) => canAnswerOn(entry, link))
    if (entry) this.#gratuitous.queueOf(link.index)?.announce(entry.address.text, 1)
  }

  #readLinksAfter(delayMs: number): void {
    clearTimeout(this.#linkTimer)
    if (!Number.isFinite(delayMs)) return
    // A timer may fire a fraction of a millisecond early, and would then have to be set again.
    this.#linkTimer = setTimeout(() => this.#readLinks(), Math.ceil(delayMs) + 1)
  }

  #reportAnswered(): void {
    const { links, disputes } = this.#state
    const isAnswered = (entry: AddressEntry): boolean =>
      links.values().some((link) => canAnswerOn(entry, link) && !disputes.isSilent(entry, link))
    const addresses = [...this.#table.entries()]
      .filter(isAnswered)
      .map(({ address }) => address.text)
    if (addresses.join() === this.#reportedAnswered) return
    this.#reportedAnswered = addresses.join()
    this.#report({ kind: 'answered', addresses })
  }

  #reportLinks(links: readonly L2Link[]): void {
    const text = JSON.stringify(links)
    if (text === this.#reportedLinks) return
    this.#reportedLinks = text
    this.#report({ kind: 'links', links })
    if (this.#waitingGeneration === undefined) return
    this.#report({ kind: 'applied', generation: this.#waitingGeneration })
    this.#waitingGeneration = undefined
  }
}

/** True for interfaces with an address of the kernel that is not link-local. Looks them up at the first call. */
function addressLookup(): (link: AnsweringLink) => boolean {
  let names: ReadonlySet<string> | undefined
  return ({ name }) => {
    names ??= new Set(
      Object.entries(networkInterfaces())
        .filter(([, some]) => some?.some(({ address }) => !address.startsWith('fe80:')))
        // An IPv4 address may have a label, such as `eth0:1`.
        .map(([label]) => label.split(':')[0]!),
    )
    return names.has(name)
  }
}

export function openWorker(
  settings: WorkerSettings,
  report: (report: WorkerReport) => void,
): Layer2Worker | undefined {
  try {
    return new Layer2Worker(settings, report)
  } catch (error) {
    // The next try would fail in the same way, so the main thread decides what to do.
    report({
      kind: 'cannot-start',
      message: error instanceof Error ? error.message : String(error),
    })
    return undefined
  }
}
