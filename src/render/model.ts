// Pure. The model of FRR's configuration: the data for the templates, sorted as in frr.conf.
import type { RouteAttributes } from '../api/fields/route-fields.ts'
import type { BfdProfile } from '../config/config.ts'
import type { Family } from '../net/address.ts'
import type { BgpNeighbor } from './neighbor.ts'

export interface FrrModel {
  /** The name of the node. BGP's hostname capability shows it to peers, as with MetalLB. */
  readonly hostname: string
  /** The log level in FRR's words. */
  readonly logLevel: string
  readonly debug: boolean
  /** Sorted by VRF, the default one first. */
  readonly routers: readonly BgpRouter[]
  /** Sorted by name. */
  readonly bfdProfiles: readonly BfdProfile[]
  readonly extras: string
  /** Raw text of FRRConfigurations, in its order. */
  readonly texts: readonly RawText[]
}

export interface RawText {
  /** Name of the FRRConfiguration. */
  readonly part: string
  readonly text: string
}

/** One BGP instance: an AS number in a VRF. */
export interface BgpRouter {
  readonly asn: number
  /** Empty for the default VRF. */
  readonly vrf: string
  readonly routerId?: string | undefined
  /** An object names the router ID. Otherwise Ferrule has derived it. */
  readonly hasChosenId: boolean
  /** Names of the FRRConfigurations that have this router. */
  readonly parts: readonly string[]
  /** The VRFs whose routes it takes over, sorted, with the FRRConfigurations that say so. */
  readonly imports: readonly { readonly vrf: string; readonly parts: readonly string[] }[]
  /** Neighbors keep no routes of a session that has ended. */
  readonly hasNoRestartTime: boolean
  /** Sorted by id. */
  readonly neighbors: readonly BgpNeighbor[]
  /** Sorted by address, IPv4 before IPv6. */
  readonly networks: readonly BgpNetwork[]
}

/** The attributes with which one neighbor gets a route. Unset ones are absent. */
export interface HeardAttributes extends RouteAttributes {
  /**
   * Routers compare ORIGIN after the local preference and the AS path, and before the MED (RFC 4271 §9.1.2.2). So it ranks a
   * route behind those of a drained node over iBGP, where both have the preference 0 and no prepends.
   */
  readonly origin?: 'incomplete'
  /** The value of the link bandwidth community, in Mbit/s. */
  readonly weight?: number
  /** Such as `A:B`; sorted. */
  readonly communities: readonly string[]
  /** Such as `A:B:C`; sorted. */
  readonly largeCommunities: readonly string[]
}

/** By id of the neighbor, also of a router that imports the route. Routes with equal members form one class, which has one tag in FRR's configuration. */
export type ClassMembers = ReadonlyMap<string, HeardAttributes>

export interface BgpNetwork {
  readonly family: Family
  readonly prefix: string
  readonly class: RouteClass
}

export interface RouteClass {
  readonly key: string
  readonly members: ClassMembers
  /** Names of its advertisements, sorted. They appear as a comment in frr.conf. */
  readonly from: readonly string[]
  /** Those of them whose communities the routes lack, because a route cannot carry so many. */
  readonly unmarked?: readonly string[]
}
