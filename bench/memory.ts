// Measures an idle node: the memory and CPU time of the controller and the speaker, and the files that they
// write. Separate from the other benchmarks, because nothing else may run meanwhile.

import { stat } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { fillWith, openWholeNode, type WholeNode } from '../test/net/support/whole-node.ts'
import type { Component } from '../test/support/site/component-process.ts'
import { frrVersions } from '../test/support/site/frr-versions.ts'
import type { Bench, BenchOptions, Row } from './measure.ts'
import { buildProgram, type Program } from './program.ts'

export const bench: Bench = {
  about: 'memory, and what an idle node does',
  whyNot: async () => (await frrVersions())[0]?.missing,
  run: async (options) => {
    await using program = await buildProgram()
    const rows: Row[] = []
    for (const present of [0, 1000]) {
      options.say(`${present} Services present`)
      rows.push(...(await measureIdle(program, present, options)))
    }
    return rows
  },
}

/** The memory that MetalLB's processes take with 1,000 Services, in MB. */
const MEMORY_BUDGETS = { controller: 85, speaker: 110 }
const CPU_BUDGET_PERCENT = 0.5
/** Ferrule, and later V8, collect the garbage of the start. That is no work of an idle process. */
const SETTLE_MS = 30_000

async function measureIdle(
  { entry }: Program,
  present: number,
  { quick }: BenchOptions,
): Promise<Row[]> {
  await using node = await openWholeNode()
  await fillWith(node, 'web', present)
  await node.start(entry)
  await node.hearing.counts(present)
  await allWritten(node)
  await delay(SETTLE_MS)
  const components = [
    ['controller', node.controller],
    ['speaker', node.speaker],
  ] as const
  const written = new Map(await stampsOf(node))
  const spent = await idleShares(
    components.map(([, component]) => component),
    quick ? 5000 : 20_000,
  )
  const files = [...(await stampsOf(node))].filter(([path, stamp]) => written.get(path) !== stamp)
  const rows: Row[] = []
  for (const [at, [name, component]] of components.entries()) {
    const memory = { what: `${name}: memory, ${present} Services`, unit: 'MB' } as const
    rows.push({ ...memory, samples: [await component.memoryMb()], budget: MEMORY_BUDGETS[name] })
    const cpu = { what: `${name}: idle CPU, ${present} Services`, unit: '%' } as const
    rows.push({ ...cpu, samples: [spent[at]!], budget: CPU_BUDGET_PERCENT })
  }
  const what = `files written while idle, ${present} Services`
  return [...rows, { what, unit: 'files', samples: [files.length], budget: 0 }]
}

/** Returns the share of one core that each process takes, in percent. */
async function idleShares(components: readonly Component[], ms: number): Promise<number[]> {
  const before = await Promise.all(components.map((component) => component.cpuMs()))
  await delay(ms)
  const after = await Promise.all(components.map((component) => component.cpuMs()))
  return after.map((total, at) => ((total - before[at]!) / ms) * 100)
}

/** Ferrule writes status files after the routes. Waits until one second passes without a new file. */
async function allWritten(node: WholeNode): Promise<void> {
  for (let before = -1; ;) {
    const { length } = await node.statusFiles()
    if (length === before) return
    before = length
    await delay(1000)
  }
}

/** Returns the inode and the change time of every file that Ferrule writes. Each write changes one of them. */
async function stampsOf(node: WholeNode): Promise<[string, string][]> {
  const paths = [...(await node.statusFiles()), join(node.frr.configDir, 'frr.conf')]
  return await Promise.all(
    paths.map(async (path): Promise<[string, string]> => {
      const { ino, ctimeNs } = await stat(path, { bigint: true })
      return [path, `${ino} ${ctimeNs}`]
    }),
  )
}
