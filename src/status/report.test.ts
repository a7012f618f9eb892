import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  BAD_POOL,
  controllerIn,
  crowdedWorld,
  NODE,
  speakerIn,
  WAITING,
  worldOf,
} from '../../test/support/monitoring/status-scenes.ts'
import { basicAuth, bgpAd, peer, pool, service, slice } from '../../test/support/objects/build.ts'
import { ANNOUNCE_REASONS } from '../reconciler/speaker/announce-reasons.ts'
import type { ProcessStatus } from '../report/process-status.ts'
import { remember, startMemory } from './memory.ts'
import { reportOf } from './report.ts'
import { parseReportQuery } from './report-list.ts'
import type { AnnouncedRow } from './status-report.ts'

const NOW = 1_000_000
const MOMENT = { now: NOW, revision: '1' }

const reportIn = (status: ProcessStatus, query = '') =>
  reportOf(
    remember(startMemory(0), status, NOW),
    MOMENT,
    parseReportQuery(new URLSearchParams(query)),
  )

const speaker = (status: ProcessStatus, query?: string) => {
  const { speaker: part } = reportIn(status, query)
  assert.ok(part, 'there is a speaker')
  return part
}

function rowOf(status: ProcessStatus, name: string): AnnouncedRow {
  const row = speaker(status).services.rows.find((one) => one.service === name)
  assert.ok(row, name)
  return row
}

test('sessions: state, BFD, and sent and wanted prefixes', () => {
  const { sessions, sessionsUp, addresses } = speaker({ speaker: speakerIn({ upAt: 5 }) })
  assert.deepEqual([sessionsUp, sessions.total, addresses], [3, 3, 11])
  assert.deepEqual(sessions.rows.at(-1), {
    name: 'tor-c',
    peer: '10.0.0.3',
    state: 'Established',
    isUp: true,
    since: 5,
    dropped: 0,
    sent: { 4: 7, 6: 2 },
    wanted: { 4: 7, 6: 2 },
    bfd: { profile: 'fast', status: 'up' },
    holdTime: { seconds: 30, configuredSeconds: 30, isOfNeighbor: false },
  })
})

test('a session that is down comes first, with since when and why', () => {
  const up = remember(startMemory(0), { speaker: speakerIn({ upAt: 5 }) }, 10)
  const down = { speaker: speakerIn({ upAt: 5, down: { 'tor-b': 'Hold Timer Expired' } }) }
  const report = reportOf(remember(up, down, 20), MOMENT, parseReportQuery(new URLSearchParams()))
  const [first] = report.speaker!.sessions.rows
  assert.deepEqual(
    [first!.name, first!.isUp, first!.since, first!.because, first!.sent, first!.wanted],
    ['tor-b', false, 20, 'Hold Timer Expired', { 4: 0, 6: 0 }, { 4: 7, 6: 0 }],
  )
})

test('peers without a session on this node are listed with the reason', () => {
  assert.deepEqual(speaker({ speaker: speakerIn() }).otherPeers.rows, [
    {
      name: 'tor-rack2',
      because: 'nodeNotSelected',
      sentence: 'its nodeSelectors leave this node out',
    },
  ])
})

const well = { speaker: speakerIn() }
const oneDown = { speaker: speakerIn({ down: { 'tor-b': '' } }) }
const allDown = { speaker: speakerIn({ down: { 'tor-a': '', 'tor-b': '', 'tor-c': '' } }) }
const noEndpoint = { speaker: speakerIn({ world: worldOf(WAITING) }) }
const OWN = [
  pool('own', ['203.0.113.0/24']),
  service('own', {}, { ips: ['203.0.113.1'], namespace: 'shop' }),
]
const noAdvertisement = { speaker: speakerIn({ world: worldOf(OWN) }) }

