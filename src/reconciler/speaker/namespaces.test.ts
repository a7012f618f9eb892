// Several namespaces do whatever their permissions allow. No Service of another namespace may lose its address, or get traffic at
// a node that cannot serve it. The judge knows a router's longest prefix match, kube-proxy's rule for the policy Local, and from
// the history which namespace had each address first.
import assert from 'node:assert/strict'
import { BlockList } from 'node:net'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { runCount } from '../../../test/support/harness/seed.ts'
import {
  type Advertisement,
  answeringIn,
  GRACE_MS,
  NODES,
  ROUTERS,
  type Route,
  routesIn,
  type SetUp,
  TenantCluster,
  type TenantService,
  type TenantSpec,
} from '../../../test/support/objects/tenant-cluster.ts'
import { Offers, offeringNodes } from '../prediction/offers.ts'
import { planSpeaker, type SpeakerPlan } from './plan.ts'

const numRuns = Number(process.env.ROUNDS ?? runCount({ usual: 10, all: 600 }))

const [NEAR, FAR] = ROUTERS as [string, string]
const AD_SETS: readonly (readonly Advertisement[])[] = [
  [{ aggregates: true, routers: ROUTERS, community: '64500:1' }],
  [
    { routers: [NEAR], community: '64500:1' },
    { aggregates: true, routers: ROUTERS, community: '64500:2' },
  ],
  [
    { tier: 'gold', routers: ROUTERS, community: '64500:1' },
    { tier: 'tin', routers: [FAR], community: '64500:2' },
  ],
]

const addressOf = (family: 4 | 6, host: number): string =>
  family === 4 ? `192.0.2.${host}` : `2001:db8::${host || ''}`

const anyHosts = fc.tuple(fc.constantFrom(0, 0, 0, 1), fc.constantFrom(0, 0, 1, 2))
/** Most values are such that Services can share. */
const anySpec = fc.record({
  sharing: fc.constantFrom('k', 'k', 'k', 'k', 'other', ''),
  app: fc.constantFrom('nginx', 'nginx', 'mail', ''),
  isLocal: fc.constantFrom(true, true, false),
  port: fc.integer({ min: 1, max: 20 }),
  families: fc.constantFrom<TenantSpec['families']>([4], [4], [6], [4, 6], [6, 4]),
  tier: fc.constantFrom('gold', 'gold', 'tin'),
  hosts: fc.option(anyHosts, { freq: 4 }),
})
type DrawnSpec = typeof anySpec extends fc.Arbitrary<infer Spec> ? Spec : never

const anyStep = fc.record({
  action: fc.constantFrom('apply', 'apply', 'apply', 'edit', 'pods', 'delete'),
  namespace: fc.constantFrom('shop', 'lab', 'wiki'),
  name: fc.constantFrom('a', 'b', 'c', 'gateway'),
  spec: anySpec,
  field: fc.constantFrom('sharing', 'app', 'isLocal', 'port', 'tier', 'named'),
  pods: fc.oneof(fc.subarray(NODES), fc.subarray(NODES, { minLength: 1, maxLength: 1 })),
  /** `down`: no controller runs during the write. `restart`: another one starts during the grace period. */
  controller: fc.constantFrom('up', 'up', 'restart', 'down'),
})
type Step = typeof anyStep extends fc.Arbitrary<infer Drawn> ? Drawn : never

const anyRound = fc.record({
  setUp: fc.record({
    localSharing: fc.constantFrom(true, true, false),
    ads: fc.constantFrom(...AD_SETS),
  }),
  /** The Pods of two Services with equal selectors, to which 0.5.0 has given one address. */
  pair: fc.option(fc.tuple(fc.subarray(NODES), fc.subarray(NODES)), { freq: 2 }),
  steps: fc.array(anyStep, { minLength: 1, maxLength: 25, size: 'max' }),
})

const keyOf = ({ namespace, name }: Pick<TenantService, 'namespace' | 'name'>): string =>
  `${namespace}/${name}`

