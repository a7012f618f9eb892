// Pure. Answers the API server's admission requests: would this write cause a problem beside the objects that
// exist? `config/resolve.ts` decides, so webhook, speaker, controller and `ferrule check` always agree.
import * as z from 'zod'
import { parseApiVersion, versionsOf } from '../api/kind-descriptor.ts'
import {
  type AddressPool,
  type AnyObject,
  type BgpAdvertisement,
  type BgpPeer,
  DESCRIPTORS,
  type FrrConfiguration,
  type ObjectsByKind,
  type RawObject,
} from '../api/kinds.ts'
import {
  type ConfigObjects,
  homeNamespaceOf,
  isInNamespace,
  OWN_KINDS,
  type OwnKind,
} from '../config/objects.ts'
import { isOfRawText, type Problem, printProblem } from '../config/problem.ts'
import { problemsOfReferences } from '../config/raw-text/references.ts'
import { type WrittenText, writtenTexts } from '../config/raw-text/texts.ts'
import { NOT_ANNOUNCED, remarksOn } from '../config/remarks.ts'
import { type Accepted, resolveConfig } from '../config/resolve.ts'
import { parseWrite } from '../config/unknown-fields.ts'
import type { ControllerWorld } from '../reconciler/controller/plan.ts'
import { type BadRequest, parseBody } from './bad-request.ts'
import { adviceOnOverlap, warningsOnLosses } from './pool-edits.ts'

/** The objects that exist before the write. */
export interface AdmissionContext {
  readonly objects: ConfigObjects
  /** The result of the last `resolve`. Without it, `objects` are resolved first. */
  readonly accepted?: Accepted | undefined
  /** For the warning about Services that would lose an address. */
  readonly world?: ControllerWorld | undefined
}

const Kind = z.looseObject({ group: z.string(), version: z.string(), kind: z.string() })
const Request = z.looseObject({
  uid: z.string(),
  kind: Kind,
  /** The version that the client wrote. `kind` is the version to which the API server converted it. */
  requestKind: Kind.nullish(),
  subResource: z.string().nullish(),
  name: z.string().default(''),
  namespace: z.string().default(''),
  operation: z.enum(['CREATE', 'UPDATE', 'DELETE', 'CONNECT']),
  object: z.record(z.string(), z.unknown()).nullish(),
  oldObject: z.record(z.string(), z.unknown()).nullish(),
})
type Request = z.output<typeof Request>

const Review = z.looseObject({
  apiVersion: z.literal('admission.k8s.io/v1'),
  kind: z.literal('AdmissionReview'),
  request: Request,
})

export interface AdmissionReview {
  readonly apiVersion: 'admission.k8s.io/v1'
  readonly kind: 'AdmissionReview'
  readonly response: AdmissionResponse
}

export interface AdmissionResponse {
  readonly uid: string
  readonly allowed: boolean
  readonly status?: { readonly code: number; readonly reason: string; readonly message: string }
  readonly warnings?: readonly string[]
}

type Judgement = Omit<AdmissionResponse, 'uid'>

export function reviewWrite(
  body: unknown,
  context: AdmissionContext,
): AdmissionReview | BadRequest {
  const parsed = parseBody(Review, 'AdmissionReview', body)
  if ('rejected' in parsed) return parsed
  const { apiVersion, kind, request } = parsed.review
  return { apiVersion, kind, response: { uid: request.uid, ...judge(request, context) } }
}

/** The raw text that an allowed write adds or changes. */
export function newTextIn(body: unknown, objects: ConfigObjects): WrittenText | undefined {
  const { request } = Review.parse(body)
  if (request.kind.kind !== 'FRRConfiguration' || request.subResource) return undefined
  if (rawConfigOf(request.object) === rawConfigOf(request.oldObject)) return undefined
  const parsed = request.object && parseWrite(named(request), request.oldObject, objects.namespace)
  if (!parsed || 'problems' in parsed) return undefined
  const FRRConfiguration = [parsed.object as FrrConfiguration]
  return writtenTexts({ ...objects, ConfigMap: [], FRRConfiguration })[0]
}

const rawConfigOf = (object: Request['object']): unknown =>
  (object as { spec?: { raw?: { rawConfig?: unknown } } } | null)?.spec?.raw?.rawConfig

