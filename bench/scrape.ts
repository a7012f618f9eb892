// Compares two ways to collect the metrics of all sessions: Ferrule asks each daemon once, and MetalLB's
// frr-metrics starts vtysh six times. Both ask the same FRR with the same neighbors.

import { readFile } from 'node:fs/promises'
import { execa } from 'execa'
import pino from 'pino'
import { Observer } from '../src/frr/sessions/observer.ts'
import { Metrics } from '../src/metrics/record.ts'
import { SessionMonitor } from '../src/speaker/bgp/session-monitor.ts'
import { addPlannedNode, planOf } from '../test/net/support/node.ts'
import { eventually } from '../test/support/harness/eventually.ts'
import {
  bfdProfile,
  bgpAd,
  node,
  peer,
  pool,
  service,
  slice,
  world,
} from '../test/support/objects/build.ts'
import { frrVersions } from '../test/support/site/frr-versions.ts'
import { openSite } from '../test/support/site/site.ts'
import type { LabFrr } from '../tools/lab/frr.ts'
import type { Bench, BenchOptions, Row } from './measure.ts'

export const bench: Bench = {
  about: 'a scrape of BGP and BFD, beside six processes of vtysh',
  whyNot: async () => (await frrVersions())[0]?.missing,
  run: async (options) => {
    const rows: Row[] = []
    for (const neighbors of [10, 100]) {
      options.say(`${neighbors} neighbours, half of them up`)
      rows.push(...(await measureWith(neighbors, options)))
    }
    return rows
  },
}

const OWN = '10.77.0.1'
const addressAt = (at: number) => `10.77.1.${at + 1}`

async function measureWith(neighbors: number, { quick }: BenchOptions): Promise<Row[]> {
  await using stack = new AsyncDisposableStack()
  const { frr, metrics } = await openScraped(neighbors, stack)
  const rounds = quick ? 5 : 30
  // The two take turns, so that other work on the machine slows down both.
  const ferrule: Cost[] = []
  const vtysh: Cost[] = []
  for (let round = -2; round < rounds; round++) {
    const one = await costOf(frr, () => metrics.text())
    const other = await costOf(frr, () => askByVtysh(frr))
    if (round < 0) continue
    ferrule.push(one)
    vtysh.push(other)
  }
  const row = (what: string, of: (cost: Cost) => number): Row => ({
    what: `${what}, ${neighbors} neighbours`,
    unit: 'ms',
    samples: ferrule.map(of),
    baseline: { what: '6 × vtysh', samples: vtysh.map(of) },
  })
  return [
    row('a scrape', ({ wallMs }) => wallMs),
    row('CPU of Ferrule or vtysh', ({ cpuMs }) => cpuMs),
    row('CPU of bgpd and bfdd', ({ frrMs }) => frrMs),
  ]
}

async function openScraped(
  neighbors: number,
  stack: AsyncDisposableStack,
): Promise<{ frr: LabFrr; metrics: Metrics }> {
  const site = stack.use(await openSite())
  const far = Array.from({ length: neighbors / 2 }, (_, at) => `${addressAt(at)}/16`)
  const { netns, router } = await site.addPair({ node: [`${OWN}/16`], router: far })
  await site.startWitness({ netns: router, asn: 64501 })
  const plan = planOf(worldOf(neighbors))
  const running = await addPlannedNode(site, netns)
  await running.apply(plan)
  const { frr } = running
  const observer = stack.use(new Observer({ runDir: frr.runDir, log: pino({ level: 'silent' }) }))
  const sessions = new SessionMonitor(observer)
  sessions.follow(plan.frr)
  const metrics = new Metrics({ speaker: true })
  metrics.observeSessions(sessions)
  await eventually(() => {
    const up = sessions.sessions().filter(({ isUp }) => isUp).length
    if (up < neighbors / 2) throw new Error(`${up} of ${neighbors / 2} sessions are up`)
  }, 60_000)
  return { frr, metrics }
}

const worldOf = (neighbors: number) =>
  world([
    ...[pool('p', ['198.51.100.0/24']), bgpAd('all'), node('n1'), bfdProfile('slow')],
    ...Array.from({ length: neighbors }, (_, at) =>
      peer(`peer-${at}`, { peerAddress: addressAt(at), bfdProfile: 'slow', connectTime: '2s' }),
    ),
    service('web', { clusterIP: '10.96.0.1' }, { ips: ['198.51.100.1'] }),
    slice('web', [{ nodeName: 'n1', addresses: ['10.1.0.1'] }]),
  ])

const VRFS = 'show bgp vrf all json'
/** The commands of MetalLB's three collectors: each asks which VRFs exist, then asks for its numbers in one. */
const CHAINS = [
  [[VRFS, 'show bgp vrf default neighbors json']],
  [
    [VRFS, 'show bfd vrf default peers json'],
    [VRFS, 'show bfd vrf default peers counters json'],
  ],
]

/** Runs the collectors of BGP and BFD at the same time, and the commands for BFD one after the other. */
async function askByVtysh({ runDir, configDir }: LabFrr): Promise<void> {
  const dirs = ['--vty_socket', runDir, '--config_dir', configDir]
  const env = { VTYSH_HISTFILE: '/dev/null' }
  await Promise.all(
    CHAINS.map(async (chain) => {
      for (const command of chain.flat()) {
        const { stdout } = await execa('/usr/bin/vtysh', [...dirs, '-c', command], { env })
        JSON.parse(stdout)
      }
    }),
  )
}

interface Cost {
  readonly wallMs: number
  /** CPU time of this process and of its children that have ended. */
  readonly cpuMs: number
  readonly frrMs: number
}

async function costOf(frr: LabFrr, work: () => Promise<unknown>): Promise<Cost> {
  const pids = await Promise.all(['bgpd', 'bfdd'].map((daemon) => frr.pid(daemon)))
  const spentByFrr = async () => sum(await Promise.all(pids.map((pid) => spentBy(pid!))))
  const [frrBefore, cpuBefore] = [await spentByFrr(), await spentHere()]
  const started = performance.now()
  await work()
  const wallMs = performance.now() - started
  const [frrAfter, cpuAfter] = [await spentByFrr(), await spentHere()]
  return { wallMs, cpuMs: cpuAfter - cpuBefore, frrMs: frrAfter - frrBefore }
}

const sum = (numbers: readonly number[]): number => numbers.reduce((all, one) => all + one, 0)

/** The CPU time of the first thread, which does this work in FRR. The kernel counts it in nanoseconds. */
async function spentBy(pid: number): Promise<number> {
  return Number((await readFile(`/proc/${pid}/schedstat`, 'utf8')).split(' ')[0]) / 1e6
}

/** The kernel counts the CPU time of ended children in ticks of 10 ms. */
const TICK_MS = 10

async function spentHere(): Promise<number> {
  const { user, system } = process.cpuUsage()
  const stat = await readFile('/proc/self/stat', 'utf8')
  // The second field is a name that may hold any character. Fields 16 and 17 are the children's utime and stime.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  return (user + system) / 1000 + (Number(fields[13]) + Number(fields[14])) * TICK_MS
}
