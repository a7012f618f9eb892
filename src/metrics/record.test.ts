import assert from 'node:assert/strict'
import test from 'node:test'
import {
  bgpAd,
  l2Ad,
  node,
  PLAN_FLAGS,
  peer,
  pool,
  service,
  slice,
  world,
} from '../../test/support/objects/build.ts'
import { ALL_METRICS } from '../../tools/generate/metrics-page.ts'
import { STATUS_REFUSED } from '../kube/source.ts'
import { planController } from '../reconciler/controller/plan.ts'
import { planSpeaker } from '../reconciler/speaker/plan.ts'
import { Metrics } from './record.ts'

/** Series with their values, without comments, histograms and metrics of the process. */
async function series(metrics: Metrics): Promise<string[]> {
  const lines = (await metrics.text()).split('\n')
  return lines.filter((line) => /^\w/.test(line) && !/^(?:process|ferrule_\w+_seconds)_/.test(line))
}

const web = service('web', { clusterIP: '10.96.0.1', clusterIPs: ['10.96.0.1'] })

test('a scrape shows the last plan of the controller', async () => {
  const metrics = new Metrics({ controller: true })
  const given = world([pool('p', ['192.0.2.0/30', '2001:db8::/64']), web])
  metrics.recordController(planController(given))
  metrics.recordChanges(2)
  metrics.recordProblems(given.problems)
  assert.deepEqual(await series(metrics), [
    'metallb_k8s_client_updates_total 2',
    'metallb_k8s_client_update_errors_total 0',
    'metallb_k8s_client_config_loaded_bool 1',
    'metallb_k8s_client_config_stale_bool 0',
    'ferrule_leader_bool 1',
    `metallb_allocator_addresses_total{pool="p"} ${Number(2n ** 63n + 3n)}`,
    'metallb_allocator_ipv4_addresses_total{pool="p"} 4',
    `metallb_allocator_ipv6_addresses_total{pool="p"} ${Number(2n ** 63n - 1n)}`,
    'metallb_allocator_addresses_in_use_total{pool="p"} 1',
    'metallb_allocator_ipv4_addresses_in_use_total{pool="p"} 1',
    'metallb_allocator_ipv6_addresses_in_use_total{pool="p"} 0',
    'metallb_allocator_services_allocated_total{pool="p"} 1',
    'ferrule_services_with_address 1',
  ])
})

test('a pool with reservations counts the unused ones', async () => {
  const metrics = new Metrics({ controller: true })
  const reservations = [{ addresses: ['192.0.2.1', '192.0.2.2'], namespace: 'a', serviceName: 'b' }]
  const reserving = pool('p', { addresses: ['192.0.2.0/30'], reservations })
  metrics.recordController(planController(world([reserving])))
  assert.deepEqual(
    (await series(metrics)).filter((line) => line.includes('set_aside')),
    ['ferrule_allocator_addresses_set_aside{pool="p",reason="reserved"} 2'],
  )
})

test('a Service with too few addresses is pending', async () => {
  const metrics = new Metrics({ controller: true })
  const annotations = { 'ferrule.dev/address-count': '2' }
  const web = service('web', {}, { annotations, ips: ['192.0.2.0'] })
  metrics.recordController(planController(world([pool('p', ['192.0.2.0/30']), web])))
  assert.deepEqual(
    (await series(metrics)).filter((line) => line.includes('pending')),
    ['ferrule_services_pending{reason="tooManyAddresses"} 1'],
  )
})

test('a deleted pool has no series', async () => {
  const metrics = new Metrics({ controller: true })
  metrics.recordController(planController(world([pool('p', ['192.0.2.0/30'])])))
  assert.match(await metrics.text(), /pool="p"/)
  metrics.recordController(planController(world([])))
  assert.doesNotMatch(await metrics.text(), /pool="p"/)
})

test('pending Services are counted by reason', async () => {
  const metrics = new Metrics({ controller: true })
  const more = ['a', 'b', 'c'].map((name) => service(name, { clusterIP: '10.96.0.1' }))
  const foreign = service('foreign', { clusterIP: '10.96.0.1', loadBalancerClass: 'other' })
  const plain = service('plain', { clusterIP: '10.96.0.1', type: 'ClusterIP' })
  const all = [...more, foreign, plain]
  metrics.recordController(planController(world([pool('p', ['192.0.2.1/32']), ...all])))
  const lines = await series(metrics)
  assert.ok(lines.includes('ferrule_services_with_address 1'), lines.join('\n'))
  assert.deepEqual(
    lines.filter((line) => line.includes('pending')),
    ['ferrule_services_pending{reason="noPoolFits"} 2'],
  )
})

test('a Service whose address the API server rejects counts as pending, and makes no configuration stale', async () => {
  const metrics = new Metrics({ controller: true })
  const rejected = { kind: 'Service', namespace: 'default', name: 'web', path: '', message: 'no' }
  const problems = [{ ...rejected, code: STATUS_REFUSED }]
  metrics.recordController({ ...planController(world([])), problems })
  metrics.recordProblems([{ ...problems[0]!, kind: 'IPAddressPool' }])
  const lines = await series(metrics)
  assert.ok(lines.includes('ferrule_services_pending{reason="statusRejected"} 1'))
  assert.ok(lines.includes('metallb_k8s_client_config_stale_bool 0'), lines.join('\n'))
})

