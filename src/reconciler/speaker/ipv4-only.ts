// Pure. Leaves IPv6 out of a session with both IP families when the node has no IPv6 address for it. Since FRR 10, bgpd
// would end that session at each attempt, and the router would get no IPv4 route either.
import type { Session } from '../../config/frr-configurations/joined-sessions.ts'
import { placeKey, placeOfPeer } from '../../frr/sessions/sessions.ts'

/** `withoutIpv6` has the `placeKey` of each session that cannot carry IPv6. */
export function keepToIpv4(
  sessions: readonly Session[],
  withoutIpv6: ReadonlySet<string> | undefined,
): readonly Session[] {
  if (!withoutIpv6?.size) return sessions
  return sessions.map((session) =>
    session.dualStackAddressFamily && withoutIpv6.has(placeKey(placeOfPeer(session)))
      ? { ...session, dualStackAddressFamily: false, lacksIpv6: true }
      : session,
  )
}

export const lacksIpv6 = (session: Session): boolean => 'lacksIpv6' in session
