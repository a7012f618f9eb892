// Plays the election among several controllers in virtual time, on a network that delays and loses requests, answers and
// heartbeats at random, with an API server that carries out some writes late, and with a Lease that somebody deletes.
import assert from 'node:assert/strict'
import test from 'node:test'
import * as fc from 'fast-check'
import {
  type CurrentLease,
  ELECTION_TIMES,
  type Election,
  type ElectionEffect,
  type ElectionEvent,
  LATE_MS,
  type LeaderHeard,
  leftMs,
  SILENT_MS,
  stepElection,
} from './election.ts'

/** The time between two questions of a stand-by to the leader. */
const ASK_MS = 250
/** A request without an answer fails after this time. */
const TIMEOUT_MS = 2_500

interface Chance {
  readonly latencyMs: number
  /** `late`: the sender gets no answer, and the server carries out the request after `latencyMs`. */
  readonly lost: 'nothing' | 'request' | 'answer' | 'late'
  /** Whether the controllers reach each other. */
  readonly isConnected: boolean
  readonly isDeleted: boolean
}

type Write = ElectionEffect & { kind: 'write' }

/** A stand-by's connection to the leader, as in `leader-watch.ts`. */
interface Watch {
  readonly key: string
  readonly leader: Candidate
  heardAt: number
  isSilent: boolean
}

interface Candidate {
  state: Election
  due: number
  event: ElectionEvent
  heard?: LeaderHeard | undefined
  watch?: Watch | undefined
}

const GOOD: Chance = { latencyMs: 5, lost: 'nothing', isConnected: true, isDeleted: false }

class Cluster {
  lease: CurrentLease | undefined
  readonly candidates: Candidate[]
  now = 0
  writes = 0
  #version = 0
  #keys = 0
  #askAt = 0
  #deletedAt = 0
  readonly #late: { readonly at: number; readonly write: Write }[] = []

  constructor(count: number) {
    this.candidates = Array.from({ length: count }, (_, at) => ({
      state: { identity: `c${at}`, times: ELECTION_TIMES },
      due: at,
      event: { kind: 'start' },
    }))
  }

  /** Plays what happens next. `chance` decides what becomes of its messages. */
  turn(chance: Chance): void {
    const next = this.candidates.reduce((a, b) => (b.due < a.due ? b : a))
    if (this.#askAt <= next.due) {
      this.now = this.#askAt
      this.#askAt += ASK_MS
      for (const one of this.candidates) this.#ask(one, chance.isConnected)
    } else {
      this.now = next.due
      this.#step(next, chance)
    }
    for (const one of this.#late.filter(({ at }) => at <= this.now)) {
      this.#late.splice(this.#late.indexOf(one), 1)
      this.#write(one.write)
    }
    if (chance.isDeleted) this.#delete()
  }

  /** A controller that has just started cannot know that there was a Lease, or one that is deleted all the time. */
  #delete(): void {
    const haveRead = this.candidates.every(({ state }) => state.seen)
    if (!haveRead || this.now < this.#deletedAt + ELECTION_TIMES.leaseMs * 2) return
    this.#deletedAt = this.now
    this.lease = undefined
  }

  writers(): string[] {
    return this.candidates
      .filter(({ state, heard }) => leftMs(state, { now: this.now, heard }) > 0)
      .map(({ state }) => state.identity)
  }

