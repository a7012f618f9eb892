// Runs the cases that need a real router against BIRD: TCP MD5, hops in between, timers, graceful restart, unnumbered
// sessions, and routes towards the node. Some other cases run here again, because BIRD decodes the updates independently
// of the project's own receiver.
import assert from 'node:assert/strict'
import type { RouterPath } from '../../../tools/lab/router-state.ts'
import { eventually } from '../../support/harness/eventually.ts'
import { worldOfCase } from '../../support/objects/case-options.ts'
import { worldOfFiles } from '../../support/objects/world-of-files.ts'
import { type BirdRouter, startBirdRouter } from './bird-router.ts'
import { type CaseRouter, caseRoutersOf, nextHopAt } from './case-routers.ts'
import { type Case, casesWithPeers, readCase } from './expectation.ts'
import { type Node, planOf } from './node.ts'
import { oneMoreOn, planAfterwards } from './one-more.ts'
import type { Testbed } from './testbeds.ts'

/** One case for each feature. `make test` runs these, and the drill `frr` the others. */
const TELLING = [
  'bgp-ebgp-single-hop',
  'bgp-ebgp-multihop',
  'bgp-extras',
  'bgp-graceful-restart',
  'bgp-ibgp',
  'bgp-ipv6-only-node',
  'bgp-unnumbered',
  'frrconfig-announces',
  'frrconfig-evpn',
  'frrconfig-learns',
  'frrconfig-local-preferences',
  'frrconfig-next-hop',
]

export const TELLING_CASES: readonly Case[] = TELLING.map(readCase)

export const OTHER_CASES: readonly Case[] = [
  ...casesWithPeers().filter(({ name, witness }) => witness === 'bird' && !TELLING.includes(name)),
  ...['bgp-dual-stack-service', 'bgp-large-communities', 'community-well-known'].map(readCase),
]

export async function runBirdCase(one: Case, { network, node, dir }: Testbed): Promise<void> {
  const plan = planOf(worldOfCase(...one.dirs))
  await using routers = new AsyncDisposableStack()
  // The routers stop one by one. A node that still had them as peers would wait before it connects to the
  // next ones.
  routers.defer(async () => void (await node.apply(planOf(worldOfFiles()))))
  const listening: BirdRouter[] = []
  for (const caseRouter of caseRoutersOf(one, plan, network)) {
    listening.push(routers.use(await startBirdRouter(caseRouter, dir)))
  }

  await node.apply(plan)
  for (const router of listening) await hasExpectedRoutes(router)
  await nodeLearnsOnly(node, listening)
  assert.equal((await node.apply(plan)).kind, 'unchanged', 'FRR already runs this plan')

  await node.apply(planAfterwards(one))
  for (const router of listening) await hasOnly(router, oneMoreOn(router.spec.session.families))
}

async function hasExpectedRoutes(router: BirdRouter): Promise<void> {
  const { name, expected } = router.spec
  await eventually(async () => assert.ok(await router.session(), `${name}: session`))
  const session = await router.session()
  assert.deepEqual(
    { ...session, ...expected.sees },
    session,
    `${name}: the node's side of the session`,
  )
  const wanted = expectedRoutes(router.spec)
  await eventually(async () => {
    const received = (await router.routes()).map((path) => toExpectationForm(router.spec, path))
    assert.deepEqual(sorted(received), wanted, `${name}: table`)
  })
  const unknown = (await router.attributeNames()).filter((name) => !ATTRIBUTES.includes(name))
  assert.deepEqual(unknown, [], `${name}: unexpected attributes`)
}

const ATTRIBUTES = ['origin', 'as_path', 'next_hop', 'med', 'local_pref'].map(
  (name) => `BGP.${name}`,
)
ATTRIBUTES.push('BGP.community', 'BGP.large_community')

async function hasOnly(router: BirdRouter, prefixes: readonly string[]): Promise<void> {
  await eventually(async () => {
    const received = (await router.routes()).map(({ prefix }) => prefix)
    assert.deepEqual(received.sort(), [...prefixes].sort(), router.spec.name)
  })
}

interface BgpTable {
  /** The node's own routes have the peer "(unspec)". */
  readonly routes?: Readonly<Record<string, readonly { readonly peerId: string }[]>>
}

/** Checks that the node accepts only the routes that the case allows, which is usually none. */
async function nodeLearnsOnly({ frr }: Node, routers: readonly BirdRouter[]): Promise<void> {
  interface Neighbors {
    [name: string]: { messageStats: { updatesRecv: number } }
  }
  await eventually(async () => {
    const neighbors = await frr.show<Neighbors>('show bgp neighbors')
    for (const { spec } of routers) {
      const updates = neighbors[spec.neighbor]?.messageStats.updatesRecv ?? 0
      assert.ok(updates > 0, `${spec.name} has sent the node no update yet`)
    }
  })
  const announced = new Set(routers.flatMap(({ spec }) => spec.expected.announces))
  const wanted = routers.flatMap(({ spec }) => spec.expected.nodeLearns)
  await eventually(async () => {
    const known: string[] = []
    for (const family of ['ipv4', 'ipv6']) {
      const { routes = {} } = await frr.show<BgpTable>(`show bgp ${family} unicast`)
      for (const [prefix, paths] of Object.entries(routes)) {
        const isLearned = paths.some(({ peerId }) => peerId !== '(unspec)')
        if (announced.has(prefix) && isLearned) known.push(prefix)
      }
    }
    assert.deepEqual(known, wanted, 'routes that the node accepted from its routers')
  })
}

/** BIRD adds its own local preference to routes of external neighbors, so it is left out there. */
function toExpectationForm({ expected }: CaseRouter, { best: _, localPref, ...path }: RouterPath) {
  const isInternal = expected.asn === expected.sees.asn
  return {
    ...path,
    ...(isInternal && localPref !== undefined ? { localPref } : {}),
    communities: path.communities.sort(),
    largeCommunities: path.largeCommunities.sort(),
  }
}

function expectedRoutes({ expected, place }: CaseRouter) {
  return sorted(
    expected.hears.map(({ nextHop, ...route }) => ({
      ...route,
      nextHop: nextHopAt(place, nextHop),
      communities: [...route.communities].sort(),
      largeCommunities: [...route.largeCommunities].sort(),
    })),
  )
}

const sorted = <T extends { prefix: string }>(routes: T[]): T[] =>
  routes.sort((a, b) => (a.prefix < b.prefix ? -1 : a.prefix > b.prefix ? 1 : 0))
