// One round of the drill `layer2`: it watches the LAN until the rules hold, counts the frames, and explains a failure.
import assert from 'node:assert/strict'
import type { Random } from '../../../sim/random.ts'
import { eventually } from '../../../support/harness/eventually.ts'
import type { Figure } from '../../../support/harness/limit.ts'
import { PATIENCE } from '../control-plane.ts'
import { NAMES, type NodeName } from '../objects.ts'
import { pingedAddresses, type Situation, type Violation, violationsIn } from './rules.ts'
import type { RoundService, RoundSite, Sighting } from './site.ts'

/** The rules hold from 10 s after a fault is detectable. The rest is room for a busy machine. */
export const LIMIT_MS = 20_000
/** The slow detection of the gossip, and a node without the API server, have both reacted after this time. */
export const REACTION_MS = 12_000
/** The rules must hold in every look of this time. */
const STEADY_MS = 2_500
/** A new owner sends 3 probes and 10 announcements. Machines that provoke each other send thousands. */
const FLOOD = { windowMs: 10_000, framesMax: 100 }
/** Two elected nodes settle their dispute with about 50 frames, and restarts begin up to three disputes in that time. */
const DISPUTED_FRAMES_MAX = 200
/** The two frames of one announcement are closer together, and an owner's repeats are a minute apart. */
const SERIES = { pauseMinMs: 400, pauseMaxMs: 5_000 }

export interface RoundFault {
  readonly name: string
  play(round: Round): Promise<void>
}

export interface Phase extends Situation {
  /** The speakers may need this time to notice the change. */
  readonly unnoticedMs?: number
  /** The round watches at least so long, because the harm may come late. */
  readonly watchMs?: number
}

export interface RoundResult {
  readonly summary: string
  readonly figures: readonly Figure[]
  readonly failure?: string
}

export async function playRound(
  site: RoundSite,
  fault: RoundFault,
  random: Random,
): Promise<RoundResult> {
  const isFirst = site.services.size === 0
  await site.populate()
  const standing = new Set(site.services)
  const round = new Round(site, fault.name, random)
  const [startedAt, mark] = [Date.now(), site.capture.mark()]
  const summary = () => `${fault.name} (${round.notes.join('; ')}), ${since(startedAt)}`
  try {
    await round.begin(isFirst)
    await fault.play(round)
    return { summary: summary(), figures: [...round.figures, ...floodFigures(round, mark)] }
  } catch (error) {
    // The next round gets new Services, so that it does not fail for the same wrong entry.
    standing.clear()
    const message = error instanceof Error ? error.message : String(error)
    const history = await historyOf(site, message, { startedAt, mark })
    return { summary: summary(), figures: [], failure: [message, ...history].join('\n  ') }
  } finally {
    for (const service of site.services.difference(standing)) await site.remove(service)
  }
}

const seconds = (ms: number) => `${(ms / 1000).toFixed(1)} s`
const since = (at: number) => seconds(Date.now() - at)
const clock = (at: number) => new Date(at).toISOString().slice(11, -1)

export class Round {
  readonly site: RoundSite
  readonly random: Random
  readonly notes: string[] = []
  readonly figures: Figure[] = []
  /** Several nodes are rightly elected for these addresses during a part of the round. */
  disputed: readonly string[] = []
  readonly #name: string
  #sighting: Sighting | undefined
  /** Set when a change comes between a fault and the first look. The time of that change counts, too. */
  #faultAt: number | undefined

  constructor(site: RoundSite, name: string, random: Random) {
    this.site = site
    this.random = random
    this.#name = name
  }