/** Adds problems and warnings to a review that allows the write. */
export function withProblems(review: AdmissionReview, found: readonly Problem[]): AdmissionReview {
  const { uid, warnings = [] } = review.response
  const problems = found.filter(({ severity }) => !severity).map(print)
  const more = found.filter(({ severity }) => severity).map(print)
  const judgement = problems.length > 0 ? denied(problems) : { allowed: true }
  return { ...review, response: { uid, ...judgement, ...asWarnings([...warnings, ...more]) } }
}

function judge(request: Request, context: AdmissionContext): Judgement {
  const { group, kind } = request.kind
  if (!isOwnKind(kind) || group !== parseApiVersion(DESCRIPTORS[kind].apiVersion).group) {
    return invalid(`no rules for kind "${kind}" of group "${group}"`)
  }
  // A status is no configuration.
  if (request.subResource) return { allowed: true }
  switch (request.operation) {
    case 'CREATE':
    case 'UPDATE':
      return judgeWrite(request, kind, context)
    case 'DELETE':
      if (kind === 'BFDProfile') return judgeDelete(request, context.objects)
      return { allowed: true, ...asWarnings(lossesAfter(request, kind, context)) }
    case 'CONNECT':
      return { allowed: true }
  }
}

const isOwnKind = (kind: string): kind is OwnKind => (OWN_KINDS as readonly string[]).includes(kind)

function judgeWrite(request: Request, kind: OwnKind, context: AdmissionContext): Judgement {
  if (!request.object) return invalid('object: is required: an object with fields')
  if (request.object.kind !== kind) return invalid(`kind: must be ${kind}`)
  if (typeof request.object.apiVersion !== 'string') return invalid('apiVersion: must be a text')
  // Allow writes that change neither spec nor labels, however wrong the object is. Otherwise users could not
  // remove its finalizer, and so could not delete it. Labels count because advertisements select pools by them.
  if (request.oldObject && isSameText(request.object, request.oldObject)) return { allowed: true }
  const namespace = homeNamespaceOf(kind, context.objects)
  if (kind === 'FRRConfiguration' && request.namespace !== namespace) {
    // They may be for frr-k8s, which serves other nodes or did so before Ferrule.
    return { allowed: true, warnings: [`Ferrule reads FRRConfigurations in ${namespace} only`] }
  }
  const raw = named(request)
  const parsed = parseWrite(raw, request.oldObject, context.objects.namespace)
  if ('problems' in parsed) return rejectUnread(parsed.problems)
  const { object } = parsed
  const warnings = [...deprecations(request, kind, object), ...(parsed.warnings ?? []).map(print)]
  if (!isInNamespace(object, namespace)) return judgeOtherNamespace(request, namespace, warnings)
  const found = problemsOf(object, kind, context)
  const here = found.filter((problem) => !isElsewhere(problem))
  const elsewhere = found.filter(isElsewhere).map(print)
  if (here.length > 0) {
    return { ...denied(here.map(print)), ...asWarnings([...warnings, ...adviceOnOverlap(here)]) }
  }
  const remarks = warningsOn(object, kind, context.objects)
  return {
    allowed: true,
    ...asWarnings([
      ...warnings,
      ...elsewhere,
      ...remarks,
      ...lossesAfter(object.metadata, kind, context, object),
    ]),
  }
}

/** The API server always sends a name with the object; a request written by hand may lack it. */
function named({ object, name, namespace }: Request): RawObject {
  const written = object as unknown as RawObject & { metadata?: Partial<RawObject['metadata']> }
  const metadata = { ...written.metadata, name: written.metadata?.name ?? name }
  return { ...written, metadata: { ...metadata, ...(namespace ? { namespace } : {}) } }
}

const isSameText = (a: Request['object'], b: Request['oldObject']) => textOf(a) === textOf(b)
function textOf(object: Request['object']): string {
  const { metadata, spec, apiVersion } = (object ?? {}) as Record<string, unknown>
  return JSON.stringify([apiVersion, spec, (metadata as { labels?: unknown } | undefined)?.labels])
}

