// Pure. The lines that FRR rejects at present, and what the speaker sets aside for each: a version of an object, a route, or a
// single line. Without this, one bad object would keep FRR from taking the configuration of all others.
import type { Accepted } from '../../config/acceptance.ts'
import {
  draftIn,
  type RejectedVersion,
  resolveWithRejections,
} from '../../config/frr-rejections.ts'
import { memoize } from '../../config/incremental/memoize.ts'
import { sameValue } from '../../config/incremental/same.ts'
import { type Problem, refKey } from '../../config/problem.ts'
import type { ConfigTree } from '../../frr/syntax/tree.ts'
import type { SpeakerWorld } from '../../reconciler/speaker/announce.ts'
import type { BgpPlan } from '../../reconciler/speaker/plan-bgp.ts'
import type { TracedConf } from '../../render/origins.ts'
import { type BlameContext, originOf, rawTextsOf, versionsBehind } from './blame.ts'
import { textOfKept, withoutLine, withRunningSetting } from './conf-edits.ts'
import {
  type BlamedVersion,
  type FrrRejection,
  problemOfFrr,
  problemOfRoute,
  problemOfVersion,
} from './rejection-problems.ts'

export interface RejectedAttempt {
  readonly rejection: FrrRejection
  readonly world: SpeakerWorld
  /** The objects that FRR rejected, with their plan and their text before any edit. */
  readonly sent: Accepted
  readonly plan: BgpPlan
  readonly conf: TracedConf
  /** The configuration that FRR runs now. */
  readonly running: ConfigTree
  /** The text of `bgpextras` in frr.conf. */
  readonly storedExtras: string
}

interface SetAsideVersion extends BlamedVersion {
  /** The version of the world at that time. An edit deserves another try. */
  readonly inForce: unknown
}

/** A change of the text of frr.conf, where no other version of an object can help. */
interface LineEdit {
  readonly rejection: FrrRejection
  /** The object that the line comes from. Absent: a line of Ferrule's own. */
  readonly version?: SetAsideVersion
  edit(text: string): string
}

export class Rejections {
  #taken: Accepted | undefined
  #versions: readonly SetAsideVersion[] = []
  /** The result stays the same object, because decisions about Services are remembered by it. */
  readonly #resolve = memoize(resolveOnNode)
  #served: Accepted | undefined
  /** Of the last plan. */
  #wanted: { readonly routers: unknown; readonly raw: unknown } | undefined
  /** By prefix. */
  readonly #routes = new Map<string, Problem>()
  #edits: readonly LineEdit[] = []
  /** FRR rejects this line whatever the speaker sets aside. */
  #unavoidable: FrrRejection | undefined

  /** The objects that FRR took last. */
  get taken(): Accepted | undefined {
    return this.#taken
  }

  /** The routes that FRR rejects. */
  get prefixes(): ReadonlySet<string> {
    return new Set(this.#routes.keys())
  }

  get edits(): readonly LineEdit['edit'][] {
    return this.#edits.map(({ edit }) => edit)
  }

  /** Forgets the rejections of objects that were edited since, and of routes that `wanted` lacks. */
  forgetOutdated({ accepted }: SpeakerWorld, wanted: BgpPlan): void {
    this.#forgetObstructed(wanted.frr)
    const isEdited = ({ ref, inForce }: SetAsideVersion) =>
      !sameValue(draftIn(accepted, ref), inForce)
    this.#edits = this.#edits.filter(({ version }) => !version || !isEdited(version))
    const edited = this.#versions.filter(isEdited)
    // One of the suspects has the line, so all of them get another try.
    const isSuspectEdited = edited.some(({ isSuspect }) => isSuspect)
    if (edited.length > 0) {
      this.#versions = this.#versions.filter(
        (version) => !edited.includes(version) && !(version.isSuspect && isSuspectEdited),
      )
    }
    for (const prefix of this.#routes.keys()) {
      if (servicesWith(prefix, wanted).length === 0) this.#routes.delete(prefix)
    }
  }

