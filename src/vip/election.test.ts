import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { runCount } from '../../test/support/harness/seed.ts'
import { elect } from '../../test/support/objects/hash-election.ts'
import { address, type Family } from '../net/address.ts'
import { parseVipMember, printVipMetadata, type VipDecision, VipElection } from './election.ts'

const VIP = address('192.0.2.10')
const addresses = [VIP, address('2001:db8::10')]
const LEVELS = { up: 'ready', unready: 'answering', hung: 'silent', dead: 'dead' } as const
const NAMES = elect(['192.0.2.1', '192.0.2.2', '192.0.2.3'], VIP)

/** Three members, in the order of the hash. Those on one side of the LAN see each other, and each claim succeeds. */
function ring() {
  let now = 0
  const members = NAMES.map((name, at) => ({
    name,
    mac: `02:00:00:00:00:0${at}`,
    election: new VipElection(),
    server: 'up',
    hasLink: true,
    lacks: [] as Family[],
    isStopping: false,
    side: 0,
    last: undefined as VipDecision | undefined,
  }))
  function decide(member: (typeof members)[number]) {
    const { name, mac, server, hasLink, lacks, isStopping, side, last } = member
    const others = members
      .filter((other) => other !== member && other.side === side && other.last)
      .map((other) =>
        parseVipMember({
          name: other.name,
          meta: printVipMetadata(other.last!.self),
        }),
      )
    const facts = {
      server: LEVELS[server as 'up'],
      isLinkDown: !hasLink,
      isHolder: Boolean(last?.claim),
    }
    member.last = member.election.decide(
      { name, mac, addresses, lacks, isStopping, ...facts },
      others,
      now,
    )
  }
  /** The holders after this time. */
  function after(seconds: number) {
    for (const end = now + 1000 * seconds; ; now += 500) {
      for (let round = 0; round < 4; round++) members.forEach(decide)
      if (now >= end)
        return members.flatMap(({ last }, at) => (last!.self.isHolder ? at : [])).join()
    }
  }
  after(1)
  return { members, after }
}

/** Each step: the three API servers, the seconds that pass, and the holder then. */
const STORIES: Record<string, [string, number, string][]> = {
  'a dead server loses the address at once, and does not get it again': [
    ['dead up up', 0, '1'],
    ['up up up', 100, '1'],
  ],
  'an unready server loses it when the others stay ready': [
    ['unready up up', 0.5, '0'],
    ['unready up up', 1, '1'],
  ],
  'a ready member comes first': [['dead unready up', 0, '2']],
  'the last holder keeps it': [
    ['up dead dead', 1, '0'],
    ['dead dead dead', 100, '0'],
    ['dead dead up', 0, '2'],
  ],
  'the holder notices a common failure first, and its end last': [
    ['unready up up', 0.5, '0'],
    ['unready unready unready', 60, '0'],
    ['unready up up', 0.5, '0'],
    ['up up up', 100, '0'],
  ],
  'after a common failure, the first ready server gets it': [
    ['unready unready unready', 600, '0'],
    ['unready unready up', 1, '2'],
  ],
  'while none is ready, it goes to one that answers, and else to one that listens': [
    ['unready unready unready', 10, '0'],
    ['hung hung unready', 1, '2'],
    ['dead hung dead', 0, '1'],
    ['hung hung hung', 100, '1'],
  ],
}
for (const [title, steps] of Object.entries(STORIES)) {
  test(title, () => {
    const { members, after } = ring()
    for (const [servers, seconds, holder] of steps) {
      for (const [at, server] of servers.split(' ').entries()) members[at]!.server = server
      assert.equal(after(seconds), holder, servers)
    }
  })
}

test('a member that was cut off yields, whether it held the address before or not', () => {
  const { members, after } = ring()
  for (let round = 0; round < 2; round++) {
    members[0]!.side = 1
    assert.equal(after(20), '0,1')
    members[0]!.side = 0
    assert.equal(after(0), '1')
  }
})

