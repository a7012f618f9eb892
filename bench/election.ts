// Measures how long one speaker takes to decide which node answers on layer 2, with 10,000 Services among 50 and
// 1,000 nodes: at its start, after one Service changed, and after a speaker dies. The last is part of every failover.

import assert from 'node:assert/strict'
import type { Service } from '../src/api/core.ts'
import type { L2World } from '../src/reconciler/speaker/election/l2-world.ts'
import { Layer2Planner } from '../src/reconciler/speaker/election/plan-layer2.ts'
import { l2Ad, node, PLAN_FLAGS, pool, service, slice, world } from '../test/support/build.ts'
import { POOL, serviceName } from '../test/support/many-services.ts'
import { type Bench, measure, type Row } from './measure.ts'

const WARM_UP = 5

export const bench: Bench = {
  about: 'electing owners on layer 2',
  run: async ({ quick, say }) => {
    const services = quick ? 1000 : 10_000
    return [50, 1000].flatMap((count) => {
      say(`${services} Services, ${count} nodes`)
      const nodes = Array.from({ length: count }, (_, at) => `node-${at}.example.internal`)
      return measureElections(nodes, services, quick ? 10 : 20)
    })
  },
}

function measureElections(nodes: readonly string[], services: number, rounds: number): Row[] {
  const given = worldOf(nodes, services)
  const everybody = new Set(nodes)
  const planner = new Layer2Planner()
  const plan = (members: ReadonlySet<string>, list = given.services) => {
    const { l2 } = planner.plan({ ...given, members, services: list })
    assert.ok(l2, 'the plan must have layer 2')
  }
  const first = measure(1, 0, () => plan(everybody))
  const all = [...given.services.values()]
  const copy = () => assert.equal(JSON.parse(JSON.stringify(all)).length, services)
  const what = 'copying all Services as JSON'
  const baseline = { what, samples: measure(rounds, 3, copy) }
  const middle = serviceName('web', services >> 1)
  const lists = Array.from({ length: rounds + WARM_UP }, () => withCopy(given.services, middle))
  const changed = measure(rounds, WARM_UP, () => plan(everybody, lists.pop()))
  // Another speaker dies in every second round, and is back in the round after.
  const dying = measure(rounds, WARM_UP, (round) => {
    const dead = nodes[1 + (Math.abs(round) % (nodes.length - 1))]
    plan((round & 1) === 0 ? everybody : new Set(nodes.filter((name) => name !== dead)))
  })
  const of = `${services} Services, ${nodes.length} nodes`
  const budget = (ms: number) => (services === 10_000 ? { budget: ms } : {})
  return [
    { what: `the first election, ${of}`, unit: 'ms', samples: first, baseline },
    { what: `one Service changed, ${of}`, unit: 'ms', samples: changed, baseline, ...budget(20) },
    {
      what: `a speaker dies or returns, ${of}`,
      unit: 'ms',
      samples: dying,
      baseline,
      ...budget(200),
    },
  ]
}

function worldOf(names: readonly string[], services: number): L2World {
  const [first = ''] = names
  const each = Array.from({ length: services }, (_, at) => {
    const name = serviceName('web', at)
    const ips = [`198.18.${at >> 8}.${at & 255}`]
    const endpoints = [{ nodeName: first, addresses: ['10.244.1.5'] }]
    return [service(name, {}, { ips }), slice(name, endpoints)]
  })
  const nodes = names.map((name) => node(name))
  const objects = [pool('all', [POOL]), l2Ad('all'), ...nodes, ...each.flat()]
  return {
    ...world(objects),
    node: first,
    hostname: first,
    ...PLAN_FLAGS,
  }
}

/** Replaces one Service by an equal copy, like an edit of a field that Ferrule does not read. */
function withCopy(services: ReadonlyMap<string, Service>, name: string) {
  const key = `default/${name}`
  const one = services.get(key)
  assert.ok(one)
  return new Map(services).set(key, { ...one })
}
