// The program that talker.ts starts in a network namespace: keeps connections open, and opens short ones all the time.
// The server greets each connection with a line, and then echoes it. It answers each datagram with that line.
import { createSocket } from 'node:dgram'
import { connect, isIPv6 } from 'node:net'
import { until } from '../../../tools/lab/until.ts'
import type { Connection, TalkerOptions, TalkResult } from './talker.ts'

const options: TalkerOptions = JSON.parse(process.argv[2]!)
const { addresses, open, perSecond, flows = 0, pauseMs = 1_000, fullSizeShare = 0 } = options
/** A short connection may lose its first packet twice. An open one waits for TCP's sixth attempt. */
const PATIENCE_MS = { short: 5_000, open: 15_000 }
/** A flow is broken after so many datagrams in a row without an answer. */
const UNANSWERED_MAX = 5
/** Conntrack calls a flow a stream with its first datagram after 2 s. Only then can the hand-over keep it. */
const STREAM_MS = 2_100
/** Linux adds timestamps to each TCP header. */
const HEADER_BYTES = { ipv4: 20, ipv6: 40, tcp: 32, udp: 8 }

interface Talk extends Connection {
  /** When the last answered question was asked. */
  answeredFrom: number
  /** Only for a flow: a datagram after this time makes it a stream. */
  streamAt?: number
}

const talks = new Set<Talk>()
const shortOnes = new Set<{ readonly at: number }>()
const empty = (): TalkResult => ({
  broken: [],
  failed: [],
  tried: 0,
  longestWaitMs: 0,
  unanswered: 0,
})
let result = empty()

const pause = (): number => pauseMs * (0.5 + Math.random())

function questionFor({ address, protocol }: Connection): string {
  if (Math.random() >= fullSizeShare) return '?'
  return '?'.repeat(
    1_500 - HEADER_BYTES[isIPv6(address) ? 'ipv6' : 'ipv4'] - HEADER_BYTES[protocol],
  )
}

/** Returns false if the talk has ended before. */
function forget(talk: Talk, code: string): boolean {
  if (!talks.delete(talk)) return false
  if (talk.answeredFrom > 0) result.broken.push({ ...talk, code, atMs: Date.now() })
  return true
}

const openedTo = new Map<string, number>()

/**
 * Linux would use a port again within a minute. A node may then still track the earlier connection, such as one to a dead Pod
 * or one that kube-proxy has not translated, and the new one would fail for that reason alone.
 */
function nextPortFor(address: string): number {
  const opened = openedTo.get(address) ?? 0
  openedTo.set(address, opened + 1)
  return 2_000 + (opened % 63_000)
}

function keepConnection(address: string): void {
  const socket = connect({
    host: address,
    port: 80,
    localPort: nextPortFor(address),
    noDelay: true,
  })
  const talk: Talk = { protocol: 'tcp', address, port: 0, node: '', answeredFrom: 0 }
  const question = questionFor(talk)
  let askedAt = Date.now()
  let missingBytes = 0
  let timer = setTimeout(end, PATIENCE_MS.open, 'stalled')
  talks.add(talk)
  function end(code: string): void {
    if (!forget(talk, code)) return
    clearTimeout(timer)
    socket.destroy()
  }
  function ask(): void {
    askedAt = Date.now()
    missingBytes = question.length
    socket.write(question)
    timer = setTimeout(end, PATIENCE_MS.open, 'stalled')
  }
  socket.on('data', (data) => {
    missingBytes -= data.length
    if (missingBytes > 0) return
    if (talk.answeredFrom === 0) Object.assign(talk, { port: socket.localPort, node: `${data}` })
    else result.longestWaitMs = Math.max(result.longestWaitMs, Date.now() - askedAt)
    talk.answeredFrom = askedAt
    clearTimeout(timer)
    timer = setTimeout(ask, pause())
  })
  socket.on('error', ({ code = 'error' }: NodeJS.ErrnoException) => end(code))
  socket.on('end', () => end('closed'))
}

