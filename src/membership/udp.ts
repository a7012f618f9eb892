// The UDP socket of the gossip, for both directions: other members answer to its address. It turns bytes into
// messages or drop reasons; the protocol decides what messages mean.
import { createSocket, type RemoteInfo, type Socket } from 'node:dgram'
import { once } from 'node:events'
import { type GossipEndpoint, wireAddress, wireAddressText } from './wire/endpoint.ts'
import type { DropReason, PacketMessage } from './wire/message.ts'
import { decodePacket, encodePacket, type GossipCodec } from './wire/packet.ts'

/** As in memberlist. In a ring of thousands, all may gossip to this member during one pause of its process. */
const RECEIVE_BUFFER_BYTES = 2 << 20

export interface GossipSocketOptions extends GossipCodec {
  readonly address: string
  readonly port: number
  readonly onPacket: (from: GossipEndpoint, messages: readonly PacketMessage[]) => void
  readonly onDrop: (reason: DropReason, from: GossipEndpoint) => void
  /** A packet could not be sent, or the socket failed: a link is down, or a route is missing. */
  readonly onError: (error: Error) => void
}

export async function openGossipSocket(options: GossipSocketOptions): Promise<GossipSocket> {
  const { address, port } = options
  const type = wireAddress(address)?.length === 16 ? 'udp6' : 'udp4'
  const socket = createSocket({
    type,
    ipv6Only: type === 'udp6',
    recvBufferSize: RECEIVE_BUFFER_BYTES,
    // All destinations are IP addresses. By default Node.js asks the resolver for each packet, in a thread.
    lookup: (host, _options, found) => found(null, host, type === 'udp6' ? 6 : 4),
  })
  const listening = once(socket, 'listening')
  socket.bind({ address, port })
  try {
    await listening
  } catch (cause) {
    socket.close()
    throw new Error(`cannot gossip from ${address}, UDP port ${port}`, { cause })
  }
  return new GossipSocket(socket, options)
}

export class GossipSocket {
  readonly #socket: Socket
  readonly #options: GossipSocketOptions
  #received = 0
  #sent = 0

  constructor(socket: Socket, options: GossipSocketOptions) {
    this.#socket = socket
    this.#options = options
    socket.on('error', options.onError)
    socket.on('message', (bytes, from) => this.#take(bytes, from))
  }

  get received(): number {
    return this.#received
  }

  get sent(): number {
    return this.#sent
  }

  send(to: GossipEndpoint, messages: readonly PacketMessage[]): void {
    // A node that announces port 0 cannot be reached, and the socket would throw.
    if (to.port === 0) return
    this.#sent++
    const address = wireAddressText(to.addr)
    const { compress = false, ...sending } = this.#options.sending(address)
    // Compression hardly shortens a single message, and most packets are a single ping.
    const bytes = encodePacket(messages, { ...sending, compress: compress && messages.length > 1 })
    this.#socket.send(bytes, to.port, address, (error) => {
      if (error) this.#options.onError(error)
    })
  }

  async close(): Promise<void> {
    const closed = once(this.#socket, 'close')
    this.#socket.close()
    await closed
  }

  #take(bytes: Uint8Array, { address, port }: RemoteInfo): void {
    this.#received++
    const { onPacket, onDrop, receiving } = this.#options
    // A link-local source contains the interface's name, which fits in no message.
    const addr = wireAddress(address.replace(/%.*/, ''))
    if (!addr) return
    const from = { addr, port }
    const { messages, drops } = decodePacket(bytes, receiving(address))
    for (const reason of drops) onDrop(reason, from)
    if (messages.length > 0) onPacket(from, messages)
  }
}
