// Pure. Finds the sessions that are down among those that should carry the routes of a Service.
import type { BgpSessionStateStatus } from '../api/status-kinds.ts'
import { unknownCause } from '../frr/sessions/causes.ts'
import type { SessionCause } from '../frr/sessions/sessions.ts'
import { printCause, someNames } from '../program/words.ts'
import type { Explanation } from './explain.ts'
import { peerInState, type SessionReport } from './session-states.ts'

export interface SessionDown {
  readonly node: string
  /** Name of the BGPPeer. */
  readonly peer: string
  readonly neighbor: string
  readonly vrf?: string
  /** FRR's word, such as `Active`. */
  readonly state: string
  /** In FRR's words, if its speaker has reported it. It may be older than `cause`. */
  readonly lastReset?: string
  readonly cause: SessionCause
}

export const causeIn = ({
  reason = '',
  cause: text,
  remedy = '',
}: BgpSessionStateStatus): SessionCause | undefined =>
  text === undefined ? undefined : { reason, text, remedy }

/** Those that are down, and those that are up with a fault. */
export function faultySessionsIn(
  { nodes }: Pick<Explanation, 'nodes'>,
  reports: readonly SessionReport[],
): SessionDown[] {
  const states = new Map(
    reports.flatMap(({ status }) => {
      const { node, peer, vrf, bgpStatus: state = 'Unknown', lastReset } = status ?? {}
      const cause = causeIn(status ?? {}) ?? unknownCause(state, lastReset)
      const fall = { state, ...(lastReset ? { lastReset } : {}), cause }
      return state === 'Established' && !status?.cause ? [] : [[keyOf(node, peer, vrf), fall]]
    }),
  )
  // An IPv4 and an IPv6 route may take the same session.
  const found = new Map<string, SessionDown>()
  for (const { node, routes } of nodes) {
    for (const { peer, neighbor, vrf } of routes.flatMap(({ peers }) => peers)) {
      const key = keyOf(node, peerInState(neighbor), vrf)
      const fall = states.get(key)
      if (fall) found.set(key, { node, peer, neighbor, ...(vrf ? { vrf } : {}), ...fall })
    }
  }
  return [...found.values()]
}

/** One line for all nodes whose sessions with a peer have the same cause. */
export const sessionDownLines = (sessions: readonly SessionDown[]): string[] =>
  [...Map.groupBy(sessions, ({ peer, cause }) => `${peer} ${cause.text}`).values()].map((alike) => {
    const { peer, neighbor, vrf, cause } = alike[0]!
    const nodes = `${alike.length > 1 ? 'nodes' : 'node'} ${someNames(alike.map(({ node }) => node))}`
    return `${nodes}, peer ${peer} (${vrf ? `${neighbor} vrf ${vrf}` : neighbor}): ${printCause(cause)}`
  })

const keyOf = (...place: readonly (string | undefined)[]): string =>
  place.map((part) => part ?? '').join(' ')
