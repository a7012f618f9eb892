import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type Given, pool, service, world } from '../../test/support/objects/build.ts'
import {
  type ControllerPlan,
  planController,
  withAddressesGiven,
} from '../reconciler/controller/plan.ts'
import { serviceEvents } from './service-events.ts'

const P = pool('p', ['1.2.3.0/31'])
const D = pool('d', ['9.9.9.0/31'], { created: 1 })
const dual = (policy: string) => ({ clusterIPs: ['10.96.0.1', 'fd99::1'], ipFamilyPolicy: policy })

const plan = (given: readonly Given[], previous?: ControllerPlan) =>
  planController(world(given), { previous })
const eventsOf = (before: ControllerPlan | undefined, after: ControllerPlan) =>
  serviceEvents(before, after).map((one) => `${one.type} ${one.reason}`)

for (const [title, given, expected] of [
  ['a Service gets an address', service('web'), ['Normal IPAllocated']],
  ['a Service has its address already', service('web', {}, { ips: ['1.2.3.0'] }), []],
  [
    'a Service requests an address outside all pools',
    service('web', { loadBalancerIP: '8.8.8.8' }),
    ['Warning AllocationFailed'],
  ],
  [
    'an address outside all pools is replaced',
    service('web', {}, { ips: ['8.8.8.8'] }),
    ['Warning ClearAssignment', 'Normal IPAllocated'],
  ],
  [
    'a Service asks for another address',
    service('web', { loadBalancerIP: '1.2.3.1' }, { ips: ['1.2.3.0'] }),
    ['Normal ClearAssignment', 'Normal IPAllocated'],
  ],
  [
    'an invalid status is replaced',
    service('web', {}, { ips: ['9.9.9.8', '9.9.9.9', '::1'] }),
    ['Warning nolbIPsIPFamily', 'Normal IPAllocated'],
  ],
  [
    'a Service with a valid address has an invalid request',
    service('web', { loadBalancerIP: 'x' }, { ips: ['1.2.3.0'] }),
    ['Warning LoadBalancerFailed'],
  ],
  [
    'a headless Service has an address',
    service('web', { clusterIPs: ['None'] }, { ips: ['1.2.3.0'] }),
    ['Warning noclusterIPsIPFamily'],
  ],
  [
    'no address of the second family is available',
    service('web', dual('PreferDualStack'), { ips: ['1.2.3.0'] }),
    ['Normal AdditionalAssignFailed'],
  ],
  [
    'RequireDualStack with one cluster IP',
    service('web', { ipFamilyPolicy: 'RequireDualStack' }),
    ['Warning not enough clusterips'],
  ],
  ['a Service has no cluster IP yet', service('web', { clusterIPs: [] }), []],
  [
    'a Service is no longer a load balancer',
    service('web', { type: 'NodePort' }, { ips: ['1.2.3.0'] }),
    [],
  ],
  [
    'a Service with a deprecated annotation gets an address',
    service('web', {}, { annotations: { 'metallb.universe.tf/address-pool': 'p' } }),
    ['Normal IPAllocated', 'Warning deprecatedAnnotation'],
  ],
  [
    'an older MetalLB has written the name of the pool',
    service('web', {}, { annotations: { 'metallb.universe.tf/ip-allocated-from-pool': 'p' } }),
    ['Normal IPAllocated'],
  ],
] as const) {
  test(`events: ${title}`, () => {
    const first = plan([P, given])
    assert.deepEqual(eventsOf(undefined, first), expected)
    assert.deepEqual(
      eventsOf(first, plan([P, given], first)),
      [],
      'the same plan again causes no event',
    )
  })
}

test('a deprecated annotation causes no event when the controller writes nothing', () => {
  const annotations = {
    'metallb.universe.tf/address-pool': 'p',
    'metallb.io/ip-allocated-from-pool': 'p',
  }
  const web = service('web', {}, { ips: ['1.2.3.0'], annotations })
  assert.deepEqual(eventsOf(undefined, plan([P, web])), [])
})

test('a failure causes another event when its cause changes, and so does the later success', () => {
  const first = plan([P, service('web', { loadBalancerIP: '8.8.8.8' })])
  const other = plan([P, service('web', { loadBalancerIP: '8.8.8.9' })], first)
  assert.deepEqual(eventsOf(first, other), ['Warning AllocationFailed'])
  const good = plan([P, service('web', { loadBalancerIP: '1.2.3.1' })], other)
  assert.deepEqual(eventsOf(other, good), ['Normal IPAllocated'])
})

test('the message names the address with its pool, or the Service that uses the address', () => {
  const [web, db] = [
    service('web', { loadBalancerIP: '1.2.3.0' }, { created: 1 }),
    service('db', { loadBalancerIP: '1.2.3.0' }, { created: 2 }),
  ]
  assert.deepEqual(
    serviceEvents(undefined, plan([P, web, db])).map((one) => `${one.key}: ${one.message}`),
    [
      'default/db: "default/db": the address is in use: 1.2.3.0 by default/web: both use port TCP/80, and both need the annotation allow-shared-ip',
      'default/web: the Service gets the address 1.2.3.0 from pool "p"',
    ],
  )
})

test('the message names the first four pools that were not used, and counts the others', () => {
  const pools = [1, 2, 3, 4, 5, 6].map((n) =>
    pool(`p${n}`, { addresses: [`1.0.0.${n}/32`], autoAssign: false }),
  )
  const [event] = serviceEvents(undefined, plan([...pools, service('web')]))
  assert.match(event!.message, /pool "p1": autoAssign is off/)
  assert.match(event!.message, /; and 2 more\)$/)
})

test('a Service that is created again under the same name gets its own event', () => {
  const failing = (uid: string) => service('web', { loadBalancerIP: '8.8.8.8' }, { uid })
  const first = plan([P, failing('1')])
  assert.deepEqual(eventsOf(first, plan([P, failing('2')], first)), ['Warning AllocationFailed'])
})

test('events report that a deleted pool took the address, and that a new pool gave another', () => {
  const given = world([P, service('web')])
  const first = planController(given)
  const gone = { ...withAddressesGiven(given, first), config: world([]).config }
  const second = planController(gone, { previous: first })
  assert.deepEqual(eventsOf(first, second), ['Warning ClearAssignment', 'Warning AllocationFailed'])
  const back = { ...withAddressesGiven(gone, second), config: world([D]).config }
  assert.deepEqual(eventsOf(second, planController(back, { previous: second })), [
    'Normal IPAllocated',
  ])
})

const sharing = (name: string, spec = {}, more = {}) =>
  service(name, spec, { annotations: { 'metallb.io/allow-shared-ip': 'all', ...more } })
const LOCAL_DNS = { ports: [53], externalTrafficPolicy: 'Local' }

for (const [title, second, expected] of [
  [
    'another policy',
    sharing('second', LOCAL_DNS),
    /in use, and it cannot share 1.2.3.4 with default\/first: their externalTrafficPolicy/,
  ],
  ['the same port', sharing('second'), /with default\/first: both use port TCP\/80/],
  [
    'the name of the pool',
    sharing('second', {}, { 'metallb.io/address-pool': 'one' }),
    /in pool "one"; it cannot share 1.2.3.4 with default\/first/,
  ],
  ['no wish to share', service('second'), /all addresses of the pool are in use\)$/],
] as const) {
  test(`the event about a full pool, for a Service with ${title}`, () => {
    const events = serviceEvents(
      undefined,
      plan([pool('one', ['1.2.3.4/32']), sharing('first'), second]),
    )
    assert.match(events.find(({ reason }) => reason === 'AllocationFailed')!.message, expected)
  })
}
