// Reports in a FRRNodeState what FRR runs on this node, and whether all FRRConfigurations for the node are in use. A node
// without such objects has no FRRNodeState: its text changes with each Service, and every node of the cluster would write
// it. ConfigurationState reports the mistakes in all other objects.
import { MESSAGE_MAX } from '../../api/condition.ts'
import { matchesAny } from '../../api/selector.ts'
import { FRR_K8S_GROUP, type FrrNodeStateStatus } from '../../api/status-kinds.ts'
import { problemsOfNode } from '../../config/concerned.ts'
import { homeNamespaceOf } from '../../config/objects.ts'
import { type Problem, problemAt } from '../../config/problem.ts'
import { labelsOfNode, type World } from '../../config/world.ts'
import { renderTree } from '../../frr/syntax/tree.ts'
import type { ObjectSource, StatusObject } from '../../kube/source.ts'
import { StatusWriter } from '../../process/status-writer.ts'
import type { Log } from '../../program/log.ts'
import { withoutSecrets } from '../../render/print.ts'
import { nodeLabel, printProblems } from '../../report/status-objects.ts'
import type { FrrEdge } from '../bgp/conf-sender.ts'

export interface NodeStatesOptions {
  readonly node: string
  readonly source: Pick<ObjectSource, 'writeStatusObjects'>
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

const EVERY_MS = 30_000
/** All nodes together. etcd keeps every version for 5 to 10 minutes, and its usual limit is 2 GB. */
const BYTES_PER_MS = 500
const TEXT_BYTES_MAX = 256 * 1024

export class NodeStates {
  readonly #options: NodeStatesOptions
  readonly #writer: StatusWriter
  #told: readonly unknown[] = []
  #objects: readonly FrrNodeState[] = []
  #spreadMs = 0
  #text = ''

  constructor(options: NodeStatesOptions) {
    this.#options = options
    this.#writer = new StatusWriter({
      write: async ({ kind, labels, objects }) => {
        const whole = objects.length > 0 ? await this.#withText(objects as FrrNodeState[]) : []
        await options.source.writeStatusObjects(kind, labels, whole)
      },
      log: options.log,
      everyMs: EVERY_MS,
      spreadMs: () => this.#spreadMs,
    })
  }

  /** Call this after each pass in which FRR answered. */
  report(world: World, { rejected, change, bytes }: FrrRun): void {
    const { node } = this.#options
    const problems = problemsOfParts(world, node)
    const told = problems ? [resultOf(problems), resultOf(rejected), change] : []
    this.#spreadMs = (world.nodes.size * Math.min(bytes, TEXT_BYTES_MAX)) / BYTES_PER_MS
    if (told.length !== this.#told.length || told.some((item, at) => item !== this.#told[at])) {
      this.#objects = problems ? [stateOf(node, resultOf(problems), resultOf(rejected))] : []
    }
    this.#told = told
    this.#writer.wish({ kind: 'FRRNodeState', labels: nodeLabel(node), objects: this.#objects })
  }

  finish(): Promise<void> {
    return this.#writer.finish()
  }

  async #withText(states: readonly FrrNodeState[]): Promise<FrrNodeState[]> {
    const { frr, log } = this.#options
    try {
      this.#text = shortened(withoutSecrets(renderTree(await frr.running())))
    } catch (error) {
      log.debug({ op: 'status', error }, 'FRR does not answer; FRRNodeState keeps the last text')
    }
    const runningConfig = this.#text
    return states.map((state) => ({ ...state, status: { ...state.status, runningConfig } }))
  }
}

/** The worst first. Undefined when no FRRConfiguration selects the node. */
function problemsOfParts(world: World, node: string): readonly Problem[] | undefined {
  const labels = labelsOfNode(world.nodes, node)
  const selecting = world.config.parts.filter((part) => matchesAny(part.nodeSelectors, labels))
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
): FrrNodeState => ({
  apiVersion: `${FRR_K8S_GROUP}/v1beta1`,
  kind: 'FRRNodeState',
  metadata: { name: node, labels: nodeLabel(node) },
  status: { lastConversionResult, lastReloadResult },
})

/** The API server rejects objects above 1.5 MB, and etcd keeps every version for some minutes. */
function shortened(text: string): string {
  const bytes = Buffer.from(text)
  if (bytes.length <= TEXT_BYTES_MAX) return text
  const end = bytes.lastIndexOf('\n', TEXT_BYTES_MAX)
  return `${bytes.subarray(0, end + 1)}! ${bytes.length - end - 1} more bytes; "show running-config" in vtysh prints all\n`
}