for (const [name, status, key, state] of [
  ['all peers are up', well, 'shop/web', 'announced'],
  ['a peer is down', oneDown, 'shop/web', 'degraded'],
  ['no peer is up', allDown, 'shop/web', 'fault'],
  ['all peers are down, but layer 2 works', allDown, 'office/wiki', 'announced'],
  ['another node answers', well, 'office/printer', 'elsewhere'],
  ['no endpoint here', well, 'shop/local-only', 'off'],
  ['no endpoint anywhere', noEndpoint, 'shop/reports', 'waiting'],
  ['no advertisement of its pool', noAdvertisement, 'shop/own', 'waiting'],
] as const) {
  test(`state of a Service: ${name}`, () => assert.equal(rowOf(status, key).state, state))
}

test('a Service whose address another machine has is not announced on layer 2', () => {
  const { plan, ...rest } = speakerIn({ down: { 'tor-a': '', 'tor-b': '', 'tor-c': '' } })
  const conflicts = [
    { node: NODE, address: '192.0.2.18', interface: 'eth1', mac: '', isSilent: true },
  ]
  const taken = { speaker: { ...rest, plan: { ...plan!, conflicts } } }
  const { state, layer2 } = rowOf(taken, 'office/wiki')
  const because = 'addressTaken'
  const sentence = ANNOUNCE_REASONS[because]
  assert.deepEqual([state, layer2], ['fault', { announced: false, because, sentence }])
  assert.equal(speaker(taken).addresses, speaker(allDown).addresses - 1)
})

test('BGP: pool, prefixes and peers, those that are down first', () => {
  const { addresses, pool, bgp, layer2 } = rowOf(oneDown, 'shop/web')
  assert.deepEqual([addresses, pool], [['198.51.100.10', '2001:db8:100::10'], 'public'])
  assert.deepEqual(bgp, {
    announced: true,
    prefixes: ['198.51.100.10/32', '2001:db8:100::10/128'],
    peers: [
      { name: 'tor-b', isUp: false },
      { name: 'tor-a', isUp: true },
      { name: 'tor-c', isUp: true },
    ],
    peersUp: 2,
    peersTotal: 3,
  })
  assert.equal(layer2?.announced, false)
})

test('BGP: the reason why no router has the routes', () => {
  const sentenceIn = (status: ProcessStatus) => {
    const { bgp } = rowOf(status, 'shop/web')
    return bgp.announced && bgp.sentence
  }
  assert.equal(sentenceIn(oneDown), undefined)
  assert.equal(sentenceIn(allDown), ANNOUNCE_REASONS.sessionsDown)
})

test('layer 2: the interfaces, or the other node that answers', () => {
  assert.deepEqual(rowOf(well, 'office/wiki').layer2, { announced: true, interfaces: ['eth1'] })
  assert.deepEqual(rowOf(well, 'office/printer').layer2, {
    announced: false,
    because: 'otherOwner',
    owner: 'node-b',
    sentence: 'another node is elected to answer for it',
  })
})

test('a route without a peer is a fault only on a node with sessions', () => {
  const lonely = bgpAd('nobody', { ipAddressPools: ['office'], peers: ['tor-rack2'] })
  const status = speakerIn({ world: worldOf([lonely]) })
  const row = rowOf({ speaker: status }, 'office/wiki')
  assert.deepEqual([row.state, !row.bgp.announced && row.bgp.because], ['degraded', 'noPeers'])
  const alone = { ...status, sessions: [] }
  assert.equal(rowOf({ speaker: alone }, 'office/wiki').state, 'announced')
})

test('counts Services by state and sorts them', () => {
  const { states, services } = speaker(oneDown)
  assert.deepEqual(
    [states.degraded, states.announced, states.elsewhere, states.off, states.fault],
    [7, 2, 1, 1, 0],
  )
  assert.deepEqual([services.rows[0]!.state, services.rows.at(-1)!.state], ['degraded', 'off'])
})

for (const [query, expected] of [
  ['wiki', ['office/wiki']],
  ['198.51.100.12', ['shop/search']],
  ['otherOwner', ['office/printer']],
  ['node-b', ['office/printer']],
  ['eth1', ['office/camera', 'office/wiki']],
  ['is:elsewhere', ['office/printer']],
  ['tor-c gateway', ['ingress/gateway']],
] as const) {
  test(`a search finds any text of a row: ${query}`, () => {
    const { rows } = speaker(well, new URLSearchParams({ q: query }).toString()).services
    assert.deepEqual(
      rows.map((row) => row.service),
      expected,
    )
  })
}

