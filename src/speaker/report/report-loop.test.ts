// Proves what a running speaker reports about its LAN: other clusters, its own silence, and two interfaces.
import assert from 'node:assert/strict'
import test from 'node:test'
import { eventually } from '../../../test/support/harness/eventually.ts'
import { temporaryFolder } from '../../../test/support/harness/folder.ts'
import { l2Ad, node, pool, service, slice, world } from '../../../test/support/objects/build.ts'
import { startSpeaker } from '../../../test/support/processes/start-speaker.ts'
import { readReports } from '../../folder/status-folder.ts'
import { version } from '../../program/installed-file.ts'
import type { StateReport } from '../../report/reported-states.ts'
import { OwnNodeView } from '../../report/verdict/own-node.ts'

const OBJECTS = [
  pool('p', ['192.0.2.0/24']),
  node('n1'),
  l2Ad('all'),
  service('web', {}, { ips: ['192.0.2.2'] }),
  slice('web', [{ nodeName: 'n1', addresses: ['10.1.0.1'] }]),
]
const MACHINE = { address: '192.0.2.2', mac: '02:00:00:00:00:09' }
const CONFLICT = { ...MACHINE, interface: 'eth0', at: 1 }

test('a cluster that waits for an address is a warning, and makes nothing invalid', async () => {
  using files = temporaryFolder()
  const { component, l2, newEvents } = startSpeaker(files.dir)
  l2.openConflicts = [{ ...CONFLICT, cause: 'waitingCluster' }]
  await component.pass(world(OBJECTS))
  await component.finish()
  assert.match(
    newEvents().join(),
    /nodeAssigned web.*addressConflict web: .*another cluster .* waits/,
  )
  const [state] = readReports<StateReport>(files.dir, 'ConfigurationState', '')
  const { result, conflicts, waitingClusters } = state!.status!
  assert.deepEqual([result, conflicts, waitingClusters], ['Valid', undefined, [MACHINE]])
})

test('an elected node without a status probes, or leaves the address to another machine', async () => {
  using files = temporaryFolder()
  const { component, l2 } = startSpeaker(files.dir)
  l2.openConflicts = [{ ...CONFLICT, cause: 'otherCluster', isSilent: true }]
  await component.pass(world(OBJECTS))
  await component.finish()
  const plan = { ...component.plan()!, l2: { statuses: [] } }
  const reasons = [[], plan.conflicts].map((conflicts) =>
    new OwnNodeView({ ...plan, conflicts }, []).whyNoAnswer(plan.services[0]!),
  )
  assert.deepEqual(reasons, ['probing', 'addressTaken'])
})

test('the event nodeAssigned waits until the node answers', async () => {
  using files = temporaryFolder()
  const { component, l2, newEvents } = startSpeaker(files.dir)
  const objects = world(OBJECTS)
  l2.silentAddresses = new Set([MACHINE.address])
  await component.pass(objects)
  assert.deepEqual(newEvents(), [])
  l2.silentAddresses = new Set()
  l2.emit('conflict')
  await component.pass(objects)
  await component.finish()
  assert.match(newEvents().join(), /^nodeAssigned web/)
})

test('the state names the version, and the interface that answers because of a route', async () => {
  using files = temporaryFolder()
  const { component, l2 } = startSpeaker(files.dir)
  const routed = { insteadOf: 'eth0', subnets: ['192.0.2.0/24'] }
  l2.names = ['eth0', 'eth1']
  l2.faults = { eth1: { routed } }
  await component.pass(world(OBJECTS))
  await component.finish()
  const [state] = readReports<StateReport>(files.dir, 'ConfigurationState', '')
  assert.deepEqual(state!.status!.routedInterfaces, [{ name: 'eth1', ...routed }])
  assert.equal(state!.status!.version, version())
})

test('the state has the facts of a drain as long as it has the condition', async () => {
  using files = temporaryFolder()
  const { component } = startSpeaker(files.dir)
  const causes = () =>
    readReports<StateReport>(files.dir, 'ConfigurationState', '')[0]?.status?.drain?.causes
  await component.pass(world([node('n1', { 'ferrule.dev/drain': '' })]))
  await eventually(() => assert.deepEqual(causes(), ['drainLabel']))
  await component.pass(world([node('n1')]))
  await component.finish()
  assert.equal(causes(), undefined)
})
