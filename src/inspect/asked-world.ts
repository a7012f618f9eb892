// Reads all objects once, for commands such as `check` and `plan`. For a folder, Services get the addresses that the
// controller would give. For a cluster, Services stay as they are, and some may still wait for an address.

import { GROUP } from '../api/kinds.ts'
import { shortLabel } from '../api/short-name.ts'
import { DRAIN_CONDITION } from '../api/status-kinds.ts'
import { nearest } from '../config/nearest.ts'
import { isIgnored } from '../config/objects.ts'
import { type Problem, refKey } from '../config/problem.ts'
import type { World } from '../config/world.ts'
import { openFolder } from '../folder/folder.ts'
import { readReports } from '../folder/status-folder.ts'
import {
  claimIn,
  holdersIn,
  peersIn,
  type ReportedPeers,
  type ServiceReport,
} from '../kube/cluster/service-reports.ts'
import type { ObjectChange } from '../kube/source.ts'
import { WorldSnapshot } from '../process/snapshot.ts'
import { UsageError } from '../program/flags.ts'
import {
  type ControllerPlan,
  planController,
  withAddressesGiven,
} from '../reconciler/controller/plan.ts'
import type { KnownCauses } from '../reconciler/speaker/avoidance.ts'
import type { Holders } from '../reconciler/speaker/election/l2-world.ts'
import { type ReportedCondition, reportedConditions } from '../report/node-conditions.ts'
import type { SessionReport } from '../report/sessions-down.ts'
import { accessTo, type ObjectsFlags } from './objects-flags.ts'
import type { SpeakerReadiness } from './speaker-readiness.ts'
import { isUnread } from './unread.ts'

export interface ObjectsRead {
  readonly changes: readonly ObjectChange[]
  /** Problems of the source itself: files that are no YAML, and kinds that the user may not read. */
  readonly problems: readonly Problem[]
  /** The number of objects. */
  readonly count: number
  /** Of a folder: the last valid versions of objects that have a mistake now. The components of the folder use them on. */
  readonly inForce?: readonly ObjectChange[]
  /** The speakers write them. A list is undefined when it could not be read. */
  readonly reports?: {
    readonly bgp?: readonly ServiceReport[] | undefined
    readonly layer2?: readonly ServiceReport[] | undefined
    readonly sessions?: readonly SessionReport[] | undefined
  }
  /** Known only for a cluster. */
  readonly speakers?: readonly SpeakerReadiness[] | undefined
  /** Lines of FRR's configuration that it rejects, with node and object. Known only for a cluster. */
  readonly rejections?: readonly string[]
  readonly conditions?: readonly ReportedCondition[]
}

export interface ReadObjectsOptions {
  /** `controller` leaves out endpoints, which its plan does not need. */
  readonly component: 'controller' | 'speaker'
  /** Reads Services and endpoints of this namespace only. */
  readonly within?: string
  /** The node that the question is about. */
  readonly node?: string
  /** Also reads what the speakers report of the Services of this name, or of all Services on this node. */
  readonly reportsOf?:
    | { readonly service: string }
    | { readonly node: string; readonly service?: undefined }
  readonly signal: AbortSignal
}

export async function readObjects(
  flags: ObjectsFlags,
  asked: ReadObjectsOptions,
): Promise<ObjectsRead> {
  return flags.objects === '' ? await readCluster(flags, asked) : await readFolder(flags, asked)
}

async function readFolder(
  flags: ObjectsFlags,
  { reportsOf }: ReadObjectsOptions,
): Promise<ObjectsRead> {
  const { objects, namespace, context } = flags
  if (context !== '')
    throw new UsageError('--context selects a cluster, and cannot be used with --objects')
  const onError = (error: Error) => {
    throw error
  }
  await using folder = openFolder({
    dir: objects,
    namespace,
    onError,
    watch: false,
    isReadOnly: true,
  })
  const all = folder.takeChanges().filter(({ ref }) => !isIgnored(ref.kind, flags))
  const newest = new Map(all.map((change) => [refKey(change.ref), change]))
  const changes = [...newest.values()]
  const inForce = all.filter((change) => newest.get(refKey(change.ref)) !== change)
  const read = { changes, inForce, problems: folder.problems(), count: changes.length }
  if (!reportsOf) return read
  const word = reportsOf.service ?? reportsOf.node
  const layer2 = readReports(objects, 'ServiceL2Status', word)
  const bgp = readReports(objects, 'ServiceBGPStatus', word)
  const sessions = readReports<SessionReport>(objects, 'BGPSessionState', '')
  const conditions = reportedConditions(readReports(objects, 'ConfigurationState', ''))
  // Without a speaker there are no reports.
  return {
    ...read,
    conditions,
    reports: { bgp, sessions, ...(layer2.length > 0 ? { layer2 } : {}) },
  }
}

