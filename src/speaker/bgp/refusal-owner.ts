// Pure. Finds the object that a rejected line of frr.conf was written for, and the field. The templates decide which field
// a line comes from, so a new line there may need its word in the tables below.

import { partOfAd } from '../../config/join-parts.ts'
import { type ConfigTree, parseTree } from '../../frr/syntax/tree.ts'
import { classesOf } from '../../render/classes.ts'
import { profileNameInFrr } from '../../render/frr-conf.ts'
import type { BgpNeighbor, BgpRouter, FrrModel } from '../../render/model.ts'
import { withoutSecrets } from '../../render/print.ts'
import type { FrrRejection } from './rejection-problems.ts'

type RejectedLine = Pick<FrrRejection, 'context' | 'line'>

export type LineOwner =
  /** All of these objects need the line. */
  | {
      readonly kind: 'BGPPeer' | 'BFDProfile'
      readonly names: readonly string[]
      readonly field: string
    }
  /** The line joins what these advertisements say. */
  | { readonly kind: 'BGPAdvertisement'; readonly names: readonly string[]; readonly field: string }
  | { readonly kind: 'route'; readonly prefix: string }
  | { readonly kind: 'extras' }
  /** A line of the template that belongs to no object, and that FRR can do without. */
  | { readonly kind: 'template' }
  /** FRR rejects to remove something that the configuration does not have. */
  | { readonly kind: 'removal' }

export interface SentConfig {
  readonly model: FrrModel
  /** By the key of a class. */
  readonly numbers: ReadonlyMap<string, number>
  readonly text: string
  /** The same without the user's extra text. */
  readonly textWithoutExtras: string
}

export function ownerOfLine(rejected: RejectedLine, sent: SentConfig): LineOwner {
  if (!hasLine(parseTree(sent.text), rejected)) return { kind: 'removal' }
  if (!hasLine(parseTree(sent.textWithoutExtras), rejected)) return { kind: 'extras' }
  const [top = rejected.line] = rejected.context
  const [word, name = ''] = top.split(' ')
  if (word === 'bfd') return ownerInBfd(rejected, sent.model)
  if (word === 'route-map') return ownerInRouteMap(rejected, top, name, sent)
  const router = sent.model.routers.find((router) => routerOpener(router) === top)
  return router ? ownerInRouter(rejected, router) : { kind: 'template' }
}

/** Names of the FRRConfigurations that have a say in the line. */
export function partsBehind(owner: LineOwner, model: FrrModel): ReadonlySet<string> {
  const neighbors = model.routers.flatMap((router) => router.neighbors)
  const partsOf = (isConcerned: (neighbor: BgpNeighbor) => boolean) =>
    neighbors.filter(isConcerned).flatMap(({ peer }) => peer.parts ?? [])
  switch (owner.kind) {
    case 'BGPPeer':
      return new Set(partsOf(({ peer }) => owner.names.includes(peer.name)))
    case 'BFDProfile':
      return new Set(partsOf(({ peer }) => owner.names.includes(peer.bfd?.name ?? '')))
    case 'BGPAdvertisement':
      return new Set(owner.names.flatMap((name) => partOfAd(name) ?? []))
    case 'route': {
      const networks = model.routers.flatMap((router) => router.networks)
      const from = networks.filter(({ prefix }) => prefix === owner.prefix)
      return new Set(
        from.flatMap((network) => network.class.from.flatMap((name) => partOfAd(name) ?? [])),
      )
    }
    default:
      return new Set()
  }
}

/** FRR reports a line without its password. */
function hasLine(tree: ConfigTree, { context, line }: RejectedLine): boolean {
  let place = tree
  for (const opener of context) {
    const inner = [...place.contexts.values()].find((context) => context.opener === opener)
    if (!inner) return false
    place = inner
  }
  const isOpener = [...place.contexts.values()].some(({ opener }) => opener === line)
  return (
    isOpener || [...place.lines.values()].some((otherLine) => withoutSecrets(otherLine) === line)
  )
}

const routerOpener = ({ asn, vrf }: BgpRouter): string =>
  `router bgp ${asn}${vrf === '' ? '' : ` vrf ${vrf}`}`

