// A simulated machine with one interface, and the threads that run on it.
import timers, { setImmediate } from 'node:timers/promises'
import type { Mac } from '../../../src/l2/wire/bytes.ts'
import type { Frame } from '../../../src/l2/wire/frame.ts'
import type { AcceptorOptions } from '../../../src/membership/acceptor.ts'
import type { GossipSocketOptions } from '../../../src/membership/udp.ts'
import type { Clock } from '../clock.ts'
import type { SimLine } from '../line.ts'
import { replace, VirtualProcess } from '../virtual-process.ts'
import type { Lan } from './lan.ts'
import type { WorkerClass } from './stand-ins.ts'

export class Host {
  readonly lan: Lan
  readonly mac: Mac
  readonly ip: string
  main: Thread
  worker: Thread
  Worker: WorkerClass | undefined
  /** By EtherType. */
  readonly sockets = new Map<number, (frame: Frame) => void>()
  readonly lines: SimLine[] = []
  udp: GossipSocketOptions | undefined
  acceptor: AcceptorOptions | undefined
  /** The gossip passes only between hosts with the same number: a firewall or a key separates the others. */
  gossipGroup = 0
  /** The hosts of its cluster. */
  peers: readonly Host[] = []

  constructor(lan: Lan, id: number) {
    this.lan = lan
    this.mac = 0x020000000000 + id
    this.ip = `192.0.2.${200 + id}`
    this.main = new Thread(this)
    this.worker = new Thread(this)
    const receive = (frame: Frame) => {
      const socket = this.sockets.get(frame.bytes[12]! * 256 + frame.bytes[13]!)
      if (socket) this.worker.whenRunning(() => socket(frame))
    }
    lan.plug({ mac: this.mac, receive })
  }

  /** The host whose code runs now. */
  static current(): Host {
    return (VirtualProcess.current() as Thread).host
  }

  /** Ends the process. The next one has new threads. */
  kill(): void {
    this.main.resumesAt = Infinity
    this.worker.resumesAt = Infinity
    this.main = new Thread(this)
    this.worker = new Thread(this)
    this.sockets.clear()
    for (const line of this.lines.splice(0)) line.close()
    this.udp = undefined
    this.acceptor = undefined
  }

  /** Undefined if packets of the gossip do not arrive there. */
  reach(ip: string): Host | undefined {
    const to = this.peers.find((peer) => peer.ip === ip)
    const passes = to?.gossipGroup === this.gossipGroup && this.lan.wire(this.mac, to.mac, false)
    return passes ? to : undefined
  }
}

class Thread extends VirtualProcess {
  readonly host: Host

  constructor(host: Host) {
    super(host.lan.clock, host.lan.random)
    this.host = host
  }

  whenRunning(work: () => void): void {
    if (this.resumesAt > this.clock.now) this.after(0, work)
    else this.run(work)
  }
}

let hasPromises = false
const settle = setImmediate

/** The present event has resolved a promise. To wait for promises after every event would take most of the time. */
export function notePromise(): void {
  hasPromises = true
}

export async function runUntil(clock: Clock, time: number): Promise<void> {
  notePromise()
  do {
    if (!hasPromises) continue
    await settle()
    hasPromises = false
  } while (clock.step(time))
}

const delay = (thread: VirtualProcess, ms = 0) =>
  new Promise<void>((resolve) =>
    thread.after(ms, () => {
      notePromise()
      resolve()
    }),
  )

replace(timers, 'setTimeout', delay)
replace(timers, 'setImmediate', delay)
replace(globalThis, 'setImmediate', (_, work: () => void) => setTimeout(work, 0))
replace(globalThis, 'clearImmediate', (_, timer?: NodeJS.Timeout) => clearTimeout(timer))
replace(process.hrtime, 'bigint', ({ clock }) => BigInt(Math.round(1 + clock.now * 1e6)))
