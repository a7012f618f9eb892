// Waits until the other end has ended a connection. `once(socket, 'close')` would miss an earlier
// end, and fail on a reset.
import type { Socket } from 'node:net'

export async function closed(socket: Socket): Promise<void> {
  socket.on('error', () => {})
  if (!socket.closed) await new Promise((resolve) => socket.once('close', resolve))
}
