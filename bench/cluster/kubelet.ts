// The two things that a kubelet adds to an idle process: probes, and a cgroup that counts its memory.
import { existsSync } from 'node:fs'
import { mkdtemp, readFile, rmdir } from 'node:fs/promises'
import { join } from 'node:path'
import type { Netns } from '../../tools/lab/netns.ts'
import { endProcess, startDetached } from '../../tools/lab/process.ts'
import { until } from '../../tools/lab/until.ts'

const CGROUPS = existsSync('/sys/fs/cgroup/memory')
  ? { root: '/sys/fs/cgroup/memory', own: /:memory:(.*)/, usage: 'memory.usage_in_bytes' }
  : { root: '/sys/fs/cgroup', own: /^0::(.*)/m, usage: 'memory.current' }

/** Returns the start of a command that runs the rest in a new cgroup. */
export async function inCgroup(stack: AsyncDisposableStack): Promise<string[]> {
  const dir = await mkdtemp(join(CGROUPS.root, 'ferrule-bench-'))
  stack.defer(async () => void (await until(`${dir} is empty`, () => rmdir(dir).then(() => true))))
  // `ip netns exec` has mounted another /sys.
  const procs = `/proc/${process.pid}/root${dir}/cgroup.procs`
  return ['sh', '-ec', 'echo $$ >"$0"; exec "$@"', procs]
}

/** As `kubectl top` shows it. It lacks the program's files, which were in the cache before. */
export async function workingSetMbOf(pid: number): Promise<number> {
  const [, path = ''] = CGROUPS.own.exec(await readFile(`/proc/${pid}/cgroup`, 'utf8'))!
  const read = (file: string): Promise<string> => readFile(join(CGROUPS.root, path, file), 'utf8')
  const [, inactive] = /^inactive_file (\d+)/m.exec(await read('memory.stat'))!
  return (Number(await read(CGROUPS.usage)) - Number(inactive)) / 1e6
}

const PROBE = 'while sleep "$0"; do curl -sSf -m 1 --noproxy "*" -o /dev/null "$1"; done'

export interface Probed {
  readonly netns: Netns
  readonly logPath: string
  /** The period in seconds, by URL. */
  readonly periods: Readonly<Record<string, number>>
}

export async function startProbes(stack: AsyncDisposableStack, probed: Probed): Promise<void> {
  for (const [url, seconds] of Object.entries(probed.periods)) {
    const argv = probed.netns.command(['sh', '-c', PROBE, `${seconds}`, url])
    const pid = await startDetached(probed.logPath, argv)
    stack.defer(() => endProcess(pid))
  }
}
