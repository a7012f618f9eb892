import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { createPrivateKey, createPublicKey } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import { certificatesIn, configurationBundles, definitionBundles, vouchesFor } from './ca-bundle.ts'
import { makeCa, makeServer } from './x509.ts'

const OURS = 'the authority\n'
const WANTED = { bundle: OURS, isEnough: (bundle: string) => bundle.includes(OURS) }
const TEXT = btoa(OURS)
const OLD = btoa('old')
const BOTH = btoa(`old${OURS}`)

const webhook = (name: string, caBundle?: string) => ({
  name,
  clientConfig: { service: { name: 's', namespace: 'n' }, ...(caBundle ? { caBundle } : {}) },
})

test('a webhook whose bundle is not enough gets the new one, the others stay unchanged', () => {
  const webhooks = [webhook('a', TEXT), webhook('b'), webhook('c', OLD), webhook('d', BOTH)]
  assert.deepEqual(configurationBundles.patch({ webhooks }, WANTED), [
    { op: 'test', path: '/webhooks/1/name', value: 'b' },
    { op: 'add', path: '/webhooks/1/clientConfig/caBundle', value: TEXT },
    { op: 'test', path: '/webhooks/2/name', value: 'c' },
    { op: 'add', path: '/webhooks/2/clientConfig/caBundle', value: TEXT },
  ])
  assert.deepEqual(configurationBundles.read({ webhooks }), {
    bundles: [OURS, '', 'old', `old${OURS}`],
    isInjected: false,
  })
})

test('a configuration without webhooks needs no patch', () => {
  assert.deepEqual(configurationBundles.patch({}, WANTED), [])
})

for (const [what, conversion, expected] of [
  ['no conversion', undefined, 0],
  ['a conversion by the API server itself', { strategy: 'None' }, 0],
  ['a webhook with the bundle', { webhook: { clientConfig: { caBundle: TEXT } } }, 0],
  ['a webhook with that bundle and another', { webhook: { clientConfig: { caBundle: BOTH } } }, 0],
  ['a webhook without a bundle', { webhook: { clientConfig: { service: {} } } }, 1],
  ['a webhook with another bundle', { webhook: { clientConfig: { caBundle: OLD } } }, 1],
] as const) {
  test(`the patch of a CRD with ${what}`, () => {
    const path = '/spec/conversion/webhook/clientConfig/caBundle'
    const patch = [{ op: 'add', path, value: TEXT }]
    assert.deepEqual(
      definitionBundles.patch({ spec: { conversion } }, WANTED),
      patch.slice(0, expected),
    )
  })
}

for (const annotation of [
  'inject-ca-from',
  'inject-ca-from-secret',
  'inject-apiserver-ca',
] as const) {
  test(`Ferrule leaves the bundle to cert-manager: ${annotation}`, () => {
    const annotations = { [`cert-manager.io/${annotation}`]: 'ns/name' }
    const metadata = { annotations }
    const clientConfig = {}
    const configuration = { metadata, webhooks: [webhook('a', OLD)] }
    const definition = { metadata, spec: { conversion: { webhook: { clientConfig } } } }
    assert.deepEqual(configurationBundles.patch(configuration, WANTED), [])
    assert.deepEqual(definitionBundles.patch(definition, WANTED), [])
    assert.deepEqual(configurationBundles.read(configuration), {
      bundles: ['old'],
      isInjected: true,
    })
    assert.deepEqual(definitionBundles.read(definition), { bundles: [''], isInjected: true })
  })
}

test('an empty cert-manager annotation does not count', () => {
  const metadata = { annotations: { 'cert-manager.io/inject-ca-from': '' } }
  assert.equal(configurationBundles.patch({ metadata, webhooks: [webhook('a')] }, WANTED).length, 2)
})

const VALID = { notBefore: Date.UTC(2026, 10, 22), notAfter: Date.UTC(2027, 10, 22) }
const ca = (commonName: string) => makeCa({ commonName }, commonName, VALID)
const [one, two, other] = [ca('one'), ca('two'), ca('one')]
const server = makeServer('a.svc', VALID, one.authority).certificate
/** Names the authority and its key, but has the signature of another key. */
const forged = makeServer('a.svc', VALID, {
  ...one.authority,
  key: other.authority.key,
}).certificate
/** Has the signature of the authority, but names another issuer. */
const misnamed = makeServer('a.svc', VALID, {
  ...one.authority,
  name: two.authority.name,
}).certificate

for (const [what, bundle, served, expected] of [
  ['its authority', one.certificate, server, true],
  ['its authority among others', two.certificate + one.certificate, server, true],
  ['its authority after garbage', `hello\n${one.certificate}`, server, true],
  ['the certificate itself', server, server, true],
  ['a longer chain than needed', one.certificate, server + two.certificate, true],
  ['another authority', two.certificate, server, false],
  ['another of the same name', other.certificate, server, false],
  ['its authority shown by the server only', two.certificate, server + one.certificate, false],
  ['the named authority, which has not signed,', one.certificate, forged, false],
  ['the signing authority, which is not named,', one.certificate, misnamed, false],
  ['nothing', '', server, false],
  ['garbage', '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n', server, false],
  ['no certificate to vouch for', one.certificate, '', false],
] as const) {
  test(`a bundle with ${what} ${expected ? 'vouches' : 'does not vouch'}`, () => {
    assert.equal(vouchesFor(bundle, served), expected)
  })
}

const hasOpenssl = spawnSync('openssl', ['version']).status === 0

test('an intermediate certificate connects the server with its authority', {
  skip: !hasOpenssl && 'openssl is not installed',
}, () => {
  using folder = temporaryFolder({
    'one.crt': one.certificate,
    'one.key': String(one.authority.key.export({ type: 'pkcs8', format: 'pem' })),
  })
  // `makeServer` cannot make an intermediate authority, so OpenSSL does.
  const ec = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes']
  const by = ['-CA', folder.path('one.crt'), '-CAkey', folder.path('one.key')]
  const to = ['-keyout', folder.path('middle.key'), '-out', folder.path('middle.crt')]
  // OpenSSL computes another key identifier than `makeServer`, and the two would not match.
  const names = ['-addext', 'subjectKeyIdentifier=none']
  const what = ['-subj', '/CN=middle', '-addext', 'keyUsage=keyCertSign', ...names]
  execFileSync('openssl', ['req', '-x509', ...ec, ...by, ...to, ...what], { stdio: 'ignore' })
  const middle = readFileSync(folder.path('middle.crt'), 'utf8')
  const key = createPrivateKey(readFileSync(folder.path('middle.key')))
  const authority = { name: { commonName: 'middle' }, key, publicKey: createPublicKey(key) }
  const served = makeServer('b.svc', VALID, authority).certificate
  assert.equal(vouchesFor(one.certificate, served), false, 'one is missing')
  assert.equal(vouchesFor(one.certificate, served + middle), true)
  assert.equal(vouchesFor(two.certificate, served + middle), false)
})

test('certificates that cannot be read are left out', () => {
  const pem = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n'
  assert.equal(certificatesIn(pem + one.certificate + two.certificate).length, 2)
})
