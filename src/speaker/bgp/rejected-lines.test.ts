// FRR rejects any lines of random configurations: everything else must arrive. The speaker's own code sends the lines to
// a simulated FRR. The test compares facts, such as "this neighbor gets this route with these attributes", because the
// numbers and names of route classes change when an object is left out.
import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { SimulatedFrr } from '../../../test/support/frr/simulated-frr.ts'
import { VtyServer } from '../../../test/support/frr/vty-server.ts'
import { runCount } from '../../../test/support/harness/seed.ts'
import { stopClock } from '../../../test/support/harness/stopped-clock.ts'
import {
  bfdProfile,
  bgpAd,
  extras,
  type Given,
  node,
  PLAN_FLAGS,
  peer,
  pool,
  service,
  slice,
  world,
} from '../../../test/support/objects/build.ts'
import type { Accepted } from '../../config/acceptance.ts'
import { openFrr } from '../../frr/apply/apply.ts'
import { socketOf } from '../../frr/daemons/daemons.ts'
import { ROUTE_MAP_DELAY } from '../../frr/diff/map-removal.ts'
import { Metrics } from '../../metrics/record.ts'
import { openLog } from '../../program/log.ts'
import { planSpeaker } from '../../reconciler/speaker/plan.ts'
import { FrrDriver } from './frr-driver.ts'

const RUNS = Number(process.env.RUNS ?? runCount({ usual: 3, all: 20 }))

const VRFS = ['', 'red'] as const

/** Everything is optional, so that two configurations differ by additions, edits and removals. */
const site = fc.record({
  peers: fc.array(
    fc.record({
      vrf: fc.constantFrom(...VRFS),
      holdTime: fc.constantFrom('30s', '90s'),
      password: fc.option(fc.constantFrom('red', 'blue')),
      isDual: fc.boolean(),
      bfd: fc.option(fc.constantFrom('fast', 'slow')),
    }),
    { minLength: 1, maxLength: 4 },
  ),
  ads: fc.array(
    fc.record({
      pools: fc.subarray(['p0', 'p1', 'p2']),
      peers: fc.subarray(['peer0', 'peer1', 'peer2', 'peer3']),
      community: fc.option(fc.constantFrom('64500:1', '64500:2', 'large:1:2:3')),
    }),
    { maxLength: 4 },
  ),
  services: fc.subarray([0, 1, 2, 3, 4, 5]),
  receiveInterval: fc.constantFrom(50, 70),
  hasRouterId: fc.boolean(),
  extras: fc.constantFrom(
    '',
    'route-map mine permit 5\n set metric 7\n',
    'ip prefix-list mine permit 10.0.0.0/8\n',
  ),
})
type Site = typeof site extends fc.Arbitrary<infer S> ? S : never

const peerAddress = (at: number) => `10.0.0.${at + 1}`

function objectsOf({ peers, ads, services, receiveInterval, hasRouterId, ...rest }: Site): Given[] {
  return [
    node('n1'),
    bfdProfile('fast', { receiveInterval, passiveMode: true }),
    bfdProfile('slow', { transmitInterval: 999 }),
    ...peers.map(({ vrf, holdTime, password, isDual, bfd }, at) =>
      peer(`peer${at}`, {
        peerAddress: peerAddress(at),
        holdTime,
        dualStackAddressFamily: isDual,
        ...(vrf && { vrf }),
        ...(password && { password }),
        ...(bfd && { bfdProfile: bfd }),
        ...(hasRouterId && { routerID: '10.0.0.99' }),
      }),
    ),
    ...[0, 1, 2].map((at) => pool(`p${at}`, [`198.18.${at}.0/24`, `fd00:${at}::/64`])),
    ...ads.map(({ pools, peers: heard, community }, at) =>
      bgpAd(`ad${at}`, {
        ipAddressPools: pools.length > 0 ? pools : ['p0'],
        peers: heard,
        communities: community ? [community] : [],
      }),
    ),
    ...services.flatMap((at) => [
      service(`s${at}`, {}, { ips: [`198.18.${at % 3}.${at}`, `fd00:${at % 3}::${at + 1}`] }),
      slice(`s${at}`, [{ nodeName: 'n1', addresses: ['10.1.0.1'] }]),
    ]),
    extras(rest.extras),
  ]
}

