import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DRILLS } from './drills.ts'
import { setUpFor } from './jobs.ts'
import { Results } from './results.ts'
import { runJobs } from './schedule.ts'
import { selectStages } from './selection.ts'
import { testFile, testFiles } from './tiers.ts'

for (const [path, tier] of [
  ['test/cases/cases.test.ts', 'pure'],
  ['test/net/expectation.test.ts', 'pure'],
  ['src/webhook/server.test.ts', 'local'],
  ['test/net/bfd.test.ts', 'net'],
  ['test/sim/small-rings.test.ts', 'sim'],
] as const) {
  test(`${path} is in the tier ${tier}`, () => assert.equal(testFile(path).tier, tier))
}

const FILES = testFiles()

function jobsFor(...args: string[]) {
  const stages = selectStages(args, FILES)
  assert.ok(typeof stages !== 'string', String(stages))
  return stages.flatMap(({ jobs }) => jobs)
}
const namesFor = (...args: string[]) => jobsFor(...args).map(({ name }) => name)

test('make test and make drills together run every file once, apart from other versions and seeds', () => {
  const jobs = [...jobsFor('all'), ...jobsFor('drills')].filter(
    ({ env }) => Object.keys(env).length === 0,
  )
  const paths = jobs.flatMap(({ argv }) => argv.filter((arg) => arg.endsWith('.test.ts')))
  assert.deepEqual(
    paths.sort(),
    FILES.map(({ path }) => path),
  )
})

test('every part of the drills has jobs', () => {
  for (const part of DRILLS.keys()) assert.notDeepEqual(jobsFor('drills', part), [])
})

test('the drills repeat a file with the other versions of FRR and of the API server', () => {
  assert.deepEqual(namesFor('drills', 'net/bfd.', 'kube/api-server.'), [
    'test/net/bfd.test.ts TEST_FRR=installed',
    'test/net/bfd.test.ts TEST_FRR=trixie',
    'test/kube/api-server.test.ts TEST_KUBE=oldest',
    'test/kube/api-server.test.ts TEST_KUBE=newest',
  ])
  const installed = setUpFor(jobsFor('drills', 'kube')).map(({ env }) => env.TEST_KUBE)
  assert.deepEqual(installed.filter(Boolean), ['oldest', 'newest'])
})

test('a tier runs a drill only when an argument names its file', () => {
  assert.deepEqual(namesFor('nodes'), ['test/nodes/first-route.test.ts'])
  assert.deepEqual(namesFor('nodes', 'proxies'), ['test/nodes/proxies.test.ts'])
})

test('the guests of a part get a processor each', () => {
  const stages = selectStages(['drills', 'layer2'], FILES)
  assert.ok(typeof stages !== 'string')
  for (const { jobs, isBusy = false } of stages)
    assert.deepEqual(new Set(jobs.map(({ tier }) => tier === 'guest')), new Set([isBusy]))
})

test('a run without any test fails', (t) => {
  t.mock.method(console, 'log', () => {})
  assert.equal(new Results().end(), false)
})

test('a drill with kubelets runs alone', () => {
  assert.equal(testFile('test/containerlab/two-makes.test.ts').isAlone, true)
  assert.equal(testFile('test/cluster/outage.test.ts').isAlone, false)
})

for (const [args, says] of [
  [['drills', 'topologys'], '"topologys" is no part, and selects no file'],
  [['drills', 'frr', 'imagez'], '"imagez" is no part, and selects no file'],
  [['net', 'kube/source'], '"kube/source" is no tier, and selects no file'],
  [['drills', '--help'], '"--help" runs no test'],
  [['all', '-v'], '"-v" runs no test'],
  [[], 'the arguments select no test'],
] as const) {
  test(`the arguments "${args.join(' ')}" are rejected`, () =>
    assert.equal(selectStages(args, FILES), says))
}

test('the longest jobs start first, and measurements run last and alone', async () => {
  const job = (name: string, isAlone = false) => ({
    name,
    tier: 'net' as const,
    argv: [],
    env: {},
    isAlone,
  })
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
    isReady: Promise.resolve(true),
    seconds: new Map([
      ['short', 1],
      ['long', 900],
    ]),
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

for (const [isGood, later] of [
  [true, ['net', 'alone']],
  [false, []],
] as const) {
  test(`only pure jobs run during a set-up that ${isGood ? 'passes' : 'fails'}`, async () => {
    const setUp = Promise.withResolvers<boolean>()
    const started: string[] = []
    const job = (name: string, tier: 'net' | 'pure') => ({ name, tier, argv: [], env: {} })
    const ended = runJobs({
      jobs: [job('net', 'net'), { ...job('alone', 'net'), isAlone: true }, job('pure', 'pure')],
      width: 4,
      seconds: new Map(),
      isReady: setUp.promise,
      run: async ({ name }) => started.push(name),
    })
    await new Promise(setImmediate)
    assert.deepEqual(started, ['pure'])
    setUp.resolve(isGood)
    await ended
    assert.deepEqual(started, ['pure', ...later])
  })
}

test('the summary has the time of each tier and the cause of each failure, and the run fails', (t) => {
  const { mock } = t.mock.method(console, 'log', () => {})
  const failures = ['✖ a route\nError: no route\n    at hears (hearing.ts:1)\n  [cause]: timeout']
  const results = new Results()
  results.add({
    file: 'net.test.ts',
    passed: 2,
    skipped: 0,
    seconds: 1,
    failures,
    figures: [],
    skippedBecause: [],
  })
  results.addJob('net', 4)
  results.addJob('net', 3)
  results.endStage('tests', 5)
  mock.resetCalls()
  assert.equal(results.end(), false)
  assert.deepEqual(
    mock.calls.map(({ arguments: [text] }) => text.trim()),
    [
      'tests: 5 s, 2 passed, 1 failed, 0 skipped\n  net              7 s in 2 jobs',
      '✖ a route in net.test.ts: Error: no route [cause]: timeout',
      '2 passed, 1 failed, 0 skipped',
    ],
  )
})
