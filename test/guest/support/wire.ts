// Records each ARP and NDP frame that claims an address as it enters a switch, with its port and VLAN, and asks for
// addresses as a client does.
import koffi from 'koffi'
import {
  bindSocket,
  closeSocket,
  memoryOf,
  memoryWith,
  openSocket,
  receiveMessages,
  sendBytes,
  setOption,
  watchSocket,
} from '../../../src/l2/kernel/libc.ts'
import { ARP_REPLY, ARP_REQUEST, writeArp } from '../../../src/l2/wire/arp.ts'
import { BROADCAST, macText, readMac } from '../../../src/l2/wire/bytes.ts'
import { ETHERTYPE, PACKET_OUTGOING } from '../../../src/l2/wire/frame.ts'
import { NEIGHBOR_ADVERTISEMENT, writeSolicitation } from '../../../src/l2/wire/ndp.ts'
import { address, addressOf } from '../../../src/net/address.ts'
import type { Netns } from '../../../tools/lab/netns.ts'
import { until } from '../../../tools/lab/until.ts'
import { inside } from '../../support/site/inside.ts'

export interface Sender {
  /** The port of the switch: `n1-eth0`. */
  readonly port: string
  /** 0 without a tag. */
  readonly vlan: number
  readonly mac: string
}

export interface WireFrame extends Sender {
  /**
   * - `answer`: to a question of `ask`.
   * - `other-answer`: to another machine, such as a speaker, which may probe at any time.
   * - `announcement`: a claim to all machines.
   * - `question`: an ARP request that claims nothing, such as a probe.
   */
  readonly kind: 'answer' | 'other-answer' | 'announcement' | 'question'
  readonly address: string
  /** `performance.now()` when the test read the frame. */
  readonly at: number
}

/** Only these interfaces of the switch are ports. Its bridges and bonds see the same frames again. */
const PORT = /^\w+-\w+\d$/
/** A loaded guest is ten times slower than a quiet one. */
export const PATIENCE = { timeoutMs: 120_000, everyMs: 250 }

const libc = koffi.load(null)
const indexOf = libc.func('if_nametoindex', 'uint', ['str'])
const nameOf = libc.func('if_indextoname', 'str', ['uint', 'uintptr_t'])
const PACKET = { domain: 17, type: 3 }
const ALL_PROTOCOLS = 0x0300
const AUXDATA = { level: 263, name: 8 }
const FORCE_BUFFER = { level: 1, name: 33 }
/** The asker has no interface. A bridge learns its hardware address from each question. */
const ASKER = { mac: 0x02_00_00_00_00_0c, linkLocal: bytesOf('fe80::c') }

export class Wire implements Disposable {
  readonly frames: WireFrame[] = []
  readonly #switch: Netns
  readonly #client: Netns
  readonly #fd: number
  readonly #watch: Disposable
  readonly #ports = new Map<number, string>()
  /** struct mmsghdr at 0, iovec at 64, sockaddr_ll at 80, cmsghdr with tpacket_auxdata at 112, and the frame at 160. */
  readonly #memory = memoryOf(416)

