// Starts a watch on an API server in memory and records the changes that it reports.

import assert from 'node:assert/strict'
import { type Client, openClient } from '../../../src/kube/client/client.ts'
import { eventually } from '../harness/eventually.ts'
import { startFakeApiServer } from './fake-api-server.ts'
import { openAccess } from './open-access.ts'

type Server = Awaited<ReturnType<typeof startFakeApiServer>>

export interface Watched<T> {
  readonly client: Client
  readonly signal: AbortSignal
  readonly onChange: (change: T) => void
  readonly onRejected: (error: Error) => void
}

export async function startWatching<T>(
  watch: (watched: Watched<T>) => Promise<void>,
  prepare: (server: Server) => void,
) {
  const server = await startFakeApiServer()
  prepare(server)
  const client = openClient(openAccess(server.url))
  const seen: T[] = []
  const rejected: string[] = []
  const stop = new AbortController()
  const watching = watch({
    client,
    signal: stop.signal,
    onChange: (change) => seen.push(change),
    onRejected: ({ message }) => rejected.push(message),
  })
  const saw = (...expected: T[]) => eventually(() => assert.deepEqual(seen, expected))
  const end = async () => {
    stop.abort()
    await watching
    client[Symbol.dispose]()
    await server[Symbol.asyncDispose]()
  }
  return { server, rejected, saw, [Symbol.asyncDispose]: end }
}
