// Both ends of a gossip stream over loopback, shared by the tests of each end.
import assert from 'node:assert/strict'
import type { TestContext } from 'node:test'
import {
  type Acceptor,
  type AcceptorOptions,
  openAcceptor,
} from '../../../src/membership/acceptor.ts'
import type { StreamRequest } from '../../../src/membership/outgoing-streams.ts'
import { wireAddress } from '../../../src/membership/wire/endpoint.ts'
import { type DropReason, type PushPull, VSN } from '../../../src/membership/wire/message.ts'
import { freePort } from '../harness/free-port.ts'

export const STREAM_PORT = await freePort()
const PLAIN = { keys: [] }

export const ping = (node: string) => ({ kind: 'ping', node, seqNo: 1 }) as const
export const table = (name: string, join = false): PushPull => ({
  kind: 'pushPull',
  join,
  userState: new Uint8Array(),
  nodes: [
    {
      name,
      addr: Uint8Array.of(127, 77, 0, 1),
      port: STREAM_PORT,
      meta: null,
      vsn: VSN,
      incarnation: 1,
      state: 'alive',
    },
  ],
})

export async function accept(
  t: TestContext,
  address: string,
  change: Partial<AcceptorOptions> = {},
) {
  const tables: PushPull[] = []
  const drops: DropReason[] = []
  let evicted = 0
  const acceptor: Acceptor = await openAcceptor({
    address,
    port: STREAM_PORT,
    timeoutMs: 60_000,
    receiving: () => PLAIN,
    sending: () => ({}),
    onTable: (asked) => {
      tables.push(asked)
      return table('a', asked.join)
    },
    onPing: ({ node, seqNo }) => (node === 'a' ? { kind: 'ack', seqNo, payload: null } : undefined),
    onDrop: (reason) => drops.push(reason),
    onEvicted: () => evicted++,
    ...change,
  })
  t.after(() => acceptor.close().catch(() => {}))
  return { acceptor, tables, drops, evicted: () => evicted }
}

export function toward(address: string): StreamRequest {
  return {
    to: { addr: wireAddress(address)!, port: STREAM_PORT },
    timeoutMs: 60_000,
    receiving: () => PLAIN,
    sending: () => ({}),
    onDrop: (reason) => assert.fail(reason),
    signal: new AbortController().signal,
  }
}

/** Matches an error by the message of its cause. */
export const complaint = (message: string) => (error: Error) => {
  assert.equal((error.cause as Error).message, message)
  return true
}
