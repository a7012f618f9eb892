// From the reports of speakers to the whole verdict on an address: its state, its nodes, its cause, and the detail of the cause.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  bgpAd,
  type Given,
  l2Ad,
  node,
  peer,
  pool,
  service,
  slice,
  world,
} from '../../../test/support/objects/build.ts'
import type { BgpSessionStateStatus } from '../../api/status-kinds.ts'
import { problemAt, STOPS_ROLLOUT } from '../../config/problem.ts'
import { planController } from '../../reconciler/controller/plan.ts'
import type { StateReport } from '../reported-states.ts'
import { evidenceIn, type SpeakerReports } from './evidence.ts'
import { FINDINGS, OBJECT_CAUSES, TAKEN_CAUSES, type VerdictCause } from './findings.ts'
import { findHeirGap } from './heirs.ts'
import { nodeFactsIn } from './node-facts.ts'
import { unreachedAmong, unreachedHeadline, unreachedLines } from './unreached.ts'
import { decideVerdicts } from './verdicts.ts'

const [KEY, V4, V6] = ['default/web', '192.0.2.1', '2001:db8::1']
const LOST = { conditions: [{ type: 'Ready', status: 'Unknown' }] }
const NAMES = ['n1', 'n2', 'n3']
const POOL = pool('a', ['192.0.2.0/24', '2001:db8::/120', 'fe80::/120'])
const web = (spec = {}, ...ips: string[]) => service('web', spec, { ips: ips[0] ? ips : [V4] })
const [WEB, LOCAL] = [web(), web({ externalTrafficPolicy: 'Local' })]
const DUAL = web({ clusterIPs: ['10.96.0.1', 'fd00::1'] }, V4, V6)
const podOn = (nodeName: string, name = 'web', more = {}) =>
  slice(name, [{ nodeName, addresses: ['10.1.0.1'], ...more }])
const on = (name: string) => ({
  nodeSelectors: [{ matchLabels: { 'kubernetes.io/hostname': name } }],
})
const NODES = NAMES.map((name) => node(name))
const BASE = [POOL, ...NODES, podOn('n2')]
const [R1, BOTH_FAMILIES] = [peer('r1'), peer('r1', { dualStackAddressFamily: true })]
const [BGP, LAYER2] = [
  [...BASE, R1, bgpAd('all')],
  [...BASE, l2Ad('all')],
]

const pod = (name: string, isReady = true, isRunning = isReady) => ({
  node: name,
  isReady,
  isRunning,
})
const session = (name: string, more: BgpSessionStateStatus = {}) => ({
  status: { node: name, peer: '10.0.0.1', bgpStatus: 'Established', ...more },
})
const claim = (name: string, ...receivedBy: string[]) => ({ service: KEY, node: name, receivedBy })
const state = (name: string, status: StateReport['status'] = {}) => ({
  metadata: { name: `speaker-${name}` },
  status,
})
const taken = (more = {}) => ({
  address: V4,
  interface: 'eth0',
  mac: '02:00:00:00:00:01',
  isSilent: true,
  ...more,
})
const silent = (...conflicts: ReturnType<typeof taken>[]) => ({
  states: [state('n2', { conflicts })],
})
const unanswered = (reason: 'noInterface' | 'noWorkingInterface') => ({
  unanswered: [{ reason, detail: 'why', addresses: [V4] }],
})
const errorOf = (code: string) =>
  problemAt({ kind: 'BGPPeer', namespace: 'm', name: 'r1' }, '', code, '')
const NO_GOSSIP = [state('n1', { withoutGossip: true }), state('n2')]

type Reports = Partial<SpeakerReports>

const reportsOf = (reports: Reports): SpeakerReports => ({
  isLive: true,
  sessions: [],
  states: [],
  speakers: NAMES.map((name) => pod(name)),
  owners: [],
  routes: [],
  ...reports,
})

function verdictsOf(given: readonly Given[], reports: Reports) {
  const objects = { ...world(given), ignoreExcludeLb: false }
  const decisions = () => planController(objects).decisions
  return decideVerdicts({ ...objects, decisions }, evidenceIn(reportsOf(reports), objects))
}

const NAME_OF_CAUSE = new Map<VerdictCause | undefined, string>([
  ...Object.entries(FINDINGS).map(([name, { cause }]) => [cause, name] as const),
  ...Object.entries({ ...OBJECT_CAUSES, ...TAKEN_CAUSES }).map(
    ([name, cause]) => [cause, name] as const,
  ),
  [undefined, ''],
])

