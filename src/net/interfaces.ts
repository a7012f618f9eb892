// Reads the addresses of this machine's interfaces, and their VRFs. The kernel lists all addresses each time: that takes 2 ms
// with 110 Pods, and 13 ms where kube-proxy in IPVS mode adds 10,000 Services. So such a node is read less often.

import { readFileSync } from 'node:fs'
import { networkInterfaces } from 'node:os'
import { alignedMs, processCpuMs } from '../tasks/repeat.ts'
import { DEFAULT_VRF, type Machine } from './machine.ts'

export const readMachine = (): Machine => ({ interfaces: networkInterfaces(), vrfOf })

/** IFF_MASTER and IFF_NOARP (linux/if.h). The kernel shows no type for the device of a VRF; a bond has one. */
const VRF_FLAGS = 0x400 | 0x80

function vrfOf(name: string): string | undefined {
  if (name.includes('/') || !readOfInterface(`${name}/flags`)) return undefined
  for (const device of [name, `${name}/master`]) {
    if ((Number(readOfInterface(`${device}/flags`)) & VRF_FLAGS) !== VRF_FLAGS) continue
    const facts = readOfInterface(`${device}/uevent`)
    if (!facts.includes('DEVTYPE=bond')) return /^INTERFACE=(.+)$/m.exec(facts)?.[1]
  }
  return DEFAULT_VRF
}

/** Empty when the interface does not exist, is just being deleted, or /sys is not readable. */
function readOfInterface(path: string): string {
  try {
    return readFileSync(`/sys/class/net/${path}`, 'utf8')
  } catch {
    return ''
  }
}

export interface InterfaceWatchOptions {
  /** The time between two readings on a node with few interfaces. */
  readonly everyMs: number
  readonly onRead: (machine: Machine) => void
  readonly read?: () => Machine
  /** The CPU time of this process so far. The clock would also count the time that a busy machine lets it wait. */
  readonly cpuMs?: () => number
}

/** The readings take at most this share of a core, */
const CPU_SHARE = 1 / 1000
/** unless a change would stay unnoticed for longer than this. */
const PAUSE_MAX_MS = 10_000

/** The first reading comes after `everyMs`. */
export function watchInterfaces(options: InterfaceWatchOptions): Disposable {
  const { everyMs, onRead, read = readMachine, cpuMs = processCpuMs } = options
  const look = (): void => {
    const before = cpuMs()
    const machine = read()
    const pauseMs = Math.min((cpuMs() - before) / CPU_SHARE, PAUSE_MAX_MS)
    timer = setTimeout(look, alignedMs(Math.max(everyMs, pauseMs))).unref()
    onRead(machine)
  }
  let timer = setTimeout(look, everyMs).unref()
  return { [Symbol.dispose]: () => clearTimeout(timer) }
}
