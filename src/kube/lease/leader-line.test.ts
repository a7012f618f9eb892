import assert from 'node:assert/strict'
import { generateKeyPairSync, sign } from 'node:crypto'
import { once } from 'node:events'
import { createServer, get } from 'node:http'
import type { AddressInfo } from 'node:net'
import { test } from 'node:test'
import { eventually } from '../../../test/support/harness/eventually.ts'
import { type AnswerRoute, UPGRADE_PROTOCOL } from '../../http/routes.ts'
import { openServer } from '../../http/server.ts'
import { followLeaderLine, serveLeaderLine } from './leader-line.ts'
import { LEADER_PATH, LeaderAnswers, LeaderWatch } from './leader-watch.ts'

async function openLeader() {
  const answers = new LeaderAnswers()
  const proofs: boolean[] = []
  const route: AnswerRoute = {
    isOpen: true,
    answer: () => ({ text: 'plain' }),
    upgrade: (socket) =>
      serveLeaderLine(socket, {
        nextAnswer: () => answers.next(),
        onProof: (answer, proof) => proofs.push(answers.check(answer, proof)),
      }),
  }
  const routes = new Map([[LEADER_PATH, route]])
  const server = await openServer({ host: '127.0.0.1', port: 0, routes, onError: assert.ifError })
  const ask = (upgrade: string) =>
    get(`http://127.0.0.1:${server.port}${LEADER_PATH}`, {
      headers: { connection: 'Upgrade', upgrade },
    })
  return Object.assign(server, { answers, proofs, ask })
}

test('each answer on the standing connection needs its own signature', async () => {
  await using leader = await openLeader()
  const { publicKey, privateKey } = generateKeyPairSync('ed25519')
  leader.answers.expect(publicKey.export({ format: 'jwk' }).x)
  const [, socket, head] = await once(leader.ask(UPGRADE_PROTOCOL), 'upgrade')
  socket.unshift(head)
  let first: string | undefined
  await followLeaderLine(socket, {
    prove(answer) {
      first ??= sign(null, Buffer.from(answer), privateKey).toString('base64url')
      return leader.proofs.length < 2 ? first : undefined
    },
    leftMs: () => 60_000,
    signal: new AbortController().signal,
  })
  assert.deepEqual(leader.proofs, [true, false])
})

test('a request for another upgrade gets a usual answer', async () => {
  await using leader = await openLeader()
  const [response] = await once(leader.ask('h2c'), 'response')
  assert.equal(String(await response.toArray()), 'plain')
})

test('a stand-by asks without an upgrade behind a proxy that rejects it', async () => {
  await using proxy = createServer(({ headers }, response) => {
    response.writeHead(headers.upgrade ? 403 : 200).end('answer')
  })
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  const address = `127.0.0.1:${(proxy.address() as AddressInfo).port}`
  using watch = new LeaderWatch({ address, onLost: () => {} })
  await eventually(() => assert.ok(watch.seen()), 60_000)
})
