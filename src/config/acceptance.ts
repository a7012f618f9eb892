// Pure. Decides which version of each object is served: the text as it is now, or the text that was accepted
// last. Objects go one after the other, and each must fit beside those before it. Objects in service go first,
// so a mistake in one object never takes another one out of service. A deleted object gives way to later writes.
import { isDeliberate, isPending } from '../api/annotations.ts'
import type { BgpPeer, ObjectsByKind } from '../api/kinds.ts'
import type { AdDraft } from './advertisements.ts'
import type { CommunityDraft } from './communities.ts'
import type { BfdProfile, BgpAd, Config, L2Ad, ResolvedFrrConfiguration } from './config.ts'
import { sameValue } from './incremental/same.ts'
import {
  type ConfigObjects,
  type GracePeriod,
  type HomeNamespaces,
  homeNamespaceOf,
  isInNamespace,
  OWN_KINDS,
  type OwnKind,
  refOfKind,
} from './objects.ts'
import type { PeerDraft } from './peers.ts'
import type { PoolDraft } from './pools.ts'
import {
  compareText,
  isOfRawText,
  NODE_VALUE_INVALID,
  NODE_VALUE_MISSING,
  type ObjectRef,
  type Problem,
  problemAt,
  type ResolvedDraft,
  refKey,
} from './problem.ts'

/** The values that objects become when their references are resolved. */
export interface Drafts {
  BFDProfile: BfdProfile
  Community: CommunityDraft
  IPAddressPool: PoolDraft
  AddressPool: PoolDraft
  BGPPeer: PeerDraft
  BGPAdvertisement: AdDraft<BgpAd>
  L2Advertisement: AdDraft<L2Ad>
  FRRConfiguration: ResolvedFrrConfiguration
}

export interface AcceptedObject<Kind extends OwnKind> {
  readonly object: ObjectsByKind[Kind]
  readonly draft: Drafts[Kind]
}

/** By kind and name. */
export type AcceptedObjects = {
  readonly [Kind in OwnKind]: Map<string, AcceptedObject<Kind>>
}

/** The version of each object that is in force. The caller keeps this for the next call of `resolveConfig`. */
export interface Accepted {
  readonly objects: AcceptedObjects
  readonly config: Config
}

export const noAcceptedObjects = (): AcceptedObjects =>
  Object.fromEntries(OWN_KINDS.map((kind) => [kind, new Map()])) as AcceptedObjects

/** Only a running component knows this, so `ferrule check` does not say it of files. */
export const IN_FORCE = 'the version accepted last stays in force'

const inForceAfter = (message: string): string =>
  message.endsWith('?') ? ' The version accepted last stays in force' : `; ${IN_FORCE}`

/** Says of each problem whether its object is in force all the same. */
export function withForce(
  problems: readonly Problem[],
  accepted: AcceptedObjects,
  namespaces: HomeNamespaces,
): Problem[] {
  return problems.map((problem) => {
    const { kind, name, path, message } = problem
    // A problem with the name is that of a second object, and the first one is in force.
    const isOwn =
      problem.namespace === homeNamespaceOf(kind, namespaces) && path !== 'metadata.name'
    const inForce = isOwn ? accepted[kind as OwnKind]?.get(name) : undefined
    // A problem with the value of a node has its effect in its own sentence.
    if (!inForce || [NODE_VALUE_MISSING, NODE_VALUE_INVALID].includes(problem.code)) return problem
    // A raw text gives way alone.
    if (isOfRawText(problem) || isPartly(inForce.draft))
      return { ...problem, isPartlyInForce: true }
    return { ...problem, message: message + inForceAfter(message), fault: message, isInForce: true }
  })
}

/** A FRRConfiguration may count on some nodes only, or lack a neighbor that waits for its Secret. */
const isPartly = (draft: Drafts[OwnKind]): boolean =>
  lacksNodes(draft) || ('isIncomplete' in draft && draft.isIncomplete)

const lacksNodes = (draft: Drafts[OwnKind]): boolean =>
  'exceptOn' in draft && draft.exceptOn.size > 0

