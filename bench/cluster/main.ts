// Measures Ferrule and MetalLB in two equal clusters: the time for a new Service, the CPU time for 1,000 of them, and memory and CPU
// when all is quiet again. Both clusters run at once, because the speed of a virtual machine changes within minutes.
import { setTimeout as delay } from 'node:timers/promises'
import { skipWithoutCluster } from '../../test/cluster/support/control-plane.ts'
import { requestCounts } from '../../test/cluster/support/request-counts.ts'
import { cpuMsOf, memoryMbOf } from '../../test/net/support/process-usage.ts'
import { serviceName } from '../../test/support/many-services.ts'
import type { Bench, Row } from '../measure.ts'
import { buildProgram } from '../program.ts'
import { BenchServices, type ServiceTimes } from './services.ts'
import { type BenchCluster, ferrule, metallb, openBenchCluster } from './site.ts'

const MANY = 1000
const ROUNDS = 20
/** Lets the statuses of the last round end, which would share the cores with the next one. */
const BETWEEN_ROUNDS_MS = 300
/** A burst has ended when the roles send at most so many requests between two looks. The controller renews its Lease. */
const QUIET = { requests: 3, lookMs: 2_000 }
/** Both runtimes collect the garbage of a burst. That is no work of an idle process. */
const SETTLE_MS = 20_000
const IDLE_MS = 30_000

export const bench: Bench = {
  about: 'three nodes, two routers and 1,000 Services, beside MetalLB in native mode',
  whyNot: async () => (await skipWithoutCluster()) || undefined,
  run: async ({ hasBaselines, say }) => {
    await using stack = new AsyncDisposableStack()
    const program = stack.use(await buildProgram())
    const clusters: BenchCluster[] = []
    for (const balancer of [ferrule(await program.command()), ...(hasBaselines ? [metallb] : [])]) {
      clusters.push(stack.use(await openBenchCluster(balancer)))
    }
    const users = clusters.map((cluster) => stack.use(new BenchServices(cluster)))
    say('one Service after another')
    const empty = await timeServices(users, 'empty')
    say(`${MANY} new Services`)
    const bursts: Row[][] = []
    for (const [at, cluster] of clusters.entries())
      bursts.push(await measureBurst(cluster, users[at]!))
    say('idle')
    const idle = await Promise.all(clusters.map(measureIdle))
    const full = await timeServices(users, 'full')
    const [rows = [], others = []] = clusters.map((_, at) => [
      ...idle[at]!,
      ...bursts[at]!,
      ...timeRows(empty[at]!, full[at]!),
    ])
    return rows.map((row) => {
      const samples = others.find(({ what }) => what === row.what)?.samples
      return samples ? { ...row, baseline: { what: 'MetalLB', samples } } : row
    })
  },
}

function timeRows(empty: readonly ServiceTimes[], full: readonly ServiceTimes[]): Row[] {
  const row = (what: string, times: readonly ServiceTimes[], step: keyof ServiceTimes): Row => ({
    what: `Service → ${what}`,
    unit: 'ms',
    samples: times.map((time) => time[step]),
  })
  return [
    row('accepted by the API server', empty, 'accepted'),
    { ...row('address, empty cluster', empty, 'address'), budget: 20 },
    { ...row('UPDATE from every node, empty cluster', empty, 'routes'), budget: 80 },
    row(`address, beside ${MANY}`, full, 'address'),
    row(`UPDATE from every node, beside ${MANY}`, full, 'routes'),
  ]
}

/**
 * The clusters take turns, and the first two rounds only warm up. A full cluster keeps its new Services: after a deletion
 * MetalLB's controller goes through all others, and the next Service would wait seconds for that.
 */
async function timeServices(
  users: readonly BenchServices[],
  state: 'empty' | 'full',
): Promise<ServiceTimes[][]> {
  const times = users.map((): ServiceTimes[] => [])
  for (let round = 0; round < ROUNDS + 2; round++) {
    const name = `${state}-${round}`
    for (const [at, user] of users.entries()) {
      await delay(BETWEEN_ROUNDS_MS)
      times[at]!.push(await user.time(name))
      if (state === 'empty') await user.removeLast(name)
    }
  }
  return times.map((all) => all.slice(2))
}

