// The fast detector in rings that start in a good network: how soon it finds a dead node, that a member with
// trouble of its own accuses no other, and how many packets it costs.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isMember } from '../../src/membership/swim/ring.ts'
import { LAN_TIMING } from '../../src/membership/swim/timing.ts'
import type { Cluster, SimMember } from './cluster.ts'
import { settledCluster } from './settled.ts'

const IS_LONG = process.env.SIM === 'all'
const GIVE_UP_MS = 120_000

/** The victim's machine dies. Returns when the first and the last of the others removed it. */
function detectionMs(
  cluster: Cluster,
  victim: SimMember,
  harm = () => cluster.powerOff(victim),
): { first: number; last: number } {
  const from = cluster.clock.now
  const others = cluster.up.filter((member) => member !== victim)
  const sees = ({ ring }: SimMember) => {
    const entry = ring!.table.get(victim.name)
    return entry !== undefined && isMember(entry)
  }
  const unaware = () => others.filter(sees).length
  let first = Number.POSITIVE_INFINITY
  harm()
  while (unaware() > 0) {
    cluster.clock.runUntil(cluster.clock.now + 5)
    if (unaware() < others.length) first = Math.min(first, cluster.clock.now - from)
    if (cluster.clock.now - from > GIVE_UP_MS)
      throw new Error(`the others never notice the death of ${victim.name}`)
  }
  return { first, last: cluster.clock.now - from }
}

function detectionRange(size: number, slow: number): { least: number; most: number } {
  const times = Array.from({ length: IS_LONG ? 60 : 3 }, (_, at) => {
    const cluster = settledCluster({ size, seed: at + 1, slow, lagMs: 5 })
    return detectionMs(cluster, cluster.random.oneOf(cluster.members))
  })
  return {
    least: Math.min(...times.map(({ first }) => first)),
    most: Math.max(...times.map(({ last }) => last)),
  }
}

for (const size of [2, 3, 4, 5, 6, 8, 12, 20])
  test(`a ring of ${size} finds a dead node within a second`, () => {
    const { least, most } = detectionRange(size, 0)
    // Three misses and the indirect pings take 750 ms, of which up to 200 ms passed before the crash.
    assert.ok(least >= 550 && most <= 1_000, `${least} to ${most} ms`)
  })

for (const size of [2, 3, 4, 5, 10])
  test(`a ring of ${size} without fast detectors takes as long as memberlist's`, () => {
    const { least, most } = detectionRange(size, 1)
    // memberlist took 5.0 to 7.3 s in some dozen trials: one second for the probe, four for the suspicion, and
    // a little more when the others probe the node late.
    assert.ok(least >= 4_900 && most <= 12_000, `${least} to ${most} ms`)
  })

/** Harms one member of a settled ring and returns the members that accused another. */
function accusersIn(seed: number, size: number, harm: (ring: Cluster, member: SimMember) => void) {
  const accusers: string[] = []
  const cluster = settledCluster({
    seed,
    size,
    lagMs: 20,
    onEvent: (by, event) => {
      if (event.kind === 'noted' && event.fact.what === 'accused') accusers.push(by.name)
    },
  })
  const harmed = cluster.random.oneOf(cluster.members)
  harm(cluster, harmed)
  cluster.clock.runUntil(cluster.clock.now + 3_000)
  return { accusers, harmed: harmed.name }
}

const HARMED_SEEDS = IS_LONG ? 200 : 8

test('a member that is cut off accuses no other, and the others accuse it', () => {
  for (let seed = 1; seed <= HARMED_SEEDS; seed++) {
    const { accusers, harmed } = accusersIn(seed, 3 + (seed % 8), ({ network, clock }, member) => {
      network.cut(new Set([member.index]))
      clock.runUntil(clock.now + 2_000)
      network.cut(new Set())
    })
    assert.ok(!accusers.includes(harmed), `seed ${seed}: ${harmed} accused another`)
    assert.ok(accusers.length > 0, `seed ${seed}: no member accused ${harmed}`)
  }
})

test('an owner of addresses that is cut off notices it, until it reaches the others again', () => {
  for (let seed = 1; seed <= HARMED_SEEDS; seed++) {
    const cluster = settledCluster({ seed, size: 3 + (seed % 8), lagMs: 20 })
    for (const member of cluster.members) cluster.setOwner(member, true)
    const { clock, network, members } = cluster
    const owner = cluster.random.oneOf(members)
    const cutOff = (afterMs: number) => {
      clock.runUntil(clock.now + afterMs)
      return members.filter(({ ring }) => ring!.detector!.isCutOff).map(({ name }) => name)
    }
    assert.deepEqual(cutOff(1_000), [], `seed ${seed}`)
    network.cut(new Set([owner.index]))
    // A ping may have been answered just before. Later, memberlist removes the others one by one.
    for (const afterMs of [400, 1_000, 4_000, 1_000, 1_000, 5_000])
      assert.deepEqual(cutOff(afterMs), [owner.name], `seed ${seed}`)
    network.cut(new Set())
    assert.deepEqual(cutOff(10_000), [], `seed ${seed}`)
  }
})

