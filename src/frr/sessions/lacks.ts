// Pure. Finds what a session needs of its node, and the node lacks: its VRF, its interface or its source address. FRR's own
// reason for such a session misleads, for example "No AFI/SAFI activated for peer".
import { isLoopback, parseAddress } from '../../net/address.ts'
import { DEFAULT_VRF, interfacesWith, type Machine } from '../../net/machine.ts'
import type { SessionPlace } from './sessions.ts'

interface SessionNeeds extends SessionPlace {
  /** The address or interface of `update-source`. */
  readonly source?: string | undefined
}

/** A sentence, or undefined when the node has everything. */
export function findLack(needs: SessionNeeds, machine: Machine): string | undefined {
  const { vrf, peer } = needs
  const { vrfOf } = machine
  // Every machine has this interface, so `vrfOf` knows none.
  if (vrfOf('lo') === undefined) return undefined
  if (vrf !== DEFAULT_VRF && vrfOf(vrf) !== vrf) return `this node has no VRF ${vrf}`
  const local = parseAddress(peer) ? needs.source : peer
  if (local === undefined) return undefined
  const address = parseAddress(local)
  // The kernel accepts these without an interface.
  if (address?.bits === 0n || isLoopback(local)) return undefined
  const names = address ? interfacesWith(address.text, machine) : [local]
  const vrfs = names.flatMap((name) => vrfOf(name) ?? [])
  if (vrfs.includes(vrf)) return undefined
  const what = `${address ? 'source address' : 'interface'} ${local}`
  if (vrfs[0]) return `this node has the ${what} in ${vrfText(vrfs[0])}, not in ${vrfText(vrf)}`
  return address ? `no working interface of this node has the ${what}` : `this node has no ${what}`
}

export const vrfText = (vrf: string): string =>
  vrf === DEFAULT_VRF ? 'the default VRF' : `VRF ${vrf}`
