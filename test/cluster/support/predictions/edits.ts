// The objects of the drill `predictions`, and the edits that it draws. Each choice has a working value first, then others, of
// which many are ordinary mistakes.
import type { Random } from '../../../sim/random.ts'
import { NAMESPACE, NODE_ASN, ROUTER } from '../objects.ts'

/** No router answers at the last address. */
export const ROUTERS = { a: ROUTER.address, b: '192.0.2.2', dead: '192.0.2.3' } as const

const select = (key: string, ...values: string[]) => [
  { matchExpressions: [{ key, operator: 'In', values }] },
]
const on = (...nodes: string[]) => select('kubernetes.io/hostname', ...nodes)
/** The node n4 has no speaker. */
const NODES = [[], on('n1'), on('n2', 'n3'), on('n3'), on('n4'), on('n-1')]
const SERVICES = [[], select('tier', 'edge'), select('tier', 'inner'), select('tier', 'edg')]
const EXISTS = [true, false]
const PASSWORDS = ['one', 'two', 'three']

const ofPool = (...addresses: string[][]) => ({
  exists: EXISTS,
  addresses,
  autoAssign: [false],
  labels: [{ zone: 'a' }, {}],
  serviceAllocation: [undefined, { namespaces: ['shop'] }, { namespaces: ['shops'] }],
})

export const CLASSES = { plain: 'example.com/plain', gateway: 'example.com/gateway' } as const
/** Each node has both networks on eth0. */
export const NETWORKS6 = ['fd00:2::/64', 'fd00:2:1::/64'] as const

interface Ranges {
  readonly addresses?: readonly string[]
  readonly nodeNetwork?: { hosts: string[]; within: string[]; interface?: string }
}

const [HOSTS4, HOSTS6] = ['0.0.0.160-0.0.0.175', '::1000-::100f']
const inNetwork = (hosts: string[], more = {}): Ranges => ({
  nodeNetwork: { hosts, within: [NETWORKS6[0]], ...more },
})
const RANGES = {
  relative: inNetwork([HOSTS4, HOSTS6]),
  absolute: { addresses: ['192.0.2.160/28', 'fd00:2::1000/124'] },
  mixed: { addresses: ['192.0.2.160/28'], ...inNetwork(['::2000-::200f'], { interface: 'eth0' }) },
  otherHosts: inNetwork(['0.0.0.176-0.0.0.191', HOSTS6], { nodeSelectors: on('n2', 'n3') }),
  otherNetwork: inNetwork([HOSTS4, HOSTS6], { within: [NETWORKS6[1]] }),
  noNetwork: inNetwork([HOSTS4, HOSTS6], { interface: 'eth9' }),
  onlyIpv4: inNetwork([HOSTS4]),
  onlyIpv6: inNetwork([HOSTS6]),
} satisfies Record<string, Ranges>

/** The pool `both` begins with all of them, so that they meet each other and every other edit. Null removes the field. */
const OPTIONS = {
  ranges: Object.keys(RANGES),
  localSharing: [true, null],
  acceptExternalIPs: [true, null],
  extraClasses: [Object.values(CLASSES), null, [CLASSES.plain], [CLASSES.gateway]],
  retainFor: ['1h', null, '2s'],
}

const ofPeer = (name: string) => ({
  exists: EXISTS,
  name: [name, `${name}-renamed`],
  nodeSelectors: NODES,
  holdTime: ['90s', '60s'],
  ebgpMultiHop: [false, true],
})

const CHOICES: Readonly<Record<string, Readonly<Record<string, readonly unknown[]>>>> = {
  'IPAddressPool lan': {
    ...ofPool(['192.0.2.200/29'], ['192.0.2.208/29'], ['192.0.2.201-192.0.2.220']),
    autoAssign: [true],
    extraClasses: [undefined, Object.values(CLASSES)],
  },
  'IPAddressPool both': { ...ofPool(), ...OPTIONS },
  'IPAddressPool routed': ofPool(
    ['198.51.100.0/28', '2001:db8:64::/124'],
    ['198.51.100.0/24', '2001:db8:64::/120'],
    ['198.51.100.16/28', '2001:db8:65::/124'],
    ['198.51.100.0/28'],
  ),
  'BGPPeer a': { ...ofPeer('a'), dualStackAddressFamily: [true, false] },
  'BGPPeer b': { ...ofPeer('b'), passwordSecret: [{ name: 'first' }, { name: 'second' }] },
  'BGPPeer dead': {},
  'BGPAdvertisement routed': {
    exists: EXISTS,
    ipAddressPools: [['routed', 'both'], ['routed'], ['both'], ['ruoted']],
    peers: [['a', 'dead'], [], ['b'], ['a', 'b'], ['dead'], ['c']],
    nodeSelectors: NODES,
    serviceSelectors: SERVICES,
    communities: [[], ['64513:1']],
  },
  'BGPAdvertisement edge': {
    exists: EXISTS,
    ipAddressPoolSelectors: [select('zone', 'a'), select('zone', 'b')],
    peers: [['b']],
    nodeSelectors: [on('n2'), ...NODES],
    serviceSelectors: [select('tier', 'edge'), []],
  },
  'L2Advertisement lan': {
    exists: EXISTS,
    ipAddressPools: [['lan', 'both'], ['lan'], ['both'], ['lna']],
    nodeSelectors: NODES,
    serviceSelectors: SERVICES,
    interfaces: [[], ['eth0'], ['eth9'], ['eth9', 'eth0']],
  },
  'Secret first': { password: PASSWORDS },
  'Secret second': { password: PASSWORDS },
}

