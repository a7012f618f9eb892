import assert from 'node:assert/strict'
import { test } from 'node:test'
import { explainFault, faultIn, parseRegistry } from './registry.ts'

const ACCEPTED: readonly (readonly [string, { host: string; prefix: string }])[] = [
  ['registry.example/team', { host: 'registry.example', prefix: 'registry.example/team' }],
  ['registry.example:5000/', { host: 'registry.example:5000', prefix: 'registry.example:5000' }],
  ['localhost:5000/a/b-c', { host: 'localhost:5000', prefix: 'localhost:5000/a/b-c' }],
  ['registry:5000', { host: 'registry:5000', prefix: 'registry:5000' }],
  ['[::1]:5000/team', { host: '[::1]:5000', prefix: '[::1]:5000/team' }],
]

for (const [text, registry] of ACCEPTED) {
  test(`${text} names a registry`, () => {
    assert.deepEqual(parseRegistry(text), registry)
  })
}

const REJECTED: readonly (readonly [string, RegExp])[] = [
  ['https://registry.example', /without a scheme/],
  ['team', /must begin with a host/],
  ['--insecure', /must begin with a host/],
  ['registry.example/Team', /"Team"/],
  ['registry.example//team', /""/],
  ['registry.example/$(id)', /no registry accepts/],
  ['registry.example/team:v1', /"team:v1"/],
]

for (const [text, rejection] of REJECTED) {
  test(`${text} is rejected`, () => {
    const parsed = parseRegistry(text)
    assert.ok('rejection' in parsed)
    assert.match(parsed.rejection, rejection)
  })
}

/** Messages of Docker 28 and of registries. */
const MESSAGES = [
  ['plain HTTP', 'Get "https://r.example/v2/": http: server gave HTTP response to HTTPS client'],
  [
    'certificate',
    'tls: failed to verify certificate: x509: certificate signed by unknown authority',
  ],
  ['unreachable', 'dial tcp: lookup r.example on 192.0.2.53:53: no such host'],
  ['unreachable', 'dial tcp 192.0.2.1:443: connect: connection refused'],
  ['rejected', 'no basic auth credentials'],
  ['rejected', 'denied: requested access to the resource is denied'],
  ['other', 'received unexpected HTTP status: 500 Internal Server Error'],
] as const

for (const [fault, message] of MESSAGES) {
  test(`"${message}" is of the kind: ${fault}`, () => {
    assert.equal(faultIn(message), fault)
    const explained = explainFault(
      'r.example',
      `The push refers to r.example/ferrule\n${message}\n`,
    )
    assert.match(explained, /r\.example/)
    assert.ok(explained.endsWith(message))
  })
}
