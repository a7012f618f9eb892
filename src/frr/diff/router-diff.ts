// Pure. Plans the changes of one `router bgp`, sorted into the phases of diff.ts. Separate from diff.ts,
// because the right phase depends on the neighbor: new, staying, leaving, or about to lose its session.
import { withoutSecrets } from '../../config/raw-text/masks.ts'
import type { ConfigContext } from '../syntax/tree.ts'
import { type ConfigStep, changedLines, createStep, type LineChange, stepFor } from './change.ts'
import {
  declaredNeighbors,
  isActivation,
  isPeerGroup,
  linesOfNeighbor,
  neighborLineRank,
  neighborOf,
  STARTING_RANK,
} from './neighbor.ts'
import { effectInFamily, effectInRouter, type LateSetting, type SessionReset } from './resets.ts'

/** In the order of sending. Steps in `resets` end a session, so diff.ts sends them after everything else. */
export const ROUTER_PHASES = [
  'router',
  'neighbors',
  'policies',
  'start',
  'announce',
  'withdraw',
  'leave',
  'resets',
] as const
type RouterPhase = (typeof ROUTER_PHASES)[number]

interface RouterDifference {
  readonly steps: Readonly<Record<RouterPhase, readonly ConfigStep[]>>
  readonly resets: readonly SessionReset[]
  readonly late: readonly LateSetting[]
}

interface Sides {
  readonly running: ConfigContext | undefined
  readonly wanted: ConfigContext
  readonly stays: ReadonlySet<string>
  readonly leaves: ReadonlySet<string>
  /** FRR gets these neighbors again, with all their lines. */
  readonly moves: ReadonlySet<string>
  readonly version: string | undefined
}

export function diffRouter(
  running: ConfigContext | undefined,
  wanted: ConfigContext,
  version?: string,
): RouterDifference {
  const before = declaredNeighbors(running)
  const after = declaredNeighbors(wanted)
  const moves = new Set([...before].filter((name) => changesLink(running!, wanted, name)))
  const sides: Sides = {
    running,
    wanted,
    stays: before.intersection(after).difference(moves),
    moves,
    leaves: before.difference(after),
    version,
  }
  const steps = emptySteps()
  const resets: SessionReset[] = []
  const late: LateSetting[] = []
  if (!running) steps.router.push(createStep([], wanted.opener))
  diffSession(sides, steps, { resets, late })
  for (const family of familiesOf(sides)) diffFamily(sides, family, steps, resets)
  for (const name of moves) {
    const line = wanted.lines.get(`neighbor ${name} interface`)!
    resets.push(resetOf(wanted, name, line, 'the neighbor is on another link'))
    steps.resets.push(...stepsToRenew({ running: running!, wanted }, name))
  }
  postponeMed(steps)
  // End-of-RIB makes a peer delete the routes that it kept during a graceful restart and has not got again (RFC 4724 §4.2).
  if (before.size === 0) steps.router = steps.router.concat(steps.announce.splice(0))
  if (running) steps.leave.push(...leaveSteps(running, sides.leaves))
  return { steps, resets, late }
}

const NO_MED = 'no bgp deterministic-med'

/**
 * FRR rejects this command while a neighbor gets the best path of each AS, so it goes last. FRR 10.7 prints the same flag
 * also as `use-underlays-nexthop-weight`, whose own `no` would clear it without that check.
 */
function postponeMed(steps: Steps): void {
  if (!steps.router.some(({ line }) => line === NO_MED)) return
  const clearsMed = ({ line }: ConfigStep): boolean =>
    line === NO_MED || line === 'no use-underlays-nexthop-weight'
  steps.resets.push(...steps.router.filter(clearsMed).map((step) => ({ ...step, line: NO_MED })))
  steps.router = steps.router.filter((step) => !clearsMed(step))
}

