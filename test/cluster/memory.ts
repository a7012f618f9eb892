// Measures the roles' memory, and their CPU time while idle, at a real API server. The roles run as they ship: the
// bundle, started by bin/ferrule.js with the credentials of a Pod, each speaker with FRR and a neighbor. Prints a
// table; not a test.
//
//   node test/cluster/memory.ts [--stages 0,1000,5000] [--idle 60] [--afresh] [--heap] [--as 'node --some-flag'…]
//
// With `--afresh`, the roles are stopped while Services are created, and then start with all of them. When the roles
// share two cores with the API server, this option saves much time. Each `--as` is the command for one of the three
// speakers, to compare options of Node side by side. The controller uses the first one. With `--heap`, the last stage
// also prints the size of the heap and of its live part.
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { parseAllDocuments } from 'yaml'
import { buildProgram } from '../../bench/program.ts'
import { pathOf, RESOURCES } from '../../src/kube/client/resources.ts'
import { textTable } from '../../src/program/table.ts'
import { forEachAtOnce } from '../../src/tasks/at-once.ts'
import { until } from '../../tools/lab/until.ts'
import type { Component } from '../net/support/component-process.ts'
import { serviceName } from '../support/many-services.ts'
import { type Cluster, openCluster } from './support/cluster.ts'
import { inPod } from './support/in-pod.ts'
import { endpointsText, NAMES, SHOP, serviceText } from './support/objects.ts'

const AT_ONCE = 16
const LOOK_MS = 1_000
const PATIENCE = { timeoutMs: 900_000, everyMs: 500 }
/** The roles are idle when each uses less CPU time than this between two looks, three times in a row. */
const QUIET_MS = 30
/** Ferrule, and later V8, collect the garbage of a burst. That is no work of an idle process. */
const SETTLE_MS = 30_000
const LIVE_HEAP = join(import.meta.dirname, 'support/live-heap.js')

const { values: flags } = parseArgs({
  options: {
    stages: { type: 'string', default: '0,1000,5000' },
    idle: { type: 'string', default: '60' },
    afresh: { type: 'boolean', default: false },
    heap: { type: 'boolean', default: false },
    as: { type: 'string', multiple: true },
  },
})

const say = (line: string) => process.stderr.write(`memory: ${line}\n`)
const mb = (bytes: number) => `${(bytes / 1e6).toFixed(1)}`

async function post({ client }: Cluster, kind: 'EndpointSlice' | 'Service', text: string) {
  const body: unknown = parseAllDocuments(text)[0]!.toJS()
  await client.request({ method: 'POST', path: pathOf(RESOURCES[kind], { namespace: SHOP }), body })
}

async function fill(cluster: Cluster, from: number, to: number): Promise<void> {
  if (to === from) return
  const names = Array.from({ length: to - from }, (_, at) => serviceName('web', from + at))
  const components = [cluster.controller, ...cluster.nodes.map(({ speaker }) => speaker)]
  if (flags.afresh) for (const component of components) await component.kill('SIGTERM')
  await forEachAtOnce(names, AT_ONCE, async (name) => {
    await post(cluster, 'EndpointSlice', endpointsText(name, 'n1'))
    await post(cluster, 'Service', serviceText(name))
  })
  if (flags.afresh) for (const component of components) await component.start()
  for (const { hearing } of cluster.nodes) {
    await until(`${to} routes`, () => hearing.table.size === to, PATIENCE)
  }
}

const cpuOf = (components: readonly Component[]) =>
  Promise.all(components.map((component) => component.cpuMs()))

async function quiet(components: readonly Component[]): Promise<void> {
  const spent = () => cpuOf(components)
  let before = await spent()
  for (let looks = 0; looks < 3; ) {
    await delay(LOOK_MS)
    const now = await spent()
    const isQuiet = now.every((ms, at) => ms - before[at]! < QUIET_MS)
    looks = isQuiet ? looks + 1 : 0
    before = now
  }
}

/** The size of the heap, the part that survives a garbage collection, and the memory of Buffers outside the heap. */
async function heapOf(component: Component): Promise<string[]> {
  const report = await component.tells(/"held"/)
  process.kill(component.pid, 'SIGUSR2')
  const { held, alive } = JSON.parse(await report.line())
  return [mb(held.heapTotal), mb(alive.heapUsed), mb(alive.external)]
}

await using stack = new AsyncDisposableStack()
const program = stack.use(await buildProgram())
const dir = await mkdtemp(join(tmpdir(), 'ferrule-memory-'))
stack.defer(() => rm(dir, { recursive: true, force: true }))
const heap = flags.heap ? ` --import=${LIVE_HEAP}` : ''
const variants = flags.as ?? (flags.heap ? ['node --max-semi-space-size=2'] : [undefined])
/** The controller uses the command of the first speaker. */
const variantOf = (name: string) =>
  variants[Math.max(0, NAMES.indexOf(name as (typeof NAMES)[number])) % variants.length]
const cluster = stack.use(
  await openCluster({
    programOf: async (login, name) => {
      const variant = variantOf(name)
      const command = await program.command(variant && variant + heap)
      return await inPod(command, login, join(dir, name))
    },
  }),
)
const components = [
  ['controller', cluster.controller] as const,
  ...cluster.nodes.map(({ name, speaker }) => [`speaker ${name}`, speaker] as const),
]
const rows = components.map(([name], at) => [name, variantOf(at === 0 ? '' : NAMES[at - 1]!) ?? ''])
const header = ['RSS MB', 'AS']
let present = 0
const stages = flags.stages.split(',').map(Number)
for (const stage of stages) {
  say(`${stage} Services`)
  await fill(cluster, present, stage)
  present = stage
  const all = components.map(([, component]) => component)
  await quiet(all)
  const settled = await Promise.all(all.map((component) => component.memoryMb()))
  await delay(SETTLE_MS)
  const before = await cpuOf(all)
  await delay(Number(flags.idle) * 1000)
  const idle = await Promise.all(all.map((component) => component.memoryMb()))
  const own = await Promise.all(all.map((component) => component.ownMemoryMb()))
  const after = await cpuOf(all)
  const withHeap = flags.heap && stage === stages.at(-1)
  header.push(`${stage}`, `IDLE ${flags.idle} S`, 'ITS OWN', 'CPU %')
  if (withHeap) header.push('HEAP', 'ALIVE', 'EXTERNAL')
  for (const [at, component] of all.entries()) {
    const share = (after[at]! - before[at]!) / Number(flags.idle) / 10
    const sizes = [settled, idle, own].map((mbs) => mbs[at]!.toFixed(0))
    rows[at]!.push(...sizes, share.toFixed(2))
    if (withHeap) rows[at]!.push(...(await heapOf(component)))
  }
  process.stdout.write(`${textTable(header, rows)}\n`)
}
const spent = await cpuOf(components.map(([, component]) => component))
for (const [at, row] of rows.entries()) row.push((spent[at]! / 1000).toFixed(1))
process.stdout.write(`${textTable([...header, 'CPU S'], rows)}\n`)
