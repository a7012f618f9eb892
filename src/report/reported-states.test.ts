import assert from 'node:assert/strict'
import { test } from 'node:test'
import { problemAt } from '../config/problem.ts'
import { type AvoidCause, nodeRankOf } from '../reconciler/speaker/avoidance.ts'
import { reportDrain } from './drain-condition.ts'
import {
  printReported,
  readStates,
  reportedAvoidance,
  type StateReport,
} from './reported-states.ts'
import { configurationState, stateNameOf } from './status-objects.ts'
import {
  CONFLICT_CODE,
  faultFields,
  faultLines,
  type NodeConflict,
  printConflict,
  printUnanswered,
  serviceProblems,
  UNANSWERED_CODE,
} from './verdict/address-faults.ts'
import { SEPARATE_POOLS } from './verdict/findings.ts'

const CONFLICT = { node: 'n1', address: '192.0.2.1', interface: 'eth0', mac: '02:00:00:00:00:02' }
const FACT = 'answers for "192.0.2.1" on interface "eth0" of node "n1" with protocol "layer2"'

const CONFLICTS: [Partial<NodeConflict>, string][] = [
  [{}, `another machine (02:00:00:00:00:02) ${FACT}`],
  [
    { isSilent: true, ip: '10.0.0.9' },
    `another machine (02:00:00:00:00:02, 10.0.0.9) ${FACT}, so this node does not`,
  ],
  [
    { isSilent: true, answersOn: ['eth1', 'eth1.7'] },
    `another machine (02:00:00:00:00:02) ${FACT}, so this node does not; it still answers on "eth1, eth1.7"`,
  ],
  [
    { isSpeaker: true, isSilent: true, ip: '10.0.0.2', otherNode: 'n2' },
    `node "n2" (02:00:00:00:00:02, 10.0.0.2) ${FACT}, so this node does not: the gossip between the two nodes is blocked, so open port 7946 for TCP and UDP between all nodes, and give all speakers the same key`,
  ],
  [
    { isSpeaker: true },
    `another speaker (02:00:00:00:00:02) ${FACT}: the gossip between the two nodes is blocked, so open port 7946 for TCP and UDP between all nodes, and give all speakers the same key`,
  ],
  [
    { ip: '10.0.0.2', otherNode: 'n2' },
    `node "n2" (02:00:00:00:00:02, 10.0.0.2) ${FACT}: if kube-proxy runs there in IPVS mode, set ipvs.strictARP to true in its configuration; otherwise remove the address from the interface of that node, where keepalived or kube-vip may have left it`,
  ],
  [
    { cause: 'otherCluster', isSilent: true },
    `another cluster (02:00:00:00:00:02) ${FACT}, so this node does not: ${SEPARATE_POOLS}`,
  ],
]

for (const [fields, sentence] of CONFLICTS) {
  test(`the sentence of a conflict: ${JSON.stringify(fields)}`, () =>
    assert.equal(printConflict({ ...CONFLICT, ...fields }), sentence))
}

test('the summary of MetalLB is shown line by line, and that of Ferrule is not read', () => {
  const lines = [
    'configuration error: parsing peer r1: no',
    'BGPPeer ns/r2 spec.myASN: is required',
  ]
  const errorSummary = lines.join('\n')
  const states = [{ errorSummary }, { errorSummary, errors: [] }].map((status) => {
    return { metadata: { name: 'speaker-n1' }, status }
  })
  assert.deepEqual(
    readStates(states).map(({ errors }) => errors.map(printReported)),
    [lines, []],
  )
})

const DEAD = {
  node: 'n1',
  reason: 'noWorkingInterface',
  detail: 'eth0: it has no carrier',
} as const
const unanswered = Array.from({ length: 115 }, (_, at) => ({ ...DEAD, address: `192.0.2.${at}` }))

