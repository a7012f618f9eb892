// `ferrule explain`: follows one Service from its pool to every router, with the reason where the chain ends.
// `explanation.ts` prints the result.
import { nodeIn, readServiceReports, readWorld } from '../inspect/asked-world.ts'
import { type ExplainedService, explainedService } from '../inspect/explained-service.ts'
import { printExplanation } from '../inspect/explanation.ts'
import { type ObjectReader, openReader } from '../inspect/object-reader.ts'
import { filenameFlag, OBJECTS_USAGE, objectsFlags } from '../inspect/objects-flags.ts'
import { formatOf, isData, outputFlags, printAs, repeatedly, watchFlag } from '../inspect/output.ts'
import { type ProbeResult, printProbe, probeService } from '../inspect/probe.ts'
import { findServices, parseServiceName, type ServiceQuestion } from '../inspect/service-choice.ts'
import { isKubectlPlugin } from '../program/called-as.ts'
import { namespaceFlag, planFlags } from '../program/component-flags.ts'
import { booleanFlag, type FlagValues, parseFlags, textFlag, UsageError } from '../program/flags.ts'
import type { CommandHelp } from '../program/help.ts'
import { print, warn } from '../program/print.ts'
import { printPlan } from '../render/print.ts'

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
  probe: booleanFlag(
    'Open TCP connections from this machine to the addresses and node ports of the Service, and say where the path ends: before the node, in its proxy, or at the Pod. Exits with 1 unless every path works.',
  ),
  ...planFlags,
}
type Given = FlagValues<typeof flags>

export const help: CommandHelp = {
  usage: `explain NAMESPACE/NAME | svc/NAME [-n NAMESPACE] | ADDRESS [--probe] [--node NAME] [-o FORMAT] ${OBJECTS_USAGE}`,
  about:
    'Follows a Service from its pool to every router. Prints for each address whether it is announced, as the speakers report it. Then prints the peers that each node announces it to or the reason why not, and the node that answers on layer 2. Without -n the Service is in the namespace default, or with "kubectl ferrule" in that of your context. In a cluster the command uses your permissions, and names the kinds that you may not read. It takes flags such as --lb-class from the running speakers.',
  flags,
}

const EVERY_MS = 2_000

export async function run(args: string[], signal: AbortSignal): Promise<number> {
  const { flags: given, rest } = parseFlags(flags, args)
  const format = formatOf(given)
  const question = parseServiceName(rest, given.serviceNamespace)
  if (given.probe && given.filename.length > 0)
    throw new UsageError('--probe needs running speakers, and cannot be used with -f')
  using reader = await openReader(given, signal)
  const ask = () => answer(reader, given, question, signal)
  let last: string | undefined
  let exitCode = 0
  for await (const answers of given.watch
    ? repeatedly(ask, { everyMs: EVERY_MS, signal })
    : [await ask()]) {
    const texts = answers.map((some) =>
      isData(format) ? printJson(some) : printText(some, format),
    )
    const text = texts.join('\n\n')
    exitCode = answers.some(({ probe }) => probe && !hasWorked(probe)) ? 1 : 0
    if (text === last) continue
    if (isData(format)) for (const json of texts) printAs(format, json)
    else
      print(
        last === undefined ? text : `\n--- ${new Date().toISOString().slice(11, 19)} UTC\n${text}`,
      )
    last = text
  }
  return exitCode
}

interface ServiceAnswer extends ExplainedService {
  readonly probe?: ProbeResult
}

const hasWorked = ({ paths }: ProbeResult): boolean =>
  paths.length > 0 && paths.every(({ end }) => end === 'nowhere')

/** One for each Service. */
async function answer(
  reader: ObjectReader,
  given: Given,
  question: ServiceQuestion,
  signal: AbortSignal,
): Promise<ServiceAnswer[]> {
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
  const node = given.nodeName === '' ? undefined : nodeIn(read.world, given.nodeName)
  return await Promise.all(
    services.map(async (service) => {
      const reports = await readServiceReports(reader, read, service)
      const explained = explainedService({ service, node, flags: given }, read, reports)
      if (!given.probe) return explained
      return {
        ...explained,
        probe: await probeService(service, explained.verdicts, read.world, signal),
      }
    }),
  )
}

const printText = ({ explanation, context, probe }: ServiceAnswer, format: string): string =>
  printExplanation(explanation, { ...context, isWide: format === 'wide' }) +
  (probe ? `\n\n${printProbe(probe)}` : '')

/** Leaves out empty lists. */
function printJson({ explanation, context, probe }: ServiceAnswer): string {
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
    remarks: context.warnings?.map(({ services: _, ...remark }) => remark),
  }
  return printPlan({
    ...explanation,
    ...Object.fromEntries(Object.entries(lists).filter(([, list]) => list?.length)),
    probe,
  })
}
