// Up to a thousand hostile requests and objects, some random and some grown from honest ones, for everything that
// strangers can reach. No request may stop the process, keep an honest one from its answer, or exceed the memory that
// the manifests allow. SEED=… tries other ones.

import assert from 'node:assert/strict'
import { fork } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { request } from 'node:https'
import { connect } from 'node:net'
import { join } from 'node:path'
import { test } from 'node:test'
import { parse } from 'yaml'
import { encodePacket } from '../src/membership/wire/packet.ts'
import { encodeStream } from '../src/membership/wire/stream.ts'
import { type Random, seededRandom } from './sim/random.ts'
import { ping, table } from './support/gossip/gossip-streams.ts'
import { eventually } from './support/harness/eventually.ts'
import { serviceYaml, temporaryFolder } from './support/harness/folder.ts'
import { freePort } from './support/harness/free-port.ts'
import { runCount } from './support/harness/seed.ts'
import { ROOT, read } from './support/repository/source.ts'
import { nodeAsShipped } from './support/site/component-process.ts'

const ROUNDS = runCount({ usual: 4, all: 25 })
const OF_EACH_SORT = 10
const GOSSIP = { address: '127.90.1.1', port: await freePort() }
const FLAGS = (await nodeAsShipped()).filter((word) => word.startsWith('--'))

const PEER = { myASN: 64512, peerASN: 64513, peerAddress: '192.0.2.1', holdTime: '90s' }
const POOL = { addresses: ['192.0.2.0/24', '2001:db8::1-2001:db8::9'], autoAssign: true }
const objectOf = (kind: string, version: string, spec: object) => ({
  apiVersion: `metallb.io/${version}`,
  kind,
  metadata: { name: 'a', namespace: 'metallb-system', labels: { a: 'b' } },
  spec,
})
const OBJECTS = [objectOf('BGPPeer', 'v1beta2', PEER), objectOf('IPAddressPool', 'v1beta1', POOL)]

const reviewOf = (object: ReturnType<typeof objectOf>) => {
  const [group, version] = object.apiVersion.split('/')
  const kind = { group, version, kind: object.kind }
  const asked = { uid: 'u', kind, name: 'a', namespace: 'metallb-system', operation: 'CREATE' }
  return {
    apiVersion: 'admission.k8s.io/v1',
    kind: 'AdmissionReview',
    request: { ...asked, object },
  }
}
const conversionOf = (objects: readonly object[]) => ({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'ConversionReview',
  request: { uid: 'u', desiredAPIVersion: 'metallb.io/v1beta1', objects },
})

/** Replaces one value, somewhere in an honest one, by something that nobody would write. */
function grown(value: unknown, random: Random, size: number): unknown {
  if (typeof value === 'object' && value !== null && random.chance(0.85)) {
    const key = random.oneOf(Object.keys(value))
    const changed = grown((value as Record<string, unknown>)[key], random, size)
    return Array.isArray(value)
      ? value.map((one, at) => (at === Number(key) ? changed : one))
      : { ...value, [key]: changed }
  }
  const count = random.whole(1, size)
  const text = typeof value === 'string' ? value : random.oneOf(['1', '-', ' ', 'x', '::', '0.'])
  return random.oneOf([
    () => text.repeat(Math.ceil(count / text.length)),
    () => Array.from({ length: count / 20 }, () => value),
    () => Array.from({ length: count / 20 }, (_, at) => `${text}${at}`),
    () =>
      Object.fromEntries(Array.from({ length: count / 20 }, (_, at) => [`${text}${at}`, value])),
    () => null,
    () => -1e308,
  ])()
}

/** Changes some bytes, or cuts the end off. */
function damaged(bytes: Uint8Array, random: Random): Buffer {
  const copy = Buffer.from(bytes)
  for (let count = random.whole(0, 4); count > 0; count--) {
    copy[random.whole(0, copy.length - 1)] = random.whole(0, 255)
  }
  return random.chance(0.3) ? copy.subarray(0, random.whole(0, copy.length)) : copy
}

const stranger = (random: Random) => `127.0.0.${random.whole(2, 9)}`

/** Resolves with the answer, or with nothing if the server ended the connection. */
async function post(port: number, path: string, body: string, localAddress = '127.0.0.1') {
  const options = { host: '127.0.0.1', port, path, method: 'POST', agent: false, localAddress }
  return await new Promise<string>((resolve) => {
    const sent = request({ ...options, rejectUnauthorized: false }, async (response) => {
      let text = ''
      response.setEncoding('utf8').on('data', (part) => {
        text += part
      })
      response.on('close', () => resolve(text))
    })
    sent.on('error', () => resolve(''))
    sent.end(body)
  })
}

