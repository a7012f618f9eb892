// Drill: vip. Alone. The address of each family moves 100 times while other programs keep all cores busy.
import { availableParallelism } from 'node:os'
import { type TestContext, test } from 'node:test'
import { Daemon } from '../kube/support/daemon.ts'
import { seededRandom } from '../sim/random.ts'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { assertWithinLimit } from '../support/harness/limit.ts'
import { SEED } from '../support/harness/seed.ts'
import { skipOutsideCi } from '../support/harness/skip.ts'
import { VIP_MOVES } from './support/vip-faults.ts'
import { openVipSite } from './support/vip-site.ts'

const skip = skipOutsideCi(process.getuid?.() !== 0 && 'network namespaces need root')
const MOVES = 100

async function move(t: TestContext, family: number) {
  await using site = await openVipSite([family])
  const random = seededRandom(SEED + family)
  const gaps: { kind: string; ms: number }[] = []
  for (const node of site.nodes) await Promise.all([node.startServer(), node.vip.start()])
  await site.startClient()
  let holder = await site.settled()
  await site.served(holder)
  while (gaps.length < MOVES) {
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
  for (const [kind, alike] of Map.groupBy(gaps, ({ kind }) => kind)) {
    const all = alike.map(({ ms }) => ms).sort((a, b) => a - b)
    const what = `IPv${family}, ${kind}: median ${all[all.length >> 1]} ms, worst of ${all.length}`
    assertWithinLimit(t, { what, value: all.at(-1)!, limit: 3_000, unit: 'ms' })
  }
}

test(`a client follows every move (SEED=${SEED})`, { skip }, async (t) => {
  using folder = temporaryFolder()
  await using stack = new AsyncDisposableStack()
  for (let core = 0; core < availableParallelism(); core++) {
    const busy = new Daemon({ name: 'busy', dir: folder.dir, argv: ['sha256sum', '/dev/zero'] })
    await busy.start(async () => true)
    stack.defer(() => busy.stop('SIGKILL'))
  }
  await Promise.all([4, 6].map((family) => move(t, family)))
})
