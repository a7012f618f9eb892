// Compares the answers to a case of the drill `probes` with its expectations, or renders them for a reader.
import assert from 'node:assert/strict'
import type { ClusterStatusReport } from '../../../../src/report/cluster-status.ts'
import { expectedStatusOf, type FaultCase, isFault, type ProbeCase } from './scene.ts'

export interface CommandOutput {
  readonly exitCode: number | undefined
  readonly stdout: string
  readonly stderr: string
}

export interface CaseAnswers {
  readonly probeCase: ProbeCase
  /** Of `explain --probe -o json`. */
  readonly probes: readonly CommandOutput[]
  /** Of `explain --probe`. */
  readonly text: CommandOutput
  readonly status: ClusterStatusReport
  readonly statusText: string
}

/** The drill reads the JSON as a user's script does, without the types of the probe. */
interface PrintedPath {
  readonly end: string
  readonly text: string
  readonly remedy?: string
}

const pathsOf = ({ stdout }: CommandOutput): readonly PrintedPath[] =>
  (stdout && JSON.parse(stdout).probe?.paths) || []
const wordsOf = ({ text, remedy }: PrintedPath) => (remedy ? `${text} → ${remedy}` : text)

/** The problems and the warnings. A note may describe what the user has intended. */
export const alarmsOf = ({ wrong, remarks = [] }: ClusterStatusReport): string[] => [
  ...wrong,
  ...remarks.flatMap(({ severity, name, message }) =>
    severity === 'warning' ? `${name} ${message}` : [],
  ),
]

function statusMistakes(expected: FaultCase['status'], alarms: readonly string[]): string[] {
  if (expected === 'nothing wrong') return alarms.map((alarm) => `a false alarm: ${alarm}`)
  if (alarms.length === 0) return [`status finds nothing wrong, instead of ${expected}`]
  return alarms.flatMap((alarm) => (expected.test(alarm) ? [] : `not ${expected}: ${alarm}`))
}

function isRightAbout({ ends, says }: FaultCase, output: CommandOutput): boolean {
  const failing = pathsOf(output).filter(({ end }) => end !== 'nowhere')
  return (
    output.exitCode === 1 &&
    failing.every(({ end }) => ends.includes(end)) &&
    says.test(failing.map(wordsOf).join('\n'))
  )
}

function renderDistinct(outputs: readonly CommandOutput[]): string {
  const render = (output: CommandOutput) => {
    const lines = pathsOf(output).map((path) =>
      `${path.end}: ${wordsOf(path)}`.replaceAll(/\d+ of \d+/g, 'some'),
    )
    const notes: string[] = (output.stdout && JSON.parse(output.stdout).probe?.notes) || []
    const said = output.stdout ? [...lines, ...notes] : output.stderr.split('\n')
    return [`exit code ${output.exitCode}`, ...said].join('\n  ')
  }
  return [...Map.groupBy(outputs, render)]
    .sort(([, a], [, b]) => b.length - a.length)
    .map(([answer, { length }]) => `${length} × ${answer}`)
    .join('\n')
}

/** Fails with everything that is wrong, not only with the first thing. */
export function judge({ probeCase, probes, text, status }: CaseAnswers): void {
  const problems: string[] = []
  const wrong = probes.filter((output) =>
    isFault(probeCase) ? !isRightAbout(probeCase, output) : output.exitCode !== 0,
  )
  if (wrong.length > 0)
    problems.push(`${wrong.length} of ${probes.length} probes are wrong:`, renderDistinct(wrong))
  if (text.exitCode !== (isFault(probeCase) ? 1 : 0))
    problems.push(`the probe as text exits with ${text.exitCode}`)
  problems.push(...statusMistakes(expectedStatusOf(probeCase), alarmsOf(status)))
  assert.ok(problems.length === 0, problems.join('\n'))
}

export function renderAnswers({ probeCase, probes, text, statusText }: CaseAnswers): string {
  const { name, about, client } = probeCase
  const answered = isFault(probeCase) ? probeCase.answered : 'all'
  return `${name}: ${about}
Requests of the client "${client}" that get an answer: ${answered}

# explain --probe -o json
${renderDistinct(probes)}

# explain --probe: exit code ${text.exitCode}
${text.stdout}
${text.stderr}
# status --cluster
${statusText}
`
}
