// Measures the failover and the false deaths of real gossip processes with bad networks and busy cores, beside the last release.
// test/sim/lines-on-off.ts has the same faults with hundreds of samples.
import { setTimeout as delay } from 'node:timers/promises'
import { skipWithoutGo } from '../test/membership-go/build.ts'
import {
  type MemberKind,
  openProcessRing,
  type ProcessRing,
} from '../test/net/support/gossip-ring.ts'
import { occupyCores } from './busy-cores.ts'
import { type Bench, besideOthers, type Row, wallNow } from './measure.ts'
import { LAST_RELEASE } from './program.ts'

const SETTLE_MS = 8_000
const FAULT_MS = 20_000
const CUTS = 4
const BETWEEN_CUTS_MS = 1_500

interface RingFault {
  readonly size?: number
  readonly others?: readonly MemberKind[]
  /** A rule of nftables on every member. */
  readonly rule?: string
  readonly busyProcesses?: number
  /** More rings give more samples, where the times scatter widely. */
  readonly rings?: number
}

const FAULTS: Readonly<Record<string, RingFault>> = {
  'no loss': {},
  '5 % loss': { rule: 'numgen random mod 100 < 5 drop' },
  '20 % loss': { rule: 'numgen random mod 100 < 20 drop' },
  'bursts of 5 lost packets': { rule: 'numgen inc mod 150 < 5 drop' },
  '40 busy processes': { busyProcesses: 40, rings: 5 },
  '30 members': { size: 30 },
  [`with ${LAST_RELEASE} and memberlist`]: {
    others: [LAST_RELEASE, LAST_RELEASE, 'memberlist', 'memberlist'],
  },
}

export const bench: Bench = {
  about: `failover and false deaths of the gossip with faults, beside ${LAST_RELEASE}`,
  whyNot: async () =>
    process.getuid?.() === 0
      ? (await skipWithoutGo()) || undefined
      : 'network namespaces need root',
  run: async ({ wants, say }) => {
    const table: Row[] = []
    for (const [name, fault] of Object.entries(FAULTS).filter(([name]) => wants(name))) {
      say(name)
      const pairs: [RingRun, RingRun][] = []
      while (pairs.length < (fault.rings ?? 1)) pairs.push(await runBoth(fault))
      const both = [pairs.map(([today]) => today), pairs.map(([, release]) => release)].map(rowsOf)
      for (const row of besideOthers(both, [LAST_RELEASE]))
        table.push({ ...row, what: `${name}: ${row.what}` })
    }
    return table
  },
}

interface RingRun {
  readonly cutsMs: readonly number[]
  readonly falseDeaths: number
}

function rowsOf(runs: readonly RingRun[]): Row[] {
  const falseDeaths = runs.reduce((all, run) => all + run.falseDeaths, 0)
  return [
    { what: 'all know of a cut link', unit: 'ms', samples: runs.flatMap((run) => run.cutsMs) },
    { what: 'called dead by mistake', unit: 'members', samples: [falseDeaths] },
  ]
}

async function runBoth(fault: RingFault): Promise<[RingRun, RingRun]> {
  // Two large rings would starve each other.
  if (fault.size) return [await runRing('today', fault), await runRing(LAST_RELEASE, fault)]
  return Promise.all([runRing('today', fault), runRing(LAST_RELEASE, fault)])
}

async function runRing(kind: MemberKind, fault: RingFault): Promise<RingRun> {
  const { size = CUTS + 2, others = [], rule, busyProcesses = 0 } = fault
  await using ring = await openProcessRing([...Array<MemberKind>(size).fill(kind), ...others])
  await delay(SETTLE_MS)
  if (rule) for (const member of ring.members) await member.filter(rule)
  // The other ring starts the other half.
  using _busy = occupyCores(busyProcesses / 2)
  await delay(FAULT_MS)
  const deaths = (await ring.reports()).flatMap((report) => report.deaths.map(({ node }) => node))
  return { falseDeaths: new Set(deaths).size, cutsMs: await timeCuts(ring) }
}

/** One member after the other loses its link for good. The time includes the start of `ip`. */
async function timeCuts({ members, lan, allSay, reports }: ProcessRing): Promise<number[]> {
  const times: number[] = []
  for (const [nth, { netns, child }] of members.slice(0, CUTS).entries()) {
    const [started, others] = [wallNow(), members.slice(nth + 1)]
    await lan.unplug(netns)
    child.kill('SIGKILL')
    await delay(BETWEEN_CUTS_MS)
    await allSay('all know of the death', ({ alive }) => !alive.includes(netns.name), others)
    const deaths = (await reports(others)).flatMap((report) => report.deaths)
    times.push(
      Math.max(...deaths.flatMap(({ node, at }) => (node === netns.name ? at : []))) - started,
    )
    await delay(BETWEEN_CUTS_MS * (1 + Math.random()))
  }
  return times
}