/** Creates one Service after another, as `kubectl apply` does. The burst ends with the last status. */
async function measureBurst(cluster: BenchCluster, services: BenchServices): Promise<Row[]> {
  const requestsBefore = await untilQuiet(cluster)
  const cpuSince = await startCpuClock(cluster)
  let last = 0
  for (let at = 0; at < MANY; at++) last = (await services.create(serviceName('many', at))).accepted
  const heard: number[] = []
  for (const hearing of cluster.hearings) heard.push(await hearing.counts(MANY))
  const requests = (await untilQuiet(cluster)) - requestsBefore
  const { speakers, controller, frr } = await cpuSince()
  const cpuRow = (who: string, ms: readonly number[]): Row => ({
    what: `CPU of ${who} for ${MANY} new Services`,
    unit: 's',
    samples: [sum(ms) / 1000],
  })
  return [
    { ...cpuRow('three speakers', speakers), budget: 30 },
    ...(frr.length > 0 ? [cpuRow('their FRR', frr)] : []),
    cpuRow('the controller', controller),
    { what: 'requests for each of them', unit: 'requests', samples: [requests / MANY] },
    { what: 'the last of them → all routes', unit: 'ms', samples: [Math.max(...heard) - last] },
  ]
}

async function measureIdle(cluster: BenchCluster): Promise<Row[]> {
  await delay(SETTLE_MS)
  const cpuSince = await startCpuClock(cluster)
  await delay(IDLE_MS)
  const spent = await cpuSince()
  const memory = await ofEach(cluster, (pid) => memoryMbOf(pid, 'VmRSS'))
  const own = await ofEach(cluster, (pid) => memoryMbOf(pid, 'RssAnon'))
  const shares = (ms: readonly number[]) => ms.map((one) => (one / IDLE_MS) * 100)
  const frr: Row[] = [
    { what: 'FRR of a node, without pages of files', unit: 'MB', samples: own.frr },
    { what: 'idle FRR of a node, share of a core', unit: '%', samples: shares(spent.frr) },
  ]
  return [
    { what: 'speaker, resident memory', unit: 'MB', samples: memory.speakers, budget: 105 },
    { what: 'speaker, without pages of files', unit: 'MB', samples: own.speakers },
    { what: 'controller, resident memory', unit: 'MB', samples: memory.controller, budget: 90 },
    { what: 'controller, without pages of files', unit: 'MB', samples: own.controller },
    {
      what: 'idle speaker, share of a core',
      unit: '%',
      samples: shares(spent.speakers),
      budget: 0.5,
    },
    { what: 'idle controller, share of a core', unit: '%', samples: shares(spent.controller) },
    ...(cluster.frrs.length > 0 ? frr : []),
  ]
}

/** One figure for each process; for FRR, the sum of the daemons of each node. */
type Usage = Readonly<Record<'speakers' | 'controller' | 'frr', readonly number[]>>

async function ofEach(
  { speakers, controller, frrs }: BenchCluster,
  read: (pid: number) => Promise<number>,
): Promise<Usage> {
  const ofDaemons = frrs.map(async (frr) =>
    sum(await Promise.all(frr.daemons.map(async (name) => read((await frr.pid(name))!)))),
  )
  return {
    speakers: await Promise.all(speakers.map(({ pid }) => read(pid))),
    controller: [await read(controller.pid)],
    frr: await Promise.all(ofDaemons),
  }
}

/** Returns a function for the CPU time since this call, in milliseconds. */
async function startCpuClock(cluster: BenchCluster): Promise<() => Promise<Usage>> {
  const before = await ofEach(cluster, cpuMsOf)
  return async () => {
    const now = await ofEach(cluster, cpuMsOf)
    const since = (who: keyof Usage) => now[who].map((ms, at) => ms - before[who][at]!)
    return { speakers: since('speakers'), controller: since('controller'), frr: since('frr') }
  }
}

/** Resolves with the number of requests that the roles have sent so far. */
async function untilQuiet({ plane }: BenchCluster): Promise<number> {
  const login = await plane.server.access()
  for (let before = Number.NEGATIVE_INFINITY; ; await delay(QUIET.lookMs)) {
    const { byRoles } = await requestCounts(login)
    if (byRoles - before <= QUIET.requests) return byRoles
    before = byRoles
  }
}

const sum = (values: readonly number[]): number => values.reduce((all, one) => all + one, 0)