const sharer = (name: string, port: number, nodeName: string) => [
  service(
    name,
    { externalTrafficPolicy: 'Local', ports: [port] },
    { ips: [V4], annotations: { 'metallb.io/allow-shared-ip': 'k' } },
  ),
  podOn(nodeName, name),
]
const SHARERS = [
  pool('a', { addresses: ['192.0.2.0/24'], localSharing: true }),
  ...NODES,
  ...sharer('a', 1, 'n1'),
  ...sharer('web', 2, 'n2'),
]

/** For each address: its state, its nodes, the name of its cause in findings.ts, and its detail. */
const ROWS: [string, Given[], Reports, string][] = [
  [
    'its Pod is not ready',
    [
      POOL,
      ...NODES,
      R1,
      bgpAd('all'),
      WEB,
      podOn('n2', 'web', { conditions: { ready: false } }),
      slice('web', []),
    ],
    {},
    'notAnnounced podsNotReady',
  ],
  [
    'its slice is empty',
    [POOL, ...NODES, R1, bgpAd('all'), WEB, slice('web', [])],
    {},
    'notAnnounced noPods',
  ],
  [
    'its Pod is on a node without the BGPAdvertisement',
    [...BASE, R1, bgpAd('all', on('n1')), LOCAL],
    {},
    'notAnnounced podsElsewhere',
  ],
  [
    'its Pod is on a node without the L2Advertisement',
    [...BASE, l2Ad('all', on('n1')), LOCAL],
    {},
    'notAnnounced podsElsewhere',
  ],
  [
    'its Pod is on a node without the peer',
    [...BASE, peer('r1', on('n1')), bgpAd('all'), LOCAL],
    {},
    'notAnnounced podsElsewhere',
  ],
  [
    'no node has a peer, wherever its Pod is',
    [...BASE, bgpAd('all', on('n1')), LOCAL],
    {},
    'notAnnounced noPeer',
  ],
  [
    'its address is link-local',
    [...BASE, BOTH_FAMILIES, bgpAd('all'), web({ clusterIPs: ['fd00::1'] }, 'fe80::1')],
    {},
    'notAnnounced linkLocal',
  ],
  [
    'it shares, and its advertisement selects Services',
    [...BASE, l2Ad('all', { serviceSelectors: [{}] }), ...sharer('web', 1, 'n2')],
    {},
    'notAnnounced sharedWithSelector',
  ],
  [
    'the other Service of its address has another node',
    [...SHARERS, l2Ad('all')],
    {},
    'notAnnounced sharersElsewhere (served: default/a on node n1)',
  ],
  [
    'the same over BGP',
    [...SHARERS, R1, bgpAd('all')],
    {},
    'notAnnounced sharersElsewhere (served: default/a on node n1)',
  ],
  [
    'one of its addresses has left the pool',
    [pool('a', ['192.0.2.0/24']), ...NODES, podOn('n2'), l2Ad('all'), DUAL],
    { owners: [claim('n1')] },
    'announced n1, notAnnounced leftPool',
  ],
  [
    'its only address has left the pool',
    [...LAYER2, web({}, '10.9.0.1')],
    {},
    'notAnnounced noAddressYet',
  ],
  [
    'a speaker still answers for that address',
    [...LAYER2, web({}, '10.9.0.1')],
    { owners: [claim('n1')] },
    'announced n1',
  ],
  [
    'two nodes have confirmed the route',
    [...BGP, WEB],
    { routes: [claim('n3', 'r1'), claim('n1', 'r1')] },
    'announced n1 n3',
  ],
  [
    'one node has confirmed it, and one writes no statuses',
    [...BGP, WEB],
    {
      routes: [claim('n3', 'r1')],
      sessions: [session('n1'), session('n3')],
      states: [state('n1', { omitsServiceBGPStatuses: true })],
    },
    'announced n1 n3',
  ],
  [
    'the only claim is of a node whose session is down',
    [...BASE, R1, bgpAd('all', on('n9')), WEB],
    { routes: [claim('n1', 'r1')], sessions: [session('n1', { bgpStatus: 'Idle' })] },
    'notAnnounced notSelected',
  ],
  [
    'a claim names only a peer of the other family',
    [...BGP, DUAL],
    { routes: [claim('n1', 'r1')] },
    'announced n1, notAnnounced noPeer',
  ],
  [
    'a claim names a peer that is deleted',
    [...BASE, WEB],
    { routes: [claim('n1', 'gone')] },
    'announced n1',
  ],
  [
    'the claim does not name the peer yet',
    [...BGP, LOCAL],
    { routes: [{ ...claim('n2'), peers: ['r1'] }], sessions: [session('n2')] },
    'unknown unconfirmed',
  ],
  [
    'a released speaker lacks prefixes',
    [...BGP, LOCAL],
    { sessions: [session('n2', { reason: 'PrefixesMissing' })] },
    'unknown routesPartlySent',
  ],
  [
    'a released speaker has a session with both families',
    [...BASE, BOTH_FAMILIES, bgpAd('all'), DUAL],
    { routes: undefined, speakers: [pod('n1')], sessions: [session('n1')] },
    'announced n1, announced n1',
  ],
  [
    'a released speaker has a session in a VRF',
    [...BASE, peer('r1', { vrf: 'red' }), bgpAd('all'), LOCAL],
    { sessions: [session('n2', { vrf: 'red', bgpStatus: 'Idle' })] },
    'notAnnounced sessionsDown',
  ],
  [
    'the speakers run, and are not ready',
    [...BGP, WEB],
    { speakers: [pod('n2', false, true), pod('n1', false, true)] },
    'unknown speakerNotReady (nodes n1, n2)',
  ],
  [
    'a ready speaker is beside a Pod that has ended',
    [...LAYER2, WEB],
    { owners: [claim('n2')], speakers: [pod('n2', false), pod('n2')] },
    'announced n2',
  ],
  [
    'an unready speaker is beside a Pod that has ended',
    [...LAYER2, WEB],
    { owners: [claim('n2')], speakers: [pod('n2', false), pod('n2', false, true)] },
    'unknown speakerNotReady (node n2)',
  ],
  [
    'an unready speaker reports an error',
    [...LAYER2, WEB],
    {
      owners: [claim('n2')],
      speakers: [pod('n2', false, true)],
      states: [state('n2', { errors: [errorOf('invalid')] })],
    },
    'unknown speakerNotReady (node n2)',
  ],
  [
    'it also stops a rollout',
    [...LAYER2, WEB],
    {
      owners: [claim('n2')],
      speakers: [pod('n2', false, true)],
      states: [state('n2', { errors: [errorOf('invalid'), errorOf(STOPS_ROLLOUT)] })],
    },
    'announced n2',
  ],
  [
    'a node without a speaker has left a session that was up',
    [...BGP, LOCAL],
    { routes: [claim('n2', 'r1')], speakers: [pod('n1')], sessions: [session('n2')] },
    'notAnnounced noSpeaker (node n2)',
  ],
  ['two nodes answer', [...LAYER2, WEB], { owners: [claim('n3'), claim('n1')] }, 'announced n1 n3'],
  [
    'the elected node has no named interface',
    [...LAYER2, WEB],
    { states: [state('n2', unanswered('noInterface'))] },
    'notAnnounced noInterface (node n2)',
  ],
  [
    'one node cannot answer, and another one does',
    [...LAYER2, WEB],
    { owners: [claim('n1')], states: [state('n2', unanswered('noWorkingInterface'))] },
    'announced n1',
  ],
  [
    'its address is that of a node, and only BGP announces it',
    [
      POOL,
      podOn('n1'),
      R1,
      bgpAd('all'),
      WEB,
      node('n1', {}, { addresses: [{ type: 'InternalIP', address: V4 }] }),
    ],
    {},
    'unknown unconfirmed',
  ],
  [
    'its address is that of a node, and no speaker is known',
    [
      POOL,
      podOn('n1'),
      l2Ad('all'),
      WEB,
      node('n1', {}, { addresses: [{ type: 'InternalIP', address: V4 }] }),
    ],
    { speakers: [] },
    'notAnnounced noSpeaker (node n1)',
  ],
  [
    'another machine has it on one of two named interfaces',
    [...LAYER2, WEB],
    { owners: [{ ...claim('n2'), interfaces: ['eth0', 'eth1'] }], ...silent(taken()) },
    'announced n2',
  ],
  [
    'other machines have it on both',
    [...LAYER2, WEB],
    {
      owners: [{ ...claim('n2'), interfaces: ['eth0', 'eth1'] }],
      ...silent(taken(), taken({ interface: 'eth1' })),
    },
    'notAnnounced addressTaken (another machine …)',
  ],
  [
    'a speaker outside the gossip has it',
    [...LAYER2, WEB],
    silent(taken({ isSpeaker: true })),
    'notAnnounced speaker (another speaker …)',
  ],
  [
    'the elected node yields because it lacks the API server',
    [...LAYER2, WEB],
    silent(taken({ isSpeaker: true, cause: 'noApiServer' })),
    'unknown unconfirmed',
  ],
  [
    'only a node without the API server claims it',
    [...LAYER2, WEB],
    {
      owners: [claim('n2')],
      states: [state('n1', { withoutApiServer: { nodes: ['n2'], since: '2030-01-01T00:00:00Z' } })],
    },
    'unknown noApiServer (node n2)',
  ],
  [
    'no node answers, and one has no speaker',
    [...LAYER2, WEB],
    { speakers: [pod('n1'), pod('n2')] },
    'notAnnounced noAnswer',
  ],
  [
    'the same without gossip',
    [...LAYER2, WEB],
    { speakers: [pod('n1'), pod('n2')], states: NO_GOSSIP },
    'notAnnounced noGossip (node n3)',
  ],
  [
    'a node answers without gossip, and one has no speaker',
    [...LAYER2, WEB],
    { owners: [claim('n1')], speakers: [pod('n1'), pod('n2')], states: NO_GOSSIP },
    'announced n1',
  ],
  [
    'a folder has no Node objects, and its speaker reports no answer',
    [POOL, podOn('n1'), l2Ad('all'), WEB],
    { isLive: false, speakers: undefined, states: [state('n1')] },
    'notAnnounced noAnswer',
  ],
]

