// Measures a ring of real processes that run only the gossip of a speaker: what an idle member costs, whether healthy
// members are called dead, and how soon all know of a death. The members share the loopback of one network namespace.
import { type ChildProcess, spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { buildGossipMember } from '../test/net/support/gossip-ring.ts'
import { nodeAsShipped } from '../test/support/site/component-process.ts'
import { cpuMsOf } from '../test/support/site/process-usage.ts'
import { openNet, uniquePrefix } from '../tools/lab/netns.ts'
import { until } from '../tools/lab/until.ts'
import type { MemberReport, MemberRole } from './gossip-member.ts'
import { type Bench, type BenchOptions, type Row, wallNow } from './measure.ts'

export const bench: Bench = {
  about:
    'the gossip of 100 processes, or with --quick of 3 and of 30: idle cost, and the time to notice a death',
  whyNot: async () => (process.getuid?.() === 0 ? undefined : 'network namespaces need root'),
  run: async (options) => {
    const rows: Row[] = []
    for (const plan of options.quick ? SMALL_RINGS : [LARGE_RING]) {
      if (options.wants(`${plan.size} members`)) rows.push(...(await measureRing(plan, options)))
    }
    return rows
  },
}

interface RingPlan {
  readonly size: number
  /** The members that answer for addresses while layer 2 is in use. */
  readonly owners: number
  /** The roles of which some members are killed. */
  readonly victims: readonly MemberRole[]
}

/** With layer 2 this ring needs more than two cores. On fewer, its times show how the gossip bears an overload. */
const LARGE_RING: RingPlan = { size: 100, owners: 10, victims: ['bgp', 'owner'] }
const SMALL_RINGS: readonly RingPlan[] = [
  { size: 3, owners: 3, victims: [] },
  { size: 30, owners: 6, victims: ['bgp', 'owner', 'standby'] },
]
/** Of each role. These members start in addition, so that the ring never has less than its size. */
const DEATHS = 3

const ROLES: Readonly<Record<MemberRole, string>> = {
  bgp: 'without layer 2',
  standby: 'layer 2, without addresses',
  owner: 'layer 2, with addresses',
}

/** The members repeat the news of a change for some seconds. */
const SETTLE_MS = 4_000
const IDLE_MS = 8_000
/** A member that has not noticed a death by then counts with this time. */
const GIVE_UP_MS = 20_000
const APART_MS = 1_200
/** Each question costs every member some processor time. */
const PATIENCE = { timeoutMs: 60_000, everyMs: 1_500 }

class MemberProcess {
  readonly name: string
  readonly #child: ChildProcess
  role: MemberRole = 'bgp'
  killedAt = Number.POSITIVE_INFINITY

  constructor(name: string, [file = '', ...args]: readonly string[]) {
    this.name = name
    this.#child = spawn(file, args, { stdio: ['ignore', 'ignore', 'inherit', 'ipc'] })
  }

  async ask(order: MemberRole | 'report'): Promise<MemberReport> {
    if (order !== 'report') this.role = order
    const signal = AbortSignal.timeout(PATIENCE.timeoutMs)
    this.#child.send(order)
    return (await once(this.#child, 'message', { signal }))[0]
  }

  cpuMs(): Promise<number> {
    return cpuMsOf(this.#child.pid!)
  }

  kill(): void {
    this.killedAt = wallNow()
    this.#child.kill('SIGKILL')
  }
}

async function measureRing(
  { size, owners, victims }: RingPlan,
  { say }: BenchOptions,
): Promise<Row[]> {
  await using stack = new AsyncDisposableStack()
  const all = await startRing(stack, size + DEATHS * victims.length)
  const rows: Row[] = []
  const measure = async (roles: readonly MemberRole[]) => {
    await delay(SETTLE_MS)
    say(`${size} members, ${roles.map((role) => ROLES[role]).join('; ')}`)
    rows.push(...(await measureIdle(livingOf(all), roles)))
    for (const role of roles)
      if (victims.includes(role)) rows.push(...(await measureDeaths(all, role)))
  }
  await measure(['bgp'])
  await Promise.all(
    livingOf(all).map((member, at) => member.ask(at < owners ? 'owner' : 'standby')),
  )
  await measure(owners < size ? ['owner', 'standby'] : ['owner'])
  const samples = [await countFalseDeaths(all)]
  rows.push({ what: 'living members that were called dead', unit: 'members', samples, budget: 0 })
  return rows.map((row) => ({ ...row, what: `${size} members, ${row.what}` }))
}

/** Resolves when all members know each other. The namespace ends its processes. */
async function startRing(stack: AsyncDisposableStack, size: number): Promise<MemberProcess[]> {
  const dir = await mkdtemp(join(tmpdir(), 'ferrule-bench-'))
  stack.defer(() => rm(dir, { recursive: true, force: true }))
  const netns = await stack.use(await openNet(uniquePrefix('bench'))).addNetns('ring')
  await writeFile(join(dir, 'secretkey'), randomBytes(32))
  const outfile = await buildGossipMember(dir, 'today')
  const program = netns.command([...(await nodeAsShipped()), outfile])
  const addresses = Array.from({ length: size }, (_, at) => `127.0.1.${at + 1}`)
  const shared = ['--ml-join', addresses.join(), '--ml-secret-key-path', dir, '--ml-config-file=']
  const members = addresses.map((address, at) => {
    const name = `node-${at + 1}`
    return new MemberProcess(name, [...program, name, '--ml-bindaddr', address, ...shared])
  })
  // No member joins before all have started, because the starts take all cores.
  await askAll(members)
  await Promise.all(members.map((member) => member.ask('bgp')))
  const isWhole = async () => (await askAll(members)).every(({ alive }) => alive.length === size)
  await until(`every member sees ${size} members`, isWhole, PATIENCE)
  return members
}

const livingOf = (all: readonly MemberProcess[]): MemberProcess[] =>
  all.filter(({ killedAt }) => killedAt === Number.POSITIVE_INFINITY)

const askAll = (members: readonly MemberProcess[]): Promise<MemberReport[]> =>
  Promise.all(members.map((member) => member.ask('report')))

async function measureIdle(
  living: readonly MemberProcess[],
  roles: readonly MemberRole[],
): Promise<Row[]> {
  const read = () =>
    Promise.all(
      living.map(async (member) => {
        const { packets } = await member.ask('report')
        return { role: member.role, packets, cpuMs: await member.cpuMs(), at: performance.now() }
      }),
    )
  const before = await read()
  await delay(IDLE_MS)
  const after = await read()
  return roles.flatMap((role): Row[] => {
    const perMs = (field: 'cpuMs' | 'packets') =>
      after.flatMap((last, index) => {
        const first = before[index]!
        return last.role === role ? (last[field] - first[field]) / (last.at - first.at) : []
      })
    const shares = perMs('cpuMs').map((share) => 100 * share)
    const packets = perMs('packets').map((count) => 1000 * count)
    return [
      { what: `${ROLES[role]}: share of a core`, unit: '%', samples: shares },
      { what: `${ROLES[role]}: packets, in and out`, unit: '/s', samples: packets },
    ]
  })
}

/** Kills members of this role, and waits until all others know. */
async function measureDeaths(all: readonly MemberProcess[], role: MemberRole): Promise<Row[]> {
  const victims = livingOf(all)
    .filter((member) => member.role === role)
    .slice(-DEATHS)
  for (const victim of victims) {
    victim.kill()
    await delay(APART_MS)
  }
  const giveUpAt = wallNow() + GIVE_UP_MS
  const known = async () => {
    const reports = await askAll(livingOf(all))
    const isKnown = reports.every(({ alive }) => victims.every(({ name }) => !alive.includes(name)))
    return (isKnown || wallNow() > giveUpAt) && reports
  }
  const reports = await until('all members know of the deaths', known, PATIENCE)
  const times = victims.map(({ name, killedAt }) =>
    reports.map(({ alive, deaths }) => {
      const death = alive.includes(name) ? undefined : deaths.findLast(({ node }) => node === name)
      return Math.max(0, (death?.at ?? giveUpAt) - killedAt)
    }),
  )
  const [first, last] = [Math.min, Math.max].map((pick) => times.map((ms) => pick(...ms)))
  return [
    { what: `${ROLES[role]}: the first member knows of a death`, unit: 'ms', samples: first! },
    { what: `${ROLES[role]}: the last member knows of a death`, unit: 'ms', samples: last! },
  ]
}

async function countFalseDeaths(all: readonly MemberProcess[]): Promise<number> {
  const deaths = (await askAll(livingOf(all))).flatMap((report) => report.deaths)
  return all.filter(({ name, killedAt }) =>
    deaths.some(({ node, at }) => node === name && at < killedAt),
  ).length
}
