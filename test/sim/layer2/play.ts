// Plays drawn faults on a LAN, and judges them.
//
//   node test/sim/layer2/play.ts SEED [ROW]         prints one run frame by frame
//   node test/sim/layer2/play.ts FIRST-LAST [ROW]   prints each violation, and in how many runs each limit applied
//
// ROW turns off a row of the speakers' decision (rows.ts).
import { FAULTS, type FaultName } from './faults.ts'
import { runUntil } from './host.ts'
import { GRACE_MS, Judge, LOOK_MS } from './judge.ts'
import { type DecisionRow, turnOffRow } from './rows.ts'
import { Site, type SiteOptions } from './site.ts'

const NAMES = [...Object.keys(FAULTS), 'movingPods', 'movingPods', 'briefMove'] as FaultName[]
const ROUNDS = 2
const START_MS = 6_000
/** A few runs last beyond the next refresh. */
const WATCH_MS = { usual: 2_000, long: 65_000 }

export async function play(options: SiteOptions) {
  turnOffRow(options.without)
  const site = new Site(options)
  const judge = new Judge(site)
  const { random, lan, faults: drawn } = site
  let lookAt = 0
  const pass = async (endsAt: () => number) => {
    for (; lookAt < endsAt() && !judge.isOver; lookAt += LOOK_MS) {
      await runUntil(lan.clock, lookAt)
      judge.look()
    }
    if (!judge.isOver) await runUntil(lan.clock, endsAt())
  }
  const settle = () => {
    const watchMs = random.chance(0.02) ? WATCH_MS.long : WATCH_MS.usual
    return pass(() => site.detectableAt + GRACE_MS + watchMs)
  }
  const lasting = new Set<() => void>()
  // Faults meet more often if they have a favorite node.
  const unlucky = random.oneOf(site.cluster.nodes)
  const begin = (name: FaultName) => {
    const node = random.chance(0.5) ? unlucky : random.oneOf(site.cluster.nodes)
    drawn.push(name)
    site.note(`${name} (${node.name})`)
    const end = FAULTS[name](site, node)
    if (!end) return
    lasting.add(() => {
      site.note(`end of ${name} (${node.name})`)
      end()
    })
  }
  await pass(() => START_MS)
  for (let round = 0; round <= ROUNDS && !judge.isOver; round++) {
    for (const end of lasting)
      if ((round === ROUNDS || random.chance(0.5)) && lasting.delete(end)) end()
    for (let left = round < ROUNDS ? random.whole(1, 3) : 0; left > 0; left--) {
      begin(random.oneOf(NAMES))
      const nextAt = lan.clock.now + random.between(0, 3_000)
      await pass(() => nextAt)
    }
    await settle()
    if (drawn.every((name) => name === 'allWithoutApi')) judge.expectNoMoveSince(START_MS)
  }
  return { violation: judge.violation, counts: judge.counts, drawn, story: site.story }
}

if (import.meta.main) {
  const [first = 1, last = first] = process.argv[2]!.split('-').map(Number)
  const without = process.argv[3] as DecisionRow | undefined
  const sums: Record<string, number> = { violations: 0 }
  for (let seed = first; seed <= last; seed++) {
    const trace = first === last ? console.log : undefined
    const { violation, counts, drawn } = await play({ seed, without, trace })
    for (const name of counts.keys()) sums[name] = (sums[name] ?? 0) + 1
    if (!violation) continue
    sums.violations!++
    process.exitCode = 1
    console.log(
      `${seed} ${violation.rule}: ${violation.address}, ${violation.seen} [${drawn.join(' ')}]`,
    )
  }
  console.log(sums)
}