  /** The client asks through its `eth0`. */
  constructor({ sw, client }: { readonly sw: Netns; readonly client: Netns }) {
    this.#switch = sw
    this.#client = client
    using _ = inside(sw)
    this.#fd = openSocket({ ...PACKET, protocol: ALL_PROTOCOLS })
    setOption(this.#fd, { ...AUXDATA, value: memoryWith(Uint8Array.of(1, 0, 0, 0)) })
    setOption(this.#fd, { ...FORCE_BUFFER, value: memoryWith(Uint8Array.of(0, 0, 0, 1)) })
    this.#watch = watchSocket(this.#fd, () => this.#receive())
  }

  [Symbol.dispose](): void {
    this.#watch[Symbol.dispose]()
    closeSocket(this.#fd)
  }

  /** The current position in `frames`. */
  mark(): number {
    this.#receive()
    return this.frames.length
  }

  /** The senders of such frames since the mark, each once, sorted. */
  senders(kind: WireFrame['kind'], target: string, mark: number): Sender[] {
    const found = this.frames.slice(mark).filter((f) => f.kind === kind && f.address === target)
    const texts = found.map(({ port, vlan, mac }) => JSON.stringify({ port, vlan, mac }))
    return [...new Set(texts)].sort().map((text) => JSON.parse(text))
  }

  /** Sends one ARP request or neighbor solicitation for each address. */
  ask(targets: readonly string[], vlan = 0): void {
    using _ = inside(this.#client)
    const fd = openSocket({ ...PACKET, protocol: 0 })
    const name = memoryOf(20)
    name.view.setUint16(0, PACKET.domain, true)
    name.view.setInt32(4, indexOf('eth0'), true)
    bindSocket(fd, name)
    for (const target of targets) sendBytes(fd, memoryWith(questionFor(target, vlan)))
    closeSocket(fd)
  }

  /**
   * Asks until each address has an answer, and then once more, so that a slower second sender has had its turn. Returns
   * the senders for each address.
   */
  async answers(targets: readonly string[], vlan = 0): Promise<Sender[][]> {
    const first = this.mark()
    for (const _ of [1, 2]) {
      const mark = this.mark()
      const isAnswered = () => {
        const open = targets.filter((target) => this.senders('answer', target, mark).length === 0)
        this.ask(open, vlan)
        return open.length === 0
      }
      await until(`an answer for ${targets.join(', ')} in VLAN ${vlan}`, isAnswered, PATIENCE)
    }
    return targets.map((target) => this.senders('answer', target, first))
  }

  #receive(): void {
    const { view, bytes, address: base } = this.#memory
    for (;;) {
      const header = [base + 80, 32, base + 64, 1, base + 112, 48, 0, 0, base + 160, 256]
      for (const [nth, value] of header.entries()) view.setBigUint64(nth * 8, BigInt(value), true)
      if (receiveMessages(this.#fd, base, 1) === 0) return
      const claim = bytes[90] !== PACKET_OUTGOING && claimIn(Buffer.from(bytes.subarray(160)))
      const port = claim ? this.#portOf(view.getInt32(84, true)) : ''
      if (!claim || !PORT.test(port)) continue
      // TP_STATUS_VLAN_VALID and tp_vlan_tci: the kernel has taken the tag out of the frame.
      const vlan = view.getUint32(128, true) & 0x10 ? view.getUint16(144, true) & 0xfff : 0
      this.frames.push({ ...claim, port, vlan, at: performance.now() })
    }
  }

  #portOf(index: number): string {
    if (!this.#ports.has(index)) {
      using _ = inside(this.#switch)
      const name = memoryOf(16)
      this.#ports.set(index, nameOf(index, name.address) ?? '')
    }
    return this.#ports.get(index)!
  }
}

function claimIn(frame: Buffer): Pick<WireFrame, 'kind' | 'address' | 'mac'> | undefined {
  const answer = readMac(frame, 0) === ASKER.mac ? 'answer' : 'other-answer'
  const kind = frame[0]! & 1 ? 'announcement' : answer
  const type = frame.readUint16BE(12)
  if (type === ETHERTYPE.ipv6 && frame[20] === 58 && frame[54] === NEIGHBOR_ADVERTISEMENT) {
    const target = addressOf(6, BigInt(`0x${frame.toString('hex', 62, 78)}`))
    const hasOption = frame.readUint16BE(18) > 24
    return { kind, address: target.text, mac: macText(readMac(frame, hasOption ? 80 : 6)) }
  }
  if (type !== ETHERTYPE.arp) return undefined
  const [sender = '', target = ''] = [28, 38].map((at) => frame.subarray(at, at + 4).join('.'))
  const mac = macText(readMac(frame, 22))
  const isClaim = frame[21] === ARP_REPLY || sender === target
  return isClaim ? { kind, address: sender, mac } : { kind: 'question', address: target, mac }
}

function questionFor(target: string, vlan: number): Uint8Array {
  const { family, bits } = address(target)
  const { mac, linkLocal } = ASKER
  const frame = Buffer.alloc(128)
  const length =
    family === 6
      ? writeSolicitation(frame, 0, { mac, target: bytesOf(target), from: linkLocal })
      : writeArp(frame, 0, {
          destination: BROADCAST,
          source: mac,
          operation: ARP_REQUEST,
          senderMac: mac,
          // Host 250 of the same /24.
          senderAddress: Number((bits & ~0xffn) | 250n),
          targetMac: 0,
          targetAddress: Number(bits),
        })
  const tag = vlan === 0 ? [] : [0x81, 0, vlan >> 8, vlan & 0xff]
  return Buffer.concat([frame.subarray(0, 12), Buffer.from(tag), frame.subarray(12, length)])
}

function bytesOf(ipv6: string): Uint8Array {
  return Buffer.from(address(ipv6).bits.toString(16).padStart(32, '0'), 'hex')
}
