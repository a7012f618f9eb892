import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { FileReport } from './file-report.ts'
import { buildKubeFor, type Job, jobsOf } from './jobs.ts'
import { Results } from './results.ts'
import { runJobs } from './schedule.ts'
import { testFile } from './tiers.ts'

for (const [path, tier] of [
  ['test/cases/cases.test.ts', 'pure'],
  ['test/net/expectation.test.ts', 'pure'],
  ['src/webhook/server.test.ts', 'local'],
  ['test/net/bfd.test.ts', 'net'],
  ['test/sim/small-rings.test.ts', 'sim'],
] as const) {
  test(`${path} is in the tier ${tier}`, () => assert.equal(testFile(path).tier, tier))
}

test('a file that calls frrVersions runs once with each of them', () => {
  assert.equal(testFile('test/net/bfd.test.ts').hasFrrVersions, true)
  assert.equal(testFile('test/net/malformed.test.ts').hasFrrVersions, false)
})

for (const [path, env, edges] of [
  ['test/kube/source.test.ts', {}, ['oldest', 'newest']],
  ['test/kube/source.test.ts', { TEST_KUBE: 'oldest' }, []],
  ['test/kube/source.test.ts', { KUBEBUILDER_ASSETS: '/opt/kube' }, []],
  ['test/kube/explain.test.ts', {}, []],
] as const) {
  test(`${path} with ${JSON.stringify(env)} runs with ${edges.length} more API servers`, () => {
    const jobs = jobsOf([testFile(path)], [], env)
    assert.deepEqual(
      jobs.map((job) => job.env.TEST_KUBE),
      [undefined, ...edges],
    )
    assert.deepEqual(buildKubeFor(jobs).argv.slice(2), edges)
  })
}

test('a file that starts nodes is found by its imports', () => {
  assert.equal(testFile('test/containerlab/one-router.test.ts').hasNodes, true)
  assert.equal(testFile('test/cluster/route.test.ts').hasNodes, false)
})

test('the longest jobs start first, and measurements run last and alone', async () => {
  const job = (name: string, isAlone = false): Job => ({ name, argv: [], env: {}, isAlone })
  const started: string[] = []
  let running = 0
  await runJobs({
    jobs: [
      job('alone', true),
      job('short'),
      job('new'),
      { ...job('marked'), isLong: true },
      job('alone too', true),
      job('long'),
    ],
    width: 2,
    seconds: new Map([
      ['short', 1],
      ['long', 900],
    ]),
    kube: Promise.resolve(),
    run: async ({ name, isAlone }) => {
      running++
      assert.ok(running <= (isAlone ? 1 : 2))
      started.push(name)
      await Promise.resolve()
      running--
    },
  })
  assert.deepEqual(started, ['long', 'marked', 'new', 'short', 'alone', 'alone too'])
})

test('jobs that need Kubernetes wait until it is built, and the others do not', async () => {
  const events: string[] = []
  const built = Promise.withResolvers<void>()
  await runJobs({
    jobs: [
      { name: 'cluster', argv: [], env: {}, needsKube: true },
      { name: 'net', argv: [], env: {} },
    ],
    width: 2,
    seconds: new Map(),
    kube: built.promise.then(() => void events.push('built')),
    run: async ({ name }) => {
      events.push(name)
      if (name === 'net') built.resolve()
    },
  })
  assert.deepEqual(events, ['net', 'built', 'cluster'])
})

test('half of the jobs at a time may have nodes, and the others run meanwhile', async () => {
  const nodes = (name: string): Job => ({ name, argv: [], env: {}, hasNodes: true })
  const events: string[] = []
  await runJobs({
    jobs: [{ name: 'net', argv: [], env: {} }, nodes('install'), nodes('drain')],
    width: 2,
    seconds: new Map(),
    kube: Promise.resolve(),
    run: async ({ name }) => {
      events.push(name)
      await new Promise(setImmediate)
      events.push(`${name} ended`)
    },
  })
  const ofNodes = events.filter((event) => !event.startsWith('net'))
  assert.deepEqual(ofNodes, ['install', 'install ended', 'drain', 'drain ended'])
  assert.ok(events.indexOf('net') < events.indexOf('install ended'))
})

const FAILURE = '✖ a route\nError: no route\n    at hears (hearing.ts:1)\n  [cause]: timeout'
const SUMMARY = '✖ a route in net.test.ts: Error: no route [cause]: timeout'

for (const [attempt, failures, says] of [
  ['passes', [], `unstable, passed only at the second attempt:\n  ${SUMMARY}`],
  ['fails', [FAILURE], SUMMARY],
] as const) {
  test(`a failed job runs again and ${attempt}`, (t) => {
    const { mock } = t.mock.method(console, 'log', () => {})
    const report = (failures: readonly string[]): FileReport => {
      const passed = failures.length > 0 ? 0 : 1
      return { file: 'net.test.ts', passed, skipped: 0, seconds: 1, failures, skippedBecause: [] }
    }
    const results = new Results()
    results.add(report([FAILURE]))
    results.forget('net.test.ts')
    results.add(report(failures))
    mock.resetCalls()
    assert.equal(results.end(2), failures.length === 0)
    const [summary] = mock.calls.map(({ arguments: [line] }) => line)
    assert.equal(summary, `\n${says}`)
  })
}