/** FRR has no reason to reject the way into something that it has already. */
function isEntered({ routers, entries, profiles }: SimulatedFrr, line: string): boolean {
  const [word, name = '', action, sequence] = line.split(' ')
  if (word === 'router') return routers.has(/ vrf \S+$/.exec(line)?.[0] ?? '')
  if (word === 'route-map' && action) return entries.has(`${name} ${sequence}`)
  if (word === 'profile') return profiles.has(name)
  return word === 'address-family' || (line === 'bfd' && profiles.size > 0)
}

/** Each daemon shows only its own lines. Otherwise a line of bgpd would look like an effect of the raw text in bfdd. */
function shownBy(daemon: 'bgpd' | 'bfdd', frr: SimulatedFrr): string {
  const [ofBgpd = '', ofBfdd = ''] = `\n${frr.text()}`.split(/^(?=bfd$)/m)
  return daemon === 'bgpd' ? ofBgpd : ofBfdd
}

/** A line with the openers around it, as one text. */
type Place = string
const placeOf = (path: readonly string[], line: string): Place => [...path, line].join(' > ')

class Lab implements AsyncDisposable {
  readonly frr = new SimulatedFrr()
  readonly sent = new Set<Place>()
  readonly rejected = new Set<Place>()
  readonly warnings: readonly string[]
  component: FrrDriver
  #stored: Accepted | undefined
  readonly #startRole: () => FrrDriver
  readonly #stack: AsyncDisposableStack

  static async open(): Promise<Lab> {
    const dir = await mkdtemp(join(tmpdir(), 'rejected-'))
    const stack = new AsyncDisposableStack()
    stack.defer(() => rm(dir, { recursive: true }))
    const simulated = new SimulatedFrr()
    const places = { sent: new Set<Place>(), rejected: new Set<Place>() }
    const override = (line: string, path: readonly string[]): [string, number] | undefined => {
      if (/^(exit|end|enable|show|do show|list|configure|clear|log|!)/.test(line)) return undefined
      if (isEntered(simulated, line)) return undefined
      places.sent.add(placeOf(path, line))
      return places.rejected.has(placeOf(path, line)) ? ['% refused by the test', 1] : undefined
    }
    for (const daemon of ['bgpd', 'bfdd'] as const) {
      const reply: typeof override = (line, path) =>
        line.endsWith('show running-config')
          ? [shownBy(daemon, simulated), 0]
          : override(line, path)
      stack.use(await VtyServer.open(socketOf(dir, daemon), { frr: simulated, override: reply }))
    }
    const warnings: string[] = []
    const log = openLog('warn', { write: (line) => warnings.push(line) })
    const frr = stack.use(await openFrr({ runDir: dir, configDir: dir, log }))
    const startRole = () => new FrrDriver({ frr, log, metrics: new Metrics({ speaker: true }) })
    return new Lab({ simulated, ...places, warnings, startRole, stack })
  }

  private constructor(parts: {
    simulated: SimulatedFrr
    sent: Set<Place>
    rejected: Set<Place>
    warnings: readonly string[]
    startRole: () => FrrDriver
    stack: AsyncDisposableStack
  }) {
    this.frr = parts.simulated
    this.sent = parts.sent
    this.rejected = parts.rejected
    this.warnings = parts.warnings
    this.#startRole = parts.startRole
    this.component = parts.startRole()
    this.#stack = parts.stack
  }

  async apply(given: Site): Promise<void> {
    const own = { ...world(objectsOf(given)), ...PLAN_FLAGS, node: 'n1', hostname: 'n1' }
    const stored = this.#stored
    const acceptedBefore = stored && (() => stored)
    const { isTaken, error } = await this.component.apply(
      { ...own, acceptedBefore },
      planSpeaker(own),
    )
    if (error) throw error
    assert.ok(isTaken, `stuck: ${JSON.stringify(this.component.problems())}`)
  }

  /** Without the file of accepted objects, the new speaker does not know which versions FRR took. */
  restartSpeaker(hasFile: boolean): void {
    this.#stored = hasFile ? this.component.accepted : undefined
    this.component = this.#startRole()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync()
  }
}

