// Ends a TCP connection with a reset, as a server that crashes does.
import type { Socket } from 'node:net'

/**
 * libuv rejects the reset of a socket that is sending its FIN. Node then never frees the handle,
 * and the process spins at its exit. So such a socket gets a plain close.
 */
export function resetSocket(socket: Socket): void {
  if (socket.writableEnded && !socket.writableFinished) socket.destroy()
  else socket.resetAndDestroy()
}