test('problems: object, field, message and time', () => {
  const { problems } = reportIn({ speaker: speakerIn({ world: worldOf(BAD_POOL) }) })
  const [first] = problems.rows
  assert.deepEqual(
    [problems.total, first!.kind, first!.name, first!.path, first!.since],
    [1, 'IPAddressPool', 'guests', 'spec.addresses[0]', NOW],
  )
  assert.match(first!.message, /invalid CIDR/)
})

test('a problem that both roles report appears once', () => {
  const world = worldOf(BAD_POOL)
  const status = { speaker: speakerIn({ world }), controller: controllerIn(world) }
  const report = reportIn(status)
  assert.deepEqual([report.problems.total, report.who], [1, `standalone of ${NODE}`])
})

test('troubles of the process are separate from problems of objects', () => {
  const silent = new Map([['bgpd', 'no such file']])
  const status = { speaker: speakerIn({ silent }), outage: 'connection refused' }
  assert.deepEqual(reportIn(status).troubles, [
    { source: 'frr', subject: "FRR's bgpd", text: 'does not answer: no such file', since: NOW },
    {
      source: 'apiServer',
      subject: 'The API server',
      since: NOW,
      text: 'does not answer, so Ferrule continues with the last known objects: connection refused',
    },
  ])
})

test('the controller reports usage of pools, and waiting Services first', () => {
  const wanting = service('asks', { loadBalancerIP: '203.0.113.9' }, { namespace: 'shop' })
  const { controller } = reportIn({ controller: controllerIn(worldOf([wanting])) })
  assert.deepEqual(controller!.pools.rows[1]!.namespaces.slice(0, 2), [
    { namespace: 'shop', services: 5 },
    { namespace: 'build', services: 1 },
  ])
  assert.partialDeepStrictEqual(controller!.pools.rows, [
    { name: 'office', services: 3, assigned: { 4: 3, 6: 0 }, capacity: { 4: 16, 6: 0 } },
    {
      name: 'public',
      services: 8,
      assigned: { 4: 8, 6: 2 },
      capacity: { 4: 256, 6: Number(2n ** 63n - 1n) },
    },
  ])
  const [first, second] = controller!.services.rows
  assert.deepEqual(
    [controller!.waiting, first!.service, first!.state, first!.because],
    [1, 'shop/asks', 'waiting', 'addressNotInPool'],
  )
  assert.deepEqual([second!.state, second!.pool], ['given', 'public'])
})

test('10,000 Services give 100 rows and less than 100 kB', () => {
  const report = reportIn({ speaker: speakerIn({ world: crowdedWorld(10_000) }) })
  const { services } = report.speaker!
  assert.deepEqual([services.total, services.rows.length], [10_000, 100])
  assert.ok(JSON.stringify(report).length < 100_000)
})

test('the report contains no password', () => {
  const secret = 'do-not-tell'
  const more = [
    basicAuth('login', secret),
    peer('tor-p', { peerAddress: '10.0.0.9', passwordSecret: { name: 'login' } }),
    peer('tor-q', { peerAddress: '10.0.0.8', password: secret }),
    service('web2', {}, { ips: ['198.51.100.99'] }),
    slice('web2', [{ nodeName: NODE, addresses: ['10.1.0.9'] }]),
  ]
  const world = worldOf(more)
  const text = JSON.stringify(
    reportIn({ speaker: speakerIn({ world }), controller: controllerIn(world) }),
  )
  assert.ok(text.includes('tor-p') && text.includes('tor-q'))
  assert.ok(!text.includes(secret))
})

test('the row of a problem has the version in force as a field, and not in its message', () => {
  const { plan, ...others } = speakerIn({ world: worldOf(BAD_POOL) })
  const words = { message: 'is wrong, and more words', fault: 'is wrong', isInForce: true } as const
  const problems = [{ ...plan!.problems[0]!, ...words }]
  const [row] = reportIn({ speaker: { ...others, plan: { ...plan!, problems } } }).problems.rows
  assert.deepEqual([row!.message, row!.inForce], ['is wrong', 'lastVersion'])
})
