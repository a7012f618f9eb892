// Pure. Plans the commands that turn one configuration into another: make before break. FRR has no
// transactions, so new maps come before the routes that use them, removals come late, and commands that
// reset a session come last.
import type { SessionPlace } from '../sessions/sessions.ts'
import type { Daemon } from '../syntax/grammar.ts'
import { type ConfigContext, type ConfigTree, ownedBy } from '../syntax/tree.ts'
import { type ConfigStep, changedLines, contextSteps, removeStep, stepFor } from './change.ts'
import { withImportsPaused } from './imports.ts'
import { stepsToRemoveMaps } from './map-removal.ts'
import { declaredNeighbors, linesOfNeighbor } from './neighbor.ts'
import { editedMaps, refreshCommands } from './refresh.ts'
import type { LateSetting, SessionReset } from './resets.ts'
import {
  diffRouter,
  ROUTER_PHASES,
  resetOf,
  stepsToCreate,
  stepsToRemove,
  vrfOf,
} from './router-diff.ts'

/** Consecutive steps of one daemon in one context. */
export interface StepGroup {
  readonly daemon: Daemon
  readonly path: readonly string[]
  readonly steps: readonly ConfigStep[]
}

export interface ConfigDifference {
  readonly groups: readonly StepGroup[]
  /** `clear` commands for bgpd, sent after all groups: without them peers keep routes of the old policy. */
  readonly refresh: readonly string[]
  readonly resets: readonly SessionReset[]
  /** Settings that sessions of other neighbors use only after their next start. */
  readonly late: readonly LateSetting[]
}

const PHASES = ['profiles', 'globals', 'maps', ...ROUTER_PHASES.slice(0, -1), 'cleanup', 'resets']

/** `version` is FRR's, such as `10.3`: the same change resets sessions of one version only. */
export function diffTrees(
  running: ConfigTree,
  wanted: ConfigTree,
  version?: string,
): ConfigDifference {
  const plan = new Plan()
  diffBfd(ownedBy('bfdd', running), ownedBy('bfdd', wanted), plan)
  const [from, to] = [ownedBy('bgpd', running), ownedBy('bgpd', wanted)]
  diffGlobals(from, to, plan)
  diffMaps(from, to, plan)
  diffRouters({ running: from, wanted: to, version }, plan)
  plan.add('announce', networksOfEditedMaps(from, to))
  const isReset = (name: string, vrf: string | undefined): boolean =>
    plan.resets.some((reset) => reset.neighbor === name && reset.vrf === vrf)
  return {
    groups: groupsOf(withImportsPaused(plan.steps(), { running: from, wanted: to })),
    refresh: refreshCommands(from, to, plan.resets),
    resets: plan.resets,
    late: plan.late.filter(({ neighbor, vrf }) => !isReset(neighbor, vrf)),
  }
}

export const countCommands = ({ groups, refresh }: ConfigDifference): number =>
  refresh.length + groups.reduce((sum, group) => sum + group.steps.length, 0)

/** Collects steps by phase, and returns them in the order of PHASES. */
class Plan {
  readonly resets: SessionReset[] = []
  readonly late: LateSetting[] = []
  readonly #phases = new Map<string, ConfigStep[]>(PHASES.map((phase) => [phase, []]))

  add(phase: string, steps: readonly ConfigStep[]): void {
    const list = this.#phases.get(phase)!
    for (const step of steps) list.push(step)
  }

