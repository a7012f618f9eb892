// `ferrule explain`: follows one Service from its pool to every router, with the reason where the chain ends.
// `explanation.ts` prints the result.
import { nearest } from '../config/nearest.ts'
import { nodeIn, readWorld, type WorldRead } from '../inspect/asked-world.ts'
import { oldReports } from '../inspect/cluster-status.ts'
import { printExplanation } from '../inspect/explanation.ts'
import { OBJECTS_USAGE, objectsFlags } from '../inspect/objects-flags.ts'
import { API_REJECTS } from '../kube/source.ts'
import { planFlags } from '../program/component-flags.ts'
import { booleanFlag, parseFlags, textFlag, UsageError } from '../program/flags.ts'
import type { CommandHelp } from '../program/help.ts'
import { print, printData } from '../program/print.ts'
import { printPlan } from '../render/print.ts'
import { withConflicts } from '../report/address-conflicts.ts'
import { explainService } from '../report/explain.ts'
import { sessionsDownIn, withSessions } from '../report/sessions-down.ts'
import { CANNOT_ANSWER, withUnanswered } from '../report/unanswered-addresses.ts'

// Not from the environment: in a speaker's Pod, too, the question is about all nodes.
const nodeName = textFlag('Show this node only.', '', { alias: 'node', value: 'NAME' })
const json = booleanFlag('Print JSON.')
const flags = { ...objectsFlags, nodeName, json, ...planFlags }

export const help: CommandHelp = {
  usage: `explain [service] NAMESPACE/NAME [--node NAME] [--json] ${OBJECTS_USAGE}`,
  about:
    'Follows a Service from its pool to every router. Prints its address and the reason for it, the peers that each node announces it to or the reason why not, and the node that answers on layer 2. --node shows one node only. In a cluster the command uses your permissions, and names the kinds that you may not read. Use the same --lb-class and --ignore-exclude-lb as the controller and the speakers.',
  flags,
}

export async function run(args: string[], signal: AbortSignal): Promise<number> {
  const { flags: given, rest } = parseFlags(flags, args)
  const service = serviceOf(rest)
  const within = service.slice(0, service.indexOf('/'))
  const asked = { signal, within, reportsOf: { service: service.slice(within.length + 1) } }
  const {
    world,
    allocation,
    unread,
    isLive,
    holders,
    servicePeers,
    rejections: reported,
    sessionReports,
    speakers,
    conditions: allConditions,
    knownCauses,
  } = await readWorld(given, asked)
  if (!world.services.has(service)) throw new UsageError(noSuch(service, world.services))
  const nodes = given.nodeName === '' ? [...world.nodes.keys()] : [nodeIn(world, given.nodeName)]
  const planned = explainService({
    world: { ...world, ...given, knownCauses },
    decisions: allocation.decisions,
    service,
    nodes,
    holders,
    servicePeers,
  })
  const ofService = reported.filter((line) => line.includes(`: Service ${service}: `))
  const { rejections = [], unanswered = [], conflicts = [] } = Object.groupBy(ofService, topicOf)
  const frrRejections = reported.filter((line) => !line.includes(': Service '))
  const sessionsDown = sessionsDownIn(planned, sessionReports)
  const explanation = withUnanswered(
    withConflicts(withSessions(planned, sessionsDown), conflicts),
    unanswered,
  )
  const announcing = new Set(explanation.nodes.flatMap((node) => (node.announced ? node.node : [])))
  const doubts = oldReports(speakers.filter(({ node }) => announcing.has(node)))
  const problems = world.problems.filter((problem) => !unread.includes(problem))
  const warnings = world.remarks?.().filter(({ severity }) => severity === 'warning') ?? []
  const conditions = allConditions.filter(({ node }) => nodes.includes(node))
  const text = given.json
    ? printPlan({
        ...explanation,
        ...(unread.length > 0 ? { unread } : {}),
        ...(frrRejections.length > 0 ? { refusedByFrr: frrRejections } : {}),
        ...(sessionsDown.length > 0 ? { sessionsDown } : {}),
        ...(doubts.length > 0 ? { doubts } : {}),
        ...(conditions.length > 0 ? { conditions } : {}),
        ...(conflicts.length > 0 ? { addressConflicts: conflicts } : {}),
        ...(unanswered.length > 0 ? { unanswered } : {}),
        ...(rejections.length > 0 ? { rejectedByApiServer: rejections } : {}),
      })
    : printExplanation(explanation, {
        problems,
        warnings,
        unread,
        frrRejections,
        sessionsDown,
        doubts,
        conditions,
        conflicts,
        unanswered,
        rejections,
        isLive,
        hasSlices:
          world.slices.has(service) || unread.some(({ name }) => name === 'endpointslices'),
      })
  if (given.json) printData(text)
  else print(text)
  return 0
}

function topicOf(problem: string): 'rejections' | 'unanswered' | 'conflicts' {
  if (problem.includes(API_REJECTS)) return 'rejections'
  return problem.includes(CANNOT_ANSWER) ? 'unanswered' : 'conflicts'
}

/** The kind may precede the name, as in kubectl. */
function serviceOf(rest: readonly string[]): string {
  const [name, ...more] = rest[0] === 'service' ? rest.slice(1) : rest
  if (name === undefined || more.length > 0) {
    throw new UsageError('say what to explain: service NAMESPACE/NAME')
  }
  return name.includes('/') ? name : `default/${name}`
}

function noSuch(service: string, services: WorldRead['world']['services']): string {
  const known = [...services.keys()]
  const name = service.slice(service.indexOf('/') + 1)
  const same = known.filter((key) => key.endsWith(`/${name}`))
  const guess = nearest(service, known)
  const asMeant = guess ? `; did you mean "${guess}"?` : ''
  const hint = same.length > 0 ? `; there is ${same.join(', ')}` : asMeant
  return `no Service "${service}" among the objects${hint}`
}
