// A simulated LAN in virtual time: nodes with the pure parts of the thread of layer 2, machines that are no speakers,
// and a client. Frames are real bytes.

import {
  Gratuitous,
  type GratuitousEvent,
  writeAnnouncement,
  writeMessage,
} from '../../src/l2/announce/gratuitous.ts'
import { Answerer, type FrameAnswer } from '../../src/l2/answer.ts'
import { DisputeTable } from '../../src/l2/disputes/dispute-table.ts'
import { type DisputeEvent, stepDisputes } from '../../src/l2/disputes/step.ts'
import { type LastOwner, RANK_BYTES } from '../../src/l2/layer2.ts'
import { Silence } from '../../src/l2/silence.ts'
import { AddressTable, type AnsweringLink, addressEntryOf } from '../../src/l2/table.ts'
import { ARP_REPLY, ARP_REQUEST, emptyArp, readArp, writeArp } from '../../src/l2/wire/arp.ts'
import { BROADCAST, type Mac, readMac } from '../../src/l2/wire/bytes.ts'
import { type Frame, frameOf, PACKET_BROADCAST, PACKET_HOST } from '../../src/l2/wire/frame.ts'
import { address } from '../../src/net/address.ts'
import { Clock } from './clock.ts'
import type { Random } from './random.ts'

const FRAME_BYTES = 128
const LATENCY_MS = 0.2
const SWITCH: Mac = 0

interface Machine {
  readonly mac: Mac
  readonly receive: (frame: Frame) => void
}

/** Says whether a frame arrives. */
export type Wire = (from: Mac, to: Mac, isBroadcast: boolean) => boolean

export class Lan {
  readonly clock = new Clock()
  readonly random: Random
  wire: Wire = () => true
  /** The requests that the switch answers from its table: to all machines (RFC 9161), or every one (Linux). */
  suppresses: 'none' | 'broadcasts' | 'all' = 'none'
  learns = true
  latencyMs = LATENCY_MS
  /** The switch learns it from the senders of ARP frames, and never forgets. */
  readonly #table = new Map<number, Mac>()
  readonly #machines: Machine[] = []
  /** Number of frames that machines have sent. */
  sent = 0

  constructor(random: Random) {
    this.random = random
  }

  plug(machine: Machine): void {
    this.#machines.push(machine)
  }

  unplug({ mac }: Pick<Machine, 'mac'>): void {
    const at = this.#machines.findIndex((machine) => machine.mac === mac)
    this.#machines.splice(at, 1)
  }

  send(from: Mac, bytes: Uint8Array): void {
    this.sent += 1
    if (!this.#suppress(bytes)) this.#deliver(from, bytes)
  }

  /** Returns true if the frame goes no further. */
  #suppress(bytes: Uint8Array): boolean {
    const heard = emptyArp()
    readArp(frameOf(bytes), heard)
    const { destination, senderMac, senderAddress, targetAddress } = heard
    const known = this.#table.get(targetAddress)
    if (this.learns && senderAddress !== 0) this.#table.set(senderAddress, senderMac)
    if (this.suppresses === 'none' || heard.operation !== ARP_REQUEST || !known) return false
    if (this.suppresses === 'broadcasts' && destination !== BROADCAST) return false
    const addresses = { senderAddress: targetAddress, targetAddress: senderAddress }
    this.#deliver(SWITCH, arpFrame(known, { to: senderMac, ...addresses, operation: ARP_REPLY }))
    return destination === BROADCAST
  }

  #deliver(from: Mac, bytes: Uint8Array): void {
    const to = readMac(bytes, 0)
    const isBroadcast = to === BROADCAST
    const packetType = isBroadcast ? PACKET_BROADCAST : PACKET_HOST
    for (const machine of this.#machines) {
      const isReceiver = machine.mac !== from && (isBroadcast || machine.mac === to)
      if (!isReceiver || !this.wire(from, machine.mac, isBroadcast)) continue
      const frame = { bytes, at: 0, length: bytes.length, index: LINK_INDEX, packetType }
      this.clock.after(this.latencyMs * this.random.between(1, 2), () => machine.receive(frame))
    }
  }
}

const LINK_INDEX = 2

export interface NodeFacts {
  readonly id: number
  /** Left out: a node without a rank, as older speakers are. */
  readonly rank?: number
  readonly skipsProbe?: boolean
}

/** A node of the cluster. worker.ts connects the same parts on real interfaces. */
export class LanNode {
  readonly mac: Mac
  readonly #lan: Lan
  readonly #rank: Uint8Array | undefined
  readonly #table = new AddressTable()
  readonly #silence = new Silence()
  readonly #link: AnsweringLink
  readonly #answerer: Answerer
  readonly #disputes: DisputeTable
  readonly #gratuitous = new Gratuitous({ table: this.#table, silence: this.#silence })
  #isAlive = true
  /** The conflicts that users of this node see. */
  readonly news: string[] = []
  splits = 0

