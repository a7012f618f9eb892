// One table of failures. Each row asks `explain`, `status --cluster`, the page of `ui` and the condition, and all must agree.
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
} from '../../test/support/objects/build.ts'
import type { BgpSessionStateStatus } from '../api/status-kinds.ts'
import { problemAt, STOPS_ROLLOUT } from '../config/problem.ts'
import { planController } from '../reconciler/controller/plan.ts'
import { type ClusterObservation, examineCluster } from '../report/cluster-status.ts'
import { flagsOfSpeakers, type StateReport } from '../report/reported-states.ts'
import { ServiceConditions } from '../report/service-conditions.ts'
import type { AddressVerdict } from '../report/verdict/findings.ts'
import { remember, startMemory } from '../status/memory.ts'
import { reportOf } from '../status/report.ts'
import { parseReportQuery } from '../status/report-list.ts'
import { layoutClusterStatus } from './cluster-layout.ts'
import { explainedService } from './explained-service.ts'
import { printExplanation } from './explanation.ts'
import { paint } from './terminal.ts'

const KEY = 'default/web'
const UP = 'Established'
const EXCLUDED = { 'node.kubernetes.io/exclude-from-external-load-balancers': '' }
const at = (address: string) => ({ addresses: [{ type: 'InternalIP', address }] })
const LOST = { conditions: [{ type: 'Ready', status: 'Unknown' }] }

const web = (spec = {}, ips = ['192.0.2.1']) => service('web', spec, { ips })
const LOCAL = web({ externalTrafficPolicy: 'Local' })
const DUAL = web({ clusterIPs: ['10.96.0.1', 'fd00::1'] }, ['192.0.2.1', '2001:db8::1'])
const THREE = service(
  'web',
  {},
  {
    ips: ['192.0.2.0', '192.0.2.1', '192.0.2.2'],
    annotations: { 'ferrule.dev/address-count': '3' },
  },
)
const NODES = [node('n1'), node('n2')]
const POOL = pool('a', { addresses: ['192.0.2.0/24', '2001:db8::/120'], maxAddressesPerService: 3 })
const ON_N2 = slice('web', [{ addresses: ['10.1.0.1'], nodeName: 'n2' }])
const BGP = [POOL, ON_N2, peer('r1'), bgpAd('all'), ...NODES]
const LAYER2 = [POOL, ON_N2, l2Ad('all'), ...NODES]
const withPeer = (spec: object) => [POOL, ON_N2, peer('r1', { ...spec }), bgpAd('all'), ...NODES]
const FROM_LABEL = { peerAddress: undefined, fromNode: { peerAddress: { label: 'router' } } }

const session = (name: string, more: BgpSessionStateStatus = {}) => ({
  status: { node: name, peer: '10.0.0.1', bgpStatus: UP, ...more },
})
const sessions = (...states: string[]) =>
  states.map((bgpStatus, index) => session(`n${index + 1}`, { bgpStatus }))
const pods = (...ready: boolean[]) =>
  ready.map((isReady, index) => ({ node: `n${index + 1}`, isReady }))
const claim = (name: string, ...receivedBy: string[]) => ({ service: KEY, node: name, receivedBy })
const state = (name: string, status: StateReport['status'] = {}) => ({
  metadata: { name: `speaker-${name}` },
  status,
})
const TAKEN = { address: '192.0.2.1', interface: 'eth0', mac: '02:00:00:00:00:01', isSilent: true }
const noCarrier = (...addresses: string[]) => ({
  unanswered: [
    { reason: 'noWorkingInterface' as const, detail: 'eth0: it has no carrier', addresses },
  ],
})
const lostApi = (name: string, since = '2030-01-01T00:00:00Z') => ({
  withoutApiServer: { nodes: [name], since },
})
const unheard = (name: string) => ({ unheard: [{ node: name, since: '1970-01-01T00:00:01Z' }] })
const NO_REPORTS = { isLive: false, speakers: undefined, sessions: [] }

type Reports = Partial<ClusterObservation>

