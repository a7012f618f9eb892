// Pure. Versions up to 0.2.0 wrote no `ebgp-multihop` for `localASN` towards the same AS. The line resets a session, so one
// that is up without it stays as it is: it does not need the line.
import { type BgpSession, placeKey } from '../../frr/sessions/sessions.ts'
import type { ConfigTree } from '../../frr/syntax/tree.ts'
import type { BgpRouter, FrrModel } from '../../render/model.ts'
import type { BgpNeighbor } from '../../render/neighbor.ts'

export type SessionLook = Pick<BgpSession, 'vrf' | 'peer' | 'isUp'>

/** By `placeKey`. */
export function findOneHopSessions(
  running: ConfigTree,
  sessions: readonly SessionLook[],
): ReadonlySet<string> {
  const found = sessions.filter(({ vrf, peer, isUp }) => {
    const router = running.contexts.get(vrf === 'default' ? 'router bgp' : `router bgp vrf ${vrf}`)
    const lineOf = (setting: string) => router?.lines.get(`neighbor ${peer} ${setting}`)
    return isUp && lineOf('local-as') && !lineOf('ebgp-multihop')?.endsWith(' 255')
  })
  return new Set(found.map(placeKey))
}

/** `ebgpMultiHop` of a peer counts in any case. Returns the same model if no session is concerned. */
export function keepOneHop(model: FrrModel, sessions: ReadonlySet<string>): FrrModel {
  const isKept = ({ name, peer, allowMultihop }: BgpNeighbor): boolean =>
    allowMultihop &&
    !peer.ebgpMultiHop &&
    sessions.has(placeKey({ vrf: peer.vrf || 'default', peer: name }))
  if (!model.routers.some(({ neighbors }) => neighbors.some(isKept))) return model
  const keepIn = (router: BgpRouter): BgpRouter => ({
    ...router,
    neighbors: router.neighbors.map((neighbor) =>
      isKept(neighbor) ? { ...neighbor, allowMultihop: false } : neighbor,
    ),
  })
  return { ...model, routers: model.routers.map(keepIn) }
}