  constructor(lan: Lan, { id, rank, skipsProbe }: NodeFacts) {
    this.#lan = lan
    this.#disputes = new DisputeTable({ silence: this.#silence, skipsProbe })
    this.mac = 0x020000000000 + id
    this.#rank = rank === undefined ? undefined : new Uint8Array(RANK_BYTES).fill(rank, 6)
    this.#link = { index: LINK_INDEX, name: 'eth0', mac: this.mac, arp: true, linkLocal: undefined }
    this.#answerer = new Answerer({
      table: this.#table,
      links: new Map([[LINK_INDEX, this.#link]]),
      ownMacs: new Set([this.mac]),
      silence: this.#silence,
    })
    lan.plug({ mac: this.mac, receive: (frame) => this.#receive(frame) })
    this.#dispute({ kind: 'link', link: this.#link })
    this.#announce({ kind: 'link', link: this.#link })
  }

  /** The node's election says that it owns these addresses. */
  own(texts: readonly string[], lastOwner: LastOwner = 'living'): void {
    const entries = texts.map((text) =>
      addressEntryOf({
        address: address(text),
        interfaces: [],
        slot: 0,
        sinceMs: this.#lan.clock.now,
        rank: this.#rank,
        lastOwner,
      }),
    )
    for (const entry of entries) this.#table.put(entry)
    this.#dispute({ kind: 'put', entries })
    this.#announce({ kind: 'put', entries })
  }

  disown(addresses: readonly string[]): void {
    for (const text of addresses) this.#table.remove(text)
    this.#announce({ kind: 'removed', addresses })
    this.#dispute({ kind: 'removed', addresses })
  }

  die(): void {
    this.#isAlive = false
    this.#lan.unplug(this)
  }

  #receive(frame: Frame): void {
    const bytes = new Uint8Array(FRAME_BYTES)
    const answer = this.#answerer.arp(frame, { bytes, at: 0 })
    if (answer.claimed || answer.rank) this.#hear(answer)
    if (answer.length > 0) this.#lan.send(this.mac, bytes.subarray(0, answer.length))
  }

  #hear({ claimed, asked, claimant, rank, isDirect }: FrameAnswer): void {
    const entry = claimed ?? asked
    if (!entry) return
    const kind = claimed ? 'claim' : 'probe'
    this.#dispute({ kind, entry, link: this.#link, mac: claimant, rank, isDirect })
  }

  #dispute(event: DisputeEvent): void {
    const { effects, nextAt } = stepDisputes(this.#disputes, event, this.#lan.clock.now)
    for (const effect of effects) {
      switch (effect.kind) {
        case 'split':
          this.splits += 1
          break
        case 'conflict':
        case 'conflict-over': {
          const state = effect.isSilent ? 'yielded' : 'defending'
          this.news.push(
            `${effect.kind} ${state} ${effect.entry.address.text} ${effect.mac & 0xff}`,
          )
          break
        }
        default:
          this.#announce(effect)
      }
    }
    this.#wake(nextAt, () => this.#dispute({ kind: 'tick' }))
  }

  #announce(event: GratuitousEvent): void {
    const { sends, messages, nextAt } = this.#gratuitous.step(event, this.#lan.clock.now)
    const send = (write: (bytes: Uint8Array) => number) => {
      const bytes = new Uint8Array(FRAME_BYTES)
      this.#lan.send(this.mac, bytes.subarray(0, write(bytes)))
    }
    for (const message of messages) send((bytes) => writeMessage(bytes, 0, message))
    for (const announcement of sends) {
      for (let nth = 0; nth < announcement.frames; nth++) {
        send((bytes) => writeAnnouncement(bytes, 0, announcement, nth))
      }
    }
    this.#wake(nextAt, () => this.#announce({ kind: 'tick' }))
  }

  /** A tick that comes too often changes nothing, so no timer is taken back. */
  readonly #timers = new Set<number>()
  #wake(at: number, run: () => void): void {
    const due = Math.ceil(Math.max(at, this.#lan.clock.now + 0.01) * 100) / 100
    if (!Number.isFinite(at) || this.#timers.has(due)) return
    this.#timers.add(due)
    this.#lan.clock.at(due, () => {
      this.#timers.delete(due)
      if (this.#isAlive) run()
    })
  }
}

/** A machine whose kernel has the address. It announces it when it starts, as DHCP clients do. */
export class ForeignMachine {
  readonly mac: Mac
  readonly #lan: Lan
  readonly #address: number
  /** Linux does not. */
  answersAnnouncements = true

