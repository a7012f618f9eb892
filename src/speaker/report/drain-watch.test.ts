import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  bgpAd,
  type Given,
  l2Ad,
  node,
  PLAN_FLAGS,
  peer,
  pool,
  service,
  slice,
  world,
} from '../../../test/support/objects/build.ts'
import { address } from '../../net/address.ts'
import { planSpeaker } from '../../reconciler/speaker/plan.ts'
import type { SpeakerReports } from '../../report/verdict/evidence.ts'
import type { TapQuestion } from './arrival-tap.ts'
import { type DrainInput, DrainWatch } from './drain-watch.ts'

const DRAIN = { 'ferrule.dev/drain': '' }
const web = (name: string, ip: string, externalTrafficPolicy = 'Cluster') => [
  service(name, { externalTrafficPolicy }, { ips: [ip] }),
  slice(name, [{ nodeName: 'n1', addresses: ['10.1.0.1'] }]),
]
const BASE = [pool('p', ['192.0.2.0/24']), node('n1', DRAIN), ...web('web', '192.0.2.2')]
const BGP = [bgpAd('all'), peer('router')]
const HANDOVER = { durationMs: 60_000 }
const PASSING = { handover: HANDOVER }
const RING = { members: new Set(['n1', 'n2']), avoided: new Set(['n1']), isBesideMetallb: false }

const sessions = (...states: string[]) =>
  states.map((bgpStatus, at) => ({
    status: { node: `n${at + 1}`, bgpPeer: 'router', peer: '10.0.0.1', bgpStatus },
  }))
const UP = 'Established'

function watching(objects: Given[], ring: Partial<DrainInput['layer2']> = {}) {
  const given = { ...world([...BASE, ...objects]), ...PLAN_FLAGS, node: 'n1', hostname: 'n1' }
  const input = {
    plan: planSpeaker({ ...given, ...ring }),
    bgp: { isTaken: true },
    layer2: { isTaken: true, isBesideMetallb: false, ...ring },
    handover: undefined,
  }
  const facts = {
    now: 0,
    isSending: false,
    open: ['192.0.2.2', '192.0.2.3'] as string[] | Error,
    udp: [] as string[],
    /** `tcp ADDRESS` or `udp ADDRESS` */
    arriving: [] as string[],
    reports: { sessions: sessions(UP, UP), owners: [] } as Partial<SpeakerReports>,
    tapFailure: undefined as Error | undefined,
    taps: 0,
  }
  function openTap({ transport, addresses }: TapQuestion) {
    if (facts.tapFailure) throw facts.tapFailure
    facts.taps++
    return {
      take: () =>
        addresses.find(({ text }) => facts.arriving.includes(`${transport} ${text}`))?.text,
      [Symbol.dispose]: () => void facts.taps--,
    }
  }
  const watch = new DrainWatch(
    {
      now: () => facts.now,
      isSending: () => facts.isSending,
      loadTap: async () => openTap,
      readReports: async () => ({
        isLive: true,
        sessions: undefined,
        states: [],
        ...facts.reports,
      }),
      async countOpen(hasTcp, hasUdp = () => false) {
        if (facts.open instanceof Error) throw facts.open
        return (
          7 * facts.open.map(address).filter(hasTcp).length +
          facts.udp.map(address).filter(hasUdp).length
        )
      },
    },
    () => {},
  )
  async function at(second: number, more: Partial<DrainInput> = {}): Promise<string> {
    facts.now = second * 1000
    // One turn for the reports, and one for the count.
    for (let turn = 0; turn < 2; turn++) {
      watch.follow(given, { ...input, ...more })
      await new Promise(setImmediate)
    }
    const { condition, drain } = watch.follow(given, { ...input, ...more })!
    return `${condition.status} ${condition.reason}: ${drain.progress}`
  }
  const undrain = () => watch.follow({ ...given, nodes: world([node('n1')]).nodes }, input)
  return { at, facts, given, undrain }
}

test('a node is drained five seconds after FRR has sent its routes', async () => {
  const { at, facts } = watching([...BGP, node('n2')])
  assert.match(await at(0, { bgp: { isTaken: false } }), /^False Moving: FRR/)
  facts.isSending = true
  assert.match(await at(10), /^False Moving: FRR/)
  facts.isSending = false
  assert.match(await at(20), /^False Moving: routers/)
  assert.match(await at(24.9), /^False Moving: routers/)
  assert.match(await at(25), /^True Drained/)
})

