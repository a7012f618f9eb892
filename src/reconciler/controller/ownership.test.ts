// An address stays with its owner, with all features of pools at once and random steps of users. `Owners` is the oracle: it
// reads only the statuses of Services, and knows the rules of docs/addresses.md. The single cases are in set-aside.test.ts.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { runCount } from '../../../test/support/harness/seed.ts'
import { namespace, pool, service } from '../../../test/support/objects/build.ts'
import { ControllerRun } from '../../../test/support/objects/controller-run.ts'
import type { Service } from '../../api/core.ts'

const GRACE_MS = 10_000
const RETAIN_MS = 3_600_000
const RUNS = Number(process.env.RUNS ?? runCount({ usual: 20, all: 150 }))
const KEYS = ['a/web', 'a/dns', 'a/gate', 'a/db', 'b/web', 'b/mail', 'b/gate', 'c/web']

/** The request of a user. */
interface Wish {
  readonly stack: 'v4' | 'v6' | 'RequireDualStack' | 'PreferDualStack'
  readonly port: number
  readonly isGateway: boolean
  readonly sharing?: string | undefined
  readonly count?: number | undefined
  readonly named?: readonly string[] | undefined
  readonly pool?: string | undefined
}

interface Reserved {
  readonly namespace: string
  readonly serviceName?: string
  readonly addresses: readonly string[]
}

/** An entry without a name selects the gateways of its namespace. */
const RESERVATIONS: readonly Reserved[] = [
  { namespace: 'a', serviceName: 'web', addresses: ['10.0.0.2'] },
  { namespace: 'b', serviceName: 'mail', addresses: ['10.0.0.2'] },
  { namespace: 'a', addresses: ['10.0.0.4', '10.0.0.5', '10.0.0.6'] },
  { namespace: 'b', serviceName: 'gate', addresses: ['fd00::3', '10.0.0.1'] },
  { namespace: 'b', serviceName: 'gate', addresses: ['10.1.0.1'] },
]

const poolOf = (address: string): string =>
  /^(10\.0\.|fd00::)/.test(address) ? 'main' : /^(10\.1\.|fd01::)/.test(address) ? 'next' : 'plain'
const isV6 = (address: string): boolean => address.includes(':')
const namespaceOf = (key: string): string => key.split('/')[0]!

const rarely = <T>(value: fc.Arbitrary<T>) =>
  fc.oneof({ weight: 3, arbitrary: fc.constant(undefined) }, value)
const anyKey = fc.constantFrom(...KEYS)
const anyAddress = fc.constantFrom('10.0.0.0', '10.0.0.1', '10.0.0.2', '10.0.0.3', '10.1.0.0')
const anyWish: fc.Arbitrary<Wish> = fc.record({
  stack: fc.constantFrom('v4', 'v4', 'v4', 'v6', 'RequireDualStack', 'PreferDualStack'),
  port: fc.nat(4),
  isGateway: fc.boolean(),
  sharing: fc.constantFrom(undefined, undefined, undefined, 'k', 'k', 'k', 'other'),
  count: rarely(fc.constantFrom(1, 2, 3)),
  named: rarely(
    fc.oneof(
      { weight: 3, arbitrary: anyAddress.map((address) => [address]) },
      fc.constantFrom(['10.0.0.3', '10.0.0.0'], ['10.0.0.0', 'fd00::'], ['10.0.20.0'], ['typo']),
    ),
  ),
  pool: rarely(fc.constantFrom('main', 'next', 'plain', 'typo')),
})

const step = <Does extends string, Fields>(
  weight: number,
  does: Does,
  fields: { [Name in keyof Fields]: fc.Arbitrary<Fields[Name]> },
) => ({ weight, arbitrary: fc.record(fields).map((drawn) => ({ does, ...drawn })) })

