import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { attempt } from '../../test/support/frr/attempt.ts'
import { PLAN_FLAGS } from '../../test/support/objects/build.ts'
import { machine } from '../../test/support/objects/machine.ts'
import { worldOfFiles } from '../../test/support/objects/world-of-files.ts'
import { type BgpSession, placeKey } from '../frr/sessions/sessions.ts'
import { printAge } from '../program/words.ts'
import { planController, withAddressesGiven } from '../reconciler/controller/plan.ts'
import { ANNOUNCE_REASONS } from '../reconciler/speaker/announce-reasons.ts'
import { planSpeaker } from '../reconciler/speaker/plan.ts'
import { printPlan } from '../render/print.ts'
import { isNode, type NodeObservation, nodeStatus } from './node-status.ts'
import { readServedPlan } from './served-plan.ts'
import { layoutStatus } from './status-layout.ts'
import { paint } from './terminal.ts'

const CASES = join(import.meta.dirname, '../../test/cases')
const NOW = Date.UTC(2026, 4, 17, 9, 55, 5)

/** The plan of a case, as a speaker serves it. */
function planOf(name: string, node = 'n1') {
  const world = worldOfFiles(join(CASES, name))
  const own = { node, hostname: node, ...PLAN_FLAGS }
  const before = { ...world, ...own }
  const speaker = planSpeaker(withAddressesGiven(before, planController(before)))
  return readServedPlan(printPlan({ speaker }))
}

const session = (peer: string, change: Partial<BgpSession> = {}): BgpSession => ({
  vrf: 'default',
  peer,
  state: 'Established',
  isUp: true,
  upAt: NOW - 3_725_000,
  established: 1,
  dropped: 0,
  sent: { 4: 1, 6: 0 },
  ...change,
})
const DOWN: BgpSession = {
  vrf: 'default',
  peer: '',
  state: 'Active',
  isUp: false,
  established: 0,
  dropped: 0,
  sent: { 4: 0, 6: 0 },
}
const bfd = (peer: string, status = 'up') => ({
  vrf: 'default',
  peer,
  multihop: false,
  status,
  interface: 'eth0',
  receiveInterval: 300,
  transmitInterval: 300,
  detectMultiplier: 3,
})
const ROUTERS = ['192.168.1.1', '192.168.1.2', '192.168.2.1', '192.168.2.2']
const GUIDE: NodeObservation = {
  at: NOW,
  sessions: ROUTERS.map((peer) => session(peer)),
  bfd: ROUTERS.map((peer) => bfd(peer)),
  silent: new Map(),
  speaker: { plan: planOf('guide-multi-router') },
  conf: { sessions: [], drift: [] },
}
const DEAD = new Map([
  ['bgpd', 'the daemon is not running'],
  ['bfdd', 'the daemon is not running'],
])
const drawn = (observation: NodeObservation, width: number) =>
  layoutStatus(nodeStatus(observation), width).map((line) => paint(line, false))
test('settings that wait for a new session are listed, and are no problem', () => {
  const agreed = { holdSeconds: 180, keepaliveSeconds: 60, peerPort: 179 }
  const [first, ...others] = GUIDE.sessions
  const observation = { ...GUIDE, sessions: [{ ...first!, agreed }, ...others] }
  const lines = drawn(observation, 100)
  assert.ok(lines[0]!.endsWith('all is well'), lines[0])
  assert.ok(
    lines.some((line) => / 180s of 90s +\d+$/.test(line)),
    lines.join('\n'),
  )
  const at = lines.indexOf('Not in use until the session restarts (ferrule clear PEER)')
  assert.deepEqual(lines.slice(at + 1, at + 4), [
    'PEER                SETTING        IN USE  CONFIGURED',
    'dc1-router-primary  holdTime       180s    90s',
    'dc1-router-primary  keepaliveTime  60s     30s',
  ])
})

test('the speaker knows the settings of a session, although FRR tells its start a second later', () => {
  const [first] = GUIDE.sessions
  const holdTime = { seconds: 180, configuredSeconds: 90 }
  const pending = [{ setting: 'tcp-mss', inUse: 'not set', configured: '1000' }]
  const since = first!.upAt! + 1_000
  const memory = { settings: new Map([[placeKey(first!), { since, holdTime, pending }]]) }
  assert.deepEqual(nodeStatus({ ...GUIDE, memory }).sessions[0]!.pending, pending)
})

