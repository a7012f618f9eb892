// Clients of many kinds, as a program for a network namespace. They open a new connection when one has failed.
//   node drawn-traffic.ts SEED FIRST_PORT ADDRESS...    prints "ready" after the warm-up, and at the end a TrafficResult
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { memoryOf, readOption, setOption } from '../../../src/l2/kernel/libc.ts'
import { type Random, seededRandom } from '../../sim/random.ts'
import { letTimePass } from '../../support/harness/duration.ts'

export const TRAFFIC_PORTS = { plain: 80, lossy: 81, damaged: 82, dns: 53 } as const
/** conntrack takes a UDP flow for a stream after 2 s. */
const WARM_UP_MS = 2_700
const RUN_MS = 12_000
export const GIVE_UP_MS = 8_000
const IPPROTO_TCP = 6

export type TrafficClass = keyof typeof CLIENTS

export interface TrafficFailure {
  readonly kind: TrafficClass
  readonly host: string
  /** Of the first packet without an answer, since the epoch. */
  readonly sentAt: number
  /** Until the client knew. */
  readonly waitMs: number
  /** The client gave up, although the server had acknowledged all that it sent. */
  readonly isAcknowledged: boolean
}

export interface TrafficResult {
  readonly answers: Partial<Record<TrafficClass, number>>
  readonly failures: TrafficFailure[]
}

interface ClientContext {
  readonly host: string
  readonly random: Random
  /** No other client has this port, or the next three. */
  readonly ownPort: number
  readonly isOver: () => boolean
  readonly note: (isAnswered: boolean, sentAt: number, socket?: Socket) => void
}

/** Whether the server has sent so many bytes in all. It greets with six, and then echoes. */
function received(socket: Socket, bytes: number): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<boolean>()
  const look = () => {
    if (socket.bytesRead >= bytes) resolve(true)
    else if (socket.destroyed) resolve(false)
  }
  const timer = setTimeout(resolve, GIVE_UP_MS, false)
  socket.on('data', look).on('close', look)
  look()
  return promise.finally(() => {
    clearTimeout(timer)
    socket.off('data', look).off('close', look)
  })
}

function open(host: string, port: number, localPort = 0): Socket {
  const socket = connect({ host, port, localPort, noDelay: true })
  return socket.on('error', () => socket.destroy())
}

const fdOf = (socket: Socket): number => Reflect.get(socket, '_handle').fd

function isAcknowledged(socket: Socket | undefined): boolean {
  if (!socket || socket.destroyed) return false
  const [TCP_INFO, UNACKED_AT] = [11, 24]
  const value = memoryOf(UNACKED_AT + 4)
  const isRead = readOption(fdOf(socket), { level: IPPROTO_TCP, name: TCP_INFO, value })
  return isRead && value.view.getUint32(UNACKED_AT, true) === 0
}

interface Habit {
  readonly port?: number
  readonly bytes?: number
  readonly pauseMs: number
  /** Then the client closes its connection. */
  readonly requests?: number
  readonly reusesPort?: boolean
}

const talker =
  ({ port = TRAFFIC_PORTS.plain, bytes = 100, pauseMs, requests = Infinity, reusesPort }: Habit) =>
  async ({ host, random, ownPort, isOver, note }: ClientContext) => {
    for (let opened = 0; !isOver(); opened++) {
      const socket = open(host, port, reusesPort ? ownPort + (opened % 2) : 0)
      let isAlive = true
      for (let sent = 1; isAlive && sent <= requests && !isOver(); sent++) {
        const sentAt = Date.now()
        socket.write(Buffer.alloc(bytes))
        isAlive = await received(socket, 6 + sent * bytes)
        note(isAlive, sentAt, socket)
        await letTimePass('pace', isAlive ? pauseMs * random.between(0.5, 1.5) : 20)
      }
      const endedAt = Date.now()
      if (isAlive) await received(socket.end(), Infinity)
      // A client whose close hangs sits out the next changes. Uncounted, that would favor the site that has broken it.
      if (isAlive && !socket.destroyed) note(false, endedAt, socket)
      socket.destroy()
    }
  }

