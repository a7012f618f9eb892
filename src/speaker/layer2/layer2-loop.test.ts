// Proves what the running speaker does on layer 2. speaker.test.ts covers BGP.
import assert from 'node:assert/strict'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import test, { mock } from 'node:test'
import { parse } from 'yaml'
import { eventually } from '../../../test/support/harness/eventually.ts'
import { temporaryFolder } from '../../../test/support/harness/folder.ts'
import {
  bgpAd,
  type Given,
  l2Ad,
  node,
  outOfService,
  peer,
  pool,
  service,
  slice,
  world,
} from '../../../test/support/objects/build.ts'
import { elect } from '../../../test/support/objects/hash-election.ts'
import {
  FakeMembers,
  FakeOwnership,
  startSpeaker,
} from '../../../test/support/processes/start-speaker.ts'
import { address } from '../../net/address.ts'
import { Elections } from '../../reconciler/speaker/election/elect.ts'
import { parseLanLinks } from '../../reconciler/speaker/election/node-lans.ts'

// The speaker under test runs on n1. The hash elects n2 for 192.0.2.1 and n1 for 192.0.2.2.
const BASE = [pool('p', ['192.0.2.0/24']), node('n1'), node('n2')]
const ALL = l2Ad('all')
const web = (name: string, ...ips: string[]): Given[] => [
  service(name, {}, { ips }),
  slice(name, [{ nodeName: 'n1', addresses: ['10.1.0.1'] }]),
]
const ELECTED_N2 = web('theirs', '192.0.2.1')
const ELECTED_N1 = web('ours', '192.0.2.2')
/** Skips hidden files: a status file is hidden until it is complete. */
const textsIn = (dir: string): string[] =>
  readdirSync(dir)
    .filter((file) => !file.startsWith('.'))
    .map((file) => readFileSync(`${dir}/${file}`, 'utf8'))
const given = (...more: Given[]) => world([...BASE, ...more])

test('this node answers for the addresses that it is elected for, and sends one event for each', async () => {
  using files = temporaryFolder()
  const { component, l2, newEvents, serviceLog } = startSpeaker(files.dir)
  await component.pass(given(ALL, ...ELECTED_N2, ...ELECTED_N1))
  assert.deepEqual(l2.answered, ['192.0.2.2'])
  await component.pass(given(ALL, ...ELECTED_N2, ...ELECTED_N1))
  assert.deepEqual(newEvents(), [
    'nodeAssigned ours: announcing from node "n1" with protocol "layer2"',
  ])
  await component.pass(given(ALL, ...ELECTED_N2))
  assert.deepEqual(l2.answered, [])
  assert.deepEqual(serviceLog(), [
    'serviceAnnounced default/ours layer2',
    'serviceWithdrawn default/ours layer2 serviceDeleted',
  ])
  await component.finish()
})

test('the gossip knows whether this node answers for an address', async () => {
  using files = temporaryFolder()
  const members = new FakeMembers('n1', 'n2')
  const { component } = startSpeaker(files.dir, { members })
  await component.pass(given(ALL, ...ELECTED_N2))
  assert.equal(members.isOwner, false)
  await component.pass(given(ALL, ...ELECTED_N2, ...ELECTED_N1))
  assert.equal(members.isOwner, true)
  await component.pass(given(ALL, ...ELECTED_N2))
  assert.equal(members.isOwner, false)
  await component.finish()
})

test('without an L2Advertisement layer 2 does not start, and no status is written', async () => {
  using files = temporaryFolder()
  const { component, l2 } = startSpeaker(files.dir)
  await component.pass(given(bgpAd('a'), peer('tor'), ...ELECTED_N1))
  await component.finish()
  assert.ok(!l2.isStarted)
  assert.ok(!existsSync(files.path('.status/ServiceL2Status')))
  assert.ok(!('l2' in component.plan()!))
})