/** Sends bytes over TCP, and resolves with the answer when the connection has ended. */
async function send(to: { host: string; port: number; localAddress?: string }, bytes: Uint8Array) {
  const socket = connect({ ...to, allowHalfOpen: true })
  const parts: Buffer[] = []
  socket.on('error', () => {}).on('data', (part: Buffer) => parts.push(part))
  socket.end(bytes)
  await new Promise((resolve) => socket.on('close', resolve))
  return Buffer.concat(parts)
}

test(`${4 * OF_EACH_SORT * ROUNDS} hostile requests and objects`, async (t) => {
  const seed = Number(process.env.SEED ?? 6)
  t.diagnostic(`SEED=${seed}`)
  const random = seededRandom(seed)
  using folder = temporaryFolder({ 'good.yaml': serviceYaml('good-0') })
  const target = fork(
    join(ROOT, 'test/support/processes/hostile-target.ts'),
    [folder.dir, GOSSIP.address, String(GOSSIP.port)],
    { execArgv: FLAGS },
  )
  t.after(() => target.kill('SIGKILL'))
  const errors: string[] = []
  target.on('message', ({ error }: { error?: string }) => error && errors.push(error))
  const [ports] = (await once(target, 'message')) as [{ webhook: number; status: number }]
  const gossip = { host: GOSSIP.address, port: GOSSIP.port }
  const udp = createSocket('udp4')
  t.after(() => udp.close())

  const hostile = {
    webhook: async () => {
      const honest = random.chance(0.5) ? reviewOf(random.oneOf(OBJECTS)) : conversionOf(OBJECTS)
      const body = JSON.stringify(grown(honest, random, 10 ** random.whole(1, 6)))
      const path = random.oneOf(['/convert', '/validate-metallb-io-v1beta2-bgppeer'])
      const text = random.chance(0.2) ? damaged(Buffer.from(body), random).toString() : body
      await post(ports.webhook, path, text, stranger(random))
    },
    status: async () => {
      const path = random.oneOf(['/metrics', '/plan.json', '/healthz', '/', '/%00', '//'])
      const head = `GET ${path}?${'a=b&'.repeat(random.whole(0, 3000))} HTTP/1.1\r\nhost: a\r\n\r\n`
      const text = Buffer.from(head.repeat(random.whole(1, 50)))
      const to = { host: '127.0.0.1', port: ports.status, localAddress: stranger(random) }
      await send(to, damaged(text, random))
    },
    gossip: async () => {
      const name = 'x'.repeat(random.whole(0, 70_000))
      await send(gossip, damaged(encodeStream(table(name), {}), random))
      const packet = encodePacket([ping(name.slice(0, 1000))], {})
      udp.send(damaged(packet, random), gossip.port, gossip.host)
    },
    folder: async () => {
      const text = JSON.stringify(grown(random.oneOf(OBJECTS), random, 10 ** random.whole(1, 4)))
      const written = random.chance(0.5) ? damaged(Buffer.from(text), random).toString() : text
      folder.write(`${random.whole(1, 1e9)}.yaml`, written)
    },
  }
  /** On a connection of its own, as the kubelet does. */
  const get = async (path: string): Promise<string> => {
    const text = `GET ${path} HTTP/1.1\r\nhost: 127.0.0.1\r\nconnection: close\r\n\r\n`
    return String(await send({ host: '127.0.0.1', port: ports.status }, Buffer.from(text)))
  }
  const honest = {
    webhook: async () => {
      const path = '/validate-metallb-io-v1beta2-bgppeer'
      const answer = await post(ports.webhook, path, JSON.stringify(reviewOf(OBJECTS[0]!)))
      assert.match(answer, /"uid":"u","allowed":/)
    },
    status: async () => {
      assert.match(await get('/healthz'), /^HTTP\/1.1 200 OK\r\n.*\nok\n$/s)
    },
    gossip: async () => {
      assert.ok((await send(gossip, encodeStream(ping('a'), {}))).length > 0)
    },
    folder: async (round: number) => {
      folder.write('good.yaml', serviceYaml(`good-${round}`))
      await eventually(async () => {
        assert.ok((await get('/plan.json')).includes(`/good-${round}"`))
      })
    },
  }

  for (let round = 0; round < ROUNDS; round++) {
    const sent = Object.values(hostile).flatMap((one) => Array.from({ length: OF_EACH_SORT }, one))
    const answered = Object.values(honest).map((ask) => ask(round))
    await Promise.all([...answered, ...sent])
    assert.equal(target.exitCode, null)
  }
  target.send('figures')
  const [{ peakBytes }] = (await once(target, 'message')) as [{ peakBytes: number }]
  const { spec } = parse(read('manifests/controller/deployment.yaml'))
  const limit = spec.template.spec.containers[0].resources.limits.memory as string
  assert.ok(peakBytes < Number.parseInt(limit, 10) * 2 ** 20, `${peakBytes} bytes, limit ${limit}`)
  assert.deepEqual(errors, [])
})
