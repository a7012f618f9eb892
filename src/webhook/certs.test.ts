import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { createPublicKey, generateKeyPairSync, hash, X509Certificate } from 'node:crypto'
import { test } from 'node:test'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import type { WantedBundle } from './ca-bundle.ts'
import {
  type CertificateData,
  type CertificateStore,
  certificateDue,
  ensureCertificate,
  renewCertificates,
  type StoredCertificate,
} from './certs.ts'

const NAME = 'metallb-webhook-service.metallb-system.svc'
const NOW = Date.UTC(2026, 10, 22)
const DAY = 86_400_000
const NOTHING: CertificateData = { 'ca.crt': '', 'ca.key': '', 'tls.crt': '', 'tls.key': '' }
const GOOD = renewCertificates(NOW, NOTHING, NAME)
const OTHER = renewCertificates(NOW, NOTHING, NAME)
const SERVER_END = new X509Certificate(GOOD['tls.crt']).validToDate.getTime()
const CA_END = new X509Certificate(GOOD['ca.crt']).validToDate.getTime()

const rsaKey = String(
  generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({
    type: 'pkcs1',
    format: 'pem',
  }),
)

for (const [what, now, data, renew, because] of [
  ['fresh', NOW, GOOD, 'nothing', 'both are good'],
  ['an empty Secret', NOW, NOTHING, 'both', 'the authority is missing'],
  ['91 days left', SERVER_END - 91 * DAY, GOOD, 'nothing', 'both are good'],
  [
    '89 days left',
    SERVER_END - 89 * DAY,
    GOOD,
    'server',
    'the server certificate expires in 89 days',
  ],
  ['expired', SERVER_END + DAY, GOOD, 'server', 'the server certificate has expired'],
  ['89 days of the authority', CA_END - 89 * DAY, GOOD, 'both', 'the authority expires in 89 days'],
  ['a clock of last year', NOW - 365 * DAY, GOOD, 'both', 'the authority is not valid yet'],
  [
    'a server certificate of another authority',
    NOW,
    { ...GOOD, 'tls.crt': OTHER['tls.crt'], 'tls.key': OTHER['tls.key'] },
    'server',
    'the server certificate is not signed by the authority',
  ],
  [
    'a key of another certificate',
    NOW,
    { ...GOOD, 'tls.key': OTHER['tls.key'] },
    'server',
    'the server certificate does not belong to its key',
  ],
  [
    'a server certificate in the place of the authority',
    NOW,
    { ...GOOD, 'ca.crt': GOOD['tls.crt'], 'ca.key': GOOD['tls.key'] },
    'both',
    'the authority may not sign',
  ],
  [
    'an authority with a key of another kind',
    NOW,
    { ...GOOD, 'ca.key': rsaKey },
    'both',
    'the authority does not belong to its key',
  ],
] as const) {
  test(`certificates to renew: ${what}`, () => {
    assert.deepEqual(certificateDue(now, data, NAME), { renew, because })
    const after = renewCertificates(now, data, NAME)
    assert.equal(certificateDue(now, after, NAME).renew, 'nothing', 'afterwards nothing is due')
    if (renew === 'nothing') assert.equal(after, data)
    assert.equal(after['ca.key'] === data['ca.key'], renew !== 'both')
    assert.equal(after['tls.crt'] === data['tls.crt'], renew === 'nothing')
  })
}

test('certificates to renew: a Secret with garbage', () => {
  const due = certificateDue(NOW, { ...GOOD, 'ca.crt': 'garbage' }, NAME)
  assert.equal(due.renew, 'both')
  assert.match(due.because, /^the authority cannot be read: /)
})

test('certificates to renew: a certificate for another name', () => {
  const { renew, because } = certificateDue(NOW, GOOD, 'webhook.other.svc')
  assert.equal(renew, 'server')
  assert.equal(because, 'the server certificate is not for webhook.other.svc')
})

test('the bundle keeps the previous authority, but no older one', () => {
  const second = renewCertificates(CA_END - DAY, GOOD, NAME)
  assert.ok(
    second['ca.crt'].endsWith(GOOD['ca.crt']),
    'the bundle has the old and the new authority',
  )
  const much = CA_END + 3650 * DAY
  const third = renewCertificates(much, second, NAME)
  assert.ok(!third['ca.crt'].includes(GOOD['ca.crt'].trim()), 'the first authority has expired')
  assert.equal(third['ca.crt'].match(/BEGIN/g)?.length, 1, 'the second authority has expired too')
})

