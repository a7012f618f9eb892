import assert from 'node:assert/strict'
import test from 'node:test'
import { MESSAGE_MAX } from '../api/fields/condition.ts'
import type { Problem } from '../config/problem.ts'
import { claimIn } from '../kube/cluster/service-reports.ts'
import type { SpeakerPlan } from '../reconciler/speaker/plan.ts'
import { BgpStatuses, configurationState, L2Statuses, printProblems } from './status-objects.ts'

const plan = (peers: Record<string, string[]>) =>
  ({
    node: 'n1',
    bgpStatuses: Object.entries(peers).map(([service, receivedBy]) => ({
      service,
      peers: ['a', 'b'],
      receivedBy,
    })),
  }) as unknown as SpeakerPlan

test('each Service that peers receive has one ServiceBGPStatus, with labels to find it by', () => {
  const [status] = new BgpStatuses('metallb-system').of(plan({ 'shop/web': ['a'] }))
  assert.match(status!.metadata.name, /^bgp-[0-9a-f]{12}$/)
  assert.deepEqual(status!.metadata.labels, {
    'metallb.io/node': 'n1',
    'metallb.io/service-name': 'web',
    'metallb.io/service-namespace': 'shop',
  })
  assert.deepEqual(status!.status, {
    node: 'n1',
    serviceName: 'web',
    serviceNamespace: 'shop',
    peers: ['a', 'b'],
    receivedBy: ['a'],
  })
})

test('a long name of a node is shortened in labels and names, and stays whole in the status', () => {
  const of = (node: string) => {
    const [status] = new BgpStatuses('m').of({ ...plan({ 'shop/web': ['a'] }), node })
    const { name, labels } = configurationState({ namespace: 'm', node }, [], 0).metadata
    assert.equal(status!.metadata.labels['metallb.io/node'], labels['metallb.io/node-name'])
    assert.equal(claimIn({ ...status!, status: { node: status!.status.node } })?.node, node)
    return { name, label: labels['metallb.io/node-name']! }
  }
  const fits = 'n'.repeat(63)
  assert.deepEqual(of(fits), { name: `speaker-${fits}`, label: fits })
  assert.equal(of(`${fits}.a`).name, `speaker-${fits}.a`)
  const [a, b] = ['a', 'b'].map((end) => of(`${'n'.repeat(231)}.${end.padStart(21, 'm')}`))
  assert.match(a!.label, /^n{50}-[0-9a-f]{12}$/)
  assert.match(a!.name, /^speaker-n{231}-[0-9a-f]{12}$/)
  assert.ok(a!.name !== b!.name && a!.label !== b!.label)
})

test('an unchanged status stays the same object, and two Services never share a status name', () => {
  const statuses = new BgpStatuses('m')
  const [a, b] = statuses.of(plan({ 'x/a-b': ['p'], 'x-a/b': ['p'] }))
  assert.notEqual(a!.metadata.name, b!.metadata.name)
  const [same, other] = statuses.of(plan({ 'x/a-b': ['p'], 'x-a/b': ['p', 'q'] }))
  assert.equal(same, a)
  assert.notEqual(other, b)
  assert.equal(other!.metadata.name, b!.metadata.name)
})

const answering = (interfaces: Record<string, string[]>) =>
  ({
    node: 'n1',
    l2: {
      statuses: Object.entries(interfaces).map(([service, names]) => ({
        service,
        interfaces: names,
      })),
    },
  }) as unknown as SpeakerPlan

test('each Service that this node answers for has one ServiceL2Status, which lists no interfaces when it means all', () => {
  const statuses = new L2Statuses('metallb-system')
  const [some, all] = statuses.of(answering({ 'shop/web': ['eth0', 'eth1'], 'shop/api': [] }))
  assert.equal(some!.kind, 'ServiceL2Status')
  assert.match(some!.metadata.name, /^l2-[0-9a-f]{12}$/)
  assert.deepEqual(some!.metadata.labels, {
    'metallb.io/node': 'n1',
    'metallb.io/service-name': 'web',
    'metallb.io/service-namespace': 'shop',
  })
  const of = { node: 'n1', serviceNamespace: 'shop' }
  const interfaces = [{ name: 'eth0' }, { name: 'eth1' }]
  assert.deepEqual(some!.status, { ...of, serviceName: 'web', interfaces })
  assert.deepEqual(all!.status, { ...of, serviceName: 'api' })
  const next = statuses.of(answering({ 'shop/web': ['eth0', 'eth1'], 'shop/api': ['eth0'] }))
  assert.equal(next[0], some)
  assert.notEqual(next[1], all)
  assert.deepEqual(statuses.of({ node: 'n1' } as SpeakerPlan), [])
})