function ask(given: readonly Given[], reports: Reports) {
  const objects = { world: world(given), plan: planController(world(given)) }
  const observation: ClusterObservation = {
    at: 0,
    isLive: true,
    sessions: objects.world.config.peers.length > 0 ? sessions(UP, UP) : [],
    states: [],
    speakers: pods(true, true),
    owners: [],
    routes: [],
    objects,
    ...reports,
  }
  const findings = examineCluster(observation)
  const running = flagsOfSpeakers(observation.speakers, observation.states)
  const read = { world: objects.world, allocation: objects.plan, unread: [], running }
  const explained = explainedService({ service: KEY, flags: PLAN_FLAGS }, read, observation)
  const controller = { kind: 'controller', isLeading: true, plan: objects.plan } as const
  const memory = remember(startMemory(0), { cluster: findings, controller }, 0)
  const verdicts = { services: objects.world.services, byService: findings.verdicts }
  const [write] = new ServiceConditions().plan(objects.world, objects.plan, verdicts).writes
  const { status, reason } = write!.conditions![1]!
  const words = (lines: string) => lines.replaceAll(/\s+/g, ' ')
  return {
    findings,
    explanation: explained.explanation,
    explain: words(printExplanation(explained.explanation, explained.context)),
    status: words(
      layoutClusterStatus(findings.status, 100)
        .map((line) => paint(line, false))
        .join(' '),
    ),
    page: reportOf(memory, { now: 0, revision: '' }, parseReportQuery(new URLSearchParams())),
    condition: `${status} ${reason}`,
  }
}

const inShort = ({ state: word, bgp, layer2, cause }: AddressVerdict): string =>
  cause ? `${word} ${cause.reason}` : [...bgp, ...layer2].join('+')

