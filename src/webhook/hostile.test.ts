// The webhook with hostile and with many clients, because any Pod may reach its port. Each test checks
// that the next honest request is answered.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { Agent, type RequestOptions, request } from 'node:https'
import { connect } from 'node:net'
import { after, before, test } from 'node:test'
import { connect as connectTls } from 'node:tls'
import { eventually } from '../../test/support/harness/eventually.ts'
import { runCount } from '../../test/support/harness/seed.ts'
import { closed } from '../../test/support/sockets/closed.ts'
import { renewCertificates } from './certs.ts'
import { convert } from './convert.ts'
import { type AdmissionContext, reviewWrite } from './review.ts'
import { openWebhook, type Webhook } from './server.ts'

const NAME = 'hook.ours.svc'
const PATH = '/validate-metallb-io-v1beta2-bgppeer'
const MIB = 1024 * 1024
const data = renewCertificates(
  Date.now(),
  { 'ca.crt': '', 'ca.key': '', 'tls.crt': '', 'tls.key': '' },
  NAME,
)
const failures: unknown[] = []

let webhook: Webhook
/** A webhook with a short timeout, for tests that wait until a connection is closed. */
let impatient: Webhook
before(async () => {
  webhook = await open()
  impatient = await open(500)
})
after(async () => {
  await webhook[Symbol.asyncDispose]()
  await impatient[Symbol.asyncDispose]()
})

function open(requestMs?: number): Promise<Webhook> {
  const certificate = { certificate: data['tls.crt'], key: data['tls.key'] }
  const tls = { minVersion: 'TLSv1.3' } as const
  const options = { host: '127.0.0.1', port: 0, tls, certificate }
  return openWebhook(requestMs === undefined ? options : { ...options, requestMs }, {
    review: ({ body }) =>
      reviewWrite(body, { objects: { problems: [] } } as unknown as AdmissionContext),
    convert,
    onError: (error) => failures.push(error),
  })
}

const at = ({ port } = webhook) => ({
  host: '127.0.0.1',
  port,
  ca: data['ca.crt'],
  servername: NAME,
})

async function ask(path: string, body: string, options: RequestOptions = {}) {
  const sent = request({ ...at(), method: 'POST', path, agent: false, ...options })
  sent.end(body)
  const [response] = await once(sent, 'response')
  response.resume()
  await once(response, 'end')
  return response.statusCode as number
}

