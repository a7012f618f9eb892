import assert from 'node:assert/strict'
import test from 'node:test'
import { startFakeApiServer } from '../../../test/support/api-server/fake-api-server.ts'
import { openAccess } from '../../../test/support/api-server/open-access.ts'
import { eventually } from '../../../test/support/harness/eventually.ts'
import { temporaryFolder } from '../../../test/support/harness/folder.ts'
import { freePort } from '../../../test/support/harness/free-port.ts'
import { openClient } from '../../kube/client/client.ts'
import { openMembers } from '../../membership/members.ts'
import { readGossipSettings } from '../../membership/settings.ts'
import { parseFlags } from '../../program/flags.ts'
import { openLog } from '../../program/log.ts'
import { type GossipOptions, gossipFlags, openGossip } from './gossip.ts'

const log = openLog('none')
const PODS = '/api/v1/namespaces/m/pods'

const flagsOf = (env: Record<string, string>, ...args: string[]): GossipOptions['flags'] => ({
  ...parseFlags(gossipFlags, args, env).flags,
  namespace: 'm',
  once: false,
})

/** Opens the gossip of a speaker that can answer. */
async function openAble(options: GossipOptions) {
  const gossip = await openGossip(options)
  gossip?.joinElection({ unable: new Set(), lans: '', isMute: false })
  return gossip
}

test('speakers find each other by the labels of their Pods, and a speaker that stops leaves the gossip first', async () => {
  using files = temporaryFolder({ secretkey: 'a key' })
  await using server = await startFakeApiServer()
  using client = openClient(openAccess(server.url))
  for (const podIP of ['127.0.0.1', '127.0.0.2']) {
    const metadata = { name: `speaker-${podIP}`, namespace: 'm', labels: { app: 'speaker' } }
    const status = { phase: 'Running', podIP }
    server.put(PODS, { apiVersion: 'v1', kind: 'Pod', metadata, status })
  }
  const port = await freePort()
  const open = (node: string, address: string, signal: AbortSignal) => {
    const env = {
      METALLB_ML_BIND_ADDR: address,
      METALLB_ML_BIND_PORT: String(port),
      METALLB_ML_LABELS: 'app=speaker',
      METALLB_ML_SECRET_KEY_PATH: files.dir,
    }
    return openAble({ flags: flagsOf(env), node, client, log, signal })
  }
  const ending = new AbortController()
  await using first = await open('n1', '127.0.0.1', new AbortController().signal)
  await using second = await open('n2', '127.0.0.2', ending.signal)
  const seen = (by: typeof first) => [...by!.alive()].sort().join(' ')
  await eventually(() => assert.deepEqual([seen(first), seen(second)], ['n1 n2', 'n1 n2']))
  assert.deepEqual(
    first!.list().map(({ name, address, state }) => `${name} ${address} ${state}`),
    ['n1 127.0.0.1 alive', 'n2 127.0.0.2 alive'],
  )
  assert.equal(first!.counters().happened.joined, 2, 'itself and the other')
  ending.abort()
  await eventually(() => assert.equal(seen(first), 'n1'))
  assert.equal(seen(second), 'n1 n2')
})

test('speakers with different keys are a split ring, and each one knows whom it does not hear', async () => {
  const port = await freePort()
  const addresses = ['127.0.0.1', '127.0.0.2']
  const open = async (address: string, dir: string) => {
    const env = { METALLB_ML_BIND_ADDR: address, METALLB_ML_BIND_PORT: String(port) }
    const args = [`--ml-join=${addresses}`, `--ml-secret-key-path=${dir}`]
    const { signal } = new AbortController()
    return await openAble({ flags: flagsOf(env, ...args), node: `n-${address}`, log, signal })
  }
  using oneKey = temporaryFolder({ secretkey: 'a key' })
  using otherKey = temporaryFolder({ secretkey: 'another key' })
  await using first = await open('127.0.0.1', oneKey.dir)
  await using second = await open('127.0.0.2', otherKey.dir)
  const heard = (by: typeof first) =>
    by!.speakers().map(({ address, isHeard }) => `${address} ${isHeard}`)
  await eventually(() => {
    assert.deepEqual(heard(first), ['127.0.0.1 true', '127.0.0.2 false'])
    assert.deepEqual(heard(second), ['127.0.0.1 false', '127.0.0.2 true'])
  })
})

