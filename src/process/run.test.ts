import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import test from 'node:test'
import { eventually } from '../../test/support/harness/eventually.ts'
import { serviceYaml, temporaryFolder } from '../../test/support/harness/folder.ts'
import { freePort } from '../../test/support/harness/free-port.ts'
import { raw } from '../../test/support/objects/build.ts'
import { type Problem, problemAt } from '../config/problem.ts'
import type { World } from '../config/world.ts'
import { Controller } from '../controller/controller.ts'
import { Metrics } from '../metrics/record.ts'
import { sharedFlags } from '../program/component-flags.ts'
import { onlyFlags } from '../program/flags.ts'
import { openLog } from '../program/log.ts'
import type { StatusReport } from '../status/status-report.ts'
import { AcceptedFile } from './accepted-file.ts'
import type { ProcessComponent } from './component.ts'
import { openSource, type SharedFlags } from './object-source.ts'
import { runComponents } from './run.ts'

/** A component that records its passes, and fails when `failure` is set. */
class Probe implements ProcessComponent {
  service = () => ({ node: 'n1', frrVersion: '', sessions: [], rejected: [], links: undefined })
  readonly name: string
  readonly seen: string[][] = []
  problemsSeen: readonly Problem[] = []
  failure: string | undefined
  left: string[] = []
  finished = 0
  world: World | undefined
  /** Runs in `finish`. */
  ending: () => Promise<void> = async () => {}

  constructor(name: string) {
    this.name = name
  }
  async pass(world: World): Promise<void> {
    this.seen.push([...world.services.keys()])
    this.problemsSeen = world.problems
    this.world = world
    if (this.failure !== undefined) throw new Error(this.failure)
  }
  accepted = () => this.world?.accepted
  plan(): unknown {
    return { passes: this.seen.length }
  }
  problems(): readonly Problem[] {
    const ref = { kind: 'BGPPeer', namespace: 'ns', name: 'r1' }
    return this.left.map((message) => problemAt(ref, 'spec', 'refused-by-frr', message))
  }
  async finish(): Promise<void> {
    this.finished++
    await this.ending()
  }
}

async function start(
  dir: string,
  args: string[],
  components: readonly ProcessComponent[],
  accepted?: AcceptedFile,
) {
  const flags: SharedFlags = onlyFlags(sharedFlags, ['--objects', dir, '--port=0', ...args], {})
  const lines: Record<string, unknown>[] = []
  const log = openLog('info', { write: (line) => lines.push(JSON.parse(line)) })
  const stop = new AbortController()
  const { source } = await openSource({ flags, log, component: 'controller', signal: stop.signal })
  const metrics = new Metrics({})
  const more = { finishMs: 50, ...(accepted ? { accepted } : {}) }
  const running = runComponents({
    source,
    flags,
    log,
    metrics,
    components,
    signal: stop.signal,
    ...more,
  })
  const end = async () => {
    stop.abort()
    const code = await running
    await source[Symbol.asyncDispose]()
    return code
  }
  const messages = () => lines.map(({ msg, error }) => [msg, error].filter(Boolean).join(': '))
  return { end, running, messages, metrics, source, log }
}

test('a change causes a pass of every component, and a stop finishes every component', async () => {
  using files = temporaryFolder({ 'a.yaml': serviceYaml('a') })
  const components = [new Probe('one'), new Probe('two')]
  const { end } = await start(files.dir, [], components)
  await eventually(() => assert.deepEqual(components[1]!.seen.at(-1), ['default/a']))
  files.write('b.yaml', serviceYaml('b'))
  const both = ['default/a', 'default/b']
  await eventually(() =>
    assert.deepEqual(
      components.map(({ seen }) => seen.at(-1)),
      [both, both],
    ),
  )
  assert.equal(await end(), 0)
  assert.deepEqual(
    components.map(({ finished }) => finished),
    [1, 1],
  )
})

