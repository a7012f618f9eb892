// The configuration of the drill, and mistakes that people make in it. Each mistake leaves an object unusable that was
// good before, or removes something that an object names.

import { POOL } from '../../support/objects/many-services.ts'
import { COMMUNITY, NODE_ASN, objectText, poolText, ROUTER } from './objects.ts'

const ALIAS = 'shop'

export interface Original {
  readonly kind: 'IPAddressPool' | 'Community' | 'BGPAdvertisement' | 'BGPPeer'
  readonly name: string
  readonly text: string
}

/** The router gives up a silent node after the hold time. */
const peer = {
  myASN: NODE_ASN,
  peerASN: ROUTER.asn,
  peerAddress: ROUTER.address,
  holdTime: '9s',
  connectTime: '1s',
}
const peerText = (spec: object) => objectText('BGPPeer', 'router', spec, 'v1beta2')
const advertisementText = (...communities: string[]) =>
  objectText('BGPAdvertisement', 'all', { communities })

export const ORIGINALS: readonly Original[] = [
  { kind: 'IPAddressPool', name: 'all', text: poolText() },
  {
    kind: 'Community',
    name: 'aliases',
    text: objectText('Community', 'aliases', { communities: [{ name: ALIAS, value: COMMUNITY }] }),
  },
  { kind: 'BGPAdvertisement', name: 'all', text: advertisementText(ALIAS) },
  { kind: 'BGPPeer', name: 'router', text: peerText(peer) },
]

export const originalsText = (): string => ORIGINALS.map(({ text }) => text).join('')

/** A harmless edit that shows at the router. */
export const MARK = '65000:999'
export const MARKED_ADVERTISEMENT = advertisementText(ALIAS, MARK)

export interface Mistake {
  readonly name: string
  readonly kind: Original['kind']
  /** Absent: the object is deleted. */
  readonly text?: string
}

export const MISTAKES: readonly Mistake[] = [
  { name: 'the Community is missing', kind: 'Community' },
  {
    name: 'the BGPAdvertisement names an unknown community',
    kind: 'BGPAdvertisement',
    text: advertisementText(ALIAS, 'shpo'),
  },
  {
    name: 'the BGPPeer names a missing Secret',
    kind: 'BGPPeer',
    text: peerText({ ...peer, passwordSecret: { name: 'gone' } }),
  },
  {
    name: 'the BGPPeer names a missing BFDProfile',
    kind: 'BGPPeer',
    text: peerText({ ...peer, bfdProfile: 'gone' }),
  },
  {
    name: 'the IPAddressPool lists an address twice',
    kind: 'IPAddressPool',
    text: objectText('IPAddressPool', 'all', { addresses: [POOL, '198.18.7.0/24'] }),
  },
]