const anyOrder = fc.shuffledSubarray(KEYS, { minLength: KEYS.length })
const anyStep = fc.oneof(
  step(10, 'apply', { key: anyKey, wish: anyWish }),
  step(2, 'edit', {
    key: anyKey,
    wish: anyWish,
    field: fc.constantFrom('named', 'count', 'sharing'),
  }),
  step(3, 'delete', { key: anyKey }),
  step(1, 'restore', { key: anyKey, wish: anyWish, address: anyAddress }),
  step(1, 'other class', { address: rarely(anyAddress) }),
  step(1, 'label', { name: fc.constantFrom<string>('a', 'b'), isOn: fc.boolean() }),
  step(2, 'pools', {
    reserved: fc.subarray([...RESERVATIONS]),
    disabled: rarely(fc.constantFrom('main', 'next')),
  }),
  step(2, 'restart', {}),
  step(3, 'wait', { ms: fc.constantFrom(1000, GRACE_MS, GRACE_MS, RETAIN_MS / 2) }),
  step(2, 'create again', {
    gone: fc.shuffledSubarray(KEYS, { minLength: 4 }),
    back: anyOrder,
    stranger: anyWish,
    restarts: fc.boolean(),
    isAtOnce: fc.boolean(),
  }),
)
type Step = typeof anyStep extends fc.Arbitrary<infer Drawn> ? Drawn : never

/** The number of checks that could have failed. */
const checks = { gifts: 0, giftsOfSetAside: 0, returns: 0 }

class Owners {
  readonly wishes = new Map<string, Wish>()
  reserved: readonly Reserved[] = []
  disabled: string | undefined
  ofOtherClass: string | undefined
  readonly #held = new Map<string, Set<string>>()
  /** A Service that lost an address lately is no stranger to it, even if a takeover has ended the retention. */
  #losses: { address: string; key: string; until: number; isKept: boolean }[] = []

  addressesOf(key: string): string[] {
    return [...(this.#held.get(key) ?? [])].sort()
  }

  observe(statuses: ReadonlyMap<string, string[]>, now: number): void {
    for (const [key, held] of this.#held) {
      for (const address of held) {
        if (statuses.get(key)?.includes(address)) continue
        held.delete(address)
        if (poolOf(address) !== 'plain')
          this.#losses.push({ address, key, until: now + RETAIN_MS, isKept: true })
      }
    }
    this.#losses = this.#losses.filter(({ until }) => now < until)
    const gifts = [...statuses].flatMap(([key, addresses]) =>
      addresses.flatMap((address) => (this.#held.get(key)?.has(address) ? [] : { key, address })),
    )
    for (const { key, address } of gifts)
      this.#held.set(key, (this.#held.get(key) ?? new Set<string>()).add(address))
    for (const gift of gifts) this.#check(gift)
    for (const loss of this.#losses) {
      const { address, key } = loss
      const reservations = this.#reservationsOf(address)
      const isOwn = (entry: Reserved) => this.#selects(entry, key, true)
      const isTaken = this.#holdersOf(address).some(
        (holder) => holder === key || !this.#shares(holder),
      )
      if (isTaken || (reservations.length > 0 && !reservations.some(isOwn))) loss.isKept = false
    }
  }

  /** Whether it has all that it asks for. */
  isServed(key: string): boolean {
    const { stack, named, count = 1, sharing, pool } = this.wishes.get(key)!
    const addresses = this.addressesOf(key)
    const each = addresses.length / (stack.endsWith('DualStack') ? 2 : 1)
    if (each < 1 || (each > 1 && sharing) || (pool && pool !== poolOf(addresses[0]!))) return false
    if (stack.endsWith('DualStack') && addresses.filter(isV6).length !== each) return false
    if (!named) return each === count
    return [1, each].includes(count) && named.toSorted().join() === addresses.join()
  }

  /** Whether `retainFor` promises its addresses. Reservations, disabled pools and other load balancers come first. */
  isPromised(key: string): boolean {
    const addresses = this.addressesOf(key)
    const { named, stack } = this.wishes.get(key)!
    const own = this.reserved.filter(
      (entry) =>
        !named && this.#selects(entry, key) && (stack !== 'v6' || entry.addresses.some(isV6)),
    )
    const fits = ({ addresses: reserved }: Reserved, address: string) =>
      reserved.includes(address) ||
      (poolOf(reserved[0]!) === poolOf(address) &&
        reserved.every((at) => isV6(at) !== isV6(address)))
    return addresses.every(
      (address) =>
        !['plain', this.disabled].includes(poolOf(address)) &&
        address !== this.ofOtherClass &&
        this.#mayHaveReserved(key, address) &&
        own.every((entry) => fits(entry, address)),
    )
  }

  #check({ key, address }: { key: string; address: string }): void {
    const losses = this.#losses.filter((loss) => loss.address === address)
    const owners = losses.flatMap((loss) => (loss.isKept ? loss.key : []))
    const isReserved = this.#reservationsOf(address).length > 0
    checks.gifts++
    if (isReserved || owners.length > 0) checks.giftsOfSetAside++
    assert.notEqual(address, this.ofOtherClass, `${key} got the address of another class`)
    assert.ok(this.#mayHaveReserved(key, address), `${key} got the reserved ${address}`)
    const others = this.#holdersOf(address).filter((holder) => holder !== key)
    const hasHeld = losses.some((loss) => loss.key === key)
    if (isReserved || hasHeld || owners.every((owner) => others.includes(owner))) return
    const isOfNamespace = losses.some((loss) => namespaceOf(loss.key) === namespaceOf(key))
    const namesIt = this.wishes.get(key)!.named !== undefined
    assert.ok(isOfNamespace && namesIt, `${key} got ${address}, which is retained for ${owners}`)
  }

  #mayHaveReserved(key: string, address: string): boolean {
    const reservations = this.#reservationsOf(address)
    return reservations.length === 0 || reservations.some((entry) => this.#selects(entry, key))
  }

  #selects(entry: Reserved, key: string, isGateway = this.wishes.get(key)?.isGateway): boolean {
    if (entry.serviceName) return key === `${entry.namespace}/${entry.serviceName}`
    return entry.namespace === namespaceOf(key) && isGateway === true
  }

  #shares(key: string): boolean {
    const addresses = this.addressesOf(key)
    const hasSeveral = new Set(addresses.map(isV6)).size < addresses.length
    return this.wishes.get(key)!.sharing !== undefined && !hasSeveral
  }

  #reservationsOf(address: string): Reserved[] {
    return this.reserved.filter(({ addresses }) => addresses.includes(address))
  }

