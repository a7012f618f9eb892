// Measures one pass after one of 10,000 Services changed: everything that the controller and the speaker
// compute between an event and the first byte to FRR. It calls the product's functions, without files or sockets.

import assert from 'node:assert/strict'
import { parseAllDocuments } from 'yaml'
import type { RawObject } from '../src/api/kinds.ts'
import { parseObject, refOf } from '../src/config/parse.ts'
import type { World } from '../src/config/world.ts'
import { diffTrees } from '../src/frr/diff/diff.ts'
import { type ConfigTree, parseTree } from '../src/frr/syntax/tree.ts'
import type { ObjectChange } from '../src/kube/source.ts'
import { WorldSnapshot } from '../src/process/snapshot.ts'
import {
  ControllerMemo,
  type ControllerPlan,
  planController,
  withAddressesGiven,
} from '../src/reconciler/controller/plan.ts'
import { BgpPlanner } from '../src/reconciler/speaker/plan-bgp.ts'
import { numberClasses } from '../src/render/classes.ts'
import { renderFrrConf } from '../src/render/templates.ts'
import { PLAN_FLAGS } from '../test/support/objects/build.ts'
import {
  advertisementText,
  type Neighbor,
  nodeText,
  peerText,
  poolText,
  serviceName,
  serviceText,
} from '../test/support/objects/many-services.ts'
import { type Bench, measure, type Row } from './measure.ts'

export const NAMESPACE = 'metallb-system'
export const NEIGHBOR: Neighbor = {
  node: 'n1',
  nodeAddress: '192.0.2.11',
  nodeAsn: 64513,
  address: '192.0.2.1',
  asn: 64512,
}

export const bench: Bench = {
  about: 'planning, rendering and diffing with one of many Services changed',
  run: async ({ quick, say }) => {
    const rows: Row[] = []
    for (const services of quick ? [1000] : [1000, 10_000]) {
      say(`${services} Services`)
      rows.push(...measurePass(services, quick ? 20 : 40))
    }
    return rows
  },
}

const PHASES = ['snapshot', 'controller plan', 'speaker plan', 'render', 'parse + diff'] as const
type Phase = (typeof PHASES)[number]
/** The highest medians that the design allows with 10,000 Services, in milliseconds. */
const BUDGETS: Partial<Record<Phase | 'render + diff', number>> = {
  'controller plan': 20,
  'speaker plan': 20,
  'render + diff': 40,
}
const WARM_UP = 10

function measurePass(services: number, rounds: number): Row[] {
  const cluster = new Cluster(services)
  const spent = new Map<Phase, number[]>(PHASES.map((phase) => [phase, []]))
  for (let round = -WARM_UP; round < rounds; round++) {
    const cost = cluster.pass(round)
    if (round >= 0) for (const phase of PHASES) spent.get(phase)!.push(cost[phase])
  }
  const objects = cluster.rawObjects
  const copy = () => assert.ok(JSON.parse(JSON.stringify(objects)))
  const baseline = { what: 'copying all objects as JSON', samples: measure(rounds, 3, copy) }
  const [rendered, diffed] = [spent.get('render')!, spent.get('parse + diff')!]
  const both = rendered.map((ms, at) => ms + diffed[at]!)
  return [...spent, ['render + diff', both] as const].map(([phase, samples]) => {
    const budget = services === 10_000 ? BUDGETS[phase] : undefined
    const what = `${phase}, ${services} Services`
    return { what, unit: 'ms', samples, baseline, ...(budget === undefined ? {} : { budget }) }
  })
}

/** The objects of a cluster, and a controller that gives addresses. */
export class ChangingCluster {
  readonly rawObjects: readonly RawObject[]
  readonly #snapshot = new WorldSnapshot({ namespace: NAMESPACE, lbClass: '' })
  readonly #controllerMemo = new ControllerMemo()
  readonly #middle: string
  #previous: ControllerPlan | undefined