for (const [name, env] of [
  ['without an address', { METALLB_ML_LABELS: 'app=speaker' }],
  ['without labels', { METALLB_ML_BIND_ADDR: '127.0.0.1' }],
] as const) {
  test(`there is no gossip ${name}`, async () => {
    using client = openClient(openAccess('http://127.0.0.1:1'))
    const { signal } = new AbortController()
    assert.equal(
      await openGossip({ flags: flagsOf(env), node: 'n1', client, log, signal }),
      undefined,
    )
  })
}

test('there is no gossip with a folder of objects, because it has no Pods to find other speakers by', async () => {
  const env = { METALLB_ML_BIND_ADDR: '127.0.0.1', METALLB_ML_LABELS: 'app=speaker' }
  const options = { flags: flagsOf(env), node: 'n1', client: undefined, log }
  const { signal } = new AbortController()
  assert.equal(await openGossip({ ...options, signal }), undefined)
})

test('a key that cannot be read stops the speaker, because no other speaker would understand it', async () => {
  using client = openClient(openAccess('http://127.0.0.1:1'))
  const env = {
    METALLB_ML_BIND_ADDR: '127.0.0.1',
    METALLB_ML_LABELS: 'app=speaker',
    METALLB_ML_SECRET_KEY_PATH: '/nowhere',
  }
  const { signal } = new AbortController()
  const opening = openGossip({ flags: flagsOf(env), node: 'n1', client, log, signal })
  await assert.rejects(opening, /the memberlist key cannot be read; \/nowhere/)
})

test('without a cluster, speakers find each other by the addresses in --ml-join', async (t) => {
  const port = String(await freePort())
  const open = async (node: string, address: string, ...args: string[]) => {
    const env = { METALLB_ML_BIND_ADDR: address, METALLB_ML_BIND_PORT: port }
    const { signal } = new AbortController()
    const ring = await openAble({ flags: flagsOf(env, ...args), node, log, signal })
    t.after(() => ring?.[Symbol.asyncDispose]())
    return ring
  }
  const first = await open('n1', '127.0.0.1', '--ml-join=127.0.0.1, 127.0.0.2')
  const second = await open('n2', '127.0.0.2', '--ml-join=127.0.0.1')
  await eventually(() => {
    for (const one of [first, second]) assert.deepEqual([...one!.alive()], ['n1', 'n2'])
  })
})

test('several label selectors together find the Pods of all of them', async () => {
  await using server = await startFakeApiServer()
  using client = openClient(openAccess(server.url))
  const port = await freePort()
  const put = (podIP: string, app: string) => {
    const metadata = { name: `speaker-${podIP}`, namespace: 'm', labels: { app } }
    server.put(PODS, {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata,
      status: { phase: 'Running', podIP },
    })
  }
  put('127.0.0.1', 'ferrule')
  put('127.0.0.2', 'metallb')
  const open = (node: string, address: string, labels: string) => {
    const env = { METALLB_ML_BIND_ADDR: address, METALLB_ML_BIND_PORT: String(port) }
    const flags = flagsOf(env, `--ml-labels=${labels}`)
    return openAble({ flags, node, client, log, signal: new AbortController().signal })
  }
  await using metallb = await open('n2', '127.0.0.2', 'app=metallb')
  await using ferrule = await open('n1', '127.0.0.1', 'app=ferrule; app=metallb;app=ferrule;')
  await eventually(() => {
    for (const one of [ferrule, metallb]) assert.deepEqual([...one!.alive()], ['n1', 'n2'])
  })
})

test('a speaker that cannot answer on layer 2 does not join, so that no other speaker elects it', async () => {
  const port = String(await freePort())
  const flags = flagsOf(
    { METALLB_ML_BIND_ADDR: '127.0.0.1', METALLB_ML_BIND_PORT: port },
    '--ml-join=127.0.0.2',
  )
  const { signal } = new AbortController()
  await using ring = await openGossip({ flags, node: 'n1', log, signal, whyNoLayer2: 'no NET_RAW' })
  assert.deepEqual([...ring!.alive()], [])
  assert.deepEqual(ring!.list(), [])
})