async function readCluster(flags: ObjectsFlags, asked: ReadObjectsOptions): Promise<ObjectsRead> {
  // Imported only here, because a folder needs none of these modules.
  const { openClient } = await import('../kube/client/client.ts')
  const { kindsOf } = await import('../kube/client/resources.ts')
  const { listOnce } = await import('./list-once.ts')
  const { placeholdersFor, problemOf } = await import('./unread.ts')
  const { listReports } = await import('../kube/cluster/layer2-holders.ts')
  const { frrRejectionsIn, listReportedStates } = await import('./reported-problems.ts')
  const { listSpeakers } = await import('./speaker-readiness.ts')
  const { warnOfUnreadNamespaces } = await import('./unread-namespaces.ts')
  const { component, node = '', reportsOf, signal } = asked
  using client = openClient(await accessTo(flags))
  const { namespace, frrk8sNamespace } = flags
  const places = { namespace, frrk8sNamespace }
  const { changes, unread } = await listOnce({
    ...asked,
    ...places,
    client,
    kinds: kindsOf('controller', 'speaker').filter(
      (kind) => !isIgnored(kind, flags) && (component === 'speaker' || kind !== 'EndpointSlice'),
    ),
  })
  const read = {
    changes: [...changes, ...placeholdersFor(unread, changes, node)],
    problems: [
      ...unread.map(problemOf),
      ...(flags.ignoreFrrConfigurations
        ? []
        : await warnOfUnreadNamespaces({ ...places, client, signal })),
    ],
    count: changes.length,
  }
  if (!reportsOf) return read
  const { service } = reportsOf
  const of =
    service === undefined ? `node=${shortLabel(reportsOf.node)}` : `service-name=${service}`
  const asker = { client, namespace, signal }
  const list = (kind: 'ServiceL2Status' | 'ServiceBGPStatus') =>
    listReports({ ...asker, kind, labelSelector: `${GROUP}/${of}` })
  const sessions = await listReports<SessionReport>({ ...asker, kind: 'BGPSessionState' })
  const states = await listReportedStates(asker)
  return {
    ...read,
    conditions: states.conditions,
    reports: {
      bgp: await list('ServiceBGPStatus'),
      layer2: await list('ServiceL2Status'),
      sessions,
    },
    rejections: frrRejectionsIn(states),
    speakers: await listSpeakers(asker),
  }
}

export interface WorldRead {
  readonly world: World
  readonly allocation: ControllerPlan
  /** Kinds that could not be read, each with the consequence. They are also among the world's problems. */
  readonly unread: readonly Problem[]
  /** True for a cluster, where the real controller gives the addresses. */
  readonly isLive: boolean
  /** The nodes that answer for each Service on layer 2. Undefined when this could not be read. */
  readonly holders?: Holders | undefined
  /** The peers that have each Service from each node. */
  readonly servicePeers: ReportedPeers
  readonly rejections: readonly string[]
  /** Of all nodes. Empty when they could not be read. */
  readonly sessionReports: readonly SessionReport[]
  readonly speakers: readonly SpeakerReadiness[]
  /** About drain and hand-over. */
  readonly conditions: readonly ReportedCondition[]
  /** The nodes whose speakers report that they are avoided. */
  readonly knownCauses: KnownCauses
}

export interface ReadWorldFlags extends ObjectsFlags {
  readonly lbClass: string
  readonly nodeName: string
}

export async function readWorld(
  flags: ReadWorldFlags,
  asked: Pick<ReadObjectsOptions, 'within' | 'signal' | 'reportsOf'>,
): Promise<WorldRead> {
  const { nodeName } = flags
  const {
    changes,
    problems,
    inForce = [],
    reports: { bgp = [], layer2, sessions: sessionReports = [] } = {},
    rejections = [],
    speakers = [],
    conditions = [],
  } = await readObjects(flags, {
    ...asked,
    component: 'speaker',
    node: nodeName,
  })
  const unread = problems.filter(isUnread)
  // Without Services there is no answer. One readable namespace is enough.
  const services = unread.find(({ name }) => name === 'services')
  if (services && !changes.some(({ ref }) => ref.kind === 'Service')) {
    throw new Error(`Services cannot be read: ${services.message}`)
  }
  const snapshot = new WorldSnapshot(flags)
  snapshot.update(changes)
  snapshot.update(inForce)
  // The snapshot accepts these versions, and keeps them when it reads the mistakes.
  if (inForce.length > 0) snapshot.world(Date.now())
  snapshot.update(changes, problems)
  const world = snapshot.world(Date.now())
  const allocation = planController(world)
  const isLive = flags.objects === ''
  const settledWorld = isLive ? world : withAddressesGiven(world, allocation)
  const holders = layer2 && holdersIn(layer2.flatMap((report) => claimIn(report) ?? []))
  const servicePeers = peersIn(bgp)
  const avoided = conditions.filter(({ type }) => type === DRAIN_CONDITION)
  const knownCauses = new Map(avoided.map(({ node }) => [node, [{ because: 'reported' as const }]]))
  const said = {
    holders,
    servicePeers,
    rejections,
    sessionReports,
    speakers,
    conditions,
    knownCauses,
  }
  return { allocation, unread, isLive, ...said, world: settledWorld }
}

/** Returns the named node, or the only one. Throws when there are several to choose from. */
export function nodeIn(world: World, name: string): string {
  const known = [...world.nodes.keys()]
  if (name !== '') {
    // A folder for a plain host may have no Node objects. Then any name is right.
    if (known.length === 0 || world.nodes.has(name)) return name
    throw new UsageError(`no node "${name}" among the objects; ${thereIs(name, known)}`)
  }
  if (known.length === 1) return known[0]!
  throw new UsageError(
    known.length === 0
      ? 'say which node: --node NAME'
      : `say which node: --node NAME, one of ${listed(known)}`,
  )
}

function thereIs(name: string, known: readonly string[]): string {
  const guess = nearest(name, known)
  return guess ? `did you mean "${guess}"?` : `there is ${listed(known)}`
}

const LISTED_MAX = 12

const listed = (names: readonly string[]): string =>
  names.length <= LISTED_MAX
    ? names.join(', ')
    : `${names.slice(0, LISTED_MAX).join(', ')} and ${names.length - LISTED_MAX} more`