/** By `KIND NAME FIELD`: the values that differ from the first choice. */
export type Draws = ReadonlyMap<string, unknown>

export interface Edit {
  readonly title: string
  readonly draws: Draws
  /** The objects become invalid. Only speakers then know the version in force, so the drill reverts the edit. */
  readonly isReverted?: true
}

/** With more mistakes at once, hardly a Service would have anything to lose. */
const DRAWS_MAX = 5
const OPTIONS_SHARE = 0.35

export function drawEdit(random: Random, before: Draws): Edit {
  const draws = new Map(before)
  const titles: string[] = []
  const set = (key: string, value: unknown) => {
    draws.set(key, value)
    titles.push(`${key}=${JSON.stringify(value)}`)
  }
  if (random.chance(0.05) && !before.has('BGPPeer b exists')) {
    set('BGPPeer b passwordSecret', { name: 'missing' })
    if (random.chance(0.5)) set('BGPPeer b name', 'replacement')
    return { title: titles.join(', '), draws, isReverted: true }
  }
  const fields = Object.entries(CHOICES).flatMap(([object, all]) =>
    Object.entries(all).flatMap(([field, values]) =>
      values.length > 1 ? { key: `${object} ${field}`, field, values } : [],
    ),
  )
  const options = fields.filter(({ field }) => field in OPTIONS)
  const count = random.oneOf([1, 1, 2])
  while (titles.length < count) {
    const repairs = random.chance((draws.size / DRAWS_MAX) ** 2)
    const fresh = random.chance(OPTIONS_SHARE) ? options : fields
    const { key, values } = random.oneOf(repairs ? fields.filter((it) => draws.has(it.key)) : fresh)
    const value = repairs ? values[0] : random.oneOf(values)
    const present = draws.has(key) ? draws.get(key) : values[0]
    if (value === present || draws.get(key) !== before.get(key)) continue
    set(key, value)
    if (value === values[0]) draws.delete(key)
  }
  return { title: titles.join(', '), draws }
}

/** Without a value, the field gets its first choice again. */
export function fixedEdit(before: Draws, key: string, value?: unknown): Edit {
  const draws = new Map(before).set(key, value)
  if (value === undefined) draws.delete(key)
  const [kind, name, field = ''] = key.split(' ')
  return {
    title: `${key}=${JSON.stringify(fieldsOf(`${kind} ${name}`, draws)[field] ?? null)}`,
    draws,
  }
}

/** The ranges that `nodeNetwork` must lead to. Undefined if the nodes have no network for it. */
export function placedHosts(draws: Draws): string[] | undefined {
  const { exists, ranges } = fieldsOf('IPAddressPool both', draws)
  const { nodeNetwork }: Ranges = RANGES[ranges as keyof typeof RANGES]
  if (!exists || !nodeNetwork || ranges === 'noNetwork') return undefined
  const network6 = nodeNetwork.within[0]!.replace('/64', '')
  return nodeNetwork.hosts.map((hosts) =>
    hosts.replaceAll('0.0.0.', '192.0.2.').replaceAll('::', network6),
  )
}

export interface DrawnObject {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: { readonly name: unknown; readonly namespace: string }
}

/** With `placed`, the pool lists these ranges instead of its `nodeNetwork`. */
export function objectsOf(draws: Draws, placed?: readonly string[]): DrawnObject[] {
  return Object.keys(CHOICES).flatMap((object) => {
    const [kind = '', usualName = ''] = object.split(' ')
    const { exists = true, name = usualName, labels, ranges, ...spec } = fieldsOf(object, draws)
    if (!exists) return []
    if (ranges) {
      const own: Ranges = RANGES[ranges as keyof typeof RANGES]
      Object.assign(spec, placed ? { addresses: [...(own.addresses ?? []), ...placed] } : own)
    }
    const head = { kind, metadata: { name, namespace: NAMESPACE, labels } }
    if (kind === 'Secret') {
      return { apiVersion: 'v1', ...head, type: 'kubernetes.io/basic-auth', stringData: spec }
    }
    if (kind !== 'BGPPeer') return { apiVersion: 'metallb.io/v1beta1', ...head, spec }
    const peerAddress = ROUTERS[usualName as keyof typeof ROUTERS]
    const session = { myASN: NODE_ASN, peerASN: ROUTER.asn, peerAddress, connectTime: '1s' }
    return { apiVersion: 'metallb.io/v1beta2', ...head, spec: { ...session, ...spec } }
  })
}

/** The password that the administrator gives router b. Undefined without its Secret. */
export function passwordIn(draws: Draws): unknown {
  const { name } = fieldsOf('BGPPeer b', draws).passwordSecret as { name: string }
  return fieldsOf(`Secret ${name}`, draws).password
}

const fieldsOf = (object: string, draws: Draws): Record<string, unknown> =>
  Object.fromEntries(
    Object.entries(CHOICES[object] ?? {}).map(([field, [first]]) => [
      field,
      draws.has(`${object} ${field}`) ? (draws.get(`${object} ${field}`) ?? undefined) : first,
    ]),
  )
