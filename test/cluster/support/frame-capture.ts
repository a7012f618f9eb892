// Captures every ARP, neighbor discovery and test frame at one interface, with the kernel's timestamps. tcpdump
// decodes the frames: Ferrule's own codecs wrote them, so they cannot prove that the frames are right.
import { createInterface } from 'node:readline'
import { execa } from 'execa'
import type { Netns } from '../../../tools/lab/netns.ts'
import { until } from '../../../tools/lab/until.ts'
import { DISCARD_PORT } from './datagram-sender.ts'

export interface CapturedFrame {
  /** Milliseconds since 1970. */
  readonly at: number
  readonly from: string
  readonly to: string
  /**
   * `claim`: an unsolicited announcement to all machines. `answer`: a reply to one machine. `question`: who has the
   * address? `datagram`: a test datagram to the address, once the kernel knows who has it.
   */
  readonly kind: 'claim' | 'answer' | 'question' | 'datagram'
  readonly address: string
}

const FILTER = `arp or (icmp6 and (ip6[40] = 135 or ip6[40] = 136)) or udp port ${DISCARD_PORT}`
const FRAME = /^(\d+\.\d+) (\S+) > (\S+), ethertype [^:]*: (.*)$/
const TO_ALL = new Set(['ff:ff:ff:ff:ff:ff', '33:33:00:00:00:01'])
/** tcpdump's text for each kind of frame, with the address that it is about. The first match counts. */
const KINDS: readonly (readonly [RegExp, CapturedFrame['kind']])[] = [
  [/^Request who-has (\S+)(?: \S+)? tell \1,/, 'claim'],
  [/^Request who-has (\S+) /, 'question'],
  [/^Reply (\S+) is-at /, 'answer'],
  [/neighbor solicitation, who has (\S+),/, 'question'],
  [/neighbor advertisement, tgt is (\S+),/, 'answer'],
  [/> (\S+)\.\d+: UDP,/, 'datagram'],
]

export class FrameCapture implements AsyncDisposable {
  /** All frames so far, oldest first. */
  readonly frames: CapturedFrame[] = []
  readonly #end: () => Promise<void>

  constructor(lines: AsyncIterable<string>, end: () => Promise<void>) {
    this.#end = end
    void this.#read(lines)
  }

  async #read(lines: AsyncIterable<string>): Promise<void> {
    for await (const line of lines) {
      const frame = parseFrame(line)
      if (frame) this.frames.push(frame)
    }
  }

  /** The current position in the list of frames, for `since`. */
  mark(): number {
    return this.frames.length
  }

  since(mark: number): readonly CapturedFrame[] {
    return this.frames.slice(mark)
  }

  /** Waits for the first matching frame after the mark. */
  async waitFor(
    what: string,
    fits: (frame: CapturedFrame) => boolean,
    { mark, timeoutMs = 60_000 }: { mark: number; timeoutMs?: number },
  ): Promise<CapturedFrame> {
    let next = mark
    const found = () => {
      for (; next < this.frames.length; next++) {
        const frame = this.frames[next]!
        if (fits(frame)) return frame
      }
      return undefined
    }
    return await until(`${what} is captured`, found, { timeoutMs, everyMs: 2 })
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#end()
  }
}

export async function captureFrames(netns: Netns, ifname = 'eth0'): Promise<FrameCapture> {
  const flags = ['-i', ifname, '-n', '-e', '-tt', '-l', '--immediate-mode', '-B', '8192']
  const [file = '', ...args] = netns.command(['tcpdump', ...flags, FILTER])
  const child = execa(file, args, { buffer: false, reject: false })
  let output = ''
  child.stderr.on('data', (text) => {
    output += text
  })
  const capture = new FrameCapture(createInterface({ input: child.stdout }), async () => {
    child.kill('SIGTERM')
    await child
  })
  try {
    await until('tcpdump listens', () => output.includes('listening on'))
    return capture
  } catch (cause) {
    await capture[Symbol.asyncDispose]()
    throw new Error(`tcpdump in ${netns.id}: ${output}`, { cause })
  }
}

/** Returns undefined for frames that do not matter here. */
function parseFrame(line: string): CapturedFrame | undefined {
  const [, seconds, from = '', to = '', text = ''] = FRAME.exec(line) ?? []
  if (seconds === undefined) return undefined
  for (const [pattern, decoded] of KINDS) {
    const address = pattern.exec(text)?.[1]
    if (address === undefined) continue
    const kind = decoded === 'answer' && TO_ALL.has(to) ? 'claim' : decoded
    return { at: Number(seconds) * 1000, from, to, kind, address }
  }
  return undefined
}