  #holdersOf(address: string): string[] {
    return [...this.#held].flatMap(([key, held]) => (held.has(address) ? key : []))
  }
}

function poolsOf({ reserved, disabled }: Pick<Owners, 'reserved' | 'disabled'>) {
  const settings = (name: string) => ({
    retainFor: '1h',
    maxAddressesPerService: 3,
    disabled: name === disabled,
    reservations: reserved
      .filter(({ addresses }) => poolOf(addresses[0]!) === name)
      .map((entry) =>
        entry.serviceName
          ? entry
          : { ...entry, serviceSelector: { matchLabels: { app: 'gateway' } } },
      ),
  })
  const serviceAllocation = { namespaceSelectors: [{ matchLabels: { tier: 'public' } }] }
  return [
    pool('main', {
      addresses: ['10.0.0.0/28', 'fd00::/125'],
      serviceAllocation,
      ...settings('main'),
    }),
    pool('next', { addresses: ['10.1.0.0/29', 'fd01::/126'], ...settings('next') }),
    pool('plain', ['10.2.0.0/30']),
  ]
}

const CLUSTER_IPS = { v4: ['10.96.0.1'], v6: ['fd99::1'] }

/** Users at a controller. The oracle looks at the statuses after each of their writes. */
class Users {
  readonly #owners = new Owners()
  readonly #run = new ControllerRun(
    ...poolsOf(this.#owners),
    ...['a', 'b', 'c'].map((name) => namespace(name, { tier: 'public' })),
  ).withGracePeriod(GRACE_MS)
  readonly #uids = new Map<string, string>()
  #created = 0