test('a controller that does not lead has no series of pools and Services', async () => {
  const metrics = new Metrics({ controller: true })
  metrics.recordController(planController(world([pool('p', ['192.0.2.0/30']), web])))
  metrics.observeLeadership(() => false)
  const lines = await series(metrics)
  assert.ok(lines.includes('ferrule_leader_bool 0'))
  assert.deepEqual(
    lines.filter((line) => /allocator|services/.test(line)),
    [],
  )
})

test('requests to the API server and events are counted by result', async () => {
  const metrics = new Metrics({ controller: true })
  metrics.observeApi({
    requests: new Map(Object.entries({ 'GET nodes 200': 5, 'PATCH services/status error': 2 })),
    events: () => ({ sent: 3, dropped: 2, lost: 1 }),
  })
  assert.deepEqual(
    (await series(metrics)).filter((line) => /api|events/.test(line)),
    [
      'ferrule_api_requests_total{method="GET",resource="nodes",code="200"} 5',
      'ferrule_api_requests_total{method="PATCH",resource="services/status",code="error"} 2',
      'ferrule_events_total{result="sent"} 3',
      'ferrule_events_total{result="dropped"} 2',
      'ferrule_events_total{result="lost"} 1',
    ],
  )
})

test('a problem of another node leaves the configuration of this one up to date', async () => {
  const metrics = new Metrics({ speaker: true })
  const problem = { kind: 'BGPPeer', namespace: '', name: '', path: '', code: '', message: '' }
  metrics.recordProblems([problem], [])
  const lines = await series(metrics)
  assert.ok(lines.includes('ferrule_problems{kind="BGPPeer"} 1'))
  assert.ok(lines.includes('metallb_k8s_client_config_stale_bool 0'))
})

test('a speaker has series for announced addresses, rejected lines and problems', async () => {
  const metrics = new Metrics({ speaker: true })
  const served = service('web', { clusterIP: '10.96.0.1' }, { ips: ['192.0.2.1'] })
  const given = world([
    ...[pool('p', ['192.0.2.0/30']), bgpAd('a'), peer('tor'), node('n1'), served],
    slice('web', [{ nodeName: 'n1', addresses: ['10.1.0.1'] }]),
  ])
  const speaker = { node: 'n1', hostname: 'n1', ...PLAN_FLAGS }
  metrics.recordSpeaker(planSpeaker({ ...given, ...speaker }), { isRejected: true })
  const problem = { kind: 'BGPPeer', namespace: '', name: '', path: '', code: '', message: '' }
  metrics.recordProblems([problem, problem])
  await metrics.timePass(async () => {})
  metrics.recordFailure()
  const lines = await series(metrics)
  for (const line of [
    'metallb_speaker_announced{service="default/web",protocol="bgp",node="n1",ip="192.0.2.1"} 1',
    'ferrule_speaker_unannounced{service="default/web",protocol="bgp",node="n1",ip="192.0.2.1",reason="sessionsUnknown"} 1',
    'ferrule_speaker_services{protocol="bgp",decision="sessionsUnknown"} 1',
    'ferrule_frr_refused_bool 1',
    'ferrule_problems{kind="BGPPeer"} 2',
    'metallb_k8s_client_config_stale_bool 1',
    'metallb_k8s_client_update_errors_total 1',
  ]) {
    assert.ok(lines.includes(line), `${line} in\n${lines.join('\n')}`)
  }
  assert.match(await metrics.text(), /ferrule_pass_duration_seconds_count 1/)
})

test('an address that another machine has is not announced, and the other address of its Service is', async () => {
  const metrics = new Metrics({ speaker: true })
  const ips = ['192.0.2.1', '2001:db8::1']
  const given = world([
    ...[pool('p', ['192.0.2.0/30', '2001:db8::/126']), l2Ad('a'), node('n1')],
    service('web', { clusterIPs: ['10.96.0.1', 'fd00::1'] }, { ips }),
    slice('web', [{ nodeName: 'n1' }]),
  ])
  const conflicts = [{ node: 'n1', address: ips[0]!, interface: 'eth0', mac: '', isSilent: true }]
  const plan = planSpeaker({ ...given, node: 'n1', hostname: 'n1', ...PLAN_FLAGS })
  metrics.recordSpeaker({ ...plan, conflicts }, { isRejected: false })
  assert.deepEqual(
    (await series(metrics)).filter((line) => line.includes('protocol="layer2"')),
    [
      'metallb_speaker_announced{service="default/web",protocol="layer2",node="n1",ip="2001:db8::1"} 1',
      'ferrule_speaker_unannounced{service="default/web",protocol="layer2",node="n1",ip="192.0.2.1",reason="addressTaken"} 1',
      'ferrule_speaker_services{protocol="layer2",decision="addressTaken"} 1',
    ],
  )
})

test('a process with both roles serves every metric of the catalogue, except those of vip', async () => {
  const text = await new Metrics({ controller: true, speaker: true }).text()
  for (const { name, type } of ALL_METRICS.filter(({ name }) => !name.startsWith('ferrule_vip_'))) {
    assert.match(text, new RegExp(`^# TYPE ${name} ${type}$`, 'm'))
  }
})
