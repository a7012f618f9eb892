// A speaker plans, renders and compares only what changed since its last pass. These random changes show that the result is that
// of a speaker which begins anew.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { runCount } from '../../../test/support/harness/seed.ts'
import {
  bgpAd,
  extras,
  l2Ad,
  NAMESPACE,
  node,
  PLAN_FLAGS,
  peer,
  pool,
  service,
  slice,
} from '../../../test/support/objects/build.ts'
import { warmPlanner } from '../../../test/support/objects/warm-planner.ts'
import type { AnyObject } from '../../api/kinds.ts'
import { refOf } from '../../config/parse.ts'
import { diffTrees } from '../../frr/diff/diff.ts'
import { parseTree } from '../../frr/syntax/tree.ts'
import type { ObjectChange } from '../../kube/source.ts'
import { WorldSnapshot } from '../../process/snapshot.ts'
import { planSpeaker } from '../../reconciler/speaker/plan.ts'
import { numberClasses } from '../../render/classes.ts'
import { printPlan } from '../../render/print.ts'
import { renderFrrConf } from '../../render/templates.ts'
import { type RenderedModel, renderModel, shortChange } from './short-change.ts'

/** Few addresses, so that Services often share one. */
const ADDRESSES = ['192.0.2.1', '192.0.2.2', '192.0.2.9', '198.51.100.1', 'fd00::1', 'fd00::2']
const NAMES = ['a', 'b', 'c', 'd', 'e', 'f']

const change = (object: AnyObject): ObjectChange => ({ ref: refOf(object), object })
/** Without its object, the change is a deletion. */
const maybeGone = (objects: fc.Arbitrary<AnyObject>): fc.Arbitrary<ObjectChange> =>
  fc
    .tuple(objects, fc.integer({ min: 0, max: 3 }))
    .map(([object, one]) => (one === 0 ? { ref: refOf(object) } : change(object)))

const team = fc.constantFrom('x', 'y')
const someService = fc
  .record({
    name: fc.constantFrom(...NAMES),
    ips: fc.subarray(ADDRESSES, { maxLength: 2 }),
    team,
    type: fc.constantFrom('LoadBalancer', 'LoadBalancer', 'LoadBalancer', 'ClusterIP'),
  })
  .map(({ name, ips, team, type }) => service(name, { type }, { ips, labels: { team } }))
const someSlice = fc
  .tuple(fc.constantFrom(...NAMES), fc.constantFrom('n1', 'n2'))
  .map(([name, nodeName]) => slice(name, [{ nodeName, addresses: ['10.1.0.1'] }]))
const ofTeam = (name: string) => ({
  peers: ['tor'],
  serviceSelectors: [{ matchLabels: { team: name } }],
  communities: ['1:2'],
})
const someAd = fc.constantFrom(
  bgpAd('one'),
  bgpAd('one', { aggregationLength: 28, communities: ['1:1'] }),
  bgpAd('two', ofTeam('x')),
  bgpAd('two', ofTeam('y')),
)
const somePeer = fc.constantFrom(
  peer('tor'),
  peer('tor', { holdTime: '30s' }),
  peer('six', { peerAddress: 'fd00:1::1' }),
  peer('vrf', { vrf: 'red' }),
)
const someExtras = fc.constantFrom(
  'router bgp 64500\n address-family ipv4 unicast\n  no network 192.0.2.1/32\n',
  'router bgp 64500\n address-family ipv4 unicast\n  network 192.0.2.2/32 route-map mine\n',
  'debug bgp updates\n',
)
const round = fc.array(
  fc.oneof(
    { weight: 12, arbitrary: maybeGone(someService) },
    { weight: 6, arbitrary: maybeGone(someSlice) },
    { weight: 1, arbitrary: maybeGone(someAd) },
    { weight: 1, arbitrary: maybeGone(somePeer) },
    { weight: 1, arbitrary: maybeGone(someExtras.map(extras)) },
    { weight: 1, arbitrary: maybeGone(fc.constant(l2Ad('all'))) },
  ),
  { minLength: 1, maxLength: 3 },
)

const FIRST = [
  ...[pool('p', ['192.0.2.0/24', '198.51.100.0/24', 'fd00::/64']), node('n1'), node('n2')],
  ...[peer('tor'), bgpAd('one'), bgpAd('two', ofTeam('x'))],
  ...NAMES.map((name) => slice(name, [{ nodeName: 'n1', addresses: ['10.1.0.1'] }])),
  ...NAMES.map((name, at) => service(name, {}, { ips: [ADDRESSES[at]!] })),
]

test('plans, frr.conf and commands after random changes equal those of a speaker that begins anew', async () => {
  let shortened = 0
  await fc.assert(
    fc.property(fc.array(round, { minLength: 1, maxLength: 12 }), (rounds) => {
      const snapshot = new WorldSnapshot({ namespace: NAMESPACE, lbClass: '' })
      const planWarm = warmPlanner()
      let before: RenderedModel | undefined
      for (const changes of [FIRST.map(change), ...rounds]) {
        snapshot.update(changes)
        const world = { ...snapshot.world(0), node: 'n1', hostname: 'n1', ...PLAN_FLAGS }
        const plan = planWarm(world)
        const anew = planSpeaker(world)
        assert.equal(printPlan(plan), printPlan(anew))
        const numbers = numberClasses(plan.frr, before?.numbers)
        const after = renderModel(plan.frr, numbers)
        const { text } = after
        assert.equal(text, renderFrrConf(anew.frr, numbers))
        const short = shortChange(before, after)
        if (short) {
          shortened++
          const commands = diffTrees(parseTree(short.before), parseTree(short.after))
          assert.deepEqual(commands, diffTrees(parseTree(before!.text), parseTree(text)))
        }
        before = after
      }
    }),
    { numRuns: runCount({ usual: 25, all: 100 }) },
  )
  assert.ok(shortened > 100, 'most changes are of routes only')
})