/** How the objects of one kind are resolved, checked and served. */
export interface KindRules<Kind extends OwnKind> {
  /** `last`: the accepted draft of the same object, which stands in for references that have vanished. */
  resolve(object: ObjectsByKind[Kind], last?: Drafts[Kind]): ResolvedDraft<Drafts[Kind]>
  /** Conflicts with the objects served so far. */
  conflicts(draft: Drafts[Kind], ref: ObjectRef): readonly Problem[]
  serve(draft: Drafts[Kind]): void
  /**
   * The draft for the nodes on which nothing conflicts; undefined when there is none. Without this function a conflict
   * counts for all nodes.
   */
  withoutConflicts?(draft: Drafts[Kind], ref: ObjectRef): Drafts[Kind] | undefined
  /** Whether an object with the same text now means something that may break a rule it kept before. */
  hasNewMeaning?(draft: Drafts[Kind], last: Drafts[Kind]): boolean
}

/** One attempt to admit all objects. */
export interface Round {
  readonly objects: ConfigObjects
  readonly previous: AcceptedObjects
  /** By `refKey`: edits that this round ignores, and why. */
  readonly setAside: ReadonlyMap<string, readonly Problem[]>
  /** All objects were in service together, so they are not compared again. */
  readonly isSettled?: boolean
  /** Filled as objects are admitted. */
  readonly accepted: AcceptedObjects
}

/**
 * In the order of admission. With `newMeaning` and `wantsMore` the text is the same. An object that was left out on some nodes
 * wants more. It comes later, because it would take these nodes from an object that is in service there.
 */
const HISTORIES = ['unchanged', 'newMeaning', 'wantsMore', 'edited', 'new'] as const

/** An object in the order of admission. */
export interface Candidate {
  readonly ref: ObjectRef
  readonly history: (typeof HISTORIES)[number]
  /** Such an object comes after all others. */
  readonly late?: keyof GracePeriod | 'deletedOnPurpose'
  /** Empty when unknown; then the object counts as the youngest. */
  readonly created: string
  /** Problems of the current text, apart from conflicts with other objects. */
  readonly problems: readonly Problem[]
  /** The preferred one first. */
  readonly versions: readonly CandidateVersion[]
}

interface CandidateVersion {
  /** False for the version that was accepted last. */
  readonly isCurrent: boolean
  conflicts(): readonly Problem[]
  accept(): void
}

export function admissionCandidates<Kind extends OwnKind>(
  round: Round,
  kind: Kind,
  rules: KindRules<Kind>,
): Candidate[] {
  const { rejected = [], gracePeriod } = round.objects
  const namespace = homeNamespaceOf(kind, round.objects)
  const { current, duplicates } = byName(round.objects, kind)
  const previous = round.previous[kind] as Map<string, AcceptedObject<Kind>>
  // The schema rejected these texts, but the accepted version of the object may still be served.
  const unreadable = rejected
    .filter(
      (problem) =>
        problem.kind === kind && problem.namespace === namespace && previous.has(problem.name),
    )
    .map((problem) => problem.name)
  const candidates = [...new Set([...current.keys(), ...unreadable])].map((name): Candidate => {
    const ref = { kind, namespace, name }
    const last = previous.get(name)
    if (gracePeriod?.deleted.has(refKey(ref))) {
      // Without an age the kind decides, so a deleted advertisement never takes the place of a deleted pool or peer.
      return {
        ...candidateOf(round, rules, { ref, now: undefined, last }),
        late: isPending(current.get(name)?.metadata.annotations ?? {})
          ? 'deletedOnPurpose'
          : 'deleted',
        created: '',
      }
    }
    const now = current.get(name)
    const candidate = candidateOf(round, rules, { ref, now, last })
    // The replacement of a deleted object must not wait for it: advertisements may already name the new one.
    if (now && isInDeliberateChange(now, last)) return candidate
    const keepsText = candidate.history === 'unchanged' || candidate.history === 'newMeaning'
    const isServed = keepsText && last && !isPartly(last.draft)
    const waits = !isServed && gracePeriod?.rejectedBefore.has(refKey(ref))
    return waits ? { ...candidate, late: 'rejectedBefore' } : candidate
  })
  return [...candidates, ...duplicates.map(duplicateCandidate)]
}

/** True from the write that changes the annotation until that version is in force as a whole. */
function isInDeliberateChange(
  now: ObjectsByKind[OwnKind],
  last: AcceptedObject<OwnKind> | undefined,
): boolean {
  const { annotations } = now.metadata
  if (isDeliberate(annotations, last?.object.metadata.annotations)) return true
  return last !== undefined && isPartly(last.draft) && isDeliberate(annotations)
}

