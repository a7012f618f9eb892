// Prints a line for each file when it ends, every failure in full, and a last line with the totals, which CI
// reads.
import type { FileReport } from './file-report.ts'

export class Results {
  #reports: FileReport[] = []
  /** First attempts of jobs that ran again. */
  readonly #firstAttempts: FileReport[] = []

  add(report: FileReport): void {
    this.#reports.push(report)
    const { file, passed, skipped, seconds, failures } = report
    const mark = failures.length > 0 ? '✖' : passed > 0 ? '✔' : '–'
    const counts = { passed, failed: failures.length, skipped }
    const told = Object.entries(counts).filter(([, count]) => count > 0)
    const words = told.map(([what, count]) => `${count} ${what}`).join(', ')
    console.log(
      `${mark} ${file}: ${words || 'no tests'}, ${seconds.toFixed(seconds < 10 ? 1 : 0)} s`,
    )
    for (const failure of failures) console.log(`\n${failure}\n`)
  }

  /** Call this before a failed job runs again. Only its second attempt counts. */
  forget(job: string): void {
    this.#firstAttempts.push(...this.#reports.filter(({ file }) => file === job))
    this.#reports = this.#reports.filter(({ file }) => file !== job)
  }

  /** Prints the totals. Returns true when everything passed. */
  end(seconds: number): boolean {
    const skippedBecause = Object.groupBy(
      this.#reports.flatMap(({ file, skippedBecause }) =>
        skippedBecause.map((reason) => ({ file, reason })),
      ),
      ({ reason }) => reason,
    )
    for (const [reason, files = []] of Object.entries(skippedBecause)) {
      console.log(`\nskipped: ${reason}\n  ${files.map(({ file }) => file).join('\n  ')}`)
    }
    const failures = titlesOf(this.#reports)
    const hasFailed = new Set(this.#reports.filter(fails).map(({ file }) => file))
    const unstable = titlesOf(this.#firstAttempts.filter(({ file }) => !hasFailed.has(file)))
    if (unstable.length > 0) {
      console.log(`\nunstable, passed only at the second attempt:\n  ${unstable.join('\n  ')}`)
    }
    if (failures.length > 0) console.log(`\n${failures.join('\n')}`)
    const sum = (count: (report: FileReport) => number) =>
      this.#reports.reduce((total, report) => total + count(report), 0)
    const passed = sum((report) => report.passed)
    const skipped = sum((report) => report.skipped)
    console.log(`\n${Math.round(seconds)} s`)
    console.log(`${passed} passed, ${failures.length} failed, ${skipped} skipped`)
    return failures.length === 0 && passed + skipped > 0
  }
}

const fails = ({ failures }: FileReport): boolean => failures.length > 0

const titlesOf = (reports: readonly FileReport[]): string[] =>
  reports.flatMap(({ file, failures }) =>
    failures.map((failure) => {
      const [title, ...lines] = failure.split('\n')
      return `${title} in ${file}: ${causeIn(lines)}`
    }),
  )

const CAUSE_MAX = 600

/** The error in one line, without its stack. Some CI systems show only the end of a log. */
const causeIn = (lines: readonly string[]): string =>
  lines
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('at '))
    .join(' ')
    .slice(0, CAUSE_MAX)
