// Pure. The model of FRR's configuration: the data for the templates, sorted as in frr.conf.
import type { RouteAttributes } from '../api/fields/route-fields.ts'
import type { BfdProfile } from '../config/config.ts'
import type { Session } from '../config/frr-configurations/joined-sessions.ts'
import type { Family } from '../net/address.ts'
import type { RouteFilter } from './learned-routes.ts'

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
  /** Sorted by id. */
  readonly neighbors: readonly BgpNeighbor[]
  /** Sorted by address, IPv4 before IPv6. */
  readonly networks: readonly BgpNetwork[]
}

export interface BgpNeighbor {
  /** Address or interface, with `-<vrf>` in a VRF. The names of the route-maps begin with it. */
  readonly id: string
  /** Address or interface. */
  readonly name: string
  readonly remoteAs: string
  /** The AS number shown to the neighbor in place of the node's. FRR rejects the node's own here. */
  readonly localAs?: number | undefined
  /** The neighbor has the same AS number as the one that the node shows to it. */
  readonly isInternal: boolean
  readonly families: readonly Family[]
  /** Allows more than one hop. FRR ignores the line for an internal or unnumbered session, and never shows it. */
  readonly allowMultihop: boolean
  /** Time between attempts to connect. */
  readonly connectSeconds: number
  /** RFC 4271 demands a shared subnet, and FRR cannot see one when the IPv6 neighbor is behind a host route. */
  readonly disableConnectedCheck: boolean
  readonly peer: Session
  /** For the routes that the node learns from it, at most one for each IP family. */
  readonly filters: readonly RouteFilter[]
}

/** The attributes with which one neighbor gets a route. Unset ones are absent. */
export interface HeardAttributes extends RouteAttributes {
  /** Such as `A:B`; sorted. */
  readonly communities: readonly string[]
  /** Such as `A:B:C`; sorted. */
  readonly largeCommunities: readonly string[]
}

/** By id of the neighbor. Routes with equal members form one class, which has one tag in FRR's configuration. */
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