/** Its first keepalive comes after all changes, and Linux sends the next one 75 s later. */
async function listener({ host, note }: ClientContext): Promise<void> {
  const TCP_KEEPINTVL = 5
  const idleMs = RUN_MS - 2_000
  const socket = open(host, TRAFFIC_PORTS.plain)
  await received(socket, 6)
  const dueAt = Date.now() + idleMs
  const value = memoryOf(4)
  value.view.setInt32(0, 75, true)
  socket.setKeepAlive(true, idleMs)
  setOption(fdOf(socket), { level: IPPROTO_TCP, name: TCP_KEEPINTVL, value })
  await Promise.race([
    new Promise((end) => socket.on('close', end)),
    letTimePass('listening', idleMs + 2_500),
  ])
  socket.write('?')
  note(await received(socket, 7), dueAt)
  socket.destroy()
}

function openDatagrams(host: string, ownPort: number) {
  const socket = createSocket(host.includes(':') ? 'udp6' : 'udp4').bind(ownPort)
  /** Returns the node through which the datagram has reached the server. */
  const ask = (port: number, timeoutMs: number): Promise<string | undefined> => {
    socket.send('?', port, host)
    return once(socket, 'message', { signal: AbortSignal.timeout(timeoutMs) }).then(
      ([answer]) => String(answer),
      () => undefined,
    )
  }
  return { ask, [Symbol.asyncDispose]: () => socket[Symbol.asyncDispose]() }
}

/** Two queries in a row from a port that is soon used again. It never repeats a query. */
const resolver =
  (port: number) =>
  async ({ host, random, ownPort, isOver, note }: ClientContext) => {
    while (!isOver()) {
      await using socket = openDatagrams(host, ownPort + random.whole(0, 3))
      const sentAt = Date.now()
      note(Boolean((await socket.ask(port, 700)) && (await socket.ask(port, 700))), sentAt)
      await letTimePass('pace', random.between(100, 500))
    }
  }

/** It bears lost datagrams, and fails when the server sees another source. */
async function stream({ host, ownPort, isOver, note }: ClientContext): Promise<void> {
  await using socket = openDatagrams(host, ownPort)
  let before: string | undefined
  while (!isOver()) {
    const sentAt = Date.now()
    let node: string | undefined
    while (!node && Date.now() < sentAt + GIVE_UP_MS)
      node = await socket.ask(TRAFFIC_PORTS.plain, 100)
    note(node !== undefined && node === (before ?? node), sentAt)
    before = node
    await letTimePass('pace', 100)
  }
}

const CLIENTS = {
  short: talker({ pauseMs: 150, requests: 1 }),
  busy: talker({ pauseMs: 100, bytes: 3_000 }),
  idle: talker({ pauseMs: 2_000 }),
  keepalives: listener,
  'reused ports': talker({ pauseMs: 300, requests: 4, reusesPort: true }),
  loss: talker({ pauseMs: 200, port: TRAFFIC_PORTS.lossy }),
  'bad checksums': talker({ pauseMs: 200, port: TRAFFIC_PORTS.damaged }),
  DNS: resolver(TRAFFIC_PORTS.dns),
  'UDP queries': resolver(TRAFFIC_PORTS.plain),
  'UDP streams': stream,
}
export const TRAFFIC_CLASSES = Object.keys(CLIENTS) as TrafficClass[]
/** Of each class and address. */
const CLIENT_COUNT = 5

if (import.meta.main) {
  const [seed, firstPort, ...hosts] = process.argv.slice(2)
  const result: TrafficResult = { answers: {}, failures: [] }
  const endAt = Date.now() + RUN_MS
  const kinds = TRAFFIC_CLASSES.flatMap((kind) => Array<TrafficClass>(CLIENT_COUNT).fill(kind))
  const clients = hosts.flatMap((host) => kinds.map((kind) => ({ host, kind })))
  setTimeout(console.log, WARM_UP_MS, 'ready')
  await Promise.all(
    clients.map(({ host, kind }, at) =>
      CLIENTS[kind]({
        host,
        random: seededRandom(Number(seed) + at),
        ownPort: Number(firstPort) + 4 * at,
        isOver: () => Date.now() > endAt,
        note(isAnswered, sentAt, socket) {
          const failure = { kind, host, sentAt, waitMs: Date.now() - sentAt }
          if (isAnswered) result.answers[kind] = (result.answers[kind] ?? 0) + 1
          else result.failures.push({ ...failure, isAcknowledged: isAcknowledged(socket) })
        },
      }),
    ),
  )
  console.log(JSON.stringify(result))
}
