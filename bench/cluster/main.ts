// Measures Ferrule and MetalLB in two equal clusters, for two set-ups: the CPU time for new Services, and memory and CPU when all
// is quiet again. Both clusters run at once, because the speed of a virtual machine changes within minutes.
import { setTimeout as delay } from 'node:timers/promises'
import { skipWithoutCluster } from '../../test/cluster/support/control-plane.ts'
import { openVisitor } from '../../test/cluster/support/visitor.ts'
import { serviceName } from '../../test/support/objects/many-services.ts'
import { memoryMbOf } from '../../test/support/site/process-usage.ts'
import { type Bench, besideOthers, type Row } from '../measure.ts'
import { buildProgram } from '../program.ts'
import { BenchServices, type ServiceTimes } from './services.ts'
import {
  type BenchCluster,
  ferrule,
  LAN_POOL,
  LAYER2_OBJECTS,
  metallb,
  openBenchCluster,
} from './site.ts'
import { ofEach, SETTLE_MS, startCpuClock, sum, untilQuiet } from './usage.ts'

const MANY = 1000
const FEW = 20
const ROUNDS = 20
/** Lets the statuses of the last round end, which would share the cores with the next one. */
const BETWEEN_ROUNDS_MS = 300
const IDLE_MS = 30_000

/** Measures each cluster. Returns the rows of each. */
type Phases = (users: readonly BenchUser[], say: (line: string) => void) => Promise<Row[][]>

interface BenchUser {
  readonly cluster: BenchCluster
  readonly services: BenchServices
}

/** light.ts measures layer 2 alone. */
const SET_UPS: Readonly<Record<string, Phases>> = {
  'BGP alone': measureBgp,
  'both protocols': measureBoth,
}

export const bench: Bench = {
  about: `three nodes beside MetalLB in native mode: ${Object.keys(SET_UPS).join(', ')}`,
  whyNot: async () => (await skipWithoutCluster()) || undefined,
  run: async ({ hasBaselines, wants, say }) => {
    await using program = await buildProgram()
    const balancers = [ferrule(await program.command()), ...(hasBaselines ? [metallb] : [])]
    const table: Row[] = []
    for (const [name, phases] of Object.entries(SET_UPS)) {
      if (!wants(name)) continue
      await using stack = new AsyncDisposableStack()
      const users: BenchUser[] = []
      for (const balancer of balancers) {
        const cluster = stack.use(await openBenchCluster(balancer, { hasBgp: true }))
        users.push({ cluster, services: stack.use(new BenchServices(cluster)) })
      }
      const rows = await phases(users, (line) => say(`${name}: ${line}`))
      for (const row of besideOthers(rows, ['MetalLB']))
        table.push({ ...row, what: `${name}: ${row.what}` })
    }
    return table
  },
}

async function measureBgp(...[users, say]: Parameters<Phases>): Promise<Row[][]> {
  say('one Service after another')
  const empty = await timeServices(users, 'empty')
  const many = await measureMany(users, say)
  const full = await timeServices(users, 'full')
  return many.map((rows, at) => [...rows, ...timeRows(empty[at]!, full[at]!)])
}

/** The Services use BGP, beside an L2Advertisement that none of them uses. Then a few more use it. */
async function measureBoth(...[users, say]: Parameters<Phases>): Promise<Row[][]> {
  for (const { cluster } of users) await cluster.plane.apply(LAYER2_OBJECTS)
  const unused = await measureMany(users, say)
  const used = await measureFew(users, say)
  const aboutSpeakers = (rows: readonly Row[]) => rows.filter(({ what }) => /speaker,/.test(what))
  return unused.map((rows, at) => [
    ...rows,
    ...aboutSpeakers(used[at]!).map((row) => ({
      ...row,
      what: `${row.what}, ${FEW} more on layer 2`,
    })),
  ])
}

async function measureMany(...[users, say]: Parameters<Phases>): Promise<Row[][]> {
  say(`${MANY} new Services over BGP`)
  return await measureBurstAndRest(users, MANY, async ({ cluster, services }) => {
    for (let at = 0; at < MANY; at++) await services.create(serviceName('many', at))
    for (const hearing of cluster.hearings) await hearing.counts(MANY)
  })
}

/** A client must reach every address, so that no speaker is idle because it does nothing. */
async function measureFew(...[users, say]: Parameters<Phases>): Promise<Row[][]> {
  say(`${FEW} new Services on layer 2`)
  return await measureBurstAndRest(users, FEW, async ({ cluster, services }) => {
    const netns = await cluster.site.addMachine('client', ['192.0.2.3/24'])
    await using client = await openVisitor({ netns })
    const names = Array.from({ length: FEW }, (_, at) => serviceName('few', at))
    for (const name of names) await services.create(name, LAN_POOL)
    for (const name of names) await client.reaches(await cluster.plane.addressOf(name))
  })
}

/** The clusters take turns for the burst, and then rest at the same time. */
async function measureBurstAndRest(
  users: readonly BenchUser[],
  count: number,
  burst: (user: BenchUser) => Promise<void>,
): Promise<Row[][]> {
  const bursts: Row[][] = []
  for (const user of users) bursts.push(await measureBurst(user.cluster, count, () => burst(user)))
  const idle = await Promise.all(users.map(({ cluster }) => measureIdle(cluster)))
  return idle.map((rows, at) => [...rows, ...bursts[at]!])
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
  users: readonly BenchUser[],
  state: 'empty' | 'full',
): Promise<ServiceTimes[][]> {
  const times = users.map((): ServiceTimes[] => [])
  for (let round = 0; round < ROUNDS + 2; round++) {
    const name = `${state}-${round}`
    for (const [at, { services }] of users.entries()) {
      await delay(BETWEEN_ROUNDS_MS)
      times[at]!.push(await services.time(name))
      if (state === 'empty') await services.removeLast(name)
    }
  }
  return times.map((all) => all.slice(2))
}

/** `burst` creates one Service after another, as `kubectl apply` does. The measurement ends with the last status. */
async function measureBurst(
  cluster: BenchCluster,
  count: number,
  burst: () => Promise<void>,
): Promise<Row[]> {
  const requestsBefore = await untilQuiet(cluster)
  const cpuSince = await startCpuClock(cluster)
  await burst()
  const requests = (await untilQuiet(cluster)) - requestsBefore
  const { speakers, controller, frr } = await cpuSince()
  const cpuRow = (who: string, ms: readonly number[]): Row => ({
    what: `CPU of ${who} for ${count} new Services`,
    unit: 's',
    samples: [sum(ms) / 1000],
  })
  return [
    cpuRow('three speakers', speakers),
    ...(frr.length > 0 ? [cpuRow('their FRR', frr)] : []),
    cpuRow('the controllers', controller),
    { what: 'requests for each of them', unit: 'requests', samples: [requests / count] },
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
    { what: 'speaker, resident memory', unit: 'MB', samples: memory.speakers },
    { what: 'speaker, without pages of files', unit: 'MB', samples: own.speakers },
    { what: 'controller, resident memory', unit: 'MB', samples: memory.controller },
    { what: 'controller, without pages of files', unit: 'MB', samples: own.controller },
    {
      what: 'idle speaker, share of a core',
      unit: '%',
      samples: shares(spent.speakers),
    },
    {
      what: 'idle controllers together, share of a core',
      unit: '%',
      samples: shares([sum(spent.controller)]),
    },
    ...(cluster.frrs.length > 0 ? frr : []),
  ]
}
