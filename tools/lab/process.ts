// Processes without a Node handle: daemons that detach, children that outlive Ferrule, what a crash left
// behind. And a lock that such processes share.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { open, readFile } from 'node:fs/promises'
import { until } from './until.ts'

/** The test runner ends every process that has this variable when the job that it names has ended. */
export const JOB_VARIABLE = 'FERRULE_TEST_JOB'

/** The state letter in /proc/PID/stat; undefined when there is no such process. */
function stateOf(pid: number): string | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
    // The name is in brackets and may contain any character, even a bracket.
    return stat.slice(stat.lastIndexOf(')') + 2)[0]
  } catch (error) {
    if (isGone(error)) return undefined
    throw error
  }
}

/** False for a zombie too: it runs no code, and its parent may never reap it. */
export function isRunning(pid: number): boolean {
  const state = stateOf(pid)
  return state !== undefined && state !== 'Z' && state !== 'X'
}

/** Sends a signal. Does nothing when the process has ended already. */
export function kill(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal)
  } catch (error) {
    if (!isGone(error)) throw error
  }
}

/** Sends SIGTERM, and SIGKILL when the process still runs after `graceMs`. Resolves when it has ended. */
export async function endProcess(pid: number, graceMs = 3000): Promise<void> {
  kill(pid, 'SIGTERM')
  try {
    await until(`process ${pid} ends`, () => !isRunning(pid), { timeoutMs: graceMs })
  } catch {
    kill(pid, 'SIGKILL')
    await until(`process ${pid} ends after SIGKILL`, () => !isRunning(pid))
  }
}

/** Runs a program to its end. Its output goes to a file, because a daemon it starts may keep it open. */
export async function runInto(path: string, argv: readonly string[]): Promise<void> {
  await using output = await open(path, 'w')
  const [file = '', ...args] = argv
  const child = spawn(file, args, { stdio: ['ignore', output.fd, output.fd] })
  const [code, signal] = await once(child, 'exit')
  if (code === 0) return
  const printed = (await readFile(path, 'utf8')).trim()
  throw new Error(`${argv.join(' ')}: ${signal ?? `exit code ${code}`}: ${printed}`)
}

/** Starts a program that outlives this process, and appends its output to a file. Returns its pid. */
export async function startDetached(path: string, argv: readonly string[]): Promise<number> {
  await using output = await open(path, 'a')
  const [file = '', ...args] = argv
  const child = spawn(file, args, { stdio: ['ignore', output.fd, output.fd], detached: true })
  await once(child, 'spawn')
  child.unref()
  return child.pid!
}

function isGone(error: unknown): boolean {
  const code = (error as NodeJS.ErrnoException).code
  return code === 'ENOENT' || code === 'ESRCH'
}

/** Any number of processes may hold a shared lock at once, but only while none holds it exclusively. */
export type LockKind = 'exclusive' | 'shared'

/**
 * Waits for a lock between processes. The kernel's flock, held by a child process that ends with this one,
 * so a crash never leaves it locked. Creates the file, which stays.
 */
export async function holdLock(
  path: string,
  kind: LockKind = 'exclusive',
): Promise<AsyncDisposable> {
  const child = spawn('flock', [`--${kind}`, path, 'sh', '-c', 'echo held; exec cat'], {
    stdio: ['pipe', 'pipe', 'inherit'],
    // Ctrl-C reaches this process only: the lock is released after the work it protects, not before.
    detached: true,
  })
  const exited = once(child, 'exit')
  const held = await Promise.race([once(child.stdout, 'data'), exited])
  if (String(held[0]).trim() !== 'held')
    throw new Error(`flock ${path} ended before it had the lock`)
  return {
    [Symbol.asyncDispose]: async () => {
      child.stdin.end()
      await exited
    },
  }
}
