// Checks rules that hold for every plan of the controller, with random Services.
// The single cases are in controller/plan.test.ts.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { runCount } from '../../../test/support/harness/seed.ts'
import { NAMESPACE, pool, rejection, service, world } from '../../../test/support/objects/build.ts'
import { ALLOCATED_FROM_POOL } from '../../api/annotations.ts'
import type { Service } from '../../api/core.ts'
import type { AnyObject } from '../../api/kinds.ts'
import { refOf } from '../../config/parse.ts'
import type { World } from '../../config/world.ts'
import { RecentGifts } from '../../ipam/gifts.ts'
import { GracePeriods } from '../../ipam/grace-periods.ts'
import { hasSeveral, heldAddresses } from '../../ipam/request.ts'
import { Retention } from '../../ipam/retention.ts'
import { sharingTermsOf, whyNotShared } from '../../ipam/sharing.ts'
import type { ObjectChange } from '../../kube/source.ts'
import { WorldSnapshot } from '../../process/snapshot.ts'
import { serviceEvents } from '../../report/service-events.ts'
import { ControllerMemo, type ControllerPlan, planController, withAddressesGiven } from './plan.ts'

// The pools are small, so that random Services often want the same address. Each run then tests every sharing rule
// many times.
const POOLS = [
  pool('a', ['10.0.0.0/30']),
  pool('b', {
    addresses: ['10.1.0.0/31', 'fd00:1::/126'],
    localSharing: true,
    acceptExternalIPs: true,
    extraClasses: ['extra'],
  }),
  pool('c', { addresses: ['10.2.0.0/31'], autoAssign: false }),
  pool('d', {
    addresses: ['10.3.0.0/30', 'fd00:3::/127'],
    avoidBuggyIPs: true,
    serviceAllocation: { priority: 5, serviceSelectors: [{ matchLabels: { tier: 'gold' } }] },
  }),
  pool('e', {
    addresses: ['10.4.0.0/29', 'fd00:4::/126'],
    maxAddressesPerService: 3,
    retainFor: '2s',
    acceptExternalIPs: true,
    extraClasses: ['extra'],
    reservations: [
      { addresses: ['10.4.0.1'], namespace: 'default', serviceName: 's1' },
      {
        addresses: ['10.4.0.2', 'fd00:4::1'],
        namespace: 'default',
        serviceSelector: { matchLabels: { tier: 'gold' } },
      },
    ],
  }),
  pool('f', { addresses: ['10.5.0.0/31'], disabled: true }),
  ...rejection('IPAddressPool', 'bad', { addresses: ['10.9.0.0'] }),
]

const ADDRESSES = [
  '10.0.0.1',
  '10.1.0.0',
  '10.2.0.1',
  '10.3.0.1',
  '10.9.0.1',
  '10.4.0.1',
  '10.4.0.4',
  '10.5.0.1',
  'fd00:1::1',
  'fd00:3::',
]
const maybe = <T>(value: fc.Arbitrary<T>) => fc.option(value, { nil: undefined, freq: 2 })

