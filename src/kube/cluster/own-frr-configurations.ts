// The FRRConfigurations that a speaker keeps: those for its node. There may be several for each node of a large cluster, and
// those of other nodes would cost memory, and time in each pass.
import { isDeepStrictEqual } from 'node:util'
import type { Labels } from '../../api/fields/selector.ts'
import type { VersionedObject } from '../client/resources.ts'
import type { Watcher } from '../watch/watch.ts'
import { type KindCopy, selectsLabels } from './kind-copy.ts'

export class OwnFrrConfigurations {
  readonly #labelsOfNode: () => Labels
  readonly #nodesRead = Promise.withResolvers<void>()
  /** The labels that the kept objects select. */
  #labels: Labels | undefined
  #watcher: Watcher | undefined

  constructor(labelsOfNode: () => Labels) {
    this.#labelsOfNode = labelsOfNode
  }

  /** Runs the watch, which lists again whenever the labels of the node have changed. */
  async follow(watcher: Watcher, signal: AbortSignal): Promise<void> {
    const stopped = new Promise<void>((resolve) => {
      signal.addEventListener('abort', () => resolve())
    })
    // Without the labels of the node, nobody can tell which objects select it.
    await Promise.race([this.#nodesRead.promise, stopped])
    this.#watcher = watcher
    await watcher.run()
  }

  /** Call this when all Nodes have been listed. */
  noteNodes(): void {
    this.#nodesRead.resolve()
  }

  /** Call this after each change of the speaker's Node. */
  noteOwnNode(): void {
    if (!this.#labels || isDeepStrictEqual(this.#labels, this.#labelsOfNode())) return
    this.#labels = undefined
    this.#watcher?.listAgain()
  }

  /** An edit of an object that a pass knows counts also when it now selects other nodes. */
  isOfOtherNodes(copy: KindCopy, object: VersionedObject): boolean {
    if (copy.has(object)) return false
    this.#labels ??= this.#labelsOfNode()
    return !selectsLabels(object, this.#labels)
  }
}