for (const [title, given, reports, expected] of ROWS) {
  test(`the verdict when ${title}`, () => {
    const { addresses } = verdictsOf(given, reports).get(KEY)!
    const texts = addresses.map(({ state: word, bgp, layer2, cause, detail }) => {
      const short = detail && `(${detail.replace(/ \(.*/, ' …')})`
      return [word, ...bgp, ...layer2, NAME_OF_CAUSE.get(cause), short].filter(Boolean).join(' ')
    })
    assert.equal(texts.join(', '), expected)
  })
}

test('a Service of another class has no verdict, and one without an address has the reason of the controller', () => {
  const verdicts = verdictsOf(
    [
      POOL,
      service('other', { loadBalancerClass: 'x' }),
      service('web', { loadBalancerIP: '10.9.0.1' }),
    ],
    {},
  )
  assert.deepEqual(unreachedLines(unreachedAmong(verdicts.values())), [
    'Service default/web is not announced: no pool contains the address: 10.9.0.1. To fix: change the pools, or what the Service asks for',
  ])
})

const IDLE = service('idle', {}, { ips: ['192.0.2.2'] })

for (const [title, given, reports, headline, causes] of [
  ['nothing is confirmed yet', [...BGP, WEB], {}, undefined, 0],
  [
    'a Service without Pods comes before one with a fault',
    [...LAYER2, IDLE, WEB],
    {},
    'no node announces default/web and 1 more',
    2,
  ],
  [
    'two Services have no advertisement',
    [...BASE, IDLE, WEB],
    {},
    'no node announces default/idle and 1 more',
    1,
  ],
  [
    'one address is uncertain, and the other one is lost',
    [...BGP, DUAL],
    { speakers: [pod('n1', false)] },
    'no node announces 2001:db8::1 of default/web',
    1,
  ],
  [
    'the only address is uncertain',
    [...BGP, WEB],
    { speakers: [pod('n1', false)] },
    'no node is known to announce default/web',
    1,
  ],
] as [string, Given[], Reports, string | undefined, number][]) {
  test(`the headline when ${title}`, () => {
    const unreached = unreachedAmong(verdictsOf(given, reports).values())
    assert.equal(unreached[0] && unreachedHeadline(unreached), headline)
    assert.equal(unreachedLines(unreached).length, causes)
  })
}

