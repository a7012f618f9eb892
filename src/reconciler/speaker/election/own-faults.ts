// Pure. Says why this node cannot answer for an address. It reads the node's own interfaces, so it also works without
// gossip and beside speakers of MetalLB.
import type { L2Link } from '../../../l2/layer2.ts'
import { type LanLink, type LanQuestion, lanLinksOf, linksInLan } from './node-lans.ts'
import { answersFor } from './unable-links.ts'

export interface OwnLinks {
  readonly byName: ReadonlyMap<string, L2Link>
  readonly inLans: readonly LanLink[]
}

export const ownLinksOf = (links: readonly L2Link[] | undefined): OwnLinks | undefined =>
  links && { byName: new Map(links.map((link) => [link.name, link])), inLans: lanLinksOf(links) }

/** `eth1: it has no carrier`. Undefined if an interface answers, even one that has just come back. */
export function whyNoAnswer(links: OwnLinks, question: LanQuestion): string | undefined {
  const answers = (name: string): boolean => {
    const link = links.byName.get(name)
    return link !== undefined && answersFor(link, question.address.family, { isSteady: false })
  }
  return namesFor(links, question).some(answers) ? undefined : faultsOf(links, question)
}

const FAULTS_MAX = 4
const ONLY_A_GUESS =
  'it has no subnet, so it may be in another LAN; if it is in the right one, name it in the L2Advertisement'

export function faultsOf(links: OwnLinks, question: LanQuestion): string {
  const names = namesFor(links, question)
  if (names.length === 0) {
    return question.lan
      ? 'other nodes have its subnet, and no interface here is in that LAN'
      : 'there is no interface'
  }
  const inLan = linksInLan(links.inLans, question) ?? []
  const guesses = new Set(inLan.filter(({ isGuess }) => isGuess).map(({ name }) => name))
  const faults = names.map((name) => {
    const link = links.byName.get(name)
    if (link && guesses.has(name) && answersFor(link, question.address.family, { isSteady: true }))
      return `${name}: ${ONLY_A_GUESS}`
    // The others hear of a returned interface some seconds later, so that addresses move only once.
    return `${name}: ${link ? (link.why ?? 'it was down until now') : 'it does not exist'}`
  })
  const more = faults.length - FAULTS_MAX
  return [...faults.slice(0, FAULTS_MAX), ...(more > 0 ? [`${more} more`] : [])].join(', ')
}

/** The interfaces that would have to answer. */
function namesFor({ byName, inLans }: OwnLinks, question: LanQuestion): readonly string[] {
  const inLan = linksInLan(inLans, question)
  if (inLan) return inLan.map(({ name }) => name)
  const { interfaces } = question
  return interfaces.length > 0 ? interfaces : [...byName.keys()].filter((name) => name !== 'lo')
}