test('the fields have every address, also beyond the hundred of the sentences', () => {
  const sentences = unanswered.map((fault) => ({
    service: 'a/b',
    sentence: printUnanswered(fault),
  }))
  const error = problemAt({ kind: 'BGPPeer', namespace: 'ns', name: 'r1' }, 'spec.x', 'bad', 'no')
  const problems = [
    error,
    ...serviceProblems(sentences, UNANSWERED_CODE),
    ...serviceProblems([{ service: 'a/b', sentence: printConflict(CONFLICT) }], CONFLICT_CODE),
  ]
  const reporter = { namespace: 'ns', node: 'n1', facts: faultFields([CONFLICT], unanswered) }
  const state = configurationState(reporter, problems, 0)
  const [read] = readStates([state])
  assert.deepEqual(
    [read!.errors, read!.conflicts, read!.unanswered],
    [[error], [CONFLICT], unanswered],
  )
})

test('one dead interface is one sentence', () => {
  assert.deepEqual(faultLines([], unanswered), [
    'node "n1" is elected, but cannot answer for "192.0.2.0": eth0: it has no carrier (the same for 114 more addresses: 192.0.2.1, 192.0.2.2, 192.0.2.3 and 111 more)',
  ])
})

const rankIn = (status: NonNullable<StateReport['status']>): string =>
  nodeRankOf(
    reportedAvoidance(readStates([{ metadata: { name: 'speaker-n1' }, status }])).get('n1') ?? [],
  )

// Commands of 0.5.0 look for these sentences.
const AVOIDED: [AvoidCause[], string, string][] = [
  [[{ because: 'drainLabel' }], 'drained', 'it has the label ferrule.dev/drain'],
  [[{ because: 'taint', detail: 'a/b' }], 'drained', 'it has a taint that --drain-on names (a/b)'],
  [
    [{ because: 'cordon' }, { because: 'notReady' }],
    'unhealthy',
    'it is cordoned, and its Node is not Ready',
  ],
  [[{ because: 'notReadySinceBoot' }], 'unhealthy', 'its Node has not been Ready since it booted'],
  [[{ because: 'proxyUnhealthy' }], 'unhealthy', 'kube-proxy reports that it is not healthy'],
  [[{ because: 'noProxyRules' }], 'unhealthy', 'its proxy has written no rules since the boot'],
  [
    [{ because: 'noPodNetwork' }],
    'unhealthy',
    'it has not reached the Pods of other nodes since the boot',
  ],
  [[{ because: 'recovering' }], 'unhealthy', 'it has been healthy for less than 10 seconds'],
]

for (const [causes, rank, why] of AVOIDED) {
  test(`a node is ${rank} once the fields have arrived: ${why}`, () => {
    const facts = { causes, isMixed: false, hasIbgp: false, staying: ['a/web'], whyUnseen: 'x' }
    const { condition, drain } = reportDrain(facts)
    const progress = 'no other node serves a/web; it is unknown whether new connections arrive: x'
    assert.equal(condition.message, `The node is avoided, because ${why}; ${progress}`)
    assert.equal(rankIn({ conditions: [condition] }), 'usual')
    assert.equal(rankIn({ conditions: [{ ...condition, message: 'Other words' }], drain }), rank)
  })
}

test('a cause of a later version counts as a drain, and fields without their condition as none', () => {
  const { condition, drain } = reportDrain({ causes: [], isMixed: false, hasIbgp: false })
  assert.equal(rankIn({ conditions: [condition], drain: { ...drain, causes: ['new'] } }), 'drained')
  assert.equal(rankIn({ drain: { ...drain, causes: ['notReady'] } }), 'usual')
})

test('a node keeps its rank between the two writes of a step', () => {
  const facts = { causes: [{ because: 'notReady' }], isMixed: false, hasIbgp: false } as const
  const [moving, ended] = [reportDrain({ ...facts, waitsFor: 'network' }), reportDrain(facts)]
  assert.equal(rankIn({ conditions: [ended.condition], drain: moving.drain }), 'unhealthy')
})

test('a node whose name is too long for its ConfigurationState gets its rank', () => {
  const node = `${'rack.'.repeat(50)}n1`
  const facts = { causes: [{ because: 'notReady' }], isMixed: false, hasIbgp: false } as const
  const { condition, drain } = reportDrain(facts)
  const name = stateNameOf({ node })
  assert.notEqual(name, `speaker-${node}`)
  const states = readStates([
    { metadata: { name }, status: { node, conditions: [condition], drain } },
  ])
  assert.equal(nodeRankOf(reportedAvoidance(states).get(node) ?? []), 'unhealthy')
})
