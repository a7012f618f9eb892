// A client machine on the LAN that wants to reach the addresses of Services. Its kernel asks who has them, and a
// capture records every frame that it sends and receives.

import { join } from 'node:path'
import { execa, type ResultPromise } from 'execa'
import { macOf, type Netns } from '../../../tools/lab/netns.ts'
import { type CapturedFrame, captureFrames, type FrameCapture } from './frame-capture.ts'

const SENDER = join(import.meta.dirname, 'datagram-sender.ts')
/** Short enough to show quickly which machine the kernel chose, and long enough for a busy machine. */
const EVERY_MS = 10

export interface VisitorOptions {
  readonly netns: Netns
  readonly everyMs?: number | undefined
}

export async function openVisitor({ netns, everyMs = EVERY_MS }: VisitorOptions): Promise<Visitor> {
  const capture = await captureFrames(netns)
  const [file = '', ...args] = netns.command([process.execPath, SENDER, String(everyMs)])
  const child = execa(file, args, {
    stderr: 'inherit',
    buffer: false,
    reject: false,
    stdin: 'pipe',
  })
  return new Visitor(netns, capture, child)
}

type Sender = ResultPromise<{ stderr: 'inherit'; buffer: false; reject: false; stdin: 'pipe' }>

export class Visitor implements AsyncDisposable {
  readonly netns: Netns
  readonly capture: FrameCapture
  readonly #sender: Sender
  readonly #targets = new Set<string>()
  readonly mac: string

  constructor(netns: Netns, capture: FrameCapture, sender: Sender) {
    this.netns = netns
    this.capture = capture
    this.#sender = sender
    this.mac = macOf(netns.name, 'eth0')
  }

  /** Sends to the address from now on, and makes the kernel ask who has it. Resolves with the question. */
  async asks(address: string): Promise<CapturedFrame> {
    return (await this.asksAll([address]))[0]!
  }

  /** The same for many addresses, with one process. */
  async asksAll(addresses: readonly string[]): Promise<CapturedFrame[]> {
    const mark = this.capture.mark()
    for (const address of addresses) this.#targets.add(address)
    this.#sender.stdin.write(`${[...this.#targets].join(' ')}\n`)
    await this.netns.ip(...addresses.map((address) => `neigh flush to ${address} dev eth0`))
    const questions = addresses.map((address) => {
      const isQuestion = ({ kind, address: about, from }: CapturedFrame) =>
        kind === 'question' && about === address && from === this.mac
      return this.capture.waitFor(`the question who has ${address}`, isQuestion, { mark })
    })
    return await Promise.all(questions)
  }

  /** Asks again, and resolves with the first datagram to the machine that the kernel then chose. */
  async reaches(address: string): Promise<CapturedFrame> {
    const mark = this.capture.mark()
    const { at } = await this.asks(address)
    const isDatagram = (frame: CapturedFrame) =>
      frame.kind === 'datagram' && frame.address === address && frame.at > at
    return await this.capture.waitFor(`a datagram to ${address}`, isDatagram, { mark })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#sender.stdin.end()
    await this.#sender
    await this.capture[Symbol.asyncDispose]()
  }
}
