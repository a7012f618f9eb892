// Ends and starts single BGP sessions without a change of configuration. Separate from apply.ts, because `ferrule clear`
// is a process of its own.

import type { DaemonLink } from '../daemons/daemon-links.ts'
import { describeFailure, sendGroups, type Vtys } from '../daemons/send.ts'
import { stepsToStartSession } from '../diff/diff.ts'
import type { ConfigTree } from '../syntax/tree.ts'
import { bgpIn } from './agreements.ts'
import type { SessionPlace } from './sessions.ts'

/** Ends the session. FRR sends the neighbor a notification: "Cease/Administrative Reset". */
export async function endSession(bgpd: DaemonLink, place: SessionPlace): Promise<void> {
  await bgpd.show(`clear ${bgpIn(place)} ${place.peer}`)
}

/**
 * Makes bgpd connect now, whatever timer it waits for. FRR 10.2 and 10.3 would wait for BFD for ever, which a router
 * without BFD never has (docs/design.md#sessions-that-wait-for-bfd).
 */
export async function startSession(bgpd: DaemonLink, place: SessionPlace): Promise<void> {
  const { tree } = await bgpd.running()
  await sendSessionStart(new Map([['bgpd', await bgpd.vty()]]), tree, place)
}

/** False when bgpd does not have the neighbor. */
export async function sendSessionStart(
  vtys: Vtys,
  running: ConfigTree,
  place: SessionPlace,
): Promise<boolean> {
  const groups = stepsToStartSession(running, place)
  const { failure } = await sendGroups(vtys, groups)
  if (failure) throw new Error(`FRR refused to start a session: ${describeFailure(failure)}`)
  return groups.length > 0
}
