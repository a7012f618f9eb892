import assert from 'node:assert/strict'
import { X509Certificate } from 'node:crypto'
import test from 'node:test'
import { eventually } from '../../test/support/harness/eventually.ts'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import { openLog } from '../program/log.ts'
import { renewCertificates } from '../webhook/certs.ts'
import { openMetricsCertificate } from './metrics-certificate.ts'

const DAY = 86_400_000
const NOTHING = { 'ca.crt': '', 'ca.key': '', 'tls.crt': '', 'tls.key': '' }
const files = () => {
  const made = renewCertificates(Date.now(), NOTHING, 'given.example')
  return { 'tls.crt': made['tls.crt'], 'tls.key': made['tls.key'] }
}

async function open(dir: string, given: { now?: () => number } = {}) {
  const lines: string[] = []
  const log = openLog('info', { write: (line) => lines.push(line) })
  const opened = await openMetricsCertificate({ dir, dnsName: 'speaker.ours.svc', log, ...given })
  const changes: string[] = []
  opened.onChange(({ certificate }) => changes.push(certificate))
  return { opened, lines, changes, [Symbol.asyncDispose]: () => opened[Symbol.asyncDispose]() }
}

test('without files the process makes its own certificate, and renews it before it expires', async () => {
  const clock = { now: Date.now() }
  await using it = await open('', { now: () => clock.now })
  const { certificate } = it.opened.current
  assert.equal(new X509Certificate(certificate).subjectAltName, 'DNS:speaker.ours.svc')
  await it.opened.look()
  assert.deepEqual(it.changes, [])
  clock.now += 300 * DAY
  await it.opened.look()
  assert.equal(it.changes.length, 1)
  assert.notEqual(it.opened.current.certificate, certificate)
})

test('the certificate comes from the files, and follows their changes', async () => {
  const first = files()
  using folder = temporaryFolder(first)
  await using it = await open(folder.dir)
  assert.equal(it.opened.current.certificate, first['tls.crt'])
  const second = files()
  for (const [name, text] of Object.entries(second)) folder.write(name, text)
  await eventually(() => assert.deepEqual(it.changes, [second['tls.crt']]))
  assert.equal(it.opened.current.key, second['tls.key'])
})

test('while the files are missing, the process uses its own certificate and logs the reason once', async () => {
  using folder = temporaryFolder()
  await using it = await open(folder.dir)
  const { certificate } = it.opened.current
  assert.equal(new X509Certificate(certificate).subjectAltName, 'DNS:speaker.ours.svc')
  await it.opened.look()
  assert.equal(it.lines.length, 1)
  assert.match(it.lines[0]!, /ENOENT.*cannot read the certificate for metrics/)
  const given = files()
  for (const [name, text] of Object.entries(given)) folder.write(name, text)
  await eventually(() => assert.deepEqual(it.changes, [given['tls.crt']]))
})

test('while only one of the two files has changed, the old certificate stays', async () => {
  const first = files()
  using folder = temporaryFolder(first)
  await using it = await open(folder.dir)
  folder.write('tls.crt', files()['tls.crt'])
  await it.opened.look()
  assert.equal(it.opened.current.certificate, first['tls.crt'])
  assert.deepEqual(it.changes, [])
})
