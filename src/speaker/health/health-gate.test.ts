// The health gate in a running speaker, with a kube-proxy that the test controls.
import assert from 'node:assert/strict'
import { type TestContext, test } from 'node:test'
import { eventually } from '../../../test/support/harness/eventually.ts'
import { temporaryFolder } from '../../../test/support/harness/folder.ts'
import {
  bgpAd,
  l2Ad,
  node,
  peer,
  pool,
  service,
  slice,
  world,
} from '../../../test/support/objects/build.ts'
import { FakeMembers, startSpeaker } from '../../../test/support/processes/start-speaker.ts'
import type { HealthEdge } from './health-edge.ts'

const CHECK = 'http://10.0.0.1:30001/healthz'
const LIVEZ = 'http://127.0.0.1:10256/livez'
const NEVER = { both: 600_000, bgp: 600_000 }
const withPodOn = (nodeName: string) =>
  world([
    ...[pool('p', ['192.0.2.0/24']), bgpAd('all'), l2Ad('all'), peer('router'), node('n2')],
    node('n1', {}, { addresses: [{ type: 'InternalIP', address: '10.0.0.1' }] }),
    service(
      'web',
      { externalTrafficPolicy: 'Local', healthCheckNodePort: 30001 },
      { ips: ['192.0.2.2'] },
    ),
    slice('web', [{ nodeName, addresses: ['10.1.0.1'] }]),
  ])

/** A node that booted long ago. */
const edgeWith = (answers: Record<string, number>): HealthEdge => ({
  bootId: 'now',
  everyMs: 5,
  ask: async (url) => answers[url],
  networkAgeMs: async () => Number.POSITIVE_INFINITY,
  read: async () => undefined,
  hasRouteTo: async () => false,
  reaches: async () => false,
})

function start(t: TestContext, answers: Record<string, number>, waitMs = NEVER, text = '') {
  const files = temporaryFolder()
  const health = { ...edgeWith(answers), waitMs }
  const speaker = startSpeaker(files.dir, { health, text })
  t.after(() => speaker.component.finish().finally(() => files[Symbol.dispose]()))
  const announces = () => [
    /network 192\.0\.2\.2/.test(speaker.texts.at(-1)!),
    speaker.l2.answered.length > 0,
  ]
  return { ...speaker, announces }
}

test('the first Pod of a node attracts traffic when kube-proxy confirms it', async (t) => {
  const answers = { [CHECK]: 503 }
  const { component, announces } = start(t, answers)
  await component.pass(withPodOn('n2'))
  await component.pass(withPodOn('n1'))
  assert.deepEqual(announces(), [false, false])
  assert.deepEqual(component.plan()?.services[0]?.bgp, {
    announce: false,
    because: 'waitingForProxy',
    pool: 'p',
  })
  answers[CHECK] = 200
  await eventually(() => assert.deepEqual(announces(), [true, true]))
  await component.pass(withPodOn('n2'))
  assert.deepEqual(announces(), [false, false])
})

test('layer 2 gives up first', async (t) => {
  const { component, announces } = start(t, {}, { ...NEVER, both: 1 })
  await component.pass(withPodOn('n1'))
  await eventually(() => assert.deepEqual(announces(), [false, true]))
})

test('without kube-proxy the route comes late, with an event', async (t) => {
  const { component, announces, newEvents } = start(t, {}, { both: 1, bgp: 1 })
  await component.pass(withPodOn('n1'))
  await eventually(() => assert.deepEqual(announces(), [true, true]))
  assert.match(newEvents().join(), /proxyNotReady web: kube-proxy on node "n1"/)
})

test('a restarted speaker keeps its route, and never sends the usual attributes of a sick node', async (t) => {
  const first = start(t, { [CHECK]: 200 })
  await first.component.pass(withPodOn('n1'))
  await eventually(() => assert.deepEqual(first.announces(), [true, true]))
  const { component, texts } = start(t, { [LIVEZ]: 503 }, NEVER, first.texts.at(-1))
  await component.pass(withPodOn('n1'))
  assert.deepEqual(
    texts.map((text) => /network 192\.0\.2\.2/.test(text) && text.includes('65535:0')),
    [true],
  )
})

test('a node is avoided when kube-proxy keeps failing, and withdraws nothing', async (t) => {
  const answers = { [CHECK]: 200, [LIVEZ]: 200 }
  const { component, announces } = start(t, answers)
  await component.pass(withPodOn('n1'))
  assert.equal(component.plan()?.avoided, undefined)
  answers[LIVEZ] = 503
  await eventually(() =>
    assert.deepEqual(
      [component.plan()?.avoided, announces()],
      [[{ because: 'proxyUnhealthy' }], [true, true]],
    ),
  )
})

test('a proxy without /livez is asked for /healthz', async (t) => {
  const { component } = start(t, { [LIVEZ]: 404, 'http://127.0.0.1:10256/healthz': 503 })
  await component.pass(withPodOn('n2'))
  assert.deepEqual(component.plan()?.avoided, [{ because: 'proxyUnhealthy' }])
})

test('after a boot the first routes and the gossip have the last rank, until the plugin has a route', async (t) => {
  const files = temporaryFolder()
  const members = new FakeMembers('n1', 'n2')
  members.told = { avoided: new Set(['n1', 'n2']), unhealthy: new Set(['n1']) }
  let hasRoute = false
  const health = { ...edgeWith({}), networkAgeMs: async () => 0, hasRouteTo: async () => hasRoute }
  const { component, texts, l2 } = startSpeaker(files.dir, { health, members })
  t.after(() => component.finish().finally(() => files[Symbol.dispose]()))
  await component.pass(
    world([
      ...[pool('p', ['192.0.2.0/24']), bgpAd('all'), l2Ad('all'), peer('router')],
      // The hash elects n1.
      service('web', {}, { ips: ['192.0.2.2'] }),
      slice('web', [{ nodeName: 'n2', addresses: ['10.1.0.1'] }]),
    ]),
  )
  assert.deepEqual(
    [
      texts.map((text) => text.includes('set origin incomplete')),
      members.candidacy?.rank,
      l2.answered,
    ],
    [[true], 'unhealthy', []],
  )
  assert.deepEqual(component.plan()?.avoided, [{ because: 'noPodNetwork' }])
  hasRoute = true
  await eventually(() => assert.deepEqual(component.plan()?.avoided, [{ because: 'recovering' }]))
})