/** `verdicts` has the announcing nodes of each address, or its state and reason. `says` is in the text of `explain`. */
const ROWS: [string, Given[], Reports, verdicts: string, condition: string, says: RegExp][] = [
  [
    'a router has the route',
    [...BGP, web()],
    { routes: [claim('n1', 'r1')] },
    'n1',
    'True Announced',
    /Announced over BGP by n1 .* Node n2: would announce/,
  ],
  [
    'the route is only planned',
    [...BGP, web()],
    {},
    'unknown NotConfirmed',
    'Unknown NotConfirmed',
    /Unknown: no speaker has confirmed/,
  ],
  [
    'the statuses are too many to read',
    [...BGP, web()],
    { routes: undefined },
    'n1+n2',
    'Unknown NotConfirmed',
    /Nodes n1, n2: announced/,
  ],
  [
    'a speaker writes no statuses',
    [...BGP, web()],
    { states: [state('n2', { omitsServiceBGPStatuses: true })] },
    'n2',
    'Unknown NotConfirmed',
    /by n2/,
  ],
  [
    'the status is older than the fall of its session',
    [...BGP, web()],
    { routes: [claim('n1', 'r1')], sessions: sessions('Idle', 'Idle') },
    'notAnnounced SessionsDown',
    'False SessionsDown',
    /Nodes n1, n2: not announced/,
  ],
  [
    'the session of the node with the Pod is down',
    [...BGP, LOCAL],
    { sessions: sessions(UP, 'Idle') },
    'notAnnounced SessionsDown',
    'False SessionsDown',
    /Node n2: not announced, no BGP session/,
  ],
  [
    'FRR may go on without its speaker',
    [...BGP, LOCAL],
    { routes: [claim('n2', 'r1')], speakers: pods(true, false) },
    'unknown NoNode',
    'Unknown NoNode',
    /Unknown: .* not ready .*\(node n2\)/,
  ],
  [
    'FRR does not answer',
    [...BGP, web()],
    { sessions: sessions('Unknown', 'Unknown') },
    'unknown SessionsDown',
    'Unknown SessionsDown',
    /container frr/,
  ],
  [
    'the node with the Pod has a taint, and no speaker',
    [...BGP, LOCAL],
    { speakers: pods(true), sessions: sessions(UP) },
    'notAnnounced NoNode',
    'False NoNode',
    /\(node n2\).*toleration.*Node n2: not announced, no speaker/,
  ],
  [
    'a speaker of MetalLB reports no session',
    [...BGP, LOCAL],
    { sessions: [], routes: [claim('n2', 'r1')] },
    'n2',
    'True Announced',
    /by n2/,
  ],
  [
    'no peer carries IPv6',
    [...BGP, DUAL],
    { routes: [claim('n1', 'r1')] },
    'n1, notAnnounced NoNode',
    'False NoNode',
    /Not announced \(2001:db8::1\): none of its nodes has a BGP peer/,
  ],
  [
    'the label of the node has an IPv4 peer',
    [...withPeer(FROM_LABEL).slice(0, -1), node('n2', { router: '10.0.0.1' }), DUAL],
    { routes: [claim('n2', 'r1')], sessions: [session('n2', { bgpPeer: 'r1' })] },
    'n2, notAnnounced NoNode',
    'False NoNode',
    /Not announced \(2001:db8::1\)/,
  ],
  [
    'no node has the gateway of fromNode',
    [
      ...withPeer({
        ...FROM_LABEL,
        fromNode: { peerAddress: { defaultGateway: { family: 'IPv4' } } },
      }),
      web(),
    ],
    { sessions: [], states: [state('n1'), state('n2')] },
    'notAnnounced NoNode',
    'False NoNode',
    /fromNode/,
  ],
  [
    'the router has not activated IPv6',
    [...withPeer({ dualStackAddressFamily: true }), DUAL],
    {
      routes: [{ ...claim('n1'), peers: ['r1'] }],
      speakers: pods(true),
      sessions: [session('n1', { bgpPeer: 'r1', sentRoutes: { ipv4: 'All', ipv6: 'None' } })],
    },
    'n1, notAnnounced RoutesNotSent',
    'False RoutesNotSent',
    /enable its IP family on the router.* 192.0.2.1\/32 PEER .* 2001:db8::1\/128: not announced, .*look for 192.0.2.1/,
  ],
  [
    'only the IPv6 session is up',
    [...BGP, peer('r6', { peerAddress: 'fd00:1::1' }), DUAL],
    {
      routes: [claim('n1', 'r1', 'r6')],
      speakers: pods(true),
      sessions: [session('n1', { bgpStatus: 'Idle' }), session('n1', { peer: 'fd00:1::1' })],
    },
    'notAnnounced SessionsDown, n1',
    'False SessionsDown',
    /Node n1: announced over BGP 192.0.2.1\/32: not announced, no BGP session.* 2001:db8::1\/128 PEER/,
  ],
  [
    'only the IPv4 route is confirmed',
    [...BGP, peer('r6', { peerAddress: 'fd00:1::1' }), DUAL],
    {
      routes: [claim('n1', 'r1')],
      speakers: pods(true),
      sessions: [session('n1'), session('n1', { peer: 'fd00:1::1' })],
    },
    'n1, unknown NotConfirmed',
    'Unknown NotConfirmed',
    /Node n1: announced over BGP 192.0.2.1\/32 PEER .* 2001:db8::1\/128: would announce/,
  ],
  [
    'all nodes are excluded',
    [...BGP.slice(0, -2), node('n1', EXCLUDED), web()],
    {},
    'notAnnounced NoNode',
    'False NoNode',
    /--ignore-exclude-lb/,
  ],
  [
    'their speakers report that they ignore the label',
    [...BGP.slice(0, -2), node('n1', EXCLUDED), web()],
    { routes: undefined, states: [state('n1', { ignoreExcludeLB: true })] },
    'n1',
    'Unknown NotConfirmed',
    /Node n1: announced/,
  ],
  [
    'the last valid advertisement is in force',
    [POOL, ON_N2, peer('r1'), ...NODES, web()],
    { routes: [claim('n1', 'r1')] },
    'n1',
    'True Announced',
    /by the objects as they are written now/,
  ],
  [
    'another node answers than the hash elects',
    [...LAYER2, web()],
    { owners: [claim('n1')] },
    'n1',
    'True Announced',
    /node n1 answers Node n2: another node is elected/,
  ],
  [
    'a speaker with other labels answers',
    [...LAYER2, web()],
    { owners: [claim('n2')], speakers: pods(true) },
    'n2',
    'True Announced',
    /node n2 answers/,
  ],
  [
    'the speaker beside the only Pod is dead',
    [...LAYER2, LOCAL],
    { owners: [claim('n2')], speakers: pods(true, false) },
    'notAnnounced NoNode',
    'False NoNode',
    /no node answers .*Node n2: no speaker is ready/,
  ],
  [
    'a node has left the gossip, and Kubernetes has not noticed yet',
    [...BGP, web()],
    { routes: [claim('n1', 'r1'), claim('n2', 'r1')], states: [state('n1', unheard('n2'))] },
    'n1',
    'True Announced',
    /Node n2: would announce.*not ready or lost.*the speaker of n2 is lost/,
  ],
  [
    'the owner has left the gossip, and no other node has reported yet',
    [...LAYER2, web()],
    { owners: [claim('n2')], states: [state('n1', unheard('n2'))] },
    'unknown NoNode',
    'Unknown NoNode',
    /the speaker of n2 is lost/,
  ],
  [
    'the owner has left the gossip, and its Pod is still ready minutes later',
    [...LAYER2, web()],
    { owners: [claim('n2')], states: [state('n1', unheard('n2'))], at: 180_000 },
    'n2',
    'True Announced',
    /node n2 answers/,
  ],
  [
    'its node has only lost the API server',
    [...LAYER2.slice(0, -1), node('n2', {}, LOST), web()],
    { owners: [claim('n2')], speakers: pods(true, false) },
    'unknown NoNode',
    'Unknown NoNode',
    /Node n2: its speaker is not ready/,
  ],
  [
    'the address is that of a node without a Pod',
    [POOL, ON_N2, l2Ad('all'), node('n1', {}, at('192.0.2.1')), node('n2'), LOCAL],
    {},
    'notAnnounced NoNode',
    'False NoNode',
    /own address of a node without its Pods \(node n1\).*use the policy Cluster/,
  ],
  [
    'the address is that of the node with the Pod',
    [POOL, ON_N2, l2Ad('all'), node('n1'), node('n2', {}, at('192.0.2.1')), LOCAL],
    {},
    'n2',
    'True Announced',
    /n2/,
  ],
  [
    'a Service without a selector has no endpoint',
    [POOL, l2Ad('all'), ...NODES, web({ selector: {} })],
    {},
    'notAnnounced NoEndpoints',
    'False NoEndpoints',
    /no endpoint, and no selector.*writes its EndpointSlices/,
  ],
  [
    'its node is lost, and the speakers have no gossip',
    [...LAYER2.slice(0, -1), node('n2', {}, LOST), web()],
    {
      owners: [claim('n2')],
      speakers: pods(true, false),
      states: [state('n1', { withoutGossip: true })],
    },
    'unknown NoNode',
    'Unknown NoNode',
    /no gossip.*\(node n2\).*out-of-service/,
  ],
  [
    'a node has no speaker, and the others have no gossip',
    [...LAYER2, web()],
    { speakers: pods(true), states: [state('n1', { withoutGossip: true })] },
    'notAnnounced NoNode',
    'False NoNode',
    /no gossip.*\(node n2\)/,
  ],
  [
    'no node reports an answer',
    [...LAYER2, web()],
    {},
    'notAnnounced NoNode',
    'False NoNode',
    /BGP: not used.*Layer 2: no node answers/,
  ],
  [
    'no node has the named interface',
    [...LAYER2, web()],
    {
      states: [
        state('n2', {
          unanswered: [{ reason: 'noInterface', detail: 'none', addresses: ['192.0.2.1'] }],
        }),
      ],
    },
    'notAnnounced NoNode',
    'False NoNode',
    /correct interfaces of the L2Advertisement.*no node answers/,
  ],
  [
    'three addresses, and no carrier',
    [...LAYER2, THREE],
    { states: [state('n1', noCarrier('192.0.2.0', '192.0.2.1', '192.0.2.2'))] },
    'notAnnounced NoNode, notAnnounced NoNode, notAnnounced NoNode',
    'False NoNode',
    /192.0.2.2: no node answers/,
  ],
  [
    'the owner has no IPv6',
    [...LAYER2, DUAL],
    { owners: [claim('n2')], states: [state('n2', noCarrier('2001:db8::1'))] },
    'n2, notAnnounced NoNode',
    'False NoNode',
    /Announced \(192.0.2.1\) on layer 2 by n2/,
  ],
  [
    'another machine has one of three addresses',
    [...LAYER2, THREE],
    { owners: [claim('n1')], states: [state('n1', { conflicts: [TAKEN] })] },
    'n1, notAnnounced AddressTaken, n1',
    'False AddressTaken',
    /192.0.2.1: no node answers on eth0, because another machine has/,
  ],
  [
    'it has the address in one VLAN',
    [...LAYER2, web()],
    {
      owners: [claim('n2')],
      states: [state('n2', { conflicts: [{ ...TAKEN, answersOn: ['eth1'] }] })],
    },
    'n2',
    'True Announced',
    /node n2 answers, on eth1 Not on eth0/,
  ],
  [
    'the gossip is blocked',
    [...LAYER2, web()],
    {
      owners: [claim('n1'), claim('n2')],
      states: [state('n2', { conflicts: [{ ...TAKEN, isSpeaker: true, otherNode: 'n1' }] })],
    },
    'n1',
    'True Announced',
    /node n1 answers.*Node n2: another speaker answers for it: the gossip/,
  ],
  [
    'the silent node has no status',
    [...LAYER2, web()],
    { states: [state('n2', { conflicts: [TAKEN] })] },
    'notAnnounced AddressTaken',
    'False AddressTaken',
    /Node n2: another machine has its address/,
  ],
  [
    'the gossip is blocked, and only the node that answers has a status',
    [...LAYER2, web()],
    {
      owners: [claim('n1')],
      states: [state('n2', { conflicts: [{ ...TAKEN, isSpeaker: true }] })],
    },
    'n1',
    'True Announced',
    /Node n2: another speaker answers for it: the gossip/,
  ],
  [
    'another cluster had the address first',
    [...LAYER2, web()],
    { states: [state('n2', { conflicts: [{ ...TAKEN, cause: 'otherCluster' }] })] },
    'notAnnounced AddressTaken',
    'False AddressTaken',
    /^(?!.*gossip).*another cluster has its address .*To fix: give the two clusters pools/,
  ],
  [
    'another cluster waits for the address',
    [...LAYER2, web()],
    { owners: [claim('n2')], states: [state('n2', { waitingClusters: [TAKEN] })] },
    'n2',
    'True Announced',
    /warning: .*another cluster .* waits for its address/,
  ],
  [
    'another node sends but does not receive',
    [...LAYER2, web()],
    {
      owners: [claim('n2')],
      states: [
        state('n2', {
          conflicts: [{ ...TAKEN, isSilent: false, isSpeaker: true, cause: 'deafSpeaker' }],
        }),
      ],
    },
    'n2',
    'True Announced',
    /^(?!.*gossip).*its switch port/,
  ],
  [
    'the address is left on a node that forwards to the Pod',
    [...LAYER2, web()],
    { states: [state('n2', { conflicts: [{ ...TAKEN, otherNode: 'n1' }] })] },
    'n1',
    'True Announced',
    /strictARP.*keepalived/,
  ],
  [
    'the address is left on a node that drops its traffic',
    [...LAYER2, LOCAL],
    { states: [state('n2', { conflicts: [{ ...TAKEN, otherNode: 'n1' }] })] },
    'notAnnounced AddressTaken',
    'False AddressTaken',
    /a node without its Pods .*To fix: .*strictARP.*keepalived/,
  ],
  [
    'a node without the API server has left old reports',
    [...LAYER2, web()],
    {
      owners: [claim('n1'), claim('n2')],
      states: [
        state('n1', lostApi('n2')),
        state('n2', { conflicts: [{ ...TAKEN, isSpeaker: true }] }),
      ],
    },
    'n1',
    'True Announced',
    /^(?!.*gossip).*Node n2: its speaker has lost the API server.*To fix: check routes/,
  ],
  [
    'only a node without the API server has a Pod',
    [...LAYER2, LOCAL],
    { states: [state('n1', lostApi('n2'))] },
    'unknown NoNode',
    'Unknown NoNode',
    /lost the API server .*\(node n2\).*no node is known to answer/,
  ],
  [
    'the prediction passes over a node without the API server',
    [...LAYER2, web()],
    { owners: undefined, states: [state('n1', lostApi('n2'))] },
    'unknown NotConfirmed',
    'Unknown NotConfirmed',
    /node n1 would answer/,
  ],
  [
    'the reporter has lost the API server, and the other node has it again',
    [...LAYER2, web()],
    {
      owners: [claim('n1'), claim('n2')],
      states: [state('n1', lostApi('n2')), state('n2', lostApi('n1', '2030-01-01T00:01:00Z'))],
    },
    'n2',
    'True Announced',
    /Node n1: its speaker has lost/,
  ],
  [
    'the reporter of a lost API server is dead',
    [...LAYER2, web()],
    {
      owners: [claim('n1'), claim('n2')],
      speakers: pods(false, true),
      states: [state('n1', lostApi('n2'))],
    },
    'n2',
    'True Announced',
    /^(?!.*API server)/,
  ],
  [
    'the address is that of a node',
    [POOL, ON_N2, l2Ad('all'), node('n1', {}, at('192.0.2.1')), node('n2'), web()],
    {},
    'n1',
    'True Announced',
    /warning: .* 192.0.2.1 \(node n1\)/,
  ],
  [
    'the address is that of a lost node',
    [POOL, ON_N2, l2Ad('all'), node('n1', {}, { ...at('192.0.2.1'), ...LOST }), node('n2'), web()],
    { speakers: pods(false, true) },
    'unknown NoNode',
    'Unknown NoNode',
    /not ready .*\(node n1\)/,
  ],
  [
    'two nodes claim one of three addresses each',
    [...LAYER2, THREE],
    {
      owners: [
        { ...claim('n1'), addresses: ['192.0.2.0'] },
        { ...claim('n2'), addresses: ['192.0.2.2'] },
      ],
    },
    'n1, notAnnounced NoNode, n2',
    'False NoNode',
    /192.0.2.1: no node answers/,
  ],
  [
    'files, over BGP',
    [...BGP, web()],
    NO_REPORTS,
    'unknown NotConfirmed',
    'Unknown NotConfirmed',
    /ready on n2 Nodes n1, n2: would announce over BGP/,
  ],
  [
    'files, on layer 2',
    [...LAYER2, web()],
    NO_REPORTS,
    'unknown NoNode',
    'Unknown NoNode',
    /node n2 would answer/,
  ],
]

