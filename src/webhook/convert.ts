// Pure. Converts objects between the versions of their kind for the API server: BGPPeer v1beta1 and v1beta2,
// AddressPool v1alpha1 and v1beta1. Never validates: one object that fails to convert would make the API
// server unable to list any object of its kind.
import * as z from 'zod'
import { CONVERTED_FIELDS } from '../api/annotations.ts'
import { BGP_PEER_FIELDS } from '../api/specs/bgp-peer.ts'
import {
  toV1Beta2,
  V1BETA1_FIELDS,
  type WrittenBgpPeerV1Beta1,
} from '../api/specs/bgp-peer-v1beta1.ts'
import { type BadRequest, parseBody } from './bad-request.ts'

const Versioned = z.looseObject({
  apiVersion: z.string(),
  kind: z.string(),
  metadata: z.looseObject({
    name: z.string().optional(),
    annotations: z.record(z.string(), z.string()).nullish(),
  }),
  spec: z.record(z.string(), z.unknown()).nullish(),
})
type Versioned = z.output<typeof Versioned>
type Spec = Readonly<Record<string, unknown>>

const Review = z.looseObject({
  apiVersion: z.enum(['apiextensions.k8s.io/v1', 'apiextensions.k8s.io/v1beta1']),
  kind: z.literal('ConversionReview'),
  request: z.looseObject({
    uid: z.string(),
    desiredAPIVersion: z.string(),
    /** Parsed one by one, because a list may have a hundred thousand mistakes. */
    objects: z.array(z.unknown()),
  }),
})

export interface ConversionReview {
  /** The same as in the request. */
  readonly apiVersion: string
  readonly kind: 'ConversionReview'
  readonly response: {
    readonly uid: string
    readonly result:
      | { readonly status: 'Success' }
      | { readonly status: 'Failure'; readonly message: string }
    readonly convertedObjects: readonly object[]
  }
}

export function convert(body: unknown): ConversionReview | BadRequest {
  const parsed = parseBody(Review, 'ConversionReview', body)
  if ('rejected' in parsed) return parsed
  const { apiVersion, kind, request } = parsed.review
  const written: Versioned[] = []
  for (const otherObject of request.objects) {
    const object = parseBody(Versioned, 'object', otherObject)
    if ('rejected' in object) return object
    written.push(object.review)
  }
  const objects = written.map((object) => convertObject(object, request.desiredAPIVersion))
  const failure = objects.find((object) => typeof object === 'string')
  const response =
    failure === undefined
      ? { result: { status: 'Success' } as const, convertedObjects: objects as object[] }
      : { result: { status: 'Failure', message: failure } as const, convertedObjects: [] }
  return { apiVersion, kind, response: { uid: request.uid, ...response } }
}

const CONVERSIONS: ReadonlyMap<string, (object: Versioned) => Versioned> = new Map([
  ['BGPPeer metallb.io/v1beta1 metallb.io/v1beta2', peerToV1Beta2],
  ['BGPPeer metallb.io/v1beta2 metallb.io/v1beta1', peerToV1Beta1],
  // Both versions have the same fields.
  ['AddressPool metallb.io/v1alpha1 metallb.io/v1beta1', (pool: Versioned) => pool],
  ['AddressPool metallb.io/v1beta1 metallb.io/v1alpha1', (pool: Versioned) => pool],
])

function convertObject(object: Versioned, desired: string): object | string {
  const { kind, apiVersion, metadata } = object
  const conversion = CONVERSIONS.get(`${kind} ${apiVersion} ${desired}`)
  if (conversion) return { ...conversion(object), apiVersion: desired }
  return `${kind} "${metadata.name ?? ''}" cannot be converted from ${apiVersion} to ${desired}`
}

function peerToV1Beta2(object: Versioned): Versioned {
  if (!object.spec) return object
  const spec = specToV1Beta2(object.spec)
  const kept = keptFields(object).filter(([field]) => !(field in spec) && !isReplaced(field, spec))
  return withKeptFields({ ...object, spec: { ...Object.fromEntries(kept), ...spec } }, {})
}

function peerToV1Beta1(object: Versioned): Versioned {
  const { spec } = object
  if (!spec) return object
  // v1beta1 requires both fields. v1beta2 has alternatives to them.
  const needed = { peerASN: 0, peerAddress: '' }
  const known = Object.entries(spec).filter(([field]) => V1BETA1_FIELDS.includes(field))
  const down = { ...needed, ...Object.fromEntries(known) }
  const back = specToV1Beta2(down)
  const lost = Object.entries(spec).filter(
    ([field, value]) => value !== '' && !isSame(value, back[field]),
  )
  return withKeptFields({ ...object, spec: down }, Object.fromEntries(lost))
}

const specToV1Beta2 = (spec: Spec): Spec => ({ ...toV1Beta2(spec as WrittenBgpPeerV1Beta1) })

const isSame = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b)

// A v1beta2 field that the annotation kept → the v1beta1 field that replaces it. A peer may have only one of the
// two, and the written field wins over the kept one.
const REPLACED_BY: Readonly<Record<string, string>> = {
  dynamicASN: 'peerASN',
  interface: 'peerAddress',
  passwordSecret: 'password',
}
/** A flag that is off replaces nothing. */
const isReplaced = (field: string, spec: Spec) => Boolean(spec[REPLACED_BY[field] ?? ''])

/** Stores the fields that v1beta1 lacks in an annotation, so that a v1beta1 client does not lose them. */
function withKeptFields(object: Versioned, fields: Spec): Versioned {
  const { annotations: before, ...rest } = object.metadata
  const { [CONVERTED_FIELDS]: _stale, ...others } = before ?? {}
  const isKeeping = Object.keys(fields).length > 0
  const kept: Record<string, string> = isKeeping
    ? { [CONVERTED_FIELDS]: JSON.stringify(fields) }
    : {}
  const annotations: Record<string, string> = { ...others, ...kept }
  const hasAny = Object.keys(annotations).length > 0
  return { ...object, metadata: { ...rest, ...(hasAny ? { annotations } : {}) } }
}

function keptFields({ metadata }: Versioned): [string, unknown][] {
  const fields = objectIn(metadata.annotations?.[CONVERTED_FIELDS] ?? '{}')
  return Object.entries(fields).filter(([field]) => BGP_PEER_FIELDS.includes(field))
}

/** Users may change the annotation. A broken one must not make the peers unreadable. */
function objectIn(text: string): object {
  try {
    const value: unknown = JSON.parse(text)
    return typeof value === 'object' && value !== null ? value : {}
  } catch (error) {
    if (error instanceof SyntaxError) return {}
    throw error
  }
}
