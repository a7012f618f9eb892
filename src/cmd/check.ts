// `ferrule check`: finds every problem in a folder before the objects are applied, or in a cluster afterwards, and what is
// allowed but probably not meant. Webhook, status and this command use the same words.

import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import type { FrrConfiguration } from '../api/kinds.ts'
import { isOfMetalLB } from '../config/frr-configurations/resolve.ts'
import { problemsWithNodes } from '../config/node-world.ts'
import { compareProblems, type Problem, printRef, problemAt, refKey } from '../config/problem.ts'
import { type WrittenText, writtenTexts } from '../config/raw-text/texts.ts'
import type { World } from '../config/world.ts'
import { isObjectFile } from '../folder/read-tree.ts'
import { problemsOfGrammar } from '../frr/daemons/grammar-problems.ts'
import { folderChanges } from '../inspect/folder-changes.ts'
import {
  type FerruleDefaults,
  type MoveRemark,
  remarksOnMetallb,
  remarksOnSearch,
} from '../inspect/move/move-remarks.ts'
import { workloadIn } from '../inspect/move/workload.ts'
import { type ObjectReader, type ObjectsRead, openReader } from '../inspect/object-reader.ts'
import {
  filenameFlag,
  type ObjectsFlags,
  objectsFlags,
  speakerFlagsOfView,
} from '../inspect/objects-flags.ts'
import { formatOf, isData, outputFlags, printAs, watchFlag } from '../inspect/output.ts'
import { remarksOnNodes, remarksOnServices } from '../inspect/service-remarks.ts'
import { isUnread } from '../inspect/unread.ts'
import type { ObjectChange } from '../kube/source.ts'
import { WorldSnapshot } from '../process/snapshot.ts'
import { RUNNING_FLAGS_HELP } from '../program/component-flags.ts'
import { booleanFlag, type FlagValues, onlyFlags, UsageError } from '../program/flags.ts'
import type { CommandHelp } from '../program/help.ts'
import { oneLine, print, warn } from '../program/print.ts'
import { planController } from '../reconciler/controller/plan.ts'
import { mergeRemarks, remarksOnSetUp } from '../report/remarks/set-up.ts'
import { networkReportsIn } from '../report/reported-networks.ts'
import { readStates } from '../report/reported-states.ts'

const FLAGS = {
  filename: filenameFlag,
  ...objectsFlags,
  ...speakerFlagsOfView,
  strict: booleanFlag('Exit with 1 for warnings, too.'),
  notes: booleanFlag(
    'With -o json or yaml, list warnings and notes, too. A finding about a setting of MetalLB also has the field setting: {name, chart, manifests}, or {name, because} if the setting cannot be carried over.',
  ),
  ...outputFlags({
    json: 'Prints a list of {kind, namespace, name, path, code, message}. With --strict the list includes warnings, which also have the field severity.',
    wide: 'also the code of each finding.',
  }),
  watch: watchFlag('Check a folder again whenever a file changes, until interrupted.'),
}

export const help: CommandHelp = {
  usage: 'check [-f FILE | --objects DIR | --kubeconfig FILE] [flags]',
  about: [
    'Finds mistakes in the configuration. It reads every object in files, a folder or a cluster, and prints errors, warnings and notes.',
    'An error, which the output calls `problem`, means that an object is rejected or does not take effect as written. Examples are a wrong field, a missing Secret, objects that contradict each other, and a kind that you may not read.',
    'A warning marks something that is allowed, but probably not meant, such as a name or a selector that matches nothing, or a Service that gets no address. A note is worth knowing, and often needs no action. Warnings and notes go to standard error.',
    "If MetalLB runs, notes name each of its settings to carry over, and warnings name those that Ferrule still lacks. The check then uses MetalLB's class, namespace and --ignore-exclude-lb, unless you give others.",
    'The exit code is 1 if there is an error, with --strict also if there is a warning, and 2 if the command line is wrong.',
    RUNNING_FLAGS_HELP,
  ],
  examples: {
    check: 'Check the objects in the cluster',
    'check -f pools.yaml -f peers.yaml --strict': 'Check files, and fail for warnings, too',
  },
  flags: FLAGS,
}