for (const [what, given, reports, expected, condition, says] of ROWS) {
  test(`one verdict: ${what}`, () => {
    const answers = ask(given, reports)
    const { findings, explanation, page } = answers
    const verdicts = findings.verdicts.get(KEY)!.addresses
    assert.equal(verdicts.map(inShort).join(', '), expected)
    assert.equal(explanation.verdicts!.map(inShort).join(', '), expected)
    assert.equal(page.controller!.services.rows[0]!.verdicts!.map(inShort).join(', '), expected)
    assert.equal(answers.condition, condition)
    assert.match(answers.explain, says)
    const nodesOf = (protocol: 'bgp' | 'layer2') =>
      [...new Set(verdicts.flatMap((verdict) => verdict[protocol]))].sort()
    const claimed = (pattern: RegExp) =>
      [
        ...new Set(answers.explain.matchAll(pattern).flatMap(([, names]) => names!.split(', '))),
      ].sort()
    assert.deepEqual(claimed(/Nodes? ([n\d, ]+): announced over BGP/g), nodesOf('bgp'))
    assert.deepEqual(claimed(/node (n\d) answers/g), nodesOf('layer2'))
    if (verdicts.every(({ cause }) => !cause)) assert.doesNotMatch(answers.status, /not announced/)
    else assert.doesNotMatch(`${answers.status} ${page.headline.mood}`, /well/)
  })
}

