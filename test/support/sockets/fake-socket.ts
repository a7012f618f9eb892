// The part of a TCP socket that the limits of the status pages use.
import { EventEmitter } from 'node:events'
import type { Socket } from 'node:net'

let port = 0

export const socketFrom = (remoteAddress: string): Socket =>
  Object.assign(new EventEmitter(), {
    remoteAddress,
    remotePort: ++port,
    localAddress: '192.0.2.1',
    destroyed: false,
    destroy() {
      this.destroyed = true
    },
  }) as unknown as Socket
