// Pools with Services, drawn typing errors in them, and their effect by the manual's rules. Uses no code of Ferrule.
import { BlockList, isIP } from 'node:net'
import type { Random } from '../../sim/random.ts'

export interface PoolSpec {
  readonly addresses: readonly string[]
  readonly avoidBuggyIPs?: boolean
  readonly autoAssign?: boolean
  readonly extraClasses?: readonly string[]
  readonly serviceAllocation?: {
    readonly priority?: number
    readonly namespaces?: readonly string[]
    readonly serviceSelectors?: readonly { readonly matchLabels: { readonly tier: string } }[]
  }
}
export type Pools = Readonly<Record<string, PoolSpec>>

export const POOLS: Pools = {
  lan: {
    addresses: ['10.20.0.254-10.20.1.40', '10.20.8.0/28', 'fd00:20::10-fd00:20::90'],
    avoidBuggyIPs: false,
  },
  teams: {
    addresses: ['10.21.0.16/29', '10.21.4.100-10.21.4.200'],
    serviceAllocation: { priority: 10, namespaces: ['shop', 'bank', 'later'] },
  },
  edge: {
    addresses: ['172.18.5.64/26', 'fd00:18::/120'],
    autoAssign: false,
    extraClasses: ['edge', 'spare'],
    serviceAllocation: {
      serviceSelectors: [{ matchLabels: { tier: 'front' } }, { matchLabels: { tier: 'test' } }],
    },
  },
}

export interface PoolUser {
  /** `namespace/name` */
  readonly key: string
  readonly pool: string
  readonly tier?: string
  readonly loadBalancerClass?: string
  readonly isDualStack?: boolean
}

export const USERS: readonly PoolUser[] = [
  { key: 'default/web', pool: 'lan' },
  { key: 'default/mail', pool: 'lan' },
  { key: 'default/dns', pool: 'lan', isDualStack: true },
  { key: 'bank/api', pool: 'lan' },
  { key: 'shop/cart', pool: 'teams' },
  { key: 'shop/search', pool: 'teams' },
  { key: 'bank/vault', pool: 'teams' },
  { key: 'shop/proxy', pool: 'edge', tier: 'front' },
  { key: 'shop/cache', pool: 'edge', tier: 'front', loadBalancerClass: 'edge' },
]

export function serviceOf({ key, pool, tier, loadBalancerClass, isDualStack }: PoolUser): object {
  const [namespace, name] = key.split('/')
  const annotations = { 'metallb.io/address-pool': pool }
  const ipFamilyPolicy = isDualStack ? 'RequireDualStack' : 'SingleStack'
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { namespace, name, annotations, labels: { tier } },
    spec: { type: 'LoadBalancer', ports: [{ port: 80 }], loadBalancerClass, ipFamilyPolicy },
  }
}

/** One value of the pool gets a wrong character or the opposite meaning, or a list loses a line. */
export function mistype(random: Random, spec: PoolSpec): PoolSpec {
  const copy = structuredClone(spec)
  const [owner, key] = random.oneOf(placesIn(copy))
  const value = owner[key]
  if (Array.isArray(owner) && random.chance(0.15)) owner.splice(Number(key), 1)
  else if (typeof value === 'boolean') owner[key] = !value
  else if (typeof value === 'number') owner[key] = Number(mistypeText(random, `${value}`))
  else owner[key] = mistypeText(random, value as string)
  return copy
}

function placesIn(owner: object): [Record<string, unknown>, string][] {
  return Object.entries(owner).flatMap(([key, value]) =>
    typeof value === 'object' ? placesIn(value) : [[owner as Record<string, unknown>, key]],
  )
}

/** Spares dots, colons and slashes, because the schema would reject nearly all of these errors. */
function mistypeText(random: Random, text: string): string {
  const at = random.oneOf([...text.matchAll(/\w/g)]).index
  const [before, here, after] = [text.slice(0, at), text[at]!, text.slice(at + 1)]
  const other = random.oneOf([...(/\d/.test(here) ? '0123456789' : 'abcdef')])
  return random.oneOf([
    before + after,
    before + here + here + after,
    before + other + after,
    before + other + after,
    before + after.slice(0, 1) + here + after.slice(1),
  ])
}

/** Undefined if a pool is invalid. Otherwise the Services that cannot keep the addresses in `held`, sorted. */
export function losersOf(
  pools: Pools,
  held: Readonly<Record<string, readonly string[]>>,
): string[] | undefined {
  const texts = Object.values(pools).flatMap(({ addresses }) => addresses)
  const ranges = texts.flatMap((text) => rangeOf(text) ?? [])
  if (ranges.length < texts.length) return undefined
  // Of two ranges that overlap, one has the other's written address.
  if (ranges.some((a) => ranges.some((b) => a !== b && a.has(b.written)))) return undefined
  const keeps = ({ key, pool, tier, loadBalancerClass }: PoolUser): boolean => {
    const { addresses, avoidBuggyIPs, extraClasses, serviceAllocation } = pools[pool]!
    const { namespaces = [], serviceSelectors = [] } = serviceAllocation ?? {}
    if (namespaces.length > 0 && !namespaces.includes(key.split('/')[0]!)) return false
    const tiers = serviceSelectors.map(({ matchLabels }) => matchLabels.tier)
    if (tiers.length > 0 && !tiers.includes(tier ?? '')) return false
    if (loadBalancerClass && !extraClasses?.includes(loadBalancerClass)) return false
    if (avoidBuggyIPs && held[key]!.some((address) => /\.(0|255)$/.test(address))) return false
    return held[key]!.every((address) => addresses.some((text) => rangeOf(text)!.has(address)))
  }
  return USERS.filter((user) => !keeps(user))
    .map(({ key }) => key)
    .sort()
}

const familyOf = (address: string) => (isIP(address) === 6 ? 'ipv6' : 'ipv4')

function rangeOf(text: string) {
  const list = new BlockList()
  const [written = '', end = ''] = text.split(/[-/]/)
  const family = familyOf(written)
  if (!isIP(written)) return undefined
  if (text.includes('/')) {
    // As in Go, the length may have a leading zero.
    if (!/^\d+$/.test(end) || Number(end) > (family === 'ipv6' ? 128 : 32)) return undefined
    list.addSubnet(written, Number(end), family)
  } else {
    if (isIP(end) !== isIP(written)) return undefined
    const fromZero = new BlockList()
    fromZero.addRange(family === 'ipv6' ? '::' : '0.0.0.0', end, family)
    if (!fromZero.check(written, family)) return undefined
    list.addRange(written, end, family)
  }
  const has = (address: string) => familyOf(address) === family && list.check(address, family)
  return { written, has }
}