/** FRR accepts another interface for a link-local neighbor, but keeps BGP and BFD on the old one. So the edit itself must create the neighbor again. */
export function changesLink(running: ConfigContext, wanted: ConfigContext, name: string): boolean {
  const [before, after] = [running, wanted].map(({ lines }) =>
    lines.get(`neighbor ${name} interface`),
  )
  return name.includes(':') && before !== undefined && after !== undefined && before !== after
}

/** Removes the neighbor and creates it again. The first line declares it, so its rollback removes all others. */
export function stepsToRenew(
  { running, wanted }: Record<'running' | 'wanted', ConfigContext>,
  name: string,
): ConfigStep[] {
  const joins = linesOfNeighbor(wanted, name).map((placed, at) => ({
    ...placed,
    undo: at === 0 ? [{ path: placed.path, line: `no neighbor ${name}` }] : [],
  }))
  return [...leaveSteps(running, new Set([name])), ...joins]
}

const isChangedByLine = ({ leaves, moves }: Sides, { slot }: LineChange): boolean =>
  ![leaves, moves].some((names) => names.has(neighborOf(slot) ?? ''))

/** All steps that create a router, in the order of sending. */
export function stepsToCreate(router: ConfigContext): ConfigStep[] {
  const { steps } = diffRouter(undefined, router)
  return ROUTER_PHASES.flatMap((phase) => steps[phase])
}

/** `no router bgp` alone sends no NOTIFICATION, so peers would take it for a restart and keep the routes. */
export function stepsToRemove(router: ConfigContext): ConfigStep[] {
  const undo = stepsToCreate(router).map(({ path, line }) => ({ path, line }))
  // FRR 10.3 does not find a view under the word `view`. Every version finds it by its name under `vrf`.
  const line = `no ${router.opener.replace(/^(router bgp \S+) view /, '$1 vrf ')}`
  return [...leaveSteps(router, declaredNeighbors(router)), { path: [], line, undo }]
}

export function vrfOf(router: ConfigContext): string | undefined {
  return / vrf (\S+)$/.exec(router.opener)?.[1]
}

type Steps = Record<RouterPhase, ConfigStep[]>

const emptySteps = (): Steps =>
  Object.fromEntries(ROUTER_PHASES.map((phase) => [phase, [] as ConfigStep[]])) as Steps

interface SessionEffects {
  readonly resets: SessionReset[]
  readonly late: LateSetting[]
}

function diffSession(sides: Sides, steps: Steps, { resets, late }: SessionEffects): void {
  const { running, wanted } = sides
  const path = [wanted.opener]
  const changes = changedLines(running, wanted)
    .filter((change) => isChangedByLine(sides, change))
    .sort((a, b) => rankOfChange(wanted, a) - rankOfChange(wanted, b))
  const resetting: LineChange[] = []
  for (const change of changes) {
    const step = stepFor(wanted, path, change)
    const effect = effectInRouter(change, sides.version)
    const affected = affectedBy(sides, change)
    if (effect === 'late') late.push(...affected.map((name) => lateOf(wanted, name, change)))
    if (typeof effect === 'object' && affected.length > 0) {
      resets.push(...affected.map((name) => resetOf(wanted, name, step.line, effect.resets)))
      resetting.push(change)
    } else steps[sessionPhase(wanted, change.slot)].push(step)
  }
  // Removals first: FRR rejects `ttl-security` while `ebgp-multihop` is set.
  resetting.sort((a, b) => Number(a.after !== undefined) - Number(b.after !== undefined))
  steps.resets.push(...resetting.map((change) => stepFor(wanted, path, change)))
}

/** Removals go in the reverse order: `bfd profile` before `bfd`. */
const rankOfChange = (router: ConfigContext, { slot, after }: LineChange): number =>
  after === undefined ? -neighborLineRank(router, slot) : neighborLineRank(router, slot)

