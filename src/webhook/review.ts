// Pure. Answers the API server's admission requests: would this write cause a problem beside the objects that
// exist? `config/resolve.ts` decides, so webhook, speaker, controller and `ferrule check` always agree.
import * as z from 'zod'
import { confirmsLoss, isDeliberate, isPending } from '../api/annotations.ts'
import type { Labels } from '../api/fields/selector.ts'
import { parseApiVersion, versionsOf } from '../api/kind-descriptor.ts'
import {
  DESCRIPTORS,
  type FrrConfiguration,
  type ObjectsByKind,
  type RawObject,
} from '../api/kinds.ts'
import { joinClauses } from '../config/nearest.ts'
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
import type { World } from '../config/world.ts'
import { type BadRequest, parseBody } from './bad-request.ts'
import {
  adviceOnOverlap,
  misspeltChange,
  pendingIn,
  printWaiting,
  TO_CHANGE_SEVERAL,
  TO_DELETE_USED,
} from './deliberate-changes.ts'
import {
  isWrongAlone,
  type OwnObject,
  ownObjectsOf,
  problemsOfWrite,
  withObject,
  withoutLeaving,
  withoutObject,
} from './write-problems.ts'

/** The objects that exist before the write. */
export interface AdmissionContext {
  readonly objects: ConfigObjects
  /** The result of the last `resolve`. Without it, `objects` are resolved first. */
  readonly accepted?: Accepted | undefined
  /** For the Services that a write would take down. */
  readonly world?: World | undefined
  /** True in a new installation: strangers learn no names of stored objects. */
  readonly hidesNames?: boolean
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

/** Takes a body that `reviewWrite` has answered. */
export function uidOfObjectIn(body: unknown): string | undefined {
  const { object, oldObject } = Review.parse(body).request
  return metadataOf(oldObject ?? object).uid
}

const rawConfigOf = (object: Request['object']): unknown =>
  (object as { spec?: { raw?: { rawConfig?: unknown } } } | null)?.spec?.raw?.rawConfig

/** A write that breaks no rule. */
export interface ValidWrite {
  readonly before: ConfigObjects
  readonly after: ConfigObjects
  /** It creates or edits a pool, and has no confirmation. A deletion is a decision by itself. */
  readonly mustKeepAddresses: boolean
  /**
   * The API server has no client certificate, so any Pod can send a review. Only a sender that can read the stored object
   * knows its UID. All others learn no names of Services.
   */
  readonly knowsStoredObject: boolean
}

/** Takes a review that `reviewWrite` has allowed. Undefined if the write cannot take a Service down. */
export function validWriteIn(body: unknown, objects: ConfigObjects): ValidWrite | undefined {
  const { request } = Review.parse(body)
  const { kind } = request.kind
  const { operation, subResource, namespace, object, oldObject } = request
  if (!isOwnKind(kind) || kind === 'FRRConfiguration' || subResource) return undefined
  if (namespace !== objects.namespace || operation === 'CONNECT') return undefined
  const { uid } = metadataOf(oldObject)
  const knowsStoredObject =
    uid !== undefined && ownObjectsOf(objects).some(({ metadata }) => metadata.uid === uid)
  if (operation === 'DELETE') {
    const after = withoutObject(objects, kind, request)
    return { before: objects, after, mustKeepAddresses: false, knowsStoredObject }
  }
  if (isSameText(object, oldObject)) return undefined
  const withVersion = (version: Request['object']) => {
    if (version?.kind !== kind) return undefined
    const parsed = parseWrite(named({ ...request, object: version }), oldObject, namespace)
    return 'object' in parsed ? withObject(objects, parsed.object as OwnObject) : undefined
  }
  const after = withVersion(object)
  // In a burst of edits, the watch may not have brought the stored version yet.
  const before = withVersion(oldObject) ?? objects
  const isPool = kind === 'IPAddressPool' || kind === 'AddressPool'
  const mustKeepAddresses = isPool && !confirmsLoss(annotationsOf(object), annotationsOf(oldObject))
  return after && { before, after, mustKeepAddresses, knowsStoredObject }
}

export function withRejection(review: AdmissionReview, sentence: string): AdmissionReview {
  return { ...review, response: { ...review.response, ...denied([sentence]) } }
}

/** These come first, because a long list is cut. */
export function withWarnings(review: AdmissionReview, first: readonly string[]): AdmissionReview {
  const { warnings = [] } = review.response
  return { ...review, response: { ...review.response, ...asWarnings([...first, ...warnings]) } }
}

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
      return kind === 'BFDProfile' ? judgeDelete(request, context.objects) : { allowed: true }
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
  const object = parsed.object as OwnObject
  const warnings = [...deprecations(request, kind, object), ...(parsed.warnings ?? []).map(print)]
  if (!isInNamespace(object, namespace)) return judgeOtherNamespace(request, namespace, warnings)
  const { objects, accepted = resolveConfig(objects).accepted } = context
  const stored = { objects, accepted }
  const found = problemsOfWrite(object, stored)
  const errors = found.errors.map(print)
  if (errors.length > 0) {
    if (isWrongAlone(object, stored)) return { ...denied(errors), ...asWarnings(warnings) }
    const [now, before] = [annotationsOf(request.object), annotationsOf(request.oldObject)]
    const lasting = isDeliberate(now, before)
      ? []
      : problemsOfWrite(object, withoutLeaving(stored)).errors
    if (lasting.length > 0) {
      const advice = [...warnings, ...misspeltChange(now), ...adviceOnOverlap(lasting)]
      return { ...denied(lasting.map(print), TO_CHANGE_SEVERAL), ...asWarnings(advice) }
    }
    warnings.push(printWaiting(object, found.inForce), ...pendingIn(objects), ...errors)
  }
  const remarks = warningsOn(object, kind, objects)
  return {
    allowed: true,
    ...asWarnings([...warnings, ...found.elsewhere.map(print), ...remarks]),
  }
}

