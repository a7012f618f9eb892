// Objects with every value of a field that is worth a try in FRR's configuration: the smallest and the largest, the
// default written out, and unusual spellings. Combinations that Ferrule rejects are left out.
import * as fc from 'fast-check'
import { BFD_PROFILE_FIELDS } from '../../../src/api/specs/bfd-profile.ts'
import { BGP_PEER_FIELDS } from '../../../src/api/specs/bgp-peer.ts'
import { WELL_KNOWN } from '../../../src/api/specs/community.ts'
import { parseObject } from '../../../src/config/parse.ts'
import { ATTRIBUTE_VALUES } from '../../support/objects/attribute-values.ts'
import {
  bfdProfile,
  bgpAd,
  type Given,
  NAMESPACE,
  node,
  pool,
  raw,
  service,
  slice,
} from '../../support/objects/build.ts'

type Values = Readonly<Record<string, readonly unknown[]>>

const ASNS = [1, 23456, 64512, 65535, 4200000000, 4294967294, 4294967295]

/** By field of a BGPPeer. All peers of a VRF share `myASN` and `routerID`, so those two stand in ROUTERS. */
const PEER_VALUES: Values = {
  peerASN: ASNS,
  localASN: ASNS,
  dynamicASN: ['internal', 'external'],
  sourceAddress: ['192.0.2.11', '::ffff:192.0.2.11', '2001:DB8:0:0::B', '::192.0.2.11'],
  peerPort: [1, 179, 180, 16384],
  holdTime: ['0s', '500ms', '3s', '3500ms', '7s', '30s', '1m30s', '180s', '65535s'],
  keepaliveTime: ['0s', '999ms', '1s', '2s', '10s', '60s', '21845s', '65535s'],
  connectTime: ['1s', '5s', '120s', '65535s'],
  password: [
    'x',
    'y'.repeat(80),
    'FD00::1',
    '!a',
    '#b',
    '"c"',
    "d'e",
    '$(f)',
    'g|h',
    'i\\j',
    'k?',
    '10.0.0.1/8',
    'no',
  ],
  bfdProfile: ['plain', 'smallest', 'largest'],
  enableGracefulRestart: [true, false],
  ebgpMultiHop: [true, false],
  disableMP: [true, false],
  dualStackAddressFamily: [true, false],
}

/** Fields that decide which node and which FRR router the peer belongs to, or that only name another value. */
const PLACING_FIELDS = [
  'myASN',
  'peerAddress',
  'interface',
  'routerID',
  'vrf',
  'nodeSelectors',
  'passwordSecret',
  'fromNode',
]

const ROUTERS: readonly Record<string, unknown>[] = [
  { myASN: 64512 },
  { myASN: 1, routerID: '0.0.0.0', vrf: 'red' },
  { myASN: 23456, routerID: '255.255.255.255', vrf: 'Blue-0.1_x' },
  { myASN: 4294967295, routerID: '::ffff:10.1.2.3', vrf: 'fifteen-letters' },
]

const INTERFACES = ['eth0', 'eth0.100', 'br-lan', 'a_b', 'fifteen-letters']
const ADDRESSES = [
  '2001:DB8:0:0::A',
  '2001:db8:0:0:1:0:0:1',
  '2001:0db8::0010',
  'FE80::1',
  '::ffff:10.0.0.9',
  '::10.9.9.9',
]

const PROFILE_VALUES: Values = {
  receiveInterval: [10, 300, 60000],
  transmitInterval: [10, 300, 60000],
  detectMultiplier: [2, 3, 255],
  echoInterval: [10, 50, 60000],
  echoMode: [true, false],
  passiveMode: [true, false],
  minimumTtl: [1, 254, 100],
}

const COMMUNITIES: readonly (readonly string[])[] = [
  ['0:0'],
  ['0:0', '65535:65535', '1:0', '0:1'],
  [...WELL_KNOWN.values()].filter((value, at, all) => all.indexOf(value) === at),
  Array.from({ length: 16 }, (_, low) => `65535:${low}`),
  ['large:0:0:0', 'large:4294967295:4294967295:4294967295'],
  ['large:65535:666:1', 'large:65535:666:2', '65535:666'],
]

/** Every field that reaches frr.conf has values here. */
export const missingFields = (): string[] => [
  ...BGP_PEER_FIELDS.filter((one) => !PLACING_FIELDS.includes(one) && !PEER_VALUES[one]),
  ...BFD_PROFILE_FIELDS.filter((one) => !PROFILE_VALUES[one]),
]

export interface SettingsOptions {
  readonly seed: number
  readonly peers: number
}

