// A TCP proxy to a port of this machine. A test can shut it: its clients lose their connections and get no new
// ones until it opens again, while other clients still reach the port directly.
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { pipeline } from 'node:stream'
import { resetSocket } from '../../support/sockets/reset-socket.ts'

export class Gate implements AsyncDisposable {
  readonly #target: number
  readonly #server = createServer((client) => this.#forward(client))
  readonly #clients = new Set<Socket>()
  #port = 0

  constructor(target: number) {
    this.#target = target
  }

  /** A port of this machine's loopback. It is the same after `shut` and `open`. */
  get port(): number {
    return this.#port
  }

  async open(): Promise<this> {
    await once(this.#server.listen(this.#port, '127.0.0.1'), 'listening')
    this.#port = (this.#server.address() as AddressInfo).port
    return this
  }

  async shut(): Promise<void> {
    const closed = once(this.#server, 'close')
    this.#server.close()
    for (const client of this.#clients) resetSocket(client)
    await closed
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#server.listening) await this.shut()
  }

  #forward(client: Socket): void {
    this.#clients.add(client)
    client.on('close', () => this.#clients.delete(client))
    const target = connect(this.#target, '127.0.0.1')
    // When one side breaks, the other must break too, so that the client notices.
    pipeline(client, target, client, () => target.destroy())
  }
}
