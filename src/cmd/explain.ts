// `ferrule explain`: follows one Service from its pool to every router, with the reason where the chain ends.
// `explanation.ts` prints the result.
import { problemsWithNodes } from '../config/node-world.ts'
import { nodeIn, readServiceReports, readWorld, type WorldRead } from '../inspect/asked-world.ts'
import { type ExplanationContext, printExplanation } from '../inspect/explanation.ts'
import { type ObjectReader, openReader } from '../inspect/object-reader.ts'
import { filenameFlag, OBJECTS_USAGE, objectsFlags } from '../inspect/objects-flags.ts'
import { formatOf, isData, outputFlags, printAs, repeatedly, watchFlag } from '../inspect/output.ts'
import { findServices, parseServiceName, type ServiceQuestion } from '../inspect/service-choice.ts'
import { isNeededForVerdict } from '../inspect/unread.ts'
import { API_REJECTS } from '../kube/source.ts'
import { isKubectlPlugin } from '../program/called-as.ts'
import { namespaceFlag, planFlags } from '../program/component-flags.ts'
import { type FlagValues, parseFlags, textFlag } from '../program/flags.ts'
import type { CommandHelp } from '../program/help.ts'
import { print, warn } from '../program/print.ts'
import { printPlan } from '../render/print.ts'
import { withConflicts } from '../report/address-conflicts.ts'
import { oldReports } from '../report/cluster-status.ts'
import { type Explanation, explainService } from '../report/explain.ts'
import { findUnreached } from '../report/reach.ts'
import { faultySessionsIn, withSessions } from '../report/sessions-down.ts'
import { CANNOT_ANSWER, withUnanswered } from '../report/unanswered-addresses.ts'

const flags = {
  ...objectsFlags,
  namespace: namespaceFlag,
  serviceNamespace: { ...textFlag('Namespace of the Service.', '', { value: 'NAME' }), short: 'n' },
  filename: filenameFlag,
  // Not from the environment: in a speaker's Pod, too, the question is about all nodes.
  nodeName: textFlag('Show this node only.', '', { alias: 'node', value: 'NAME' }),
  ...outputFlags({
    json: 'Services that share the address are one document each.',
    wide: 'each node has a paragraph of its own.',
  }),
  watch: watchFlag('Print the answer again whenever it changes, until Ctrl-C.'),
  ...planFlags,
}
type Given = FlagValues<typeof flags>

export const help: CommandHelp = {
  usage: `explain NAMESPACE/NAME | svc/NAME [-n NAMESPACE] | ADDRESS [--node NAME] [-o FORMAT] ${OBJECTS_USAGE}`,
  about:
    'Follows a Service from its pool to every router. Prints its address and the reason for it, the peers that each node announces it to or the reason why not, and the node that answers on layer 2. Without -n the Service is in the namespace default, or with "kubectl ferrule" in that of your context. In a cluster the command uses your permissions, and names the kinds that you may not read. Use the same --lb-class and --ignore-exclude-lb as the controller and the speakers.',
  flags,
}

const EVERY_MS = 2_000

export async function run(args: string[], signal: AbortSignal): Promise<number> {
  const { flags: given, rest } = parseFlags(flags, args)
  const format = formatOf(given)
  const question = parseServiceName(rest, given.serviceNamespace)
  using reader = await openReader(given, signal)
  const ask = () => answer(reader, given, question)
  let last: string | undefined
  for await (const texts of given.watch
    ? repeatedly(ask, { everyMs: EVERY_MS, signal })
    : [await ask()]) {
    const text = texts.join('\n\n')
    if (text === last) continue
    if (isData(format)) for (const json of texts) printAs(format, json)
    else
      print(
        last === undefined ? text : `\n--- ${new Date().toISOString().slice(11, 19)} UTC\n${text}`,
      )
    last = text
  }
  return 0
}