export async function run(args: string[], signal: AbortSignal): Promise<number> {
  const flags = onlyFlags(FLAGS, args)
  if (flags.watch && flags.objects === '') {
    throw new UsageError('--watch needs a folder: --objects DIR')
  }
  const format = formatOf(flags)
  const isText = !isData(format)
  using reader = await openReader(flags, signal)
  const check = async (): Promise<number> => {
    const { findings: found, count } = await findingsIn(reader, flags)
    const findings = format === 'wide' ? found.map(withCode) : found
    const problems = findings.filter(({ severity }) => !severity)
    const remarks = findings.filter(({ severity }) => severity)
    const warnings = remarks.filter(({ severity }) => severity === 'warning')
    const listed = flags.notes ? remarks : flags.strict ? warnings : []
    // Standard output has problems alone: scripts take each entry and each line there for one.
    if (remarks.length > 0) warn(`${printGroups(mergeRemarks(remarks))}\n`)
    if (isText) print(printText(problems, count, remarks))
    else printAs(format, printJson([...problems, ...listed]))
    if (isText && problems.length > 0 && (reader.isLive || hasSpeakers(flags))) warn(IN_FORCE)
    const elsewhere = problems.find(({ code }) => code === 'wrong-namespace')
    if (isText && elsewhere) warn(otherNamespace(elsewhere))
    if (remarks.length > 0) warn(countRemarks(remarks))
    return problems.length > 0 || (flags.strict && warnings.length > 0) ? 1 : 0
  }
  if (!flags.watch) return await check()
  return await again(check, { dir: flags.objects, signal })
}

const withCode = (finding: Problem): Problem => ({
  ...finding,
  message: `${finding.message} [${finding.code}]`,
})

/** The components that run on a folder write their statuses into it. */
const hasSpeakers = ({ objects }: ObjectsFlags): boolean =>
  objects !== '' && existsSync(join(objects, '.status'))

const IN_FORCE =
  'Speakers that accepted an earlier version of such an object keep using it, also after a restart.'

const otherNamespace = ({ kind, namespace }: Problem): string =>
  kind === 'FRRConfiguration'
    ? `If controller and speakers have --frrk8s-namespace=${namespace}, check with that flag.`
    : `If Ferrule runs in the namespace ${namespace}, check with --namespace ${namespace}.`

/** Checks now, and after each change. Returns the exit code of the last check. */
async function again(
  check: () => Promise<number>,
  { dir, signal }: { dir: string; signal: AbortSignal },
): Promise<number> {
  let last: number | undefined
  try {
    for await (const _ of folderChanges(dir, signal)) {
      if (last !== undefined) print(`\n${new Date().toLocaleTimeString()}`)
      last = await check()
    }
  } catch (error) {
    if (!signal.aborted) throw error
  }
  // Without a check, the folder may have problems.
  return last ?? 1
}

async function findingsIn(reader: ObjectReader, flags: FlagValues<typeof FLAGS>) {
  const read = await reader.objects({ isAfterMove: true })
  const running = { ...flags, ...read.running }
  const snapshot = new WorldSnapshot(running)
  // Only one warning needs the endpoints, so the permission for them is optional.
  const problems = read.problems.filter((some) => !isUnread(some) || some.name !== 'endpointslices')
  snapshot.update(read.changes, problems)
  const world = snapshot.world(Date.now())
  const { decisions } = planController(world, {
    reports: read.states?.length ? networkReportsIn(read.states) : undefined,
  })
  const findings = [
    ...problemsWithNodes(world, world.nodes.keys()),
    ...(await problemsOfTexts(writtenTexts(snapshot.admissionContext().objects), world)),
    ...remarksOnSetUp(world, { decisions, states: readStates(read.states ?? []) }),
    ...read.changes.flatMap((change) => noteOnFrrConfiguration(change, world)),
    ...remarksOnServices(world, decisions),
    ...remarksOnNodes(world, { ...read, running }, reader),
    ...(await remarksOnMove(read, flags)),
    ...(flags.objects === '' ? [] : [...misnamedFiles(flags.objects), ...withoutEndpoints(world)]),
  ]
  return { findings: findings.sort(compareProblems), count: read.count }
}

/** Most checks find no MetalLB, and then load neither the manifests nor the flags of the components. */
async function remarksOnMove(
  { move, changes }: ObjectsRead,
  { namespace }: ObjectsFlags,
): Promise<MoveRemark[]> {
  if (!move) return []
  const ofSearch = remarksOnSearch(move, namespace)
  if (move.metallb.length === 0) return ofSearch
  const hasPeers = changes.some(({ ref }) => ref.kind === 'BGPPeer')
  return [...ofSearch, ...remarksOnMetallb(move, await ferruleDefaults(), hasPeers)]
}

export async function ferruleDefaults(): Promise<FerruleDefaults> {
  const { readBaseWithoutCrds } = await import('../operator/base.ts')
  const controller = await import('./controller.ts')
  const speaker = await import('./speaker.ts')
  return {
    base: readBaseWithoutCrds().flatMap((object) => workloadIn(object, '') ?? []),
    tables: { controller: controller.help.flags, speaker: speaker.help.flags },
  }
}