for (const [why, objects, ring] of [
  ['all are drained', [...BGP, node('n2', DRAIN)]],
  [
    'the other one is excluded',
    [...BGP, node('n2', { 'node.kubernetes.io/exclude-from-external-load-balancers': '' })],
  ],
  [
    'the other one has no peer',
    [bgpAd('all'), peer('router', { nodeSelectors: [{ matchLabels: DRAIN }] }), node('n2')],
  ],
  [
    'the other one is dead',
    [...BGP, node('n2')],
    { members: new Set(['n1']), avoided: new Set(['n1']) },
  ],
  [
    'the other one is not Ready, and not avoided yet',
    [...BGP, node('n2', {}, { conditions: [{ type: 'Ready', status: 'False' }] })],
  ],
  [
    'all are drained on layer 2',
    [l2Ad('all'), node('n2', DRAIN)],
    { members: new Set(['n1', 'n2']), avoided: new Set(['n1', 'n2']) },
  ],
] as [string, Given[], object?][]) {
  test(`a node is the last one if ${why}`, async () => {
    const { at } = watching(objects, ring)
    await at(0)
    assert.equal(await at(5), 'True LastNode: no other node serves default/web')
  })
}

const BOTH_AVOIDED = { members: RING.members, avoided: RING.members, isBesideMetallb: false }

test('a drain waits for a node that has just booted', async () => {
  const { at } = watching([...BGP, node('n2')], BOTH_AVOIDED)
  await at(0)
  assert.match(await at(29), /^False Moving: another node has just booted/)
  const returned = { layer2: { isTaken: true, ...RING } }
  assert.match(await at(30, returned), /^False Moving: routers/)
  assert.match(await at(35, returned), /^True Drained/)
})

test('a node is the last one if the other one stays unhealthy for 35 seconds', async () => {
  const { at } = watching([...BGP, node('n2')], { ...BOTH_AVOIDED, unhealthy: new Set(['n2']) })
  await at(0)
  assert.match(await at(34.9), /^False Moving: another node/)
  assert.equal(await at(35), 'True LastNode: no other node serves default/web')
})

test('an unhealthy node delays no drain while a third one takes the traffic', async () => {
  const ring = { members: new Set(['n1', 'n2', 'n3']), avoided: new Set(['n1', 'n3']) }
  const { at } = watching([...BGP, node('n2'), node('n3')], ring)
  await at(0)
  assert.match(await at(5), /^True Drained/)
})

test('an unhealthy node leaves its Services to a drained one', async () => {
  const ring = { ...BOTH_AVOIDED, unhealthy: new Set(['n1']) }
  const { at, given } = watching([...BGP, node('n2', DRAIN)], ring)
  Object.assign(given, { knownCauses: new Map([['n1', [{ because: 'notReady' }]]]) })
  await at(0)
  assert.match(await at(5), /^True Drained/)
})

test('beside speakers of MetalLB a layer 2 address stays', async () => {
  const { at } = watching([l2Ad('all'), node('n2')], {
    members: RING.members,
    isBesideMetallb: true,
  })
  assert.match(await at(0), /^False MixedSpeakers/)
})

test('with the hand-over a drain waits for the connections that have moved', async () => {
  const { at, facts } = watching([...BGP, node('n2'), ...web('here', '192.0.2.3', 'Local')])
  await at(0)
  assert.match(await at(5, PASSING), /^False ConnectionsOpen: 7 connections/)
  facts.open = ['192.0.2.3']
  assert.equal(await at(8, PASSING), 'True LastNode: no other node serves default/here')
})

test('after the duration the condition has the number that will break, until they close', async () => {
  const { at, facts } = watching([
    bgpAd('all'),
    peer('router', { myASN: 1, peerASN: 2 }),
    node('n2'),
  ])
  await at(0)
  assert.match(await at(59, PASSING), /^False ConnectionsOpen/)
  assert.match(
    await at(60, PASSING),
    /^True ConnectionsRemain: 7 connections .* will break when it stops$/,
  )
  facts.open = []
  assert.match(await at(70, PASSING), /^True Drained/)
})

test('connections that cannot be counted are never zero', async () => {
  const { at, facts } = watching([...BGP, node('n2')])
  facts.open = new Error('IPVS')
  await at(0)
  assert.match(await at(5, PASSING), /^False ConnectionsOpen: .* cannot be counted: IPVS/)
  assert.match(await at(60, PASSING), /^True Unconfirmed: .* cannot be counted: IPVS/)
})

