// Reports in a FRRNodeState what FRR runs on this node, and whether all FRRConfigurations for the node are in use. A node
// without such objects has no FRRNodeState: its text changes with each Service, and every node of the cluster would write
// it. ConfigurationState reports the mistakes in all other objects.
import { MESSAGE_MAX } from '../../api/fields/condition.ts'
import { matchesAny } from '../../api/fields/selector.ts'
import { FRR_K8S_GROUP, type FrrNodeStateStatus } from '../../api/status-kinds.ts'
import { problemsOfNode } from '../../config/concerned.ts'
import { hasSameItems } from '../../config/incremental/sorted-lists.ts'
import { homeNamespaceOf } from '../../config/objects.ts'
import { type Problem, problemAt } from '../../config/problem.ts'
import { withoutSecrets } from '../../config/raw-text/masks.ts'
import { labelsOfNode, type World } from '../../config/world.ts'
import { renderTree } from '../../frr/syntax/tree.ts'
import type { StatusObject, StatusWrites } from '../../kube/source.ts'
import { WriteQueue } from '../../kube/write/write-queue.ts'
import type { Log } from '../../program/log.ts'
import { nodeLabel, printProblems } from '../../report/status-objects.ts'
import type { FrrEdge } from '../bgp/conf-sender.ts'

export interface NodeStatesOptions {
  readonly node: string
  readonly source: { readonly writes: Pick<StatusWrites, 'setObjects'> }
  readonly frr: Pick<FrrEdge, 'running'>
  readonly log: Log
}

export interface FrrRun {
  /** Everything that FRR rejects. */
  readonly rejected: readonly Problem[]
  /** Another object after each change of FRR's configuration. */
  readonly change: unknown
  /** The size of FRR's configuration. */
  readonly bytes: number
}

export interface FrrNodeState extends StatusObject {
  readonly status: FrrNodeStateStatus
}

/** Empty for a node without FRRConfigurations. */
type NodeResults = readonly [conversion?: string, reload?: string, change?: unknown]

const EVERY_MS = 30_000
/** All nodes together. etcd keeps every version for 5 to 10 minutes, and its usual limit is 2 GB. */
const BYTES_PER_MS = 500
const TEXT_BYTES_MAX = 256 * 1024

export class NodeStates {
  readonly #options: NodeStatesOptions
  /** Paces the reads of FRR's text, which only a write needs. Its one key is the node. */
  readonly #queue: WriteQueue<NodeResults>
  /** The nodes of a cluster wait different times, so that they do not all write together. */
  #spreadMs = 0
  #dueAt: number | undefined
  #text = ''

  constructor(options: NodeStatesOptions) {
    this.#options = options
    this.#queue = new WriteQueue<NodeResults>({
      write: (_node, results) => this.#write(results),
      everyMs: EVERY_MS,
      waitMs: () => this.#spreadLeftMs(),
      isSame: hasSameItems,
    })
  }

  /** Call this after each pass in which FRR answered. */
  report(world: World, { rejected, change, bytes }: FrrRun): void {
    const { node } = this.#options
    const problems = problemsOfParts(world, node)
    this.#spreadMs = (world.nodes.size * Math.min(bytes, TEXT_BYTES_MAX)) / BYTES_PER_MS
    this.#queue.set(node, problems ? [resultOf(problems), resultOf(rejected), change] : [])
  }

  finish(): Promise<void> {
    this.#spreadMs = 0
    this.#dueAt = undefined
    return this.#queue.flush()
  }

  #spreadLeftMs(): number {
    this.#dueAt ??= performance.now() + this.#spreadMs * Math.random()
    return this.#dueAt - performance.now()
  }

  async #write([conversion, reload]: NodeResults = []): Promise<true> {
    const { node, source } = this.#options
    this.#dueAt = undefined
    const states =
      conversion && reload ? [stateOf(node, conversion, reload, await this.#readText())] : []
    source.writes.setObjects('FRRNodeState', nodeLabel(node), states)
    return true
  }

  async #readText(): Promise<string> {
    const { frr, log } = this.#options
    try {
      this.#text = shortened(withoutSecrets(renderTree(await frr.running())))
    } catch (error) {
      log.debug({ op: 'status', error }, 'FRR does not answer; FRRNodeState keeps the last text')
    }
    return this.#text
  }
}

/** The worst first. Undefined when no FRRConfiguration selects the node. */
function problemsOfParts(world: World, node: string): readonly Problem[] | undefined {
  const labels = labelsOfNode(world.nodes, node)
  const selecting = world.config.frrConfigurations.filter((part) =>
    matchesAny(part.nodeSelectors, labels),
  )
  const namespace = homeNamespaceOf('FRRConfiguration', world)
  const problems = problemsOfNode(world, node).filter(
    (problem) => problem.kind === 'FRRConfiguration' && problem.namespace === namespace,
  )
  if (selecting.length + problems.length === 0) return undefined
  const unserved = selecting.flatMap(({ name, unserved }) => {
    const ref = { kind: 'FRRConfiguration', namespace, name }
    return unserved.map(({ path, message }) => problemAt(ref, path, 'unsupported', message))
  })
  return [...problems.sort((a, b) => rankOf(a) - rankOf(b)), ...unserved]
}

/** An object that is left out is worse than one with its last version, and that is worse than a missing part. */
const rankOf = ({ isInForce, transient }: Problem): number => (transient ? 2 : isInForce ? 1 : 0)

const resultOf = (problems: readonly Problem[]): string =>
  problems.length === 0 ? 'success' : `failed: ${printProblems(problems, MESSAGE_MAX)}`

const stateOf = (
  node: string,
  lastConversionResult: string,
  lastReloadResult: string,
  runningConfig: string,
): FrrNodeState => ({
  apiVersion: `${FRR_K8S_GROUP}/v1beta1`,
  kind: 'FRRNodeState',
  metadata: { name: node, labels: nodeLabel(node) },
  status: { lastConversionResult, lastReloadResult, runningConfig },
})

/** The API server rejects objects above 1.5 MB, and etcd keeps every version for some minutes. */
function shortened(text: string): string {
  const bytes = Buffer.from(text)
  if (bytes.length <= TEXT_BYTES_MAX) return text
  const end = bytes.lastIndexOf('\n', TEXT_BYTES_MAX)
  return `${bytes.subarray(0, end + 1)}! ${bytes.length - end - 1} more bytes; "show running-config" in vtysh prints all\n`
}
