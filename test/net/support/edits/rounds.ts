// The edits of the differential drill: each field in turn, and drawn ones. A round edits all lanes at once.
import { BFD_PROFILE_FIELDS } from '../../../../src/api/specs/bfd-profile.ts'
import { BGP_PEER_FIELDS } from '../../../../src/api/specs/bgp-peer.ts'
import { parseObject } from '../../../../src/config/parse.ts'
import { isOlderThan } from '../../../../src/frr/syntax/old-versions.ts'
import type { Random } from '../../../sim/random.ts'
import { NAMESPACE } from '../../../support/objects/build.ts'
import {
  type Fields,
  firstFields,
  isSupported,
  LANE_KINDS,
  type LaneState,
  peerOf,
  resolve,
  type SiteState,
} from './lanes.ts'

const valuesOf = (field: string, ...values: unknown[]): Fields[] =>
  values.map((value) => ({ [field]: value }))

/** Each list sets a field and changes it. Then the field gets its first value again, or goes. */
const EDITS: readonly (readonly Fields[])[] = [
  valuesOf('sourceAddress', 'FIRST', 'SECOND'),
  valuesOf('localASN', 64520, 64521),
  valuesOf('localASN', 64520, 'PEER'),
  [64601, 'OWN'].map((peerASN) => ({
    peerASN,
    dynamicASN: undefined,
    ...(peerASN === 'OWN' && { ebgpMultiHop: undefined }),
  })),
  // The router takes the number that the node has shown until now, and the other way round.
  [
    { peerASN: 64601, localASN: 64520, dynamicASN: undefined },
    { peerASN: 64520, localASN: 64601, dynamicASN: undefined },
  ],
  ['external', 'internal'].map((dynamicASN) => ({ dynamicASN, peerASN: undefined })),
  valuesOf('ebgpMultiHop', true, false),
  valuesOf('password', 'red', 'green'),
  valuesOf('passwordSecret', 'blue', 'yellow'),
  valuesOf('peerPort', 1179, 1180),
  valuesOf('holdTime', '60s', '0s'),
  valuesOf('keepaliveTime', '5s', '20s'),
  valuesOf('connectTime', '2s', undefined),
  valuesOf('bfdProfile', 'SECOND', 'FIRST', undefined),
  valuesOf('enableGracefulRestart', true, false),
  valuesOf('dualStackAddressFamily', true, false),
  valuesOf('disableMP', true),
  valuesOf('nodeSelectors', 'own', 'other'),
  valuesOf('fromNode', 'FIRST', 'SECOND'),
  valuesOf('peerAddress', 'SECOND'),
  valuesOf('interface', 'SECOND'),
  valuesOf('profile.receiveInterval', 400, 600),
  valuesOf('profile.transmitInterval', 400, 600),
  valuesOf('profile.detectMultiplier', 25, undefined),
  valuesOf('profile.echoInterval', 100, 200),
  valuesOf('profile.echoMode', true, false),
  valuesOf('profile.passiveMode', true, false),
  valuesOf('profile.minimumTtl', 100, 200),
]

const SHARED_EDITS: readonly (readonly Fields[])[] = [
  valuesOf('routerID', '10.0.0.21', '10.0.0.22'),
  valuesOf('myASN', 64510),
]

/** Another `vrf` makes it a neighbor of another router, and the kernel of the tests has no VRFs. */
export function fieldsWithoutEdit(): string[] {
  const edited = new Set([...EDITS, ...SHARED_EDITS].flat().flatMap(Object.keys))
  const fields = [...BGP_PEER_FIELDS, ...BFD_PROFILE_FIELDS.map((field) => `profile.${field}`)]
  return fields.filter((field) => field !== 'vrf' && !edited.has(field))
}

const FIRST_SHARED: Fields = { myASN: 64500 }

/** FRR 8 gets this many lanes of each kind, and later versions twice as many: they are faster with route-maps. */
export function firstState(version: string, copies: number): SiteState {
  const length = copies * LANE_KINDS.length * (isOlderThan(version, '10') ? 1 : 2)
  const lanes = Array.from({ length }, (_, at) => {
    const lane = { ...LANE_KINDS[at % LANE_KINDS.length]!, at: at + 1 }
    return { lane, fields: firstFields(lane) }
  })
  return { shared: FIRST_SHARED, lanes }
}

/** The states that the speaker gets one after the other. The drill waits only after the last one. */
export type Round = readonly SiteState[]

/** Leaves an edit out if Ferrule or this FRR would reject its result. */
function edited(state: LaneState, edit: Fields, shared: Fields, version: string): LaneState {
  const next = { ...state, fields: { ...state.fields, ...edit } }
  const session = resolve(next, shared)
  const isValid = 'object' in parseObject(peerOf(session), NAMESPACE)
  return isValid && isSupported(session, version) ? next : state
}

const andBack = (edits: readonly Fields[], first: Fields): Fields[] => [
  ...edits,
  Object.fromEntries(edits.flatMap(Object.keys).map((field) => [field, first[field]])),
]

/** The lanes of one kind share the list of edits. */
export function* sweepRounds(
  { shared, lanes: first }: SiteState,
  version: string,
): Generator<Round> {
  const copies = first.length / LANE_KINDS.length
  const lists = first.map(({ fields }, at) => {
    const copy = Math.floor(at / LANE_KINDS.length)
    const own = EDITS.filter((_, index) => index % copies === copy)
    return own.flatMap((edits) => andBack(edits, fields))
  })
  let lanes = first
  for (let step = 0; lists.some((list) => step < list.length); step++) {
    lanes = lanes.map((state, at) => edited(state, lists[at]![step] ?? {}, shared, version))
    yield [{ shared, lanes }]
  }
  for (const edit of SHARED_EDITS.flatMap((edits) => andBack(edits, shared)))
    yield [{ shared: { ...shared, ...edit }, lanes }]
}

/** A round has up to three steps, each with up to three edits for each lane. */
export function* drawnRounds(
  first: SiteState,
  version: string,
  { random, count }: { random: Random; count: number },
): Generator<Round> {
  let { shared, lanes } = first
  const upToThree = () => Array.from({ length: random.oneOf([1, 1, 2, 3]) })
  const drawn = (lists: typeof EDITS, first: Fields) =>
    random.oneOf(andBack(random.oneOf(lists), first))
  const drawnState = (before: LaneState) =>
    upToThree().reduce<LaneState>(
      (state) => edited(state, drawn(EDITS, firstFields(state.lane)), shared, version),
      before,
    )
  for (let round = 1; round <= count; round++) {
    if (round % 5 === 0) shared = { ...shared, ...drawn(SHARED_EDITS, FIRST_SHARED) }
    yield upToThree().map(() => {
      lanes = lanes.map(drawnState)
      return { shared, lanes }
    })
  }
}
