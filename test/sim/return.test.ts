// A node that returns after the others have dealt with its death, as a virtual machine that was paused, or at another
// address: how long it and another node hold the same addresses.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isMember } from '../../src/membership/swim/ring.ts'
import { sameEndpoint } from '../../src/membership/wire/endpoint.ts'
import type { Cluster, SimMember } from './cluster.ts'
import { settledCluster } from './settled.ts'

const SEEDS = process.env.SIM === 'all' ? 20 : 1

const RETURNS = {
  'after a pause': (cluster: Cluster, member: SimMember, awayMs: number) => {
    cluster.stop(member)
    cluster.clock.runUntil(cluster.clock.now + awayMs)
    // A paused machine receives nothing, and its clock stands still: no exchange of tables is due.
    member.inbox = []
    member.ring!.pushPullAt += awayMs
    cluster.resume(member)
  },
  'at another address': (cluster: Cluster, member: SimMember, awayMs: number) => {
    cluster.crash(member)
    cluster.clock.runUntil(cluster.clock.now + awayMs)
    cluster.move(member)
    cluster.start(member)
  },
}

/** Two pings to those that watch it or that it watches, and the gossip. */
const ACCEPTED_MS = 1_000

function acceptedMs(how: keyof typeof RETURNS, size: number, awayMs: number, seed: number): number {
  const cluster = settledCluster({ size, seed })
  const [member, ...others] = cluster.members
  RETURNS[how](cluster, member!, awayMs)
  const { clock } = cluster
  const from = clock.now
  const sees = ({ ring }: SimMember) => {
    const entry = ring!.table.get(member!.name)
    return entry !== undefined && isMember(entry) && sameEndpoint(entry, member!.at)
  }
  while (clock.now - from < 60_000 && !others.every(sees)) clock.runUntil(clock.now + 50)
  return clock.now - from
}

for (const how of ['after a pause', 'at another address'] as const)
  for (const awayMs of [10_000, 45_000])
    test(`${awayMs / 1_000} s away, back ${how}`, () => {
      const times = [5, 20].flatMap((size) =>
        Array.from({ length: SEEDS }, (_, at) => acceptedMs(how, size, awayMs, at + 1)),
      )
      assert.ok(Math.max(...times) <= ACCEPTED_MS, `${times} ms`)
    })

test('a node that was cut off returns: no member removes another one because of it', () => {
  for (const size of [3, 5, 20])
    for (let seed = 1; seed <= 2 * SEEDS; seed++) {
      let removed: string[] = []
      const cluster = settledCluster({
        size,
        seed,
        onEvent: (by, event) => {
          if (event.kind === 'left') removed.push(`${by.name} removed ${event.node}`)
        },
      })
      const { clock, network, random } = cluster
      network.cut(new Set([0]))
      clock.runUntil(clock.now + random.between(500, 40_000))
      network.cut(new Set())
      removed.length = 0
      // After a short absence, the last question of a neighbor may just have got lost.
      clock.runUntil(clock.now + 200)
      removed = removed.filter((one) => !one.endsWith(' node-0'))
      clock.runUntil(clock.now + 10_000)
      // The returned node may have decided a moment before.
      const wrong = removed.filter((one) => !one.startsWith('node-0 '))
      assert.deepEqual(wrong, [], `${size} nodes, seed ${seed}`)
    }
})
