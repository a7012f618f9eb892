// A reporter for `node --test`. Sends the runner one FileReport for each file when its last test ends. Needs
// --test-isolation=none, with which the files run one after the other in one process.
import { relative } from 'node:path'
import type { EventData } from 'node:test'
import type { TestEvent } from 'node:test/reporters'
import { inspect } from 'node:util'
import { ROOT } from '../support/repository/source.ts'
import { type FileReport, REPORT_MARK } from './file-report.ts'

type Ended = EventData.TestPass | EventData.TestFail

export default async function* sendReports(events: AsyncIterable<TestEvent>) {
  const titles = new Map<number, string>()
  let open: OpenReport | undefined
  for await (const { type, data } of events) {
    if (type === 'test:start') {
      const parent = titles.get(data.parentId ?? -1)
      titles.set(data.testId, parent === undefined ? data.name : `${parent} › ${data.name}`)
    }
    // The totals of `node --test` are diagnostics too, but have no file.
    if (type === 'test:diagnostic' && data.file) open?.figures.push(data.message)
    if (type !== 'test:pass' && type !== 'test:fail') continue
    const file = relative(ROOT, data.file ?? '')
    if (file !== open?.file) {
      yield send(open)
      open = new OpenReport(file)
    }
    open.add(data, titles.get(data.testId) ?? data.name)
  }
  yield send(open)
}

/** Returns the text to print. A guest has no channel to the runner, so test/guest/run.ts passes a line on. */
function send(open: OpenReport | undefined): string {
  if (!open) return ''
  if (!process.send) return `\n${REPORT_MARK}${JSON.stringify(open.report())}\n`
  process.send(open.report())
  return ''
}

class OpenReport {
  readonly file: string
  readonly figures: string[] = []
  #passed = 0
  #skipped = 0
  #seconds = 0
  readonly #failures: string[] = []
  readonly #reasons = new Set<string>()

  constructor(file: string) {
    this.file = file
  }

  add(test: Ended, title: string): void {
    const { details, nesting, skip } = test
    if (nesting === 0) this.#seconds += details.duration_ms / 1000
    if ('error' in details) {
      // A suite fails when one of its tests fails. That test has a report of its own.
      const { failureType } = details.error as { failureType?: string }
      if (failureType !== 'subtestsFailed') this.#failures.push(failureText(test, title))
    } else if (skip !== undefined) {
      this.#skipped++
      if (typeof skip === 'string') this.#reasons.add(skip)
    } else if (details.type !== 'suite') this.#passed++
  }

  report(): FileReport {
    return {
      file: this.file,
      passed: this.#passed,
      skipped: this.#skipped,
      seconds: this.#seconds,
      failures: this.#failures,
      figures: this.figures,
      skippedBecause: [...this.#reasons],
    }
  }
}

/** The lines of a stack trace that belong to Node. */
const NODE_FRAME = /\n +at .*\bnode:internal\/.*(?=\n|$)/g

function failureText({ file, line, details }: Ended, title: string): string {
  const { error } = details as EventData.TestFail['details']
  const place = file === undefined ? '' : ` (${relative(ROOT, file)}:${line})`
  const text = inspect(error.cause ?? error, { depth: 8 })
  return `✖ ${title}${place}\n${text.replaceAll(NODE_FRAME, '')}`
}