  take(step: Step): void {
    const [run, owners] = [this.#run, this.#owners]
    if (step.does === 'apply') this.#apply([[step.key, step.wish]])
    else if (step.does === 'delete') this.#delete(step.key)
    else if (step.does === 'create again') this.#createAgain(step)
    else if (step.does === 'restart') run.restart()
    else if (step.does === 'wait') run.after(step.ms)
    else if (step.does === 'label')
      run.apply(namespace(step.name, step.isOn ? { tier: 'public' } : {}))
    else if (step.does === 'edit') {
      const wish = owners.wishes.get(step.key)
      if (wish) this.#apply([[step.key, { ...wish, [step.field]: step.wish[step.field] }]])
    } else if (step.does === 'restore') {
      this.#delete(step.key)
      this.#apply([[step.key, step.wish]], [step.address])
    } else if (step.does === 'other class') {
      owners.ofOtherClass = step.address
      const meta = { uid: `${this.#created++}`, ips: step.address ? [step.address] : [] }
      run.apply(service('foreign', { loadBalancerClass: 'other' }, meta))
    } else {
      owners.reserved = step.reserved
      owners.disabled = step.disabled
      run.apply(...poolsOf(owners))
    }
    this.#observe()
  }

  #createAgain(step: Extract<Step, { does: 'create again' }>): void {
    const owners = this.#owners
    this.take({ does: 'wait', ms: GRACE_MS })
    // A waiting Service may have a right to the addresses, too.
    for (const key of owners.wishes.keys()) if (!owners.isServed(key)) this.#delete(key)
    // The status of a pool has whole seconds, which must tell the last loss of a Service from an earlier one.
    this.take({ does: 'wait', ms: 1000 })
    const gone = step.gone.filter((key) => owners.wishes.has(key) && owners.isPromised(key))
    const wishes = step.back.flatMap((key) =>
      gone.includes(key) ? [[key, owners.wishes.get(key)!] as const] : [],
    )
    const before = gone.map((key) => [key, owners.addressesOf(key)])
    for (const key of gone) this.#delete(key)
    if (step.restarts) this.#run.restart()
    const name = `stranger-${this.#created}`
    this.take({ does: 'label', name, isOn: true })
    this.#apply([[`${name}/web`, step.stranger]])
    for (const batch of step.isAtOnce ? [wishes] : wishes.map((wish) => [wish])) this.#apply(batch)
    checks.returns += gone.length
    assert.deepEqual(
      gone.map((key) => [key, owners.addressesOf(key)]),
      before,
    )
  }

  #apply(wishes: readonly (readonly [string, Wish])[], ips: string[] = []): void {
    for (const [key, wish] of wishes) this.#owners.wishes.set(key, wish)
    this.#run.apply(...wishes.map(([key, wish]) => this.#serviceOf(key, wish, ips)))
    this.#observe()
  }

  #delete(key: string): void {
    const [namespace, name] = key.split('/') as [string, string]
    this.#owners.wishes.delete(key)
    this.#uids.delete(key)
    this.#run.delete(service(name, {}, { namespace }))
    this.#observe()
  }

  #observe(): void {
    const { now, snapshot } = this.#run
    const { services } = snapshot.world(now)
    const statuses = [...this.#owners.wishes.keys()].map(
      (key) => [key, services.get(key)!.status.loadBalancer.ingress.map(({ ip }) => ip!)] as const,
    )
    this.#owners.observe(new Map(statuses), now)
  }

  #serviceOf(key: string, { stack, ...wish }: Wish, ips: string[]): Service {
    const [namespace, name] = key.split('/') as [string, string]
    const uid = this.#uids.get(key) ?? `${this.#created++}`
    this.#uids.set(key, uid)
    const annotations = Object.entries({
      'metallb.io/allow-shared-ip': wish.sharing,
      'metallb.io/address-pool': wish.pool,
      'metallb.io/loadBalancerIPs': wish.named?.join(),
      'ferrule.dev/address-count': wish.count?.toString(),
    }).flatMap(([name, text]) => (text ? [[name, text] as const] : []))
    const families =
      stack === 'v4' || stack === 'v6'
        ? { clusterIPs: CLUSTER_IPS[stack] }
        : { clusterIPs: Object.values(CLUSTER_IPS).flat(), ipFamilyPolicy: stack }
    const labels = { app: wish.isGateway ? 'gateway' : name }
    const meta = { namespace, uid, ips, labels, annotations: Object.fromEntries(annotations) }
    return service(name, { ...families, ports: [80 + wish.port] }, meta)
  }
}

test('no stranger gets a reserved or retained address, and Services that are created again get theirs back', async (t) => {
  await fc.assert(
    fc.property(fc.array(anyStep, { maxLength: 60, size: 'max' }), (steps) => {
      const users = new Users()
      for (const step of steps) users.take(step)
    }),
    { numRuns: RUNS },
  )
  t.diagnostic(JSON.stringify(checks))
  assert.ok(Math.min(...Object.values(checks)) > RUNS, 'the steps reach every check')
})
