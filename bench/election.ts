// Measures how long one speaker takes to decide which node answers on layer 2, with 10,000 Services among 50 and
// 1,000 nodes: for the first L2Advertisement, after one Service changed, and after a speaker dies. The last is part of every
// failover. Some rows measure the planner alone, the others a running speaker (`election/running-speaker.ts`).

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { execa } from 'execa'
import type { Service } from '../src/api/core.ts'
import { Layer2Planner } from '../src/reconciler/speaker/election/plan-layer2.ts'
import { PLAN_FLAGS } from '../test/support/objects/build.ts'
import { serviceName } from '../test/support/objects/many-services.ts'
import { nodeAsShipped } from '../test/support/site/component-process.ts'
import type { Reaction, Reactions } from './election/running-speaker.ts'
import { nodeNames, worldsOf } from './election/world.ts'
import { type Bench, measure, type Row } from './measure.ts'

const WARM_UP = 5

export const bench: Bench = {
  about: 'electing owners on layer 2',
  run: async ({ quick, wants, say }) => {
    const services = quick ? 1000 : 10_000
    const rows: Row[] = []
    for (const nodes of [50, 1000].filter((nodes) => wants(`${nodes} nodes`))) {
      say(`${services} Services, ${nodes} nodes`)
      rows.push(...(await measureSpeaker({ nodes, services }, quick ? 1 : 3)))
      rows.push(...measurePlanner({ nodes, services }, quick ? 10 : 20))
    }
    if (wants('pauses')) rows.push(...(await measurePauses(quick ? 1 : 3)))
    return rows
  },
}

interface ClusterSize {
  readonly nodes: number
  readonly services: number
}

const rowOf = (
  { nodes, services }: ClusterSize,
  what: string,
  samples: readonly number[],
  budget?: number,
): Row => ({
  what: `${what}, ${services} Services, ${nodes} nodes`,
  unit: 'ms',
  samples,
  ...(services === 10_000 && budget !== undefined && { budget }),
})

async function runSpeaker(args: readonly (number | string)[], rounds: number) {
  const [command, ...flags] = await nodeAsShipped()
  const all = [
    ...flags,
    join(import.meta.dirname, 'election/running-speaker.ts'),
    ...args.map(String),
  ]
  const runs: Reactions[] = []
  while (runs.length < rounds) runs.push(JSON.parse((await execa(command!, all)).stdout))
  return runs
}

const PAUSES = { nodes: 100, addresses: 5000, budgetMs: 250 }

/** The longest pause in any reaction, for each rule that elects owners. */
async function measurePauses(rounds: number): Promise<Row[]> {
  const { nodes, addresses, budgetMs: budget } = PAUSES
  const rows: Row[] = []
  for (const [mode, each] of [
    ['hash', 1],
    ['spread', 1],
    ['hash', 4],
    ['hash', 16],
    ['spread', 4],
  ] as const) {
    const runs = await runSpeaker([nodes, Math.ceil(addresses / each), each, mode], rounds)
    const name = `${addresses} addresses, ${each} for each Service, ${nodes} nodes, ${mode}`
    const pauses = runs.map(({ toAdvertisement, toHolders, toMembers }) =>
      Math.max(...[toAdvertisement, ...toHolders, ...toMembers].map(({ pauseMs }) => pauseMs)),
    )
    const failovers = runs.flatMap(({ toMembers }) => toMembers.map(({ answeredMs }) => answeredMs))
    rows.push(
      { what: `${name}: longest pause`, unit: 'ms', samples: pauses, budget },
      { what: `${name}: a speaker dies or returns`, unit: 'ms', samples: failovers },
    )
  }
  return rows
}

async function measureSpeaker(size: ClusterSize, rounds: number): Promise<Row[]> {
  const runs = await runSpeaker([size.nodes, size.services, 1, 'hash'], rounds)
  const first = (time: keyof Reaction) => runs.map(({ toAdvertisement }) => toAdvertisement[time])
  const later = (time: keyof Reaction) =>
    runs.flatMap(({ toMembers }) => toMembers.map((reaction) => reaction[time]))
  return [
    rowOf(size, 'the first election: the node answers', first('answeredMs'), 1000),
    rowOf(size, 'the first election: reports name all owners', first('reportedMs')),
    rowOf(size, 'the first election: longest pause', first('pauseMs'), 200),
    rowOf(size, 'a speaker dies or returns: the node answers', later('answeredMs'), 200),
    rowOf(size, 'a speaker dies or returns: longest pause', later('pauseMs'), 200),
  ]
}

function measurePlanner(size: ClusterSize, rounds: number): Row[] {
  const { services } = size
  const nodes = nodeNames(size.nodes)
  const node = nodes[0]!
  const given = { ...worldsOf(nodes, services).after, node, hostname: node, ...PLAN_FLAGS }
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
  return [
    rowOf(size, 'planner alone: all owners at once', first),
    rowOf(size, 'planner alone: one Service changed', changed, 20),
    rowOf(size, 'planner alone: a speaker dies or returns', dying, 200),
  ].map((row) => ({ ...row, baseline }))
}

/** Replaces one Service by an equal copy, like an edit of a field that Ferrule does not read. */
function withCopy(services: ReadonlyMap<string, Service>, name: string) {
  const key = `default/${name}`
  const one = services.get(key)
  assert.ok(one)
  return new Map(services).set(key, { ...one })
}
