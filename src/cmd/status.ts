// `ferrule status`: shows the state of this node. Asks FRR directly, so that it works also while the speaker hangs. The
// speaker adds what only it knows. On a machine that is no node, it shows all nodes of the cluster instead.
import { setTimeout as delay } from 'node:timers/promises'
import { clusterStatus, layoutClusterStatus } from '../inspect/cluster-status.ts'
import { isNode, nodeStatus } from '../inspect/node-status.ts'
import { accessFlags, accessTo, kubeconfigOf } from '../inspect/objects-flags.ts'
import { NodeObserver, nodeObserverFlags } from '../inspect/observe-node.ts'
import { layoutStatus } from '../inspect/status-layout.ts'
import { paint, Screen, type TerminalLine } from '../inspect/terminal.ts'
import { booleanFlag, type Flag, type FlagValues, onlyFlags, UsageError } from '../program/flags.ts'
import type { CommandHelp } from '../program/help.ts'
import { printData } from '../program/print.ts'
import { printPlan } from '../render/print.ts'

/** As https://no-color.org asks, any value of NO_COLOR turns colors off, except for an explicit false. */
const noColor: Flag<boolean> = {
  ...booleanFlag('Print without colors. Only a terminal gets colors.'),
  env: ['NO_COLOR'],
  parse: (text) => ({ value: !/^(?:false|0|f)$/i.test(text) }),
}
const width: Flag<number> = {
  about: 'Width of the table when the output is no terminal. 0 means no limit.',
  value: 'COLUMNS',
  fallback: 0,
  env: [],
  parse: (text) =>
    /^\d{1,4}$/.test(text) ? { value: Number(text) } : { rejection: 'is not a number of columns' },
}
const flags = {
  watch: booleanFlag(
    'Update the output every second, until Ctrl-C. With --cluster, every five seconds.',
  ),
  json: booleanFlag('Print JSON. With --watch, print one line each time.'),
  cluster: booleanFlag(
    'Show all nodes, as they report to the API server: the BGP sessions that are down, invalid objects, and addresses that another machine has. With a kubeconfig, this is the default on a machine without a speaker.',
  ),
  ...nodeObserverFlags,
  ...accessFlags,
  width,
  noColor,
}

export const help: CommandHelp = {
  usage: 'status [--cluster] [--watch] [--json] [--frr-run-dir DIR]',
  about:
    'Shows the state of this node: BGP and BFD sessions as FRR reports them, the node that answers on layer 2, Services that are not announced with the reason, and whether FRR runs what frr.conf says. DROPS counts how often a session went down; a new one with BFD often starts with 1. Also works while the speaker hangs, but then shows only what FRR reports. With --cluster, shows the sessions of all nodes that are down, since when and why, and the problems that controller and speakers report. The exit code is 0 when all is well, 1 when something is wrong or the speaker still listens for others, and 2 for a wrong command line.',
  flags,
}

const EVERY_MS = 1_000
/** Each observation reads the reports of all nodes. */
const CLUSTER_EVERY_MS = 5_000
const UNLIMITED = 10_000

export async function run(args: string[], signal: AbortSignal): Promise<number> {
  const given = onlyFlags(flags, args)
  const { stdout } = process
  if (given.watch && !given.json && !stdout.isTTY) {
    throw new UsageError('--watch needs a terminal; use --json for other outputs')
  }
  const hasColor = stdout.isTTY === true && !given.noColor
  await using stack = new AsyncDisposableStack()
  const observe = await observerOf(given, signal, stack)
  if (given.watch) {
    if (given.json)
      return await repeat(observe, signal, ({ report }) => printData(printPlan(report, 0)))
    using screen = new Screen(stdout, hasColor)
    return await repeat(observe, signal, ({ layout }) => screen.draw(layout))
  }
  const { report, layout } = await observe()
  const columns = given.width || stdout.columns || UNLIMITED
  const lines = () => layout(columns).map((line) => paint(line, hasColor))
  if (given.json) printData(printPlan(report))
  // The lines are safe already, and have colours.
  else process.stdout.write(`${lines().join('\n')}\n`)
  return exitCode(report)
}

interface Shown {
  readonly everyMs: number
  readonly report: { readonly wrong: readonly string[]; readonly isListening?: boolean }
  readonly layout: (columns: number) => readonly TerminalLine[]
}

async function observerOf(
  given: FlagValues<typeof flags>,
  signal: AbortSignal,
  stack: AsyncDisposableStack,
): Promise<() => Promise<Shown>> {
  const node = stack.use(new NodeObserver(given))
  if (!given.cluster && !(await isElsewhere(node, given))) {
    return async () => {
      const report = nodeStatus(await node.observe())
      return { everyMs: EVERY_MS, report, layout: (columns) => layoutStatus(report, columns) }
    }
  }
  // Imported only here, because a node needs none of these modules.
  const { openClient } = await import('../kube/client/client.ts')
  const { observeCluster } = await import('../inspect/observe-cluster.ts')
  const client = stack.use(openClient(await accessTo(given)))
  return async () => {
    const report = clusterStatus(await observeCluster({ client, ...given, signal }))
    const layout = (columns: number) => layoutClusterStatus(report, columns)
    return { everyMs: CLUSTER_EVERY_MS, report, layout }
  }
}

/** True with a kubeconfig on a machine that is no node. A user who names the folder of FRR asks about a node. */
async function isElsewhere(node: NodeObserver, given: FlagValues<typeof flags>): Promise<boolean> {
  const namesNode = given.frrRunDir !== nodeObserverFlags.frrRunDir.fallback
  return !namesNode && kubeconfigOf(given) !== '' && !isNode(await node.observe())
}

async function repeat(
  observe: () => Promise<Shown>,
  signal: AbortSignal,
  show: (shown: Shown) => void,
): Promise<number> {
  for (;;) {
    const shown = await observe()
    if (!signal.aborted) show(shown)
    // Ctrl-C ends the wait, and is no failure.
    await delay(shown.everyMs, undefined, { signal }).catch(() => {})
    if (signal.aborted) return exitCode(shown.report)
  }
}

const exitCode = ({ wrong, isListening }: Shown['report']): number =>
  wrong.length === 0 && !isListening ? 0 : 1