test('the status counts no session of a node that is lost or not ready as up', () => {
  for (const reports of [{ states: [state('n1', unheard('n2'))] }, { speakers: pods(true, false) }])
    assert.match(ask([...BGP, web()], reports).status, /Sessions: 1 of 2 up, 1 unknown/)
})

test('one cause is one line of the status, however many Services it hits', () => {
  const names = ['web', 'b', 'c']
  const given = names.flatMap((name, index) => [
    service(
      name,
      { clusterIPs: ['10.96.0.1', 'fd00::1'] },
      { ips: [`192.0.2.${index}`, `2001:db8::${index + 1}`] },
    ),
    slice(name, [{ nodeName: 'n2' }]),
  ])
  const owners = names.map((name) => ({ ...claim('n2'), service: `default/${name}` }))
  const states = [state('n2', noCarrier('2001:db8::1', '2001:db8::2', '2001:db8::3'))]
  const { wrong } = ask([POOL, l2Ad('all'), ...NODES, ...given], { owners, states }).findings.status
  assert.equal(wrong.length, 1)
  assert.match(
    wrong[0]!,
    /^Services default\/b \(only its address 2001:db8::2\), .* \(node n2: eth0: it has no carrier\)\. To fix/,
  )
})

test('the row of a node counts nothing that a dead speaker has reported', () => {
  const { nodes } = ask([...LAYER2, node('n10', EXCLUDED), web()], {
    owners: [claim('n1'), claim('n2')],
    speakers: pods(true, false),
    sessions: sessions(UP, UP),
  }).findings.status
  assert.deepEqual(
    nodes.map((row) => [
      row.node,
      row.speaker,
      row.sessionsUp,
      row.sessions,
      row.layer2,
      row.avoided !== undefined,
    ]),
    [
      ['n1', 'ready', 1, 1, 1, false],
      ['n2', 'notReady', 0, 1, 0, false],
      ['n10', 'none', 0, 0, 0, true],
    ],
  )
})

