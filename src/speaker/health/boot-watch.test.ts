import assert from 'node:assert/strict'
import { type TestContext, test } from 'node:test'
import { eventually } from '../../../test/support/harness/eventually.ts'
import { type Given, node, service, slice, world } from '../../../test/support/objects/build.ts'
import { openLog } from '../../program/log.ts'
import { BOOT_MS, BootWatch } from './boot-watch.ts'

const OWN = 'http://127.0.0.1:10256/livez'
const OTHER = 'http://10.0.0.2:10256/livez'
const METRICS = 'http://127.0.0.1:10249/metrics'
const metric = (what: string, labels: string, value: string): string =>
  `kubeproxy_sync_proxy_rules_last_${what}timestamp_seconds${labels} ${value}\n`
const V4 = '{ip_family="IPv4"}'
const V6 = '{ip_family="IPv6"}'
const QUEUED = metric('queued_', V4, '1.7e+09') + metric('queued_', V6, '1.7e+09')
const SYNCED = QUEUED + metric('', V4, '1.7e+09') + metric('', V6, '1.7e+09')

const NODES = [1, 2].map((at) =>
  node(
    `n${at}`,
    {},
    {
      addresses: [{ type: 'InternalIP', address: `10.0.0.${at}` }],
      conditions: [{ type: 'Ready', status: 'True' }],
    },
  ),
)
const HERE = { nodeName: 'n1', addresses: ['10.1.0.5'] }
const THERE = { nodeName: 'n2', addresses: ['10.2.0.5'] }
const web = (endpoints: Record<string, unknown>[], spec = {}): Given[] => [
  service('web', spec),
  slice('web', endpoints),
]

interface Machine {
  /** By URL: a status, or the text of an answer 200. */
  answers?: Record<string, number | string>
  objects?: Given[]
  /** The addresses that a route covers, and those that answer. */
  routed?: string[]
  reached?: string[]
  ageMs?: number
}

async function boot(t: TestContext, machine: Machine) {
  const events: string[] = []
  const changes: string[] = []
  const causes = () =>
    watch
      .causes()
      .map(({ because }) => because)
      .join()
  const watch: BootWatch = new BootWatch({
    everyMs: 1,
    log: openLog('info', { write: (line) => events.push(JSON.parse(line).event) }),
    onChange: () => changes.push(causes()),
    networkAgeMs: async () => machine.ageMs ?? 0,
    hasRouteTo: async (pods) => pods.some(({ text }) => machine.routed?.includes(text)),
    reaches: async ({ text }) => machine.reached?.includes(text) ?? false,
    async read(url) {
      const answer = machine.answers?.[url]
      if (typeof answer === 'string') return { status: 200, text: answer }
      return answer === undefined ? undefined : { status: answer, text: '' }
    },
  })
  t.after(() => watch[Symbol.dispose]())
  watch.follow({ ...world([...NODES, ...(machine.objects ?? [])]), node: 'n1' })
  await watch.start()
  return { causes, changes, events }
}

const NO_RULES = 'noProxyRules'
const NO_PODS = 'noPodNetwork'
for (const [what, machine, expected] of [
  ['no node has a proxy', {}, ''],
  ['only another node has a proxy', { answers: { [OTHER]: 200 } }, NO_RULES],
  ['kube-proxy answers before its rules', { answers: { [OWN]: 200, [METRICS]: QUEUED } }, NO_RULES],
  [
    'kube-proxy 1.28 does so',
    { answers: { [OWN]: 200, [METRICS]: metric('', '', '0') } },
    NO_RULES,
  ],
  ['one IP family has rules', { answers: { [METRICS]: QUEUED + metric('', V6, '1') } }, NO_RULES],
  ['kube-proxy has rules', { answers: { [OTHER]: 200, [METRICS]: SYNCED } }, ''],
  ['a proxy has no metrics', { answers: { [OWN]: 200, [OTHER]: 200 } }, ''],
  [
    'the proxy listens only on the address of its node',
    { answers: { 'http://10.0.0.1:10256/livez': 200, [OTHER]: 200 } },
    '',
  ],
  [
    'only another node has Cilium',
    { answers: { [OTHER]: 404, 'http://10.0.0.2:10256/healthz': 200 } },
    NO_RULES,
  ],
  ['no way leads to a Pod', { objects: web([THERE]) }, NO_PODS],
  [
    'only its own Pod has a route',
    { objects: web([HERE, HERE, THERE]), routed: ['10.1.0.5'] },
    NO_PODS,
  ],
  ['a route leads to a Pod', { objects: web([HERE, THERE]), routed: ['10.2.0.5'] }, ''],
  ['a Pod answers by the default route', { objects: web([THERE]), reached: ['10.2.0.5'] }, ''],
  ['all Pods are on this node', { objects: web([HERE]) }, ''],
  [
    'the other Pod is not ready',
    { objects: web([{ ...THERE, conditions: { ready: false } }]) },
    '',
  ],
  ['the policy is Local', { objects: web([THERE], { externalTrafficPolicy: 'Local' }) }, ''],
  ["a Pod is in its host's network", { objects: web([{ ...THERE, addresses: ['10.0.0.2'] }]) }, ''],
  [
    'the boot was long ago',
    { answers: { [OTHER]: 200 }, objects: web([THERE]), ageMs: BOOT_MS },
    '',
  ],
] as [string, Machine, string][]) {
  test(`the gate waits for ${expected || 'nothing'} when ${what}`, async (t) => {
    assert.equal((await boot(t, machine)).causes(), expected)
  })
}

test('when all nodes boot, a node waits once another one has a proxy, and until it has both parts', async (t) => {
  const machine: Machine = { objects: web([THERE]) }
  const { changes, events } = await boot(t, machine)
  const steps: [Machine, string][] = [
    [{ answers: { [OTHER]: 200 } }, `${NO_RULES},${NO_PODS}`],
    [{ answers: {}, routed: ['10.2.0.5'] }, NO_RULES],
    [{ answers: { [METRICS]: SYNCED }, routed: [] }, ''],
  ]
  for (const [at, [news, expected]] of steps.entries()) {
    Object.assign(machine, news)
    await eventually(() => assert.deepEqual(changes.slice(at), [expected]))
  }
  assert.deepEqual(events, ['bootWait', 'bootWait', 'bootWait'])
})

test('the wait ends at its limit, with a warning', async (t) => {
  let now = 0
  t.mock.method(performance, 'now', () => now)
  const { causes, changes, events } = await boot(t, { objects: web([THERE]), ageMs: 60_000 })
  assert.equal(causes(), NO_PODS)
  now = BOOT_MS - 60_000
  await eventually(() => assert.deepEqual([changes, events], [[''], ['bootWait', 'bootWaitEnded']]))
})
