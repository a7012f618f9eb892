// `node test/sim/lines-on-off.ts [SEEDS] [PART OF A NAME]` prints the failover and the false deaths of the gossip with lines, and
// with heartbeats alone. Both get the same faults, which begin suddenly in a sound ring.
import { median } from '../../bench/measure.ts'
import { isMember } from '../../src/membership/swim/ring.ts'
import { LAN_TIMING } from '../../src/membership/swim/timing.ts'
import type { Cluster } from './cluster.ts'
import { GOOD_NETWORK } from './network.ts'
import { type Random, seededRandom } from './random.ts'
import { settledCluster } from './settled.ts'

const FAULT_MS = 20_000
const VIP_TIMING = { ...LAN_TIMING, hasFixedPatience: true } as const

interface RingFault {
  readonly size?: number
  /** A third of the members has no lines in both runs, and about a quarter is MetalLB. */
  readonly isMixed?: true
  /** The members are those of `ferrule vip`, and own no addresses. */
  readonly isVip?: true
  readonly begin?: (cluster: Cluster, random: Random) => void
}

const losing = (loss: number): RingFault => ({
  begin: ({ network }) => network.setConditions({ ...GOOD_NETWORK, loss }),
})

/** Harms a drawn member every few seconds. The harm returns its own end. */
const nowAndThen = (
  mostMs: number,
  harm: (cluster: Cluster, index: number) => () => void,
): RingFault => ({
  begin(cluster, random) {
    const { clock, members } = cluster
    for (let ms = 0; ms < FAULT_MS - 5_000; ms += random.between(2_500, 5_000)) {
      const [{ index }, lastsMs] = [random.oneOf(members), random.between(10, mostMs)]
      clock.after(ms, () => clock.after(lastsMs, harm(cluster, index)))
    }
  },
})

function cut({ network }: Cluster, index: number) {
  network.cut(new Set([index]))
  return () => network.cut(new Set())
}

function starve(cluster: Cluster, index: number) {
  cluster.stop(cluster.members[index]!)
  return () => cluster.resume(cluster.members[index]!)
}

function delay({ network }: Cluster) {
  network.setConditions({ ...GOOD_NETWORK, latencyMs: [100, 102] })
  return () => network.setConditions(GOOD_NETWORK)
}

/** In hundreds of runs, heartbeats alone cause no false death with these. */
export const BEARABLE_FAULTS: Readonly<Record<string, RingFault>> = {
  'no loss': {},
  '5 % loss': losing(0.05),
  '20 % loss': losing(0.2),
  'bursts of loss up to 120 ms': nowAndThen(120, cut),
  'a sudden delay of 100 ms each way': nowAndThen(2_000, delay),
  'processes starve up to 1.2 s': nowAndThen(1_200, starve),
  '30 members': { size: 30 },
  'a ring with MetalLB, and members without lines': { size: 9, isMixed: true },
  'ferrule vip': { isVip: true },
  'ferrule vip, 20 % loss': { ...losing(0.2), isVip: true },
  'ferrule vip, bursts of loss up to 500 ms': { ...nowAndThen(500, cut), isVip: true },
  'ferrule vip, processes starve up to 1.1 s': { ...nowAndThen(1_100, starve), isVip: true },
}

const HARSH_FAULTS = {
  'bursts of loss up to 300 ms': nowAndThen(300, cut),
  'processes starve up to 2 s': nowAndThen(2_000, starve),
}

/** After the fault, one machine dies. */
function play({ size = 3, isMixed, isVip, begin }: RingFault, seed: number, hasLines: boolean) {
  const accused = new Set<string>()
  const cluster = settledCluster({
    size,
    seed,
    lagMs: 5,
    ...(isVip && { timing: VIP_TIMING }),
    hasSkew: seed % 2 === 0,
    slow: isMixed ? 0.25 : 0,
    keepsLines: (index) => hasLines && !(isMixed && index % 3 === 0),
    onEvent(_, event) {
      if (event.kind !== 'noted' || event.fact.what !== 'accused') return
      accused.add(`${event.fact.accusation.node} ${event.fact.accusation.incarnation}`)
    },
  })
  const { clock, members } = cluster
  const random = seededRandom(seed)
  for (const member of members) cluster.setOwner(member, !isVip)
  clock.runUntil(2_000 * Math.ceil(clock.now / 2_000 + 1) + random.between(0, 1_000))
  begin?.(cluster, random)
  if (begin) clock.runUntil(clock.now + FAULT_MS)
  const [falseDeaths, from] = [accused.size, clock.now]
  const victim = random.oneOf(members.filter(({ fastDetector }) => fastDetector))
  cluster.powerOff(victim)
  while (cluster.up.some(({ ring }) => isMember(ring!.table.get(victim.name)!)))
    clock.runUntil(clock.now + 1)
  return { falseDeaths, ms: Math.round(clock.now - from) }
}

export function compareLines(fault: RingFault, seeds: number) {
  const summary = (hasLines: boolean) => {
    const runs = Array.from({ length: seeds }, (_, at) => play(fault, at + 1, hasLines))
    const times = runs.map(({ ms }) => ms)
    const falseDeaths = runs.reduce((sum, run) => sum + run.falseDeaths, 0)
    return { medianMs: median(times), mostMs: Math.max(...times), falseDeaths }
  }
  return { on: summary(true), off: summary(false) }
}

if (import.meta.main) {
  console.log('| lines on / off | median, ms | highest, ms | false deaths |\n|---|--:|--:|--:|')
  for (const [name, fault] of Object.entries({ ...BEARABLE_FAULTS, ...HARSH_FAULTS })) {
    if (!name.includes(process.argv[3] ?? '')) continue
    const { on, off } = compareLines(fault, Number(process.argv[2] ?? 200))
    const keys = ['medianMs', 'mostMs', 'falseDeaths'] as const
    console.log(`| ${name} | ${keys.map((key) => `${on[key]} / ${off[key]}`).join(' | ')} |`)
  }
}
