// Reads objects and reports for commands that answer a question: from files, from a folder, or from a cluster. A reader stays
// open, so that `--watch` can ask again.

import { existsSync } from 'node:fs'
import type { History } from '../api/history.ts'
import { GROUP } from '../api/kinds.ts'
import { shortLabel } from '../api/short-name.ts'
import { isIgnored } from '../config/objects.ts'
import { type Problem, refKey } from '../config/problem.ts'
import { openFolder } from '../folder/folder.ts'
import { readNamedFiles } from '../folder/named-files.ts'
import { readReports } from '../folder/status-folder.ts'
import type { SpeakerPod } from '../kube/cluster/speaker-pods.ts'
import type { ObjectChange } from '../kube/source.ts'
import { describe } from '../net/describe.ts'
import { type RunningFlags, runningFlags } from '../program/component-flags.ts'
import { UsageError } from '../program/flags.ts'
import { flagsOfSpeakers, type StateReport } from '../report/reported-states.ts'
import { decideMove, type Move } from './move/move.ts'
import { accessTo, type ObjectsFlags } from './objects-flags.ts'

export interface ObjectsRead {
  readonly changes: readonly ObjectChange[]
  /** Problems of the source itself: files that are no YAML, and kinds that the user may not read. */
  readonly problems: readonly Problem[]
  /** The number of objects. */
  readonly count: number
  /** Of a folder: the last valid versions of objects that have a mistake now. The components of the folder use them on. */
  readonly inForce?: readonly ObjectChange[]
  /** Undefined without a cluster, and without the permission. */
  readonly speakers?: readonly SpeakerPod[] | undefined
  /** Undefined when they may not be read. */
  readonly states?: readonly StateReport[] | undefined
  /** The flags of the running speakers that the user has not given. After a move, also those of MetalLB. */
  readonly running?: RunningFlags & { readonly namespace?: string }
  /** Only for the question `isAfterMove`. */
  readonly move?: Move | undefined
}

export interface ObjectsQuestion {
  /** Reads Services and endpoints of this namespace only, if the user may not read all. */
  readonly within?: string
  /** The node that the question is about. */
  readonly node?: string
  /** Reads the objects as Ferrule will when it has replaced MetalLB. */
  readonly isAfterMove?: boolean
}

export type ReportKind = Parameters<typeof readReports>[1]

/** Names of Services without their namespace, or the name of a node. The answer may have more reports. */
export type ReportFilter = { readonly services: readonly string[] } | { readonly node: string }

export interface ObjectReader extends Disposable {
  /** True for a cluster, where the real controller gives the addresses. */
  readonly isLive: boolean
  /** That of the kubeconfig's context. */
  readonly namespace?: string | undefined
  objects(question?: ObjectsQuestion): Promise<ObjectsRead>
  /** Undefined when the kind may not be read, or is not installed. */
  reports<Report>(kind: ReportKind, filter?: ReportFilter): Promise<Report[] | undefined>
  /** Undefined without a cluster, and without the permission. */
  controllers(): Promise<SpeakerPod[] | undefined>
  /** Absent without a cluster. Undefined without a record, and without the permission. */
  history?(): Promise<History | undefined>
}

export async function openReader(
  flags: ObjectsFlags & { readonly filename?: readonly string[] },
  signal: AbortSignal,
): Promise<ObjectReader> {
  const { objects, context, filename = [] } = flags
  if (objects === '' && filename.length === 0) return await clusterReader(flags, signal)
  if (objects !== '' && filename.length > 0) throw new UsageError('use --objects or -f, not both')
  if (context !== '') {
    throw new UsageError(
      `--context selects a cluster, and cannot be used with ${objects ? '--objects' : '-f'}`,
    )
  }
  return {
    isLive: false,
    objects: async ({ isAfterMove } = {}) => {
      const move = isAfterMove ? await moveInFiles(flags, filename) : undefined
      const { namespace } = move ?? flags
      const { all, problems } = objects
        ? await readFolder({ ...flags, namespace })
        : readNamedFiles(filename, namespace)
      const states = objects ? readReports<StateReport>(objects, 'ConfigurationState', '') : []
      const read = all.filter(({ ref }) => !isIgnored(ref.kind, flags))
      return {
        ...newestIn(read, problems),
        states,
        running: takenFlags(flagsOfSpeakers([], states), move, flags),
        move,
      }
    },
    reports: async <Report>(kind: ReportKind, filter?: ReportFilter) => {
      const words = !filter ? [] : 'node' in filter ? [filter.node] : filter.services
      return objects ? readReports<Report>(objects, kind, words.length === 1 ? words[0]! : '') : []
    },
    controllers: async () => undefined,
    [Symbol.dispose]: () => {},
  }
}

