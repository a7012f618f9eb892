// Pure. FRR accepts the first letters of a word when no other word begins like that, also in frr.conf. Users write
// `neigh 10.0.0.1 shut`, and FRR prints the whole words. The tables hold the words of bgpd 8.4, 10.3 and 10.7.

import { FAMILY_KEYS } from './grammar.ts'
import type { ContextKind } from './written-forms.ts'

type Words = readonly string[]

const wordsOf = (text: string): Words => text.trim().split(/\s+/)

const FILE = wordsOf(`
  access-list agentx allow-reserved-ranges banner bfd bgp debug domainname dump enable end exit frr hostname interface
  ip ipv6 key l2vpn line log mac mpls nexthop-group no password pbr-map quit route-map router rpki segment-routing
  service vrf zebra`)

/** First words of a line, by the context in which it stands. */
const FIRST: Partial<Record<ContextKind, Words>> = {
  router: wordsOf(`
    address-family advertisement-delay aggregate-address auto-summary bgp coalesce-time distance end exit
    maximum-paths neighbor network no quit rd read-quanta redistribute segment-routing sid synchronization table-map
    timers update-delay use-underlays-nexthop-weight vnc vrf-policy write-quanta`),
  family: wordsOf(`
    aggregate-address bgp distance end exit exit-address-family export import label maximum-paths neighbor network
    nexthop no quit rd redistribute route-map route-target rt rt6 sid table-map`),
  'route-map': wordsOf('call continue description end exit match no on-match quit set'),
}

const SESSION_KEYS = wordsOf(`
  advertisement-interval aigp bfd capability description disable-connected-check disable-link-bw-encoding-ieee
  dont-capability-negotiate ebgp-multihop enforce-first-as enforce-multihop extended-link-bandwidth
  extended-optional-parameters graceful-restart graceful-restart-disable graceful-restart-helper graceful-shutdown
  interface ip-transparent local-as local-link-id local-role oad override-capability passive password path-attribute
  peer-group port remote-as remote-link-id rpki send-nexthop-characteristics sender-as-path-loop-detection shutdown
  solo strict-capability-match tcp-mss timers ttl-security update-source`)

const FAMILY_WORDS = [...FAMILY_KEYS]

/** The line with whole words where FRR needs them to know what it is about. */
export function withWholeWords(kind: ContextKind, words: Words): Words {
  // There may be thousands of networks.
  if (kind === 'opaque' || words[0] === 'network') return words
  if (words[0] === 'no') return ['no', ...withWholeWords(kind, words.slice(1))]
  const first = wholeWord(
    words[0] ?? '',
    FIRST[kind] ?? [],
    kind === 'family' ? FIRST.router! : FILE,
    FILE,
  )
  if (first === 'neighbor' && words.length > 2) {
    const keys = kind === 'family' ? [FAMILY_WORDS, SESSION_KEYS] : [SESSION_KEYS, FAMILY_WORDS]
    return [first, words[1]!, wholeWord(words[2]!, ...keys), ...words.slice(3)]
  }
  if (first === 'address-family' && words.length > 1) {
    const [family = '', subfamily] = words.slice(1)
    const rest = subfamily === undefined ? [] : [wholeWord(subfamily, SUBFAMILIES)]
    return [first, family, ...rest]
  }
  return first === words[0] ? words : [first, ...words.slice(1)]
}

const SUBFAMILIES = wordsOf('unicast multicast vpn labeled-unicast flowspec evpn')

/** FRR looks into the innermost context first, and then into those around it. */
function wholeWord(word: string, ...contexts: readonly Words[]): string {
  for (const known of contexts) {
    if (known.includes(word)) return word
    const found = known.filter((candidate) => candidate.startsWith(word))
    if (found.length > 0) return found.length === 1 ? found[0]! : word
  }
  return word
}