const anyService = (name: string): fc.Arbitrary<Service> =>
  fc
    .record({
      created: fc.nat(3),
      stack: fc.constantFrom('v4', 'v6', 'prefer', 'prefer6', 'require', 'preferSingle', 'none'),
      type: fc.constantFrom('LoadBalancer', 'LoadBalancer', 'LoadBalancer', 'ClusterIP'),
      ips: fc.oneof(fc.constant([]), fc.subarray(ADDRESSES, { maxLength: 2 })),
      ports: fc.subarray([80, 443, 53], { minLength: 1 }),
      key: maybe(fc.constantFrom('k1', 'k2')),
      local: fc.boolean(),
      app: fc.constantFrom('x', 'y'),
      named: maybe(fc.constantFrom('a', 'b', 'c', 'd', 'e', 'f', 'nope')),
      wanted: maybe(
        fc.constantFrom(
          '10.0.0.1',
          '10.1.0.1,fd00:1::1',
          '10.2.0.0',
          '10.4.0.2',
          '10.4.0.5,10.4.0.4',
          'junk',
        ),
      ),
      count: fc.constantFrom(undefined, undefined, undefined, '2', '3', 'x'),
      from: maybe(fc.constantFrom('a', 'bad')),
      gold: fc.boolean(),
      externalIPs: fc.oneof(fc.constant([]), fc.subarray(ADDRESSES, { maxLength: 2 })),
      loadBalancerClass: fc.constantFrom(undefined, undefined, undefined, 'extra'),
      isOfGateway: fc.boolean(),
    })
    .map((drawn) => {
      const annotations = Object.entries({
        'metallb.io/allow-shared-ip': drawn.key,
        'metallb.io/address-pool': drawn.named,
        'metallb.io/loadBalancerIPs': drawn.wanted,
        'ferrule.dev/address-count': drawn.count,
        [ALLOCATED_FROM_POOL]: drawn.from,
      }).flatMap(([name, text]) => (text === undefined ? [] : [[name, text as string] as const]))
      return service(
        name,
        {
          type: drawn.type,
          ports: drawn.ports,
          externalIPs: drawn.externalIPs,
          // The API server allows a class only for this type.
          ...(drawn.type === 'LoadBalancer' && { loadBalancerClass: drawn.loadBalancerClass }),
          selector: { app: drawn.app },
          ...(drawn.local ? { externalTrafficPolicy: 'Local' } : {}),
          ...STACKS[drawn.stack],
        },
        {
          uid: name,
          created: drawn.created,
          ips: drawn.ips,
          ...(drawn.isOfGateway && drawn.ips.length > 0 && { writer: 'gateway' }),
          labels: drawn.gold ? { tier: 'gold' } : {},
          annotations: Object.fromEntries(annotations),
        },
      )
    })

const both = { clusterIPs: ['10.96.0.1', 'fd99::1'] }
const STACKS: Record<string, object> = {
  v4: {},
  v6: { clusterIPs: ['fd99::1'] },
  prefer: { ...both, ipFamilyPolicy: 'PreferDualStack' },
  prefer6: { ...both, ipFamilyPolicy: 'PreferDualStack', ipFamilies: ['IPv6', 'IPv4'] },
  require: { ...both, ipFamilyPolicy: 'RequireDualStack' },
  preferSingle: { ipFamilyPolicy: 'PreferDualStack' },
  none: { clusterIPs: [] },
}

const changeOf = (object: AnyObject): ObjectChange => ({ ref: refOf(object), object })
const poolA = (addresses: readonly string[]): ObjectChange => changeOf(pool('a', [...addresses]))

const RUNS = Number(process.env.RUNS ?? runCount({ usual: 50, all: 200 }))
const NAMES = Array.from({ length: 9 }, (_, i) => `s${i}`)
const anyServices = fc.tuple(...NAMES.map(anyService))
const anyWorld = anyServices.map((services) => world([...POOLS, ...services]))

/** Key → addresses, for the Services that have any. */
const addressesIn = (plan: ControllerPlan) =>
  new Map(
    plan.decisions
      .filter(({ addresses }) => addresses.length > 0)
      .map((one) => [one.key, one.addresses]),
  )

function assertValid(w: World, plan: ControllerPlan): void {
  const users = new Map<string, Service[]>()
  for (const { key, addresses } of plan.decisions) {
    for (const address of addresses) {
      const others = users.get(address) ?? []
      const own = w.services.get(key)!
      for (const other of others) {
        assert.equal(
          whyNotShared(sharingTermsOf(own), sharingTermsOf(other), {
            takesAnyBackend: /^(10\.1\.|fd00:1:)/.test(address),
          }),
          undefined,
          `${address}: ${key}`,
        )
      }
      users.set(address, [...others, own])
    }
  }
  for (const { key, ingress } of plan.writes) {
    const { metadata, spec, status } = w.services.get(key)!
    if (metadata.statusWriter && spec.loadBalancerClass)
      assert.deepEqual(ingress, status.loadBalancer.ingress)
  }
  for (const [name, status] of plan.pools) {
    assert.ok(status.availableIPv4 >= 0n && status.availableIPv6 >= 0n, `pool ${name}`)
  }
  assert.equal(plan.decisions.filter((one) => !one.because && one.addresses.length === 0).length, 0)
}