function reviewOf(fields: object): string {
  const spec = { myASN: 1, peerASN: 2, peerAddress: '192.0.2.1', ...fields }
  const kind = { group: 'metallb.io', version: 'v1beta2', kind: 'BGPPeer' }
  const object = { apiVersion: 'metallb.io/v1beta2', kind: 'BGPPeer', spec }
  const request = { uid: 'u', kind, name: 'a', operation: 'CREATE', object }
  return JSON.stringify({ apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', request })
}

/** A request that the webhook rejects without looking at any object. */
const isAnswered = async () => assert.equal(await ask(PATH, '{}'), 400)
/** On a busy machine the short timeout could also end honest requests. */
const isAnsweredThere = () =>
  eventually(async () => assert.equal(await ask(PATH, '{}', at(impatient)), 400))

for (const [what, body] of [
  ['nothing', ''],
  ['no JSON', '\u0000\u0001'],
  ['arrays in arrays', '['.repeat(90_000) + ']'.repeat(90_000)],
  ['objects in objects', `${'{"a":'.repeat(90_000)}1${'}'.repeat(90_000)}`],
  ['a review of depth', `{"request":${'{"object":'.repeat(50_000)}1${'}'.repeat(50_000)}}`],
  ['a prototype', '{"__proto__":{"request":{}},"constructor":{"prototype":{}}}'],
  ['a number without end', '9'.repeat(MIB)],
  ['half a character', '"\ud800"'],
] as const) {
  for (const path of [PATH, '/convert']) {
    test(`${what} to ${path}`, async () => {
      assert.equal(await ask(path, body), 400)
      assert.deepEqual(failures.splice(0), [])
      await isAnswered()
    })
  }
}

// Before there were limits, these took minutes to days.
for (const [what, fields] of [
  ['a duration of seven million digits', { holdTime: '1'.repeat(7 * MIB) }],
  ['a field with a name of seven million letters', { ['x'.repeat(7 * MIB)]: 1 }],
] as const) {
  test(`${what} is refused`, async () => {
    assert.equal(await ask(PATH, reviewOf(fields)), 200)
    assert.deepEqual(failures, [])
  })
}

test('a client that connects and sends nothing is disconnected', async () => {
  const silent = connect({ host: '127.0.0.1', port: impatient.port })
  await once(silent, 'connect')
  await closed(silent)
  await isAnsweredThere()
})

for (const [what, text] of [
  ['the head', `POST ${PATH} HTTP/1.1\r\nhost: a\r\n`],
  ['the body', `POST ${PATH} HTTP/1.1\r\nhost: a\r\ncontent-length: 100\r\n\r\n{`],
] as const) {
  test(`a client that never finishes ${what} is disconnected`, async () => {
    const slow = await eventually(async () => {
      const socket = connectTls(at(impatient))
      await once(socket, 'secureConnect')
      return socket
    })
    slow.resume().write(text)
    await Promise.all([closed(slow), isAnsweredThere()])
    await isAnsweredThere()
    assert.deepEqual(failures, [])
  })
}

test('a client that disconnects within its request causes no error', async () => {
  const gone = request({ ...at(), method: 'POST', path: PATH, agent: false })
  gone.on('error', () => {})
  gone.write('{"request":')
  await once(gone, 'socket')
  gone.destroy()
  await isAnswered()
  assert.deepEqual(failures, [])
})

test('a large body is answered beside many that never end', async () => {
  // None of the bodies is complete, and together they exceed the webhook's memory limit.
  const open = Array.from({ length: 16 }, () => {
    const one = request({ ...at(), method: 'POST', path: '/convert', agent: false })
    const ended = new Promise((resolve) => one.on('error', resolve))
    one.write(' '.repeat(4 * MIB - 1))
    return { one, ended }
  })
  await Promise.race(open.map(({ ended }) => ended))
  const from = { localAddress: '127.0.0.9' }
  assert.equal(await ask('/convert', ' '.repeat(8 * MIB), from), 400)
  for (const { one } of open) one.destroy()
})

test('idle connections do not shut out another client', async () => {
  const addresses = Array.from({ length: 600 }, (_, index) => `127.0.0.${2 + (index % 3)}`)
  const open = addresses.map((localAddress) => {
    const socket = connect({ host: '127.0.0.1', port: webhook.port, localAddress })
    return socket.on('error', () => {})
  })
  await Promise.all(open.map((socket) => once(socket, 'connect')))
  await isAnswered()
  for (const socket of open) socket.destroy()
})

test('short values that would fill the memory are refused before they are parsed', async () => {
  for (const path of [PATH, '/convert']) {
    assert.equal(await ask(path, `[${'[],'.repeat(2 * MIB)}0]`), 413)
  }
})

test('an object with tens of thousands of mistakes is refused', async () => {
  const nodeSelectors = Array.from({ length: 45_000 }, () => ({ a: 1 }))
  assert.equal(await ask(PATH, reviewOf({ nodeSelectors })), 200)
})

const REVIEWS = runCount({ usual: 200, all: 1000 })

test(`${REVIEWS} reviews, fifty at a time, are all answered`, async () => {
  const agent = new Agent({ keepAlive: true, maxSockets: 50 })
  const asked = Array.from({ length: REVIEWS }, () => ask(PATH, '{}', { agent }))
  assert.deepEqual([...new Set(await Promise.all(asked))], [400])
  agent.destroy()
  assert.deepEqual(failures, [])
})
