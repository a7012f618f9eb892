// Pure. Plans the removal of route-maps and their entries, so that bgpd keeps nothing of a peer that has gone.
import type { ConfigContext, ConfigTree } from '../syntax/tree.ts'
import { type ConfigStep, removeStep } from './change.ts'

/** Ferrule's own setting: FRR applies no edit of a route-map by itself. */
export const NO_ROUTE_MAP_DELAY = 'bgp route-map delay-timer 0'

/**
 * With a delay, FRR notes the route-maps and lists that change. When the delay becomes 0 again, it applies them wherever they are
 * used, and frees the removed ones. Not 5, the default: a user's line with that value must show an effect.
 */
export const ROUTE_MAP_DELAY = 'bgp route-map delay-timer 6'

const mapsOf = ({ contexts }: ConfigTree): Map<string, [string, ConfigContext][]> =>
  Map.groupBy(
    [...contexts].filter(([, { kind }]) => kind === 'route-map'),
    ([key]) => key.split(' ')[1]!,
  )

export function stepsToRemoveMaps(running: ConfigTree, wanted: ConfigTree): ConfigStep[] {
  const kept = mapsOf(wanted)
  const steps = [...mapsOf(running)].flatMap(([name, entries]) => {
    const gone = entries.filter(([key]) => !wanted.contexts.has(key))
    const ofEntries = gone.map(([, entry]) => removeStep([], entry))
    if (kept.has(name)) return ofEntries
    return [{ path: [], line: `no route-map ${name}`, undo: ofEntries.flatMap(({ undo }) => undo) }]
  })
  // The end of a delay also makes FRR send routes again. When a peer goes, its routes change their class and are sent anyway.
  const isOfPeer = steps.some(({ line }) => /^no route-map \S+-out$/.test(line))
  const hasNoDelay = [...wanted.lines.values()].includes(NO_ROUTE_MAP_DELAY)
  if (!isOfPeer || !hasNoDelay) return steps
  const back = { path: [], line: NO_ROUTE_MAP_DELAY }
  return [{ path: [], line: ROUTE_MAP_DELAY, undo: [back] }, ...steps, { ...back, undo: [] }]
}
