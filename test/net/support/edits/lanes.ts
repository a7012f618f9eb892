// A lane is one session of the node with addresses of its own, so that one FRR tries many edits side by side. This file has
// the kinds of lanes, their objects, and what a network engineer expects of them.
import { isOlderThan } from '../../../../src/frr/syntax/old-versions.ts'
import { NAMESPACE, raw } from '../../../support/objects/build.ts'

export interface Lane {
  readonly at: number
  readonly path: 'near' | 'far' | 'unnumbered'
  readonly family: 4 | 6
  readonly isInternal: boolean
  readonly hasBfd: boolean
}

/** Fields of the BGPPeer, and below `profile.` those of its BFDProfiles. `resolve` replaces the values in capitals. */
export type Fields = Readonly<Record<string, unknown>>

export interface LaneState {
  readonly lane: Lane
  readonly fields: Fields
}

export interface SiteState {
  /** `myASN` and `routerID`, which all peers share. */
  readonly shared: Fields
  readonly lanes: readonly LaneState[]
}

const PLACES = [
  ['near', 4],
  ['near', 6],
  ['far', 4],
  ['far', 6],
  ['unnumbered', 6],
] as const

export const LANE_KINDS: readonly Omit<Lane, 'at'>[] = PLACES.flatMap(([path, family]) =>
  [false, true].flatMap((isInternal) =>
    [false, true].map((hasBfd) => ({ path, family, isInternal, hasBfd })),
  ),
)

export const nameOf = ({ at }: Lane): string => `lane${at}`

export const describeLane = (lane: Lane): string =>
  `${nameOf(lane)} (${lane.isInternal ? 'iBGP' : 'eBGP'}, ${lane.path}, IPv${lane.family})`

export const firstFields = ({ path, isInternal, hasBfd }: Lane): Fields => ({
  peerASN: isInternal ? 'OWN' : 64600,
  connectTime: '1s',
  ...(path === 'unnumbered' ? { interface: 'FIRST' } : { peerAddress: 'FIRST' }),
  ...(path === 'far' && !isInternal && { ebgpMultiHop: true }),
  ...(hasBfd && { bfdProfile: 'FIRST' }),
  // A busy machine must not end a session.
  'profile.detectMultiplier': 20,
})

/** The last numbers of the addresses. The kernel sends from the node's first one. */
const HOSTS = { node: { FIRST: 2, SECOND: 3 }, router: { FIRST: 1, SECOND: 4 } } as const
export type Choice = 'FIRST' | 'SECOND'
export const CHOICES: readonly Choice[] = ['FIRST', 'SECOND']

export function addressOf(lane: Lane, end: 'node' | 'router', choice: Choice): string {
  const net = lane.path === 'near' ? 1 : end === 'node' ? 2 : 3
  const host = HOSTS[end][choice]
  return lane.family === 4 ? `10.${net}.${lane.at}.${host}` : `fd00:${net}:${lane.at}::${host}`
}

export const linkOf = ({ at }: Lane, choice: Choice): string => `u${at}${choice[0]!.toLowerCase()}`

/** A session as both ends see it. */
export interface Session {
  readonly lane: Lane
  readonly spec: Fields
  readonly profile: Fields
  /** FRR's name for the neighbor. */
  readonly neighbor: string
  /** The address from which the node connects. */
  readonly source: string
  readonly password: string | undefined
  readonly shownAs: number
  readonly routerAs: number
  readonly isSelected: boolean
  /** Packets of BGP and BFD may cross routers. */
  readonly isMultihop: boolean
}

export function resolve({ lane, fields }: LaneState, shared: Fields): Session {
  const written = Object.entries({ ...fields, ...shared }).filter(([, it]) => it !== undefined)
  const part = (isProfile: boolean) =>
    Object.fromEntries(
      written
        .filter(([field]) => field.startsWith('profile.') === isProfile)
        .map(([field, value]) => [field.replace('profile.', ''), value]),
    )
  const spec = part(false)
  const replace = (field: string, by: (choice: Choice) => unknown) => {
    if (spec[field] !== undefined) spec[field] = by(spec[field] as Choice)
  }
  const source = addressOf(lane, 'node', (spec.fromNode ?? spec.sourceAddress ?? 'FIRST') as Choice)
  const password = (spec.password ?? spec.passwordSecret) as string | undefined
  replace('peerAddress', (choice) => addressOf(lane, 'router', choice))
  replace('sourceAddress', (choice) => addressOf(lane, 'node', choice))
  replace('interface', (choice) => linkOf(lane, choice))
  replace('bfdProfile', (choice) => `${nameOf(lane)}-${choice.toLowerCase()}`)
  replace('passwordSecret', () => ({ name: nameOf(lane) }))
  replace('fromNode', () => ({ sourceAddress: { annotation: `example.com/${nameOf(lane)}` } }))
  replace('nodeSelectors', (rack) => [{ matchLabels: { rack } }])
  if (spec.peerASN === 'OWN') spec.peerASN = spec.myASN
  if (spec.localASN === 'PEER') spec.localASN = spec.peerASN
  const shownAs = (spec.localASN ?? spec.myASN) as number
  const routerAs = (spec.peerASN ?? (spec.dynamicASN === 'internal' ? shownAs : 64700)) as number
  const mayBeFar = spec.ebgpMultiHop === true || (spec.peerASN === spec.myASN && !spec.bfdProfile)
  return {
    lane,
    spec,
    profile: part(true),
    neighbor: (spec.peerAddress ?? spec.interface) as string,
    source,
    password,
    shownAs,
    routerAs,
    isSelected: fields.nodeSelectors !== 'other',
    isMultihop: routerAs === shownAs ? lane.path === 'far' : mayBeFar && lane.path !== 'unnumbered',
  }
}