test('two Services get the same address only when they may share it', async () => {
  await fc.assert(
    fc.property(anyWorld, (w) => assertValid(w, planController(w))),
    { numRuns: RUNS },
  )
})

/** The third plan writes nothing, whatever the Services are. */
const PLANS_MAX = 3

interface Settling {
  /** The last one is the first without writes. */
  readonly plans: readonly ControllerPlan[]
  readonly next: ControllerPlan
  readonly settled: World
}

/** Applies plan after plan, as the controller does. */
function planUntilSettled(start: World): Settling {
  const retention = new Retention()
  const plans: ControllerPlan[] = []
  let settled = start
  for (;;) {
    const previous = plans.at(-1)
    const plan = planController(settled, { previous, retention })
    if (previous?.writes.length === 0) return { plans, next: plan, settled }
    plans.push(plan)
    const keys = plan.writes.map(({ key }) => key)
    assert.ok(keys.length === 0 || plans.length < PLANS_MAX, `the last plan still writes ${keys}`)
    settled = withAddressesGiven(settled, plan)
  }
}

test('the third plan at the latest is a fixed point, and usually the second', async () => {
  await fc.assert(
    fc.property(anyWorld, (w) => {
      const { plans, next } = planUntilSettled(w)
      const [first, last] = [plans[0]!, plans.at(-1)!]
      assert.deepEqual(addressesIn(last), addressesIn(plans.at(-2) ?? last))
      assertNothingNew(last, next)
      if (!freesAddressLate(w, first)) assertNothingNew(first, plans[1] ?? next)
    }),
    { numRuns: RUNS },
  )
})

function assertNothingNew(before: ControllerPlan, plan: ControllerPlan): void {
  assert.deepEqual(plan.writes, [])
  assert.deepEqual(addressesIn(plan), addressesIn(before))
  assert.deepEqual(serviceEvents(before, plan), [])
}

/**
 * A Service keeps its addresses until it has its whole new list, and shares none while it has several. So others get an
 * address, or another reason against it, a plan later.
 */
function freesAddressLate(w: World, first: ControllerPlan): boolean {
  return (
    w.services.values().some(leavesRetainingPool) ||
    first.writes.some(({ key }) => replacesSeveral(w.services.get(key)!)) ||
    first.decisions.some(({ lost }) => lost?.because === 'needsBothFamilies')
  )
}

const replacesSeveral = (one: Service) =>
  heldAddresses(one).length > 0 &&
  (hasSeveral(heldAddresses(one)) ||
    (one.metadata.statusWriter !== undefined && heldAddresses(one).length > 1) ||
    Object.values(one.metadata.annotations).includes('10.4.0.5,10.4.0.4'))

/** The API server clears the status with the type. In a folder, the address waits for that write. */
const leavesRetainingPool = (one: Service) =>
  one.spec.type !== 'LoadBalancer' &&
  heldAddresses(one).some(({ text }) => text.startsWith('10.4.'))

test('the plan depends neither on the memo nor on the order of the Services', async () => {
  const memo = new ControllerMemo()
  await fc.assert(
    fc.property(anyWorld, (w) => {
      const plan = planController(w)
      assert.deepEqual(planController(w, { memo }), plan)
      assert.deepEqual(planController(w, { memo }), plan)
      const backwards = new Map([...w.services].reverse())
      const byKey = (p: ControllerPlan) => [...p.decisions].sort((a, b) => (a.key < b.key ? -1 : 1))
      assert.deepEqual(byKey(planController({ ...w, services: backwards })), byKey(plan))
    }),
  )
})

