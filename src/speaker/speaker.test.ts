import assert from 'node:assert/strict'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import test from 'node:test'
import { parse } from 'yaml'
import { eventually } from '../../test/support/harness/eventually.ts'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import { bgpAd, node, peer, pool, service, slice, world } from '../../test/support/objects/build.ts'
import { startSpeaker } from '../../test/support/processes/start-speaker.ts'
import { printPlan } from '../render/print.ts'

const web = (ips: string[]) => service('web', { clusterIP: '10.96.0.1' }, { ips })
const given = (...services: ReturnType<typeof web>[]) =>
  world([
    ...[node('n1'), pool('p', ['192.0.2.0/24']), bgpAd('a'), peer('tor'), ...services],
    slice('web', [{ nodeName: 'n1', addresses: ['10.1.0.1'] }]),
  ])

test('a Service is announced and withdrawn, and each is logged once', async () => {
  using files = temporaryFolder()
  const { component, texts, serviceLog } = startSpeaker(files.dir)
  const served = given(web(['192.0.2.1']))
  await component.pass(served)
  await component.pass(served)
  assert.match(texts[0]!, /network 192\.0\.2\.1\/32/)
  await component.pass(given(web([])))
  assert.doesNotMatch(texts.at(-1)!, /network 192/)
  await component.pass(given())
  assert.deepEqual(serviceLog(), [
    'serviceAnnounced default/web bgp',
    'serviceWithdrawn default/web bgp no address is allocated yet',
  ])
  await component.finish()
})

test('a change of endpoints or of another node that changes no announcement asks FRR for nothing', async () => {
  using files = temporaryFolder()
  const { component, texts, frr } = startSpeaker(files.dir)
  const before = given(web(['192.0.2.1']))
  await component.pass(before)
  const { slices } = world([slice('web', [{ nodeName: 'n2', addresses: ['10.1.0.2'] }])])
  await component.pass({ ...before, slices })
  assert.equal(texts.length, 1)
  const nodes = new Map([...before.nodes, ['n2', node('n2')]])
  await component.pass({ ...before, slices, nodes })
  const heartbeat = new Map([...nodes, ['n2', node('n2', {}, { conditions: [] })]])
  await component.pass({ ...before, slices, nodes: heartbeat })
  assert.equal(texts.length, 1)
  frr.emit('change')
  await component.pass({ ...before, slices, nodes })
  assert.equal(texts.length, 2, 'FRR may run something else')
  await component.pass({ ...before, slices: new Map() })
  assert.doesNotMatch(texts.at(-1)!, /network 192/)
  await component.finish()
})

test('a ServiceBGPStatus names the peers, and is deleted when the announcement ends', async () => {
  using files = temporaryFolder()
  const dir = files.path('.status/ServiceBGPStatus/m')
  const { component } = startSpeaker(files.dir)
  await component.pass(given(web(['192.0.2.1'])))
  await component.finish()
  const [file] = readdirSync(dir)
  const { status } = parse(readFileSync(`${dir}/${file}`, 'utf8'))
  assert.deepEqual(status.peers, ['tor'])
  assert.ok(existsSync(files.path('.status/ConfigurationState/m/speaker-n1.yaml')))
  const next = startSpeaker(files.dir)
  await next.component.pass(given())
  await next.component.finish()
  assert.deepEqual(readdirSync(dir), [])
})

test('the ConfigurationState shows a new warning about a permission, although no plan changes', async () => {
  using files = temporaryFolder()
  const { component } = startSpeaker(files.dir)
  const world = given()
  await component.pass(world)
  const about = { kind: 'API', namespace: '', name: 'secrets in other', path: '' }
  const warning = { ...about, code: 'forbidden', message: 'no', severity: 'warning' } as const
  component.follow({ ...world, apiWarnings: [warning] })
  await eventually(() => {
    const path = files.path('.status/ConfigurationState/m/speaker-n1.yaml')
    const { result, conditions } = parse(readFileSync(path, 'utf8')).status
    assert.deepEqual(
      [result, conditions[0].message],
      ['Valid', 'warning: API secrets in other: no'],
    )
  })
  await component.finish()
})

test('in a cluster with too many nodes and Services there is no ServiceBGPStatus and no event of each node', async () => {
  using files = temporaryFolder()
  const { component, newEvents } = startSpeaker(files.dir, { serviceBgpStatusMax: 0 })
  await component.pass(given(web(['192.0.2.1'])))
  await component.finish()
  assert.equal(existsSync(files.path('.status/ServiceBGPStatus/m')), false)
  assert.deepEqual(newEvents(), [])
})

