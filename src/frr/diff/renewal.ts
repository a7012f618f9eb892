// Pure. Plans the commands that create neighbors again after an edit has ended their sessions. FRR keeps state that it does not
// print, such as a hop limit or a lost BFD session, and a new neighbor has none. See docs/design.md#edits-of-a-session.
import { DEFAULT_VRF } from '../../net/machine.ts'
import { type BgpSession, placeKey } from '../sessions/sessions.ts'
import type { ConfigTree } from '../syntax/tree.ts'
import { type ConfigDifference, groupsOf } from './diff.ts'
import { declaredNeighbors } from './neighbor.ts'
import type { SessionReset } from './resets.ts'
import { changesLink, stepsToRenew, vrfOf } from './router-diff.ts'

export interface SessionsAroundEdit {
  readonly before: readonly BgpSession[]
  readonly after: readonly BgpSession[]
  /** For sessions that were down: they cannot show whether an edit would have ended them. */
  readonly resets: readonly SessionReset[]
}

/** By `placeKey`. Never names a session that has stayed up, whatever the table of resets expected. */
export function endedSessions({ before, after, resets }: SessionsAroundEdit): Set<string> {
  const now = new Map(after.map((session) => [placeKey(session), session]))
  const planned = new Set(
    resets.map(({ neighbor, vrf = DEFAULT_VRF }) => placeKey({ vrf, peer: neighbor })),
  )
  const hasEnded = (session: BgpSession): boolean => {
    const later = now.get(placeKey(session))
    if (!later) return false
    if (!session.isUp) return planned.has(placeKey(session))
    return !later.isUp || later.established !== session.established
  }
  return new Set(before.filter(hasEnded).map(placeKey))
}

/** Each neighbor gets the lines that it has `after` the edit, those of raw text included. */
export function planRenewal(
  ended: ReadonlySet<string>,
  { before, after }: Record<'before' | 'after', ConfigTree>,
): ConfigDifference {
  const steps = [...after.contexts].flatMap(([key, router]) => {
    const earlier = before.contexts.get(key)
    // The edit itself has created the neighbors of a new router, and those on another link.
    if (router.kind !== 'router' || earlier?.opener !== router.opener) return []
    const vrf = vrfOf(router) ?? DEFAULT_VRF
    return [...declaredNeighbors(router)]
      .filter((peer) => ended.has(placeKey({ vrf, peer })) && !changesLink(earlier, router, peer))
      .flatMap((name) => stepsToRenew({ running: router, wanted: router }, name))
  })
  return { groups: groupsOf(steps), refresh: [], resets: [], late: [] }
}