function keepFlow(address: string): void {
  const socket = createSocket(isIPv6(address) ? 'udp6' : 'udp4')
  const talk: Talk = { protocol: 'udp', address, port: 0, node: '', answeredFrom: 0 }
  const question = questionFor(talk)
  let askedAt = 0
  let unanswered = 0
  let silence = 'stalled'
  let timer: NodeJS.Timeout | undefined
  talks.add(talk)
  function end(code: string): void {
    if (!forget(talk, code)) return
    clearTimeout(timer)
    socket.close()
  }
  function ask(): void {
    if (unanswered > 0) result.unanswered++
    if (unanswered === UNANSWERED_MAX) {
      end(silence)
      return
    }
    unanswered++
    askedAt = Date.now()
    socket.send(question)
    timer = setTimeout(ask, pause())
  }
  socket.on('message', (data) => {
    const node = `${data}`.trimEnd()
    if (talk.answeredFrom === 0)
      Object.assign(talk, { port: socket.address().port, node, streamAt: Date.now() + STREAM_MS })
    if (node !== talk.node) return end(`answered by ${node}`)
    unanswered = 0
    talk.answeredFrom = askedAt
  })
  // An ICMP error costs one datagram. The flow may go on.
  socket.on('error', ({ code = 'error' }: NodeJS.ErrnoException) => {
    silence = code
  })
  socket.connect(80, address, ask)
}

function visit(address: string): void {
  const port = nextPortFor(address)
  const socket = connect({ host: address, port: 80, localPort: port, noDelay: true })
  const visit = { at: Date.now() }
  const timer = setTimeout(end, PATIENCE_MS.short, 'stalled')
  let isGreeted = false
  shortOnes.add(visit)
  function end(code?: string): void {
    if (!shortOnes.delete(visit)) return
    clearTimeout(timer)
    socket.destroy()
    result.tried++
    if (code)
      result.failed.push({ address, port, code, atMs: visit.at, afterMs: Date.now() - visit.at })
  }
  socket.on('data', () => {
    if (isGreeted) return end()
    isGreeted = true
    socket.write('?')
  })
  socket.on('error', ({ code = 'error' }: NodeJS.ErrnoException) => end(code))
}

/** Each connection answers or ends within its own patience, long before this limit. */
const untilAll = (isDone: () => boolean): Promise<boolean> =>
  until('all connections have answered or ended', isDone, { timeoutMs: 300_000, everyMs: 20 })

/** Waits until each connection of this moment has answered once more, or has ended. */
async function settle(): Promise<void> {
  const now = Date.now()
  await untilAll(() => talks.values().every(({ answeredFrom }) => answeredFrom >= now))
  await untilAll(() => shortOnes.values().every(({ at }) => at > now))
}

const KINDS = addresses.flatMap((address) => [
  { address, protocol: 'tcp', wanted: open, keep: keepConnection },
  { address, protocol: 'udp', wanted: flows, keep: keepFlow },
])

const missingOf = ({ address, protocol, wanted }: (typeof KINDS)[number]): number =>
  wanted -
  [...talks].filter((talk) => talk.address === address && talk.protocol === protocol).length
const isComplete = (): boolean => KINDS.every((kind) => missingOf(kind) === 0)

const ORDERS = {
  async begin(): Promise<Connection[]> {
    do {
      for (const kind of KINDS) {
        // More at once would overflow the queue of a server.
        for (let left = Math.min(missingOf(kind), 100); left > 0; left--) kind.keep(kind.address)
      }
      await untilAll(() => talks.values().every(({ answeredFrom }) => answeredFrom > 0))
    } while (!isComplete())
    await untilAll(() => talks.values().every((talk) => talk.answeredFrom >= (talk.streamAt ?? 0)))
    await settle()
    if (!isComplete()) return await ORDERS.begin()
    result = empty()
    return [...talks]
  },
  soFar: (): TalkResult => result,
  async end(): Promise<TalkResult> {
    await settle()
    return result
  },
}

const startedAt = performance.now()
let rounds = 0
// Counts by the clock, because a timer is late on a busy machine. Makes up for at most 100 ms: a larger burst can keep this
// process so busy that its own connections time out.
setInterval(() => {
  const due = ((performance.now() - startedAt) / 1000) * perSecond
  rounds = Math.max(rounds, Math.floor(due - perSecond / 10))
  for (; rounds < due; rounds++) for (const address of addresses) visit(address)
}, 10)
process.on('message', async (order: keyof typeof ORDERS) => process.send?.(await ORDERS[order]()))
process.on('disconnect', () => process.exit())