/** An object that frr-k8s left behind opens sessions, and may let the node learn routes. */
function noteOnFrrConfiguration({ ref, object }: ObjectChange, { problems }: World): Problem[] {
  if (object?.kind !== 'FRRConfiguration' || isOfMetalLB(object as FrrConfiguration)) return []
  if (problems.some((problem) => refKey(problem) === refKey(ref))) return []
  const message =
    'speakers add this object to the configuration of FRR. If it is only left from frr-k8s, delete it, or give controller, speakers and this command --ignore-frr-configurations'
  return [{ ...problemAt(ref, '', 'frr-configuration', message), severity: 'note' }]
}

/** In a cluster Kubernetes writes the EndpointSlices, so a folder for `kubectl apply` has none. */
function withoutEndpoints({ services, slices }: World): Problem[] {
  const [first, ...more] = [...services]
    .filter(([key, { spec }]) => spec.type === 'LoadBalancer' && !slices.has(key))
    .map(([, { metadata }]) => ({ kind: 'Service', namespace: '', ...metadata }))
  if (!first) return []
  const others = more.length > 0 ? `, like ${counted(more.length, 'other Service')} here` : ''
  const message = `has no EndpointSlice${others}. Kubernetes writes them in a cluster; without Kubernetes you do, or nothing is announced`
  return [{ ...problemAt(first, '', 'no-endpoint-slice', message), severity: 'note' }]
}

/** Editors on Windows save `pools.yaml.txt`, and others leave `pools.yaml.bak` behind. */
const misnamedFiles = (dir: string): Problem[] =>
  readdirSync(dir, { recursive: true, encoding: 'utf8' })
    .filter(
      (path) => /^(?!.*(?:^|\/)\.).*\.(?:ya?ml|json)[.~][^/]*$/i.test(path) && !isObjectFile(path),
    )
    .map((name) => {
      const message = 'passed over; only *.yaml, *.yml and *.json are read'
      const ref = { kind: 'File', namespace: '', name }
      return { ...problemAt(ref, '', 'other-file', message), severity: 'note' }
    })

/** Only FRR knows its grammar, so this asks its vtysh. A line that breaks a rule is named once. */
async function problemsOfTexts(
  texts: readonly WrittenText[],
  { problems }: World,
): Promise<Problem[]> {
  const placeOf = (problem: Problem) => `${refKey(problem)} ${problem.path}`
  const named = new Set(problems.map(placeOf))
  const found: Problem[] = []
  // Generators write the same text for many nodes.
  for (const same of Map.groupBy(texts, ({ ref, text }) => ref.kind + text).values()) {
    const verdict = await problemsOfGrammar(same[0]!)
    found.push(...same.flatMap(({ ref }) => verdict.map((problem) => ({ ...problem, ...ref }))))
  }
  return found.filter((problem) => !named.has(placeOf(problem)))
}

function printJson(findings: readonly MoveRemark[]): string {
  const listed = findings.map(
    ({ kind, namespace, name, path, code, message, severity, setting }) => {
      return { kind, namespace, name, path, code, message, severity, setting }
    },
  )
  return JSON.stringify(listed, null, 2)
}

/** Findings must be sorted by object already. */
export function printText(
  problems: readonly Problem[],
  count: number,
  remarks: readonly Problem[] = [],
): string {
  const read = `${counted(count, 'object')} read`
  if (problems.length === 0) return `${withoutErrors(remarks)}; ${read}`
  return `${printGroups(problems)}\n\n${countedIn(problems, 'problem')}; ${read}`
}

function withoutErrors(remarks: readonly Problem[]): string {
  const { length } = remarks.filter(({ code }) => code === 'no-address')
  if (length > 0)
    return `no errors, but ${counted(length, 'Service')} ${length === 1 ? 'gets' : 'get'} no address`
  return remarks.some(({ severity }) => severity === 'warning') ? 'no errors' : 'no problems'
}

function countRemarks(remarks: readonly Problem[]): string {
  const { warning, note } = Object.groupBy(remarks, ({ severity = 'note' }) => severity)
  const counts = [
    ...(warning ? [countedIn(warning, 'warning')] : []),
    ...(note ? [countedIn(note, 'note')] : []),
  ]
  return counts.join(', ')
}

const printGroups = (findings: readonly Problem[]): string =>
  [...Map.groupBy(findings, printRef)]
    .map(([title, list]) => [title, ...list.map(lineOf)].join('\n'))
    .join('\n\n')

const countedIn = (findings: readonly Problem[], noun: string): string =>
  `${counted(findings.length, noun)} in ${counted(new Set(findings.map(printRef)).size, 'object')}`

const lineOf = ({ path, message, severity }: Problem): string =>
  `  ${severity ? `${severity}: ` : ''}${path === '' ? '' : `${path}: `}${oneLine(message)}`

const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`
