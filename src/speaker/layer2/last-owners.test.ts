import assert from 'node:assert/strict'
import test from 'node:test'
import { CAME_LATER_MS } from '../../l2/layer2.ts'
import { address } from '../../net/address.ts'
import type { AnnounceReason } from '../../reconciler/speaker/announce-reasons.ts'
import type { L2Decision } from '../../reconciler/speaker/election/announce-l2.ts'
import { planLayer2 } from '../../reconciler/speaker/election/plan-layer2.ts'
import { LastOwners } from './last-owners.ts'

const VIP = '192.0.2.1'
const OWN = {
  announce: true,
  pool: 'p',
  addresses: [address(VIP)],
  interfaces: [],
  rank: new Uint8Array(12),
} as const
const no = (because: AnnounceReason, owner?: string): L2Decision => ({
  announce: false,
  because,
  ...(owner && { owner }),
})
const OF_N2 = no('otherOwner', 'n2')

function planWith(l2: L2Decision | undefined) {
  const services = l2 ? [{ key: 'd/web', addresses: [VIP], l2 }] : []
  return { services, l2: planLayer2(services) }
}

/** The marks of a speaker that is silent for these addresses. */
function marksOf(...addresses: string[]) {
  const owners = new LastOwners()
  const conflicts = addresses.map((address) => ({
    address,
    interface: 'eth0',
    mac: '',
    at: 0,
    isSilent: true,
  }))
  owners.noteElection(planWith(OWN), 0)
  return owners.update(new Map(), conflicts, 10_000)
}

/** Elections follow each other after `gapMs`, and the last one is this node's. */
function lastOwnersAfter(
  elections: readonly (L2Decision | undefined)[],
  n2: object | undefined,
  gapMs = 10_000,
  own: L2Decision = OWN,
) {
  const owners = new LastOwners()
  const others = new Map(n2 && [['n2', n2]])
  let now = 0
  for (const l2 of elections) {
    owners.update(others, [], now)
    owners.noteElection(planWith(l2), now)
    now += gapMs
  }
  owners.update(others, [], now)
  return owners
    .of(planWith(own), (node) => (node === 'n9' ? 'dead' : 'living'), now)
    .map(({ lastOwner }) => lastOwner)
}

const RUNNING = { taken: [] }
const MANY = Array.from({ length: 17 }, (_, nth) => `192.0.2.${100 + nth}`)

for (const [name, elections, n2, expected, gapMs] of [
  ['another node answered for it', [OF_N2], RUNNING, 'living'],
  ['another node answered for it and died', [no('otherOwner', 'n9')], RUNNING, 'dead'],
  ['no node answered for it', [no('noEndpoints')], RUNNING, 'none'],
  ['it had no Pod for a moment', [OF_N2, no('noEndpoints')], RUNNING, 'dead'],
  ['it had no Pod for long', [OF_N2, no('noEndpoints')], RUNNING, 'none', CAME_LATER_MS],
  ['this node lacked an interface', [no('noInterface', 'n1')], RUNNING, 'none'],
  ['the Service is new', [undefined], RUNNING, 'none'],
  ['the first owner had no time to probe', [undefined, OF_N2], RUNNING, 'none', 100],
  ['the owner was silent', [OF_N2], { taken: marksOf(VIP) }, 'stranger'],
  ['the owner was silent for another address', [OF_N2], { taken: marksOf('192.0.2.2') }, 'living'],
  ['the owner was silent for too many to name', [OF_N2], { taken: marksOf(...MANY) }, 'none'],
  ['the speaker joins a running cluster', [], RUNNING, 'living'],
  ['the speaker joins speakers of MetalLB', [], { isMetallb: true }, 'living'],
  ['the speaker joins a silent owner', [], { taken: marksOf(VIP) }, 'stranger'],
  ['all speakers start at once', [], {}, 'none'],
  ['the speaker starts alone', [], undefined, 'none'],
] as const) {
  test(`the last owner of an address: ${name}`, () => {
    assert.deepEqual(lastOwnersAfter(elections, n2, gapMs), [expected])
  })
}

test('of several slots, only the one that moved has a last owner', () => {
  const withSecond = (l2: L2Decision) => ({
    ...OWN,
    slots: [
      { addresses: [VIP], l2: OWN },
      { addresses: ['192.0.2.2'], l2 },
    ],
  })
  const own = withSecond({ ...OWN, addresses: [address('192.0.2.2')] })
  assert.deepEqual(lastOwnersAfter([withSecond(no('otherOwner', 'n9'))], RUNNING, 10_000, own), [
    'none',
    'dead',
  ])
})

test('a speaker repeats the marks of a departed member for a while, and never those of a living one', () => {
  const owners = new LastOwners()
  const taken = marksOf(VIP)
  owners.noteElection(planWith(OF_N2), 0)
  assert.deepEqual(owners.update(new Map([['n2', { taken }]]), [], 10_000), [])
  assert.deepEqual(owners.update(new Map(), [], 20_000), taken)
  assert.deepEqual(owners.update(new Map(), [], 20_000 + CAME_LATER_MS), [])
})
