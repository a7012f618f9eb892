// Pure. Keeps a new speaker unready while it lacks an object that the last speaker on its node served, or may have served.
// Kubernetes then replaces no further speaker, so only this node loses the object. The speaker serves everything else.
import type { RawObject } from '../api/kinds.ts'
import type { Accepted } from '../config/acceptance.ts'
import { lostObjects } from '../config/lost-objects.ts'
import { OWN_KINDS } from '../config/objects.ts'
import { refOf } from '../config/parse.ts'
import { type Problem, printProblem, problemAt, refKey, STOPS_ROLLOUT } from '../config/problem.ts'
import type { World } from '../config/world.ts'
import type { AcceptedFile } from './accepted-file.ts'

export interface ServedNow {
  readonly world: World
  /** The versions of the objects that FRR took. */
  readonly served: Accepted
  /** Of this node, with FRR's rejections. */
  readonly problems: readonly Problem[]
  /** The `refKey` of each object whose deletion is held back. */
  readonly deleted: ReadonlySet<string>
}

export class RolloutGate {
  readonly #file: AcceptedFile
  /** An object leaves this list for good, so a later mistake in it stops nothing. */
  #awaited: readonly RawObject[]
  #causes: readonly Problem[] = []
  #isPassed = false

  constructor(file: AcceptedFile) {
    this.#file = file
    this.#awaited = file.objects ?? []
  }

  /** Until then the file must stay as it is: the next speaker has to stop, too, and the last one needs it after a rollback. */
  get isPassed(): boolean {
    return this.#isPassed
  }

  /** Why the speaker is not ready. */
  get reason(): string | undefined {
    const [first, ...more] = this.#causes
    if (!first) return undefined
    const others = more.length > 0 ? ` (and ${more.length} more)` : ''
    return `${printProblem(first)}${others}; ${this.#sentence()}`
  }

  /** One for each object that stops the rollout. Its cause is a problem of its own. */
  problems(): Problem[] {
    return this.#causes.map((cause) => problemAt(cause, '', STOPS_ROLLOUT, this.#sentence()))
  }

  follow({ world, served, problems: all, deleted }: ServedNow): void {
    if (this.#isPassed) return
    const { unreadable, predecessor } = this.#file
    const problems = all.filter(({ code }) => code !== STOPS_ROLLOUT)
    // A world has no `acceptedBefore` when the file is of another cluster.
    const { accepted, acceptedBefore } = world
    const existing = this.#awaited.filter((stored) => !deleted.has(refKey(refOf(stored))))
    const lost = acceptedBefore
      ? lostObjects(existing, { predecessor, acceptedBefore, accepted, served, problems })
      : []
    this.#awaited = lost.map(({ stored }) => stored)
    this.#causes = unreadable
      ? problems.filter(isLeftOut).slice(0, 1)
      : lost.flatMap(({ problem }) => problem ?? [])
    this.#isPassed = this.#awaited.length + this.#causes.length === 0
  }

  #sentence(): string {
    const { unreadable } = this.#file
    const why = unreadable
      ? `${unreadable} cannot be read, and the last speaker on this node may have served this object`
      : 'the last speaker on this node served this object'
    return `${why}, so this one stays unready and stops the rollout; correct or delete the object, or roll back`
  }
}

const isLeftOut = ({ kind, isInForce }: Problem): boolean =>
  !isInForce && OWN_KINDS.some((ownKind) => ownKind === kind)
