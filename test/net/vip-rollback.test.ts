// Drill: vip. `ferrule vip` beside released versions. After a rollback, the controller of 0.3.0 gives its address to a Service.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { macOf } from '../../tools/lab/netns.ts'
import { eventually } from '../support/harness/eventually.ts'
import { assertWithinLimit } from '../support/harness/limit.ts'
import { skipOutsideCi } from '../support/harness/skip.ts'
import { nodeText, poolText, serviceText } from '../support/objects/many-services.ts'
import { MAIN } from '../support/repository/program.ts'
import { RELEASES, unpackRelease } from '../support/repository/release.ts'
import { everyAnswer } from './support/responding.ts'
import { openVipSite } from './support/vip-site.ts'

const skip = skipOutsideCi(process.getuid?.() !== 0 && 'network namespaces need root')
const ADVERTISEMENT =
  '---\n{ apiVersion: metallb.io/v1beta1, kind: L2Advertisement, metadata: { name: all } }\n'

test('a speaker of 0.3.0 leaves the address to each holder', { skip }, async () => {
  await using site = await openVipSite([4])
  const { folder, nodes, client } = site
  const address = site.addresses[0]!
  const answersOnly = (mac: string) =>
    eventually(async () => assert.deepEqual(await everyAnswer(client, address), [mac]))
  const worker = nodeText({
    node: 'worker',
    nodeAddress: '192.0.2.4',
    nodeAsn: 0,
    address: '',
    asn: 0,
  })
  folder.write(
    'objects/all.yaml',
    worker + poolText('all', `${address}/32`) + ADVERTISEMENT + serviceText('web', 'worker'),
  )
  const released = site.base.addSpeaker(await site.addMachine('worker', 4), {
    command: 'standalone',
  })
  await released.start(await unpackRelease(RELEASES['0.3.0'], folder.path('release')))
  await answersOnly(macOf('worker', 'eth0'))

  for (const node of nodes) await Promise.all([node.startServer(), node.vip.start()])
  const first = await site.settled().catch(site.withLogs)
  await answersOnly(first.mac)
  await first.vip.kill('SIGKILL')
  await answersOnly((await site.settled(site.without(first))).mac)
})

test('members of 0.4.0 and of this version replace each other', { skip }, async (t) => {
  await using site = await openVipSite([4, 6])
  const released = await unpackRelease(RELEASES['0.4.0'], site.folder.path('release'))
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
      const hasLevels = (node: typeof holder) => node.status().then((at) => at.members[0].server)
      const level = (await hasLevels(holder)) ? 'dead' : 'unhealthy'
      for (const node of site.without(holder)) {
        if (!(await hasLevels(node))) continue
        await eventually(async () => {
          const { members } = await node.status()
          assert.equal(members.find(({ mac }: typeof holder) => mac === holder.mac).server, level)
        })
      }
      await holder.startServer()
      await site.settled()
    }
  }
  const what = 'no answer in an upgrade and its rollback, while API servers die'
  assertWithinLimit(t, { what, value: site.gapSince(since), limit: 3_000, unit: 'ms' })
})
