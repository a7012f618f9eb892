// The sockets, the thread and the kernel's tables of a simulated host, under the names that the product imports.
import { EventEmitter } from 'node:events'
import type { Socket } from 'node:net'
import type { PacketSocketWork } from '../../../src/l2/kernel/packet-socket.ts'
import type { LinkTable } from '../../../src/l2/links/links.ts'
import type * as thread from '../../../src/l2/thread.ts'
import type { LinkMessage } from '../../../src/l2/wire/rtnetlink.ts'
import type { AcceptorOptions } from '../../../src/membership/acceptor.ts'
import type { GossipSocketOptions } from '../../../src/membership/udp.ts'
import { type GossipEndpoint, wireAddress } from '../../../src/membership/wire/endpoint.ts'
import {
  LINE_SEQ_NO,
  type PacketMessage,
  type Ping,
  type PushPull,
} from '../../../src/membership/wire/message.ts'
import { SimLine } from '../line.ts'
import { linkLocalOf } from './frames.ts'
import { Host, notePromise } from './host.ts'
import { LINK_INDEX } from './lan.ts'

export type WorkerClass = new (
  settings: thread.WorkerSettings,
  report: (report: thread.WorkerReport) => void,
) => { handle(order: thread.WorkerOrder): void }

const THREAD_MS = 0.1
const LATENCY_MS = 0.3
/** When a kernel sends the first packet of a connection, as long as there is no answer. */
const SYN_AFTER_MS = [0, 1_000, 3_000, 7_000]

export const WORKER_ENTRY = undefined

export class WorkerThread {
  readonly order: (order: thread.WorkerOrder) => void

  constructor({ settings, onReport }: thread.WorkerThreadOptions) {
    const { main, worker, Worker } = Host.current()
    const report = channel(main, onReport)
    const running = worker.run(() => new Worker!(settings, report))
    this.order = channel(worker, (order) => running.handle(order))
  }
}

/** Keeps the order of messages, also across a pause of the receiver. */
function channel<Message>(to: Host['main'], receive: (message: Message) => void) {
  const waiting: Message[] = []
  return (message: Message) => {
    waiting.push(message)
    to.after(THREAD_MS, () => {
      notePromise()
      receive(waiting.shift()!)
    })
  }
}

class Idle {
  readonly routesOf = () => []
  addAddress(): void {}
  removeAddress(): void {}
  setLinks(): void {}
  setFilter(): void {}
  [Symbol.dispose](): void {}
}

export { Idle as MulticastGroups, Idle as PromiscuousLinks, Idle as LinkRouteWatch }
export const UNCOUNTED = -1
export const WITHOUT_STRICT_ARP = ''
export const lacksStrictArp = () => false
export const whyNoLayer2 = () => undefined
export const neighborAddressOf = () => undefined
export const openProxyCheck = () => () => false

export class PacketSocket extends Idle {
  readonly announcements

  constructor({ protocol }: { protocol: number }, work: PacketSocketWork) {
    super()
    const { lan, mac, sockets } = Host.current()
    const senderOf = (bytes = new Uint8Array(128)) => {
      const push = (_index: number, length: number) => lan.send(mac, bytes.slice(0, length))
      return { bytes, at: 0, push, flush: () => {} }
    }
    this.announcements = senderOf()
    const replies = senderOf()
    sockets.set(protocol, (frame) => {
      const answer = work.answer(frame, replies)
      if (answer.claimed || answer.rank) work.onClaim(answer, frame.index)
      if (answer.length > 0) replies.push(frame.index, answer.length)
    })
  }
}

/** IFF_UP, IFF_BROADCAST, IFF_RUNNING and IFF_LOWER_UP. */
const WORKING = 0x1_0043

export class LinkWatch extends Idle {
  constructor(table: LinkTable, onChange: () => void) {
    super()
    const { mac, ip, worker } = Host.current()
    const index = LINK_INDEX
    table.apply({ kind: 'link', index, name: 'eth0', flags: WORKING, mac } as LinkMessage)
    table.apply({ kind: 'address', index, flags: 0, address: wireAddress(ip)!, prefixLength: 24 })
    table.apply({ kind: 'address', index, flags: 0, address: linkLocalOf(mac), prefixLength: 64 })
    worker.after(0, onChange)
  }
}

export const randomBytes = () => ({ readUIntBE: () => Math.random() * 2 ** 48 })

export function openGossipSocket(options: GossipSocketOptions) {
  const host = Host.current()
  const from = { addr: wireAddress(host.ip)!, port: options.port }
  const send = ({ addr }: GossipEndpoint, messages: readonly PacketMessage[]) => {
    const to = host.reach(`192.0.2.${addr[3]}`)
    to?.main.after(LATENCY_MS, () => to.udp?.onPacket(from, messages))
  }
  host.udp = options
  return { send, received: 0 }
}

export function openAcceptor(options: AcceptorOptions): void {
  Host.current().acceptor = options
}

export const encodeStream = (message: unknown) => message

export class StreamReader {
  push = (message: unknown) => ({ message, drops: [] })
}

/** The kernel accepts a connection for a paused process, and rejects one for a dead process. */
export function connect({ host: ip }: { host: string }) {
  const host = Host.current()
  const { main } = host
  const socket = new EventEmitter()
  const peer = () => (host.reach(ip)?.reach(host.ip) ? host.reach(ip) : undefined)
  const emit = (event: string, value?: unknown) =>
    main.after(LATENCY_MS, () => {
      notePromise()
      if (socket.listenerCount(event) > 0) socket.emit(event, value)
    })
  let isAnswered = false
  const sendSyn = () => {
    const to = peer()
    if (isAnswered || !to) return
    isAnswered = true
    emit(to.acceptor ? 'connect' : 'error', { code: 'ECONNREFUSED' })
  }
  for (const ms of SYN_AFTER_MS) main.after(ms, sendSyn)
  const write = (question: Ping | PushPull) =>
    peer()?.main.after(LATENCY_MS, () => {
      const { acceptor } = Host.current()
      const answer =
        question.kind === 'ping' ? acceptor?.onPing(question) : acceptor?.onTable(question)
      const isLine = question.kind === 'ping' && question.seqNo === LINE_SEQ_NO
      const isAccepted = answer && (!isLine || offerLine(question, host, socket))
      if (peer()) emit(isAccepted ? 'data' : 'close', answer)
    })
  return Object.assign(socket, { write, destroy: () => socket.removeAllListeners() })
}

export const takeLineSocket = ({ line }: { line: SimLine }) => line

/** Runs on the host that is called. */
function offerLine(ping: Ping, caller: Host, callersSocket: object): boolean {
  const host = Host.current()
  const keep = host.acceptor?.onLine?.(ping, caller.ip)
  if (!keep) return false
  const { clock } = host.lan
  const wire = (from: Host, to: Host) => (arrive: () => void) => {
    if (from.reach(to.ip)) clock.after(LATENCY_MS, arrive)
  }
  const [near, far] = SimLine.pair(clock, wire(caller, host), wire(host, caller))
  caller.lines.push(near)
  host.lines.push(far)
  Object.assign(callersSocket, { line: near })
  keep({ line: far } as unknown as Socket)
  return true
}
