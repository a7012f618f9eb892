// Pure. Plans the `clear bgp … soft` commands that make FRR apply an edited route-map to a peer. With
// `bgp route-map delay-timer 0` FRR never does so by itself: the configuration would read right, and the
// peer would keep the old routes.

import { listNameAt } from '../syntax/grammar.ts'
import { type ConfigContext, type ConfigTree, equalTrees } from '../syntax/tree.ts'
import { changedLines } from './change.ts'
import { isPeerGroup } from './neighbor.ts'
import type { SessionReset } from './resets.ts'
import { vrfOf } from './router-diff.ts'

/** The routes that an edit may change: those with one of these tags, or any. */
type Touched = 'any' | ReadonlySet<string>

/** Maps with a new, changed or removed entry, and maps that refer to an edited map or list. */
export function editedMaps(running: ConfigTree, wanted: ConfigTree): ReadonlyMap<string, Touched> {
  const dirty = changedLists(running, wanted)
  const touched = new Map<string, Touched>()
  // Maps call other maps, so repeat until a round finds no further one.
  for (let known = -1; known !== touched.size;) {
    known = touched.size
    for (const { name, before, after } of entriesOf(running, wanted)) {
      const same = before && after && equalTrees(before, after)
      if (same && !refersToAny(after, dirty)) continue
      touched.set(name, joinTouched(touched.get(name), joinTouched(tagsOf(before), tagsOf(after))))
    }
    for (const name of touched.keys()) dirty.add(name)
  }
  return touched
}

/** Skips neighbors whose session is reset anyway: they get all routes again. */
export function refreshCommands(
  running: ConfigTree,
  wanted: ConfigTree,
  resets: readonly SessionReset[],
): string[] {
  const touched = editedMaps(running, wanted)
  if (touched.size === 0) return []
  const commands: string[] = []
  for (const [key, router] of wanted.contexts) {
    const before = running.contexts.get(key)
    if (router.kind !== 'router' || before?.opener !== router.opener) continue
    for (const family of keptFamilies(before, router, wanted)) {
      for (const { name, direction, map } of keptBindings(family)) {
        if (!mayAffect(touched.get(map), direction, family)) continue
        if (resets.some((reset) => reset.neighbor === name && reset.vrf === vrfOf(router))) continue
        commands.push(clearCommand(router, family.after, name, direction))
      }
    }
  }
  return commands
}

interface MapEntry {
  readonly name: string
  readonly before: ConfigContext | undefined
  readonly after: ConfigContext | undefined
}

function entriesOf(running: ConfigTree, wanted: ConfigTree): MapEntry[] {
  const keys = new Set([...running.contexts.keys(), ...wanted.contexts.keys()])
  return [...keys]
    .filter((key) => key.startsWith('route-map '))
    .map((key) => ({
      name: key.split(' ')[1]!,
      before: running.contexts.get(key),
      after: wanted.contexts.get(key),
    }))
}

function changedLists(running: ConfigTree, wanted: ConfigTree): Set<string> {
  const names = new Set<string>()
  for (const { slot } of changedLines(running, wanted)) {
    const words = slot.split(' ')
    const at = listNameAt(words)
    if (at !== undefined) names.add(words[at]!)
  }
  return names
}

function refersToAny(entry: ConfigContext, names: ReadonlySet<string>): boolean {
  if (names.size === 0) return false
  return [...entry.lines.values()].some(
    (line) =>
      /^(match|call|set comm-list) /.test(line) && line.split(' ').some((w) => names.has(w)),
  )
}

/** The tags that an entry matches. An entry without `match tag` may touch any route. */
function tagsOf(entry: ConfigContext | undefined): Touched {
  if (!entry) return new Set()
  const tag = entry.lines.get('match tag')
  return tag === undefined ? 'any' : new Set([tag.split(' ')[2]!])
}

function joinTouched(a: Touched | undefined, b: Touched): Touched {
  if (a === 'any' || b === 'any') return 'any'
  return a ? a.union(b) : b
}

interface Family {
  readonly before: ConfigContext
  readonly after: ConfigContext
  readonly router: ConfigContext
  /** Tags of the networks whose line is not sent again: without a `clear` FRR keeps their old routes. */
  readonly keptTags: () => ReadonlySet<string>
}

function keptFamilies(before: ConfigContext, router: ConfigContext, wanted: ConfigTree): Family[] {
  return [...router.contexts].flatMap(([key, after]) => {
    const was = before.contexts.get(key)
    if (!was) return []
    let tags: ReadonlySet<string> | undefined
    const keptTags = () => (tags ??= tagsOfNetworks(was, after, wanted))
    return [{ before: was, after, router, keptTags }]
  })
}

function tagsOfNetworks(
  before: ConfigContext,
  after: ConfigContext,
  wanted: ConfigTree,
): ReadonlySet<string> {
  const tags = tagsByMap(wanted)
  const found = new Set<string>()
  for (const [slot, line] of after.lines) {
    if (!slot.startsWith('network ') || before.lines.get(slot) !== line) continue
    for (const tag of tags.get(line.split(' ')[3] ?? '') ?? []) found.add(tag)
  }
  return found
}

function tagsByMap(tree: ConfigTree): Map<string, Set<string>> {
  const byMap = new Map<string, Set<string>>()
  for (const [key, entry] of tree.contexts) {
    const tag = entry.kind === 'route-map' && entry.lines.get('set tag')
    if (!tag) continue
    const name = key.split(' ')[1]!
    byMap.set(name, (byMap.get(name) ?? new Set()).add(tag.split(' ')[2]!))
  }
  return byMap
}

interface Binding {
  readonly name: string
  readonly direction: 'in' | 'out'
  readonly map: string
}

/** Route-maps that stay bound to a neighbor. When the binding itself changes, FRR applies the new map. */
function* keptBindings({ before, after, router }: Family): Generator<Binding> {
  for (const [slot, line] of after.lines) {
    const match = /^neighbor (\S+) route-map (in|out)$/.exec(slot)
    if (!match || before.lines.get(slot) !== line) continue
    const [, name = '', direction] = match
    const active = `neighbor ${name} activate`
    const isActive = before.lines.has(active) && after.lines.has(active)
    if (!isActive && !isPeerGroup(router, name)) continue
    yield { name, direction: direction as 'in' | 'out', map: line.split(' ')[3]! }
  }
}

function mayAffect(touched: Touched | undefined, direction: 'in' | 'out', family: Family): boolean {
  if (touched === undefined) return false
  if (touched === 'any' || direction === 'in') return true
  return !touched.isDisjointFrom(family.keptTags())
}

function clearCommand(
  router: ConfigContext,
  family: ConfigContext,
  name: string,
  direction: 'in' | 'out',
): string {
  const scope = /( (?:vrf|view) \S+)$/.exec(router.opener)?.[1] ?? ''
  const [, afi, safi] = family.opener.split(' ')
  const peer = isPeerGroup(router, name) ? `peer-group ${name}` : name
  return `clear bgp${scope} ${afi} ${safi} ${peer} soft ${direction}`
}
