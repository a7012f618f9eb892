// The FRRConfigurations that a speaker keeps: those for its node. There may be several for each node of a large cluster, and
// those of other nodes would cost memory, and time in each pass.
import { isDeepStrictEqual } from 'node:util'
import type { Labels } from '../../api/fields/selector.ts'
import type { VersionedObject } from '../client/resources.ts'
import { type KindCopy, selectsLabels } from './kind-copy.ts'

export class OwnFrrConfigurations {
  readonly #labelsOfNode: () => Labels
  readonly #nodesRead = Promise.withResolvers<void>()
  /** The labels that the kept objects select. */
  #labels: Labels | undefined
  /** Ends the watch, so that it lists all objects again. */
  #watching = new AbortController()

  constructor(labelsOfNode: () => Labels) {
    this.#labelsOfNode = labelsOfNode
  }

  /** Calls `watch` again whenever the labels of the node have changed. */
  async follow(watch: (signal: AbortSignal) => Promise<void>, signal: AbortSignal): Promise<void> {
    const stopped = new Promise<void>((resolve) => {
      signal.addEventListener('abort', () => resolve())
    })
    // Without the labels of the node, nobody can tell which objects select it.
    await Promise.race([this.#nodesRead.promise, stopped])
    while (!signal.aborted) {
      this.#watching = new AbortController()
      await watch(AbortSignal.any([signal, this.#watching.signal]))
    }
  }

  /** Call this when all Nodes have been listed. */
  noteNodes(): void {
    this.#nodesRead.resolve()
  }

  /** Call this after each change of the speaker's Node. */
  noteOwnNode(): void {
    if (!this.#labels || isDeepStrictEqual(this.#labels, this.#labelsOfNode())) return
    this.#labels = undefined
    this.#watching.abort()
  }

  /** An edit of an object that a pass knows counts also when it now selects other nodes. */
  isOfOtherNodes(copy: KindCopy, object: VersionedObject): boolean {
    if (copy.has(object)) return false
    this.#labels ??= this.#labelsOfNode()
    return !selectsLabels(object, this.#labels)
  }
}