test('when the last L2Advertisement is deleted, all answers and statuses end', async () => {
  using files = temporaryFolder()
  const dir = files.path('.status/ServiceL2Status/m')
  const { component, l2, serviceLog } = startSpeaker(files.dir)
  await component.pass(given(l2Ad('a', { interfaces: ['eth1', 'eth0'] }), ...ELECTED_N1))
  assert.deepEqual(l2.answered, ['192.0.2.2 on eth0 eth1'])
  const { metadata, status } = await eventually(() => {
    const [text, ...others] = textsIn(dir)
    assert.deepEqual(others, [])
    return parse(text!)
  })
  assert.match(metadata.name, /^l2-[0-9a-f]{12}$/)
  assert.deepEqual(status, {
    node: 'n1',
    serviceName: 'ours',
    serviceNamespace: 'default',
    interfaces: [{ name: 'eth0' }, { name: 'eth1' }],
  })
  await component.pass(given(...ELECTED_N1))
  await component.finish()
  assert.deepEqual(l2.answered, [])
  assert.deepEqual(readdirSync(dir), [])
  assert.match(serviceLog().at(-1)!, /^serviceWithdrawn default\/ours layer2/)
})

test('without gossip, this node probes for the addresses of a node that is out of service', async (t) => {
  using files = temporaryFolder()
  let now = 0
  t.mock.method(performance, 'now', () => now)
  const { component, l2 } = startSpeaker(files.dir)
  const apply = t.mock.method(l2, 'apply')
  await component.pass(given(ALL, ...ELECTED_N2))
  now = 60_000
  await component.pass(world([BASE[0]!, node('n1'), outOfService('n2'), ALL, ...ELECTED_N2]))
  assert.deepEqual(l2.answered, ['192.0.2.1'])
  assert.equal(apply.mock.calls.at(-1)!.arguments[0]![0]!.lastOwner, 'none')
  await component.finish()
  assert.match(textsIn(files.path('.status/ConfigurationState/m')).join(), /withoutGossip: true/)
})

test('a speaker that runs keeps its addresses, although its node is said to be out of service', async () => {
  using files = temporaryFolder()
  const { component, l2 } = startSpeaker(files.dir)
  await component.pass(world([BASE[0]!, outOfService('n1'), node('n2'), ALL, ...ELECTED_N1]))
  assert.deepEqual(l2.answered, ['192.0.2.2'])
  await component.finish()
})

test('this node takes over from a dead node, and gives back when that node returns', async () => {
  using files = temporaryFolder()
  const members = new FakeMembers('n1', 'n2')
  const { component, l2, serviceLog } = startSpeaker(files.dir, { members })
  const all = given(ALL, ...ELECTED_N2, ...ELECTED_N1)
  await component.pass(all)
  assert.deepEqual(l2.answered, ['192.0.2.2'])
  members.become('n1')
  await component.pass(all)
  assert.deepEqual(l2.answered, ['192.0.2.1', '192.0.2.2'])
  members.become('n1', 'n2')
  await component.pass(all)
  assert.deepEqual(l2.answered, ['192.0.2.2'])
  assert.equal(
    serviceLog().at(-1),
    'serviceWithdrawn default/theirs layer2 another node is elected to answer for it',
  )
  await component.finish()
})

for (const [what, alive, more, allNodesAlive, hasOtherCandidates] of [
  ['no gossip', undefined, [], true, false],
  ['all nodes are alive', ['n1', 'n2'], [], true, true],
  ['one node is dead', ['n1'], [], false, false],
  ['a node has just been added', ['n1', 'n2'], [node('n3')], false, true],
] as const) {
  test(`layer 2 learns whether all nodes are alive, and whether any would take over: ${what}`, async () => {
    using files = temporaryFolder()
    const { component, l2 } = startSpeaker(
      files.dir,
      alive ? { members: new FakeMembers(...alive) } : {},
    )
    await component.pass(given(ALL, ...ELECTED_N1, ...more))
    assert.deepEqual(l2.others, { allNodesAlive, hasOtherCandidates })
    await component.finish()
  })
}

test('without Node objects, layer 2 does not assume that all nodes are alive', async () => {
  using files = temporaryFolder()
  const { component, l2 } = startSpeaker(files.dir, { members: new FakeMembers('n1', 'n2') })
  await component.pass(world([pool('p', ['192.0.2.0/24']), ALL, ...ELECTED_N1]))
  assert.deepEqual(l2.others, { allNodesAlive: false, hasOtherCandidates: true })
  await component.finish()
})

