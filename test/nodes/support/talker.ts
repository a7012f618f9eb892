// Clients that keep many connections open and talk on each, while they also open short ones. Tests read from them which
// connections a change broke.
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import type { Netns } from '../../../tools/lab/netns.ts'

/** A program for Node.js that greets with the variable NODE, and then echoes. */
export const echoServer = (port: number): string => `
  const talk = (socket) => {
    socket.on('error', () => socket.destroy()).write(process.env.NODE)
    socket.pipe(socket)
  }
  require('net').createServer({ noDelay: true }, talk).listen({ port: ${port}, backlog: 4096 })
  process.on('SIGTERM', () => process.exit())`

/** The same for UDP: answers each datagram with NODE, in a datagram of at least the same size. */
export const datagramServer = (port: number): string => `
  const udp = require('dgram').createSocket({ type: 'udp6', recvBufferSize: 1 << 20 })
  udp.on('message', ({ length }, from) => udp.send(process.env.NODE.padEnd(length), from.port, from.address))
  udp.bind(${port})`

export interface TalkerOptions {
  readonly addresses: readonly string[]
  /** TCP connections, new ones in a second, and UDP flows. These numbers are for each address. */
  readonly open: number
  readonly perSecond: number
  readonly flows?: number
  /** The mean pause of a connection or flow. By default a second. */
  readonly pauseMs?: number
  /** This share of the connections and flows sends packets that fill an MTU of 1,500, and gets such answers. */
  readonly fullSizeShare?: number
}

/** A TCP connection or a UDP flow. */
export interface Connection {
  readonly protocol: 'tcp' | 'udp'
  readonly address: string
  /** The client's port. */
  readonly port: number
  /** The greeting of the server. */
  readonly node: string
}

export interface TalkResult {
  /** Open connections, each with the code and the time of its error. A flow breaks when another Pod answers, or none. */
  broken: (Connection & { readonly code: string; readonly atMs: number })[]
  /** Short connections, each with the time of its start. */
  failed: (Pick<Connection, 'address' | 'port'> & {
    readonly code: string
    readonly atMs: number
    readonly afterMs: number
  })[]
  tried: number
  /** The longest time for an answer on an open connection. */
  longestWaitMs: number
  /** Datagrams that had no answer when their flow sent the next one. */
  unanswered: number
}

export class Talker implements AsyncDisposable {
  readonly #child: ChildProcess

  constructor(netns: Netns, options: TalkerOptions) {
    const program = join(import.meta.dirname, 'talker-child.ts')
    const [file = '', ...args] = netns.command([process.execPath, program, JSON.stringify(options)])
    this.#child = spawn(file, args, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] })
  }

  /** Replaces the broken connections, and counts from now on. */
  begin(): Promise<Connection[]> {
    return this.#ask('begin')
  }

  /** Returns at once. */
  soFar(): Promise<TalkResult> {
    return this.#ask('soFar')
  }

  /** Returns when each connection has answered once more, or has broken. The count goes on. */
  end(): Promise<TalkResult> {
    return this.#ask('end')
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return
    const gone = once(this.#child, 'exit')
    this.#child.disconnect()
    await gone
  }

  async #ask<Answer>(order: string): Promise<Answer> {
    this.#child.send(order)
    const [answer] = await once(this.#child, 'message', { signal: AbortSignal.timeout(180_000) })
    return answer
  }
}