  constructor(lan: Lan, id: number, text: string) {
    this.#lan = lan
    this.mac = 0x0a0000000000 + id
    this.#address = Number(address(text).bits)
    lan.plug({ mac: this.mac, receive: (frame) => this.#receive(frame) })
    this.#send(BROADCAST, this.#address, ARP_REQUEST)
  }

  leave(): void {
    this.#lan.unplug(this)
  }

  #receive(frame: Frame): void {
    const asked = emptyArp()
    readArp(frame, asked)
    if (asked.operation !== ARP_REQUEST || asked.targetAddress !== this.#address) return
    if (asked.senderAddress === this.#address && !this.answersAnnouncements) return
    this.#send(asked.senderMac, asked.senderAddress, ARP_REPLY)
  }

  #send(to: Mac, targetAddress: number, operation: number): void {
    this.#lan.send(
      this.mac,
      arpFrame(this.mac, { to, senderAddress: this.#address, targetAddress, operation }),
    )
  }
}

const CLIENT_ADDRESS = Number(address('192.0.2.250').bits)
const REACHABLE_MS = 30_000
const DELAY_MS = 5_000
const RETRY_MS = 1_000
const ANSWER_MS = 50

/**
 * A client that talks to an address without pause. Its neighbor table follows the rules of Linux: an announcement
 * changes an entry at once; an entry that nothing confirmed for 30 s is asked for by unicast, three times, and then by
 * broadcast. Beside that, a client without an entry asks twice a second and counts the answers.
 */
export class LanClient {
  readonly #lan: Lan
  readonly #target: number
  readonly #mac: Mac
  readonly #asker: Mac
  /** The hardware address in the client's neighbor table. */
  owner: Mac | undefined
  readonly changes: { readonly at: number; readonly owner: Mac }[] = []
  #confirmedAt = 0
  #unicasts = 0
  readonly #answers = new Set<Mac>()
  /** Times at which no machine, and at which several machines, answered. */
  readonly unanswered: number[] = []
  readonly doubled: number[] = []

  constructor(lan: Lan, text: string, id = 200) {
    this.#lan = lan
    this.#target = Number(address(text).bits)
    this.#mac = 0x0c0000000000 + id
    this.#asker = this.#mac + 1
    lan.plug({ mac: this.#mac, receive: (frame) => this.#receive(frame) })
    lan.plug({ mac: this.#asker, receive: (frame) => this.#count(frame) })
    this.#confirm()
    this.#ask()
  }

  changesAfter(at: number): number {
    return this.changes.filter((change) => change.at > at).length
  }

  #ask(): void {
    this.#answers.clear()
    this.#request(this.#asker, BROADCAST)
    const askedAt = this.#lan.clock.now
    this.#lan.clock.after(ANSWER_MS, () => {
      if (this.#answers.size === 0) this.unanswered.push(askedAt)
      if (this.#answers.size > 1) this.doubled.push(askedAt)
    })
    this.#lan.clock.after(500, () => this.#ask())
  }

  #count(frame: Frame): void {
    const heard = emptyArp()
    readArp(frame, heard)
    const isAnswer = heard.operation === ARP_REPLY && heard.destination === this.#asker
    if (isAnswer && heard.senderAddress === this.#target) this.#answers.add(heard.senderMac)
  }

  /** The kernel's timer of the entry, once a second. */
  #confirm(): void {
    const age = this.#lan.clock.now - this.#confirmedAt
    if (this.owner === undefined || this.#unicasts >= 3) this.#request(this.#mac, BROADCAST)
    else if (age > REACHABLE_MS + DELAY_MS) {
      this.#unicasts += 1
      this.#request(this.#mac, this.owner)
    }
    this.#lan.clock.after(RETRY_MS, () => this.#confirm())
  }

  #receive(frame: Frame): void {
    const heard = emptyArp()
    readArp(frame, heard)
    if (heard.senderAddress !== this.#target) return
    const isAnswer = heard.operation === ARP_REPLY && frame.packetType === PACKET_HOST
    // Of two answers the first counts, unless the entry is a second old.
    const isLate = this.owner !== undefined && this.#lan.clock.now < this.#confirmedAt + 1_000
    if (isAnswer && isLate && heard.senderMac !== this.owner) return
    if (isAnswer) {
      this.#confirmedAt = this.#lan.clock.now
      this.#unicasts = 0
    }
    if (this.owner === heard.senderMac) return
    this.owner = heard.senderMac
    this.changes.push({ at: this.#lan.clock.now, owner: heard.senderMac })
  }

  #request(mac: Mac, to: Mac): void {
    const { random } = this.#lan
    // Requests of real clients come at any time.
    this.#lan.clock.after(random.between(0, 20), () =>
      this.#lan.send(
        mac,
        arpFrame(mac, {
          to,
          senderAddress: CLIENT_ADDRESS,
          targetAddress: this.#target,
          operation: ARP_REQUEST,
        }),
      ),
    )
  }
}

interface ArpWords {
  readonly to: Mac
  readonly senderAddress: number
  readonly targetAddress: number
  readonly operation: number
}

function arpFrame(from: Mac, { to, ...words }: ArpWords): Uint8Array {
  const bytes = new Uint8Array(60)
  const targetMac = to === BROADCAST ? 0 : to
  writeArp(bytes, 0, { destination: to, source: from, senderMac: from, targetMac, ...words })
  return bytes
}

export const seconds = (times: readonly number[], halfSeconds = 0.5): number =>
  times.length * halfSeconds
