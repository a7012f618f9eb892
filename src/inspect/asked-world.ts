// Builds the world for commands such as `plan` and `explain`. For files, Services get the addresses that the controller
// would give. For a cluster, Services stay as they are, and some may still wait for an address.
import { nearest } from '../config/nearest.ts'
import { hasNodeValues, worldOfNode } from '../config/node-world.ts'
import { type Problem, printProblem } from '../config/problem.ts'
import type { World } from '../config/world.ts'
import {
  type ServiceClaim,
  type ServiceReport,
  serviceClaimIn,
} from '../kube/cluster/service-reports.ts'
import { WorldSnapshot } from '../process/snapshot.ts'
import { UsageError } from '../program/flags.ts'
import { oneLine, warn } from '../program/print.ts'
import { someNames } from '../program/words.ts'
import {
  type ControllerPlan,
  planController,
  withAddressesGiven,
} from '../reconciler/controller/plan.ts'
import { networkReportsIn } from '../report/reported-networks.ts'
import type { SessionReport } from '../report/session-states.ts'
import type { SpeakerReports } from '../report/verdict/evidence.ts'
import type { ObjectReader, ObjectsQuestion, ObjectsRead, ReportFilter } from './object-reader.ts'
import type { ObjectsFlags } from './objects-flags.ts'
import { reportedNeighborsIn } from './reported-neighbors.ts'
import { isUnread } from './unread.ts'

export interface WorldRead extends Pick<ObjectsRead, 'speakers' | 'states' | 'running'> {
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
  asked: Omit<ObjectsQuestion, 'node'> = {},
): Promise<WorldRead> {
  const read = await reader.objects({ ...asked, node: flags.nodeName })
  // Without Services there is no answer. One readable namespace is enough.
  const services = read.problems.filter(isUnread).find(({ name }) => name === 'services')
  if (services && !read.changes.some(({ ref }) => ref.kind === 'Service')) {
    throw new Error(`Services cannot be read: ${services.message}`)
  }
  const built = buildWorld(read, flags, reader)
  if (!hasNodeValues(built.world)) return built
  const sessions = await reader.reports<SessionReport>('BGPSessionState')
  const reportedNeighbors = reportedNeighborsIn(sessions ?? [], read.states ?? [])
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
  { changes, problems, inForce = [], speakers, states, running = {} }: ObjectsRead,
  flags: ReadWorldFlags,
  { isLive }: Pick<ObjectReader, 'isLive'>,
): WorldRead {
  const snapshot = new WorldSnapshot({ ...flags, ...running })
  if (inForce.length > 0) {
    snapshot.update(changes)
    snapshot.update(inForce)
    // The snapshot accepts these versions, and keeps them when it reads the mistakes.
    snapshot.world(Date.now())
  }
  snapshot.update(changes, problems)
  const world = snapshot.world(Date.now())
  const allocation = planController(world, {
    reports: states?.length ? networkReportsIn(states) : undefined,
  })
  const unread = problems.filter(isUnread)
  const withAddresses = isLive ? world : withAddressesGiven(world, allocation)
  return { allocation, unread, world: withAddresses, speakers, states, running }
}

/** Everything that the speakers report about one Service, by `namespace/name`. */
export async function readServiceReports(
  reader: ObjectReader,
  { speakers, states }: WorldRead,
  service: string,
): Promise<SpeakerReports> {
  const filter = { services: [service.split('/')[1]!] }
  const [routes, owners, sessions] = await Promise.all([
    readClaims(reader, 'ServiceBGPStatus', filter),
    readClaims(reader, 'ServiceL2Status', filter),
    reader.reports<SessionReport>('BGPSessionState'),
  ])
  return { at: Date.now(), isLive: reader.isLive, speakers, states, sessions, routes, owners }
}

/** Undefined when the kind may not be read. */
export async function readClaims(
  reader: ObjectReader,
  kind: 'ServiceBGPStatus' | 'ServiceL2Status',
  filter?: ReportFilter,
): Promise<ServiceClaim[] | undefined> {
  const reports = await reader.reports<ServiceReport>(kind, filter)
  return reports?.flatMap((report) => serviceClaimIn(report) ?? [])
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