/** One text for each Service. */
async function answer(
  reader: ObjectReader,
  given: Given,
  question: ServiceQuestion,
): Promise<string[]> {
  const within = question.namespace ?? ((isKubectlPlugin && reader.namespace) || 'default')
  const read = await readWorld(reader, given, { within })
  const services = findServices(question, within, read.world)
  const { namespace, config } = read.world
  if (
    config.pools.length === 0 &&
    namespace !== namespaceFlag.fallback &&
    namespace === services[0]!.split('/')[0]
  ) {
    warn(
      `--namespace names the namespace of Ferrule, and ${namespace} has no pool. For that of the Service use -n.`,
    )
  }
  const format = formatOf(given)
  const explained = await Promise.all(
    services.map((service) => explain(service, read, reader, given)),
  )
  return explained.map(([explanation, context]) =>
    isData(format)
      ? printJson(explanation, context)
      : printExplanation(explanation, { ...context, isWide: format === 'wide' }),
  )
}

async function explain(
  service: string,
  { world, allocation, unread }: WorldRead,
  reader: ObjectReader,
  given: Given,
): Promise<[Explanation, ExplanationContext]> {
  const reports = await readServiceReports(reader, { services: [service.split('/')[1]!] })
  const { knownCauses, rejections: reported } = reports
  const { decisions } = allocation
  const nodes = given.nodeName === '' ? [...world.nodes.keys()] : [nodeIn(world, given.nodeName)]
  const planned = explainService({
    ...reports,
    world: { ...world, ...given, knownCauses },
    decisions,
    service,
    nodes,
  })
  const ofService = reported.filter((line) => line.includes(`: Service ${service}: `))
  const { rejections = [], unanswered = [], conflicts = [] } = Object.groupBy(ofService, topicOf)
  const { sessionsDown = [], flawedSessions = [] } = Object.groupBy(
    faultySessionsIn(planned, reports.sessionReports),
    ({ state }) => (state === 'Established' ? 'flawedSessions' : 'sessionsDown'),
  )
  const explanation = withUnanswered(
    withConflicts(withSessions(planned, sessionsDown), conflicts),
    unanswered,
  )
  const announcing = new Set(explanation.nodes.flatMap((node) => (node.announced ? node.node : [])))
  const services = new Map([[service, world.services.get(service)!]])
  const [unreached] = findUnreached({ ...world, ...given, services, decisions: () => decisions })
  const problems = problemsWithNodes(world, nodes).filter((problem) => !unread.includes(problem))
  const isCertain =
    world.nodes.size > 0 && problems.length === 0 && !unread.some(isNeededForVerdict)
  const context = {
    problems,
    warnings: world.remarks?.().filter(({ severity }) => severity === 'warning') ?? [],
    unread,
    frrRejections: reported.filter((line) => !line.includes(': Service ')),
    sessionsDown,
    flawedSessions,
    doubts: oldReports(reports.speakers.filter(({ node }) => announcing.has(node))),
    conditions: reports.conditions.filter(({ node }) => nodes.includes(node)),
    conflicts,
    unanswered,
    rejections,
    isLive: reader.isLive,
    isRunning: reports.sessionReports.length > 0,
    hasSlices: world.slices.has(service) || unread.some(({ name }) => name === 'endpointslices'),
    unreached: isCertain ? unreached : undefined,
  }
  return [explanation, context]
}

/** Leaves out empty lists. */
function printJson(explanation: Explanation, context: ExplanationContext): string {
  const { unread, sessionsDown, doubts, conditions, unanswered } = context
  const lists = {
    unread,
    refusedByFrr: context.frrRejections,
    sessionsDown,
    flawedSessions: context.flawedSessions,
    doubts,
    conditions,
    addressConflicts: context.conflicts,
    unanswered,
    rejectedByApiServer: context.rejections,
  }
  return printPlan({
    ...explanation,
    ...Object.fromEntries(Object.entries(lists).filter(([, list]) => list?.length)),
  })
}

function topicOf(problem: string): 'rejections' | 'unanswered' | 'conflicts' {
  if (problem.includes(API_REJECTS)) return 'rejections'
  return problem.includes(CANNOT_ANSWER) ? 'unanswered' : 'conflicts'
}