test('a member whose process was stopped accuses no other', () => {
  for (let seed = 1; seed <= HARMED_SEEDS; seed++) {
    const { accusers, harmed } = accusersIn(seed, 2 + (seed % 8), (cluster, member) => {
      cluster.stop(member)
      cluster.clock.runUntil(cluster.clock.now + cluster.random.between(100, 6_000))
      cluster.resume(member)
    })
    assert.ok(!accusers.includes(harmed), `seed ${seed}: ${harmed} accused another`)
  }
})

test('a node that restarts as soon as it is accused is not accused again for its old silence', () => {
  for (let seed = 1; seed <= HARMED_SEEDS; seed++) {
    // Incarnations, because two watchers may accuse the dead process in the same millisecond.
    const accused = new Set<number>()
    const cluster = settledCluster({
      seed,
      size: 3 + (seed % 8),
      lagMs: 20,
      onEvent: (_, event) => {
        if (event.kind === 'noted' && event.fact.what === 'accused')
          accused.add(event.fact.accusation.incarnation)
      },
    })
    const victim = cluster.random.oneOf(cluster.members)
    const { clock } = cluster
    // A process that dies right after its start is taken for one that refutes its death.
    clock.runUntil(clock.now + 10_000)
    cluster.powerOff(victim)
    while (accused.size === 0) clock.runUntil(clock.now + 1)
    cluster.start(victim)
    clock.runUntil(clock.now + 3_000)
    assert.equal(accused.size, 1, `seed ${seed}: ${victim.name}`)
  }
})

const COUNTED_SECONDS = 5
/** Five pings or acks a second to each of two neighbors, and memberlist's own packets. */
const PACKETS_MAX = 2 * 5 + 6

function packetsPerSecond(size: number, isWatching = true): number {
  const cluster = settledCluster({ size, seed: 1 })
  for (const member of cluster.members) cluster.run(member, { kind: 'watch', isWatching })
  const before = cluster.members.map(({ packets }) => packets)
  cluster.clock.runUntil(cluster.clock.now + COUNTED_SECONDS * 1_000)
  const sent = cluster.members.map(({ packets }, at) => packets - before[at]!)
  return Math.max(...sent) / COUNTED_SECONDS
}

for (const size of IS_LONG ? [2, 5, 10, 50, 100, 200] : [3, 5, 50])
  test(`a quiet member of a ring of ${size} sends at most ${PACKETS_MAX} packets a second`, () => {
    const found = packetsPerSecond(size)
    assert.ok(found > 0 && found <= PACKETS_MAX, `${found} packets`)
  })

test('a member whose detector rests sends only the probes of memberlist and their acks', () => {
  const found = packetsPerSecond(3, false)
  assert.ok(found > 0 && found <= 3, `${found} packets`)
})

// Speakers of earlier versions never rest.
test('members that go on watching accuse none that rests, and tell it of a death within a second', () => {
  for (let seed = 1; seed <= HARMED_SEEDS; seed++) {
    const { accusers } = accusersIn(seed, 3 + (seed % 4), (cluster, watcher) => {
      for (const member of cluster.members)
        cluster.run(member, { kind: 'watch', isWatching: member === watcher })
      cluster.clock.runUntil(cluster.clock.now + 5_000)
      const neighbor = watcher.ring!.detector!.watched.find(({ isNeighbor }) => isNeighbor)!
      const victim = cluster.members.find(({ name }) => name === neighbor.name)!
      const { last } = detectionMs(cluster, victim)
      assert.ok(last >= 550 && last <= 1_100, `seed ${seed}: ${last} ms`)
    })
    assert.equal(accusers.length, 1, `seed ${seed}`)
  }
})

test('with a fixed patience, the pings of a deaf member do not keep it alive', () => {
  for (let seed = 1; seed <= HARMED_SEEDS; seed++) {
    const timing = { ...LAN_TIMING, hasFixedPatience: true } as const
    const cluster = settledCluster({ seed, size: 3, lagMs: 5, timing })
    const victim = cluster.random.oneOf(cluster.members)
    const { last } = detectionMs(cluster, victim, () => {
      cluster.network.deaf = victim.index
    })
    assert.ok(last <= 1_000, `seed ${seed}: ${last} ms`)
  }
})

test('with a fixed patience, short outages of a node do not delay the news of its death', () => {
  for (let seed = 1; seed <= HARMED_SEEDS; seed++) {
    const timing = { ...LAN_TIMING, hasFixedPatience: true } as const
    const cluster = settledCluster({ seed, size: 3, lagMs: 5, timing })
    const { clock, network } = cluster
    const victim = cluster.random.oneOf(cluster.members)
    for (const ms of [1_500, 600]) {
      network.cut(new Set([victim.index]))
      clock.runUntil(clock.now + ms)
      network.cut(new Set())
      clock.runUntil(clock.now + 3_000)
    }
    const { last } = detectionMs(cluster, victim)
    assert.ok(last <= 1_000, `seed ${seed}: ${last} ms`)
  }
})
