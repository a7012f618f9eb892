// The observations of the probe: what becomes of TCP connections from this machine, and what its kernel knows about the way.
// Only `askHttp` sends data.
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { request as plainRequest } from 'node:http'
import { request as tlsRequest } from 'node:https'
import { connect } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { execa } from 'execa'
import { readIfThere } from '../../net/kernel-counters.ts'
import { answerOfError, KNOCK_WAIT_MS, type KnockTarget } from '../../net/knock.ts'
import type {
  NeighborEntry,
  RequestResult,
  RequestResults,
  SampleAnswer,
  Samples,
} from './facts.ts'

/** A small server has a short queue for new connections. */
const APART_MS = 40
/** Linux repeats a lost SYN after a second. */
const LATE_MS = 1_000

export async function takeSamples(target: KnockTarget, count: number): Promise<Samples> {
  const all = await Promise.all(
    Array.from({ length: count }, (_, at) => delay(at * APART_MS).then(() => takeSample(target))),
  )
  const byAnswer = Map.groupBy(all, ({ answer }) => answer)
  return {
    answers: Object.fromEntries([...byAnswer].map(([answer, { length }]) => [answer, length])),
    late: all.filter(({ isLate }) => isLate).length,
  }
}

/** Closes its side at once. The answer to that FIN shows that the connection lives beyond the handshake. */
async function takeSample({ host, port, signal }: KnockTarget) {
  const started = performance.now()
  const socket = connect({ host, port, signal })
  let isLate = false
  const answer = await new Promise<SampleAnswer>((resolve) => {
    socket.setTimeout(KNOCK_WAIT_MS, () => {
      if (socket.connecting) resolve('silent')
      else resolve(waitsForAck(socket.localPort!, port) ? 'stalled' : 'idle')
    })
    socket.once('connect', () => {
      isLate = performance.now() - started >= LATE_MS
      socket.end()
    })
    socket.once('data', () => resolve('open'))
    socket.once('end', () => resolve('closed'))
    socket.on('error', ({ code = '' }: NodeJS.ErrnoException) =>
      resolve(['ECONNRESET', 'EPIPE', 'ENOTCONN'].includes(code) ? 'reset' : answerOfError(code)),
    )
  })
  socket.destroy()
  return { answer, isLate }
}

/** The state 04 is FIN-WAIT-1. */
function waitsForAck(localPort: number, port: number): boolean {
  const hex = (number: number) => number.toString(16).padStart(4, '0')
  const row = new RegExp(`:${hex(localPort)} \\w+:${hex(port)} 04 `, 'i')
  return row.test(readIfThere('/proc/net/tcp') + readIfThere('/proc/net/tcp6'))
}

/** Undefined without a route. To connect a UDP socket sends nothing. */
export async function sourceTowards(host: string): Promise<string | undefined> {
  await using socket = createSocket(host.includes(':') ? 'udp6' : 'udp4')
  socket.connect(9, host)
  return await once(socket, 'connect').then(
    () => socket.address().address,
    () => undefined,
  )
}

/** The entries of ARP and NDP, by address. Empty on a machine without the program `ip`. */
export async function readNeighbors(): Promise<ReadonlyMap<string, NeighborEntry>> {
  const { stdout, failed } = await execa('ip', ['neighbor', 'show'], { reject: false })
  const rows = failed ? [] : stdout.matchAll(/^(\S+) dev (\S+)(?: lladdr (\S+))?/gm)
  return new Map(rows.map(([, address, link, mac]) => [address!, { interface: link!, mac }]))
}

/** More than one packet holds, in either direction. */
const LARGE_BYTES = 3_000
const BODY_BYTES_MAX = 256 * 1024
const TLS_PORTS = [443, 8443]

/** `count` requests of each size, because each may reach another Pod. */
export async function askHttp(
  target: KnockTarget,
  { path, count }: { readonly path: string; readonly count: number },
): Promise<RequestResults> {
  const ask = (method: string, headers = {}) =>
    Promise.all(Array.from({ length: count }, () => askOnce(target, { method, path, headers })))
  const small = await ask('HEAD')
  const large = await Promise.all([ask('GET'), ask('HEAD', { 'x-fill': 'x'.repeat(LARGE_BYTES) })])
  return { small, largeAnswer: large[0], largeRequest: large[1] }
}

function askOnce({ host, port, signal }: KnockTarget, options: object): Promise<RequestResult> {
  const request = TLS_PORTS.includes(port) ? tlsRequest : plainRequest
  // A certificate rarely names the address, and the request has no secret.
  const sent = request({ ...options, host, port, signal, agent: false, rejectUnauthorized: false })
  return new Promise<RequestResult>((resolve) => {
    sent.setTimeout(KNOCK_WAIT_MS, () => resolve('hangs'))
    sent.on('error', () => resolve('broken'))
    sent.once('response', (response) => {
      const done = () => resolve(response.statusCode!)
      // A stream never ends.
      const timer = setTimeout(done, 2 * KNOCK_WAIT_MS).unref()
      let bytes = 0
      response.on('data', ({ length }: Buffer) => {
        bytes += length
        if (bytes > BODY_BYTES_MAX) done()
      })
      response.on('error', () => resolve('broken'))
      response.once('end', done).once('close', () => clearTimeout(timer))
    })
    sent.end()
  }).finally(() => sent.destroy())
}
