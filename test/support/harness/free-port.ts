// Reserves a port on loopback, for programs that need to know their port before they start.
import { randomInt } from 'node:crypto'
import { createServer, type Server } from 'node:net'

/**
 * Below the ports that the kernel hands out. It could give one of those to another program before
 * the test uses it.
 */
const [FIRST, PAIRS] = [20_000, 5_000]

/**
 * No other test gets this port, also not in another process or checkout: this process listens on
 * the port before it until it ends.
 */
export async function freePort(): Promise<number> {
  for (let attempt = 0; attempt < 100; attempt++) {
    const port = FIRST + 2 * randomInt(PAIRS) + 1
    const lock = await listenOn(port - 1)
    const trial = lock && (await listenOn(port))
    if (trial) {
      await trial[Symbol.asyncDispose]()
      lock.unref()
      return port
    }
    lock?.close()
  }
  throw new Error(`no free port from ${FIRST} to ${FIRST + 2 * PAIRS}`)
}

/** Undefined if the port is in use. */
function listenOn(port: number): Promise<Server | undefined> {
  const server = createServer((socket) => socket.destroy())
  return new Promise((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) =>
      error.code === 'EADDRINUSE' ? resolve(undefined) : reject(error),
    )
    server.listen(port, '127.0.0.1', () => resolve(server))
  })
}
