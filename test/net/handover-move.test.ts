// The hand-over once, with real speakers and the kernel's rules. The drill `handover` has the other cases.
import { test } from 'node:test'
import {
  allReady,
  assertAlive,
  assertReset,
  movedTalks,
  skip,
  timeout,
} from './support/handover-checks.ts'
import { openHandoverSite } from './support/handover-site.ts'

test('open connections survive a move, on the link and through the tunnel', {
  skip,
  timeout,
}, async () => {
  await using site = await openHandoverSite(['--handover=10m'], {}, { hasRacks: true })
  await allReady(site)
  for (const heir of ['n2', 'n3'] as const) {
    const talks = await movedTalks(site, 'n1', heir)
    await assertAlive(talks, 100_000)
    // Only n1 knew them, so they lived through the hand-over.
    await site.nodes.n1.netns.exec(['conntrack', '--flush'])
    await assertReset(talks)
  }
})
