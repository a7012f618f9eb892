// Ends what a job has left running. A job that is stopped or crashes disposes of nothing, and its daemons have left its
// process group. So every process inherits the ID of its job in a variable, as every network namespace has it in its name.
import { readdir, readFile, readlink } from 'node:fs/promises'
import { removeOrphanNamespaces } from '../../tools/lab/netns.ts'
import { isRunning, JOB_VARIABLE, kill } from '../../tools/lab/process.ts'
import { until } from '../../tools/lab/until.ts'

const IS_LINUX = process.platform === 'linux'

/** A run in a container counts its processes separately, so a process ID means something only together with this. */
const PID_NAMESPACE = IS_LINUX ? await readlink('/proc/self/ns/pid') : ''

/** The shell becomes the job, and so has the job's process ID. */
export function markAsJob(argv: readonly string[]): string[] {
  return ['sh', '-c', `${JOB_VARIABLE}="${PID_NAMESPACE}$$" exec "$@"`, 'sh', ...argv]
}

/** Ends the processes of all jobs that no longer run, also those of an earlier run whose runner was killed. */
export async function endLeftProcesses(): Promise<void> {
  if (!IS_LINUX) return
  // A process may start another one just before it ends.
  await until('the processes of ended jobs end', async () => {
    const pids = (await readdir('/proc')).map(Number).filter(Number.isInteger)
    const jobs = await Promise.all(pids.map(jobOf))
    const left = pids.filter((_, at) => jobs[at] !== undefined && !isRunning(jobs[at]))
    for (const pid of left) kill(pid, 'SIGKILL')
    return left.length === 0
  })
}

/** This also stops the containers of kubelets and routers, because their processes run in these namespaces. */
export async function removeLeftNamespaces(): Promise<void> {
  if (IS_LINUX && process.getuid?.() === 0) await removeOrphanNamespaces()
}

/** The process has ended meanwhile, or belongs to another user. */
const UNREADABLE = ['ENOENT', 'ESRCH', 'EACCES', 'EPERM']

async function jobOf(pid: number): Promise<number | undefined> {
  const start = `${JOB_VARIABLE}=${PID_NAMESPACE}`
  try {
    const variables = (await readFile(`/proc/${pid}/environ`, 'utf8')).split('\0')
    const mark = variables.find((variable) => variable.startsWith(start))
    return mark === undefined ? undefined : Number(mark.slice(start.length))
  } catch (error) {
    if (UNREADABLE.includes((error as NodeJS.ErrnoException).code ?? '')) return undefined
    throw error
  }
}