  async begin(hasNewServices: boolean): Promise<void> {
    if (!hasNewServices) return void (await this.#watch('before', {}, 0))
    // The first announcements of an address would repair the harm of a fault by chance.
    await this.#watch('before', { unnoticedMs: PATIENCE.timeoutMs }, 6_000)
  }

  /** The machine that answered in the last look. */
  ownerOf({ addresses }: RoundService): NodeName {
    return this.#sighting!.answering.get(addresses[0]!)![0] as NodeName
  }

  /** Draws a node that has an address to lose. */
  drawOwner(): NodeName {
    const node = this.ownerOf(this.random.oneOf([...this.site.services]))
    this.notes.push(node)
    return node
  }

  drawOther(node: NodeName): NodeName {
    return this.random.oneOf(NAMES.filter((name) => name !== node))
  }

  drawLocal(fits: (service: RoundService) => boolean = () => true): RoundService {
    const local = [...this.site.services].filter(({ policy }) => policy === 'Local')
    return this.random.oneOf(local.filter(fits))
  }

  /** Moves a Pod to this node, or away from it. */
  async movePod(node: NodeName, service = this.drawLocal()): Promise<RoundService> {
    const other = this.drawOther(node)
    const to = service.pod === node ? other : node
    this.notes.push(`the Pod of ${service.name} moves from ${service.pod} to ${to}`)
    await this.site.movePod(service, to)
    return service
  }

  /** Mostly moves a Pod or creates a Service. Returns that Service. */
  async drawChange(node: NodeName): Promise<RoundService | undefined> {
    this.#faultAt = Date.now()
    if (this.random.chance(0.6)) return await this.movePod(node)
    if (this.random.chance(0.25)) return undefined
    const service = this.site.plan('Cluster', this.drawOther(node))
    this.notes.push(`${service.name} is new`)
    await this.site.create([service])
    return service
  }

  /** Waits until the rules hold and go on holding. Notes how soon the client's cache was right. */
  async expect(when: string, phase: Phase = {}): Promise<void> {
    const value = await this.#watch(when, phase, STEADY_MS)
    const limit = LIMIT_MS + (phase.unnoticedMs ?? 0)
    this.notes.push(`${when}: ${seconds(value)}`)
    this.figures.push({ what: `${this.#name}, ${when}: right cache`, value, limit, unit: 'ms' })
    const pinged = pingedAddresses(this.#sighting!, phase)
    await eventually(async () => {
      const silent = await this.site.withoutEcho(pinged)
      assert.ok(silent.length === 0, `${when}: ${silent.join(', ')}: no answer to ping`)
    }, LIMIT_MS)
  }

  /** Waits until the addresses have stopped moving after the last round, and the LAN is quiet. Returns a mark. */
  async settle(): Promise<number> {
    await this.#watch('before', { watchMs: REACTION_MS - STEADY_MS }, 0)
    return await eventually(async () => {
      const mark = this.site.capture.mark()
      await this.#watch('before', {}, STEADY_MS)
      this.assertUndisturbed(this.site.addresses(), mark)
      return mark
    }, LIMIT_MS)
  }

  /** A node that begins to answer for an address sends a series of announcements. So this also finds a gap between two looks. */
  assertUndisturbed(addresses: readonly string[], mark: number): void {
    const lastAt = new Map<string, number>()
    for (const { kind, address, from, at } of this.site.unaskedFrames(mark)) {
      if (kind !== 'claim' || !addresses.includes(address)) continue
      const pauseMs = at - (lastAt.get(address) ?? 0)
      lastAt.set(address, at)
      if (pauseMs < SERIES.pauseMinMs || pauseMs > SERIES.pauseMaxMs) continue
      assert.fail(`${address}: ${this.site.nameOf(from)} begins to answer again at ${clock(at)}`)
    }
  }

  /** Also gives each of these nodes a new Service: its answer proves that it runs and reads the API server again. */
  async expectBack(nodes: readonly NodeName[], phase: Phase = {}): Promise<void> {
    this.#faultAt = Date.now()
    await this.site.create(nodes.map((node) => this.site.plan('Local', node)))
    await this.expect('afterwards', phase)
  }

  /** Fails if any other machine than its keeper has announced an address after the mark, or answered for it. */
  assertKept(keepers: ReadonlyMap<RoundService, string>, mark: number): void {
    for (const [{ name, addresses }, keeper] of keepers) {
      for (const { kind, address, from, at } of this.site.capture.since(mark)) {
        const sender = this.site.nameOf(from)
        if (kind === 'question' || sender === keeper || !addresses.includes(address)) continue
        assert.fail(
          `${name} ${address}: ${kind} of ${sender} at ${clock(at)}, but ${keeper} has it`,
        )
      }
    }
  }

  /** Returns the time until the look from which on the cache was right. A look takes about half a second. */
  async #watch(when: string, phase: Phase, steadyMs: number): Promise<number> {
    const { unnoticedMs = 0, watchMs = 0 } = phase
    const startedAt = this.#faultAt ?? Date.now()
    this.#faultAt = undefined
    let wrongMs = Date.now() - startedAt
    let rightCacheMs: number | undefined
    for (;;) {
      const violations = await this.#look(phase)
      const elapsedMs = Date.now() - startedAt
      rightCacheMs ??= elapsedMs
      if (violations.length === 0) {
        if (elapsedMs >= Math.max(watchMs, wrongMs + steadyMs)) return rightCacheMs
        continue
      }
      wrongMs = elapsedMs
      if (violations.some(({ of }) => of === 'cache')) rightCacheMs = undefined
      const texts = violations.map(({ text }) => text).join('; ')
      const time = `${seconds(elapsedMs)} after ${clock(startedAt)}`
      assert.ok(elapsedMs <= LIMIT_MS + unnoticedMs, `${when}, ${time}: ${texts}`)
    }
  }

  async #look(situation: Situation): Promise<Violation[]> {
    const sighting = await this.site.look(situation.withdrawn)
    this.#sighting = sighting
    return violationsIn([...this.site.services], sighting, situation)
  }
}

