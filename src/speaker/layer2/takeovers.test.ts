import assert from 'node:assert/strict'
import test from 'node:test'
import { address } from '../../net/address.ts'
import type { AnnounceReason } from '../../reconciler/speaker/announce-reasons.ts'
import type { ServiceAnnouncement } from '../../reconciler/speaker/announcements.ts'
import type { L2Decision } from '../../reconciler/speaker/election/announce-l2.ts'
import { planLayer2 } from '../../reconciler/speaker/election/plan-layer2.ts'
import { addLastOwners } from './last-owners.ts'
import { Takeovers } from './takeovers.ts'

type Plan = NonNullable<Parameters<Takeovers['note']>[1]>
const SECOND = 1_000

/** `a` is a Service that this node answers for. For `b:n2` the node n2 is elected instead. */
const plan = (...services: string[]): Plan => {
  const rows = services.map((text) => text.split(':') as [string, string | undefined])
  const here = rows.filter(([, owner]) => owner === undefined)
  return {
    l2: { addresses: [], statuses: here.map(([service]) => ({ service, interfaces: [] })) },
    services: rows.map(([key, owner]) => {
      const l2 = owner ? { announce: false, because: 'otherOwner', owner } : { announce: true }
      return { key, l2 } as Plan['services'][number]
    }),
  }
}

function takeovers(areDecisive = false) {
  const steps: string[] = []
  let now = 0
  const source = {
    removeRivals: async (_kind: string, { services }: { services: ReadonlySet<string> }) => {
      steps.push([...services].join())
    },
  }
  const delay = async (ms: number) => steps.push(`waits ${ms / SECOND} s`)
  const all = new Takeovers({ node: 'n1', source, areDecisive, delay, clock: () => now })
  return { all, steps, later: (ms: number) => (now += ms) }
}

test('after the start, the statuses of other nodes are removed for every Service that this node answers for', async () => {
  const { all, steps } = takeovers()
  const first = plan('a', 'b:n2')
  all.note(first, undefined)
  await all.settle('ServiceL2Status', () => first)
  assert.deepEqual(steps, ['a'])
})

test('the statuses of other nodes are removed once for each Service that this node takes over later', async () => {
  const { all, steps } = takeovers()
  const [before, after] = [plan('a', 'b:n2', 'c:n3'), plan('a', 'b', 'c:n3')]
  all.note(after, before)
  await all.settle('ServiceL2Status', () => after)
  await all.settle('ServiceL2Status', () => after)
  assert.deepEqual(steps, ['b'])
})

test('nothing is removed for a Service that went back to the other node meanwhile', async () => {
  const { all, steps } = takeovers()
  all.note(plan('b'), plan('b:n2'))
  await all.settle('ServiceL2Status', () => plan('b:n2'))
  assert.deepEqual(steps, [])
})

for (const [what, areDecisive, lateMs, expected] of [
  ['the statuses decide about owners, and were written at once', true, SECOND, ['b']],
  ['the statuses decide about owners, and were written late', true, SECOND + 1, ['waits 2 s', 'b']],
  ['the statuses decide nothing, and were written late', false, 60 * SECOND, ['b']],
] as const) {
  test(`${what}: ${expected.join(', ')}`, async () => {
    const { all, steps, later } = takeovers(areDecisive)
    all.note(plan('b'), plan('b:n2'))
    later(lateMs)
    await all.settle('ServiceL2Status', () => plan('b'))
    assert.deepEqual(steps, expected)
  })
}

const told = (key: string, l2: L2Decision): ServiceAnnouncement => ({
  key,
  addresses: [],
  bgp: { announce: false, because: 'notOwner' },
  l2,
})
const OWN = {
  announce: true,
  pool: 'p',
  addresses: [address('192.0.2.1')],
  interfaces: [],
  rank: new Uint8Array(12),
} as const
const no = (because: AnnounceReason, owner?: string): L2Decision => ({
  announce: false,
  because,
  ...(owner && { owner }),
})

for (const [name, before, hasOthers, expected] of [
  ['another node answered for it', [told('d/web', no('otherOwner', 'n2'))], true, 'living'],
  ['another node answered for it and died', [told('d/web', no('otherOwner', 'n9'))], true, 'dead'],
  ['no node answered for it', [told('d/web', no('noEndpoints'))], true, 'none'],
  ['this node lacked an interface', [told('d/web', no('noInterface', 'n1'))], true, 'none'],
  ['the Service is new', [], true, 'none'],
  ['the speaker has just started, and there are others', undefined, true, 'living'],
  ['the speaker has just started, alone', undefined, false, 'none'],
] as [string, ServiceAnnouncement[] | undefined, boolean, string][]) {
  test(`the last owner of an address: ${name}`, () => {
    const services = [told('d/web', OWN)]
    const isDead = (node: string) => node === 'n9'
    const last = { before, hasOthers, isDead }
    const [marked] = addLastOwners(planLayer2(services), services, last)
    assert.equal(marked!.lastOwner, expected)
  })
}