export const sessionsOf = ({ lanes, shared }: SiteState): Session[] =>
  lanes.map((state) => resolve(state, shared))

export const shouldWork = ({ lane, isSelected, isMultihop }: Session): boolean =>
  isSelected && (isMultihop || lane.path !== 'far')

/** Echo mode is for IPv4 and one hop, and Ferrule rejects it for a peer that gets IPv6 routes. */
const mayEcho = ({ family, path, hasBfd }: Lane): boolean =>
  family === 4 && path === 'near' && hasBfd

/** False for the combinations that the manual excludes. */
export function isSupported({ lane, spec, profile }: Session, version: string): boolean {
  const { localASN, peerASN, myASN, dynamicASN } = spec
  if (profile.echoMode && !mayEcho(lane)) return false
  if (spec.holdTime === '0s' && spec.bfdProfile) return false
  if (localASN === undefined) return true
  // The router changes first, and may have the number of `localASN` for a moment.
  if (dynamicASN === 'external') return isOlderThan(version, '10')
  if (dynamicASN === 'internal') return !isOlderThan(version, '10.7')
  if (localASN === peerASN && lane.path === 'far') return false
  return (localASN !== peerASN && peerASN !== myASN) || !isOlderThan(version, '10')
}

export function peerOf({ lane, spec }: Session) {
  return raw('BGPPeer', nameOf(lane), { spec })
}

export const NODE_ADDRESS = '10.0.0.11'

/**
 * All objects, as the text of one file. `mark` names one more peer, which shows in frr.conf when the speaker has finished.
 */
export function objectsText(state: SiteState, mark = 'mark'): string {
  const sessions = sessionsOf(state)
  const sources = sessions.map(({ lane, source }) => [`example.com/${nameOf(lane)}`, source])
  const status = { addresses: [{ type: 'InternalIP', address: NODE_ADDRESS }] }
  const meta = { labels: { rack: 'own' }, annotations: Object.fromEntries(sources) }
  const lanes = sessions.map(({ lane }) => lane)
  const objects = [
    raw('Node', 'n1', { status }, meta),
    ...routeObjects('four', '198.51.100.1/32', []),
    ...routeObjects('six', '2001:db8::1/128', lanes.filter((lane) => !mayEcho(lane)).map(nameOf)),
    raw('BGPPeer', mark, { spec: { ...state.shared, peerASN: 64999, peerAddress: '192.0.2.1' } }),
    ...sessions.flatMap(objectsOfSession),
  ]
  return objects.map((object) => JSON.stringify(object)).join('\n---\n')
}

/** A route with all attributes that depend on the kind of session. */
function routeObjects(name: string, prefix: string, peers: readonly string[]) {
  const attributes = { localPref: 200, med: 7, asPathPrepend: 2, communities: ['64500:1'] }
  const clusterIPs = [prefix.includes(':') ? 'fd00:96::1' : '10.96.0.1']
  const endpoints = [{ nodeName: 'n1', addresses: ['10.244.0.9'] }]
  return [
    raw('IPAddressPool', name, { spec: { addresses: [prefix] } }),
    raw('BGPAdvertisement', name, { spec: { ...attributes, ipAddressPools: [name], peers } }),
    raw('Service', name, { spec: { type: 'LoadBalancer', clusterIPs, ports: [{ port: 80 }] } }),
    raw('EndpointSlice', name, { endpoints }, { labels: { 'kubernetes.io/service-name': name } }),
  ]
}

function objectsOfSession(session: Session) {
  const { lane, spec, profile, password } = session
  const name = nameOf(lane)
  const secret = { type: 'kubernetes.io/basic-auth', stringData: { password } }
  return [
    peerOf(session),
    raw('BFDProfile', `${name}-first`, { spec: profile }),
    raw('BFDProfile', `${name}-second`, { spec: { detectMultiplier: 30, receiveInterval: 700 } }),
    ...(spec.passwordSecret ? [raw('Secret', name, secret, { namespace: NAMESPACE })] : []),
  ]
}