test('a speaker is unknown to the others until it can answer, and when it cannot any more', async (t) => {
  const port = String(await freePort())
  const open = async (node: string, address: string, join: string) => {
    const env = { METALLB_ML_BIND_ADDR: address, METALLB_ML_BIND_PORT: port }
    const { signal } = new AbortController()
    const ring = await openGossip({ flags: flagsOf(env, `--ml-join=${join}`), node, log, signal })
    t.after(() => ring?.[Symbol.asyncDispose]())
    return ring!
  }
  const able = { unable: new Set<string>(), lans: '', isMute: false }
  const first = await open('n1', '127.0.0.1', '127.0.0.2')
  const second = await open('n2', '127.0.0.2', '127.0.0.1')
  const names = () => [first, second].map((one) => [...one.alive()].join(' '))
  first.joinElection(able)
  // The first one waits for the second one in vain, and goes on alone.
  await eventually(() => assert.deepEqual(names(), ['n1', '']))
  second.joinElection(able)
  await eventually(() => assert.deepEqual(names(), ['n1 n2', 'n1 n2']))
  second.joinElection(undefined)
  await eventually(() => assert.deepEqual(names(), ['n1', '']))
  second.joinElection(able)
  await eventually(() => assert.deepEqual(names(), ['n1 n2', 'n1 n2']))
})

test('with --once the speaker does not join the gossip', async () => {
  const env = { METALLB_ML_BIND_ADDR: '127.0.0.1' }
  const flags = { ...flagsOf(env, '--ml-join=127.0.0.2'), once: true }
  const { signal } = new AbortController()
  assert.equal(await openGossip({ flags, node: 'n1', log, signal }), undefined)
})

test('the message about a wrong gossip flag names the flag', () => {
  assert.throws(() => flagsOf({}, '--ml-join=10.0.0.1,node-2'), {
    message: '--ml-join: "10.0.0.1,node-2" names "node-2", which is not an IP address',
  })
  assert.throws(() => flagsOf({ METALLB_ML_BIND_PORT: 'x' }), {
    message: 'METALLB_ML_BIND_PORT: "x" is not a port (0 to 65535)',
  })
})

/** memberlist's settings with all times ten times shorter. */
const HASTY = {
  ProbeInterval: '100ms',
  ProbeTimeout: '50ms',
  DisableTcpPings: false,
  IndirectChecks: 3,
  AwarenessMaxMultiplier: 8,
  SuspicionMult: 4,
  SuspicionMaxTimeoutMult: 6,
  RetransmitMult: 4,
  GossipInterval: '20ms',
  GossipNodes: 3,
  GossipToTheDeadTime: '30s',
  UDPBufferSize: 1400,
  PushPullInterval: '3s',
  TCPTimeout: '1s',
  EnableCompression: true,
  HandoffQueueDepth: 1,
  GossipVerifyIncoming: true,
  GossipVerifyOutgoing: true,
  QueueCheckInterval: '30s',
}

// The slow detection needs five seconds with memberlist's own settings.
for (const [flag, isAccused, config] of [
  ['--ml-fast-detection', true, {}],
  ['--ml-fast-detection=false', false, { 'config.json': JSON.stringify(HASTY) }],
] as const)
  test(`with ${flag} the fast detection ${isAccused ? 'finds' : 'does not look for'} a dead speaker`, async () => {
    using files = temporaryFolder(config)
    const port = await freePort()
    const env = { METALLB_ML_BIND_ADDR: '127.0.0.1', METALLB_ML_BIND_PORT: String(port) }
    const settings = await readGossipSettings(`${files.dir}/config.json`, 'LAN')
    const other = { name: 'n2', bindAddress: '127.0.0.2', port, secret: new Uint8Array(), settings }
    await using dying = await openMembers({ ...other, log })
    const args = [flag, '--ml-join=127.0.0.2', `--ml-config-file=${files.dir}/config.json`]
    const { signal } = new AbortController()
    await using ring = await openAble({ flags: flagsOf(env, ...args), node: 'n1', log, signal })
    await eventually(() => assert.deepEqual([...ring!.alive()], ['n1', 'n2']))
    // An ack, without which the fast detection accuses nobody.
    await eventually(() => assert.ok(ring!.counters().packetsIn > 20))
    await dying[Symbol.asyncDispose]()
    await eventually(() => assert.deepEqual([...ring!.alive()], ['n1']))
    assert.equal('accused' in ring!.counters().happened, isAccused)
  })
