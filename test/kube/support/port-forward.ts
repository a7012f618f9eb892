// Forwards a port of this process's loopback to a port in a network namespace. A socket stays in the namespace where
// it was opened. So this process accepts the connections, and a child process in the namespace connects them to the
// port there. The child runs this file too.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { pipeline } from 'node:stream'
import type { Netns } from '../../../tools/lab/netns.ts'

export interface PortForward extends AsyncDisposable {
  readonly port: number
}

/** `port` is a port of the namespace's own loopback. */
export async function forwardPort(netns: Netns, port: number): Promise<PortForward> {
  const [file = '', ...args] = netns.command([process.execPath, import.meta.filename, String(port)])
  const child = spawn(file, args, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] })
  const exit = once(child, 'exit')
  const first = await Promise.race([once(child, 'message'), exit])
  if (first[0] !== 'ready') {
    throw new Error(`cannot forward a port to ${netns.id}: the child ended with ${first[0]}`)
  }
  const server = createServer({ pauseOnConnect: true }, (socket) => child.send('client', socket))
  await once(server.listen(0, 'localhost'), 'listening')
  return {
    port: (server.address() as AddressInfo).port,
    [Symbol.asyncDispose]: async () => {
      await closed(server)
      child.disconnect()
      await exit
    },
  }
}

/** Does not wait for connections: the child process owns them now. */
const closed = (server: Server) => new Promise<void>((resolve) => server.close(() => resolve()))

if (import.meta.main) {
  const port = Number(process.argv[2])
  process.on('message', (_, handle) => {
    // Nagle's algorithm would hold back the second part of a request for 40 ms.
    const client = (handle as Socket).setNoDelay()
    const target = connect({ port, host: '127.0.0.1', noDelay: true })
    // When one side breaks, the other must break too, so that the client notices.
    pipeline(client, target, client, () => target.destroy())
  })
  // The parent process has ended, or needs the forwarding no longer.
  process.on('disconnect', () => process.exit())
  process.send?.('ready')
}