/** Facts about what FRR does. Each begins with the part of the configuration that it belongs to. */
function factsOf({ routers, entries, profiles, globals }: SimulatedFrr): Set<string> {
  const facts = new Set([...globals].map((line) => `line ${line}`))
  for (const [name, lines] of profiles) {
    facts.add(`profile ${name}`)
    for (const line of lines.values()) facts.add(`profile ${name} ${line}`)
  }
  for (const [key, { lines }] of entries) {
    if (key.startsWith('mine ')) for (const line of lines.values()) facts.add(`extras ${line}`)
  }
  for (const [vrf, router] of routers) {
    for (const line of router.globals) facts.add(`router${vrf} ${line}`)
    for (const [name, session] of router.neighbors) {
      for (const line of session.values()) facts.add(`neighbor${vrf} ${name} ${line}`)
    }
    for (const { networks, neighbors } of router.families.values()) {
      for (const [name, lines] of neighbors) {
        for (const line of lines.values()) facts.add(`neighbor${vrf} ${name} ${line}`)
        const map = lines.get('route-map out')?.split(' ')[3]
        for (const [prefix, line] of networks) {
          const tag = entries
            .get(`${line.split(' ')[3]} 1`)
            ?.lines.get('set tag')
            ?.split(' ')[2]
          const clause = [...entries].find(
            ([key, one]) =>
              key.startsWith(`${map} `) && one.lines.get('match tag') === `match tag ${tag}`,
          )?.[1]
          if (!clause) continue
          const sets = [...clause.lines.values()].filter((one) => one.startsWith('set ')).sort()
          facts.add(`route ${prefix} neighbor${vrf} ${name} ${sets.join(', ')}`)
        }
      }
    }
  }
  return facts
}

/** Active neighbors without both route-maps: they would get and give every route. */
function unfilteredIn({ routers }: SimulatedFrr): string[] {
  const families = [...routers.values()].flatMap((router) => [...router.families.values()])
  return families.flatMap(({ neighbors }) =>
    [...neighbors].flatMap(([name, lines]) => {
      const isActive = [...lines.values()].some((line) => line.endsWith(' activate'))
      return isActive && !(lines.has('route-map in') && lines.has('route-map out')) ? name : []
    }),
  )
}

interface Edit {
  readonly before: Site | null
  readonly after: Site
}

/** The facts that may be lost with this line: those of its unit. */
function unitOf(place: Place, given: Edit, whole: SimulatedFrr): (fact: string) => boolean {
  const path = place.split(' > ')
  const line = path.at(-1)!
  const [top = ''] = path
  const vrf = / vrf \S+/.exec(top)?.[0] ?? ''
  // Its last accepted version may have another router ID.
  const ofNeighbor = (name: string, scope: string) => (fact: string) =>
    fact.startsWith(`neighbor${scope} ${name} `) ||
    fact.startsWith(`router${scope} bgp router-id`) ||
    fact.includes(` neighbor${scope} ${name} `)
  if (top === 'bfd') {
    const name = /profile (\S+)/.exec(place)?.[1]
    return (fact) => fact.startsWith(name ? `profile ${name}` : 'profile ')
  }
  if (top.startsWith('route-map mine') || top.includes('prefix-list')) {
    return (fact) => fact.startsWith('extras') || fact.includes('mine')
  }
  const end = /^route-map (\S+?)(-red)?-(?:in deny 20|out deny 65000)$/.exec(top)
  if (end) return ofNeighbor(end[1]!, end[2] ? ' vrf red' : '')
  if (top.startsWith('route-map ')) return ofClass(top, given, whole)
  if (line.startsWith('network ')) return (fact) => fact.startsWith(`route ${line.split(' ')[1]} `)
  if (line.startsWith('neighbor ')) return ofNeighbor(line.split(' ')[1]!, vrf)
  if (/^(coalesce|bgp (log|graceful|route-map)|no bgp (ebgp|network))/.test(line)) {
    return (fact) => fact.endsWith(line)
  }
  // The router itself, and lines that it must not run without.
  return (fact) =>
    ['neighbor', 'router'].some((word) => fact.startsWith(`${word}${vrf} `)) ||
    fact.includes(` neighbor${vrf} `)
}