test('the headline names a fault before a Service without an advertisement', () => {
  const routed = [pool('b', ['198.51.100.0/24']), service('a', {}, { ips: ['198.51.100.1'] })]
  const given = [...BASE, ...routed, R1, bgpAd('a', { ipAddressPools: ['a'] }), WEB]
  const unreached = unreachedAmong(
    verdictsOf(given, {
      sessions: NAMES.map((name) => session(name, { bgpStatus: 'Idle' })),
    }).values(),
  )
  assert.deepEqual(
    unreached.map(({ reason, addresses }) => [reason, ...addresses]),
    [
      ['NoAdvertisement', '198.51.100.1'],
      ['SessionsDown', V4],
    ],
  )
  assert.equal(unreachedHeadline(unreached), 'no node announces default/web and 1 more')
})

const OWN_ROUTE = { routes: [claim('n1', 'r1')] }
const N2_IS = (bgpStatus: string) => ({
  sessions: [session('n1'), session('n2', { bgpStatus }), session('n3', { bgpStatus: 'Idle' })],
})

// n1 is avoided.
for (const [title, given, heirs, reports, expected] of [
  [
    'its heir has no session',
    BGP,
    ['n2'],
    { ...OWN_ROUTE, ...N2_IS('Idle') },
    'sessionsDown, needed',
  ],
  [
    'the session of its heir is unknown',
    BGP,
    ['n2'],
    { ...OWN_ROUTE, ...N2_IS('Unknown') },
    'sessionsUnknown',
  ],
  [
    'only another avoided node has the route',
    BGP,
    ['n3'],
    { routes: [claim('n1', 'r1'), claim('n2', 'r1')], ...N2_IS('Established') },
    'sessionsDown, needed',
  ],
  [
    'all nodes are avoided, and another one has the route',
    BGP,
    [],
    { routes: [claim('n1', 'r1'), claim('n2', 'r1')], ...N2_IS('Established') },
    undefined,
  ],
  ['another avoided node answers', LAYER2, ['n3'], { owners: [claim('n2')] }, undefined],
  ['it still answers itself', LAYER2, ['n3'], { owners: [claim('n1')] }, 'noAnswer'],
] as [string, Given[], string[], Reports, string?][]) {
  test(`the gap behind an avoided node when ${title}`, () => {
    const objects = { ...world([...given, WEB]), ignoreExcludeLb: false }
    const gap = findHeirGap(objects, { node: 'n1', heirs, leaving: [KEY] }, reportsOf(reports))
    assert.equal(
      gap && `${NAME_OF_CAUSE.get(gap.cause)}${gap.isNeeded ? ', needed' : ''}`,
      expected,
    )
  })
}

