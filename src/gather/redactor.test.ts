import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Redactor } from './redactor.ts'

const SECRET = 'hunter2-of-the-router'
const BASE64 = Buffer.from(SECRET).toString('base64')
const PEM = `-----BEGIN EC PRIVATE KEY-----\n${BASE64}\n-----END EC PRIVATE KEY-----`
const JWT = 'eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiJzcGVha2VyIn0.c2lnbmF0dXJl'
const PEER = { kind: 'BGPPeer', spec: { peerASN: 64512, password: SECRET } }

/** Places of secrets in a text. */
for (const [what, text, expected] of [
  ['a description', ' Description: let me in\n  BGP state', ' Description: ***\n  BGP state'],
  ['a description in JSON', '{"desc":"let \\"me","a":1}', '{"desc":"***","a":1}'],
  [
    'a description in the summary',
    '10.0.0.1  4  64512  7  8  1  0  0 00:01:02  3  2 let me in',
    '10.0.0.1  4  64512  7  8  1  0  0 00:01:02  3  2 ***',
  ],
  ['YAML', 'password: letmein', 'password: ***'],
  ['JSON', '{"password":"let me in","a":1}', '{"password":***,"a":1}'],
  ['a log', '{"msg":"{\\"password\\":\\"let me in\\"}"}', '{"msg":"{\\"password\\":***}"}'],
  ['a flag', '--token=letmein --port=1', '--token=*** --port=1'],
  ['a header', 'Authorization: Bearer abcdefghij', 'Authorization: Bearer ***'],
  ['a token', `it was ${JWT}.`, 'it was ***.'],
  ['an address', 'https://me:letmein@example.org/', 'https://me:***@example.org/'],
  ['a private key', `a\n${PEM}\nb`, 'a\n[private key removed]\nb'],
  ['half a private key', `a\n${PEM.slice(0, 50)}`, 'a\n[private key removed]'],
  ['free text', 'the password is letmein', 'the password is ***'],
  [
    'text without a secret',
    'neighbor 10.0.0.1 timers 3 9\npasswordSecret:',
    'neighbor 10.0.0.1 timers 3 9\npasswordSecret:',
  ],
] as const) {
  test(`text: ${what}`, () => assert.equal(new Redactor().text(text), expected))
}

test('removes a line with an unknown word from a log, and leaves the words of that line alone', () => {
  const redactor = new Redactor()
  redactor.frrText('! a router\n neighbor 10.0.0.1  pasword hush\nip route 10.0.0.0/8 eth0')
  const log = 'eth0 is up, a router said: neighbor 10.0.0.1 pasword hush'
  assert.equal(redactor.withoutKnown(log), 'eth0 is up, a router said: ***')
})

test('learns a password from a line of FRR', () => {
  const redactor = new Redactor()
  redactor.frrText(` neighbor 10.0.0.1 password ${SECRET}`)
  assert.equal(redactor.withoutKnown(`said ${SECRET} and ${BASE64}`), 'said *** and ***')
})

for (const [what, object, expected] of [
  ['a peer', PEER, { kind: 'BGPPeer', spec: { peerASN: 64512, password: '***' } }],
  [
    'the values of a Secret, not its keys',
    { kind: 'Secret', data: { password: BASE64, username: 'YmdwCg==' }, stringData: { a: 'b' } },
    { kind: 'Secret', data: { password: '***', username: '***' }, stringData: { a: '***' } },
  ],
  [
    'nothing in a reference to a Secret',
    { spec: { passwordSecret: { name: 'r1' }, secretName: 'memberlist' } },
    { spec: { passwordSecret: { name: 'r1' }, secretName: 'memberlist' } },
  ],
  [
    'a line of FRR in a ConfigMap',
    { data: { extras: `router bgp 1\n neighbor r password ${SECRET}\n neighbor r timers 3 9` } },
    { data: { extras: 'router bgp 1\n neighbor r password ***\n neighbor r timers 3 9' } },
  ],
  [
    'a last-applied annotation',
    { annotations: { 'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify(PEER) } },
    {
      annotations: {
        'kubectl.kubernetes.io/last-applied-configuration':
          '{"kind":"BGPPeer","spec":{"peerASN":64512,"password":"***"}}',
      },
    },
  ],
  [
    'a last-applied annotation that is cut off',
    { annotations: { 'kubectl.kubernetes.io/last-applied-configuration': '{"a' } },
    { annotations: { 'kubectl.kubernetes.io/last-applied-configuration': '***' } },
  ],
  [
    'an environment variable with a secret',
    {
      env: [
        { name: 'BGP_PASSWORD', value: SECRET },
        { name: 'ML_SECRET_KEY_PATH', value: '/etc/k' },
      ],
    },
    {
      env: [
        { name: 'BGP_PASSWORD', value: '***' },
        { name: 'ML_SECRET_KEY_PATH', value: '/etc/k' },
      ],
    },
  ],
  ['managedFields', { metadata: { managedFields: [{}], name: 'a' } }, { metadata: { name: 'a' } }],
  ['nothing in values other than text', { a: [1, true, null, 2n] }, { a: [1, true, null, 2n] }],
] as const) {
  test(`object: ${what}`, () => assert.deepEqual(new Redactor().value(object), expected))
}

test('learns the values of a Secret, except harmless ones', () => {
  const redactor = new Redactor()
  const data = { password: BASE64, namespace: Buffer.from('metallb-system').toString('base64') }
  redactor.value({ kind: 'Secret', data })
  assert.equal(redactor.withoutKnown(`${SECRET} in metallb-system`), '*** in metallb-system')
})

test('finds a learned secret that JSON escapes', () => {
  const redactor = new Redactor()
  redactor.learn('say "friend"\\')
  assert.equal(redactor.withoutKnown(JSON.stringify({ a: 'say "friend"\\' })), '{"a":"***"}')
})

test('ignores secrets that are too short', () => {
  const redactor = new Redactor()
  redactor.learn('bgp')
  assert.equal(redactor.withoutKnown('router bgp 64512'), 'router bgp 64512')
})

test('redacts fields and texts of a plan', () => {
  const plan = { frr: { extras: ` neighbor a password ${SECRET}\nexit` }, password: SECRET }
  const redacted = JSON.parse(new Redactor().json(JSON.stringify(plan)))
  assert.deepEqual(redacted, {
    frr: { extras: ' neighbor *** password ***\nexit' },
    password: '***',
  })
})

test('stops in a very deep object', () => {
  let object: object = {}
  for (let depth = 0; depth < 10_000; depth++) object = { object }
  assert.match(JSON.stringify(new Redactor().value(object)), /too deep/)
})

test('counts secrets, not their spellings, and counts those that it cannot remember', () => {
  const redactor = new Redactor()
  const secretOf = (at: number) => `secret-number-${at}-x`
  const base64Of = (at: number) => Buffer.from(secretOf(at)).toString('base64')
  for (let at = 0; at < 2_001; at++) redactor.value({ password: secretOf(at) })
  assert.equal(redactor.unknown, 1)
  assert.equal(redactor.withoutKnown(`${secretOf(1_999)} ${base64Of(1_999)}`), '*** ***')
})

test('leaves a long text of blanks and of beginnings of tokens as it is', () => {
  // In quadratic time this takes minutes.
  const text = `${' '.repeat(1_000_000)}\n${'eyJ-'.repeat(250_000)}`
  assert.equal(new Redactor().text(text), text)
})
