// Drill: vip. Alone. The way from keepalived to `ferrule vip`, while a client asks.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { assertWithinLimit } from '../support/harness/limit.ts'
import { skipOutsideCi } from '../support/harness/skip.ts'
import { startSite, useKeepalived } from './support/keepalived.ts'
import { openVipSite } from './support/vip-site.ts'

const skip = skipOutsideCi(process.getuid?.() !== 0 && 'network namespaces need root')

test('Ferrule replaces keepalived node by node, the holder last', { skip }, async (t) => {
  await using site = await openVipSite([4, 6])
  const members = new Map(site.nodes.map((node) => [node, node.vip]))
  useKeepalived(site)
  await startSite(site)
  const [holder, since] = [await site.holder(), Date.now()]
  for (const node of site.without(holder)) {
    await node.vip.kill('SIGTERM')
    await members.get(node)!.start()
    await eventually(async () =>
      assert.match((await node.status()).message, new RegExp(`${holder.mac} answers`)),
    )
  }
  await site.askFor(10)
  assert.equal(site.lostSince(since), 0)
  await holder.vip.kill('SIGTERM')
  await members.get(holder)!.start()
  await site.served(await site.settled())
  const what = 'no answer when the last keepalived stops'
  assertWithinLimit(t, { what, value: site.lostSince(since), limit: 10_000, unit: 'ms' })
})
