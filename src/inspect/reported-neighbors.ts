// Pure. Finds in the reports of the speakers which neighbor each node has for a BGPPeer with `spec.fromNode`, or why it has none.
import { ADDRESS_PATH } from '../config/node-world.ts'
import { type Address, parseAddress } from '../net/address.ts'
import { readStates, type StateReport } from '../report/reported-states.ts'
import { peerFromState, type SessionReport } from '../report/session-states.ts'

/** The value of `World.reportedNeighbors`. */
export function reportedNeighborsIn(
  sessions: readonly SessionReport[],
  states: readonly StateReport[],
): Map<string, Address | string> {
  const found = new Map<string, Address | string>()
  for (const { node, errors } of readStates(states)) {
    for (const { name, path, message } of errors) {
      if (path === ADDRESS_PATH) found.set(`${node} ${name}`, message)
    }
  }
  for (const { status: { node, bgpPeer, peer = '' } = {} } of sessions) {
    const address = parseAddress(peerFromState(peer))
    if (bgpPeer && address) found.set(`${node} ${bgpPeer}`, address)
  }
  return found
}
