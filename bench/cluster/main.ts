// Measures Ferrule and MetalLB, one after the other in the same kind of cluster: the time for a new Service, the CPU time for
// 1,000 of them, and memory and CPU when all is quiet again.
import { setTimeout as delay } from 'node:timers/promises'
import { skipWithoutCluster } from '../../test/cluster/support/control-plane.ts'
import { requestCounts } from '../../test/cluster/support/request-counts.ts'
import { cpuMsOf, memoryMbOf } from '../../test/net/support/process-usage.ts'
import { serviceName } from '../../test/support/many-services.ts'
import type { Bench, BenchOptions, Row } from '../measure.ts'
import { buildProgram } from '../program.ts'
import { BenchServices, type ServiceTimes } from './services.ts'
import { type BenchCluster, ferrule, type LoadBalancer, metallb, openBenchCluster } from './site.ts'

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
  run: async (options) => {
    await using program = await buildProgram()
    const rows = await measure(ferrule(await program.command()), options)
    if (!options.hasBaselines) return rows
    const others = await measure(metallb, options)
    return rows.map((row) => {
      const samples = others.find(({ what }) => what === row.what)?.samples
      return samples ? { ...row, baseline: { what: 'MetalLB', samples } } : row
    })
  },
}

async function measure(balancer: LoadBalancer, { say }: BenchOptions): Promise<Row[]> {
  await using cluster = await openBenchCluster(balancer)
  await using services = new BenchServices(cluster)
  say(`${balancer.name}: one Service after another`)
  const empty = await timeServices(services, 'empty')
  say(`${balancer.name}: ${MANY} new Services`)
  const burst = await measureBurst(cluster, services)
  say(`${balancer.name}: idle`)
  const idle = await measureIdle(cluster)
  const full = await timeServices(services, 'full')
  const timeRow = (what: string, times: ServiceTimes[], step: keyof ServiceTimes): Row => ({
    what,
    unit: 'ms',
    samples: times.map((time) => time[step]),
  })
  return [
    ...idle,
    ...burst,
    timeRow('Service → accepted by the API server', empty, 'accepted'),
    { ...timeRow('Service → address, empty cluster', empty, 'address'), budget: 20 },
    { ...timeRow('Service → UPDATE from every node, empty cluster', empty, 'routes'), budget: 80 },
    timeRow(`Service → address, beside ${MANY}`, full, 'address'),
    timeRow(`Service → UPDATE from every node, beside ${MANY}`, full, 'routes'),
  ]
}

/**
 * The first two rounds only warm up. A full cluster keeps its new Services: after a deletion MetalLB's controller goes through
 * all others, and the next Service would wait seconds for that.
 */
async function timeServices(
  services: BenchServices,
  cluster: 'empty' | 'full',
): Promise<ServiceTimes[]> {
  const times: ServiceTimes[] = []
  for (let round = 0; round < ROUNDS + 2; round++) {
    await delay(BETWEEN_ROUNDS_MS)
    const name = `${cluster}-${round}`
    times.push(await services.time(name))
    if (cluster === 'empty') await services.removeLast(name)
  }
  return times.slice(2)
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