test('only a process with a speaker says that FRR keeps its configuration', async () => {
  using files = temporaryFolder({})
  const lastWords = async (name: string) => {
    const { end, messages } = await start(files.dir, [], [new Probe(name)])
    await end()
    return messages().at(-1)
  }
  assert.equal(await lastWords('controller'), 'stopped')
  assert.equal(await lastWords('speaker'), 'stopped; FRR keeps its configuration')
})

for (const [what, ending, reason] of [
  ['fails', () => Promise.reject(new Error('no disk')), 'no disk'],
  ['hangs', () => new Promise<void>(() => {}), 'not finished within 0.05 s'],
] as const) {
  test(`when the finish of one component ${what}, the other components are finished, and the process ends`, async () => {
    using files = temporaryFolder()
    const components = [new Probe('one'), new Probe('two')]
    components[0]!.ending = ending
    const { end, messages } = await start(files.dir, [], components)
    assert.equal(await end(), 0)
    assert.equal(components[1]!.finished, 1)
    assert.ok(messages().includes(`stopped before all statuses were written: ${reason}`))
  })
}

const pool = (range: string) =>
  `{apiVersion: metallb.io/v1beta1, kind: IPAddressPool, metadata: {name: p}, spec: {addresses: [${range}]}}`

test('the world names a deleted pool during the grace period', async () => {
  using files = temporaryFolder({ 'pool.yaml': pool('192.0.2.0/24') })
  const probe = new Probe('probe')
  const { end } = await start(files.dir, ['--grace-period-ms=600000'], [probe])
  await eventually(() => assert.equal(probe.world?.config.pools.length, 1))
  files.remove('pool.yaml')
  await eventually(() => assert.deepEqual(probe.world?.deletedPools, new Set(['p'])))
  await end()
})

const metalLb = (logLevel: string) =>
  `{apiVersion: metallb.io/v1beta1, kind: MetalLB, metadata: {name: metallb}, spec: {logLevel: ${logLevel}}}`

test('the log level follows the MetalLB object, and the flag when there is no object', async () => {
  using files = temporaryFolder()
  const component = new Probe('one')
  const { end, messages, log } = await start(files.dir, ['--grace-period-ms=0'], [component])
  await eventually(() => assert.match(messages().join('\n'), /running/))
  const isLogged = (level: 'debug' | 'warn') => {
    const before = messages().length
    log[level]('is it heard?')
    return messages().length > before
  }
  assert.equal(isLogged('debug'), false)
  files.write('metallb.yaml', metalLb('debug'))
  await eventually(() => assert.equal(isLogged('debug'), true))
  files.write('metallb.yaml', metalLb('error'))
  await eventually(() => assert.equal(isLogged('warn'), false))
  const passes = component.seen.length
  // This object is rejected with a reason, and the last valid level stays.
  files.write('metallb.yaml', metalLb('loud'))
  await eventually(() => assert.ok(component.seen.length > passes))
  assert.equal(isLogged('warn'), false)
  const problemOfMetalLb = () => component.problemsSeen.find(({ kind }) => kind === 'MetalLB')
  assert.equal(problemOfMetalLb()?.path, 'spec.logLevel')
  files.remove('metallb.yaml')
  await eventually(() => assert.equal(isLogged('warn'), true))
  assert.equal(isLogged('debug'), false)
  await end()
})

test('a MetalLB object with another name or namespace has no effect', async () => {
  const elsewhere = metalLb('debug').replace('{name', '{namespace: other, name')
  using files = temporaryFolder({
    'a.yaml': elsewhere,
    'b.yaml': metalLb('debug').replace('{name: metallb}', '{name: mine}'),
  })
  const component = new Probe('one')
  const { end, messages, log } = await start(files.dir, [], [component])
  await eventually(() => assert.ok(component.seen.length > 0))
  log.debug('is it heard?')
  assert.equal(messages().includes('is it heard?'), false)
  await end()
})

