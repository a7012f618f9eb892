// kubectl commands of the documentation that need a kubelet, which the API server tests do not
// have. These tests instead ask the API server whether the Pod and the container exist. RUN_BY
// names the tests that run the programs themselves.
import type { Elsewhere } from './elsewhere.ts'
import { commandsIn } from './shell.ts'

/**
 * The question to the API server that replaces a command, and the container that the answer must
 * name.
 */
export interface StandIn {
  /** Arguments for kubectl. */
  readonly args: readonly string[]
  readonly container?: string
}

const VERBS = ['exec', 'logs', 'port-forward', 'rollout', 'wait', 'top', 'cp', 'debug', 'attach']
const WITH_VALUE = new Set([
  ...['-n', '--namespace', '-c', '--container', '-l', '--selector', '--since', '--tail', '--for'],
  ...['--timeout', '--context', '--kubeconfig'],
])

export function standInFor(text: string): StandIn | undefined {
  const command = commandsIn(text).find(({ argv }) => argv[0] === 'kubectl')
  if (!command) return undefined
  const { words, values } = read(command.argv.slice(1))
  const [verb = '', ...rest] = words
  if (!VERBS.includes(verb)) return undefined
  const named = verb === 'rollout' ? rest.slice(1) : rest
  const container = values.get('-c') ?? values.get('--container')
  const of = targetOf(verb, named, values.get('-l') ?? values.get('--selector'))
  const namespace = values.get('-n') ?? values.get('--namespace') ?? 'default'
  const args = ['get', '-n', namespace, ...of, '-o', 'jsonpath={..containers[*].name}']
  return { args, ...(container ? { container } : {}) }
}

function targetOf(
  verb: string,
  [first = '', second = '']: readonly string[],
  selector: string | undefined,
): string[] {
  if (selector) return [verb === 'wait' ? first : 'pods', '-l', selector]
  if (first.includes('/') && verb !== 'cp') return [first]
  const isKindFirst = verb === 'wait' || verb === 'rollout' || verb === 'top'
  if (isKindFirst) return [first, second].filter(Boolean)
  const path = [first, second].find((one) => one.includes(':')) ?? first
  return ['pod', verb === 'cp' ? path.split(':')[0]! : first]
}

/** Splits the arguments before `--` into words and flags with values. */
function read(args: readonly string[]): { words: string[]; values: Map<string, string> } {
  const end = args.indexOf('--')
  const words: string[] = []
  const values = new Map<string, string>()
  const own = end < 0 ? args : args.slice(0, end)
  for (const [at, word] of own.entries()) {
    const before = own[at - 1] ?? ''
    if (WITH_VALUE.has(before)) values.set(before, word)
    else if (/^-.*=/.test(word)) values.set(word.split('=')[0]!, word.slice(word.indexOf('=') + 1))
    else if (!word.startsWith('-')) words.push(word)
  }
  return { words, values }
}

/** The tests that run the programs which `kubectl exec` starts. */
export const RUN_BY: readonly Elsewhere[] = [
  { lines: /-c frr -- vtysh -c /, test: 'test/net/docs.test.ts', says: 'vtyshCommands' },
  {
    lines: /-c speaker -- ferrule status --cluster/,
    test: 'test/kube/explain.test.ts',
    says: "['status', '--cluster']",
  },
  { lines: /-c speaker -- ferrule status$/, test: 'test/net/one-node.test.ts', says: "'status'" },
  {
    lines: /-c speaker -- ferrule explain/,
    test: 'test/kube/explain.test.ts',
    says: 'the service account of a speaker may ask',
  },
  { lines: /-- ferrule must-gather --node/, test: 'src/cmd/must-gather.test.ts', says: "'--node'" },
  {
    lines: /-c frr -- ls -l \/var\/run\/frr/,
    test: 'test/nodes/first-route.test.ts',
    says: "'ls', '-l', '/var/run/frr'",
  },
]