const sticky = (holding: Readonly<Record<string, string>>) => ({
  mode: 'sticky' as const,
  holders: new Map(
    Object.entries(holding).map(([name, of]) => [`default/${name}`, new Map([[of, { since: 0 }]])]),
  ),
})

test('with sticky ownership, a node that returns leaves the addresses to their holders', async () => {
  using files = temporaryFolder()
  const members = new FakeMembers('n2')
  const ownership = new FakeOwnership()
  const { component, l2, serviceLog } = startSpeaker(files.dir, { members, ownership })
  const all = given(ALL, ...ELECTED_N2, ...ELECTED_N1)
  const held = sticky({ ours: 'n2', theirs: 'n2' })
  ownership.become(held)
  members.become('n1', 'n2')
  await component.pass(all)
  assert.deepEqual(l2.answered, [])
  const [first] = component.plan()!.services
  assert.deepEqual(first!.l2, {
    announce: false,
    because: 'otherHolder',
    pool: 'p',
    owner: 'n2',
  })
  members.become('n1')
  await component.pass(all)
  assert.deepEqual(l2.answered, ['192.0.2.1', '192.0.2.2'])
  members.become('n1', 'n2')
  ownership.become(sticky({ ours: 'n1', theirs: 'n1' }))
  await component.pass(all)
  assert.deepEqual(l2.answered, ['192.0.2.1', '192.0.2.2'])
  assert.deepEqual(serviceLog(), [
    'serviceAnnounced default/ours layer2',
    'serviceAnnounced default/theirs layer2',
  ])
  ownership.become('hash')
  await component.pass(all)
  assert.deepEqual(l2.answered, ['192.0.2.2'])
  await component.finish()
})

test('with sticky ownership, this node answers nothing before the holders are known', async () => {
  using files = temporaryFolder()
  const members = new FakeMembers('n1', 'n2')
  const ownership = new FakeOwnership()
  const { component, l2 } = startSpeaker(files.dir, { members, ownership })
  ownership.become('unknown')
  await component.pass(given(ALL, ...ELECTED_N1))
  assert.deepEqual(l2.answered, [])
  assert.partialDeepStrictEqual(component.plan()?.services[0]?.l2, { because: 'ownersUnknown' })
  ownership.become(sticky({}))
  await component.pass(given(ALL, ...ELECTED_N1))
  assert.deepEqual(l2.answered, ['192.0.2.2'])
  await component.finish()
})

test('this node gives up the address of a new holder at once, even while FRR blocks the pass', async () => {
  using files = temporaryFolder()
  const members = new FakeMembers('n1', 'n2')
  const ownership = new FakeOwnership()
  const { component, l2, frr } = startSpeaker(files.dir, { members, ownership })
  const release = Promise.withResolvers<void>()
  frr.stuck = release.promise
  const pass = component.pass(given(ALL, bgpAd('a'), peer('tor'), ...ELECTED_N1))
  await eventually(() => assert.deepEqual(l2.answered, ['192.0.2.2']))
  ownership.become(sticky({ ours: 'n2' }))
  await eventually(() => assert.deepEqual(l2.answered, []))
  release.resolve()
  await pass
  await component.finish()
})

test('when a link returns, the gossip contacts the other nodes at once', () => {
  using files = temporaryFolder()
  const members = new FakeMembers('n1')
  const { l2 } = startSpeaker(files.dir, { members })
  l2.emit('back')
  assert.equal(members.hurries, 1)
})

test('a node that others declared dead announces its addresses again', async () => {
  using files = temporaryFolder()
  const members = new FakeMembers('n1', 'n2')
  const { component, l2 } = startSpeaker(files.dir, { members })
  await component.pass(given(ALL, ...ELECTED_N2, ...ELECTED_N1))
  members.become('n1')
  members.become('n1', 'n2')
  assert.deepEqual(l2.repeated, [], 'other nodes that leave and return cause no announcement')
  members.emit('revived')
  assert.deepEqual(l2.repeated, ['192.0.2.2'])
  await component.finish()
})

