// The program that talker.ts starts in a network namespace: keeps connections open, and opens short ones all the time.
// The server greets each connection with a line, and then echoes it.
import { connect } from 'node:net'
import type { Connection, TalkerOptions, TalkResult } from './talker.ts'

const { addresses, open, perSecond }: TalkerOptions = JSON.parse(process.argv[2]!)
const PING_MS = 1_000
/** A short connection may lose its first packet twice. An open one waits for TCP's sixth attempt. */
const PATIENCE_MS = { short: 5_000, open: 15_000 }

interface Talk extends Connection {
  /** When the last answered question was asked. */
  answeredFrom: number
}

const talks = new Set<Talk>()
const shortOnes = new Set<{ readonly at: number }>()
const empty = (): TalkResult => ({ broken: [], failed: [], tried: 0, longestWaitMs: 0 })
let result = empty()

function keep(address: string): void {
  const socket = connect({ host: address, port: 80, noDelay: true })
  const talk: Talk = { address, port: 0, node: '', answeredFrom: 0 }
  let askedAt = Date.now()
  let timer = setTimeout(end, PATIENCE_MS.open, 'stalled')
  talks.add(talk)
  function end(code: string): void {
    if (!talks.delete(talk)) return
    clearTimeout(timer)
    socket.destroy()
    if (talk.answeredFrom > 0) result.broken.push({ ...talk, code })
  }
  function ask(): void {
    askedAt = Date.now()
    socket.write('?')
    timer = setTimeout(end, PATIENCE_MS.open, 'stalled')
  }
  socket.on('data', (data) => {
    if (talk.answeredFrom === 0) Object.assign(talk, { port: socket.localPort, node: `${data}` })
    else result.longestWaitMs = Math.max(result.longestWaitMs, Date.now() - askedAt)
    talk.answeredFrom = askedAt
    clearTimeout(timer)
    timer = setTimeout(ask, PING_MS * (0.5 + Math.random()))
  })
  socket.on('error', ({ code = 'error' }: NodeJS.ErrnoException) => end(code))
  socket.on('end', () => end('closed'))
}

function visit(address: string): void {
  const socket = connect({ host: address, port: 80, noDelay: true })
  const visit = { at: Date.now() }
  const timer = setTimeout(end, PATIENCE_MS.short, 'stalled')
  let isGreeted = false
  shortOnes.add(visit)
  function end(code?: string): void {
    if (!shortOnes.delete(visit)) return
    clearTimeout(timer)
    socket.destroy()
    result.tried++
    if (code) result.failed.push({ address, code })
  }
  socket.on('data', () => {
    if (isGreeted) return end()
    isGreeted = true
    socket.write('?')
  })
  socket.on('error', ({ code = 'error' }: NodeJS.ErrnoException) => end(code))
}

async function until(isDone: () => boolean): Promise<void> {
  while (!isDone()) await new Promise((resolve) => setTimeout(resolve, 20))
}

/** Waits until each connection of this moment has answered once more, or has ended. */
async function settle(): Promise<void> {
  const now = Date.now()
  await until(() => talks.values().every(({ answeredFrom }) => answeredFrom >= now))
  await until(() => shortOnes.values().every(({ at }) => at > now))
}

const missingAt = (address: string): number =>
  open - [...talks].filter((talk) => talk.address === address).length

const ORDERS = {
  async begin(): Promise<Connection[]> {
    do {
      // More at once would overflow the queue of a server.
      for (const address of addresses) {
        for (let left = Math.min(missingAt(address), 100); left > 0; left--) keep(address)
      }
      await until(() => talks.values().every(({ answeredFrom }) => answeredFrom > 0))
    } while (addresses.some((address) => missingAt(address) > 0))
    await settle()
    if (addresses.some((address) => missingAt(address) > 0)) return await ORDERS.begin()
    result = empty()
    return [...talks]
  },
  async end(): Promise<TalkResult> {
    await settle()
    return result
  },
}

const startedAt = performance.now()
let rounds = 0
// Counts by the clock, because a timer is late on a busy machine.
setInterval(() => {
  const due = ((performance.now() - startedAt) / 1000) * perSecond
  for (; rounds < due; rounds++) for (const address of addresses) visit(address)
}, 10)
process.on('message', async (order: keyof typeof ORDERS) => process.send?.(await ORDERS[order]()))
process.on('disconnect', () => process.exit())