/** All routes of all advertisements that the class joins. The last accepted version of one may have other pools. */
function ofClass(
  opener: string,
  { before, after: { ads } }: Edit,
  whole: SimulatedFrr,
): (fact: string) => boolean {
  const [, map = '', , sequence = ''] = opener.split(' ')
  const entry = whole.entries.get(`${map} ${sequence}`)
  const tag = (entry?.lines.get('set tag') ?? entry?.lines.get('match tag'))?.split(' ')[2]
  const prefixes = [...whole.routers.values()].flatMap((router) =>
    [...router.families.values()].flatMap(({ networks }) =>
      [...networks].flatMap(([prefix, line]) => {
        const set = whole.entries.get(`${line.split(' ')[3]} 1`)?.lines.get('set tag')
        return set === `set tag ${tag}` ? prefix : []
      }),
    ),
  )
  const poolOf = (prefix: string) => `p${/^(?:198\.18\.|fd00:)(\d)?/.exec(prefix)?.[1] ?? 0}`
  const poolsOf = (ad: Site['ads'][number]) => (ad.pools.length > 0 ? ad.pools : ['p0'])
  const joined = ads.filter((ad) => prefixes.some((prefix) => poolsOf(ad).includes(poolOf(prefix))))
  const earlier = joined.flatMap((ad) => before?.ads[ads.indexOf(ad)] ?? [])
  const pools = new Set([...joined, ...earlier].flatMap(poolsOf))
  return (fact) => fact.startsWith('route ') && pools.has(poolOf(fact.split(' ')[1]!))
}

for (const count of [1, 2, 3]) {
  test(`FRR rejects ${count} of the lines that it gets: all others arrive`, async (t) => {
    stopClock(t)
    const picks = fc.array(fc.nat(), { minLength: count, maxLength: count })
    const property = fc.property(
      fc.option(site),
      fc.constantFrom('no', 'with file', 'without file'),
      site,
      picks,
      async (before, restarts, after, at) => {
        await using whole = await Lab.open()
        if (before) await whole.apply(before)
        whole.sent.clear()
        await whole.apply(after)
        const sent = [...whole.sent]
        if (sent.length === 0) return
        const rejected = new Set(at.map((one) => sent[one % sent.length]!))

        await using lab = await Lab.open()
        if (before) await lab.apply(before)
        if (restarts !== 'no') lab.restartSpeaker(restarts === 'with file')
        lab.sent.clear()
        for (const place of rejected) lab.rejected.add(place)
        await lab.apply(after)
        const isOfUnit = [...rejected].map((place) => unitOf(place, { before, after }, whole.frr))
        const lost = factsOf(whole.frr).difference(factsOf(lab.frr))
        // A router without neighbors is not configured at all.
        const isOfGone = (fact: string) =>
          [...whole.frr.routers.keys()].some(
            (vrf) => fact.startsWith(`router${vrf} `) && !lab.frr.routers.has(vrf),
          )
        const others = [...lost].filter(
          (fact) => !isOfGone(fact) && !isOfUnit.some((isOf) => isOf(fact)),
        )
        assert.deepEqual(others, [], `rejected: ${[...rejected].join('; ')}`)
        assert.deepEqual(unfilteredIn(lab.frr), [], `rejected: ${[...rejected].join('; ')}`)
        // FRR runs the same in the end without this line.
        lab.sent.delete(ROUTE_MAP_DELAY)
        // A restarted speaker may reach the same state with other lines.
        if (rejected.isDisjointFrom(lab.sent)) return
        // No object has a line of an earlier raw text, so only the log can name it.
        const isLeftOver = lab.warnings.some((line) =>
          /does not remove.*custom FRR configuration/.test(line),
        )
        const isNamed = isLeftOver && [...rejected].some((place) => /(^| > )no /.test(place))
        assert.ok(
          isNamed || lab.component.problems().length > 0,
          `no report of: ${[...rejected].join('; ')}`,
        )
      },
    )
    await fc.assert(property, { numRuns: RUNS, endOnFailure: true })
  })
}
