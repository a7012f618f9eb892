// Starves the processes of a benchmark.
import { spawn } from 'node:child_process'

/** Each process has a session of its own, and so its own share of the cores. It also ends when this one does. */
export function occupyCores(processes: number): Disposable {
  const children = Array.from({ length: processes }, () =>
    spawn('sh', ['-c', 'read -r go; while kill -0 $PPID; do :; done'], {
      stdio: ['pipe', 'ignore', 'ignore'],
      detached: true,
    }),
  )
  for (const { stdin } of children) stdin.end()
  return {
    [Symbol.dispose]() {
      for (const child of children) child.kill('SIGKILL')
    },
  }
}