test('a node without the API server is one fault, and keeps its routes', () => {
  const reports = { routes: [claim('n2', 'r1')], states: [state('n1', lostApi('n2'))] }
  assert.match(ask([...BGP, web()], reports).explain, /Node n2: announced over BGP 192/)
  const { wrong, nodes } = ask([...LAYER2, web()], {
    owners: [claim('n1')],
    states: reports.states,
    speakers: pods(true, false),
  }).findings.status
  assert.deepEqual(
    wrong.map((text) => text.split(';')[0]),
    ['the speaker of n2 has lost the API server'],
  )
  assert.match(nodes[1]!.avoided!, /lost the API server/)
})

test('a dead controller is wrong before any Service waits for it', () => {
  const wrongWith = (...ready: boolean[]) =>
    ask([...LAYER2, web()], { owners: [claim('n2')], controllers: pods(...ready) }).findings.status
      .wrong
  assert.match(wrongWith(false).join(), /^no controller is ready/)
  assert.deepEqual(wrongWith(false, true), [])
})

test('a note about a Service replaces "all is well", and is nothing wrong', () => {
  const states = [state('n2', { subnets: ['10.0.0.0/24', '2001:db8::/64'] })]
  const { findings, status, explain, page } = ask([...LAYER2, web()], {
    owners: [claim('n2')],
    states,
  })
  assert.deepEqual(findings.status.wrong, [])
  for (const text of [status, explain, page.headline.because!])
    assert.match(text, /192.0.2.0\/24 is outside the subnets of the nodes/)
  assert.doesNotMatch(status + page.headline.text, /is well/)
})

