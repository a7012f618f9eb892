// Prints a line for each file when it ends, every failure in full, the time of each stage and tier, and a last line
// with the totals, which CI reads.
import type { FileReport } from './file-report.ts'

export class Results {
  readonly #reports: FileReport[] = []
  /** Lines of the summary, for the stages that have ended. */
  readonly #stages: string[] = []
  /** The jobs of the present stage, and the place of its first report. */
  #jobs: { readonly tier: string; readonly seconds: number }[] = []
  #firstReport = 0

  add(report: FileReport): void {
    this.#reports.push(report)
    const { file, passed, skipped, seconds, failures, figures } = report
    const mark = failures.length > 0 ? '✖' : passed > 0 ? '✔' : '–'
    const counts = { passed, failed: failures.length, skipped }
    const told = Object.entries(counts).filter(([, count]) => count > 0)
    const words = told.map(([what, count]) => `${count} ${what}`).join(', ')
    console.log(
      `${mark} ${file}: ${words || 'no tests'}, ${seconds.toFixed(seconds < 10 ? 1 : 0)} s`,
    )
    for (const figure of figures) console.log(`    ${figure}`)
    for (const failure of failures) console.log(`\n${failure}\n`)
  }

  addJob(tier: string, seconds: number): void {
    this.#jobs.push({ tier, seconds })
  }

  /** Jobs run side by side, so the times of the tiers add up to more than the time of the stage. */
  endStage(name: string, seconds: number): void {
    const totals = totalsOf(this.#reports.slice(this.#firstReport))
    this.#stages.push(`${name}: ${Math.round(seconds)} s, ${totals}`)
    for (const [tier, jobs] of Map.groupBy(this.#jobs, ({ tier }) => tier)) {
      const sum = Math.round(jobs.reduce((total, job) => total + job.seconds, 0))
      const count = `${jobs.length} ${jobs.length === 1 ? 'job' : 'jobs'}`
      this.#stages.push(`  ${tier.padEnd(13)}${String(sum).padStart(5)} s in ${count}`)
    }
    this.#jobs = []
    this.#firstReport = this.#reports.length
  }

  /** Prints the totals. Returns true when there was a test, and none has failed. */
  end(): boolean {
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
    console.log(`\n${this.#stages.join('\n')}`)
    if (failures.length > 0) console.log(`\n${failures.join('\n')}`)
    console.log(`\n${totalsOf(this.#reports)}`)
    return (
      failures.length === 0 && this.#reports.some(({ passed, skipped }) => passed + skipped > 0)
    )
  }
}

function totalsOf(reports: readonly FileReport[]): string {
  const sum = (count: (report: FileReport) => number) =>
    reports.reduce((total, report) => total + count(report), 0)
  const failed = sum(({ failures }) => failures.length)
  return `${sum(({ passed }) => passed)} passed, ${failed} failed, ${sum(({ skipped }) => skipped)} skipped`
}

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
