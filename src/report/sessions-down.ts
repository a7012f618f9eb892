// Pure. Finds the sessions that are down among those that should carry the routes of a Service.
import type { BgpSessionStateStatus } from '../api/status-kinds.ts'
import { ANNOUNCE_REASONS, unheardBecause } from '../reconciler/speaker/announce-reasons.ts'
import type { Explanation, NodeExplanation } from './explain.ts'
import { peerInState } from './session-states.ts'

/** A BGPSessionState. */
export interface SessionReport {
  readonly status?: BgpSessionStateStatus
}

export interface SessionDown {
  readonly node: string
  /** Name of the BGPPeer. */
  readonly peer: string
  readonly neighbor: string
  readonly vrf?: string
  /** FRR's word, such as `Active`. */
  readonly state: string
  /** Why the session is down, if its speaker has said so. */
  readonly lastReset?: string
}

export function sessionsDownIn(
  { nodes }: Pick<Explanation, 'nodes'>,
  reports: readonly SessionReport[],
): SessionDown[] {
  const states = new Map(
    reports.flatMap(({ status }) => {
      const { node, peer, vrf, bgpStatus: state = 'Unknown', lastReset } = status ?? {}
      const fall = { state, ...(lastReset ? { lastReset } : {}) }
      return state === 'Established' ? [] : [[keyOf(node, peer, vrf), fall]]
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

export function describeSessionDown(session: SessionDown): string {
  const { node, peer, neighbor, vrf, state, lastReset } = session
  const place = vrf ? `${neighbor} vrf ${vrf}` : neighbor
  const why = lastReset ? `, last reset: ${lastReset}` : ''
  return `node ${node}, peer ${peer} (${place}): ${state}${why}`
}

/** A node without any session that is up announces its routes to no router. */
export function withSessions(
  { nodes, ...rest }: Explanation,
  sessionsDown: readonly SessionDown[],
): Explanation {
  const states = new Map(
    sessionsDown.map(({ node, neighbor, vrf, state }) => [keyOf(node, neighbor, vrf), state]),
  )
  const heard = nodes.map((node): NodeExplanation => {
    if (!node.announced) return node
    const peers = node.routes.flatMap((route) => route.peers)
    const because = unheardBecause(
      peers.map(
        ({ neighbor, vrf }) => states.get(keyOf(node.node, neighbor, vrf)) ?? 'Established',
      ),
    )
    if (!because) return node
    return { ...node, announced: false, because, sentence: ANNOUNCE_REASONS[because] }
  })
  return { ...rest, nodes: heard }
}

const keyOf = (...place: readonly (string | undefined)[]): string =>
  place.map((part) => part ?? '').join(' ')