test('without FRR a pass fails, but still makes the plan and writes the status objects', async () => {
  using files = temporaryFolder()
  const { component, frr } = startSpeaker(files.dir)
  frr.isAway = true
  await assert.rejects(component.pass(given(web(['192.0.2.1']))), /no FRR/)
  await component.finish()
  assert.match(printPlan(component.plan(), 0), /"announce":true/)
  assert.equal(readdirSync(files.path('.status/ServiceBGPStatus/m')).length, 1)
})

test('a failed pass is repeated without a new world, and then counts as passed', async () => {
  using files = temporaryFolder()
  const { component, frr, texts } = startSpeaker(files.dir)
  frr.isAway = true
  component.follow(given(web(['192.0.2.1'])))
  await eventually(() =>
    assert.deepEqual(component.progress(), { hasPassed: true, failures: ['no FRR'] }),
  )
  frr.isAway = false
  await eventually(() => assert.deepEqual(component.progress().failures, []))
  assert.match(texts[0]!, /network 192\.0\.2\.1\/32/)
  await component.finish()
})

test('a speaker has not passed while FRR hangs, and then gives FRR only the latest world', async () => {
  using files = temporaryFolder()
  const { component, frr, texts } = startSpeaker(files.dir)
  const release = Promise.withResolvers<void>()
  frr.stuck = release.promise
  component.follow(given(web(['192.0.2.1'])))
  await eventually(() => assert.equal(frr.waiting, 1))
  for (const ip of ['192.0.2.2', '192.0.2.3']) component.follow(given(web([ip])))
  assert.equal(component.progress().hasPassed, false)
  release.resolve()
  const networks = () => texts.map((text) => /network (192\S+)/.exec(text)?.[1])
  await eventually(() => assert.deepEqual(networks(), ['192.0.2.1/32', '192.0.2.3/32']))
  await component.finish()
})

const ASSIGNED = 'nodeAssigned web: announcing from node "n1" with protocol "bgp"'

test('an event is sent when this node begins to announce a Service, and not for further passes', async () => {
  using files = temporaryFolder()
  const { component, newEvents } = startSpeaker(files.dir)
  await component.pass(given(web([])))
  assert.deepEqual(newEvents(), [])
  await component.pass(given(web(['192.0.2.1'])))
  assert.deepEqual(newEvents(), [ASSIGNED])
  const served = web(['192.0.2.1'])
  const labelled = { ...served, metadata: { ...served.metadata, labels: { team: 'a' } } }
  await component.pass(given(labelled))
  assert.deepEqual(newEvents(), [])
  const { metadata } = labelled
  await component.pass(given({ ...labelled, metadata: { ...metadata, uid: 'created anew' } }))
  assert.deepEqual(newEvents(), [ASSIGNED])
  await component.finish()
})

test('after a restart of the speaker, no event is sent for a Service that FRR announced all the time', async () => {
  using files = temporaryFolder()
  const before = startSpeaker(files.dir)
  await before.component.pass(given(web(['192.0.2.1'])))
  await before.component.finish()
  const after = startSpeaker(files.dir, { text: before.texts.at(-1)! })
  await after.component.pass(given(web(['192.0.2.1'])))
  assert.deepEqual(after.newEvents(), [])
  await after.component.pass(given(web([])))
  await after.component.pass(given(web(['192.0.2.1'])))
  assert.deepEqual(after.newEvents(), [ASSIGNED])
  await after.component.finish()
})

test('the event is sent once, as soon as FRR is reachable and announces the Service', async () => {
  using files = temporaryFolder()
  const { component, frr, newEvents } = startSpeaker(files.dir)
  frr.isAway = true
  await assert.rejects(component.pass(given(web(['192.0.2.1']))), /no FRR/)
  assert.deepEqual(newEvents(), [])
  frr.isAway = false
  await component.pass(given(web(['192.0.2.1'])))
  assert.deepEqual(newEvents(), [ASSIGNED])
  frr.isAway = true
  await assert.rejects(component.pass(given(web(['192.0.2.1']))), /no FRR/)
  frr.isAway = false
  await component.pass(given(web(['192.0.2.1'])))
  assert.deepEqual(newEvents(), [])
  await component.finish()
})
