import assert from 'node:assert/strict'
import { test } from 'node:test'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import { GossipKeys } from './keys.ts'
import { GOSSIP_PROFILES, openCodec, parseGossipSettings, readGossipSettings } from './settings.ts'

/** MetalLB's LAN profile, as its file would say it. */
const LAN_FILE = {
  TCPTimeout: '10s',
  IndirectChecks: 3,
  RetransmitMult: 4,
  SuspicionMult: 4,
  SuspicionMaxTimeoutMult: 6,
  PushPullInterval: '30s',
  ProbeTimeout: '500ms',
  ProbeInterval: '1s',
  DisableTcpPings: false,
  AwarenessMaxMultiplier: 8,
  GossipNodes: 3,
  GossipInterval: '200ms',
  GossipToTheDeadTime: '30s',
  GossipVerifyIncoming: true,
  GossipVerifyOutgoing: true,
  EnableCompression: true,
  HandoffQueueDepth: 1024,
  UDPBufferSize: 1400,
  QueueCheckInterval: '30s',
}
const parse = (change: object = {}) =>
  parseGossipSettings(JSON.stringify({ ...LAN_FILE, ...change }))

test('a file with the values of the LAN profile equals it', () => {
  assert.deepEqual(parse(), { settings: GOSSIP_PROFILES.LAN })
})

test('a file with the values of the WAN profile equals it', () => {
  const wan = {
    TCPTimeout: '30s',
    SuspicionMult: 6,
    PushPullInterval: '1m',
    ProbeTimeout: '3s',
    ProbeInterval: '5s',
    GossipNodes: 4,
    GossipInterval: '500ms',
    GossipToTheDeadTime: '60s',
  }
  assert.deepEqual(parse(wan), { settings: GOSSIP_PROFILES.WAN })
})

test('the case of field names does not matter, as in Go', () => {
  const { ProbeInterval, ...rest } = LAN_FILE
  const text = JSON.stringify({ ...rest, probeinterval: '2s' })
  const parsed = parseGossipSettings(text)
  assert.ok('settings' in parsed)
  assert.equal(parsed.settings.timing.probeIntervalMs, 2_000)
})

for (const field of Object.keys(LAN_FILE)) {
  test(`a file without ${field} is refused with that name`, () => {
    const parsed = parse({ [field]: undefined })
    assert.ok('problems' in parsed)
    assert.ok(parsed.problems.some((problem) => problem.startsWith(`${field} is missing; `)))
  })
}

const NUMBER = 'it has to be a whole number between'
for (const [name, change, expected] of [
  ['a number in quotes', { GossipNodes: '3' }, `GossipNodes is "3"; ${NUMBER} 1 and 100`],
  ['a fraction', { IndirectChecks: 1.5 }, `IndirectChecks is 1.5; ${NUMBER} 0 and 100`],
  ['a number below its range', { SuspicionMult: 0 }, `SuspicionMult is 0; ${NUMBER} 1 and 100`],
  [
    'a duration without a unit',
    { ProbeInterval: '1' },
    'ProbeInterval is "1"; it has to be a duration between 10ms and 24h, as "200ms" or "1m30s"',
  ],
  [
    'a duration that would stop the gossip',
    { GossipInterval: '0s' },
    'GossipInterval is "0s"; it has to be a duration between 10ms and 24h, as "200ms" or "1m30s"',
  ],
  [
    'a boolean in words',
    { DisableTcpPings: 'yes' },
    'DisableTcpPings is "yes"; it has to be true or false',
  ],
  [
    'a timeout beyond its interval',
    { ProbeTimeout: '2s' },
    'ProbeTimeout has to be shorter than ProbeInterval: other members help in between',
  ],
  ['a typing error', { GosipNodes: 3 }, 'GosipNodes is not a setting; did you mean GossipNodes?'],
  ['something else', { x: 1 }, 'x is not a setting'],
] as const) {
  test(`a problem names its field: ${name}`, () => {
    assert.deepEqual(parse(change), { problems: [expected] })
  })
}

test('all problems are reported together', () => {
  const parsed = parse({ GossipNodes: 0, TCPTimeout: 'soon', EnableCompression: null })
  assert.ok('problems' in parsed)
  assert.equal(parsed.problems.length, 3)
})

for (const [name, text, expected] of [
  ['no JSON', '{', /^it is not JSON: /],
  ['no object', '[]', /^it is not an object$/],
  ['nothing', '', /^it is not JSON: /],
] as const) {
  test(`a file is refused: ${name}`, () => {
    const parsed = parseGossipSettings(text)
    assert.ok('problems' in parsed)
    assert.match(parsed.problems.join(), expected)
  })
}

test('without a settings file the profile applies', async () => {
  using folder = temporaryFolder()
  assert.equal(await readGossipSettings(folder.path('config.json'), 'WAN'), GOSSIP_PROFILES.WAN)
  assert.equal(await readGossipSettings('', 'LAN'), GOSSIP_PROFILES.LAN)
})

test('an invalid settings file is refused with its path and its fields', async () => {
  using folder = temporaryFolder({ 'config.json': '{"GossipNodes": 3}' })
  const path = folder.path('config.json')
  await assert.rejects(readGossipSettings(path, 'LAN'), ({ message }: Error) => {
    assert.ok(message.startsWith(`the settings of the gossip in ${path}: `))
    return message.includes('TCPTimeout is missing') && message.includes('UDPBufferSize is missing')
  })
})

test('an unreadable settings file is an error, unlike a missing one', async () => {
  using folder = temporaryFolder()
  await assert.rejects(readGossipSettings(folder.dir, 'LAN'), { message: /cannot be read$/ })
})

test('each packet gets a nonce of its own', () => {
  const keys = new GossipKeys()
  keys.replace([Buffer.from('a key')])
  const codec = openCodec(keys, GOSSIP_PROFILES.LAN)
  const nonces = Array.from({ length: 1_000 }, () => codec.sending('10.0.0.2').seal!.nonce)
  assert.ok(nonces.every(({ length }) => length === 12))
  assert.equal(new Set(nonces.map(String)).size, nonces.length)
})