const factsOf = (reports: Reports, ...given: Given[]) =>
  nodeFactsIn(reportsOf(reports), world(given))

for (const [title, speakers, status, lacksSpeaker] of [
  ['its speaker is ready', [pod('n1')], {}, false],
  ['only other nodes have a speaker', [pod('n2')], {}, true],
  ['no speaker has started yet', [], {}, false],
  ['its speaker restarts', [pod('n1', false, true)], {}, false],
  ['it is lost', [pod('n1', false, true)], LOST, true],
  ['it is lost, and its Pod is still ready', [pod('n1')], LOST, false],
] as const) {
  test(`a prediction ${lacksSpeaker ? 'leaves out' : 'counts on'} a node when ${title}`, () => {
    assert.equal(factsOf({ speakers }, node('n1', {}, status)).lacksSpeaker('n1'), lacksSpeaker)
  })
}

for (const [title, status, families] of [
  ['is not reported', undefined, [4, 6]],
  ['is up', {}, [4]],
  ['is down', { bgpStatus: 'Idle' }, []],
  ['is in an unknown state', { bgpStatus: 'Unknown' }, [4]],
  ['sends no IPv4 routes', { sentRoutes: { ipv4: 'None', ipv6: 'Some' } }, [6]],
] as const) {
  test(`a prediction counts on the families [${families}] of a session that ${title}`, () => {
    const facts = factsOf({ sessions: status ? [session('n1', status)] : [] }, R1)
    const [router] = world([R1]).config.peers
    assert.deepEqual(
      ([4, 6] as const).filter((family) => !facts.lacksSession('n1', router!, family)),
      families,
    )
  })
}

test('a prediction takes the interfaces and the flag that the speakers report', () => {
  const facts = factsOf({
    states: [state('n1', { interfaces: ['eth0'], ignoreExcludeLB: true }), state('n2')],
  })
  assert.deepEqual(
    [facts.interfacesOn('n1'), facts.interfacesOn('n2')],
    [new Set(['eth0']), undefined],
  )
  assert.deepEqual([facts.ignoreExcludeLb, factsOf({}).ignoreExcludeLb], [true, false])
})
