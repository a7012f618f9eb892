// Drill: vip. Members of `ferrule vip` are upgraded from the last release and rolled back, while API servers die.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { assertWithinLimit } from '../support/harness/limit.ts'
import { skipOutsideCi } from '../support/harness/skip.ts'
import { MAIN } from '../support/repository/program.ts'
import { LAST_RELEASE, unpackLastRelease } from '../support/repository/release.ts'
import { openVipSite } from './support/vip-site.ts'

const skip = skipOutsideCi(process.getuid?.() !== 0 && 'network namespaces need root')

test(`members of ${LAST_RELEASE} and of this version replace each other`, { skip }, async (t) => {
  await using site = await openVipSite([4, 6])
  const released = await unpackLastRelease(site.folder.path('release'))
  for (const node of site.nodes) await Promise.all([node.startServer(), node.vip.start(released)])
  await site.startClient()
  await site.served(await site.settled())
  const since = Date.now()
  for (const entry of [MAIN, released]) {
    for (const { vip } of site.nodes) {
      await vip.kill('SIGTERM')
      await vip.start(entry)
      const holder = await site.settled().catch(site.withLogs)
      await holder.server.stop('SIGKILL')
      await site.served(await site.settled(site.without(holder)).catch(site.withLogs))
      for (const node of site.without(holder)) {
        await eventually(async () => {
          const { members } = await node.status()
          assert.equal(members.find(({ mac }: typeof holder) => mac === holder.mac).server, 'dead')
        })
      }
      await holder.startServer()
      await site.settled()
    }
  }
  const what = 'no answer in an upgrade and its rollback, while API servers die'
  assertWithinLimit(t, { what, value: site.gapSince(since), limit: 3_000, unit: 'ms' })
})