/** Throws for a flood, so that the failure shows its frames. */
function floodFigures({ site, disputed }: Round, mark: number): Figure[] {
  const { windowMs, framesMax } = FLOOD
  const byAddress = Map.groupBy(site.unaskedFrames(mark), (frame) => frame.address)
  return [...byAddress].map(([address, frames]) => {
    const isDisputed = disputed.includes(address)
    const what = `frames about one ${isDisputed ? 'disputed ' : ''}address in ${windowMs / 1000} s`
    const limit = isDisputed ? DISPUTED_FRAMES_MAX : framesMax
    let [first, value] = [0, 0]
    for (const [last, { at }] of frames.entries()) {
      while (at - frames[first]!.at > windowMs) first++
      value = Math.max(value, last - first + 1)
    }
    assert.ok(value <= limit, `${address}: ${value} ${what}`)
    return { what, value, limit, unit: 'packets' }
  })
}

/** The last frames about the first address in the message, and the last log lines of the round. */
async function historyOf(
  site: RoundSite,
  message: string,
  { startedAt, mark }: { startedAt: number; mark: number },
): Promise<string[]> {
  const address = /192\.0\.2\.\d+|(?:fd00:2|2001:db8:\d+)::\w+/.exec(message)?.[0]
  const lines = site
    .unaskedFrames(mark)
    .filter((frame) => frame.address === address)
    .slice(-60)
    .map(
      ({ at, kind, from, to }) => `${clock(at)} ${kind} ${site.nameOf(from)} > ${site.nameOf(to)}`,
    )
  const controller = { name: 'controller', speaker: site.cluster.controller }
  for (const { name, speaker } of [...site.cluster.nodes, controller]) {
    const isOfRound = (line: string) =>
      Date.parse(/"ts":"([^"]+)"/.exec(line)?.[1] ?? '') > startedAt - 1_000
    const log = (await speaker.log()).split('\n').filter(isOfRound)
    lines.push(...log.slice(-40).map((line) => `${name} ${line}`))
  }
  return lines
}
