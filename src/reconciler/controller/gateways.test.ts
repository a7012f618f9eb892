// Requests in `externalIPs`, and Services of extra classes. The cases `gateway-*` have the Services of each controller.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  l2Ad,
  node,
  PLAN_FLAGS,
  pool,
  service,
  slice,
} from '../../../test/support/objects/build.ts'
import { ControllerRun } from '../../../test/support/objects/controller-run.ts'
import { remarksOnAddresses } from '../../report/remarks/addresses.ts'
import { planSpeaker } from '../speaker/plan.ts'

const CLASS = 'example.com/gateway'
const edge = (spec = {}) =>
  pool('edge', {
    addresses: ['192.0.2.0/29', '2001:db8::/125'],
    acceptExternalIPs: true,
    extraClasses: [CLASS],
    ...spec,
  })
const X = '192.0.2.5'
const dual = (ipFamilyPolicy: string) => ({ clusterIPs: ['10.96.0.1', 'fd00::1'], ipFamilyPolicy })
const names = (list: string, more = {}) => ({
  annotations: { 'metallb.io/loadBalancerIPs': list, ...more },
})
const SHARES = { 'metallb.io/allow-shared-ip': 'k' }
const holder = service('holder', { ports: [25] }, names(X, SHARES))

/** Both ways to ask for X meet the same rules. */
const WAYS = {
  externalIPs: (spec = {}, meta = {}) => service('gate', { externalIPs: [X], ...spec }, meta),
  'its status': (spec = {}, meta = {}) =>
    service(
      'gate',
      { loadBalancerClass: CLASS, ...spec },
      { ips: [X], writer: 'gateway', ...meta },
    ),
}

/** The addresses in the status of `gate`, and those that a node answers for. */
function seen(run: ControllerRun) {
  run.apply(node('n1'), l2Ad('all'), slice('gate', [{ addresses: ['10.1.0.1'], nodeName: 'n1' }]))
  const world = run.snapshot.world(run.now)
  const plan = planSpeaker({ ...world, ...PLAN_FLAGS, node: 'n1', hostname: 'n1' })
  const { l2 } = plan.services.find(({ key }) => key === 'default/gate')!
  return {
    status: world.services.get('default/gate')!.status.loadBalancer.ingress.map(({ ip }) => ip),
    answered: l2?.announce ? l2.addresses.map(({ text }) => text) : [],
  }
}

for (const [way, gate] of Object.entries(WAYS)) {
  const reserved = (serviceName: string) =>
    edge({ reservations: [{ addresses: [X], namespace: 'default', serviceName }] })
  for (const [title, others, own, expected] of [
    ['a free address', [edge()], gate(), X],
    ['one family with PreferDualStack', [edge()], gate(dual('PreferDualStack')), X],
    ['its reserved address', [reserved('gate')], gate(), X],
    ['an address to share', [edge(), holder], gate({}, { annotations: SHARES }), X],
    ['an address in use', [edge(), holder], gate(), 'addressInUse'],
    ['the reserved address of another Service', [reserved('other')], gate(), 'addressReserved'],
    [
      'an address of another namespace',
      [edge({ serviceAllocation: { namespaces: ['shop'] } })],
      gate(),
      'namespaceNotSelected',
    ],
    ['an address of a disabled pool', [edge({ disabled: true })], gate(), 'poolDisabled'],
  ] as const) {
    test(`a Service asks in ${way} for ${title}`, () => {
      const run = new ControllerRun(...others)
      assert.equal(run.apply(own).gate, expected)
      assert.equal(run.restart().gate, expected)
      const given = expected === X ? [X] : []
      assert.deepEqual(seen(run), { status: way === 'externalIPs' ? given : [X], answered: given })
    })
  }

  test(`a Service that asks in ${way} waits until the address is no longer retained`, () => {
    const other = service('old', {}, { namespace: 'shop', ...names(X) })
    const run = new ControllerRun(edge({ retainFor: '48h' }), other)
    run.delete(other)
    assert.equal(run.apply(gate()).gate, 'addressRetained')
    assert.equal(run.after(48 * 3_600_000).gate, X)
    assert.deepEqual(seen(run).answered, [X])
  })
}

for (const [title, own, expected] of [
  ['the annotation wins', WAYS.externalIPs({}, names('192.0.2.6')), '192.0.2.6'],
  [
    'an address outside the pool is no request',
    service('gate', { externalIPs: ['198.51.100.1'] }),
    '192.0.2.0',
  ],
  ['RequireDualStack needs both', WAYS.externalIPs(dual('RequireDualStack')), 'requestedFamily'],
  [
    'both families',
    service('gate', { ...dual('RequireDualStack'), externalIPs: ['2001:db8::5', X] }),
    `${X} 2001:db8::5`,
  ],
  ['another type is ignored', WAYS.externalIPs({ type: 'ClusterIP' }), undefined],
] as const) {
  test(`externalIPs: ${title}`, () =>
    assert.equal(new ControllerRun(edge()).apply(own).gate, expected))
}