function sessionPhase(router: ConfigContext, slot: string): RouterPhase {
  // When a session starts without active families, the peer answers NOTIFICATION 2/7.
  if (neighborLineRank(router, slot) >= STARTING_RANK) return 'start'
  return neighborOf(slot) === undefined ? 'router' : 'neighbors'
}

/** A line of the router itself affects all its neighbors. New and leaving ones have no session to lose. */
function affectedBy({ stays }: Sides, { slot }: LineChange): string[] {
  const name = neighborOf(slot)
  return [...stays].filter((item) => name === undefined || item === name)
}

function lateOf(router: ConfigContext, neighbor: string, change: LineChange): LateSetting {
  const { slot, before, after } = change
  const vrf = vrfOf(router)
  const own = `neighbor ${neighbor} `
  return {
    neighbor,
    ...(vrf === undefined ? {} : { vrf }),
    setting: slot.replace(own, ''),
    ...(before === undefined ? {} : { before: valueIn(before, slot) }),
    ...(after === undefined ? {} : { after: valueIn(after, slot) }),
  }
}

/** The rest of the line after the words of its slot. */
const valueIn = (line: string, slot: string): string =>
  line.startsWith('no ') ? 'no' : line.slice(slot.length).trim()

export function resetOf(
  router: ConfigContext,
  neighbor: string,
  line: string,
  why: string,
): SessionReset {
  const vrf = vrfOf(router)
  return { neighbor, ...(vrf === undefined ? {} : { vrf }), line: withoutSecrets(line), why }
}

interface FamilySides {
  readonly running: ConfigContext | undefined
  readonly wanted: ConfigContext
}

function familiesOf({ running, wanted }: Sides): FamilySides[] {
  const gone = [...(running?.contexts ?? [])].filter(([key]) => !wanted.contexts.has(key))
  return [
    ...[...wanted.contexts].map(([key, family]) => ({
      running: running?.contexts.get(key),
      wanted: family,
    })),
    ...gone.map(([, family]) => ({ running: family, wanted: { ...family, lines: new Map() } })),
  ]
}

function diffFamily(sides: Sides, family: FamilySides, steps: Steps, resets: SessionReset[]): void {
  const { running, wanted } = family
  const path = [sides.wanted.opener, wanted.opener]
  const changes = changedLines(running, wanted)
    .filter((change) => isChangedByLine(sides, change))
    // Route-maps first: a family announces its routes as soon as it is active.
    .sort((a, b) => Number(isActivation(a.slot)) - Number(isActivation(b.slot)))
  const deactivated = new Set(
    changes
      .filter((change) => isActivation(change.slot) && !change.after)
      .map((change) => change.slot),
  )
  const late: ConfigStep[] = []
  for (const change of changes) {
    const step = stepFor(wanted, path, change)
    const name = neighborOf(change.slot)
    const effect = effectInFamily(change, sides.version)
    if (typeof effect === 'object' && name !== undefined && sides.stays.has(name)) {
      resets.push(resetOf(sides.wanted, name, `${wanted.opener}: ${step.line}`, effect.resets))
      steps.resets.push(step)
    } else if (deactivated.has(`neighbor ${name} activate`) && change.after === undefined) {
      // Without its route-map an active family announces every route, so the map goes after `activate`.
      late.push(step)
    } else steps[familyPhase(change)].push(step)
  }
  steps.resets.push(...late)
}

function familyPhase({ slot, after }: LineChange): RouterPhase {
  if (!slot.startsWith('network ')) return 'policies'
  return after === undefined ? 'withdraw' : 'announce'
}

/** Members before their groups: removing a group makes FRR remove all its members. */
function leaveSteps(running: ConfigContext, leaves: ReadonlySet<string>): ConfigStep[] {
  const names = [...leaves].sort(
    (a, b) => Number(isPeerGroup(running, a)) - Number(isPeerGroup(running, b)),
  )
  return names.map((name) => ({
    path: [running.opener],
    line: `no neighbor ${name}`,
    undo: linesOfNeighbor(running, name),
  }))
}