/** Names of the BGPPeers in service to whose sessions a FRRConfiguration may add a setting, such as a password. */
export function peersOpenTo(
  part: ObjectRef,
  { objects, previous }: Pick<Round, 'objects' | 'previous'>,
): ReadonlySet<string> {
  const { BGPPeer: peers = [], FRRConfiguration: parts = [], gracePeriod } = objects
  const now = parts.find(
    (object) => object.metadata.name === part.name && isInNamespace(object, part.namespace),
  )
  if (now && isInDeliberateChange(now, previous.FRRConfiguration.get(part.name))) {
    return new Set(previous.BGPPeer.keys())
  }
  const givesWay = (peer: BgpPeer) =>
    gracePeriod?.deleted.has(refKey(refOfKind(peer, 'BGPPeer'))) &&
    !gracePeriod.rejectedBefore.has(refKey(part))
  const open = peers.filter((peer) => isPending(peer.metadata.annotations) || givesWay(peer))
  return new Set(open.map(({ metadata }) => metadata.name))
}

interface ObjectHistory<Kind extends OwnKind> {
  readonly ref: ObjectRef
  readonly now: ObjectsByKind[Kind] | undefined
  /** Also of an object that was deleted a moment ago and created again. */
  readonly last: AcceptedObject<Kind> | undefined
}

function candidateOf<Kind extends OwnKind>(
  round: Round,
  rules: KindRules<Kind>,
  { ref, now, last }: ObjectHistory<Kind>,
): Candidate {
  const setAside = round.setAside.get(refKey(ref))
  const isUnchanged = now !== undefined && last !== undefined && hasSameText(now, last.object)
  const resolved =
    now && !setAside ? rules.resolve(now, isUnchanged ? last.draft : undefined) : undefined
  const versions: (AcceptedObject<Kind> & { readonly isCurrent: boolean })[] = []
  if (now && resolved?.value !== undefined) {
    versions.push({ isCurrent: true, object: now, draft: resolved.value })
  }
  if (last && !(isUnchanged && versions.length > 0)) {
    // Resolved again, because the nodes and labels that it selects may have changed.
    const draft = rules.resolve(last.object, last.draft).value
    if (draft !== undefined) versions.push({ isCurrent: false, object: last.object, draft })
  }
  if (resolved?.isIncomplete) versions.reverse()
  const accepted = round.accepted[ref.kind as Kind] as Map<string, AcceptedObject<Kind>>
  return {
    ref,
    history: historyOf(),
    created: (now ?? last?.object)?.metadata.creationTimestamp ?? '',
    problems: setAside ?? resolved?.problems ?? [],
    versions: [...versions.map(versionOf), ...versions.slice(0, 1).flatMap(versionOnSomeNodes)],
  }

  function historyOf(): Candidate['history'] {
    if (!last) return 'new'
    if (!isUnchanged && versions.some(({ isCurrent }) => isCurrent)) return 'edited'
    if (lacksNodes(last.draft)) return 'wantsMore'
    const hasNewMeaning = versions.some(({ draft }) => rules.hasNewMeaning?.(draft, last.draft))
    return hasNewMeaning ? 'newMeaning' : 'unchanged'
  }

  function versionOf({ isCurrent, object, draft }: (typeof versions)[number]): CandidateVersion {
    return {
      isCurrent,
      conflicts: () => (round.isSettled ? [] : rules.conflicts(draft, ref)),
      accept: () => accept({ object, draft }),
    }
  }

  function versionOnSomeNodes({ object, draft }: AcceptedObject<Kind>): CandidateVersion[] {
    const left = () => rules.withoutConflicts?.(draft, ref)
    if (!rules.withoutConflicts) return []
    return [
      {
        isCurrent: false,
        conflicts: () => (left() ? [] : rules.conflicts(draft, ref)),
        accept: () => accept({ object, draft: left()! }),
      },
    ]
  }

  function accept(object: AcceptedObject<Kind>): void {
    rules.serve(object.draft)
    accepted.set(ref.name, object)
  }
}

/** By `refKey`: the versions that may replace an object in force, the preferred one first. */
export type Replacements = ReadonlyMap<string, readonly AcceptedObject<OwnKind>[]>