const problem: Problem = {
  kind: 'BGPPeer',
  namespace: 'm',
  name: 'tor',
  path: 'spec.x',
  code: 'bad',
  message: 'no',
}

test('a ConfigurationState lists every problem, and changes only when the problems change', () => {
  const reporter = { namespace: 'm', node: 'n1' }
  const good = configurationState(reporter, [], 1000)
  assert.equal(good.metadata.name, 'speaker-n1')
  assert.equal(good.status.result, 'Valid')
  assert.equal(configurationState(reporter, [], 2000, good), good)
  const bad = configurationState(reporter, [problem], 3000, good)
  assert.equal(bad.status.result, 'Invalid')
  assert.equal(bad.status.errorSummary, 'BGPPeer m/tor spec.x: no')
  assert.equal(bad.status.conditions?.[0]?.lastTransitionTime, '1970-01-01T00:00:03Z')
  const worse = configurationState(reporter, [problem, problem], 9000, bad)
  assert.equal(worse.status.conditions?.[0]?.lastTransitionTime, '1970-01-01T00:00:03Z')
})

test('with warnings alone the configuration is valid, and the condition lists them', () => {
  const warning = { ...problemOf('tor', 'matches nothing'), severity: 'warning' } as const
  const { status } = configurationState({ namespace: 'm' }, [warning], 0)
  assert.deepEqual([status.result, status.errorSummary], ['Valid', undefined])
  assert.equal(status.conditions?.[0]?.message, 'warning: BGPPeer m/tor spec.x: matches nothing')
  const mixed = configurationState({ namespace: 'm' }, [problemOf('a', 'no'), warning], 0)
  assert.equal(mixed.status.errorSummary, 'BGPPeer m/a spec.x: no')
})

test('the controller has a ConfigurationState of its own', () => {
  const state = configurationState({ namespace: 'm' }, [], 0)
  assert.equal(state.metadata.name, 'controller')
  assert.equal(state.status.conditions?.[0]?.type, 'poolReconcilerValid')
})

const problemOf = (name: string, message: string): Problem => ({
  kind: 'BGPPeer',
  namespace: 'm',
  name,
  path: 'spec.x',
  code: 'bad',
  message,
})
const many = (count: number) =>
  Array.from({ length: count }, (_, at) => problemOf(`p${at}`, 'must be something else'))

test('printProblems() prints each problem on its own line', () => {
  const text = printProblems([problemOf('a', 'no'), problemOf('b', 'never')], 100)
  assert.equal(text, 'BGPPeer m/a spec.x: no\nBGPPeer m/b spec.x: never')
  assert.equal(printProblems([], 100), '')
})

test('printProblems() never exceeds the limit, and counts the problems that do not fit', () => {
  for (let max = 200; max < 400; max++) {
    const lines = printProblems(many(50), max).split('\n')
    assert.ok(lines.join('\n').length <= max)
    const [, count] = /^and (\d+) more/.exec(lines.at(-1)!)!
    assert.equal(lines.length - 1 + Number(count), 50)
  }
})

test('printProblems() uses nearly all of the length that the API server accepts', () => {
  const text = printProblems(many(10_000), MESSAGE_MAX)
  assert.ok(text.length <= MESSAGE_MAX)
  assert.ok(text.length > MESSAGE_MAX - 200)
})

test('a long problem with a line break is shortened to one line, and the others follow', () => {
  const text = printProblems([problemOf('a', `x\n${'y'.repeat(40_000)}`), ...many(2)], 2_000)
  const [first, ...others] = text.split('\n')
  assert.equal(first!.length, 1_024)
  assert.match(first!, /^BGPPeer m\/a spec\.x: x y+…$/)
  assert.equal(others.length, 2)
})

test('a long problem is never cut in the middle of a character', () => {
  const { length } = 'BGPPeer m/a spec.x: '
  const text = printProblems([problemOf('a', '𝄞'.repeat(2_000))], 10_000)
  assert.ok(text.isWellFormed())
  const other = printProblems(
    [problemOf('a', `${'x'.repeat(length % 2)}x${'𝄞'.repeat(2_000)}`)],
    10_000,
  )
  assert.ok(other.isWellFormed())
})
