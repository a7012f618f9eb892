// Drill: layer2. The lines of the gossip on a real kernel. test/sim/lines.test.ts has their times.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { skipOutsideCi } from '../support/harness/skip.ts'
import { openProcessRing, type ProcessRing } from './support/gossip-ring.ts'

const skip = skipOutsideCi(process.getuid?.() === 0 ? undefined : 'network namespaces need root')

const FAULTS: Record<string, (ring: ProcessRing) => unknown> = {
  'is killed': ({ members }) => members[0]!.child.kill('SIGKILL'),
  hangs: ({ members }) => members[0]!.child.kill('SIGSTOP'),
  'loses its link': ({ members, lan }) => lan.unplug(members[0]!.netns),
}

for (const family of [4, 6])
  for (const [name, harm] of Object.entries(FAULTS))
    test(`IPv${family}: the neighbors of a member with lines accuse it when it ${name}`, {
      skip,
    }, async () => {
      await using ring = await openProcessRing(['today', 'today', 'today'], family)
      await ring.allSay('all have lines', ({ lines }) => lines === 2)
      await harm(ring)
      const others = ring.members.slice(1)
      await ring.allSay('the others remove it', ({ alive }) => alive.join() === 'n2,n3', others)
      assert.ok((await ring.reports(others)).some(({ accusations }) => accusations > 0))
    })

for (const verdict of ['drop', 'reject with tcp reset'])
  test(`a new firewall ends the lines, and no member dies: ${verdict}`, { skip }, async () => {
    await using ring = await openProcessRing(['today', 'today', 'today'])
    await ring.allSay('all have lines', ({ lines }) => lines === 2)
    for (const member of ring.members) await member.filter(`tcp dport 7946 ${verdict}`)
    const before = Math.max(...(await ring.reports()).map(({ packets }) => packets))
    await ring.allSay(
      'heartbeats replace them',
      ({ lines, packets }) => lines === 0 && packets > before + 300,
    )
    assert.deepEqual(
      (await ring.reports()).flatMap(({ deaths }) => deaths),
      [],
    )
  })