test('a certificate has the names and times of its request', () => {
  const ca = new X509Certificate(GOOD['ca.crt'])
  const server = new X509Certificate(GOOD['tls.crt'])
  assert.equal(ca.subject, 'O=metallb\nCN=cert')
  assert.equal(ca.ca, true)
  assert.equal(server.ca, false)
  assert.equal(server.issuer, ca.subject)
  assert.equal(server.subject, `CN=${NAME}`)
  assert.equal(server.subjectAltName, `DNS:${NAME}`)
  assert.deepEqual(server.keyUsage, ['1.3.6.1.5.5.7.3.1'])
  const hour = 3_600_000
  for (const [one, days] of [
    [ca, 3650],
    [server, 365],
  ] as const) {
    assert.equal(one.validFromDate.getTime(), NOW - hour)
    assert.equal(one.validToDate.getTime(), NOW - hour + days * DAY)
  }
})

test('a DNS name may be longer than a common name', () => {
  const long = `${'a'.repeat(60)}.${'b'.repeat(60)}.svc`
  const data = renewCertificates(NOW, NOTHING, long)
  assert.equal(certificateDue(NOW, data, long).renew, 'nothing')
})

const hasOpenssl = spawnSync('openssl', ['version']).status === 0
const openssl = { skip: hasOpenssl ? false : 'openssl is not installed' }

function assertVerified(data: CertificateData, now: number): void {
  using folder = temporaryFolder({ 'ca.crt': data['ca.crt'], 'tls.crt': data['tls.crt'] })
  const at = String(Math.floor(now / 1000))
  const args = ['-x509_strict', '-purpose', 'sslserver', '-verify_hostname', NAME, '-attime', at]
  const output = execFileSync(
    'openssl',
    ['verify', ...args, '-CAfile', folder.path('ca.crt'), folder.path('tls.crt')],
    { encoding: 'utf8' },
  )
  assert.match(output, /: OK\n$/)
}

for (const keyType of ['ec', 'rsa'] as const) {
  test(`OpenSSL accepts the chain with its strictest checks: ${keyType}`, openssl, () => {
    // From 2050 on, a time has another encoding.
    for (const now of [NOW, Date.UTC(2049, 6, 1) + 123]) {
      assertVerified(renewCertificates(now, NOTHING, NAME, keyType), now)
    }
  })
}

const spki = createPublicKey(rsaKey).export({ type: 'spki', format: 'der' })
const storedKeyId = hash('sha256', spki).slice(0, 40)

for (const [writer, strings, keyId, renew] of [
  ['every release of Ferrule', 'utf8only', storedKeyId, 'server'],
  ['MetalLB', 'default', 'hash', 'both'],
  ['OpenSSL', 'utf8only', 'hash', 'both'],
] as const) {
  test(`renews a Secret whose authority has the encoding of ${writer}`, openssl, () => {
    const config = `
      [req]
      string_mask = ${strings}
      x509_extensions = authority
      [authority]
      basicConstraints = critical, CA:true
      keyUsage = critical, digitalSignature, keyCertSign
      subjectKeyIdentifier = ${keyId}
    `
    using folder = temporaryFolder({ config, key: rsaKey })
    const args = 'req -x509 -config config -key key -subj /O=metallb/CN=cert -days 3650'.split(' ')
    const ca = execFileSync('openssl', args, { cwd: folder.dir, encoding: 'utf8' })
    const stored = { ...NOTHING, 'ca.crt': ca, 'ca.key': rsaKey }
    const now = Date.now() + DAY
    assert.equal(certificateDue(now, stored, NAME).renew, renew)
    const renewed = renewCertificates(now, stored, NAME, 'rsa')
    assert.ok(renewed['ca.crt'].endsWith(ca), 'the stored authority stays trusted')
    assertVerified(renewed, now)
  })
}

/** A Secret that another writer may change first, and a list of all calls in their order. */
class Store implements CertificateStore {
  readonly done: string[] = []
  stored: StoredCertificate | undefined
  bundle = ''
  #rivals: CertificateData[]

