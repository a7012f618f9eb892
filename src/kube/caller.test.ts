import assert from 'node:assert/strict'
import test from 'node:test'
import {
  type Asked,
  reject,
  reply,
  startFakeApiServer,
} from '../../test/support/api-server/fake-api-server.ts'
import { openAccess } from '../../test/support/api-server/open-access.ts'
import { describe } from '../net/describe.ts'
import { reviewCaller } from './caller.ts'
import { openClient } from './client/client.ts'

const USER = {
  username: 'system:serviceaccount:monitoring:prometheus',
  uid: 'u-1',
  groups: ['system:serviceaccounts', 'system:authenticated'],
  extra: { 'authentication.kubernetes.io/pod-name': ['prometheus-0'] },
}
const CALLER = { token: 'top-secret', path: '/metrics' }
const KNOWN = { status: { authenticated: true, user: USER } }

/** Answers the two questions; undefined breaks the connection. */
async function asking(...answers: (object | undefined)[]) {
  await using server = await startFakeApiServer()
  server.intercept = (_, response) => {
    const answer = answers.shift()
    if (answer) reply(response, 201, answer)
    else response.destroy()
    return true
  }
  using client = openClient(openAccess(server.url))
  const verdict = await reviewCaller(client, CALLER).catch((error: unknown) => describe(error))
  return { verdict, asked: server.asked }
}

test('asks who owns the token, and whether that user may read the path', async () => {
  const { verdict, asked } = await asking(KNOWN, { status: { allowed: true } })
  assert.equal(verdict, 'allowed')
  assert.deepEqual(
    asked.map(({ method, path, body }: Asked) => [method, path, (body as { spec: object }).spec]),
    [
      ['POST', '/apis/authentication.k8s.io/v1/tokenreviews', { token: 'top-secret' }],
      [
        'POST',
        '/apis/authorization.k8s.io/v1/subjectaccessreviews',
        {
          user: USER.username,
          uid: 'u-1',
          groups: USER.groups,
          extra: USER.extra,
          nonResourceAttributes: { path: '/metrics', verb: 'get' },
        },
      ],
    ],
  )
})

for (const [what, answers, expected] of [
  ['the token is unknown', [{ status: { authenticated: false, error: 'expired' } }], 'unknown'],
  ['an empty status', [{ status: {} }], 'unknown'],
  ['no status', [{}], 'unknown'],
  ['no user', [{ status: { authenticated: true } }], 'unknown'],
  ['access is denied', [KNOWN, { status: { allowed: false } }], 'denied'],
  ['access is neither allowed nor denied', [KNOWN, {}], 'denied'],
] as const) {
  test(`no access after this review: ${what}`, async () => {
    assert.equal((await asking(...answers)).verdict, expected)
  })
}

test('repeats a question after a broken connection', async () => {
  const { verdict, asked } = await asking(KNOWN, undefined, { status: { allowed: true } })
  assert.equal(verdict, 'allowed')
  assert.equal(asked.length, 3)
})

test('no error contains the token', async () => {
  await using server = await startFakeApiServer()
  server.intercept = (_, response) => {
    reject(response, 403, 'Forbidden', 'tokenreviews is forbidden')
    return true
  }
  using client = openClient(openAccess(server.url))
  await assert.rejects(reviewCaller(client, CALLER), (error: Error) => {
    assert.match(error.message, /tokenreviews: 403 Forbidden: tokenreviews is forbidden/)
    assert.doesNotMatch(JSON.stringify(error) + error.stack, /top-secret/)
    return true
  })
})