/** This speaker hears n1, and does not hear two others for so long. */
const splitFor = (ms: number): NodeObservation => {
  const since = NOW - ms
  const rows = [
    { node: 'n2', address: '10.0.0.2', isHeard: false, since },
    { address: '10.0.0.3', isHeard: false, since },
    { node: 'n1', address: '10.0.0.1', isHeard: true, since: 0 },
  ]
  return { ...GUIDE, memory: { settings: new Map(), speakers: { total: 3, heard: 1, rows } } }
}

test('a split ring is wrong, and names the speakers that this one does not hear', () => {
  const lines = drawn(splitFor(61_000), 100)
  assert.match(lines[0]!, /1 thing wrong$/)
  assert.equal(lines[1], '! this speaker reaches 1 of 3 speakers, and not those of n2, 10.0.0.3')
  assert.deepEqual(lines.slice(-4), [
    'Speakers: 1 of 3 heard from here',
    'NOT HEARD  ADDRESS   SINCE',
    'n2         10.0.0.2  1m1s',
    '           10.0.0.3  1m1s',
  ])
})

test('a speaker that starts is not wrong at once, and still listens', () => {
  assert.deepEqual(nodeStatus(splitFor(2_000)).wrong, [])
  assert.match(drawn(splitFor(2_000), 100)[0]!, / still listening for other speakers$/)
})

const wrong = (change: Partial<NodeObservation>) => nodeStatus({ ...GUIDE, ...change }).wrong

test('a healthy node on a wide terminal', () => {
  assert.deepEqual(drawn(GUIDE, 100), [
    'Node n1  09:55:05 UTC  all is well',
    '',
    'Sessions: 4 of 4 up',
    'PEER                  NEIGHBOR     STATE        SINCE  SENT    BFD  DROPS',
    'dc1-router-primary    192.168.1.1  Established  1h2m   1 of 1  up   0',
    'dc1-router-secondary  192.168.1.2  Established  1h2m   1 of 1  up   0',
    'dc2-router-primary    192.168.2.1  Established  1h2m   1 of 1  up   0',
    'dc2-router-secondary  192.168.2.2  Established  1h2m   1 of 1  up   0',
    '',
    'BFD: 4 of 4 up',
    'NEIGHBOR     INTERFACE  STATUS  RECEIVE  TRANSMIT  DOWN AFTER',
    '192.168.1.1  eth0       up      300 ms   300 ms    900 ms',
    '192.168.1.2  eth0       up      300 ms   300 ms    900 ms',
    '192.168.2.1  eth0       up      300 ms   300 ms    900 ms',
    '192.168.2.2  eth0       up      300 ms   300 ms    900 ms',
    '',
    'Services: 1 of 1 announced from here',
  ])
})

test('a session that is down, on a narrow terminal', () => {
  const sessions = [{ ...DOWN, peer: ROUTERS[0]! }]
  const lines = drawn({ ...GUIDE, sessions, bfd: [bfd(ROUTERS[0]!, 'down')] }, 40)
  assert.deepEqual(
    [...lines.slice(0, 4), ...lines.filter((line) => /^(Sessions|PEER)/.test(line))],
    [
      'Node n1  09:55:05 UTC  4 things wrong',
      '! session down: dc1-router-primary',
      '  (192.168.1.1): Active, no cause is',
      '  known yet. To fix: ask again in ten',
      'Sessions: 0 of 4 up',
      'PEER      NEIGHBOR  STATE   SENT    BFD…',
    ],
  )
})

for (const [what, sessions, because] of [
  ['no session is up', ROUTERS.map((peer) => ({ ...DOWN, peer })), 'sessionsDown'],
  ['FRR does not report the sessions', [], 'sessionsUnknown'],
] as const) {
  test(`no Service is announced when ${what}`, () => {
    const observation = { ...GUIDE, sessions }
    const lines = drawn(observation, 120)
    const at = lines.indexOf('Services: 0 of 1 announced from here')
    assert.match(lines[at + 2]!, new RegExp(`${ANNOUNCE_REASONS[because]}$`))
    // The sessions are the problem, not each Service that needs them.
    assert.ok(nodeStatus(observation).wrong.every((one) => one.startsWith('session down')))
  })
}

test('one session that is up is enough to announce a Service', () => {
  const sessions = [session(ROUTERS[0]!), { ...DOWN, peer: ROUTERS[1]! }]
  assert.ok(drawn({ ...GUIDE, sessions }, 80).includes('Services: 1 of 1 announced from here'))
})

