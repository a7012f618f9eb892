// Runs one job as a process. Tests send reports (send-reports.ts). A check counts as one test, and so does a
// process that ends before its last report.
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { delimiter, join } from 'node:path'
import { ROOT } from '../support/repository/source.ts'
import type { FileReport } from './file-report.ts'
import { type Job, needsRoot } from './jobs.ts'
import { endLeftProcesses, markAsJob, removeLeftNamespaces } from './leftovers.ts'

/** A job that takes longer hangs, and is ended. The set-up has no limit, because it may build Go programs. */
const LIMIT_MS = 20 * 60_000
/** Characters to keep of a job's output. The last ones are the most useful. */
const OUTPUT_MAX = 20_000

const ENV = {
  // The drills try the other versions.
  TEST_FRR: 'images',
  // API servers, kubectl, Helm and the compiler spend a sixth of their time on garbage with Go's default.
  GOGC: '250',
  ...process.env,
  PATH: [join(ROOT, 'node_modules/.bin'), process.env.PATH].join(delimiter),
  // Tests start Ferrule hundreds of times. With compiled code at hand each start takes a third less processor time.
  NODE_COMPILE_CACHE: join(ROOT, '.cache/compiled'),
  FERRULE_TEST_MAIN: join(ROOT, 'dist/main.js'),
}

const running = new Set<ChildProcess>()

/** `node --test` disposes of nothing after SIGTERM either, and ignores it while it computes. */
const STOP_SIGNAL = 'SIGKILL'

export function stopJobs(): void {
  for (const child of running) child.kill(STOP_SIGNAL)
}

export interface JobEnd {
  readonly seconds: number
  readonly hasFailed: boolean
  /** The output of a job that failed, besides its reports. */
  readonly output: string
}

export async function runJob(job: Job, onReport: (report: FileReport) => void): Promise<JobEnd> {
  const started = performance.now()
  // A package that the set-up installs may start a service, which must stay.
  const [command = '', ...args] = job.tier === 'set-up' ? job.argv : markAsJob(job.argv)
  const env = { ...ENV, ...job.env }
  const stdio = ['ignore', 'pipe', 'pipe', 'ipc'] as const
  const timeout = job.tier === 'set-up' ? undefined : LIMIT_MS
  const child = spawn(command, args, {
    cwd: ROOT,
    env,
    stdio: [...stdio],
    timeout,
    killSignal: STOP_SIGNAL,
  })
  const closed = once(child, 'close')
  running.add(child)
  let output = ''
  for (const stream of [child.stdout, child.stderr]) {
    stream?.setEncoding('utf8').on('data', (text: string) => {
      // The set-up may take minutes, so it shows its progress.
      if (job.tier === 'set-up') process.stderr.write(text)
      else output = (output + text).slice(-OUTPUT_MAX)
    })
  }
  const reports: FileReport[] = []
  child.on('message', (message) => {
    const report = message as FileReport
    // The job's name includes the version of FRR or of the API server.
    const { name } = job
    reports.push({ ...report, file: name.startsWith(report.file) ? name : report.file })
    onReport(reports.at(-1)!)
  })
  const [code, signal] = await once(child, 'exit')
  running.delete(child)
  // A process that is left may keep the job's output open.
  await endLeftProcesses()
  if (code !== 0 && needsRoot(job)) await removeLeftNamespaces()
  await closed

  const seconds = (performance.now() - started) / 1000
  let failure: string | undefined
  if (child.killed) failure = 'was stopped before its end'
  else if (code !== 0) failure = `ended with ${signal ?? `code ${code}`}`
  else if (reports.length === 0 && job.expects === 'tests') failure = 'ran no test'

  const hasFailed = failure !== undefined
  const isExplained = !child.killed && reports.some(({ failures }) => failures.length > 0)
  if (reports.length === 0 || (hasFailed && !isExplained)) {
    const failures = hasFailed ? [`✖ ${job.name} ${failure}`] : []
    const passed = hasFailed || job.expects ? 0 : 1
    const nothingElse = { skipped: 0, figures: [], skippedBecause: [] }
    onReport({ file: job.name, passed, seconds, failures, ...nothingElse })
  }
  return { seconds, hasFailed, output: hasFailed ? output.trim() : '' }
}