const someChange = fc.oneof(
  {
    weight: 8,
    arbitrary: fc
      .constantFrom(...NAMES)
      .chain(anyService)
      .map(changeOf),
  },
  {
    weight: 3,
    arbitrary: fc.constantFrom(...NAMES).map((name) => ({ ref: refOf(service(name)) })),
  },
  {
    weight: 1,
    arbitrary: fc.constantFrom('10.0.0.0/31', '10.0.0.0/30').map((range) => poolA([range])),
  },
)

test('after random changes, the plan equals that of a controller which begins anew', async () => {
  await fc.assert(
    fc.property(fc.array(fc.array(someChange, { maxLength: 3 }), { maxLength: 15 }), (rounds) => {
      const snapshot = new WorldSnapshot({ namespace: NAMESPACE, lbClass: '' })
      const memo = new ControllerMemo()
      const [gifts, giftsAnew] = [new RecentGifts(), new RecentGifts()]
      const [grace, graceAnew] = [new GracePeriods(3), new GracePeriods(3)]
      const [retention, retentionAnew] = [new Retention(), new Retention()]
      let now = 0
      let previous: ControllerPlan | undefined
      const pools = POOLS.filter((one) => 'metadata' in one).map(changeOf)
      for (const changes of [pools, ...rounds, [], [], []]) {
        snapshot.update(changes)
        const w = snapshot.world(now++)
        const plan = planController(w, { previous, memo, gifts, grace, retention })
        assert.deepEqual(
          plan,
          planController(w, {
            previous,
            gifts: giftsAnew,
            grace: graceAnew,
            retention: retentionAnew,
          }),
        )
        const decisions = plan.decisions.filter(({ because }) => because !== 'gracePeriod')
        assertValid(w, { ...plan, decisions })
        previous = plan
        const given = withAddressesGiven(w, plan).services
        snapshot.update(plan.writes.map(({ key }) => changeOf(given.get(key)!)))
      }
      assert.equal(grace.dueAt, undefined, 'every grace period has ended')
    }),
    { numRuns: RUNS },
  )
})

test('a Service keeps its address when other Services are created and deleted', async () => {
  await fc.assert(
    fc.property(anyServices, fc.subarray(NAMES), fc.subarray(NAMES), (services, early, gone) => {
      const among = (names: readonly string[]) => (one: Service) =>
        names.includes(one.metadata.name)
      const first = world([...POOLS, ...services.filter(among(early))])
      const { plans, settled } = planUntilSettled(first)
      const before = plans.at(-1)!
      const kept = [...settled.services.values()].filter((s) => !among(gone)(s))
      const late = services.filter((one) => !among(early)(one))
      // Later Services start without addresses in their status: such an address would be a claim, not a request.
      const requests = late.map((one) => ({ ...one, status: { loadBalancer: { ingress: [] } } }))
      const after = planController(world([...POOLS, ...kept, ...requests]), { previous: before })
      const now = addressesIn(after)
      for (const one of kept) {
        const held = addressesIn(before).get(`default/${one.metadata.name}`) ?? []
        const has = now.get(`default/${one.metadata.name}`) ?? []
        assert.deepEqual(
          held.filter((ip) => !has.includes(ip)),
          [],
          one.metadata.name,
        )
      }
    }),
    { numRuns: RUNS },
  )
})

test('the plan is valid after every single Service, in whatever order they are created', async () => {
  await fc.assert(
    fc.property(
      anyServices.chain((list) => fc.shuffledSubarray([...list], { minLength: list.length })),
      (arriving) => {
        let w = world(POOLS)
        let previous: ControllerPlan | undefined
        for (const one of arriving) {
          const services = [...w.services.values(), one]
          w = world([...POOLS, ...services])
          previous = planController(w, { previous })
          assertValid(w, previous)
          w = withAddressesGiven(w, previous)
        }
      },
    ),
    { numRuns: 40 },
  )
})