test('the statuses of a dead node are deleted after its Services are taken over; those of a living node stay', async () => {
  using files = temporaryFolder()
  const dir = files.path('.status/ServiceL2Status/m')
  const members = new FakeMembers('n1', 'n2')
  const alive = startSpeaker(files.dir, { node: 'n2', members: new FakeMembers('n1', 'n2') })
  const nodes = () => {
    const texts = textsIn(dir)
    return texts.map((text) => [parse(text).status.node, parse(text).status.serviceName].join(' '))
  }
  const all = given(ALL, ...ELECTED_N2, ...ELECTED_N1)
  await alive.component.pass(all)
  await alive.component.finish()
  const { component } = startSpeaker(files.dir, { members })
  await component.pass(all)
  await eventually(() => assert.deepEqual(nodes().sort(), ['n1 ours', 'n2 theirs']))
  members.become('n1')
  await component.pass(all)
  await component.finish()
  assert.deepEqual(nodes().sort(), ['n1 ours', 'n1 theirs'])
})

test('layer 2 works while FRR cannot be reached', async () => {
  using files = temporaryFolder()
  const { component, l2, frr, newEvents } = startSpeaker(files.dir)
  frr.isAway = true
  await assert.rejects(
    component.pass(given(ALL, bgpAd('a'), peer('tor'), ...ELECTED_N1)),
    /^Error: no FRR$/,
  )
  assert.deepEqual(l2.answered, ['192.0.2.2'])
  assert.deepEqual(newEvents(), [
    'nodeAssigned ours: announcing from node "n1" with protocol "layer2"',
  ])
  await component.finish()
})

test('BGP works while layer 2 cannot start, and the next pass starts layer 2', async () => {
  using files = temporaryFolder()
  const { component, l2, texts, newEvents } = startSpeaker(files.dir)
  const both = given(ALL, bgpAd('a'), peer('tor'), ...ELECTED_N1)
  l2.isAway = true
  await assert.rejects(component.pass(both), /no packet sockets/)
  assert.match(texts[0]!, /network 192\.0\.2\.2\/32/)
  assert.deepEqual(newEvents(), [
    'nodeAssigned ours: announcing from node "n1" with protocol "bgp"',
  ])
  l2.isAway = false
  await component.pass(both)
  assert.deepEqual(l2.answered, ['192.0.2.2'])
  assert.deepEqual(newEvents(), [
    'nodeAssigned ours: announcing from node "n1" with protocol "layer2"',
  ])
  await component.finish()
})

test('a speaker joins the election after its first pass, and not while layer 2 cannot start', async () => {
  using files = temporaryFolder()
  const members = new FakeMembers('n1', 'n2')
  const { component, l2 } = startSpeaker(files.dir, { members })
  l2.emit('change')
  assert.equal(members.candidacy, undefined)
  l2.isAway = true
  await assert.rejects(component.pass(given(ALL, ...ELECTED_N2)), /no packet sockets/)
  assert.equal(members.candidacy, undefined)
  l2.isAway = false
  await component.pass(given(ALL, l2Ad('b', { interfaces: ['eth1'] }), ...ELECTED_N2))
  assert.deepEqual(members.candidacy, { unable: new Set(['eth1/4']), lans: '', isMute: false })
  l2.names = ['eth0', 'eth1']
  l2.emit('change')
  assert.deepEqual(members.candidacy, { unable: new Set(), lans: '', isMute: false })
  l2.isAway = true
  await assert.rejects(component.pass(given(ALL, ...ELECTED_N2)), /no packet sockets/)
  assert.equal(members.candidacy, undefined)
  await component.finish()
})

test('this node takes over the addresses of a dead node at once, even while FRR blocks the pass', async () => {
  using files = temporaryFolder()
  const members = new FakeMembers('n1', 'n2')
  const { component, l2, frr } = startSpeaker(files.dir, { members })
  const release = Promise.withResolvers<void>()
  frr.stuck = release.promise
  const pass = component.pass(given(ALL, bgpAd('a'), peer('tor'), ...ELECTED_N2))
  await eventually(() => assert.ok(l2.isStarted))
  assert.deepEqual(l2.answered, [])
  members.become('n1')
  await eventually(() => assert.deepEqual(l2.answered, ['192.0.2.1']))
  release.resolve()
  await pass
  assert.deepEqual(l2.answered, ['192.0.2.1'])
  await component.finish()
})