function specOf({ hosts, ...spec }: DrawnSpec): Omit<TenantSpec, 'isGateway'> {
  return { ...spec, named: hosts ? spec.families.map((it, at) => addressOf(it, hosts[at]!)) : [] }
}

const serves = ({ isLocal, pods }: TenantService, node: string): boolean =>
  isLocal ? pods.includes(node) : pods.length > 0

const lengthOf = ({ prefix }: Route): number => Number(prefix.split('/')[1])
/** Node's own test takes long, and the rounds have few pairs of a prefix and an address. */
const MATCHES = new Map<string, boolean>()

const matches = (route: Route, address: string): boolean =>
  MATCHES.getOrInsertComputed(`${route.prefix} ${address}`, () => {
    const familyOf = (text: string) => (text.includes(':') ? 'ipv6' : 'ipv4')
    const subnet = new BlockList()
    subnet.addSubnet(route.prefix.split('/')[0]!, lengthOf(route), familyOf(route.prefix))
    return subnet.check(address, familyOf(address))
  })

function longestMatch(routes: readonly Route[], address: string): Route[] {
  const matching = routes.filter((route) => matches(route, address))
  const longest = Math.max(...matching.map(lengthOf))
  return matching.filter((route) => lengthOf(route) === longest)
}

/** How often the judge has checked or excused something, over all rounds. */
const counts = { hosts: 0, guests: 0, besideGuests: 0, joinedHosts: 0, kept: 0 }

class Round {
  readonly #setUp: SetUp
  readonly #cluster: TenantCluster
  readonly #services = new Map<string, TenantService>()
  /** The Services whose status another program has written. */
  readonly #foreign = new Set<string>()
  /** By address: the namespaces that have it, in the order of their arrival. */
  readonly #arrivals = new Map<string, string[]>()
  /** By the key of a Service, also of a deleted one: the last addresses that it had. */
  readonly #last = new Map<string, string[]>()

