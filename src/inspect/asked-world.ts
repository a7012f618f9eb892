// Builds the world for commands such as `plan` and `explain`. For files, Services get the addresses that the controller
// would give. For a cluster, Services stay as they are, and some may still wait for an address.
import { DRAIN_CONDITION } from '../api/status-kinds.ts'
import { nearest } from '../config/nearest.ts'
import { hasNodeValues, worldOfNode } from '../config/node-world.ts'
import { type Problem, printProblem } from '../config/problem.ts'
import type { World } from '../config/world.ts'
import {
  claimIn,
  holdersIn,
  peersIn,
  type ReportedPeers,
  type ServiceReport,
} from '../kube/cluster/service-reports.ts'
import type { SpeakerPod } from '../kube/cluster/speaker-pods.ts'
import { WorldSnapshot } from '../process/snapshot.ts'
import { UsageError } from '../program/flags.ts'
import { oneLine, warn } from '../program/print.ts'
import { someNames } from '../program/words.ts'
import {
  type ControllerPlan,
  planController,
  withAddressesGiven,
} from '../reconciler/controller/plan.ts'
import type { KnownCauses } from '../reconciler/speaker/avoidance.ts'
import type { Holders } from '../reconciler/speaker/election/l2-world.ts'
import { type ReportedCondition, reportedConditions } from '../report/node-conditions.ts'
import { frrRejectionsIn, type StateReport } from '../report/reported-problems.ts'
import type { SessionReport } from '../report/sessions-down.ts'
import type { ObjectReader, ObjectsRead, ReportFilter } from './object-reader.ts'
import type { ObjectsFlags } from './objects-flags.ts'
import { reportedNeighborsIn } from './reported-neighbors.ts'
import { isUnread } from './unread.ts'

export interface WorldRead {
  readonly world: World
  readonly allocation: ControllerPlan
  /** Kinds that could not be read, each with the consequence. They are also among the world's problems. */
  readonly unread: readonly Problem[]
}

export interface ReadWorldFlags extends ObjectsFlags {
  readonly lbClass: string
}

export async function readWorld(
  reader: ObjectReader,
  flags: ReadWorldFlags & { readonly nodeName: string },
  asked: { readonly within?: string } = {},
): Promise<WorldRead> {
  const read = await reader.objects({ ...asked, component: 'speaker', node: flags.nodeName })
  // Without Services there is no answer. One readable namespace is enough.
  const services = read.problems.filter(isUnread).find(({ name }) => name === 'services')
  if (services && !read.changes.some(({ ref }) => ref.kind === 'Service')) {
    throw new Error(`Services cannot be read: ${services.message}`)
  }
  const built = buildWorld(read, flags, reader)
  if (!hasNodeValues(built.world)) return built
  const [sessions = [], states = []] = await Promise.all([
    reader.reports<SessionReport>('BGPSessionState'),
    reader.reports<StateReport>('ConfigurationState'),
  ])
  const reportedNeighbors = reportedNeighborsIn(sessions, states)
  return { ...built, world: { ...built.world, reportedNeighbors } }
}

export interface AskedNode {
  readonly name: string
  readonly world: World
  readonly isIncomplete: boolean
}

/** The world of the named node, or of the only one. Prints on standard error what it lacks. */
export function askedNode(all: World, asked: string): AskedNode {
  const lacksObjects = warnOfLeftOut(all.problems)
  const name = nodeIn(all, asked)
  const world = worldOfNode(all, name)
  const lacksValues = warnOfLeftOut(
    world.problems.filter((problem) => !all.problems.includes(problem)),
  )
  return { name, world, isIncomplete: lacksObjects || lacksValues }
}

export function buildWorld(
  { changes, problems, inForce = [] }: ObjectsRead,
  flags: ReadWorldFlags,
  { isLive }: Pick<ObjectReader, 'isLive'>,
): WorldRead {
  const snapshot = new WorldSnapshot(flags)
  if (inForce.length > 0) {
    snapshot.update(changes)
    snapshot.update(inForce)
    // The snapshot accepts these versions, and keeps them when it reads the mistakes.
    snapshot.world(Date.now())
  }
  snapshot.update(changes, problems)
  const world = snapshot.world(Date.now())
  const allocation = planController(world)
  const unread = problems.filter(isUnread)
  return { allocation, unread, world: isLive ? world : withAddressesGiven(world, allocation) }
}

/** The reports of controller and speakers. A list that could not be read is empty. */
export interface ReportsRead {
  /** The nodes that answer for each Service on layer 2. Undefined when this is not known. */
  readonly holders?: Holders | undefined
  /** The peers that have each Service from each node. */
  readonly servicePeers: ReportedPeers
  /** Problems that no plan contains, each with its reporter. */
  readonly rejections: readonly string[]
  /** Of all nodes. */
  readonly sessionReports: readonly SessionReport[]
  readonly speakers: readonly SpeakerPod[]
  /** About drain and hand-over. */
  readonly conditions: readonly ReportedCondition[]
  /** The nodes whose speakers report that they are avoided. */
  readonly knownCauses: KnownCauses
}

export async function readServiceReports(
  reader: ObjectReader,
  filter: ReportFilter,
): Promise<ReportsRead> {
  const [bgp = [], layer2, sessionReports = [], states = [], speakers = []] = await Promise.all([
    reader.reports<ServiceReport>('ServiceBGPStatus', filter),
    reader.reports<ServiceReport>('ServiceL2Status', filter),
    reader.reports<SessionReport>('BGPSessionState'),
    reader.reports<StateReport>('ConfigurationState'),
    reader.speakers(),
  ])
  // A folder without a speaker has no reports.
  const isKnown = layer2 !== undefined && (reader.isLive || layer2.length > 0)
  const conditions = reportedConditions(states)
  const avoided = conditions.filter(({ type }) => type === DRAIN_CONDITION)
  return {
    holders: isKnown ? holdersIn(layer2.flatMap((report) => claimIn(report) ?? [])) : undefined,
    servicePeers: peersIn(bgp),
    rejections: frrRejectionsIn(states),
    sessionReports,
    speakers,
    conditions,
    knownCauses: new Map(avoided.map(({ node }) => [node, [{ because: 'reported' as const }]])),
  }
}

/** Prints on standard error what the answer of a command lacks. Returns whether it lacks anything. */
function warnOfLeftOut(problems: readonly Problem[]): boolean {
  for (const problem of problems) {
    const { name, message, isInForce, isPartlyInForce } = problem
    const effect = isInForce || isPartlyInForce ? 'not as written' : 'left out'
    warn(
      isUnread(problem)
        ? `not read: ${name}: ${message}`
        : `${effect}: ${oneLine(printProblem(problem))}`,
    )
  }
  return problems.length > 0
}

const LISTED_MAX = 12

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
      : `say which node: --node NAME, one of ${someNames(known, LISTED_MAX)}`,
  )
}

function thereIs(name: string, known: readonly string[]): string {
  const guess = nearest(name, known)
  return guess ? `did you mean "${guess}"?` : `there is ${someNames(known, LISTED_MAX)}`
}
