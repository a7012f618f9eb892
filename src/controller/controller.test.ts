import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { test } from 'node:test'
import { eventually } from '../../test/support/harness/eventually.ts'
import { serviceYaml, temporaryFolder } from '../../test/support/harness/folder.ts'
import { NAMESPACE, pool, service, world } from '../../test/support/objects/build.ts'
import { openFolder } from '../folder/folder.ts'
import { contestedStatus } from '../kube/source.ts'
import { Metrics } from '../metrics/record.ts'
import { WorldSnapshot } from '../process/snapshot.ts'
import { openLog } from '../program/log.ts'
import { Controller } from './controller.ts'

const FILES = {
  'a.yaml': serviceYaml('a'),
  'pool.yaml':
    '{apiVersion: metallb.io/v1beta1, kind: IPAddressPool, metadata: {name: p}, spec: {addresses: [192.0.2.0/24]}}',
}
const STATUS = '.status/Service/default/a.yaml'

const sourceAt = (dir: string) =>
  openFolder({ dir, namespace: NAMESPACE, onError: assert.fail, watch: false })

function startController(dir: string, hasSpeaker = false) {
  const source = sourceAt(dir)
  const snapshot = new WorldSnapshot({ namespace: NAMESPACE, lbClass: '' })
  const metrics = new Metrics({ controller: true })
  const controller = new Controller({ source, log: openLog('none'), metrics, hasSpeaker })
  const pass = () => {
    snapshot.update(source.takeChanges())
    return controller.pass(snapshot.world(0))
  }
  return { source, pass, [Symbol.asyncDispose]: () => source[Symbol.asyncDispose]() }
}

test('a pass waits for no write, and fails as long as a write fails', async () => {
  using files = temporaryFolder({ ...FILES, '.status': 'a file' })
  await using started = startController(files.dir)
  const { source, pass } = started
  const passDue = new Promise<void>((resolve) => source.onChange(resolve))
  await pass()
  await passDue
  await assert.rejects(pass(), /cannot write .*\.status/)
  await assert.rejects(source.writes.flush())
  files.remove('.status')
  await eventually(() => assert.ok(existsSync(files.path(STATUS))))
  await eventually(pass)
})

test('beside a speaker, the first pass waits for the addresses', async () => {
  using files = temporaryFolder(FILES)
  await using started = startController(files.dir, true)
  await started.pass()
  assert.ok(existsSync(files.path(STATUS)))
})

test('a controller that leads again does not prefer the holders of its earlier term', async () => {
  using files = temporaryFolder({})
  await using source = sourceAt(files.dir)
  let endTerm = () => {}
  const controller = new Controller({
    source,
    log: openLog('none'),
    metrics: new Metrics({ controller: true }),
    leadership: {
      onChange: (listener) => {
        endTerm = listener
      },
    },
  })
  const pools = [pool('p', ['192.0.2.0/24'])]
  const holder = (name: string, created: number) =>
    service(name, {}, { created, ips: ['192.0.2.7'] })
  await controller.pass(world([...pools, holder('earlier', 2)]))
  endTerm()
  await controller.pass(world([...pools, holder('earlier', 2), holder('meanwhile', 1)]))
  const losers = controller.plan()?.decisions.flatMap(({ key, lost }) => (lost ? key : []))
  assert.deepEqual(losers, ['default/earlier'])
})

test('the controller reports a grace period once, and calls for a pass at its end', async (t) => {
  using files = temporaryFolder({})
  await using source = sourceAt(files.dir)
  const events: string[] = []
  const controller = new Controller({
    source,
    log: openLog('none'),
    metrics: new Metrics({ controller: true }),
    record: ({ type, reason }) => events.push(`${type} ${reason}`),
    gracePeriodMs: 10_000,
  })
  const given = [pool('p', ['192.0.2.0/24']), service('web', {}, { ips: ['198.51.100.1'] })]
  t.mock.timers.enable({ apis: ['setTimeout'] })
  controller.onChange(() => events.push('pass'))
  for (const now of [0, 4_000]) await controller.pass(world(given, { now }))
  t.mock.timers.tick(6_000)
  t.mock.timers.reset()
  await controller.pass(world(given, { now: 10_000 }))
  assert.deepEqual(events, [
    'Normal AddressKept',
    'pass',
    'Warning ClearAssignment',
    'Normal IPAllocated',
  ])
})

test('a second writer of its ConfigurationState leaves the configuration valid', async (t) => {
  using files = temporaryFolder({})
  await using source = sourceAt(files.dir)
  const written = t.mock.method(source.writes, 'setObjects')
  const metrics = new Metrics({ controller: true })
  const ref = { kind: 'ConfigurationState', namespace: NAMESPACE, name: 'controller' }
  const problems = [contestedStatus(ref, '"controller"')]
  await new Controller({ source, log: openLog('none'), metrics }).pass({ ...world([]), problems })
  assert.partialDeepStrictEqual(written.mock.calls[0]!.arguments[2], [
    { status: { result: 'Valid' } },
  ])
})