test('a missing address is named, and only warnings that may explain it are printed', () => {
  const states = [state('n1', { subnets: ['192.0.2.128/25'] })]
  const reports = { routes: [claim('n1', 'r1')], states }
  const { findings, page, status } = ask([...BGP, DUAL], reports)
  assert.equal(page.headline.text, 'No node announces 2001:db8::1 of default/web')
  assert.match(status, /no BGPPeer of its advertisements carries IPv6/)
  assert.ok(findings.remarks.some(({ code }) => code === 'pool-inside-subnet'))
  assert.doesNotMatch(status, /inside the subnet/)
  const other = [
    service('b', { clusterIPs: ['10.96.0.2', 'fd00::2'] }, { ips: ['192.0.2.2', '2001:db8::2'] }),
  ]
  assert.doesNotMatch(ask([...BGP, web(), ...other], reports).explain, /carries IPv6/)
})

test('status and explain say that only an avoided node has a route', () => {
  const conditions = [
    { type: 'TrafficDrained', status: 'True', reason: 'Drained', message: '' } as const,
  ]
  const drain = { reason: 'Drained', causes: ['drainLabel'], why: '', progress: '' }
  const reports = {
    routes: [claim('n1', 'r1')],
    sessions: sessions(UP, 'Idle'),
    states: [state('n1', { conditions, drain })],
  }
  const { status, explain } = ask([...BGP, web()], reports)
  for (const text of [status, explain])
    assert.match(text, /Node n1: is drained, but still gets the traffic of default\/web/)
})

