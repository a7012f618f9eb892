// Reads the addresses of this machine's interfaces again and again. The kernel lists all of them each time: that takes 2 ms
// with 110 Pods, and 13 ms where kube-proxy in IPVS mode adds 10,000 Services. So such a node is read less often.
import { networkInterfaces } from 'node:os'

export type MachineInterfaces = ReturnType<typeof networkInterfaces>

export interface InterfaceWatchOptions {
  /** The time between two readings on a node with few interfaces. */
  readonly everyMs: number
  readonly onRead: (interfaces: MachineInterfaces) => void
  readonly read?: () => MachineInterfaces
  /** The CPU time of this process so far. The clock would also count the time that a busy machine lets it wait. */
  readonly cpuMs?: () => number
}

/** The readings take at most this share of a core, */
const CPU_SHARE = 1 / 1000
/** unless a change would stay unnoticed for longer than this. */
const PAUSE_MAX_MS = 10_000

/** The first reading comes after `everyMs`. */
export function watchInterfaces(options: InterfaceWatchOptions): Disposable {
  const { everyMs, onRead, read = networkInterfaces, cpuMs = processCpuMs } = options
  const look = (): void => {
    const before = cpuMs()
    const interfaces = read()
    const pauseMs = Math.min((cpuMs() - before) / CPU_SHARE, PAUSE_MAX_MS)
    timer = setTimeout(look, Math.max(everyMs, pauseMs)).unref()
    onRead(interfaces)
  }
  let timer = setTimeout(look, everyMs).unref()
  return { [Symbol.dispose]: () => clearTimeout(timer) }
}

function processCpuMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}