test('a component that fails does not block the next component, and its error is logged once', async () => {
  using files = temporaryFolder()
  const [bad, good] = [new Probe('bad'), new Probe('good')]
  bad.failure = 'no disk'
  const { end, messages, metrics } = await start(files.dir, [], [bad, good])
  await eventually(() => assert.ok(good.seen.length >= 3))
  bad.failure = undefined
  await eventually(() => assert.match(messages().join('\n'), /the pass succeeds again/))
  await end()
  assert.equal(messages().filter((one) => one.includes('no disk')).length, 1)
  assert.match(await metrics.text(), /metallb_k8s_client_update_errors_total [1-9]/)
})

for (const [name, failure, left, code] of [
  ['all done', undefined, [], 0],
  ['a failure', 'no FRR', [], 1],
  ['something FRR refuses', undefined, ['a line'], 1],
] as const) {
  test(`--once ends after one pass, with ${code} after ${name}`, async () => {
    using files = temporaryFolder({ 'a.yaml': serviceYaml('a') })
    const component = new Probe('one')
    component.failure = failure
    component.left = [...left]
    const { running, source } = await start(files.dir, ['--once'], [component])
    assert.equal(await running, code)
    assert.deepEqual(component.seen, [['default/a']])
    await source[Symbol.asyncDispose]()
  })
}

test('the status page shows a pass that fails, and its later success', async () => {
  using files = temporaryFolder({ 'a.yaml': serviceYaml('a') })
  const port = await freePort()
  const probe = new Probe('probe')
  probe.failure = 'no power'
  const { end } = await start(files.dir, [`--port=${port}`], [probe])
  const get = async (path: string) => await fetch(`http://127.0.0.1:${port}${path}`)
  const headline = async () => ((await (await get('/status.json')).json()) as StatusReport).headline
  await eventually(async () => {
    assert.match((await headline()).text, /^The last pass failed and will be repeated: .*no power$/)
  })
  const page = await get('/')
  assert.equal(page.headers.get('content-type'), 'text/html; charset=utf-8')
  assert.match(await page.text(), /<main id="report"/)
  probe.failure = undefined
  files.write('b.yaml', serviceYaml('b'))
  await eventually(async () => assert.equal((await headline()).mood, 'idle'))
  await end()
})

const ACCEPTED = 'accepted-objects.metallb-system.json'

async function startWithFile(dir: string, stateDir: string, args: string[]) {
  const log = openLog('none')
  const options = { stateDir, frrConfigDir: '', namespace: 'metallb-system', nodeName: 'n1', log }
  const accepted = await AcceptedFile.open(options)
  const probe = new Probe('probe')
  const { end } = await start(dir, args, [probe], accepted)
  await eventually(() => assert.ok(probe.world))
  const close = async () => {
    await end()
    await accepted[Symbol.asyncDispose]()
  }
  return { probe, [Symbol.asyncDispose]: close }
}

test('an object that is left out keeps a speaker from being ready only when its file cannot be read', async () => {
  using files = temporaryFolder({ 'pool.yaml': pool('nonsense') })
  using state = temporaryFolder({ [ACCEPTED]: 'damaged' })
  const port = await freePort()
  const answers = (text: RegExp) =>
    eventually(async () =>
      assert.match(await (await fetch(`http://127.0.0.1:${port}/readyz`)).text(), text),
    )
  const run = () => startWithFile(files.dir, state.dir, [`--port=${port}`])
  {
    await using _damaged = await run()
    await answers(/^IPAddressPool .*\/p spec.*accepted-objects.* cannot be read/)
    assert.equal(readFileSync(state.path(ACCEPTED), 'utf8'), 'damaged')
    files.write('pool.yaml', pool('192.0.2.0/24'))
    await answers(/^ok/)
  }
  files.write('pool.yaml', pool('nonsense'))
  {
    await using _stored = await run()
    await answers(/^ok/)
  }
  state.remove(ACCEPTED)
  await using _missing = await run()
  await answers(/^ok/)
})

