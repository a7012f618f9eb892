// Reads what a running process uses, from /proc.
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'

/** CPU time of all its threads so far, in milliseconds. */
export async function cpuMsOf(pid: number): Promise<number> {
  const dir = `/proc/${pid}/task`
  const spent = (await readdir(dir)).map(async (thread) => {
    const text = await readFile(join(dir, thread, 'schedstat'), 'utf8')
    return Number(text.split(' ')[0]) / 1e6
  })
  return (await Promise.all(spent)).reduce((sum, ms) => sum + ms, 0)
}

/** In MB of 10^6 bytes. */
export async function memoryMbOf(
  pid: number,
  field: 'VmRSS' | 'VmHWM' | 'RssAnon',
): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8')
  return (Number(new RegExp(`${field}:\\s+(\\d+) kB`).exec(status)?.[1]) * 1024) / 1e6
}