/** The objects of `round.previous` stay as they are. A replacement comes after all of them, and must fit beside them. */
export const readmissionCandidates =
  (replacements: Replacements): typeof admissionCandidates =>
  <Kind extends OwnKind>(round: Round, kind: Kind, rules: KindRules<Kind>) => {
    type Objects = Map<string, AcceptedObject<Kind>>
    const accepted = round.accepted[kind] as Objects
    return [...(round.previous[kind] as Objects)].map(([name, inForce]): Candidate => {
      const ref = { kind, namespace: homeNamespaceOf(kind, round.objects), name }
      const others = replacements.get(refKey(ref)) as AcceptedObject<Kind>[] | undefined
      const versions = (others ?? [inForce]).map((version) => ({
        isCurrent: false,
        conflicts: () => (others ? rules.conflicts(version.draft, ref) : []),
        accept() {
          rules.serve(version.draft)
          accepted.set(name, version)
        },
      }))
      const created = inForce.object.metadata.creationTimestamp ?? ''
      return { ref, history: others ? 'edited' : 'unchanged', created, problems: [], versions }
    })
  }

export function hasSameText(now: ObjectsByKind[OwnKind], before: ObjectsByKind[OwnKind]): boolean {
  return (
    now === before ||
    (sameValue(now.spec, before.spec) && sameValue(now.metadata.labels, before.metadata.labels))
  )
}

/** The API server knows each name once, but the files of a folder may define a name several times. */
function byName<Kind extends OwnKind>(objects: ConfigObjects, kind: Kind) {
  const list = (objects[kind] ?? []) as readonly ObjectsByKind[Kind][]
  const current = new Map<string, ObjectsByKind[Kind]>()
  const duplicates: ObjectRef[] = []
  for (const object of list.filter((object) =>
    isInNamespace(object, homeNamespaceOf(kind, objects)),
  )) {
    const { name } = object.metadata
    const other = current.get(name)
    if (other) duplicates.push(refOfKind(object, kind))
    if (!other || sortText(object) < sortText(other)) current.set(name, object)
  }
  return { current, duplicates }
}

/** Chooses between two objects of one name in the same way, whatever their order. */
function sortText(object: ObjectsByKind[OwnKind]): string {
  const created = object.metadata.creationTimestamp ?? '~'
  const print = (_key: string, value: unknown) => (typeof value === 'bigint' ? `${value}` : value)
  return created + JSON.stringify(object.spec, print)
}

function duplicateCandidate(ref: ObjectRef): Candidate {
  const message = `a ${ref.kind} named "${ref.name}" already exists; give this one another name`
  const problem = problemAt(ref, 'metadata.name', 'duplicate', message)
  return { ref, history: 'new', created: '', problems: [problem], versions: [] }
}

export interface Admission {
  readonly problems: readonly Problem[]
  /** By `refKey`: objects that an edit took out of service, with all their problems. */
  readonly displaced: ReadonlyMap<string, readonly Problem[]>
}

export function admitInOrder(candidates: readonly Candidate[]): Admission {
  const problems: Problem[] = []
  const displaced = new Map<string, readonly Problem[]>()
  for (const candidate of [...candidates].sort(bySeniority)) {
    const { isAccepted, conflicts } = admit(candidate)
    const all = [...candidate.problems, ...conflicts]
    problems.push(...all)
    const hasChanged = candidate.history !== 'unchanged' && candidate.history !== 'new'
    if (!isAccepted && hasChanged) displaced.set(refKey(candidate.ref), all)
  }
  return { problems, displaced }
}

/** Accepts the first version without conflicts. Reports conflicts of the current text only. */
function admit({ versions }: Candidate): { isAccepted: boolean; conflicts: readonly Problem[] } {
  let currentConflicts: readonly Problem[] = []
  for (const version of versions) {
    const conflicts = version.conflicts()
    if (version.isCurrent) currentConflicts = conflicts
    if (conflicts.length > 0) continue
    version.accept()
    return { isAccepted: true, conflicts: currentConflicts }
  }
  return { isAccepted: false, conflicts: currentConflicts }
}

const TURNS = [undefined, 'deleted', 'rejectedBefore', 'deletedOnPurpose']

function bySeniority(a: Candidate, b: Candidate): number {
  return (
    TURNS.indexOf(a.late) - TURNS.indexOf(b.late) ||
    HISTORIES.indexOf(a.history) - HISTORIES.indexOf(b.history) ||
    compareText(a.created || '~', b.created || '~') ||
    OWN_KINDS.indexOf(a.ref.kind as OwnKind) - OWN_KINDS.indexOf(b.ref.kind as OwnKind) ||
    compareText(a.ref.name, b.ref.name)
  )
}