function problemsOf(
  object: AnyObject,
  kind: OwnKind,
  context: AdmissionContext,
): readonly Problem[] {
  const accepted = context.accepted ?? resolveConfig(context.objects).accepted
  const blamed = (candidate: AnyObject) =>
    resolveConfig(replaced(context.objects, kind, candidate), accepted).problems.filter(
      (problem) =>
        problem.kind === kind &&
        problem.name === candidate.metadata.name &&
        problem.namespace === candidate.metadata.namespace,
    )
  const found = blamed(object)
  const missing = found.filter(isElsewhere)
  if (missing.length === 0) return found
  // `resolve` does not compare an object with missing references to the others. Check it without these
  // references too, so that its conflicts show now and not when the missing object is created.
  return [
    ...missing,
    ...blamed(withoutReferences(object, missing)).filter((problem) => !isElsewhere(problem)),
  ]
}

/**
 * Names and selectors of the object that match nothing, and raw texts of other objects that this write breaks. The next write
 * may correct each of them, and its advertisement may come after a pool.
 */
function warningsOn(object: AnyObject, kind: OwnKind, objects: ConfigObjects): string[] {
  const after = replaced(objects, kind, object)
  const isOwn = (problem: Problem) => problem.kind === kind && problem.name === object.metadata.name
  const remarks = remarksOn(after).filter(
    ({ severity, code }) => severity !== 'note' && code !== NOT_ANNOUNCED,
  )
  const ofTexts = remarks.filter((problem) => !isOwn(problem) && isOfRawText(problem))
  const before = new Set(ofTexts.length > 0 ? problemsOfReferences(objects).map(printProblem) : [])
  return [
    ...remarks.filter(isOwn).map(print),
    ...ofTexts.map(printProblem).filter((sentence) => !before.has(sentence)),
  ]
}

type ObjectPlace = Pick<AnyObject['metadata'], 'name' | 'namespace'>

/** Without `written`, the object is deleted. */
function lossesAfter(
  place: ObjectPlace,
  kind: OwnKind,
  { objects, accepted, world }: AdmissionContext,
  written?: AnyObject,
): string[] {
  const isPool = kind === 'IPAddressPool' || kind === 'AddressPool'
  if (!world || !isPool || place.namespace !== objects.namespace) return []
  const after = written ? replaced(objects, kind, written) : without(objects, kind, place)
  return warningsOnLosses(place.name, world, resolveConfig(after, accepted))
}

function without(objects: ConfigObjects, kind: OwnKind, place: ObjectPlace): ConfigObjects {
  const others = ((objects[kind] ?? []) as ObjectsByKind[OwnKind][]).filter(
    ({ metadata }) => metadata.name !== place.name || metadata.namespace !== place.namespace,
  )
  const rejected = (objects.rejected ?? []).filter(
    (problem) => problem.kind !== kind || problem.name !== place.name,
  )
  return { ...objects, rejected, [kind]: others }
}

function replaced(objects: ConfigObjects, kind: OwnKind, candidate: AnyObject): ConfigObjects {
  const rest = without(objects, kind, candidate.metadata)
  return { ...rest, [kind]: [...(rest[kind] ?? []), candidate] }
}

/** Objects outside Ferrule's namespace have no effect. Users may not create them, but may clean them up. */
function judgeOtherNamespace(
  { operation }: Request,
  namespace: string,
  warnings: string[],
): Judgement {
  const sentence = `resource must be created in ${namespace} namespace`
  if (operation === 'CREATE') return { ...denied([sentence]), ...asWarnings(warnings) }
  return { allowed: true, ...asWarnings([...warnings, `${sentence}; here it has no effect`]) }
}

function judgeDelete(
  request: Request,
  { BGPPeer: peers = [], namespace }: ConfigObjects,
): Judgement {
  if (request.namespace !== namespace) return { allowed: true }
  const users = peers
    .filter((peer) => isInNamespace(peer, namespace) && peer.spec.bfdProfile === request.name)
    .map((peer) => `"${peer.metadata.name}"`)
    .sort()
  if (users.length === 0) return { allowed: true }
  return denied([
    `failed to delete BFDProfile "${request.name}": it is used by BGPPeer ${listed(users)}`,
  ])
}