  constructor(setUp: SetUp, pair: readonly (readonly string[])[]) {
    this.#setUp = setUp
    this.#cluster = new TenantCluster(setUp)
    for (const [at, pods] of pair.entries()) {
      const spec = { sharing: 'k', app: 'nginx', isLocal: true, port: at + 1, tier: 'gold' }
      const place = { namespace: at === 0 ? 'shop' : 'lab', name: 'a', created: at * 1000, pods }
      const old = { ...spec, ...place, families: [4], isGateway: false, named: [] } as const
      this.#services.set(keyOf(old), old)
      this.#cluster.write(old, { ips: [addressOf(4, 0)] })
    }
    this.#cluster.controller.restart()
    this.#cluster.controller.after(GRACE_MS)
    const held = [...this.#cluster.addresses().values()]
    assert.deepEqual(
      held,
      pair.map(() => [addressOf(4, 0)]),
      'the pair keeps its address',
    )
    this.#judgeTraffic()
  }

  play(step: Step): void {
    const { controller } = this.#cluster
    const before = this.#cluster.addresses()
    this.#write(step)
    if (step.controller === 'down') this.#judgeTraffic()
    if (step.controller !== 'down') controller.pass()
    if (step.controller !== 'up') controller.restart()
    this.#judgeTraffic()
    controller.after(GRACE_MS)
    const now = this.#cluster.addresses()
    for (const [key, had] of before) {
      if (key.startsWith(`${step.namespace}/`) || had.length === 0) continue
      const isKept = had.every((address) => now.get(key)?.includes(address))
      assert.ok(isKept, `${key} had ${had}, and has ${now.get(key) ?? 'nothing'}`)
      counts.kept++
    }
    this.#judgeTraffic()
  }

  /** The caches of the speakers change no plan. */
  finish(): void {
    const fresh = NODES.map((name) => planSpeaker(this.#cluster.world(name)))
    assert.deepEqual(this.#cluster.plans(), fresh)
  }

  #write({ action, namespace, name, spec: drawn, field, pods }: Step): void {
    const key = keyOf({ namespace, name })
    const known = this.#services.get(key)
    const created = this.#cluster.controller.now
    const fresh = {
      ...specOf(drawn),
      namespace,
      name,
      pods,
      created,
      isGateway: name === 'gateway',
    }
    if (known && action === 'delete') {
      this.#services.delete(key)
      this.#foreign.delete(key)
      this.#cluster.remove(known)
      return
    }
    // The API server lets nobody change the class, or the first IP family.
    const { families, isGateway } = known ?? fresh
    const edited = { ...fresh, ...specOf({ ...drawn, families }) }
    let next: TenantService = { ...edited, created: known?.created ?? created }
    if (known && action === 'edit') next = { ...known, [field]: edited[field] }
    if (known && action === 'pods') next = { ...known, pods }
    // The controller of a Gateway copies the tenant's addresses into the status.
    const isCopied = action === 'apply' && isGateway && edited.named.length > 0
    if (isCopied) this.#foreign.add(key)
    this.#services.set(key, next)
    this.#cluster.write(next, isCopied ? { ips: edited.named, writer: 'gateway' } : undefined)
  }

  #judgeTraffic(): void {
    const plans = this.#cluster.plans()
    const routes = routesIn(plans)
    const addresses = this.#cluster.addresses()
    const all = [...addresses].flatMap(([key, own]) => own.map((address) => ({ key, address })))
    const holders = Map.groupBy(all, ({ address }) => address)
    for (const address of this.#arrivals.keys())
      if (!holders.has(address)) this.#arrivals.delete(address)
    const sharersAt = (address: string) =>
      holders
        .get(address)!
        .map(({ key }) => this.#services.get(key)!)
        .sort((a, b) => a.created - b.created)
    for (const address of holders.keys()) {
      const present = new Set(sharersAt(address).map(({ namespace }) => namespace))
      const staying = this.#arrivals.get(address)?.filter((it) => present.has(it)) ?? []
      // Of two namespaces that arrive together, the one whose Service gets the address back is first.
      const returning = sharersAt(address)
        .filter((sharer) => this.#last.get(keyOf(sharer))?.includes(address))
        .map(({ namespace }) => namespace)
      this.#arrivals.set(address, [...new Set([...staying, ...returning, ...present])])
    }
    for (const [key, own] of addresses) if (own.length > 0) this.#last.set(key, own)
    for (const address of holders.keys()) {
      const answering = answeringIn(plans, address)
      assert.ok(answering.length <= 1, `${answering} answer for ${address}`)
      // A dual-stack Service ties two addresses together.
      const tied = new Set([address])
      for (const at of tied)
        for (const { key } of holders.get(at)!) for (const it of addresses.get(key)!) tied.add(it)
      const group = [...new Set([...tied].flatMap(sharersAt))]
      if (new Set(group.map(({ namespace }) => namespace)).size > 1) counts.besideGuests++
      this.#judgeAddress({ address, sharers: sharersAt(address), group, tied, routes, answering })
    }
    this.#comparePredictions(plans)
  }

  #judgeAddress({ address, sharers, group, tied, routes, answering }: SeenAddress): void {
    const host = this.#arrivals.get(address)![0]!
    const ofHost = group.filter(({ namespace }) => namespace === host)
    // A namespace that joins another one with a dual-stack Service puts its own address under that host, too.
    if ([...tied].some((at) => this.#arrivals.get(at)!.indexOf(host) > 0)) {
      counts.joinedHosts++
      return
    }
    const hasOneHost = [...tied].every((at) => this.#arrivals.get(at)![0] === host)
    const adsOf = (some: readonly TenantService[], router: string) =>
      this.#setUp.ads.filter(
        (ad) => ad.routers.includes(router) && some.some(({ tier }) => (ad.tier ?? tier) === tier),
      )
    const areTogether = (some: readonly TenantService[]) =>
      NODES.some((node) => some.every((it) => it.pods.length === 0 || serves(it, node)))
    for (const router of ROUTERS) {
      const own = routes.filter((route) => route.router === router)
      const allowed = adsOf(ofHost, router).map(({ community }) => community)
      for (const community of longestMatch(own, address).flatMap((route) => route.communities))
        assert.ok(allowed.includes(community), `${router} gets ${address} with ${community}`)
    }
    for (const sharer of sharers) {
      const isHost = sharer.namespace === host
      if (sharer.pods.length === 0 || !areTogether(isHost ? ofHost : group)) continue
      // The guest of two hosts cannot expect one node for both.
      if (!isHost && !hasOneHost) continue
      // Another program's status may lose a dispute with its own namespace, or with its host.
      const rivals = group.filter((it) => it !== sharer && (!isHost || it.namespace === host))
      if (this.#foreign.has(keyOf(sharer)) && rivals.length > 0) continue
      counts[isHost ? 'hosts' : 'guests']++
      const ways = new Map([['the LAN', answering]])
      for (const router of ROUTERS) {
        const isPromised = (isHost ? [sharer] : ofHost).every(
          (it) => adsOf([it], router).length > 0,
        )
        const own = routes.filter((route) => route.router === router)
        if (isPromised)
          ways.set(
            router,
            longestMatch(own, address).map(({ node }) => node),
          )
      }
      for (const [way, nodes] of ways) {
        const words = `${way} sends ${address} of ${keyOf(sharer)} to ${nodes.join() || 'no node'}`
        assert.ok(nodes.length > 0 && nodes.every((node) => serves(sharer, node)), words)
      }
    }
  }

  #comparePredictions(plans: readonly SpeakerPlan[]): void {
    const world = this.#cluster.world()
    const offers = new Offers(world, NODES)
    for (const [key, service] of world.services) {
      const found = offers.of(service, world.slices.get(key))
      const predicted = (protocol: 'bgp' | 'layer2') =>
        typeof found === 'string' ? [] : offeringNodes(found[0]![protocol]).toSorted()
      const rows = plans.map(({ services }) => services.find((row) => row.key === key)!)
      const stands = ({ l2 }: (typeof rows)[number]) => l2!.announce || l2!.because === 'otherOwner'
      assert.deepEqual(
        predicted('bgp'),
        NODES.filter((_, at) => rows[at]!.bgp.announce),
        key,
      )
      assert.deepEqual(
        predicted('layer2'),
        NODES.filter((_, at) => stands(rows[at]!)),
        key,
      )
    }
  }
}

interface SeenAddress {
  readonly address: string
  /** The Services that have it, the oldest first. */
  readonly sharers: readonly TenantService[]
  /** Also those of the addresses that are tied to it. */
  readonly group: readonly TenantService[]
  readonly tied: ReadonlySet<string>
  readonly routes: readonly Route[]
  readonly answering: readonly string[]
}

test('no namespace takes the address or the traffic of another', async (t) => {
  await fc.assert(
    fc.property(anyRound, ({ setUp, pair, steps }) => {
      const round = new Round(setUp, pair ?? [])
      for (const step of steps) round.play(step)
      round.finish()
    }),
    { numRuns },
  )
  t.diagnostic(JSON.stringify(counts))
  assert.ok(counts.guests > numRuns, 'the rounds have guests')
  assert.ok(counts.joinedHosts < counts.besideGuests / 3, 'the judge excuses few addresses')
})

for (const [how, hosts] of [
  ['by itself', null],
  ['by its name', [1, 0]],
] as const) {
  test(`a Service that gets its address back ${how} comes before a stranger who has waited for it`, () => {
    const spec = { sharing: 'k', app: 'nginx', isLocal: true, families: [4], tier: 'gold' } as const
    const step = { action: 'apply', name: 'a', field: 'port', controller: 'up' } as const
    const owner: Step = {
      ...step,
      namespace: 'shop',
      pods: ['n1'],
      spec: { ...spec, port: 1, hosts: [1, 0] },
    }
    const round = new Round({ localSharing: true, ads: AD_SETS[0]! }, [])
    round.play(owner)
    round.play({ ...owner, action: 'delete' })
    round.play({ ...owner, namespace: 'lab', pods: ['n2'], spec: { ...owner.spec, port: 2 } })
    round.play({ ...owner, spec: { ...owner.spec, hosts: hosts && [...hosts] } })
  })
}
