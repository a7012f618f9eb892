// Sockets that pass everything on to the daemons of a real FRR. FRR rejects little by itself, so they put a word before some
// lines that makes them unknown commands.
import { mkdir } from 'node:fs/promises'
import { createConnection, createServer, type Socket } from 'node:net'
import { socketOf } from '../../../src/frr/daemons/daemons.ts'
import { DAEMONS } from '../../../src/frr/syntax/grammar.ts'

export interface RejectingProxyOptions {
  /** The new folder for the sockets of the proxy. */
  readonly runDir: string
  readonly frrRunDir: string
  isRejected(line: string): boolean
}

export async function openRejectingProxy({
  runDir,
  frrRunDir,
  isRejected,
}: RejectingProxyOptions): Promise<AsyncDisposable> {
  await mkdir(runDir)
  const stack = new AsyncDisposableStack()
  const sockets = new Set<Socket>()
  for (const daemon of DAEMONS) {
    const server = createServer((client) => {
      const frr = createConnection(socketOf(frrRunDir, daemon))
      let rest = ''
      client.on('data', (chunk) => {
        const lines = (rest + chunk.toString()).split('\0')
        rest = lines.pop()!
        frr.write(lines.map((line) => `${isRejected(line) ? 'unknown ' : ''}${line}\0`).join(''))
      })
      frr.on('data', (chunk) => client.write(chunk))
      for (const [from, to] of [
        [client, frr],
        [frr, client],
      ] as const) {
        sockets.add(from)
        from.on('error', () => {}).on('close', () => to.destroy())
      }
    })
    await new Promise<void>((resolve) => server.listen(socketOf(runDir, daemon), resolve))
    stack.use(server)
  }
  stack.defer(() => {
    for (const socket of sockets) socket.destroy()
  })
  return stack
}
