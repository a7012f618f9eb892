// Pure. Describes sessions that are up, but do not carry what the objects ask for. These are warnings: the objects are valid.
import type { ConfigurationStateStatus } from '../api/status-kinds.ts'
import { isBgpPeer } from '../config/config.ts'
import type { Session } from '../config/frr-configurations/joined-sessions.ts'
import { type HomeNamespaces, homeNamespaceOf } from '../config/objects.ts'
import { type Problem, problemAt } from '../config/problem.ts'
import { OTHER_PROGRAM } from '../frr/sessions/causes.ts'
import { placeOfPeer } from '../frr/sessions/sessions.ts'
import { DEFAULT_VRF } from '../net/machine.ts'
import { lacksIpv6 } from '../reconciler/speaker/ipv4-only.ts'
import type { FrrModel } from '../render/model.ts'

/** By name of the peer: the prefixes that FRR sends it against the plan. */
export type UnplannedPrefixes = ReadonlyMap<string, readonly string[]>

export function sessionWarnings(
  { routers }: FrrModel,
  unplanned: UnplannedPrefixes,
  namespaces: HomeNamespaces,
): Problem[] {
  const sessions = routers.flatMap(({ neighbors }) => neighbors.map(({ peer }) => peer))
  return sessions.flatMap((session) => {
    const warning = (code: string, text: string): Problem => {
      const message = `the session with ${placeOfPeer(session).peer}${inVrf(session)} ${text}`
      const problem = problemAt(ownerOfSession(session, namespaces), '', code, message)
      return { ...problem, severity: 'warning', isPartlyInForce: true }
    }
    const prefixes = unplanned.get(session.name)
    return [
      ...(lacksIpv6(session) ? [warning('no-ipv6', NO_IPV6)] : []),
      ...(prefixes ? [warning('unplanned-prefixes', unplannedSentence(prefixes))] : []),
    ]
  })
}

export const DISPLACED_CODE = 'displaced-session'

export const displacedWarnings = ({
  node: name = '',
  displacedSessions = [],
}: Pick<ConfigurationStateStatus, 'node' | 'displacedSessions'>): Problem[] =>
  displacedSessions.map(({ peer, address }) => {
    const message = `its session with ${peer} has probably displaced the session that another program had from ${address}, because a router accepts only one; ${OTHER_PROGRAM.remedy}`
    const ref = { kind: 'Node', namespace: '', name }
    return { ...problemAt(ref, '', DISPLACED_CODE, message), severity: 'warning' }
  })

const NO_IPV6 =
  'carries only IPv4, because its interface on this node has no IPv6 address; enable IPv6 there, or give the node a peer without dualStackAddressFamily'

const NAMED_MAX = 5

function unplannedSentence(prefixes: readonly string[]): string {
  const more = prefixes.length - NAMED_MAX
  const names = [...prefixes.slice(0, NAMED_MAX), ...(more > 0 ? [`${more} more`] : [])]
  return `sends more prefixes than planned: ${names.join(', ')}; check the route-maps in bgpextras and rawConfig`
}

/** Follows the neighbor in a sentence. */
export const inVrf = ({ vrf = DEFAULT_VRF }: { readonly vrf?: string | undefined }): string =>
  vrf === DEFAULT_VRF ? '' : ` in VRF "${vrf}"`

export interface SessionOwner {
  readonly kind: 'BGPPeer' | 'FRRConfiguration'
  readonly namespace: string
  readonly name: string
}

/** The BGPPeer, or else the first FRRConfiguration that names the neighbor. */
export function ownerOfSession(session: Session, namespaces: HomeNamespaces): SessionOwner {
  const [kind, name = '']: [SessionOwner['kind'], string | undefined] = isBgpPeer(session)
    ? ['BGPPeer', session.name]
    : ['FRRConfiguration', session.parts?.[0]]
  return { kind, namespace: homeNamespaceOf(kind, namespaces), name }
}