test('an address whose interfaces this node lacks is not answered, and causes one event', async () => {
  using files = temporaryFolder()
  const { component, l2, newEvents, serviceLog } = startSpeaker(files.dir)
  const bound = given(l2Ad('a', { interfaces: ['eth1'] }), ...ELECTED_N1)
  await component.pass(bound)
  await component.pass(bound)
  assert.deepEqual(l2.answered, [])
  assert.deepEqual(newEvents(), [
    'announceFailed ours: the interfaces specified by LB IP "192.0.2.2" doesn\'t exist in assigned node "n1" with protocol "layer2"',
  ])
  l2.names = ['eth0', 'eth1']
  await component.pass(bound)
  assert.deepEqual(l2.answered, ['192.0.2.2 on eth1'])
  assert.deepEqual(newEvents(), [
    'nodeAssigned ours: announcing from node "n1" with protocol "layer2"',
  ])
  l2.names = ['eth0']
  await component.pass(bound)
  assert.deepEqual(l2.answered, [])
  assert.deepEqual(serviceLog(), [
    'announceFailed default/ours layer2',
    'serviceAnnounced default/ours layer2',
    'serviceWithdrawn default/ours layer2 this node has none of the interfaces that the advertisement names',
    'announceFailed default/ours layer2',
  ])
  await component.finish()
})

test('a new interface is used although no object changes', async () => {
  using files = temporaryFolder()
  const { component, l2 } = startSpeaker(files.dir)
  await component.pass(given(l2Ad('a', { interfaces: ['eth1'] }), ...ELECTED_N1))
  l2.names = ['eth0', 'eth1']
  l2.emit('change')
  await eventually(() => assert.deepEqual(l2.answered, ['192.0.2.2 on eth1']))
  await component.finish()
})

test('while FRR hangs, layer 2 answers for a new Service and reports it', async () => {
  using files = temporaryFolder()
  const { component, l2, frr, newEvents } = startSpeaker(files.dir)
  const both = [ALL, bgpAd('a'), peer('tor')]
  await component.pass(given(...both))
  const release = Promise.withResolvers<void>()
  frr.stuck = release.promise
  component.follow(given(...both, ...ELECTED_N2))
  await eventually(() => assert.equal(frr.waiting, 1))
  component.follow(given(...both, ...ELECTED_N2, ...ELECTED_N1))
  await eventually(() => assert.equal(textsIn(files.path('.status/ServiceL2Status/m')).length, 1))
  assert.deepEqual(l2.answered, ['192.0.2.2'])
  assert.deepEqual(newEvents(), [
    'nodeAssigned ours: announcing from node "n1" with protocol "layer2"',
  ])
  const bgp = () => component.plan()!.services.map(({ bgp }) => bgp.announce || bgp.because)
  assert.deepEqual(bgp(), ['waitingForFrr', 'waitingForFrr'])
  release.resolve()
  await eventually(() => assert.deepEqual(bgp(), [true, true]))
  await component.finish()
})

test('while layer 2 hangs, BGP announces a new Service and reports it', async () => {
  using files = temporaryFolder()
  const { component, l2, texts, serviceLog } = startSpeaker(files.dir)
  const release = Promise.withResolvers<void>()
  l2.start = () => release.promise
  component.follow(given(ALL, bgpAd('a'), peer('tor'), ...ELECTED_N1))
  await eventually(() => assert.deepEqual(serviceLog(), ['serviceAnnounced default/ours bgp']))
  assert.match(texts[0]!, /network 192\.0\.2\.2\/32/)
  release.resolve()
  await component.finish()
})

const conflict = (address: string) => ({
  address,
  interface: 'eth0',
  mac: '02:00:00:00:00:09',
  at: 1,
})