test('UDP flows count as open where the pool keeps them, and otherwise as new', async () => {
  const kept = [
    pool('kept', { addresses: ['198.51.100.0/24'], udpHandover: true }),
    ...web('quic', '198.51.100.1'),
  ]
  const { at, facts } = watching([...BGP, node('n2'), ...kept])
  Object.assign(facts, {
    open: [],
    udp: ['192.0.2.2', '198.51.100.1'],
    arriving: ['udp 198.51.100.1'],
  })
  await at(0, PASSING)
  assert.match(await at(5, PASSING), /^False ConnectionsOpen: 1 connection is/)
  facts.arriving = ['udp 192.0.2.2']
  assert.match(await at(6, PASSING), /^False NewConnections/)
})

test('a new connection ends the state Drained, also after the duration', async () => {
  const { at, facts, undrain } = watching([
    bgpAd('all'),
    peer('router', { myASN: 1, peerASN: 1 }),
    node('n2'),
  ])
  facts.open = []
  await at(0)
  assert.match(await at(5, PASSING), /^True Drained/)
  Object.assign(facts, { arriving: ['tcp 192.0.2.2'], open: ['192.0.2.2'] })
  assert.match(await at(100, PASSING), /^False NewConnections: .* 192.0.2.2 .*iBGP.*spine.*65535:0/)
  facts.arriving = []
  assert.match(await at(114, PASSING), /^False NewConnections/)
  assert.match(await at(115, PASSING), /^True ConnectionsRemain: 7 .*iBGP/)
  assert.deepEqual([facts.taps, undrain(), facts.taps], [2, undefined, 0])
})

test('a connection in the first seconds only delays the drain', async () => {
  const { at, facts } = watching([...BGP, node('n2')])
  await at(0)
  facts.arriving = ['tcp 192.0.2.2']
  await at(2)
  facts.arriving = []
  assert.match(await at(6.9), /^False Moving: routers/)
  assert.match(await at(7), /^True Drained/)
})

test('an address that a staying Service shares may get new connections', async () => {
  const { at, facts } = watching([...BGP, node('n2'), ...web('here', '192.0.2.2', 'Local')])
  facts.arriving = ['tcp 192.0.2.2']
  await at(0)
  assert.equal(await at(5), 'True LastNode: no other node serves default/here, default/web')
})

test('a speaker that cannot see new connections says so', async () => {
  const { at, facts } = watching([...BGP, node('n2')])
  facts.tapFailure = new Error('no NET_RAW')
  await at(0)
  assert.match(await at(5), /^True Unconfirmed: it is unknown whether new .*: no NET_RAW$/)
})

test('a node is not drained while the routers have a route only from it', async () => {
  const { at, facts } = watching([...BGP, node('n2')])
  facts.reports = { sessions: sessions(UP, 'Active'), owners: [] }
  await at(0)
  assert.match(await at(600), /^False NoOtherRoute: .*default\/web.*no BGP session.*To fix/)
  facts.reports = { sessions: sessions(UP, UP), owners: [] }
  assert.match(await at(630), /^False Moving: routers/)
  await at(631)
  assert.match(await at(636), /^True Drained/)
})

const claim = (node: string) => ({ owners: [{ service: 'default/web', node, receivedBy: [] }] })
for (const [what, objects, reports, expected] of [
  ['no node has a session', BGP, { sessions: sessions('Active', 'Active') }, /no BGP session/],
  [
    'the other speaker is not ready',
    BGP,
    { speakers: [{ node: 'n2', isReady: false }] },
    /not ready/,
  ],
  ['the sessions may not be read', BGP, { sessions: undefined }, /cannot list BGPSessionStates/],
  ['only this node claims an address on layer 2', [l2Ad('all')], claim('n1'), /no node answers/],
] as [string, Given[], Partial<SpeakerReports>, RegExp][]) {
  test(`a drain ends unconfirmed if ${what}`, async () => {
    const { at, facts } = watching([...objects, node('n2')], RING)
    Object.assign(facts.reports, reports)
    await at(0)
    assert.match(await at(19), /^False Moving: the other speakers/)
    assert.match(await at(20), /^True Unconfirmed/)
    assert.match(await at(20), expected)
  })
}

test('the claim of another node confirms a move on layer 2', async () => {
  const { at, facts } = watching([l2Ad('all'), node('n2')], RING)
  Object.assign(facts.reports, claim('n2'))
  await at(0)
  assert.match(await at(5), /^True Drained/)
})

test('among drained nodes the claim of the elected one counts', async () => {
  const ring = { ...BOTH_AVOIDED, unhealthy: new Set(['n1']) }
  const { at, facts } = watching([l2Ad('all'), node('n2', DRAIN)], ring)
  Object.assign(facts.reports, claim('n2'))
  await at(0)
  assert.match(await at(5), /^True Drained/)
})
