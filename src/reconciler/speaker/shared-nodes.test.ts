// `localSharing` with drawn Pods. The oracle knows only which node has which Pod, and asks the planners of all nodes.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { runCount } from '../../../test/support/harness/seed.ts'
import {
  bgpAd,
  l2Ad,
  node,
  PLAN_FLAGS,
  peer,
  pool,
  service,
  slice,
  world,
} from '../../../test/support/objects/build.ts'
import { Offers, offeringNodes } from '../prediction/offers.ts'
import type { L2World } from './election/l2-world.ts'
import { Layer2Planner } from './election/plan-layer2.ts'
import { BgpPlanner } from './plan-bgp.ts'

const NODES = ['n1', 'n2', 'n3', 'n4']
const NAMES = ['web', 'mail', 'dns']
const ADDRESS = '192.0.2.1'

interface Scene {
  /** For each of `NAMES`, the oldest first. */
  readonly services: readonly { readonly isLocal: boolean; readonly pods: readonly string[] }[]
  readonly advertised: readonly string[]
  readonly living: readonly string[]
  /** The pool has lost the field, and the Services keep the address for the grace period. */
  readonly isTakenBack?: boolean
}

function worldOf({ services, advertised, isTakenBack }: Scene) {
  const nodeSelectors = [
    { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: advertised }] },
  ]
  const objects = services.flatMap(({ isLocal, pods }, at) => [
    service(
      NAMES[at]!,
      { ports: [80 + at], externalTrafficPolicy: isLocal ? 'Local' : 'Cluster' },
      { created: at, ips: [ADDRESS], annotations: { 'metallb.io/allow-shared-ip': 'k' } },
    ),
    slice(
      NAMES[at]!,
      pods.map((nodeName) => ({ nodeName, addresses: ['10.1.0.1'] })),
    ),
  ])
  const network = [peer('router'), bgpAd('all', { nodeSelectors }), l2Ad('all', { nodeSelectors })]
  const single = pool('single', { addresses: [`${ADDRESS}/32`], localSharing: !isTakenBack })
  return {
    ...world([single, ...network, ...NODES.map((name) => node(name)), ...objects]),
    ...PLAN_FLAGS,
  }
}

const servedOn = ({ services }: Scene, name: string): string[] =>
  NAMES.filter((_, at) =>
    services[at]!.isLocal ? services[at]!.pods.includes(name) : services[at]!.pods.length > 0,
  )

/** The Services that the best of these nodes serves. */
const bestAmong = (scene: Scene, nodes: readonly string[]): string[] =>
  [
    ['web', 'mail', 'dns'],
    ['web', 'mail'],
    ['web', 'dns'],
    ['mail', 'dns'],
    ['web'],
    ['mail'],
    ['dns'],
  ].find((some) => nodes.some((name) => servedOn(scene, name).join() === some.join())) ?? []

const someNodes = fc.subarray(NODES, { minLength: 1 })
const anyScene: fc.Arbitrary<Scene> = fc.record({
  services: fc.array(
    fc.record({
      isLocal: fc.constantFrom(true, true, false),
      pods: fc.subarray(NODES, { maxLength: 2 }),
    }),
    { minLength: 3, maxLength: 3 },
  ),
  advertised: fc.oneof(fc.constant(NODES), someNodes),
  living: fc.oneof(fc.constant(NODES), someNodes),
})

const announced = (rows: readonly { key: string }[]): string[] =>
  NAMES.filter((name) => rows.some(({ key }) => key === `default/${name}`))

/** By node: the Services that it answers for. */
function answers(scene: Scene, planners: Map<string, Layer2Planner>, more: Partial<L2World> = {}) {
  const shared = { ...worldOf(scene), members: new Set(scene.living), unable: new Map(), ...more }
  return scene.living.flatMap((name) => {
    const { services } = planners.get(name)!.plan({ ...shared, node: name, hostname: name })
    const own = announced(services.filter(({ l2 }) => l2?.announce))
    return own.length > 0 ? [[name, own] as const] : []
  })
}

const layer2Planners = () => new Map(NODES.map((name) => [name, new Layer2Planner()]))

test('with BGP, exactly the nodes that serve most Services announce, as the offers predict', async () => {
  const planners = NODES.map(() => new BgpPlanner())
  await fc.assert(
    fc.property(anyScene, (scene) => {
      const objects = worldOf(scene)
      const best = bestAmong(scene, scene.advertised)
      const nodes = scene.advertised.filter((name) => servedOn(scene, name).join() === best.join())
      for (const [at, name] of NODES.entries()) {
        const { services } = planners[at]!.plan({ ...objects, node: name, hostname: name })
        assert.deepEqual(
          announced(services.filter(({ bgp }) => bgp.announce)),
          nodes.includes(name) ? best : [],
        )
      }
      const offers = new Offers(objects, NODES)
      for (const [key, own] of objects.services) {
        const [offer] = offers.of(own, objects.slices.get(key)) as Exclude<
          ReturnType<Offers['of']>,
          string
        >
        const expected = best.includes(own.metadata.name) ? nodes : []
        for (const protocol of [offer!.bgp, offer!.layer2])
          assert.deepEqual(offeringNodes(protocol).toSorted(), expected)
      }
    }),
    { numRuns: runCount({ usual: 60, all: 300 }) },
  )
})

for (const mode of [undefined, 'sticky', 'spread'] as const) {
  test(`on layer 2 with ${mode ?? 'hash'}, one living node answers, and it serves most Services`, async () => {
    const planners = layer2Planners()
    await fc.assert(
      fc.property(anyScene, fc.constantFrom(...NODES), (scene, holder) => {
        const holders = new Map([['default/mail', new Map([[holder, { since: 1 }]])]])
        const found = answers(scene, planners, mode && { ownership: { mode, holders } })
        const best = bestAmong(
          scene,
          scene.living.filter((name) => scene.advertised.includes(name)),
        )
        assert.deepEqual(
          found.map(([, own]) => own),
          best.length > 0 ? [best] : [],
        )
        for (const [name] of found) assert.deepEqual(servedOn(scene, name), best)
      }),
      { numRuns: runCount({ usual: 40, all: 200 }) },
    )
  })
}

test('beside a speaker of MetalLB, each Service elects alone', () => {
  const services = ['n1', 'n2', 'n3'].map((name) => ({ isLocal: true, pods: [name] }))
  const found = answers({ services, advertised: NODES, living: NODES }, layer2Planners(), {
    metallbMembers: new Set(['n4']),
  })
  assert.deepEqual(found, [
    ['n1', ['web']],
    ['n2', ['mail']],
    ['n3', ['dns']],
  ])
})

test('in the grace period after the field is removed, the same one node answers', async () => {
  await fc.assert(
    fc.property(anyScene, (scene) => {
      const before = answers(scene, layer2Planners())
      assert.deepEqual(answers({ ...scene, isTakenBack: true }, layer2Planners()), before)
    }),
  )
})