  constructor(services: number) {
    const names = Array.from({ length: services }, (_, at) => serviceName('web', at))
    const first = [poolText(), advertisementText('64513:100'), peerText(NEIGHBOR)]
    const template = rawIn(serviceText('NAME', NEIGHBOR.node))
    this.rawObjects = [
      ...rawIn([...first, nodeText(NEIGHBOR)].join('')),
      ...names.flatMap((name) => template.map((raw) => named(raw, name))),
    ]
    this.#middle = `${serviceName('web', services >> 1)}-more`
    this.#snapshot.update(this.rawObjects.map(changeOf))
    const world = this.#snapshot.world(0)
    this.echo(world, this.plan(world))
  }

  /** Adds a Service in even rounds and removes it in odd ones. Its name sorts into the middle of the others. */
  changes(round: number): ObjectChange[] {
    const template = rawIn(serviceText('NAME', NEIGHBOR.node))
    const objects = template.map((raw) => changeOf(named(raw, this.#middle)))
    return round % 2 === 0 ? objects : objects.map(({ ref }) => ({ ref }))
  }

  update(changes: readonly ObjectChange[]): World {
    this.#snapshot.update(changes)
    return this.#snapshot.world(0)
  }

  /** The controller's plan. */
  plan(world: World): ControllerPlan {
    const memory = { memo: this.#controllerMemo, previous: this.#previous }
    this.#previous = planController(world, memory)
    return this.#previous
  }

  /** Returns the controller's writes as changes, as the API server does. */
  echo(world: World, plan: ControllerPlan): World {
    const { services } = withAddressesGiven(world, plan)
    const written = plan.writes.map(({ key }) => services.get(key)!)
    return this.update(written.map((object) => ({ ref: refOf(object), object })))
  }

  /** The world of a speaker after the next change. */
  change(round: number): World {
    const world = this.update(this.changes(round))
    return this.echo(world, this.plan(world))
  }
}

/** The controller and the speaker of one node, without files, sockets and FRR. */
class Cluster {
  readonly #cluster: ChangingCluster
  readonly #planner = new BgpPlanner()
  #running: ConfigTree = parseTree('')
  #numbers: ReadonlyMap<string, number> = new Map()

  constructor(services: number) {
    this.#cluster = new ChangingCluster(services)
    this.pass(-1)
  }

  get rawObjects(): readonly RawObject[] {
    return this.#cluster.rawObjects
  }

  pass(round: number): Record<Phase, number> {
    const clock = new Stopwatch()
    const changes = this.#cluster.changes(round)
    clock.lap()
    const world = this.#cluster.update(changes)
    const snapshot = clock.lap()
    const plan = this.#cluster.plan(world)
    const controller = clock.lap()
    const given = this.#cluster.echo(world, plan)
    clock.lap()
    const { frr } = this.#planner.plan(speakerWorld(given))
    const speaker = clock.lap()
    this.#numbers = numberClasses(frr, this.#numbers)
    const text = renderFrrConf(frr, this.#numbers)
    const render = clock.lap()
    const wanted = parseTree(text)
    const { groups } = diffTrees(this.#running, wanted)
    const diff = clock.lap()
    if (round >= 0) assert.equal(groups.flatMap(({ steps }) => steps).length, 1, 'one line changes')
    this.#running = wanted
    return {
      snapshot,
      'controller plan': controller,
      'speaker plan': speaker,
      render,
      'parse + diff': diff,
    }
  }
}

const speakerWorld = (world: World) => ({
  ...world,
  node: NEIGHBOR.node,
  hostname: NEIGHBOR.node,
  ...PLAN_FLAGS,
})

class Stopwatch {
  #at = performance.now()

  lap(): number {
    const before = this.#at
    this.#at = performance.now()
    return this.#at - before
  }
}

const rawIn = (text: string): RawObject[] =>
  parseAllDocuments(text)
    .map((document) => document.toJS() as RawObject | null)
    .filter((raw) => raw !== null)

const named = (raw: RawObject, name: string): RawObject =>
  JSON.parse(JSON.stringify(raw).replaceAll('NAME', name)) as RawObject

function changeOf(raw: RawObject): ObjectChange {
  const whole = { status: {}, ...raw }
  const parsed = parseObject(whole, NAMESPACE)
  assert.ok('object' in parsed, `${raw.kind} ${raw.metadata.name} must be valid`)
  return { ref: refOf(parsed.object, NAMESPACE), ...parsed }
}
