// A client that measures the responder from the same LAN. It runs in a network namespace of its own, does one
// task per process and prints one line of JSON. It polls the socket, so that no sample includes its own wake-up.

import { receiveMessages } from '../src/l2/kernel/libc.ts'
import { BATCH_FRAMES, FrameBatch, FrameSender } from '../src/l2/kernel/packet-socket.ts'
import { openPacketSocket } from '../src/l2/kernel/socket.ts'
import { ARP_REQUEST, emptyArp, readArp, writeArp } from '../src/l2/wire/arp.ts'
import { BROADCAST, type Mac } from '../src/l2/wire/bytes.ts'
import { frameOf } from '../src/l2/wire/frame.ts'
import { ARP_FILTER } from '../src/l2/wire/packet-filter.ts'

export type Task =
  /** Sends a request every few milliseconds and returns the time to each answer, in microseconds. */
  | { readonly kind: 'latency'; readonly targets: readonly number[]; readonly requests: number }
  /** Keeps a fixed number of requests unanswered, and returns the answers per second. */
  | { readonly kind: 'flood'; readonly targets: readonly number[]; readonly forMs: number }
  /** Returns the time at which the last of this many frames arrived, as `wallNow()`. */
  | { readonly kind: 'hear'; readonly frames: number }

export interface TaskOptions {
  readonly task: Task
  /** The index of the network interface. */
  readonly index: number
  readonly mac: string
}

const OUTSTANDING = 64
const GAP_MS = 5
const WARM_UP = 50
const LOST_MS = 1000

class Client {
  readonly #batch = new FrameBatch()
  readonly #frame = frameOf(this.#batch.bytes)
  readonly #packet = emptyArp()
  readonly #fd = openPacketSocket({ protocol: 0x0806, filter: ARP_FILTER, note: () => {} })
  readonly #sender = new FrameSender(this.#fd, () => {})
  readonly #index: number
  readonly #mac: Mac

  constructor({ index, mac }: TaskOptions) {
    this.#index = index
    this.#mac = Number.parseInt(mac.replaceAll(':', ''), 16)
  }

  latency(targets: readonly number[], requests: number): number[] {
    const samples: number[] = []
    for (let i = -WARM_UP; i < requests; i++) {
      // The pause lets the responder fall asleep. This process polls on, so that it stays awake.
      for (const end = performance.now() + GAP_MS; performance.now() < end;) this.receive()
      const target = targets[(i + WARM_UP) % targets.length]!
      const began = performance.now()
      this.ask(target)
      this.#sender.flush()
      let took = 0
      while (!this.receive().includes(target) && took < LOST_MS) took = performance.now() - began
      if (i >= 0) samples.push((performance.now() - began) * 1000)
    }
    return samples
  }

  flood(targets: readonly number[], forMs: number): number {
    let next = 0
    let answers = 0
    let receivedAt = performance.now()
    const began = receivedAt
    const ask = (count: number) => {
      for (let i = 0; i < count; i++) this.ask(targets[next++ % targets.length]!)
      this.#sender.flush()
    }
    ask(OUTSTANDING)
    for (let now = began; now < began + forMs; now = performance.now()) {
      const received = this.receive().length
      answers += received
      if (received > 0) {
        receivedAt = now
        ask(received)
      } else if (now > receivedAt + 50) {
        // Frames were lost. Without new requests no answer would ever come again.
        receivedAt = now
        ask(OUTSTANDING)
      }
    }
    return (answers / (performance.now() - began)) * 1000
  }

  hear(frames: number): number {
    let received = 0
    while (received < frames) received += this.receive().length
    return performance.timeOrigin + performance.now()
  }

  ask(target: number): void {
    const length = writeArp(this.#sender.bytes, this.#sender.at, {
      destination: BROADCAST,
      source: this.#mac,
      operation: ARP_REQUEST,
      senderMac: this.#mac,
      senderAddress: 0xc633_6402,
      targetMac: 0,
      targetAddress: target,
    })
    this.#sender.push(this.#index, length, 0)
  }

  /** Returns the senders of all frames that have arrived. */
  receive(): number[] {
    const count = receiveMessages(this.#fd, this.#batch.vectorAt(0), BATCH_FRAMES)
    return Array.from({ length: count }, (_, nth) => {
      this.#frame.at = this.#batch.frameAt(nth)
      this.#frame.length = this.#batch.receivedLength(nth)
      readArp(this.#frame, this.#packet)
      return this.#packet.senderAddress
    })
  }
}

const options = JSON.parse(process.argv[2]!) as TaskOptions
const client = new Client(options)
process.stdout.write('listening\n')
process.stdout.write(`${JSON.stringify(run(options.task))}\n`)

function run(task: Task): number | number[] {
  switch (task.kind) {
    case 'latency':
      return client.latency(task.targets, task.requests)
    case 'flood':
      return client.flood(task.targets, task.forMs)
    case 'hear':
      return client.hear(task.frames)
  }
}
