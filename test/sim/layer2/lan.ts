// A simulated LAN in virtual time: the switch, machines that are no speakers, and clients. Frames are real bytes.
import type { Mac } from '../../../src/l2/wire/bytes.ts'
import { type Frame, frameOf, PACKET_BROADCAST, PACKET_HOST } from '../../../src/l2/wire/frame.ts'
import { Clock } from '../clock.ts'
import type { Random } from '../random.ts'
import { frameWith, isArp, isArpRequest, type NeighborMessage, readMessage } from './frames.ts'

export const LINK_INDEX = 2
const SWITCH: Mac = 0
const ARP_BYTES = 42

interface Port {
  readonly mac: Mac
  readonly receive: (frame: Frame, message: NeighborMessage) => void
}

export class Lan {
  readonly clock = new Clock()
  readonly random: Random
  readonly deaf = new Set<Mac>()
  readonly mute = new Set<Mac>()
  /** Says whether a frame arrives. */
  wire = (from: Mac, to: Mac, _isBroadcast: boolean) => !this.mute.has(from) && !this.deaf.has(to)
  /** The requests that the switch answers from its table: to all machines (RFC 9161), or every one (Linux). */
  suppresses: 'none' | 'broadcasts' | 'all' = 'none'
  learns = true
  stripsPadding = false
  latencyMs = 0.2
  onSend: (message: NeighborMessage) => void = () => {}
  /** The switch learns it from the claims of machines, and never forgets. */
  readonly #table = new Map<string, Mac>()
  readonly #ports = new Map<Mac, Port>()

  constructor(random: Random) {
    this.random = random
  }

  plug(port: Port): void {
    this.#ports.set(port.mac, port)
  }

  say(message: NeighborMessage): void {
    this.send(message.from, frameWith(message))
  }

  send(from: Mac, bytes: Uint8Array): void {
    if (this.mute.has(from)) return
    if (this.stripsPadding && isArp(bytes)) bytes.fill(0, ARP_BYTES)
    const message = readMessage(bytes)
    this.onSend(message)
    if (!this.#suppress(bytes, message)) this.#deliver(from, bytes, message)
  }

  /** Returns true if the frame goes no further. */
  #suppress(bytes: Uint8Array, { kind, address, from, to }: NeighborMessage): boolean {
    const known = this.#table.get(address)
    if (this.learns && kind !== 'question') this.#table.set(address, from)
    const isRequest = kind === 'question' || isArpRequest(bytes)
    if (this.suppresses === 'none' || !isRequest || !known) return false
    if (this.suppresses === 'broadcasts' && to !== undefined) return false
    const answer = { kind: 'answer', address, from: known, to: from } as const
    this.#deliver(SWITCH, frameWith(answer), answer)
    return to === undefined && kind === 'question'
  }

  /** A switch keeps the order of frames. Only the machines differ in speed. */
  #deliver(from: Mac, bytes: Uint8Array, message: NeighborMessage): void {
    const isBroadcast = message.to === undefined
    const frame = frameOf(bytes, LINK_INDEX, isBroadcast ? PACKET_BROADCAST : PACKET_HOST)
    for (const { mac, receive } of this.#ports.values()) {
      const isReceiver = mac !== from && (isBroadcast || mac === message.to)
      if (!isReceiver || !this.wire(from, mac, isBroadcast)) continue
      this.clock.after(this.latencyMs * (1 + ((mac * 5) % 7) / 7), () => receive(frame, message))
    }
  }
}

/** A machine whose kernel has the address. It announces it when it starts, as DHCP clients do. */
export class ForeignMachine {
  readonly mac: Mac
  /** Its reaction to an announcement of its address. Linux has none. */
  reaction: 'none' | 'answer' | 'announcement' = 'none'
  hasLeft = false

  constructor(lan: Lan, id: number, address: string) {
    this.mac = 0x0a0000000000 + id
    const receive = (_: Frame, heard: NeighborMessage) => {
      if (this.hasLeft || heard.address !== address || heard.kind === 'answer') return
      const kind = heard.kind === 'question' ? 'answer' : this.reaction
      const to = kind === 'answer' ? heard.from : undefined
      if (kind !== 'none') lan.say({ kind, address, from: this.mac, to })
    }
    lan.plug({ mac: this.mac, receive })
    lan.say({ kind: 'announcement', address, from: this.mac })
  }
}

/** A client with an ARP and NDP cache. An announcement replaces an entry, and of several answers the first counts. */
export class Client {
  readonly mac: Mac
  readonly cache = new Map<string, Mac>()
  /** By address: the machines that answered the latest question. */
  readonly answers = new Map<string, Set<Mac>>()
  readonly changes: { readonly at: number; readonly address: string; readonly owner: Mac }[] = []
  readonly #lan: Lan

  constructor(lan: Lan, id: number) {
    this.#lan = lan
    this.mac = 0x0c0000000000 + id
    lan.plug({ mac: this.mac, receive: (_, message) => this.#receive(message) })
  }

  ask(address: string): void {
    this.answers.set(address, new Set())
    this.#lan.say({ kind: 'question', address, from: this.mac })
  }

  #receive({ kind, address, from }: NeighborMessage): void {
    if (kind === 'question') return
    if (kind === 'answer' && this.answers.get(address)?.add(from).size !== 1) return
    if (this.cache.get(address) === from) return
    this.cache.set(address, from)
    this.changes.push({ at: this.#lan.clock.now, address, owner: from })
  }
}