  /** A raw text and the lines before it may stand in each other's way. So when one changes, the other gets another try. */
  #forgetObstructed({ routers, extras, texts }: BgpPlan['frr']): void {
    const before = this.#wanted
    this.#wanted = {
      routers: routers.map(({ networks, ...router }) => router),
      raw: [extras, texts],
    }
    if (!before || this.#versions.length + this.#edits.length === 0) return
    if (!sameValue(before.raw, this.#wanted.raw)) this.clear()
    else if (!sameValue(before.routers, this.#wanted.routers)) {
      this.#versions = this.#versions.filter(({ line }) => line === undefined)
    }
  }

  /** The objects to send. Those of the world while FRR rejects none of them. */
  served({ accepted, nodes, node, namespace, frrk8sNamespace }: SpeakerWorld): Accepted {
    this.#served =
      this.#versions.length === 0
        ? accepted
        : this.#resolve(this.#versions, accepted, nodes, node, namespace, frrk8sNamespace)
    return this.#served
  }

  /** FRR runs these objects now. */
  accept(served: Accepted): void {
    this.#taken = served
    this.#unavoidable = undefined
  }

  /** Sets aside the origin of the rejected line for the next attempt. False when nothing more can be set aside. */
  setAside(attempt: RejectedAttempt): boolean {
    const { world, sent, rejection, plan } = attempt
    const context = { namespaces: world, sent, taken: this.#takenIn(world) }
    if (this.#setAsideOrigin(attempt, context)) return true
    // The last resort: Ferrule knows only a part of FRR's language, so a raw text may have effects that it cannot trace.
    const isKnown = this.#unavoidable && isSameLine(this.#unavoidable, rejection)
    if (!isKnown && this.#addVersions(rawTextsOf(plan.frr, context), attempt, true)) return true
    this.#versions = this.#versions.filter(({ isSuspect }) => !isSuspect)
    this.#unavoidable = rejection
    return false
  }

  /** Allows another try of everything. */
  clear(): void {
    this.#versions = []
    this.#routes.clear()
    this.#edits = []
    this.#unavoidable = undefined
  }

  problems(): Problem[] {
    return [
      ...this.#versions.map((version) => problemOfVersion(version, this.#served)),
      ...this.#routes.values(),
      ...this.#edits.map(({ rejection, version }) =>
        version ? problemOfVersion(version, version.sent) : problemOfFrr(rejection),
      ),
      ...(this.#unavoidable ? [problemOfFrr(this.#unavoidable)] : []),
    ]
  }

  /** Until FRR takes something from this process, the versions of the last process count. */
  #takenIn(world: SpeakerWorld): Accepted | undefined {
    this.#taken ??= world.acceptedBefore?.()
    return this.#taken
  }

  #setAsideOrigin(attempt: RejectedAttempt, context: BlameContext): boolean {
    const { rejection, running, world, plan, conf } = attempt
    const origin = originOf(rejection, conf)
    if (origin === 'template') {
      return this.#addEdit({ rejection, edit: (text) => withoutLine(text, rejection) })
    }
    if (origin === 'absent') {
      const kept = textOfKept(running, rejection)
      return kept !== undefined && this.#addEdit({ rejection, edit: (text) => text + kept })
    }
    const blamed = versionsBehind(origin, context).map((it) => ({ ...it, line: origin.line }))
    if (this.#keepRunningSession(blamed, attempt, context)) return true
    if (this.#addVersions(blamed, attempt, false)) return true
    const [prefix = ''] = origin.names
    if (origin.kind !== 'route' || this.#routes.has(prefix)) return false
    const services = servicesWith(prefix, plan)
    this.#routes.set(prefix, problemOfRoute(services, world.namespace, rejection))
    return true
  }

  /**
   * A restart of the speaker must not end a session. The last speaker may have been unable to store the versions that FRR took,
   * or have stored the one that FRR now rejects. Then only FRR knows the setting that it runs.
   */
  #keepRunningSession(
    [peer, ...others]: readonly RejectedVersion[],
    attempt: RejectedAttempt,
    { sent, taken }: BlameContext,
  ): boolean {
    if (peer?.ref.kind !== 'BGPPeer' || others.length > 0) return false
    const before = draftIn(taken, peer.ref)
    if (before && !sameValue(before, draftIn(sent, peer.ref))) return false
    const { running, rejection } = attempt
    const edit = withRunningSetting(running, rejection)
    const version = setAsideVersion(peer, attempt, false)
    return edit !== undefined && this.#addEdit({ rejection, version, edit })
  }

  #addVersions(
    blamed: readonly RejectedVersion[],
    attempt: RejectedAttempt,
    isSuspect: boolean,
  ): boolean {
    const fresh = blamed
      .filter((version) => !this.#versions.some((known) => isSameVersion(known, version)))
      .map((version) => ({ ...setAsideVersion(version, attempt, isSuspect), taken: this.#taken }))
    if (fresh.length > 0) this.#versions = [...this.#versions, ...fresh]
    return fresh.length > 0
  }

  #addEdit(edit: LineEdit): boolean {
    if (this.#edits.some(({ rejection }) => isSameLine(rejection, edit.rejection))) return false
    this.#edits = [...this.#edits, edit]
    return true
  }
}

const resolveOnNode = (
  versions: readonly RejectedVersion[],
  accepted: Accepted,
  nodes: SpeakerWorld['nodes'],
  node: string,
  namespace: string,
  frrk8sNamespace: string | undefined,
): Accepted =>
  resolveWithRejections({ accepted, nodes, node, namespace, frrk8sNamespace }, versions)

const setAsideVersion = (
  version: RejectedVersion,
  { world, rejection, storedExtras }: RejectedAttempt,
  isSuspect: boolean,
): SetAsideVersion => ({
  ...version,
  rejection,
  isSuspect,
  storedExtras,
  inForce: draftIn(world.accepted, version.ref),
})

const servicesWith = (prefix: string, { services }: BgpPlan) =>
  services.filter(
    ({ bgp }) => bgp.announce && bgp.routes.some((route) => route.prefix.text === prefix),
  )

const isSameVersion = (a: RejectedVersion, b: RejectedVersion): boolean =>
  refKey(a.ref) === refKey(b.ref) && sameValue(draftIn(a.sent, a.ref), draftIn(b.sent, b.ref))

const isSameLine = (a: FrrRejection, b: FrrRejection): boolean =>
  a.line === b.line && sameValue(a.context, b.context)