test('the address of an IP family whose sessions are down is listed', () => {
  const up = session('2001:db8:2::254', { sent: { 4: 0, 6: 1 } })
  const dual = { ...GUIDE, bfd: [], speaker: { plan: planOf('bgp-dual-stack-two-sessions') } }
  const lines = drawn({ ...dual, sessions: [{ ...DOWN, peer: '10.2.2.254' }, up] }, 120)
  const at = lines.indexOf('Services: 1 of 1 announced from here, 1 of them only in part')
  assert.match(lines[at + 2]!, /^default\/web +172\.16\.1\.0 +no BGP session/)
  const { services } = nodeStatus({ ...dual, sessions: [session('10.2.2.254'), up] })
  assert.deepEqual(services, { count: 1, announced: 1, unannounced: [] })
})

test('a session that is down has the cause that the speaker has found, and without the speaker that of FRR', () => {
  const [first, ...others] = GUIDE.sessions
  const sessions = [{ ...DOWN, peer: first!.peer }, ...others]
  const notification = { isSent: false, code: '0602', reason: 'Cease' }
  const attempts = new Map([[placeKey(first!), attempt({ hasConnected: true, notification })]])
  const seen = { sessions, attempts, machine: machine({}) }
  const down = 'session down: dc1-router-primary (192.168.1.1): Active,'
  const settings = new Map([
    [placeKey(first!), { because: 'it rains', reason: 'Rain', remedy: 'wait' }],
  ])
  assert.deepEqual(wrong({ ...seen, memory: { settings } }), [`${down} it rains. To fix: wait`])
  assert.match(wrong({ ...seen, memory: { settings: new Map() } })[0]!, /no cause is known yet\./)
  assert.deepEqual(wrong(seen), [
    `${down} the session is shut down on the router. To fix: enable it on the router`,
  ])
})

test('FRR does not answer: the sessions of the plan are shown', () => {
  const observation = { ...GUIDE, sessions: [], bfd: [], silent: DEAD }
  const lines = drawn(observation, 80)
  assert.equal(lines[1], '! bgpd does not answer: the daemon is not running')
  assert.ok(lines.includes('Sessions: 0 of 4 up'), lines.join('\n'))
  assert.match(lines.join('\n'), /dc1-router-primary +192\.168\.1\.1 +Unknown +0 of 1 +unknown/)
})

test('a node without BGP has no sessions and needs no FRR', () => {
  const plan = planOf('layer2-elected')
  const lines = drawn({ ...GUIDE, sessions: [], bfd: [], silent: DEAD, speaker: { plan } }, 80)
  assert.equal(lines[0], 'Node n1  09:55:05 UTC  all is well')
  assert.ok(lines.includes('Sessions: 0 of 0 up'))
})

test('the speaker does not answer: sessions come from FRR and frr.conf', () => {
  const conf = {
    sessions: [{ vrf: 'default', peer: ROUTERS[0]!, name: 'dc1-router-primary', profile: 'p' }],
    drift: [],
  }
  const status = nodeStatus({ ...GUIDE, speaker: { silent: 'no answer within 3 s' }, conf })
  assert.deepEqual(status.wrong, ['the speaker does not answer: no answer within 3 s'])
  assert.deepEqual(
    status.sessions.map(({ name, isUp, wanted, bfd }) => [name, isUp, wanted, bfd?.status]),
    [['dc1-router-primary', true, undefined, 'up']],
  )
  assert.equal(status.services, undefined)
})

test('a machine without a speaker and without a neighbour is no node', () => {
  const machine = { ...GUIDE, sessions: [], bfd: [], silent: DEAD, speaker: { silent: 'refused' } }
  const neighbor = { vrf: 'default', peer: ROUTERS[0]!, name: 'r1' }
  for (const [change, expected] of [
    [{}, false],
    [{ conf: { unread: 'no such file' } }, false],
    [{ conf: { sessions: [neighbor], drift: [] } }, true],
    [{ sessions: GUIDE.sessions, conf: { unread: 'no such file' } }, true],
    [{ speaker: { plan: planOf('layer2-elected') } }, true],
  ] as const) {
    assert.equal(isNode({ ...machine, ...change }), expected, JSON.stringify(change))
  }
})

test('neither speaker nor frr.conf can be read: sessions come from FRR', () => {
  const speaker = { silent: 'no answer' }
  const { sessions } = nodeStatus({ ...GUIDE, speaker, conf: { unread: 'gone' } })
  assert.deepEqual(
    sessions.map(({ name }) => name),
    ROUTERS,
  )
})