  /** Every stand-by proves the last answer that it got, and gets a new one. */
  #ask(one: Candidate, isConnected: boolean): void {
    const { watch } = one
    if (watch) {
      watch.isSilent ||= this.now - watch.heardAt >= SILENT_MS
      const { leader, key, heardAt, isSilent } = watch
      if (isSilent) this.#wake(one)
      else if (isConnected && leader.state.renewedAt !== undefined) {
        const expected = leader.state.boundTo ?? leader.state.seen?.lease.watch?.key
        if (expected === key) leader.heard = { key, at: heardAt }
        watch.heardAt = this.now
      }
    }
    const { boundTo, renewedAt } = one.state
    const isLate = this.now - (one.heard?.at ?? 0) >= LATE_MS
    if (boundTo !== undefined && renewedAt !== undefined && isLate) this.#wake(one)
  }

  #wake(one: Candidate): void {
    if (one.event.kind === 'waited') one.due = Math.min(one.due, this.now)
  }

  #step(one: Candidate, chance: Chance): void {
    const { now } = this
    const { heard, watch } = one
    const at = { now, time: `t${now}`, random: 0, heard, leader: watch }
    const [state, effect] = stepElection(one.state, one.event, at)
    one.state = state
    this.#connect(one)
    if (effect.kind === 'wait') {
      Object.assign(one, { due: now + effect.ms, event: { kind: 'waited' } })
      return
    }
    const { latencyMs, lost } = chance
    if (lost === 'late' && effect.kind === 'write') {
      this.#late.push({ at: now + latencyMs, write: effect })
    }
    const isServed = lost === 'nothing' || lost === 'answer'
    const answer = isServed ? this.#serve(effect) : undefined
    if (lost === 'nothing') Object.assign(one, { due: now + latencyMs, event: answer })
    else Object.assign(one, { due: now + TIMEOUT_MS, event: { kind: 'failed' } })
  }

  #connect(one: Candidate): void {
    const { lease } = one.state.seen ?? {}
    const leader = this.candidates.find(
      (other) => other !== one && other.state.identity === lease?.spec.holderIdentity,
    )
    const isUsedUp = one.watch?.isSilent && lease?.watch?.key !== one.watch.key
    if (leader === one.watch?.leader && !isUsedUp) return
    const key = `k${++this.#keys}`
    one.watch = leader && { key, leader, heardAt: this.now, isSilent: false }
  }

  #serve(effect: ElectionEffect): ElectionEvent {
    if (effect.kind === 'write') return this.#write(effect)
    return this.lease ? { kind: 'read', lease: this.lease } : { kind: 'read' }
  }

  #write({ spec, watch, resourceVersion }: Write): ElectionEvent {
    if (this.lease?.resourceVersion !== resourceVersion) return { kind: 'conflict' }
    this.writes++
    this.lease = { resourceVersion: String(++this.#version), spec, watch }
    return { kind: 'written', lease: this.lease, sentAt: this.now }
  }
}

/** A good network for a while, long enough for a stand-by to be accepted, then a bad one. */
const phase = fc.record({
  goodMs: fc.integer({ min: 0, max: 20_000 }),
  isConnected: fc.boolean(),
  bad: fc.array(
    fc.record({
      latencyMs: fc.integer({ min: 1, max: 6_000 }),
      lost: fc.constantFrom('nothing', 'nothing', 'nothing', 'request', 'answer', 'late'),
      isDeleted: fc.integer({ min: 0, max: 20 }).map((one) => one === 0),
    }),
    { minLength: 1, maxLength: 60 },
  ),
})

test('two controllers never write at the same time on a bad network, and one leads soon on a good one', async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 4 }),
      fc.array(phase, { minLength: 3, maxLength: 12 }),
      (count, phases) => {
        const cluster = new Cluster(count)
        const turn = (chance: Chance) => {
          cluster.turn(chance)
          assert.ok(cluster.writers().length <= 1, `${cluster.writers()} may all write`)
        }
        const goodFor = (ms: number) => {
          const until = cluster.now + ms
          while (cluster.now < until) turn(GOOD)
        }
        for (const { goodMs, isConnected, bad } of phases) {
          goodFor(goodMs)
          for (const chance of bad) turn({ ...chance, isConnected })
        }
        goodFor(40_000)
        assert.equal(cluster.writers().length, 1)
      },
    ),
    { numRuns: 300, endOnFailure: true },
  )
})

test('a dead leader is replaced within 2.5 s, and in a quiet cluster the Lease is written every 5 s', () => {
  const cluster = new Cluster(2)
  while (cluster.now < 30_000) cluster.turn(GOOD)
  const { writes } = cluster
  while (cluster.now < 90_000) cluster.turn(GOOD)
  assert.ok(cluster.writes - writes <= 13, `${cluster.writes - writes} writes in a minute`)
  const [leader] = cluster.writers()
  const dead = cluster.candidates.find(({ state }) => state.identity === leader)!
  Object.assign(dead, { state: { identity: leader, times: ELECTION_TIMES }, due: Infinity })
  while (cluster.now < 92_500) cluster.turn(GOOD)
  const [other] = cluster.candidates.filter((one) => one !== dead)
  assert.deepEqual(cluster.writers(), [other!.state.identity])
})
