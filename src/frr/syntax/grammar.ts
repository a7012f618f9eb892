// Pure. FRR's contexts: which lines open one, and which context accepts a line. FRR tries a line in the
// current context and then in each one around it, and users rely on that in the lines they append.
// Separate from tree.ts, because these are tables of FRR's words.

import { listNameAt } from './slot.ts'
import type { ContextKind } from './written-forms.ts'

/** The daemons Ferrule configures while they run. All others read their part of frr.conf when they start. */
export const DAEMONS = ['bgpd', 'bfdd'] as const
export type Daemon = (typeof DAEMONS)[number]

export interface ContextOpener {
  readonly kind: ContextKind
  /** The context around this one. */
  readonly inside: ContextKind
  /** The same for two openers of one context, which may differ in their ASN or action. */
  readonly key: string
  /** The opener as FRR prints it. */
  readonly line: string
}

/** First words of contexts that Ferrule keeps as they are. */
const OPAQUE: ReadonlySet<string> = new Set([
  'interface',
  'vrf',
  'line',
  'router',
  'key',
  'nexthop-group',
  'pbr-map',
  'rpki',
  'l2vpn',
  'segment-routing',
  'pseudowire',
])

/** The context that this line opens, if it opens one. `around` is the context in which it stands. */
export function openerOf(
  words: readonly string[],
  around: { readonly kind: ContextKind; readonly opener: string },
): ContextOpener | undefined {
  const [first, second, third] = words
  const within = around.kind
  const line = words.join(' ')
  if (first === 'router' && second === 'bgp') return routerOpener(words)
  if (first === 'route-map' && (third === 'permit' || third === 'deny')) {
    return { kind: 'route-map', inside: 'file', key: `route-map ${second} ${words[3]}`, line }
  }
  if (first === 'bfd' && words.length === 1) return { kind: 'bfd', inside: 'file', key: line, line }
  if (first === 'address-family' && (within === 'router' || within === 'family')) {
    const family = `address-family ${second} ${third ?? 'unicast'}`
    return { kind: 'family', inside: 'router', key: family, line: family }
  }
  const inBfd = within === 'bfd' || within === 'bfd-session'
  // In a `peer`, the same word names the profile that the peer uses.
  const namesProfile = first === 'profile' && around.opener.startsWith('peer ')
  if (inBfd && !namesProfile && (first === 'profile' || first === 'peer')) {
    return { kind: 'bfd-session', inside: 'bfd', key: line, line }
  }
  const isBlock = OPAQUE.has(first ?? '') && (words.length > 1 || first === 'rpki')
  if (!isBlock) return undefined
  return { kind: 'opaque', inside: 'file', key: line, line }
}

function routerOpener(words: readonly string[]): ContextOpener {
  const [, , asn, scope, name] = words
  const isDefault = scope === undefined || name === 'default'
  const suffix = isDefault ? '' : ` ${scope} ${name}`
  return {
    kind: 'router',
    inside: 'file',
    key: `router bgp${suffix}`,
    line: `router bgp ${asn}${suffix}`,
  }
}

/** The context that accepts a line written in `kind`: that one, or one around it. */
export function homeOf(kind: ContextKind, words: readonly string[]): ContextKind {
  switch (kind) {
    case 'router':
      if (isFileLine(words)) return 'file'
      return isFamilyLine(words) ? 'family' : 'router'
    case 'family':
      if (isFileLine(words)) return 'file'
      return isRouterLine(words) ? 'router' : 'family'
    case 'route-map':
      return CLAUSE_WORDS.has(words[0] ?? '') ? 'route-map' : 'file'
    case 'bfd':
      return 'file'
    case 'bfd-session':
      return SESSION_WORDS.has(words[0] ?? '') ? 'bfd-session' : 'file'
    default:
      return kind
  }
}

const CLAUSE_WORDS: ReadonlySet<string> = new Set([
  'match',
  'set',
  'on-match',
  'call',
  'continue',
  'description',
])

const SESSION_WORDS: ReadonlySet<string> = new Set([
  'receive-interval',
  'transmit-interval',
  'detect-multiplier',
  'echo',
  'echo-interval',
  'echo-mode',
  'passive-mode',
  'minimum-ttl',
  'log-session-changes',
  'shutdown',
  'label',
  'profile',
])

const FILE_WORDS: ReadonlySet<string> = new Set([
  'ip',
  'ipv6',
  'access-list',
  'log',
  'hostname',
  'domainname',
  'debug',
  'service',
  'frr',
  'password',
  'enable',
  'mpls',
  'zebra',
])

function isFileLine(words: readonly string[]): boolean {
  if (FILE_WORDS.has(words[0] ?? '') || listNameAt(words) !== undefined) return true
  return words[0] === 'bgp' && words[1] === 'route-map'
}

/** Neighbor settings that exist per address family. All others belong to the session. */
export const FAMILY_KEYS: ReadonlySet<string> = new Set([
  'activate',
  'addpath-tx-all-paths',
  'addpath-tx-bestpath-per-AS',
  'addpath-tx-best-selected',
  'addpath-rx-paths-limit',
  'advertise-map',
  'allowas-in',
  'as-override',
  'attribute-unchanged',
  'dampening',
  'default-originate',
  'disable-addpath-rx',
  'distribute-list',
  'filter-list',
  'maximum-prefix',
  'maximum-prefix-out',
  'next-hop-self',
  'nexthop-local',
  'prefix-list',
  'remove-private-AS',
  'route-map',
  'route-reflector-client',
  'route-server-client',
  'send-community',
  'soft-reconfiguration',
  'soo',
  'unsuppress-map',
  'weight',
])

const FAMILY_WORDS: ReadonlySet<string> = new Set([
  'network',
  'redistribute',
  'aggregate-address',
  'distance',
  'maximum-paths',
  'table-map',
])

function isFamilyLine(words: readonly string[]): boolean {
  const [first = '', , key = '', value] = words
  if (first === 'bgp') return words[1] === 'dampening'
  if (first !== 'neighbor') return FAMILY_WORDS.has(first)
  return FAMILY_KEYS.has(key) || (key === 'capability' && value === 'orf')
}

const ROUTER_WORDS: ReadonlySet<string> = new Set([
  'timers',
  'coalesce-time',
  'update-delay',
  'read-quanta',
  'write-quanta',
])

function isRouterLine(words: readonly string[]): boolean {
  const [first = ''] = words
  if (first === 'neighbor') return !isFamilyLine(words)
  if (first === 'bgp') return !isFamilyLine(words)
  return ROUTER_WORDS.has(first)
}

/** The daemon that runs a top-level line or context; undefined when FRR reads it only at its start. */
export function ownerOf(kind: ContextKind, line: string): Daemon | undefined {
  if (kind === 'router' || kind === 'route-map') return 'bgpd'
  if (kind === 'bfd') return 'bfdd'
  if (kind !== 'file') return undefined
  const words = (line.startsWith('no ') ? line.slice(3) : line).split(' ')
  return words[0] === 'bgp' || listNameAt(words) !== undefined ? 'bgpd' : undefined
}
