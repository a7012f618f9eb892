// Pure. The contexts that Ferrule's templates write, and the daemon that runs each. Only FRR knows the rest of its
// grammar; see ../raw.

/** The daemons that get Ferrule's own configuration while they run. */
export const DAEMONS = ['bgpd', 'bfdd'] as const
export type Daemon = (typeof DAEMONS)[number]

/** The kind of context around a line. Each kind has its own commands. */
export type ContextKind = 'file' | 'router' | 'family' | 'route-map' | 'bfd' | 'bfd-session'

export interface ContextOpener {
  readonly kind: ContextKind
  /** The same for two openers of one context, which may differ in their ASN or action. */
  readonly key: string
}

/** The context that this line opens in a context of this kind. The line is as FRR prints it. */
export function openerOf(within: ContextKind, line: string): ContextOpener | undefined {
  switch (within) {
    case 'file':
      return topOpenerOf(line)
    case 'router':
      return line.startsWith('address-family ') ? { kind: 'family', key: line } : undefined
    case 'bfd':
      return /^(profile|peer) /.test(line) ? { kind: 'bfd-session', key: line } : undefined
    default:
      return undefined
  }
}

function topOpenerOf(line: string): ContextOpener | undefined {
  if (line === 'bfd') return { kind: 'bfd', key: line }
  const [, name, sequence] = /^route-map (\S+) (?:permit|deny) (\d+)$/.exec(line) ?? []
  if (name !== undefined) return { kind: 'route-map', key: `route-map ${name} ${sequence}` }
  const router = /^router bgp \S+( (?:vrf|view) \S+)?/.exec(line)
  if (!router) return undefined
  const scope = router[1] === ' vrf default' ? '' : (router[1] ?? '')
  return { kind: 'router', key: `router bgp${scope}` }
}

/** The daemon that runs a top-level line or context; undefined for a line that no tree has. */
export function ownerOf(kind: ContextKind, line: string): Daemon | undefined {
  if (kind !== 'file') return kind === 'bfd' ? 'bfdd' : 'bgpd'
  const words = (line.startsWith('no ') ? line.slice(3) : line).split(' ')
  return words[0] === 'bgp' || listNameAt(words) !== undefined ? 'bgpd' : undefined
}

/** Index of the list's name in an entry of a prefix, access, AS path or community list. */
export function listNameAt(words: readonly string[]): number | undefined {
  const [first, second, third] = words
  if (first === 'access-list') return 1
  if ((first === 'ip' || first === 'ipv6') && second === 'prefix-list') return 2
  if (first === 'ipv6' && second === 'access-list') return 2
  if (first !== 'bgp') return undefined
  if (second === 'as-path' && third === 'access-list') return 3
  if (!second?.endsWith('community-list')) return undefined
  // `standard NAME`, or a number alone.
  return /^\d+$/.test(third ?? '') ? 2 : 3
}
