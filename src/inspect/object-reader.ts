// Reads objects and reports for commands that answer a question: from files, from a folder, or from a cluster. A reader stays
// open, so that `--watch` can ask again.
import { GROUP } from '../api/kinds.ts'
import { shortLabel } from '../api/short-name.ts'
import { isIgnored } from '../config/objects.ts'
import { type Problem, refKey } from '../config/problem.ts'
import { openFolder } from '../folder/folder.ts'
import { readNamedFiles } from '../folder/named-files.ts'
import { readReports } from '../folder/status-folder.ts'
import type { SpeakerPod } from '../kube/cluster/speaker-pods.ts'
import type { ObjectChange } from '../kube/source.ts'
import { UsageError } from '../program/flags.ts'
import { accessTo, type ObjectsFlags } from './objects-flags.ts'

export interface ObjectsRead {
  readonly changes: readonly ObjectChange[]
  /** Problems of the source itself: files that are no YAML, and kinds that the user may not read. */
  readonly problems: readonly Problem[]
  /** The number of objects. */
  readonly count: number
  /** Of a folder: the last valid versions of objects that have a mistake now. The components of the folder use them on. */
  readonly inForce?: readonly ObjectChange[]
}

export interface ObjectsQuestion {
  /** `controller` leaves out endpoints, which its plan does not need. */
  readonly component: 'controller' | 'speaker'
  /** Reads Services and endpoints of this namespace only, if the user may not read all. */
  readonly within?: string
  /** The node that the question is about. */
  readonly node?: string
}

export type ReportKind = Parameters<typeof readReports>[1]

/** Names of Services without their namespace, or the name of a node. The answer may have more reports. */
export type ReportFilter = { readonly services: readonly string[] } | { readonly node: string }

export interface ObjectReader extends Disposable {
  /** True for a cluster, where the real controller gives the addresses. */
  readonly isLive: boolean
  /** That of the kubeconfig's context. */
  readonly namespace?: string | undefined
  objects(question: ObjectsQuestion): Promise<ObjectsRead>
  /** Undefined when the kind may not be read, or is not installed. */
  reports<Report>(kind: ReportKind, filter?: ReportFilter): Promise<Report[] | undefined>
  /** Undefined without a cluster, and without the permission. */
  speakers(): Promise<SpeakerPod[] | undefined>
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
    objects: async () => {
      const { all, problems } = objects
        ? await readFolder(flags)
        : readNamedFiles(filename, flags.namespace)
      return newestIn(
        all.filter(({ ref }) => !isIgnored(ref.kind, flags)),
        problems,
      )
    },
    reports: async <Report>(kind: ReportKind, filter?: ReportFilter) => {
      const words = !filter ? [] : 'node' in filter ? [filter.node] : filter.services
      return objects ? readReports<Report>(objects, kind, words.length === 1 ? words[0]! : '') : []
    },
    speakers: async () => undefined,
    [Symbol.dispose]: () => {},
  }
}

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
  const { listOnce } = await import('./list-once.ts')
  const { placeholdersFor, problemOf } = await import('./unread.ts')
  const { listReports } = await import('../kube/cluster/layer2-holders.ts')
  const { listSpeakers } = await import('../kube/cluster/speaker-pods.ts')
  const { warnOfUnreadNamespaces } = await import('./unread-namespaces.ts')
  const access = await accessTo(flags)
  const client = openClient(access)
  const { namespace, frrk8sNamespace } = flags
  const place = { client, namespace, signal }
  return {
    isLive: true,
    namespace: access.namespace,
    async objects({ component, node = '', ...asked }) {
      const kinds = kindsOf('controller', 'speaker').filter(
        (kind) => !isIgnored(kind, flags) && (component === 'speaker' || kind !== 'EndpointSlice'),
      )
      const { changes, unread } = await listOnce({ ...asked, ...place, frrk8sNamespace, kinds })
      const elsewhere = flags.ignoreFrrConfigurations
        ? []
        : await warnOfUnreadNamespaces({ ...place, frrk8sNamespace })
      return {
        changes: [...changes, ...placeholdersFor(unread, changes, node)],
        problems: [...unread.map(problemOf), ...elsewhere],
        count: changes.length,
      }
    },
    reports: (kind, filter) =>
      listReports({ ...place, kind, ...(filter ? { labelSelector: selectorOf(filter) } : {}) }),
    speakers: () => listSpeakers(place),
    [Symbol.dispose]: () => client[Symbol.dispose](),
  }
}

function selectorOf(filter: ReportFilter): string {
  if ('node' in filter) return `${GROUP}/node=${shortLabel(filter.node)}`
  const { services } = filter
  return `${GROUP}/service-name${services.length === 1 ? `=${services[0]}` : ` in (${services.join()})`}`
}
