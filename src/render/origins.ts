// Pure. The origin of each line of frr.conf: the objects that it was written for, and their field. The templates state it with
// the helper `from`. Only a rejected line raises the question, so the marks appear in a second rendering, never in the file.
import { isBgpPeer } from '../config/config.ts'
import { partOfAd, type Session } from '../config/frr-configurations/joined-sessions.ts'
import type { BgpNetwork, RouteClass } from './model.ts'

export interface LineOwner {
  readonly kind:
    | 'BGPPeer'
    | 'BFDProfile'
    | 'BGPAdvertisement'
    | 'FRRConfiguration'
    | 'ConfigMap'
    | 'route'
  /** Advertisements have the names of `BgpAd`. The name of a route is its prefix. */
  readonly names: readonly string[]
  /** The FRRConfigurations that add to the line. */
  readonly parts: readonly string[]
}

export interface LineOrigin extends LineOwner {
  /** The field of the spec. Empty when the line concerns the whole object. */
  readonly field: string
  /** In a raw text, from 1. */
  readonly line?: number
}

/** By the number of the line, from 0. Undefined for a line of Ferrule's own, which FRR can do without. */
export type LineOrigins = readonly (LineOrigin | undefined)[]

export interface TracedConf {
  readonly text: string
  readonly origins: LineOrigins
}

const partsOf = (sessions: readonly Session[]): string[] =>
  sessions.flatMap(({ parts = [] }) => parts)

export function ownerOfSessions(sessions: readonly Session[]): LineOwner | undefined {
  if (sessions.length === 0) return undefined
  const names = sessions.filter(isBgpPeer).map(({ name }) => name)
  return { kind: 'BGPPeer', names, parts: partsOf(sessions) }
}

export const ownerOfParts = (parts: readonly string[]): LineOwner | undefined =>
  parts.length > 0 ? { kind: 'FRRConfiguration', names: [], parts } : undefined

export const ownerOfProfiles = (
  names: readonly string[],
  sessions: readonly Session[],
): LineOwner => ({
  kind: 'BFDProfile',
  names,
  parts: partsOf(sessions.filter(({ bfd }) => bfd && names.includes(bfd.name))),
})

export const ownerOfClass = ({ from }: RouteClass): LineOwner => ({
  kind: 'BGPAdvertisement',
  names: from.filter((ad) => partOfAd(ad) === undefined),
  parts: from.flatMap((ad) => partOfAd(ad) ?? []),
})

export const ownerOfRoute = (network: BgpNetwork): LineOwner => ({
  ...ownerOfClass(network.class),
  kind: 'route',
  names: [network.prefix],
})

export const ownerOfText = (kind: 'ConfigMap' | 'FRRConfiguration', name: string): LineOwner => ({
  kind,
  names: [name],
  parts: [],
})

const MARK = '\u{10ffff}'

/** Collects the origins of one rendering. A mark is the number of an origin, at the end of a line. */
export class OriginMarks {
  readonly #origins: (LineOrigin | undefined)[] = []

  markFor(owner: LineOwner | undefined, field = ''): string {
    return `${MARK}${this.#origins.push(owner && { ...owner, field }) - 1}`
  }

  /** The first mark of a line counts, so the innermost `from` does. */
  originsIn(text: string): LineOrigins {
    return text.split('\n').map((line) => this.#origins[Number(line.split(MARK)[1])])
  }
}

export const withMark = (lines: string, mark: string): string => lines.replaceAll('\n', `${mark}\n`)
