// Moves the address of `ferrule vip` many times in each IP family, while other programs keep all cores busy.
import { availableParallelism } from 'node:os'
import { VIP_MOVES } from '../test/net/support/vip-faults.ts'
import { openVipSite } from '../test/net/support/vip-site.ts'
import { seededRandom } from '../test/sim/random.ts'
import { eventually } from '../test/support/harness/eventually.ts'
import { SEED } from '../test/support/harness/seed.ts'
import { occupyCores } from './busy-cores.ts'
import type { Bench, Row } from './measure.ts'

const GAP_BUDGET_MS = 3_000

export const bench: Bench = {
  about: 'ferrule vip: the time without an answer for each kind of move, beside busy cores',
  whyNot: async () => (process.getuid?.() === 0 ? undefined : 'network namespaces need root'),
  run: async ({ quick }) => {
    using _busy = occupyCores(availableParallelism())
    const tables = await Promise.all([4, 6].map((family) => move(family, quick ? 10 : 100)))
    return tables.flat()
  },
}

async function move(family: number, moves: number): Promise<Row[]> {
  await using site = await openVipSite([family])
  const random = seededRandom(SEED + family)
  const gaps: { kind: string; ms: number }[] = []
  for (const node of site.nodes) await Promise.all([node.startServer(), node.vip.start()])
  await site.startClient()
  let holder = await site.settled()
  await site.served(holder)
  while (gaps.length < moves) {
    const [kind, fault] = random.oneOf(Object.entries(VIP_MOVES))
    const since = Date.now()
    const repair = await fault(site, holder)
    await site
      .served(await eventually(() => site.holder(site.without(holder))))
      .catch(site.withLogs)
    await repair()
    holder = await site.settled().catch(site.withLogs)
    await site.served(holder)
    gaps.push({ kind, ms: site.gapSince(since) })
  }
  return [...Map.groupBy(gaps, ({ kind }) => kind)].map(([kind, alike]) => ({
    what: `IPv${family}, ${kind}`,
    unit: 'ms',
    samples: alike.map(({ ms }) => ms),
    budget: GAP_BUDGET_MS,
  }))
}