test('an address conflict with another machine causes one event, until it ends', async () => {
  using files = temporaryFolder()
  const { component, l2, newEvents } = startSpeaker(files.dir)
  const all = given(ALL, ...ELECTED_N2, ...ELECTED_N1)
  await component.pass(all)
  newEvents()
  // 192.0.2.1 is no conflict: the elected node answers for it.
  l2.openConflicts = [conflict('192.0.2.2'), conflict('192.0.2.1')]
  l2.emit('conflict')
  await component.pass(all)
  const sentence =
    'addressConflict ours: another machine (02:00:00:00:00:09) answers for "192.0.2.2" on interface "eth0" of node "n1" with protocol "layer2"'
  assert.deepEqual(newEvents(), [sentence])
  assert.deepEqual(
    component.plan()?.problems.map(({ code, name }) => [code, name]),
    [['address-conflict', 'ours']],
  )
  l2.openConflicts = [{ ...conflict('192.0.2.2'), at: 2 }]
  l2.emit('conflict')
  await component.pass(all)
  assert.deepEqual(newEvents(), [])
  l2.openConflicts = []
  l2.emit('conflict')
  await component.pass(all)
  l2.openConflicts = [conflict('192.0.2.2')]
  l2.emit('conflict')
  await component.pass(all)
  assert.deepEqual(newEvents(), [sentence])
  await component.finish()
})

test('the metrics include the counters of layer 2', async () => {
  using files = temporaryFolder()
  const { component, l2, metrics } = startSpeaker(files.dir)
  await component.pass(given(ALL, bgpAd('a'), ...ELECTED_N1))
  const of = { address: '192.0.2.2', requests: 7, responses: 6, gratuitous: 10, conflicts: 1 }
  l2.counted = [of]
  for (let asked = 0; asked < 2; asked++) {
    const lines = (await metrics.text()).split('\n')
    for (const line of [
      'metallb_layer2_requests_received{ip="192.0.2.2"} 7',
      'metallb_layer2_responses_sent{ip="192.0.2.2"} 6',
      'metallb_layer2_gratuitous_sent{ip="192.0.2.2"} 10',
      'ferrule_layer2_conflicts_total{ip="192.0.2.2"} 1',
      'metallb_speaker_announced{service="default/ours",protocol="bgp",node="n1",ip="192.0.2.2"} 1',
      'metallb_speaker_announced{service="default/ours",protocol="layer2",node="n1",ip="192.0.2.2"} 1',
    ]) {
      assert.ok(lines.includes(line), `${line} in\n${lines.join('\n')}`)
    }
  }
  await component.finish()
})