test('of two holders, the healthy one stays', () => {
  const { members, after } = ring()
  members[0]!.side = 1
  after(1)
  for (const member of members.slice(1)) member.server = 'unready'
  after(1)
  members[0]!.side = 0
  assert.equal(after(0), '0')
})

test('the kernel of the former holder is excused for a short time only', () => {
  const { members, after } = ring()
  assert.equal(members[0]!.last!.claim!.lastOwner, 'none')
  members[0]!.side = 1
  after(5)
  assert.partialDeepStrictEqual(members[1]!.last!.claim, {
    lastOwner: 'lost',
    kernelMacs: [members[0]!.mac],
  })
  after(6)
  assert.deepEqual(members[1]!.last!.claim!.kernelMacs, [])
})

test('after drawn failures, the best member of each side is its only holder, and stays', async () => {
  const change = fc.record({
    server: fc.constantFrom(...Object.keys(LEVELS)),
    lacks: fc.constantFrom<Family[]>([], [4], [6]),
    hasLink: fc.boolean(),
    side: fc.nat(1),
  })
  const holds = fc.property(fc.array(fc.tuple(fc.nat(2), change, fc.nat(4))), (changes) => {
    const { members, after } = ring()
    for (const [at, facts, seconds] of changes) {
      Object.assign(members[at]!, facts)
      after(seconds)
    }
    assert.equal(after(5), after(5))
    for (const side of Map.groupBy(members, (member) => member.side).values()) {
      const alike = ['up', 'unready', 'hung'].flatMap((level) =>
        [0, 1].map((count) =>
          side.filter(
            ({ server, hasLink, lacks }) => hasLink && server === level && lacks.length === count,
          ),
        ),
      )
      const best = alike.find(({ length }) => length > 0)
      const holders = side.filter(({ last }) => last!.claim)
      assert.ok(holders.length <= 1)
      if (best) assert.ok(best.includes(holders[0]!))
    }
  })
  await fc.assert(holds, { numRuns: runCount({ usual: 25, all: 100 }) })
})

test('a holder whose link returns waits, and old news of the others does not confirm it', () => {
  const { members, after } = ring()
  const [{ election, last }, ...rest] = members as [(typeof members)[0], ...typeof members]
  const old = rest.map((other) => other.last!.self)
  const decide = (hasLink: boolean, isHolder: boolean, now: number) =>
    election.decide({ ...last!.self, isLinkDown: !hasLink, isHolder, isStopping: false }, old, now)
  assert.equal(last!.self.isConfirmed, true)
  decide(false, false, 1_000)
  assert.equal(decide(true, false, 3_500).because, 'noLink')
  assert.equal(decide(true, false, 4_000).because, 'elected')
  assert.equal(decide(true, true, 4_500).self.isConfirmed, false)
  members[0]!.side = 1
  assert.equal(after(5), '0,1')
  members[0]!.side = 0
  assert.equal(after(0), '1')
})

test('the holder announces once when a member returns, also if it never saw that one hold', () => {
  const { members } = ring()
  const [self, ...others] = members.map(({ last }) => last!.self)
  const own = { ...self!, isLinkDown: false, isStopping: false }
  assert.deepEqual(
    [others, others.slice(1), others, others].map(
      (seen) => members[0]!.election.decide(own, seen, 1_000).hasNewFollower,
    ),
    [false, false, true, false],
  )
})

test('a holder that stops waits only for a member that could follow it, and not for long', () => {
  for (const server of ['unready', 'dead']) {
    const { members, after } = ring()
    for (const member of members.slice(1)) member.server = server
    members[0]!.isStopping = true
    assert.equal(after(0), server === 'dead' ? '' : '1')
    assert.equal(members[0]!.last!.awaitsSuccessor, server !== 'dead')
    after(2)
    assert.equal(members[0]!.last!.awaitsSuccessor, false)
  }
})
