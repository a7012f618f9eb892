import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  bgpAd,
  type Given,
  l2Ad,
  node,
  PLAN_FLAGS,
  peer,
  pool,
  service,
  slice,
  world,
} from '../../../test/support/build.ts'
import { address } from '../../net/address.ts'
import { planSpeaker } from '../../reconciler/speaker/plan.ts'
import { type DrainInput, DrainWatch } from './drain-watch.ts'

const DRAIN = { 'ferrule.dev/drain': '' }
const web = (name: string, ip: string, externalTrafficPolicy = 'Cluster') => [
  service(name, { externalTrafficPolicy }, { ips: [ip] }),
  slice(name, [{ nodeName: 'n1', addresses: ['10.1.0.1'] }]),
]
const BASE = [pool('p', ['192.0.2.0/24']), node('n1', DRAIN), ...web('web', '192.0.2.2')]
const BGP = [bgpAd('all'), peer('router')]
const HANDOVER = { durationMs: 60_000, neighbors: 1, passesTo: [], crowded: [] }

function watching(objects: Given[], ring: Omit<NonNullable<DrainInput['layer2']>, 'isTaken'> = {}) {
  const given = { ...world([...BASE, ...objects]), ...PLAN_FLAGS, node: 'n1', hostname: 'n1' }
  const input = {
    plan: planSpeaker({ ...given, ...ring }),
    bgp: { isTaken: true },
    layer2: { isTaken: true, ...ring },
    handover: undefined,
  }
  const facts = { now: 0, isSending: false, open: ['192.0.2.2', '192.0.2.3'] }
  const watch = new DrainWatch(
    {
      now: () => facts.now,
      isSending: () => facts.isSending,
      connections: async (isWanted) =>
        new Map(facts.open.filter((at) => isWanted(address(at))).map((at) => [at, 7])),
    },
    () => {},
  )
  async function at(second: number, more: Partial<DrainInput> = {}): Promise<string> {
    facts.now = second * 1000
    watch.follow(given, { ...input, ...more })
    await new Promise(setImmediate)
    const { status, reason, message } = watch.follow(given, { ...input, ...more })!
    return `${status} ${reason}: ${message.split('; ')[1]}`
  }
  return { at, facts }
}

test('a node is drained five seconds after FRR has sent its routes', async () => {
  const { at, facts } = watching([...BGP, node('n2')])
  assert.match(await at(0, { bgp: { isTaken: false } }), /^False Moving: FRR/)
  facts.isSending = true
  assert.match(await at(10), /^False Moving: FRR/)
  facts.isSending = false
  assert.match(await at(20), /^False Moving: routers/)
  assert.match(await at(24.9), /^False Moving: routers/)
  assert.match(await at(25), /^True Drained/)
})

for (const [why, objects, ring] of [
  ['all are drained', [...BGP, node('n2', DRAIN)]],
  [
    'the other one is excluded',
    [...BGP, node('n2', { 'node.kubernetes.io/exclude-from-external-load-balancers': '' })],
  ],
  [
    'the other one has no peer',
    [bgpAd('all'), peer('router', { nodeSelectors: [{ matchLabels: DRAIN }] }), node('n2')],
  ],
  [
    'the other one is dead',
    [...BGP, node('n2')],
    { members: new Set(['n1']), avoided: new Set(['n1']) },
  ],
  [
    'all are avoided on layer 2',
    [l2Ad('all'), node('n2')],
    { members: new Set(['n1', 'n2']), avoided: new Set(['n1', 'n2']) },
  ],
] as [string, Given[], object?][]) {
  test(`a node is the last one if ${why}`, async () => {
    const { at } = watching(objects, ring)
    await at(0)
    assert.equal(await at(5), 'True LastNode: no other node serves default/web')
  })
}

test('beside earlier speakers a layer 2 address stays', async () => {
  const { at } = watching([l2Ad('all'), node('n2')], { members: new Set(['n1', 'n2']) })
  assert.match(await at(0), /^False MixedSpeakers/)
})

test('with the hand-over a drain waits for the connections that have moved, at most for the duration', async () => {
  for (const end of ['closed', 'expired']) {
    const { at, facts } = watching([...BGP, node('n2'), ...web('here', '192.0.2.3', 'Local')])
    await at(0)
    assert.match(await at(5, { handover: HANDOVER }), /^False ConnectionsOpen: 7 connections/)
    if (end === 'closed') facts.open = ['192.0.2.3']
    assert.match(
      await at(end === 'closed' ? 8 : 60, { handover: HANDOVER }),
      /^True LastNode: .* default\/here$/,
    )
  }
})