test('a Service moves to its externalIPs with the field, and stays there without it', () => {
  const off = edge({ acceptExternalIPs: false })
  const run = new ControllerRun(off)
  assert.equal(run.apply(WAYS.externalIPs()).gate, '192.0.2.0')
  assert.equal(run.apply(edge()).gate, X)
  assert.equal(run.apply(off).gate, X)
})

test('only a pool that lists a class serves it, and the own class needs no entry', () => {
  const run = new ControllerRun(pool('any', ['10.0.0.0/29']), edge({ extraClasses: [CLASS, ''] }))
  const ofClass = (name: string, loadBalancerClass: string, meta = {}) =>
    service(name, { loadBalancerClass }, meta)
  assert.deepEqual(
    run.apply(
      service('own'),
      ofClass('extra', CLASS),
      ofClass('other', 'x'),
      ofClass('named', CLASS, names('10.0.0.5')),
    ),
    { extra: '192.0.2.0', named: 'classNotSelected', own: '10.0.0.0' },
  )
})

test('the status of another program stays through every change, and only allowed addresses get answers', () => {
  const run = new ControllerRun(edge(), holder).withGracePeriod(10_000)
  const writes = (...ips: string[]) =>
    run.apply(WAYS['its status'](dual('PreferDualStack'), { ips }))
  const settled = () => run.after(10_000) && seen(run)
  assert.equal(run.apply(service('gate', { loadBalancerClass: CLASS })).gate, '192.0.2.0')
  for (const [ips, answered] of [
    [['192.0.2.6'], ['192.0.2.6']],
    [[X], []],
    [['192.0.2.6', '2001:db8:99::1'], ['192.0.2.6']],
    [[X, '2001:db8::6'], []],
    [['198.51.100.1'], []],
    [
      ['192.0.2.6', '2001:db8::6'],
      ['192.0.2.6', '2001:db8::6'],
    ],
  ] as string[][][]) {
    writes(...ips!)
    assert.deepEqual(settled(), { status: ips, answered })
    assert.equal(run.pass().holder, X)
  }
  const status = ['192.0.2.6', '2001:db8::6']
  for (const spec of [
    { serviceAllocation: { namespaces: ['shop'] } },
    { addresses: ['10.0.0.0/29'] },
    { extraClasses: [] },
  ]) {
    run.apply(edge(spec))
    assert.deepEqual(settled(), { status, answered: [] })
    run.apply(edge())
    assert.deepEqual(settled(), { status, answered: status })
  }
})

test("a rejected address in another program's status goes only to a Service that names it", () => {
  const serviceAllocation = { serviceSelectors: [{ matchLabels: { app: 'web' } }] }
  const small = edge({ addresses: [`${X}/32`], serviceAllocation })
  const web = (meta = {}) => service('web', {}, { labels: { app: 'web' }, ...meta })
  const run = new ControllerRun(small, WAYS['its status']())
  assert.notEqual(run.apply(web()).web, X)
  assert.equal(run.plan!.pools.get('edge')!.availableIPv4, 0n)
  assert.equal(run.apply(web(names(X))).web, X)
})

test("a Gateway's address keeps its answer while its pool waits for the nodes' network", () => {
  const run = new ControllerRun(edge(), WAYS['its status']())
  run.apply(edge({ addresses: [], nodeNetwork: { hosts: ['0.0.0.1-0.0.0.7'] } }))
  assert.deepEqual(seen(run).answered, [X])
  run.report({ n1: ['192.0.2.0/24'] })
  assert.deepEqual(seen(run).answered, [X])
})

for (const [field, spec, gate] of [
  ['acceptExternalIPs', { acceptExternalIPs: false }, WAYS.externalIPs()],
  [
    'extraClasses',
    { extraClasses: [] },
    WAYS['its status']({}, { labels: { 'gateway.networking.k8s.io/gateway-name': 'g' } }),
  ],
] as const) {
  test(`a warning names ${field} until the pool has it`, () => {
    const run = new ControllerRun(edge(spec), gate)
    const remarks = () => remarksOnAddresses(run.snapshot.world(0), run.plan!.decisions)
    assert.match(remarks()[0]!.message, new RegExp(field))
    run.apply(edge())
    assert.deepEqual(remarks(), [])
  })
}

test('a restart does not give a lost address to a Gateway of another namespace that has waited for it', () => {
  const run = new ControllerRun(edge(), holder)
  run.apply(WAYS['its status']({}, { namespace: 'lab' }))
  const waiting = run.delete(holder)
  assert.doesNotMatch(waiting['lab/gate']!, /192/)
  assert.deepEqual(run.restart(), waiting)
  assert.equal(run.apply(holder).holder, X)
})