  constructor(data: CertificateData | undefined, ...rivals: CertificateData[]) {
    this.stored = data && { data, resourceVersion: '1' }
    this.#rivals = rivals
  }
  async readSecret() {
    return this.stored
  }
  async writeSecret({ data, resourceVersion }: StoredCertificate) {
    const rival = this.#rivals.shift()
    if (rival) this.#store(rival)
    if (this.stored?.resourceVersion !== resourceVersion) return false
    this.#store(data)
    this.done.push('write')
    return true
  }
  async patchCaBundle({ bundle, isEnough }: WantedBundle) {
    if (isEnough(this.bundle)) return
    this.bundle = bundle
    this.done.push('patch')
  }
  #store(data: CertificateData) {
    this.stored = { data, resourceVersion: `${this.stored?.resourceVersion}+` }
  }
}

const at = (now: number) => ({ now, dnsName: NAME })

test('an empty Secret is filled and its authority published; a second pass changes nothing', async () => {
  const store = new Store(NOTHING)
  const first = await ensureCertificate(store, at(NOW))
  assert.deepEqual(store.done, ['write', 'patch'])
  assert.equal(store.stored?.data['tls.crt'], first.certificate)
  assert.equal(store.bundle, first.caBundle)
  assert.deepEqual(await ensureCertificate(store, at(NOW)), first)
  assert.deepEqual(store.done, ['write', 'patch'])
})

test('an emptied bundle is written again', async () => {
  const store = new Store(GOOD)
  await ensureCertificate(store, at(NOW))
  store.bundle = ''
  await ensureCertificate(store, at(NOW))
  assert.deepEqual(store.done, ['patch', 'patch'])
})

test('when another replica writes the Secret first, its certificate is used', async () => {
  const store = new Store(NOTHING, OTHER)
  const { certificate, caBundle } = await ensureCertificate(store, at(NOW))
  assert.equal(certificate, OTHER['tls.crt'])
  assert.equal(caBundle, OTHER['ca.crt'])
  assert.deepEqual(store.done, ['patch'])
})

test('ensureCertificate() fails when another writer changes the Secret before every attempt', async () => {
  const store = new Store(NOTHING, ...Array<CertificateData>(5).fill(NOTHING))
  await assert.rejects(ensureCertificate(store, at(NOW)), /changed the webhook's Secret 5 times/)
  assert.equal(store.bundle, '')
})

test('a missing Secret is created', async () => {
  const store = new Store(undefined)
  const { certificate } = await ensureCertificate(store, at(NOW))
  assert.deepEqual(store.done, ['write', 'patch'])
  assert.equal(store.stored?.data['tls.crt'], certificate)
})

const servedWith = (data: CertificateData) => ({
  certificate: data['tls.crt'],
  key: data['tls.key'],
  caBundle: data['ca.crt'],
})

test('an emptied Secret gets a new authority; the bundle also covers the certificate in use', async () => {
  const store = new Store(NOTHING)
  const served = servedWith(GOOD)
  const next = await ensureCertificate(store, { ...at(NOW), served })
  assert.notEqual(next.certificate, served.certificate)
  assert.equal(store.bundle, next.caBundle + served.caBundle)
  assert.equal(store.stored?.data['ca.crt'], next.caBundle, 'the Secret has only the new authority')
  await ensureCertificate(store, { ...at(NOW), served: next })
  assert.deepEqual(
    store.done,
    ['write', 'patch'],
    'a bundle with more authorities than needed is not written again',
  )
  store.bundle = ''
  await ensureCertificate(store, { ...at(NOW), served: next })
  assert.equal(store.bundle, next.caBundle, 'the restored bundle has no old authority')
})

test('a bundle of another writer stays when it is enough', async () => {
  const store = new Store(GOOD)
  store.bundle = `# by hand\n${OTHER['ca.crt']}${GOOD['ca.crt']}`
  await ensureCertificate(store, at(NOW))
  assert.deepEqual(store.done, [])
  store.bundle = OTHER['ca.crt']
  await ensureCertificate(store, at(NOW))
  assert.deepEqual(store.done, ['patch'])
})

test('the Secret gets an authority whose key MetalLB can read, and keeps it at a renewal', async () => {
  let data = NOTHING
  const store: CertificateStore = {
    readSecret: async () => ({ data }),
    async writeSecret(stored) {
      data = stored.data
      return true
    },
    patchCaBundle: async () => {},
  }
  await ensureCertificate(store, { now: NOW, dnsName: NAME })
  const key = data['ca.key']
  assert.match(key, /^-+BEGIN RSA /)
  await ensureCertificate(store, { now: SERVER_END, dnsName: NAME })
  assert.equal(data['ca.key'], key)
  assert.equal(certificateDue(SERVER_END, data, NAME).renew, 'nothing')
})
