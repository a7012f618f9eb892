// Starts a Docker engine on machines where none runs: with its own socket and images, and without bridge and
// firewall rules, so that the machine's network stays as it is. Every process that uses the engine holds a
// shared lock. When the last one releases it, or dies, the engine ends. Its images stay for the next time.

import { mkdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import { holdLock, JOB_VARIABLE, startDetached } from '../lab/process.ts'
import { until } from '../lab/until.ts'
import { cacheDir } from '../setup/cache-dir.ts'
import { anyExists, DOCKERD } from '../setup/packages.ts'

type Env = Readonly<Record<string, string | undefined>>

/** Why no engine can be started here; undefined when one can. */
export async function whyNoEngine(): Promise<string | undefined> {
  if (process.getuid?.() !== 0) return 'no Docker engine answers, and starting one needs root'
  if (await anyExists(DOCKERD)) return undefined
  return 'no Docker engine answers, and there is no dockerd (package docker.io)'
}

export function engineDir(env: Env): string {
  return join(cacheDir(env), 'docker')
}

export interface Engine extends AsyncDisposable {
  readonly host: string
}

/** Starts the engine, or joins the one that other processes use already. */
export async function joinEngine(dir: string, say: (line: string) => void): Promise<Engine> {
  await mkdir(dir, { recursive: true, mode: 0o700 })
  const host = `unix://${join(dir, 'docker.sock')}`
  // Waits while an engine ends: its keeper then holds the lock exclusively.
  const use = await holdLock(join(dir, 'users'), 'shared')
  try {
    await using _ = await holdLock(join(dir, 'starting'))
    if (!(await isEngineUp(host))) await start(dir, host, say)
    return { host, [Symbol.asyncDispose]: async () => await use[Symbol.asyncDispose]() }
  } catch (error) {
    await use[Symbol.asyncDispose]()
    throw error
  }
}

export async function isEngineUp(host: string): Promise<boolean> {
  const argv = ['version', '--format', '{{.Server.Version}}']
  const { failed } = await execa('docker', argv, { env: { DOCKER_HOST: host }, reject: false })
  return !failed
}

/**
 * The engine's parent. Gets the exclusive lock when no process uses the engine any more, ends the engine, and
 * releases the lock afterwards. It opens the lock after starting the engine, which would inherit it otherwise.
 */
const KEEPER = `
users=$1; shift
setpriv --pdeathsig TERM "$@" &
exec 9>>"$users"
flock --exclusive 9
kill -TERM $!
wait $!`

async function start(dir: string, host: string, say: (line: string) => void): Promise<void> {
  say('no Docker engine answers: starting one for as long as it is needed')
  // Pid files of an engine that was killed. If another process has one of these pids by now, even a zombie,
  // dockerd takes itself for running and does not start.
  for (const left of ['pid', 'exec/containerd/containerd.pid']) {
    await rm(join(dir, left), { force: true })
  }
  const log = join(dir, 'log')
  await rm(log, { force: true })
  await makeHeavyGroup()
  const keeper = ['sh', '-c', KEEPER, 'docker-keeper', join(dir, 'users')]
  // The engine also serves other processes, so it must not end with the test that starts it.
  const shared = ['env', `--unset=${JOB_VARIABLE}`]
  await startDetached(log, [...shared, ...keeper, await dockerd(), ...engineFlags(dir, host)])
  try {
    await until('the Docker engine answers', () => isEngineUp(host), { timeoutMs: 60_000 })
  } catch (error) {
    const said = (await readFile(log, 'utf8')).trim().split('\n').slice(-5).join('\n')
    throw new Error(`dockerd does not answer; its last lines:\n${said}`, { cause: error })
  }
}

/** The containers' control group. */
const GROUP = 'ferrule'
/** The file that sets a group's weight, with cgroup v1 and v2, and eight times the default. */
const WEIGHTS = [
  ['/sys/fs/cgroup/cpu', 'cpu.shares', '8192'],
  ['/sys/fs/cgroup', 'cpu.weight', '800'],
] as const

/**
 * By default the kernel gives all containers together as much processor time as one process outside of them. On a busy
 * machine BFD sessions of containers would then go down.
 */
async function makeHeavyGroup(): Promise<void> {
  for (const [root, file, weight] of WEIGHTS) {
    if (!(await anyExists([join(root, 'cgroup.procs')]))) continue
    await mkdir(join(root, GROUP), { recursive: true })
    const path = join(root, GROUP, file)
    if (await anyExists([path])) await writeFile(path, weight)
  }
}

async function dockerd(): Promise<string> {
  const [debian = '', docker = ''] = DOCKERD
  return (await anyExists([debian])) ? debian : docker
}

function engineFlags(dir: string, host: string): string[] {
  return [
    `--host=${host}`,
    `--data-root=${join(dir, 'data')}`,
    `--exec-root=${join(dir, 'exec')}`,
    `--pidfile=${join(dir, 'pid')}`,
    // Only root may use the socket.
    '--group=root',
    '--exec-opt=native.cgroupdriver=cgroupfs',
    `--cgroup-parent=/${GROUP}`,
    '--bridge=none',
    '--iptables=false',
    '--ip6tables=false',
    '--ip-forward=false',
    '--log-level=warn',
  ]
}