test('status names the drained node, and not the unhealthy one, when both have a route', () => {
  const avoidedFor = (cause: string) => ({
    conditions: [
      { type: 'TrafficDrained', status: 'True', reason: 'LastNode', message: '' } as const,
    ],
    drain: { reason: 'LastNode', causes: [cause], why: '', progress: '' },
  })
  const { status } = ask([...BGP, web()], {
    routes: [claim('n1', 'r1'), claim('n2', 'r1')],
    sessions: sessions(UP, UP),
    states: [state('n1', avoidedFor('notReady')), state('n2', avoidedFor('cordon'))],
  })
  assert.deepEqual(status.match(/\w+(?=: is \w+, but still gets)/g), ['n2'])
})

test('a session whose cause changes is not over', () => {
  const withCause = (cause: string | undefined) => ({
    cluster: ask([...BGP, web()], {
      routes: [claim('n2', 'r1')],
      sessions: [session('n1', cause ? { bgpStatus: 'Active', cause } : {}), session('n2')],
    }).findings,
  })
  const moments = [undefined, 'one', 'two', undefined].map(withCause)
  const { changes } = moments.reduce(
    (memory, status) => remember(memory, status, 0),
    startMemory(0),
  )
  assert.deepEqual(
    changes
      .toReversed()
      .slice(1)
      .map(({ subject, text }) => `${subject} ${text.slice(-3)}`),
    ['New: one', 'Still: two', 'Over: two'],
  )
})

test('explain names both classes of a Service that Ferrule does not serve', () => {
  const foreign = world([...LAYER2, web({ loadBalancerClass: 'example.com/other' }, [])])
  const read = { world: foreign, allocation: planController(foreign), unread: [] }
  const { context } = explainedService({ service: KEY, flags: PLAN_FLAGS }, read, {
    ...NO_REPORTS,
    states: [],
  })
  assert.equal(
    context.whyNotServed,
    'it has the loadBalancerClass "example.com/other", and Ferrule serves Services with no loadBalancerClass',
  )
})

test('a speaker that stops a rollout is not ready, and its reports count', () => {
  const stop = problemAt(
    { kind: 'BGPPeer', namespace: 'm', name: 'r1' },
    '',
    STOPS_ROLLOUT,
    'fix it',
  )
  const { findings, condition, status } = ask([...LAYER2, web()], {
    owners: [claim('n2')],
    speakers: pods(true, false).map((pod) => ({ ...pod, isRunning: true })),
    states: [state('n2', { result: 'Invalid', errors: [stop] })],
  })
  assert.match(condition, /^True/)
  const { speaker, layer2 } = findings.status.nodes[1]!
  assert.deepEqual([speaker, layer2], ['notReady', 1])
  assert.match(status, /BGPPeer m\/r1: fix it/)
})