for (const [what, change, expected] of [
  ['nothing', {}, /^$/],
  [
    'a prefix that was not sent',
    { sessions: ROUTERS.map((peer) => session(peer, { sent: { 4: 0, 6: 0 } })) },
    /^prefixes missing: dc1-router-primary \(192\.168\.1\.1\): FRR does not send all/,
  ],
  [
    'BFD that is down under a session that is up',
    { bfd: [] },
    /^BFD down: dc1-router-primary \(192\.168\.1\.1\): FRR does not report its BFD/,
  ],
  [
    'a running configuration that differs from frr.conf',
    { conf: { sessions: [], drift: [{ daemon: 'bgpd', missing: ['a'], extra: ['b', 'c'] }] } },
    /^bgpd does not run 1 line of frr\.conf and runs 2 lines that frr\.conf does not have$/,
  ],
  [
    'frr.conf that cannot be read',
    { conf: { unread: 'frr.conf cannot be read: gone' } },
    /^frr\.conf cannot be read: gone$/,
  ],
  [
    'a problem of an object',
    { speaker: { plan: planOf('bgp-password-secret-missing') } },
    /BGPPeer metallb-system\/\S+ spec\.passwordSecret/,
  ],
  [
    'a Service without an address',
    { speaker: { plan: planOf('address-pool-unknown') }, silent: new Map() },
    /Service \S+ is not announced: no address is allocated yet/,
  ],
] as const) {
  test(`reports: ${what}`, () =>
    assert.match(wrong(change as Partial<NodeObservation>).join('\n'), expected))
}

test('a Service without endpoints is listed, but no problem', () => {
  const status = nodeStatus({ ...GUIDE, speaker: { plan: planOf('endpoints-none') } })
  const [first] = status.services!.unannounced
  assert.equal(first?.because, 'noEndpoints')
  assert.ok(!status.wrong.some((one) => one.includes('is not announced')), status.wrong.join('\n'))
})

test('a Service that no advertisement selects is named in the first line, but no problem', () => {
  const speaker = { plan: planOf('advertisement-none') }
  const status = nodeStatus({ ...GUIDE, sessions: [session('10.2.2.254')], speaker })
  const lines = layoutStatus(status, 120).map((line) => paint(line, false))
  assert.match(lines[0]!, /UTC {2}default\/web is not announced from here$/)
  assert.match(lines.at(-1)!, /^default\/web +172\.16\.1\.0 +its pool has no BGPAdvertisement/)
})

for (const name of [
  'advertisement-not-here',
  'endpoints-local-elsewhere',
  'layer2-node-selectors',
]) {
  test(`a Service that only other nodes announce is not named: ${name}`, () => {
    const { services } = nodeStatus({ ...GUIDE, speaker: { plan: planOf(name) } })
    assert.ok(services!.announced < services!.count)
    assert.deepEqual(services!.unannounced, [])
  })
}

test('an address of another node is listed, but no problem', () => {
  const status = nodeStatus({ ...GUIDE, speaker: { plan: planOf('layer2-and-bgp') } })
  const lines = layoutStatus(status, 80).map((line) => paint(line, false))
  assert.ok(lines.includes('Layer 2: 1 answered from here'))
  assert.ok(lines.includes('192.0.2.2  this node     auto        default/two'), lines.join('\n'))
  assert.ok(lines.includes('192.0.2.1  n2 (elected)              default/one'), lines.join('\n'))
})

test('an address that another machine has is not answered from here', () => {
  const plan = planOf('layer2-and-bgp')
  const conflict = { node: 'n1', address: '192.0.2.2', interface: 'eth0', mac: '02:00:00:00:00:02' }
  const seen = (more: object) => {
    const conflicts = [{ ...conflict, ...more }]
    const status = nodeStatus({ ...GUIDE, speaker: { plan: { ...plan, conflicts } } })
    return { status, lines: layoutStatus(status, 100).map((line) => paint(line, false)) }
  }
  const { status, lines } = seen({ isSilent: true })
  assert.ok(lines.includes('Layer 2: 0 answered from here'), lines.join('\n'))
  assert.ok(lines.includes('192.0.2.2  another machine  eth0        default/two'), lines.join('\n'))
  assert.equal(status.wrong.filter((one) => one.includes('192.0.2.2')).length, 1)
  // The machine is in one VLAN of several.
  const partly = seen({ isSilent: true, answersOn: ['eth1', 'eth1.7'] })
  const rows = partly.lines.filter((line) => line.startsWith('192.0.2.2'))
  assert.deepEqual(rows, [
    '192.0.2.2  this node        eth1 eth1.7  default/two',
    '192.0.2.2  another machine  eth0         default/two',
  ])
  assert.equal(partly.status.services!.announced, status.services!.announced + 1)
  // This node defends the address.
  const defended = seen({})
  assert.ok(defended.lines.includes('Layer 2: 1 answered from here'))
  assert.equal(defended.status.services!.announced, status.services!.announced + 1)
})