function ownerInBfd({ context, line }: RejectedLine, { bfdProfiles }: FrrModel): LineOwner {
  const opener = [...context, line].find((text) => text.startsWith('profile '))
  const written = opener?.slice('profile '.length)
  const names = bfdProfiles
    .map(({ name }) => name)
    .filter((name) => written === undefined || profileNameInFrr(name) === written)
  const field = BFD_FIELDS.get(line.split(' ')[0]!) ?? ''
  return { kind: 'BFDProfile', names, field }
}

const BFD_FIELDS: ReadonlyMap<string, string> = new Map([
  ['receive-interval', 'receiveInterval'],
  ['transmit-interval', 'transmitInterval'],
  ['detect-multiplier', 'detectMultiplier'],
  ['echo', 'echoInterval'],
  ['echo-mode', 'echoMode'],
  ['passive-mode', 'passiveMode'],
  ['minimum-ttl', 'minimumTtl'],
])

function ownerInRouteMap(
  { line }: RejectedLine,
  opener: string,
  map: string,
  { model, numbers }: SentConfig,
): LineOwner {
  const sequence = Number(opener.split(' ')[3])
  const found = classesOf(model).find(
    ({ key }) =>
      map === `svc-${key}` || (map.endsWith('-out') && numbers.get(key)! * 10 === sequence),
  )
  if (found) {
    const field = CLAUSE_FIELDS.get(line.split(' ').slice(0, 2).join(' ')) ?? ''
    return { kind: 'BGPAdvertisement', names: found.from, field }
  }
  const neighbors = model.routers.flatMap((router) => router.neighbors)
  const owners = neighbors.filter(({ id }) => map === `${id}-in` || map === `${id}-out`)
  return ownedByPeers(owners, '')
}

const CLAUSE_FIELDS: ReadonlyMap<string, string> = new Map([
  ['set local-preference', 'localPref'],
  ['set metric', 'med'],
  ['set as-path', 'asPathPrepend'],
  ['set community', 'communities'],
  ['set large-community', 'communities'],
])

function ownerInRouter({ line }: RejectedLine, router: BgpRouter): LineOwner {
  const { neighbors } = router
  const [word, name = '', key = '', value] = line.split(' ')
  if (word === 'network') return { kind: 'route', prefix: name }
  if (word === 'neighbor') {
    const isConnectTime = key === 'timers' && value === 'connect'
    const field = isConnectTime ? 'connectTime' : (NEIGHBOR_FIELDS.get(key) ?? '')
    return ownedByPeers(
      neighbors.filter((neighbor) => neighbor.name === name),
      field,
    )
  }
  if (line.startsWith('bgp router-id')) {
    const owners = neighbors.filter(({ peer }) => peer.routerID)
    return owners.length > 0 ? ownedByPeers(owners, 'routerID') : { kind: 'template' }
  }
  if (DISPENSABLE.test(line)) return { kind: 'template' }
  if (word === 'address-family') {
    const family = name === 'ipv4' ? 4 : 6
    return ownedByPeers(
      neighbors.filter(({ families }) => families.includes(family)),
      '',
    )
  }
  return ownedByPeers(neighbors, word === 'router' ? 'myASN' : '')
}

/**
 * FRR serves every peer rightly without these lines. Without `no bgp default ipv4-unicast` it would announce IPv4 routes to
 * peers that have no route-map for them.
 */
const DISPENSABLE =
  /^(bgp log-neighbor-changes|coalesce-time .*|bgp graceful-restart preserve-fw-state|no bgp (ebgp-requires-policy|network import-check))$/

const NEIGHBOR_FIELDS: ReadonlyMap<string, string> = new Map([
  ['remote-as', 'peerASN'],
  ['interface', 'interface'],
  ['local-as', 'localASN'],
  ['password', 'password'],
  ['ebgp-multihop', 'ebgpMultiHop'],
  ['disable-connected-check', 'peerAddress'],
  ['graceful-restart', 'enableGracefulRestart'],
  ['port', 'peerPort'],
  ['update-source', 'sourceAddress'],
  ['bfd', 'bfdProfile'],
  ['timers', 'holdTime'],
])

const ownedByPeers = (neighbors: readonly BgpNeighbor[], field: string): LineOwner => ({
  kind: 'BGPPeer',
  names: neighbors.map(({ peer }) => peer.name),
  field,
})