/** The uids of the Namespace and of a pool. The peer has another uid at each start. */
type Uids = readonly [namespace: string, pool: string]

for (const [title, before, now, isServed] of [
  ['the same cluster', ['n', 'p'], ['n', 'p'], true],
  ['another cluster', ['n', 'p'], ['other', 'p'], false],
  ['an earlier installation in the same Namespace', ['n', 'p'], ['n', 'other'], false],
  ['the same cluster, without the uid of its Namespace', ['', 'p'], ['n', 'p'], true],
  ['another cluster, without the uid of its Namespace', ['', 'p'], ['n', 'other'], false],
] as const) {
  test(`the stored version of a peer ${isServed ? 'counts' : 'does not count'}: ${title}`, async () => {
    using files = temporaryFolder()
    using state = temporaryFolder()
    const run = async ([namespace, pool]: Uids, peer: string, fields: object) => {
      const spec = { myASN: 64500, peerASN: 64501, peerAddress: '10.0.0.1', ...fields }
      const objects = [
        raw('Namespace', 'metallb-system', {}, namespace ? { uid: namespace } : {}),
        raw('IPAddressPool', 'p', { spec: { addresses: ['192.0.2.0/24'] } }, { uid: pool }),
        raw('BGPPeer', 'router', { spec }, { uid: peer }),
      ]
      files.write('all.yaml', objects.map((object) => JSON.stringify(object)).join('\n---\n'))
      await using running = await startWithFile(files.dir, state.dir, [])
      const { config, acceptedBefore } = running.probe.world!
      return [config.peers.length, acceptedBefore?.().config.peers.length ?? 0]
    }
    await run(before, 'first', { password: 'hush' })
    const peers = await run(now, 'second', { passwordSecret: { name: 'comes-later' } })
    assert.deepEqual(peers, isServed ? [1, 1] : [0, 0])
    const text = readFileSync(state.path(ACCEPTED), 'utf8')
    assert.equal(text.includes('hush'), isServed)
    assert.equal(JSON.parse(text).namespaceUid, now[0])
  })
}

test('without a folder or a cluster, the error names the missing flag', async () => {
  const flags = onlyFlags(sharedFlags, [], {})
  await assert.rejects(
    openSource({
      flags,
      log: openLog('none'),
      component: 'controller',
      signal: new AbortController().signal,
    }),
    /say where the objects are: --objects DIR/,
  )
})

test('--once lets two Services swap their addresses, which takes two writes for each', async () => {
  using files = temporaryFolder({
    'pool.yaml': JSON.stringify(
      raw('IPAddressPool', 'pool', { spec: { addresses: ['192.0.2.0/24'] } }),
    ),
  })
  const addressesAfter = async (...named: string[]) => {
    for (const [index, loadBalancerIP] of named.entries()) {
      const spec = { type: 'LoadBalancer', ports: [{ port: 80 }], loadBalancerIP }
      const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: `s${index}` }, spec }
      files.write(`s${index}.yaml`, JSON.stringify(service))
    }
    const flags = onlyFlags(sharedFlags, ['--objects', files.dir, '--once'], {})
    const edges = { flags, log: openLog('none'), signal: new AbortController().signal }
    await using opened = await openSource({ ...edges, component: 'controller' })
    const running = { ...edges, source: opened.source, metrics: new Metrics({ controller: true }) }
    assert.equal(await runComponents({ ...running, components: [new Controller(running)] }), 0)
    return named.map((_, index) => {
      const stored = readFileSync(files.path(`.status/Service/default/s${index}.yaml`), 'utf8')
      return /ip: (\S+)/.exec(stored)?.[1]
    })
  }
  await addressesAfter('192.0.2.1', '192.0.2.2')
  assert.deepEqual(await addressesAfter('192.0.2.2', '192.0.2.1'), ['192.0.2.2', '192.0.2.1'])
})
