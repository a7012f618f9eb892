// Pure. A speaker's metadata in the gossip: the rule for owners, and then what the others must know of its interfaces.
// `ferrule-l2=sticky off=eth1,lans=0|10.0.0.0/24`. Speakers of 0.2.0 take every word but `off=` and `keys=` for a part of
// the rule, and skip an item of `off=` that names no interface. So the LANs are such an item.
import { keepIdentity } from '../../config/incremental/same.ts'
import {
  type LanLink,
  type NodeLans,
  parseLanLinks,
} from '../../reconciler/speaker/election/node-lans.ts'
import {
  parseUnableLinks,
  printUnableLinks,
  type UnableLinks,
  type UnableNodes,
} from '../../reconciler/speaker/election/unable-links.ts'

const OFF = 'off='
const LANS = 'lans='
/** Metadata has at most 512 bytes, and a change of the key needs 23. A node whose LANs do not fit tells none of them. */
const TEXT_MAX = 485

export interface SpeakerMetadata {
  readonly rule: string
  readonly unable: UnableLinks
  readonly lans: string
}

export function printMetadata(metadata: SpeakerMetadata): string {
  const { rule, unable, lans } = metadata
  const off = [printUnableLinks(unable), lans && LANS + lans].filter(Boolean).join()
  const text = [rule, off && OFF + off].filter(Boolean).join(' ')
  return text.length > TEXT_MAX && lans ? printMetadata({ ...metadata, lans: '' }) : text
}

export const ruleIn = (meta: string): string =>
  meta
    .split(' ')
    .filter((word) => !/^(off|keys)=/.test(word))
    .join(' ')

type MemberRows = readonly { readonly name: string; readonly meta: string }[]

interface Interfaces {
  readonly unable: UnableNodes
  readonly lans: NodeLans
}

/** Reads the metadata of all members. Each result stays the same object until it changes. */
export class RingInterfaces {
  #rows: MemberRows = []
  #interfaces: Interfaces = { unable: new Map(), lans: new Map() }
  /** By their text, which most nodes have in common. */
  #links: ReadonlyMap<string, readonly LanLink[]> = new Map()

  of(rows: MemberRows): Interfaces {
    if (rows === this.#rows) return this.#interfaces
    const unable = new Map<string, UnableLinks>()
    const lans = new Map<string, readonly LanLink[]>()
    const links = new Map<string, readonly LanLink[]>()
    for (const { name, meta } of rows) {
      const word = meta.split(' ').find((some) => some.startsWith(OFF)) ?? ''
      const [off, text] = word.slice(OFF.length).split(LANS)
      if (off) unable.set(name, parseUnableLinks(off))
      if (!text) continue
      links.set(text, links.get(text) ?? this.#links.get(text) ?? parseLanLinks(text))
      lans.set(name, links.get(text)!)
    }
    const before = this.#interfaces
    this.#rows = rows
    this.#links = links
    this.#interfaces = {
      unable: keepIdentity(before.unable, unable),
      lans: keepIdentity(before.lans, lans),
    }
    return this.#interfaces
  }
}