function deprecations(request: Request, kind: OwnKind, object: AnyObject): string[] {
  const { group, version } = request.requestKind ?? request.kind
  const versions = versionsOf(DESCRIPTORS[kind])
  // The CRD has the same text. The API server also warns with it, and drops the second of two equal warnings.
  const old = versions.find(({ apiVersion }) => apiVersion === `${group}/${version}`)?.deprecation
  const usesOld = object.kind === 'BGPPeer' && (object as ObjectsByKind['BGPPeer']).spec.disableMP
  return [
    ...(old ? [old] : []),
    ...(usesOld ? ['spec.disableMP is deprecated and has no effect; leave it out'] : []),
  ]
}

/** Problems that mean the text is no object of its kind: status 400. A broken rule gives status 403. */
const UNREAD: ReadonlySet<string> = new Set(['wrong-type', 'required', 'invalid-duration'])

function rejectUnread(problems: readonly Problem[]): Judgement {
  const sentences = problems.map(print)
  const isUnread = problems.some((problem) => UNREAD.has(problem.code))
  return isUnread ? invalid(listed(sentences)) : denied(sentences)
}

const print = ({ path, message }: Problem) => (path === '' ? message : `${path}: ${message}`)

const invalid = (message: string): Judgement => ({
  allowed: false,
  status: { code: 400, reason: 'BadRequest', message },
})

const denied = (sentences: readonly string[]): Judgement => ({
  allowed: false,
  status: { code: 403, reason: 'Forbidden', message: listed(sentences) },
})

/** Keeps the answer readable, and far below the size that the API server accepts. */
const SENTENCES_MAX = 20

function listed(sentences: readonly string[]): string {
  const more = sentences.length - SENTENCES_MAX
  const shown = sentences.slice(0, SENTENCES_MAX)
  return [...shown, ...(more > 0 ? [`and ${more} more`] : [])].join('; ')
}

/** The API server cuts longer warnings. */
const WARNING_MAX = 256

const asWarnings = (warnings: readonly string[]) => {
  const short = warnings.map((text) =>
    text.length <= WARNING_MAX ? text : `${text.slice(0, WARNING_MAX - 1)}…`,
  )
  return short.length > 0 ? { warnings: short.slice(0, SENTENCES_MAX) } : {}
}

/** The mistake is in the Secret that a peer names, not in the peer. */
const OF_A_SECRET: ReadonlySet<string> = new Set([
  'wrong-secret-type',
  'missing-secret-key',
  'invalid-password',
])

/** A user can solve these problems in another object, now or later, so they never deny a write. */
const isElsewhere = (problem: Problem): boolean =>
  problem.transient === true || OF_A_SECRET.has(problem.code)

/** The object without the references that cause these problems. */
function withoutReferences(object: AnyObject, problems: readonly Problem[]): AnyObject {
  const paths = new Set(problems.map((problem) => problem.path))
  switch (object.kind) {
    case 'BGPPeer':
      return withoutFields(object as BgpPeer, paths)
    case 'BGPAdvertisement': {
      const { spec, ...rest } = object as BgpAdvertisement
      return { ...rest, spec: withoutNames(spec, 'spec', paths) }
    }
    case 'AddressPool': {
      const { spec, ...rest } = object as AddressPool
      const bgpAdvertisements = spec.bgpAdvertisements.map((advertisement, index) =>
        withoutNames(advertisement, `spec.bgpAdvertisements[${index}]`, paths),
      )
      return { ...rest, spec: { ...spec, bgpAdvertisements } }
    }
    default:
      return object
  }
}

function withoutFields({ spec, ...rest }: BgpPeer, paths: ReadonlySet<string>): BgpPeer {
  const isLeft = ([field]: [string, unknown]) => !paths.has(`spec.${field}`)
  return {
    ...rest,
    spec: Object.fromEntries(Object.entries(spec).filter(isLeft)) as BgpPeer['spec'],
  }
}

function withoutNames<Ad extends { readonly communities: readonly string[] }>(
  ad: Ad,
  at: string,
  paths: ReadonlySet<string>,
): Ad {
  const isLeft = (_: string, index: number) => !paths.has(`${at}.communities[${index}]`)
  return { ...ad, communities: ad.communities.filter(isLeft) }
}
