// The result of one test file. The process that runs the tests sends it (send-reports.ts), and the runner
// prints it.

export interface FileReport {
  /** From the root of the repository. */
  readonly file: string
  readonly passed: number
  readonly skipped: number
  readonly seconds: number
  /** Each failed test with its error, ready to be printed. */
  readonly failures: readonly string[]
  /** The diagnostics of the tests: figures with their limits, and seeds. */
  readonly figures: readonly string[]
  /** Reasons why tests were skipped, each once. */
  readonly skippedBecause: readonly string[]
}

/** Starts a line of output that holds a report as JSON. */
export const REPORT_MARK = 'file report: '