  steps(): ConfigStep[] {
    return [...this.#phases.values()].flat()
  }
}

export function groupsOf(steps: readonly ConfigStep[]): StepGroup[] {
  const groups: (StepGroup & { steps: ConfigStep[] })[] = []
  for (const step of steps) {
    const last = groups.at(-1)
    if (last && samePath(last.path, step.path)) last.steps.push(step)
    else groups.push({ daemon: daemonOf(step), path: step.path, steps: [step] })
  }
  return groups
}

function samePath(a: readonly string[], b: readonly string[]): boolean {
  return a === b || (a.length === b.length && a.every((opener, at) => opener === b[at]))
}

const daemonOf = ({ path }: ConfigStep): Daemon => (path[0] === 'bfd' ? 'bfdd' : 'bgpd')

function diffBfd(running: ConfigTree, wanted: ConfigTree, plan: Plan): void {
  const before = running.contexts.get('bfd')?.contexts ?? new Map<string, ConfigContext>()
  const after = wanted.contexts.get('bfd')?.contexts ?? new Map<string, ConfigContext>()
  for (const [key, context] of after)
    plan.add('profiles', contextSteps(['bfd'], before.get(key), context))
  for (const [key, context] of before) {
    if (!after.has(key)) plan.add('cleanup', [removeStep(['bfd'], context)])
  }
}

function diffGlobals(running: ConfigTree, wanted: ConfigTree, plan: Plan): void {
  for (const change of changedLines(running, wanted)) {
    // A route-map that is removed in the same change may still refer to the list.
    const phase = change.after === undefined ? 'cleanup' : 'globals'
    plan.add(phase, [stepFor(wanted, [], change)])
  }
}

function diffMaps(running: ConfigTree, wanted: ConfigTree, plan: Plan): void {
  for (const [key, entry] of kindOf(wanted, 'route-map')) {
    plan.add('maps', contextSteps([], running.contexts.get(key), entry))
  }
  plan.add('cleanup', stepsToRemoveMaps(running, wanted))
}

interface RouterTrees {
  readonly running: ConfigTree
  readonly wanted: ConfigTree
  readonly version: string | undefined
}

function diffRouters({ running, wanted, version }: RouterTrees, plan: Plan): void {
  for (const [key, router] of kindOf(wanted, 'router')) {
    const before = running.contexts.get(key)
    if (before && before.opener !== router.opener) replaceRouter(before, router, plan)
    else {
      const { steps, resets, late } = diffRouter(before, router, version)
      for (const phase of ROUTER_PHASES) plan.add(phase, steps[phase])
      plan.resets.push(...resets)
      plan.late.push(...late)
    }
  }
  // FRR keeps the default router as long as a VRF's router needs it, so those are removed first.
  const removed = kindOf(running, 'router').filter(([key]) => !wanted.contexts.has(key))
  removed.sort(([a], [b]) => b.length - a.length)
  plan.add(
    'leave',
    removed.flatMap(([, router]) => stepsToRemove(router)),
  )
}

/** FRR allows one ASN per VRF, so the old router is removed before the new one is created. */
function replaceRouter(before: ConfigContext, after: ConfigContext, plan: Plan): void {
  plan.add('resets', [...stepsToRemove(before), ...stepsToCreate(after)])
  for (const name of declaredNeighbors(before)) {
    plan.resets.push(resetOf(before, name, after.opener, 'the router changes its AS number'))
  }
}

/** Sends `network` lines again whose route-map changed: FRR evaluates the map only when it gets the line. */
function networksOfEditedMaps(running: ConfigTree, wanted: ConfigTree): ConfigStep[] {
  const edited = editedMaps(running, wanted)
  if (edited.size === 0) return []
  const steps: ConfigStep[] = []
  for (const [key, router] of kindOf(wanted, 'router')) {
    for (const [family, { lines, opener }] of router.contexts) {
      const before = running.contexts.get(key)?.contexts.get(family)
      const path = [router.opener, opener]
      for (const [slot, line] of lines) {
        const map = mapOfNetwork(line)
        if (map === undefined || !edited.has(map) || before?.lines.get(slot) !== line) continue
        steps.push({ path, line, undo: [{ path, line }] })
      }
    }
  }
  return steps
}

function mapOfNetwork(line: string): string | undefined {
  if (!line.startsWith('network ')) return undefined
  const words = line.split(' ')
  return words[2] === 'route-map' ? words[3] : undefined
}

const kindOf = (tree: ConfigTree, kind: ConfigContext['kind']): [string, ConfigContext][] =>
  [...tree.contexts].filter(([, context]) => context.kind === kind)

/**
 * Makes bgpd start a session now, unless it pauses after a rejection: it does so when `timers connect` is sent
 * again, and the configuration stays the same. `clear bgp` does not help a neighbor that FRR 10.3 keeps
 * idle. Empty when FRR has no such neighbor, or one without `timers connect`.
 */
export const stepsToStartSession = (tree: ConfigTree, place: SessionPlace): readonly StepGroup[] =>
  stepsInRouter(tree, place, ({ lines }) => {
    const line = lines.get(`neighbor ${place.peer} timers connect`)
    return line === undefined ? [] : [line]
  })

/** Makes bgpd ask bfdd for the session again. The configuration stays the same. Empty for a neighbor without BFD. */
export const stepsToRegisterBfd = (tree: ConfigTree, place: SessionPlace): readonly StepGroup[] =>
  stepsInRouter(tree, place, (router) => {
    const lines = linesOfNeighbor(router, place.peer).map(({ line }) => line)
    const ofBfd = lines.filter((line) => line.split(' ')[2] === 'bfd')
    return ofBfd.length > 0 ? [`no neighbor ${place.peer} bfd`, ...ofBfd] : []
  })

function stepsInRouter(
  tree: ConfigTree,
  { vrf }: SessionPlace,
  linesFor: (router: ConfigContext) => readonly string[],
): StepGroup[] {
  const routers = kindOf(tree, 'router').filter(
    ([, router]) => (vrfOf(router) ?? 'default') === vrf,
  )
  return groupsOf(
    routers.flatMap(([, router]) =>
      linesFor(router).map((line) => ({ path: [router.opener], line, undo: [] })),
    ),
  )
}
