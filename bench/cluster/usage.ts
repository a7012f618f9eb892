// Reads what the processes of a cluster use.
import { setTimeout as delay } from 'node:timers/promises'
import { requestCounts } from '../../test/cluster/support/request-counts.ts'
import { cpuMsOf } from '../../test/support/site/process-usage.ts'
import type { BenchCluster } from './site.ts'

/** A burst has ended when the roles send at most so many requests between two looks. The controller renews its Lease. */
const QUIET = { requests: 3, lookMs: 2_000 }

/** The runtimes collect the garbage of a burst, and V8 does so twice more, 105 s apart. That is no work of an idle process. */
export const SETTLE_MS = 250_000

/** One figure for each process; for FRR, the sum of the daemons of each node. */
type Usage = Readonly<Record<'speakers' | 'controller' | 'frr', readonly number[]>>

export async function ofEach(
  { speakers, controllers, frrs }: BenchCluster,
  read: (pid: number) => Promise<number>,
): Promise<Usage> {
  const ofDaemons = frrs.map(async (frr) =>
    sum(await Promise.all(frr.daemons.map(async (name) => read((await frr.pid(name))!)))),
  )
  return {
    speakers: await Promise.all(speakers.map(({ pid }) => read(pid))),
    controller: await Promise.all(controllers.map(({ pid }) => read(pid))),
    frr: await Promise.all(ofDaemons),
  }
}

/** Returns a function for the CPU time since this call, in milliseconds. */
export async function startCpuClock(cluster: BenchCluster): Promise<() => Promise<Usage>> {
  const before = await ofEach(cluster, cpuMsOf)
  return async () => {
    const now = await ofEach(cluster, cpuMsOf)
    const since = (who: keyof Usage) => now[who].map((ms, at) => ms - before[who][at]!)
    return { speakers: since('speakers'), controller: since('controller'), frr: since('frr') }
  }
}

/** Resolves with the number of requests that the roles have sent so far. */
export async function untilQuiet({ plane }: BenchCluster): Promise<number> {
  const login = await plane.server.access()
  for (let before = Number.NEGATIVE_INFINITY; ; await delay(QUIET.lookMs)) {
    const { byRoles } = await requestCounts(login)
    if (byRoles - before <= QUIET.requests) return byRoles
    before = byRoles
  }
}

export const sum = (values: readonly number[]): number => values.reduce((all, one) => all + one, 0)
