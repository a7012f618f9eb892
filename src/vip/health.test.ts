import assert from 'node:assert/strict'
import { once } from 'node:events'
import { copyFileSync, readFileSync } from 'node:fs'
import type { RequestListener } from 'node:http'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { type TestContext, test } from 'node:test'
import type { TLSSocket } from 'node:tls'
import { writeApiCertificates } from '../../test/support/api-server/api-certificates.ts'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import { API_LEVELS } from './election.ts'
import { ApiChecker, stepApiHealth, UNCHECKED } from './health.ts'

for (const [checks, levels] of [
  ['rarraaraaarrdr', 'daarrrrrraardd'],
  ['rrasassssasaa', 'drrraaasssssa'],
] as const) {
  test(`two better checks, three worse ones or a refusal change the level: ${checks}`, () => {
    let health = UNCHECKED
    const seen = [...checks].map((letter) => {
      const level = API_LEVELS.find((name) => name.startsWith(letter))!
      health = stepApiHealth(health, { result: 'failed', level })
      return health.level[0]
    })
    assert.equal(seen.join(''), levels)
  })
}

const PASSED = { result: 'passed', level: 'ready' }

async function assertFails(checker: ApiChecker, level: string, why: RegExp) {
  const check = await checker.check()
  assert.match(check.why!, why)
  assert.equal(check.level, level)
}

async function serve(t: TestContext, answer: RequestListener) {
  const folder = temporaryFolder()
  await writeApiCertificates(folder.dir)
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const [ca, cert, key] = ['ca.crt', 'server.crt', 'server.key'].map((name) =>
    readFileSync(folder.path(name)),
  )
  const server = createServer(
    { ca, cert, key, requestCert: true, rejectUnauthorized: false },
    answer,
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.after(() => {
    server.close()
    folder[Symbol.dispose]()
  })
  const healthUrl = new URL(`https://127.0.0.1:${(server.address() as AddressInfo).port}/readyz`)
  const open = (files: object = {}) =>
    new ApiChecker({
      healthUrl,
      healthCa: folder.path('ca.crt'),
      healthCert: '',
      healthKey: '',
      ...files,
    })
  return { folder, server, open }
}

test('a CA that comes late or is corrected needs no restart, and one connection serves all checks', async (t) => {
  const sockets = new Set()
  const { folder, open } = await serve(
    t,
    ({ socket }, response) => sockets.add(socket) && response.end(),
  )
  const healthCa = folder.path('later.crt')
  using checker = open({ healthCa })
  await assertFails(checker, 'answering', /cannot use --health-ca: ENOENT/)
  copyFileSync(folder.path('client.crt'), healthCa)
  await assertFails(checker, 'answering', /is --health-ca the CA of the API server/)
  copyFileSync(folder.path('ca.crt'), healthCa)
  for (let nth = 0; nth < 3; nth++) assert.deepEqual(await checker.check(), PASSED)
  assert.equal(sockets.size, 1)
})

test('status 401 names the flags, and a renewed certificate needs no restart', async (t) => {
  const { folder, open } = await serve(t, ({ socket }, response) => {
    const isKnown = (socket as TLSSocket).getPeerCertificate().subject.CN === 'client'
    response.writeHead(isKnown ? 200 : 401).end()
  })
  using checker = open({
    healthCert: folder.path('server.crt'),
    healthKey: folder.path('server.key'),
  })
  await assertFails(checker, 'answering', /status 401.*--health-cert and --health-key/)
  for (const end of ['crt', 'key'])
    copyFileSync(folder.path(`client.${end}`), folder.path(`server.${end}`))
  assert.deepEqual(await checker.check(), PASSED)
})

test('a server that is unready, hangs, or is gone', async (t) => {
  let hangs = false
  const { server, open } = await serve(t, (_request, response) =>
    hangs
      ? t.mock.timers.tick(2_000)
      : response.writeHead(500).end('[+]ping ok\n[-]etcd failed: withheld\n'),
  )
  using checker = open()
  await assertFails(checker, 'answering', /^status 500, because of etcd$/)
  hangs = true
  await assertFails(checker, 'silent', /^no answer within 2 s$/)
  // The next check needs a new connection, and the server still shakes hands.
  await assertFails(checker, 'answering', /^no answer within 2 s$/)
  server.close()
  await assertFails(checker, 'dead', /ECONNREFUSED/)
  using withoutCa = open({ healthCa: '/nowhere' })
  await assertFails(withoutCa, 'dead', /cannot use --health-ca/)
})
