// Pure. Keeps a new speaker unready while it lacks something that the last speaker on its node served, or may have served.
// Kubernetes then replaces no further speaker, so only this node has the loss. The speaker serves everything else.
import { ALLOW_ROLLOUT_LABEL } from '../api/annotations.ts'
import type { RawObject } from '../api/kinds.ts'
import type { Accepted } from '../config/acceptance.ts'
import { sameValue } from '../config/incremental/same.ts'
import { lostObjects } from '../config/lost-objects.ts'
import { OWN_KINDS } from '../config/objects.ts'
import { refOf } from '../config/parse.ts'
import { type Problem, printProblem, problemAt, refKey, STOPS_ROLLOUT } from '../config/problem.ts'
import { labelsOfNode, type World } from '../config/world.ts'
import { placeKey } from '../frr/sessions/sessions.ts'
import type { AcceptedFile } from './accepted-file.ts'
import {
  carriesRoutes,
  lostBySettings,
  missingSoFar,
  type NodeService,
  recordedInterfaces,
  rejectionKey,
  type ServedRecord,
} from './served-record.ts'

export interface ServedNow {
  readonly world: World
  /** The versions of the objects that FRR took. */
  readonly served: Accepted
  /** Of this node, with FRR's rejections. */
  readonly problems: readonly Problem[]
  /** The `refKey` of each object whose deletion is held back. */
  readonly deleted: ReadonlySet<string>
  readonly service: NodeService
  /** The time of a monotonic clock in milliseconds. */
  readonly now: number
}

/** A session may be down for so long without a fault: after the start of a Pod, and before its end. */
const PATIENCE_MS = 30_000

export class RolloutGate {
  readonly #file: AcceptedFile
  /** An object leaves this list for good, so a later mistake in it stops nothing. */
  #awaited: readonly RawObject[]
  #causes: readonly Problem[] = []
  /** These become causes when the patience is over. */
  #missing: readonly Problem[] = []
  #isPassed = false
  #startedAt: number | undefined
  /** By `placeKey`: the sessions of the record, each with the time since which it is down. */
  #sessions: ReadonlyMap<string, number | undefined>

  constructor(file: AcceptedFile) {
    this.#file = file
    this.#awaited = file.objects ?? []
    this.#sessions = new Map(file.served?.sessions.map((place) => [place, undefined]))
  }

  /** Until then the file must stay as it is: the next speaker has to stop, too, and the last one needs it after a rollback. */
  get isPassed(): boolean {
    return this.#isPassed
  }

  /** The result of `follow` or `record` may change although no object does. */
  get isWaiting(): boolean {
    return this.#missing.length > 0 || this.#sessions.values().some((since) => since !== undefined)
  }

  /** Why the speaker is not ready. */
  get reason(): string | undefined {
    const [first, ...more] = this.#causes
    if (!first) return this.#missing[0] && `waiting for ${printProblem(this.#missing[0])}`
    const others = more.length > 0 ? ` (and ${more.length} more)` : ''
    return `${printProblem(first)}${others}; ${this.#sentence()}`
  }

  /** One for each object that stops the rollout. The error of an object is a problem of its own. */
  problems(): Problem[] {
    return this.#causes.map((cause) => {
      const loss = cause.code === STOPS_ROLLOUT ? `${cause.message}; ` : ''
      return problemAt(cause, '', STOPS_ROLLOUT, loss + this.#sentence())
    })
  }

  follow(state: ServedNow): void {
    if (this.#isPassed) return
    const { world, service, now } = state
    const { served: former, settings, objects = [], rolloutId } = this.#file
    this.#startedAt ??= now
    this.#missing = []
    this.#causes = []
    if (labelsOfNode(world.nodes, service.node)[ALLOW_ROLLOUT_LABEL] === rolloutId) {
      this.#isPassed = true
      return
    }
    const isRollout = this.#isRollout(service)
    const causes = this.#followObjects(state, isRollout)
    // A world has no `acceptedBefore` when the file is of another cluster.
    if (former && world.acceptedBefore && isRollout) {
      const comparison = { world, former, settings, service }
      this.#missing = missingSoFar(comparison)
      causes.push(...lostBySettings(comparison, objects))
      if (now - this.#startedAt >= PATIENCE_MS) causes.push(...this.#missing)
    }
    this.#causes = [...Map.groupBy(causes, refKey).values()].map(([first]) => first!)
    this.#isPassed = this.#awaited.length + causes.length + this.#missing.length === 0
  }

  /** For the next speaker on this node. */
  record({ service, now }: Pick<ServedNow, 'service' | 'now'>): ServedRecord {
    const sessions = new Map<string, number | undefined>()
    for (const session of service.sessions) {
      const place = placeKey(session)
      const downSince = this.#sessions.get(place) ?? now
      if (carriesRoutes(session)) sessions.set(place, undefined)
      else if (this.#sessions.has(place) && now - downSince < PATIENCE_MS) {
        sessions.set(place, downSince)
      }
    }
    this.#sessions = sessions
    return {
      settings: this.#file.settings,
      frrVersion: service.frrVersion,
      sessions: [...sessions.keys()],
      rejected: service.rejected.map(rejectionKey),
      interfaces: recordedInterfaces(service),
    }
  }

  /** False if only a container or a node has restarted, so that no rollout spreads a loss. */
  #isRollout({ frrVersion }: NodeService): boolean {
    const { isOfThisVersion, served, settings } = this.#file
    if (!isOfThisVersion) return true
    if (!served) return false
    // The revision of a Pod covers its images.
    const hasOtherFrr =
      settings.podRevision === '' && (served.frrVersion ?? frrVersion) !== frrVersion
    return hasOtherFrr || !sameValue(served.settings, settings)
  }

  #followObjects(state: ServedNow, isRollout: boolean): Problem[] {
    const { world, served, deleted } = state
    const problems = state.problems.filter(({ code }) => code !== STOPS_ROLLOUT)
    if (this.#file.unreadable) return problems.filter(isLeftOut).slice(0, 1)
    const { accepted, acceptedBefore } = world
    const existing = this.#awaited.filter((stored) => !deleted.has(refKey(refOf(stored))))
    const lost = acceptedBefore
      ? lostObjects(existing, { isRollout, acceptedBefore, accepted, served, problems })
      : []
    this.#awaited = lost.map(({ stored }) => stored)
    return lost.flatMap(({ problem }) => problem ?? [])
  }

  #sentence(): string {
    const { unreadable, rolloutId } = this.#file
    const why = unreadable
      ? `${unreadable} cannot be read, and the last speaker on this node may have served this object`
      : 'the last speaker on this node served this object'
    const accept = `kubectl label nodes --all --overwrite ${ALLOW_ROLLOUT_LABEL}=${rolloutId}`
    return `${why}, so this one stays unready and stops the rollout; correct or delete the object, or roll back, or accept the loss with "${accept}"`
  }
}

const isLeftOut = ({ kind, isInForce }: Problem): boolean =>
  !isInForce && OWN_KINDS.some((ownKind) => ownKind === kind)