/** The peers have the same addresses for every seed, and other settings. */
export async function objectsWithSettings({
  seed,
  peers: count,
}: SettingsOptions): Promise<Given[]> {
  const alone = Object.entries(PEER_VALUES).flatMap(([field, values]) =>
    values.map((value) => ({ [field]: value })),
  )
  const random = await fc.sample(combinationOf(PEER_VALUES).filter(isPossible), {
    seed,
    numRuns: count,
  })
  const settings = [...alone, ...random]
  const shift = seed % settings.length
  const left = [...settings.slice(shift), ...settings.slice(0, shift)]
  const peers = Array.from({ length: count }, (_, at) => peerAt(at, left))
  return [
    node('n1', {}, { addresses: [{ type: 'InternalIP', address: '192.0.2.11' }] }),
    ...(await profiles(seed)),
    ...peers.flat(),
    ...(await advertisements(seed)),
  ]
}

/** Each field is absent as often as present. */
const combinationOf = (values: Values) =>
  fc.record(
    Object.fromEntries(
      Object.entries(values).map(([field, all]) => [field, fc.constantFrom(...all)]),
    ),
    { requiredKeys: [], noNullPrototype: true },
  )

/** Takes the first settings that Ferrule accepts for this neighbor out of the list. */
function peerAt(at: number, left: Record<string, unknown>[]): Given[] {
  const place = { ...ROUTERS[at % ROUTERS.length], ...placeOf(at) }
  for (const [index, settings] of left.entries()) {
    const peer = parsedPeer(`peer-${at}`, { ...place, ...settings })
    if (!peer) continue
    left.splice(index, 1)
    return [peer]
  }
  return []
}

const isPossible = (settings: Record<string, unknown>): boolean =>
  ['10.0.0.1', '2001:db8::1'].some((peerAddress) =>
    parsedPeer('peer', { myASN: 64500, peerAddress, ...settings }),
  )

function parsedPeer(name: string, settings: Record<string, unknown>): Given | undefined {
  const asn = 'dynamicASN' in settings ? {} : { peerASN: 64513 }
  const spec = { ...asn, ...settings }
  const parsed = parseObject(raw('BGPPeer', name, { spec }), NAMESPACE)
  return 'object' in parsed && !isRejectedBySomeFrr(spec) ? parsed.object : undefined
}

/** Settings that not every version of FRR runs: `test/net/rejections.test.ts` is about them. */
function isRejectedBySomeFrr(spec: Record<string, unknown>): boolean {
  const { localASN, peerASN, myASN, dynamicASN, enableGracefulRestart, vrf } = spec
  // Without the VRF's device, FRR 10.7 sets graceful restart and reports an error all the same.
  if (enableGracefulRestart && vrf) return true
  if (localASN === undefined) return false
  return localASN === peerASN || peerASN === myASN || dynamicASN === 'internal'
}

function placeOf(at: number): Record<string, unknown> {
  const round = Math.floor(at / ROUTERS.length)
  if (round < ADDRESSES.length) return { peerAddress: ADDRESSES[round] }
  if (round < ADDRESSES.length + INTERFACES.length)
    return { interface: INTERFACES[round - ADDRESSES.length] }
  return {
    peerAddress: round % 3 === 0 ? `2001:db8:1::${at.toString(16)}` : `10.0.${at >> 8}.${at & 255}`,
  }
}

async function profiles(seed: number): Promise<Given[]> {
  const ends = Object.entries(PROFILE_VALUES)
  const endsAt = (at: number) => Object.fromEntries(ends.map(([field, all]) => [field, all.at(at)]))
  const random = await fc.sample(combinationOf(PROFILE_VALUES), { seed, numRuns: 20 })
  return [
    bfdProfile('plain'),
    bfdProfile('smallest', endsAt(0)),
    bfdProfile('largest', { ...endsAt(2), echoMode: false, passiveMode: false }),
    bfdProfile(`${'a'.repeat(30)}.${'b'.repeat(32)}`, endsAt(1)),
    ...random.map((spec, at) => bfdProfile(`random-${at}`, spec)),
  ]
}

/** One Service for each advertisement. */
async function advertisements(seed: number): Promise<Given[]> {
  const alone = Object.entries(ATTRIBUTE_VALUES).flatMap(([field, values]) =>
    values.map((value) => ({ [field]: value })),
  )
  const random = await fc.sample(combinationOf(ATTRIBUTE_VALUES), { seed, numRuns: 5 })
  const specs = [...alone, ...random, ...COMMUNITIES.map((communities) => ({ communities }))]
  return specs.flatMap((_, at) => {
    const name = `ad-${at}`
    const ip = `198.51.100.${at + 1}`
    return [
      pool(name, [`${ip}/32`]),
      bgpAd(name, {
        ipAddressPools: [name],
        peers: ['peer-0', 'peer-60', 'peer-61'],
        ...specs[(at + seed) % specs.length],
      }),
      service(name, {}, { ips: [ip] }),
      slice(name, [{ nodeName: 'n1', addresses: ['10.244.0.9'] }]),
    ]
  })
}