async function moveInFiles({ objects, namespace }: ObjectsFlags, files: readonly string[]) {
  const { workloadsOfFiles } = await import('./move/find-workloads.ts')
  // The reader of the folder has the words for one that is missing.
  const names = objects ? [objects].filter((dir) => existsSync(dir)) : files
  return decideMove(workloadsOfFiles(names, namespace), namespace)
}

/** The user wins over Ferrule's speakers, and these over MetalLB. */
const takenFlags = (
  running: RunningFlags,
  move: Move | undefined,
  given: RunningFlags,
): NonNullable<ObjectsRead['running']> => ({
  ...notGiven({ ...move?.flags, ...running }, given),
  ...(move && { namespace: move.namespace }),
})

/** A flag that differs from its default was given, and wins. */
const notGiven = (running: RunningFlags, given: RunningFlags): RunningFlags =>
  Object.fromEntries(
    Object.entries(running).filter(([key]) => {
      const name = key as keyof RunningFlags
      return (given[name] ?? runningFlags[name].fallback) === runningFlags[name].fallback
    }),
  )

async function readFolder({ objects: dir, namespace }: ObjectsFlags) {
  const onError = (error: Error) => {
    throw error
  }
  await using folder = openFolder({ dir, namespace, onError, watch: false, isReadOnly: true })
  return { all: folder.takeChanges(), problems: folder.problems() }
}

function newestIn(all: readonly ObjectChange[], problems: readonly Problem[]): ObjectsRead {
  const newest = new Map(all.map((change) => [refKey(change.ref), change]))
  const inForce = all.filter((change) => newest.get(refKey(change.ref)) !== change)
  return { changes: [...newest.values()], inForce, problems, count: newest.size }
}

async function clusterReader(flags: ObjectsFlags, signal: AbortSignal): Promise<ObjectReader> {
  // Imported only here, because a folder needs none of these modules.
  const { openClient } = await import('../kube/client/client.ts')
  const { kindsOf } = await import('../kube/client/resources.ts')
  const { listOnce, readFailure } = await import('./list-once.ts')
  const { placeholdersFor, problemOf } = await import('./unread.ts')
  const { listReports } = await import('../kube/cluster/layer2-holders.ts')
  const { readHistory } = await import('../kube/cluster/history-store.ts')
  const { listSpeakers } = await import('../kube/cluster/speaker-pods.ts')
  const { warnOfUnreadNamespaces } = await import('./unread-namespaces.ts')
  const { workloadsOfCluster } = await import('./move/find-workloads.ts')
  const access = await accessTo(flags)
  const client = openClient(access)
  const { namespace } = flags
  const place = { client, namespace, signal }
  const fail = (error: Error & { status?: number }): never => {
    signal.throwIfAborted()
    throw readFailure({ ...error, message: describe(error) })
  }
  return {
    isLive: true,
    namespace: access.namespace,
    async objects({ node = '', isAfterMove, ...asked } = {}) {
      const found = isAfterMove ? await workloadsOfCluster(place).catch(fail) : undefined
      const move = found && decideMove(found, namespace)
      const home = { ...place, namespace: move?.namespace ?? namespace }
      const [speakers, states] = await Promise.all([
        listSpeakers(home),
        listReports<StateReport>({ ...home, kind: 'ConfigurationState' }),
      ]).catch(fail)
      const running = takenFlags(flagsOfSpeakers(speakers, states), move, flags)
      const { frrk8sNamespace, ...ignored } = { ...flags, ...running }
      const kinds = kindsOf('controller', 'speaker').filter((kind) => !isIgnored(kind, ignored))
      const where = { ...home, frrk8sNamespace, kinds }
      const [{ changes, unread }, elsewhere] = await Promise.all([
        listOnce({ ...asked, ...where }),
        warnOfUnreadNamespaces(where),
      ])
      return {
        changes: [...changes, ...placeholdersFor(unread, changes, node)],
        problems: [...unread.map(problemOf), ...elsewhere],
        count: changes.length,
        speakers,
        states,
        running,
        move,
      }
    },
    reports: (kind, filter) =>
      listReports({ ...place, kind, ...(filter ? { labelSelector: selectorOf(filter) } : {}) }),
    controllers: () => listSpeakers({ ...place, component: 'controller' }),
    async history() {
      const stored = await readHistory(place)
      return typeof stored === 'string' ? undefined : stored
    },
    [Symbol.dispose]: () => client[Symbol.dispose](),
  }
}

function selectorOf(filter: ReportFilter): string {
  if ('node' in filter) return `${GROUP}/node=${shortLabel(filter.node)}`
  const { services } = filter
  return `${GROUP}/service-name${services.length === 1 ? `=${services[0]}` : ` in (${services.join()})`}`
}
