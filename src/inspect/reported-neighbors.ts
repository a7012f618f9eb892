// Pure. Finds in the reports of the speakers which neighbor each node has for a BGPPeer with `spec.fromNode`, or why it has none.
import { ADDRESS_PATH } from '../config/node-world.ts'
import { type Address, parseAddress } from '../net/address.ts'
import { reportedProblems, type StateReport } from '../report/reported-problems.ts'
import { peerFromState } from '../report/session-states.ts'
import type { SessionReport } from '../report/sessions-down.ts'

/** The value of `World.reportedNeighbors`. */
export function reportedNeighborsIn(
  sessions: readonly SessionReport[],
  states: readonly StateReport[],
): Map<string, Address | string> {
  const found = new Map<string, Address | string>()
  for (const { reporter, message } of reportedProblems(states)) {
    const [, peer, path, sentence] = /^BGPPeer [^/]+\/(\S+) (\S+): (.+)$/.exec(message) ?? []
    if (path === ADDRESS_PATH) found.set(`${reporter.replace(/^speaker-/, '')} ${peer}`, sentence!)
  }
  for (const { status: { node, bgpPeer, peer = '' } = {} } of sessions) {
    const address = parseAddress(peerFromState(peer))
    if (bgpPeer && address) found.set(`${node} ${bgpPeer}`, address)
  }
  return found
}
