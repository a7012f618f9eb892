// Pure. A speaker's metadata in the gossip: the rule for owners, and then what the others must know of its node.
// `ferrule-l2=sticky off=eth1,avoid=1,sick=1,api=lost,taken=…,pass=…,lans=0|10.0.0.0/24`. A speaker takes every word but `off=` and `keys=`
// for a part of the rule, and skips an item of `off=` that it does not know. So a new fact must be such an item.
import { keepIdentity } from '../../config/incremental/same.ts'
import type { NodeRank } from '../../reconciler/speaker/avoidance.ts'
import { type MemberFacts, NO_MEMBER_FACTS } from '../../reconciler/speaker/election/l2-world.ts'
import { type LanLink, parseLanLinks } from '../../reconciler/speaker/election/node-lans.ts'
import {
  parseUnableLinks,
  printUnableLinks,
  type UnableLinks,
} from '../../reconciler/speaker/election/unable-links.ts'

const OFF = 'off='
const AVOID = 'avoid=1'
/** Stands beside `AVOID`, because an unhealthy node is also avoided. */
const SICK = 'sick=1'
const PASS = 'pass='
const API = 'api='
const TAKEN = 'taken='
const LANS = 'lans='
const RANK_ITEMS = { usual: [], drained: [AVOID], unhealthy: [AVOID, SICK] } as const
/** Metadata has at most 512 bytes, and a change of the key needs 23. A node leaves out its marks, then its LANs, and then its offer, if they do not fit. */
const TEXT_MAX = 485

/** See api-standing.ts. */
export type ApiWord = 'lost' | 'reached' | 'behind'

export interface SpeakerKnowledge {
  readonly api?: ApiWord | undefined
  /** See last-owners.ts. Undefined until the cluster has probed its addresses. */
  readonly taken?: readonly string[] | undefined
}

/** By living member, sorted. The speakers of MetalLB tell nothing. */
export type MemberKnowledge = ReadonlyMap<
  string,
  SpeakerKnowledge & { readonly isMetallb?: boolean }
>

export interface SpeakerMetadata extends SpeakerKnowledge {
  readonly rule: string
  readonly unable: UnableLinks
  readonly lans: string
  readonly rank?: NodeRank | undefined
  /** See `printOffer`. */
  readonly offer?: string | undefined
}

export function printMetadata(metadata: SpeakerMetadata): string {
  const { rule, unable, lans, rank = 'usual', offer, api, taken } = metadata
  const knowledge = [api && API + api, taken && TAKEN + taken.join('.')]
  const facts = [...RANK_ITEMS[rank], ...knowledge, offer && PASS + offer, lans && LANS + lans]
  const off = [printUnableLinks(unable), ...facts].filter(Boolean).join()
  const text = [rule, off && OFF + off].filter(Boolean).join(' ')
  if (text.length <= TEXT_MAX) return text
  if (taken?.length) return printMetadata({ ...metadata, taken: [] })
  if (lans) return printMetadata({ ...metadata, lans: '' })
  return offer ? printMetadata({ ...metadata, offer: '' }) : text
}

export const ruleIn = (meta: string): string =>
  meta
    .split(' ')
    .filter((word) => !/^(off|keys)=/.test(word))
    .join(' ')

type MemberRows = readonly {
  readonly name: string
  readonly meta: string
  readonly isFerrule: boolean
  readonly electsByHosts: boolean
}[]

interface NodeFacts {
  readonly election: MemberFacts
  /** By node: the text of its offer for the hand-over. */
  readonly offers: ReadonlyMap<string, string>
  readonly knowledge: MemberKnowledge
}

/** Reads the metadata of all members. Each result stays the same object until it changes. */
export class RingFacts {
  #rows: MemberRows = []
  #facts: NodeFacts = { election: NO_MEMBER_FACTS, offers: new Map(), knowledge: new Map() }
  /** By their text, which most nodes have in common. */
  #links: ReadonlyMap<string, readonly LanLink[]> = new Map()

  of(rows: MemberRows): NodeFacts {
    if (rows === this.#rows) return this.#facts
    const unable = new Map<string, UnableLinks>()
    const lans = new Map<string, readonly LanLink[]>()
    const links = new Map<string, readonly LanLink[]>()
    const avoided = new Set<string>()
    const unhealthy = new Set<string>()
    const offers = new Map<string, string>()
    const metallbMembers = new Set(rows.flatMap(({ name, isFerrule }) => (isFerrule ? [] : name)))
    const knowledge = new Map<string, SpeakerKnowledge & { isMetallb: boolean }>()
    for (const { name, meta, isFerrule } of rows) {
      const word = meta.split(' ').find((some) => some.startsWith(OFF)) ?? ''
      const [head = '', text] = word.slice(OFF.length).split(LANS)
      const items = head.split(',')
      const off = items.filter((item) => !item.includes('=')).join()
      const textAfter = (key: string) =>
        items.find((item) => item.startsWith(key))?.slice(key.length)
      const offer = textAfter(PASS)
      knowledge.set(name, {
        api: textAfter(API) as ApiWord | undefined,
        taken: textAfter(TAKEN)?.split('.').filter(Boolean),
        isMetallb: !isFerrule,
      })
      if (offer) offers.set(name, offer)
      if (metallbMembers.size > 0) continue
      if (items.includes(AVOID)) avoided.add(name)
      if (items.includes(SICK)) unhealthy.add(name)
      if (off) unable.set(name, parseUnableLinks(off))
      if (!text) continue
      links.set(text, links.get(text) ?? this.#links.get(text) ?? parseLanLinks(text))
      lans.set(name, links.get(text)!)
    }
    const before = this.#facts.election
    this.#rows = rows
    this.#links = links
    this.#facts = {
      election: {
        metallbMembers: keepIdentity(before.metallbMembers, metallbMembers),
        unable: keepIdentity(before.unable, unable),
        lans: keepIdentity(before.lans, lans),
        avoided: keepIdentity(before.avoided, avoided),
        unhealthy: keepIdentity(before.unhealthy, unhealthy),
        ignoresNamespaces: rows.some(({ electsByHosts }) => !electsByHosts),
      },
      offers: keepIdentity(this.#facts.offers, offers),
      knowledge,
    }
    return this.#facts
  }
}