/** The API server always sends a name with the object; a request written by hand may lack it. */
function named({ object, name, namespace }: Request): RawObject {
  const written = object as unknown as RawObject & { metadata?: Partial<RawObject['metadata']> }
  // A server-side apply with an empty map of annotations or labels arrives with null.
  const fields = Object.entries(written.metadata ?? {}).filter(([, value]) => value !== null)
  const metadata = { ...Object.fromEntries(fields), name: written.metadata?.name ?? name }
  return { ...written, metadata: { ...metadata, ...(namespace ? { namespace } : {}) } }
}

const WithMetadata = z.object({
  metadata: z.object({
    uid: z.string().optional(),
    annotations: z.record(z.string(), z.string()).nullish(),
  }),
})
const metadataOf = (object: Request['object']) =>
  WithMetadata.safeParse(object).data?.metadata ?? {}
const annotationsOf = (object: Request['object']): Labels => metadataOf(object).annotations ?? {}

const isSameText = (a: Request['object'], b: Request['oldObject']) => textOf(a) === textOf(b)
function textOf(object: Request['object']): string {
  const { metadata, spec, apiVersion } = (object ?? {}) as Record<string, unknown>
  return JSON.stringify([apiVersion, spec, (metadata as { labels?: unknown } | undefined)?.labels])
}

/**
 * Names and selectors of the object that match nothing, and raw texts of other objects that this write breaks. The next write
 * may correct each of them, and its advertisement may come after a pool.
 */
function warningsOn(object: OwnObject, kind: OwnKind, objects: ConfigObjects): string[] {
  const after = withObject(objects, object)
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
  const users = peers.filter(
    (peer) => isInNamespace(peer, namespace) && peer.spec.bfdProfile === request.name,
  )
  if (users.length === 0) return { allowed: true }
  const names = users.map((peer) => `"${peer.metadata.name}"`).sort()
  const use = `BFDProfile "${request.name}": it is used by BGPPeer ${listed(names)}`
  if (!isPending(annotationsOf(request.oldObject))) {
    return denied([`failed to delete ${use}`], TO_DELETE_USED)
  }
  return { allowed: true, ...asWarnings([`peers keep the last values of ${use}`]) }
}

function deprecations(request: Request, kind: OwnKind, object: OwnObject): string[] {
  const { group, version } = request.requestKind ?? request.kind
  const versions = versionsOf(DESCRIPTORS[kind])
  // The CRD has the same text for older versions. The API server also warns with it, and drops the second of two equal warnings.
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

/** The `remedy` stays when the list is shortened. */
const denied = (sentences: readonly string[], ...remedy: string[]): Judgement => ({
  allowed: false,
  status: { code: 403, reason: 'Forbidden', message: joinClauses([listed(sentences), ...remedy]) },
})

/** Keeps the answer readable, and far below the size that the API server accepts. */
const SENTENCES_MAX = 20

function listed(sentences: readonly string[]): string {
  const more = sentences.length - SENTENCES_MAX
  const shown = sentences.slice(0, SENTENCES_MAX)
  return joinClauses([...shown, ...(more > 0 ? [`and ${more} more`] : [])])
}

/** The API server cuts longer warnings. */
const WARNING_MAX = 256

const asWarnings = (warnings: readonly string[]) => {
  const short = warnings.map((text) =>
    text.length <= WARNING_MAX ? text : `${text.slice(0, WARNING_MAX - 1)}…`,
  )
  return short.length > 0 ? { warnings: short.slice(0, SENTENCES_MAX) } : {}
}