test('an address that the elected node cannot answer for is one problem, and nobody answers', () => {
  const plan = planOf('layer2-elected')
  const fault = 'node "n1" is elected, but cannot answer for "fd00::1": eth0: it is down'
  const seen = (addresses: string[], l2: object) => {
    const services = [{ ...plan.services[0]!, key: 'a/b', addresses, l2 }] as typeof plan.services
    const statuses = addresses.length > 1 ? [{ service: 'a/b', interfaces: [] }] : []
    const status = nodeStatus({
      ...GUIDE,
      speaker: { plan: { ...plan, services, l2: { statuses } } },
    })
    const owners = status.layer2!.map(({ owner = 'nobody' }) => owner)
    return [owners, status.wrong.filter((line) => line.includes('eth0: it is down'))]
  }
  const unanswered = [{ address: 'fd00::1', why: 'eth0: it is down' }]
  const silent = { announce: false, because: 'noWorkingInterface', detail: 'eth0: it is down' }
  assert.deepEqual(seen(['fd00::1'], { ...silent, owner: 'n1', unanswered }), [['nobody'], [fault]])
  assert.deepEqual(seen(['fd00::1'], { ...silent, owner: 'n2' }), [
    ['nobody'],
    [
      'Service a/b is not announced: the elected node has no interface that can answer for it (eth0: it is down)',
    ],
  ])
  const half = { announce: true, interfaces: [], unanswered }
  assert.deepEqual(seen(['192.0.2.2', 'fd00::1'], half), [['n1', 'nobody'], [fault]])
})

test('a fault of this node and of another elected node is one cause', () => {
  const plan = planOf('layer2-elected')
  const l2 = { announce: false, because: 'noWorkingInterface', owner: 'n2', detail: 'eth0: down' }
  const services = [{ ...plan.services[0]!, key: 'a/there', l2 }] as typeof plan.services
  const text = ANNOUNCE_REASONS.noWorkingInterface
  const here = { service: 'a/here', addresses: [], reason: 'NoNode', text, remedy: 'wait' } as const
  const memory = { settings: new Map(), unreached: [here] }
  const status = nodeStatus({ ...GUIDE, memory, speaker: { plan: { ...plan, services } } })
  assert.deepEqual(
    status.wrong.filter((line) => line.includes(text)),
    [`Services a/here, a/there are not announced: ${text}. To fix: wait`],
  )
})

test('shows the first lines of a long difference', () => {
  const missing = Array.from({ length: 20 }, (_, at) => `line ${at}`)
  const conf = { sessions: [], drift: [{ daemon: 'bgpd' as const, missing, extra: [] }] }
  const lines = drawn({ ...GUIDE, conf }, 80)
  assert.ok(lines.includes('- line 0'))
  assert.equal(lines.at(-1), '… 13 lines more')
})

for (const [ms, expected] of [
  [-1, '0s'],
  [999, '0s'],
  [61_000, '1m1s'],
  [3_600_000, '1h0m'],
  [90_061_000, '1d1h'],
] as const) {
  test(`${ms} ms ago`, () => assert.equal(printAge(ms), expected))
}

test('a Service that no node announces is never well, and wrong unless it may be meant', () => {
  const web = { service: 'default/web', addresses: [], text: 'it rains', remedy: 'wait' }
  const seen = (reason: 'NoNode' | 'NoEndpoints') => ({
    memory: { settings: new Map(), unreached: [{ ...web, reason }] },
  })
  const sentence = 'Service default/web is not announced: it rains. To fix: wait'
  assert.deepEqual(wrong(seen('NoNode')), [sentence])
  assert.deepEqual(wrong(seen('NoEndpoints')), [])
  assert.deepEqual(drawn({ ...GUIDE, ...seen('NoEndpoints') }, 100).slice(0, 2), [
    'Node n1  09:55:05 UTC  no node announces default/web',
    `- ${sentence}`,
  ])
})
