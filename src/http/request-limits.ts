// Pure. Limits for an HTTP server: answers in all and of one connection, and the memory that unsent answers take.
import type { Socket } from 'node:net'

/** Answers in preparation or not yet sent. */
const ANSWERS_MAX = 64
/** A client may send requests without waiting for answers (HTTP pipelining). */
const ANSWERS_PER_CONNECTION = 4
/** A slow client keeps its whole answer in the memory of this process. */
const UNSENT_BYTES_MAX = 64 * 1024 * 1024

interface Connection {
  answers: number
  bytes: number
}

/** Room for one answer. Release it when the answer is sent. */
export interface AnswerSlot {
  /** False if unsent answers of all clients take too much memory already. */
  reserveBytes(bytes: number): boolean
  release(): void
}

export class RequestLimits {
  readonly #connections = new Map<Socket, Connection>()
  #answers = 0
  #bytes = 0

  /** Undefined if there are too many answers already. */
  reserveAnswer(socket: Socket): AnswerSlot | undefined {
    const connection = this.#connections.get(socket) ?? this.#add(socket)
    if (connection.answers >= ANSWERS_PER_CONNECTION) return undefined
    if (this.#answers >= ANSWERS_MAX) return undefined
    connection.answers++
    this.#answers++
    let reserved = 0
    let isReleased = false
    return {
      reserveBytes: (bytes) => {
        // A single answer may exceed the limit: the plan of a large cluster does.
        if (this.#bytes > 0 && this.#bytes + bytes > UNSENT_BYTES_MAX) return false
        reserved += bytes
        connection.bytes += bytes
        this.#bytes += bytes
        return true
      },
      release: () => {
        if (isReleased || this.#connections.get(socket) !== connection) return
        isReleased = true
        connection.answers--
        connection.bytes -= reserved
        this.#answers--
        this.#bytes -= reserved
      },
    }
  }

  #add(socket: Socket): Connection {
    const connection: Connection = { answers: 0, bytes: 0 }
    this.#connections.set(socket, connection)
    socket.once('close', () => {
      this.#connections.delete(socket)
      // Slots that were not released end with their connection.
      this.#answers -= connection.answers
      this.#bytes -= connection.bytes
    })
    return connection
  }
}
