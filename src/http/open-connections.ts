// Pure. Limits the open connections of an HTTP server. Strangers may hold as many as there can be, so a new connection
// is let in, and the one that has been unused longest ends.
import type { Socket } from 'node:net'
import { isLoopback } from '../net/address.ts'

export interface ConnectionLimits {
  readonly max: number
  readonly perAddress: number
  /** New connections in a second. Absent for plain HTTP, where a connection costs next to nothing. */
  readonly arrivals?: ArrivalLimits | undefined
}

export interface ArrivalLimits {
  readonly max: number
  readonly perAddress: number
}

const WINDOW_MS = 1_000
/** Strangers who use up all arrivals of a window must not shut out an address that opens few connections. */
const ARRIVALS_ALWAYS = 5

interface Connection {
  readonly socket: Socket
  readonly address: string
  /** Requests that are not answered yet. */
  requests: number
}

export class OpenConnections {
  readonly #limits: ConnectionLimits
  /**
   * By addresses and port, because with TLS a request has another socket object than its connection. The one that has
   * been unused longest comes first.
   */
  readonly #open = new Map<string, Connection>()
  /** New connections by address in this window. */
  readonly #arrivals = new Map<string, number>()
  #arrived = 0
  #windowEnd = 0

  constructor(limits: ConnectionLimits) {
    this.#limits = limits
  }

  get count(): number {
    return this.#open.size
  }

  /** False if the connection comes too soon after others. `now` is in milliseconds. */
  admit(socket: Socket, now: number): boolean {
    const { max, perAddress, arrivals } = this.#limits
    const address = socket.remoteAddress ?? ''
    if (arrivals && !isLoopback(address) && this.#arrivesTooFast(address, now, arrivals)) {
      return false
    }
    const ofAddress = [...this.#open].filter(([, connection]) => connection.address === address)
    if (ofAddress.length >= perAddress) this.#endOne(ofAddress)
    else if (this.#open.size >= max) this.#endOne([...this.#open])
    const key = keyOf(socket)
    const connection: Connection = { socket, address, requests: 0 }
    this.#open.set(key, connection)
    socket.once('close', () => {
      if (this.#open.get(key) === connection) this.#open.delete(key)
    })
    return true
  }

  /** A request begins. Call the result when its answer is sent. */
  use(socket: Socket): () => void {
    const key = keyOf(socket)
    const connection = this.#open.get(key)
    if (!connection) return () => {}
    connection.requests++
    return () => {
      connection.requests--
      if (this.#open.get(key) !== connection) return
      this.#open.delete(key)
      this.#open.set(key, connection)
    }
  }

  #arrivesTooFast(address: string, now: number, { max, perAddress }: ArrivalLimits): boolean {
    if (now >= this.#windowEnd) {
      this.#arrivals.clear()
      this.#arrived = 0
      this.#windowEnd = now + WINDOW_MS
    }
    const count = (this.#arrivals.get(address) ?? 0) + 1
    if (count > (this.#arrived < max ? perAddress : ARRIVALS_ALWAYS)) return true
    this.#arrivals.set(address, count)
    this.#arrived++
    return false
  }

  #endOne(among: readonly (readonly [string, Connection])[]): void {
    const [key, { socket }] = among.find(([, connection]) => connection.requests === 0) ?? among[0]!
    // The event `close` comes later, and the next connection may come before it.
    this.#open.delete(key)
    socket.destroy()
  }
}

const keyOf = ({ remoteAddress, remotePort, localAddress }: Socket): string =>
  `${remoteAddress} ${remotePort} ${localAddress}`
