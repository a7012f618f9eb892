// The flags `-o` and `-w` as users know them from kubectl, for the commands that answer a question.
import { setTimeout as delay } from 'node:timers/promises'
import { stringify } from 'yaml'
import { booleanFlag, choiceFlag, type Flag, UsageError } from '../program/flags.ts'
import { printData } from '../program/print.ts'

export type OutputFormat = 'text' | 'wide' | 'json' | 'yaml'

/** `json` and `wide` complete the help of the command. */
export const outputFlags = ({ json, wide }: { readonly json: string; readonly wide: string }) => ({
  output: {
    ...choiceFlag<OutputFormat>(
      `Format of the output. json and yaml have the same fields. wide: ${wide}`,
      ['text', 'wide', 'json', 'yaml'],
      'text',
    ),
    short: 'o',
  },
  json: booleanFlag(`The same as -o json. ${json}`.trim()),
})

export const watchFlag = (about: string): Flag<boolean> => ({ ...booleanFlag(about), short: 'w' })

export function formatOf({
  output,
  json,
}: {
  readonly output: OutputFormat
  readonly json: boolean
}): OutputFormat {
  if (json && output !== 'text' && output !== 'json') {
    throw new UsageError(`--json and -o ${output} contradict each other`)
  }
  return json ? 'json' : output
}

export const isData = (format: OutputFormat): boolean => format === 'json' || format === 'yaml'

/** Takes the text of JSON, so that both formats have the same values. Each YAML document begins with its separator. */
export function printAs(format: OutputFormat, json: string): void {
  if (format !== 'yaml') printData(json)
  else printData(`---\n${stringify(JSON.parse(json), { lineWidth: 0, version: '1.1' }).trimEnd()}`)
}

/** Waiting takes most of the time, however large the cluster is. */
const PAUSE_FACTOR = 5

/** Yields one answer after the other, until the signal aborts. */
export async function* repeatedly<Answer>(
  ask: () => Promise<Answer>,
  { everyMs, signal }: { readonly everyMs: number; readonly signal: AbortSignal },
): AsyncGenerator<Answer, void> {
  try {
    while (!signal.aborted) {
      const before = performance.now()
      const answer = await ask()
      const pauseMs = Math.max(everyMs, (performance.now() - before) * PAUSE_FACTOR)
      if (!signal.aborted) yield answer
      await delay(pauseMs, undefined, { signal })
    }
  } catch (error) {
    // Ctrl-C is no failure.
    if (!signal.aborted) throw error
  }
}
