import assert from 'node:assert/strict'
import { getEventListeners, once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import { type TestContext, test } from 'node:test'
import {
  complaint,
  STREAM_PORT as PORT,
  ping,
  table,
  toward,
} from '../../test/support/gossip/gossip-streams.ts'
import { Member } from '../../test/support/gossip/member.ts'
import { eventually } from '../../test/support/harness/eventually.ts'
import { stopClock } from '../../test/support/harness/stopped-clock.ts'
import { openLog } from '../program/log.ts'
import { GossipLog } from './gossip-log.ts'
import { GossipKeys } from './keys.ts'
import { exchangeTables, OutgoingStreams } from './outgoing-streams.ts'
import { GOSSIP_PROFILES, openCodec } from './settings.ts'
import type { SwimEvent } from './swim/event.ts'
import { encodeStream } from './wire/stream.ts'

async function serve(t: TestContext, host: string, onConnection: (socket: Socket) => void) {
  const sockets: Socket[] = []
  const server = createServer((socket) => {
    sockets.push(socket)
    onConnection(socket)
  }).listen({ host, port: PORT })
  await once(server, 'listening')
  t.after(() => {
    for (const socket of sockets) socket.destroy()
    server.close()
  })
}

test('a refused connection fails at once', async () => {
  await assert.rejects(
    exchangeTables(table('b'), toward('127.77.3.1')),
    complaint(`connect ECONNREFUSED 127.77.3.1:${PORT}`),
  )
})

test('a connection that has ended leaves nothing at the signal of its member', async () => {
  const { signal } = new AbortController()
  await assert.rejects(exchangeTables(table('b'), { ...toward('127.77.3.1'), signal }))
  assert.deepEqual(getEventListeners(signal, 'abort'), [])
})

test('a missing answer fails after the timeout', async (t) => {
  const clock = stopClock(t)
  // The question has arrived, so the connection is open.
  await serve(t, '127.77.3.2', (socket) => socket.once('data', () => clock.advance(20)))
  await assert.rejects(
    exchangeTables(table('b'), { ...toward('127.77.3.2'), timeoutMs: 20 }),
    complaint('no answer in 0.02 s'),
  )
})

test('an invalid answer fails with its drop reason', async (t) => {
  await serve(t, '127.77.3.3', (socket) => socket.end(Uint8Array.of(200)))
  await assert.rejects(
    exchangeTables(table('b'), toward('127.77.3.3')),
    complaint('the answer cannot be decoded (unknown-type)'),
  )
})

test('an answer of the wrong kind fails', async (t) => {
  await serve(t, '127.77.3.4', (socket) => socket.end(encodeStream(ping('b'), {})))
  await assert.rejects(
    exchangeTables(table('b'), toward('127.77.3.4')),
    complaint('the speaker answers with ping'),
  )
})

test('aborting ends the stream', async (t) => {
  const asked = Promise.withResolvers<void>()
  await serve(t, '127.77.3.5', () => asked.resolve())
  const stop = new AbortController()
  const asking = exchangeTables(table('b'), { ...toward('127.77.3.5'), signal: stop.signal })
  await asked.promise
  stop.abort()
  await assert.rejects(asking, complaint('The operation was aborted'))
})

test('a ping reports what the kernel of the other machine says', async (t) => {
  // As a stopped process: its kernel accepts, and nobody answers.
  await serve(t, '127.77.3.6', () => {})
  const events: SwimEvent[] = []
  await using streams = new OutgoingStreams({
    codec: openCodec(new GossipKeys(), GOSSIP_PROFILES.LAN),
    port: PORT,
    timeoutMs: 60_000,
    ring: new Member(1).ring,
    log: new GossipLog(openLog('none')),
    random: Math.random,
    onJoinAtChange: () => {},
    dispatch: (event) => events.push(event),
  })
  streams.ping(toward('127.77.3.6').to, ping('b'), 60_000)
  await eventually(() => assert.deepEqual(events, [{ kind: 'streamAccepted', seqNo: 1 }]))
  streams.ping(toward('127.77.3.7').to, { ...ping('c'), seqNo: 2 }, 60_000)
  await eventually(() => assert.deepEqual(events[1], { kind: 'streamRefused', seqNo: 2 }))
})
