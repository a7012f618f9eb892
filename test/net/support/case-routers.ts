// Matches each session of a speaker's plan with the router that `peers.yaml` describes for it. The two lists
// must be the same, so that no session goes unchecked.
import assert from 'node:assert/strict'
import type { SpeakerPlan } from '../../../src/reconciler/speaker/plan.ts'
import type { BgpNeighbor } from '../../../src/render/neighbor.ts'
import type { Case, RouterExpectation } from './expectation.ts'
import type { Network, Place } from './network.ts'

export interface CaseRouter {
  /** Name of the BGPPeer. */
  readonly name: string
  /** The address or interface that the BGPPeer names. */
  readonly neighbor: string
  readonly port: number
  readonly session: BgpNeighbor
  /** The node's BGP identifier. A new one ends the session. */
  readonly routerId: string | undefined
  readonly place: Place
  readonly expected: RouterExpectation
  /** The node's address on this session. */
  readonly source: string
}

export function caseRoutersOf(one: Case, plan: SpeakerPlan, network: Network): CaseRouter[] {
  const sessions = plan.frr.routers.flatMap(({ neighbors, routerId }) =>
    neighbors.map((session) => ({ session, routerId })),
  )
  const planned = sessions.map(({ session }) => session.peer.name).sort()
  assert.deepEqual(
    planned,
    Object.keys(one.routers).sort(),
    'peers.yaml describes each session of the plan, and no other',
  )
  return sessions.map(({ session, routerId }) => {
    const { name: neighbor, peer } = session
    const place = network.placeOf(neighbor)
    const source = place.nextHops[sideOf(session)]
    assert.ok(source, `the node has no address that can reach ${neighbor}`)
    return {
      name: peer.name,
      neighbor,
      session,
      routerId,
      place,
      source,
      port: peer.peerPort ?? 179,
      expected: one.routers[peer.name]!,
    }
  })
}

/** The address that `nextHop` of `peers.yaml` stands for. */
export const nextHopAt = ({ nextHops }: Place, written: string): string =>
  new Map(Object.entries(nextHops)).get(written) ?? written

function sideOf({ peer }: BgpNeighbor): keyof Place['nextHops'] {
  if (!peer.peerAddress) return 'link-local'
  return peer.peerAddress.family === 4 ? 'node4' : 'node6'
}