test('an elected node that cannot answer says so once, and the responder stays ready', async () => {
  using files = temporaryFolder()
  const { component, l2, newEvents, metrics } = startSpeaker(files.dir)
  l2.faults = { eth0: { arp: false, ndp: false, why: 'it is a port of bond bond0' } }
  const named = l2Ad('a', { interfaces: ['eth0'] })
  await component.pass(given(named, ...ELECTED_N1))
  await component.pass(given(named, ...ELECTED_N1, ...ELECTED_N2))
  const sentence =
    'node "n1" is elected, but cannot answer for "192.0.2.2": eth0: it is a port of bond bond0'
  assert.deepEqual(newEvents(), [`announceFailed ours: ${sentence}`])
  const facts = () => {
    const { problems, l2: plan } = component.plan()!
    return [problems.map(({ message }) => message), plan!.statuses.length, l2.answered]
  }
  assert.deepEqual(facts(), [[sentence], 0, ['192.0.2.2 on eth0']])
  const text = await metrics.text()
  assert.match(
    text,
    /^ferrule_speaker_services\{protocol="layer2",decision="noWorkingInterface"\} [1-9]/m,
  )
  assert.doesNotMatch(text, /^metallb_speaker_announced\{/m)
  l2.faults = {}
  l2.emit('change')
  await component.pass(given(named, ...ELECTED_N1))
  assert.deepEqual(facts(), [[], 1, ['192.0.2.2 on eth0']])
  assert.match(newEvents().join(), /^nodeAssigned ours/)
  await component.finish()
})

test('responder and fast gossip wait for a Service that an advertisement selects', async () => {
  using files = temporaryFolder()
  const members = new FakeMembers('n1', 'n2')
  const { component, l2 } = startSpeaker(files.dir, { members })
  const starts = mock.method(l2, 'start')
  const forOthers = l2Ad('others', { serviceSelectors: [{ matchLabels: { no: 'service' } }] })
  const UNUSED = { unable: new Set(), lans: '', isMute: false, isLayer2Unused: true }
  for (const objects of [ELECTED_N1, [ALL], [ALL, ...web('pending')], [forOthers, ...ELECTED_N1]]) {
    await component.pass(given(...objects))
    assert.deepEqual([members.candidacy, starts.mock.callCount()], [UNUSED, 0])
  }
  await component.pass(given(ALL, ...ELECTED_N2))
  assert.deepEqual(
    [members.candidacy?.isLayer2Unused, starts.mock.callCount() > 0],
    [undefined, true],
  )
  await component.pass(given(ALL))
  assert.equal(members.candidacy?.isLayer2Unused, true)
})

test('the first election waits until the other speakers have told their LANs', async (t) => {
  using files = temporaryFolder()
  const members = new FakeMembers('n1', 'n2')
  const { component, l2 } = startSpeaker(files.dir, { members })
  const inLan = parseLanLinks('0|192.0.2.0/24')
  await component.pass(given(ALL))
  t.mock.method(performance, 'now', () => 0)
  const passing = component.pass(given(ALL, ...ELECTED_N1))
  await eventually(() => assert.equal(members.candidacy?.isLayer2Unused, undefined))
  assert.deepEqual(l2.answered, [])
  const lans = new Map([
    ['n1', parseLanLinks('0|198.51.100.0/24')],
    ['n2', inLan],
  ])
  members.told = { lans }
  await passing
  assert.deepEqual(l2.answered, [])
  assert.partialDeepStrictEqual(component.plan()!.services[0]!.l2, { owner: 'n2' })
})

const MANY_NODES = Array.from({ length: 400 }, (_, at) => `n${at}`)
const MANY_IPS = Array.from({ length: 250 }, (_, at) => `192.0.2.${at}`)
const LARGE = world([
  pool('p', ['192.0.2.0/24']),
  ALL,
  ...MANY_NODES.map((name) => node(name)),
  ...MANY_IPS.flatMap((ip, at) => web(`web-${at}`, ip)),
])

test('during a long election the node answers and takes over, and reports wait for the owners', async () => {
  using files = temporaryFolder()
  const [dead, own] = elect(MANY_NODES, address(MANY_IPS.at(-1)!))
  const members = new FakeMembers(...MANY_NODES)
  const { component, l2 } = startSpeaker(files.dir, { members, node: own! })
  const living = MANY_NODES.filter((name) => name !== dead)
  const elections = new Elections()
  const ownersAmong = (nodes: readonly string[]) =>
    MANY_IPS.map((ip) => elections.winner(nodes, address(ip)))
  const [before, after] = [ownersAmong(MANY_NODES), ownersAmong(living)]

  const applied: { readonly answered: readonly string[]; readonly isReported: boolean }[] = []
  const apply = l2.apply.bind(l2)
  l2.apply = async (...input) => {
    await apply(...input)
    applied.push({ answered: l2.answered, isReported: component.plan()?.l2 !== undefined })
    if (applied.length === 1) members.become(...living)
  }
  component.follow(LARGE)
  await eventually(() => assert.ok(component.plan()?.l2))
  // Two drafts, and the plan.
  const expected = [before, after, after].map((owners) => ({
    answered: MANY_IPS.filter((_, at) => owners[at] === own),
    isReported: false,
  }))
  assert.deepEqual(applied, expected)
  for (const { addresses, l2: decision } of component.plan()!.services) {
    const owner = decision!.announce ? own : decision!.owner
    assert.equal(owner, after[MANY_IPS.indexOf(addresses[0]!)])
  }
  await component.finish()
})

test('a long election has a state also when layer 2 cannot start', async () => {
  using files = temporaryFolder()
  const members = new FakeMembers(...MANY_NODES)
  const { component, l2 } = startSpeaker(files.dir, { members })
  l2.isAway = true
  await assert.rejects(component.pass(LARGE), /no packet sockets/)
  assert.ok(component.plan()?.l2)
  assert.equal(members.candidacy, undefined)
  await component.finish()
})
