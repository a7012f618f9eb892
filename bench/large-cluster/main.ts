// Measures Ferrule in a cluster of 1,000 nodes, 10,000 Services of type LoadBalancer and 100,000 endpoints, which changes
// all the time (`changes.ts`), and in one of a tenth of that size. Prints a table; not a test.
//
//   node bench/large-cluster/main.ts [--minutes 10] [--nodes 100,1000] [--services-a-second 0.1,2] [--layer2] [--profile DIR]
//   node bench/large-cluster/main.ts --minutes 60 --nodes 100 --services-a-second 2      an hour of changes: does memory stay flat?
//
// The two API servers and etcd are real, and so are the controller, one speaker, its FRR and its router. The other nodes
// exist only as objects, so there is no gossip. Each rate takes `--minutes` at each size. 5,000 nodes get 15,000 Services
// and 150,000 endpoints, the most that Kubernetes documents. With `--layer2`, the speaker also elects among all nodes. At
// the end, all connections to the API server break, and then the server of the components restarts, while the other one goes on:
// neither must cause a list. When all servers have restarted, each refuses to continue an older watch. With `--profile`, the
// components write CPU profiles into DIR when they end, and heap snapshots at SIGUSR2.
import { loadavg } from 'node:os'
import { resolve } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { textTable } from '../../src/program/table.ts'
import { layer2Text } from '../../test/cluster/support/layer2-objects.ts'
import type { Component } from '../../test/support/site/component-process.ts'
import { median, quantile } from '../measure.ts'
import type { Size } from './changes.ts'
import { grow, sizeOf } from './growth.ts'
import { begin, changing, type Figures, LOOK_MS, ROLES } from './phases.ts'
import { countByWhat, type RoleRequest } from './request-log.ts'
import { bytesOf, type Machine, openSite, type Site } from './site.ts'

const { values: flags } = parseArgs({
  options: {
    minutes: { type: 'string', default: '10' },
    nodes: { type: 'string', default: '100,1000' },
    'services-a-second': { type: 'string', default: '0.1,2' },
    layer2: { type: 'boolean', default: false },
    profile: { type: 'string' },
  },
})

const PRINT_EVERY = 6
const OUTAGE_MS = 60_000
/** Kinds of requests in one line. */
const PRINTED_MAX = 20
const GOALS = new Map([
  ['controller: memory, maximum, MB', 250],
  ['controller: memory, growth, MB', 5],
  ['controller: CPU, % of a core', 3],
  ['speaker: memory, maximum, MB', 200],
  ['speaker: memory, growth, MB', 5],
  ['speaker: CPU, % of a core', 3],
  ['Service created → frr.conf, p99, ms', 500],
  ['lists after all connections broke', 0],
  ['lists after one of two API servers restarted', 0],
  ['lists after all connections broke again', 0],
])

const started = performance.now()
const say = (line: string) => {
  const seconds = ((performance.now() - started) / 1000).toFixed(0).padStart(5)
  process.stderr.write(`${seconds} s  ${line}\n`)
}

const figure = (value: number): string =>
  value < 100 ? String(Number(value.toPrecision(3))) : value.toFixed(0)

const lineOf = (figures: Figures): string =>
  [...figures].map(([what, value]) => `${what} ${figure(value)}`).join('; ')

interface Reading {
  readonly at: number
  readonly cpuMs: number
  readonly bytes: number
}

const readingOf = async (machine: Machine): Promise<Reading> => ({
  at: performance.now(),
  cpuMs: await machine.component.cpuMs(),
  bytes: await bytesOf(machine),
})

const readAll = (site: Site) =>
  Promise.all(ROLES.map((component) => readingOf(site.machines[component])))

const shareOf = (before: Reading, after: Reading): number =>
  ((after.cpuMs - before.cpuMs) / (after.at - before.at)) * 100

async function measure(site: Site, figures: Figures, ms: number): Promise<void> {
  const memory = ROLES.map((): number[] => [])
  const own = ROLES.map((): number[] => [])
  const seen = site.requests.all.length
  const first = await readAll(site)
  let printed = first
  for (let look = 1; performance.now() - first[0]!.at < ms; look++) {
    await delay(LOOK_MS)
    for (const [at, component] of ROLES.entries()) {
      memory[at]!.push(await site.machines[component].component.memoryMb())
      own[at]!.push(await site.machines[component].component.ownMemoryMb())
    }
    if (look % PRINT_EVERY !== 0) continue
    const now = await readAll(site)
    const parts = ROLES.map((component, at) => {
      const share = shareOf(printed[at]!, now[at]!)
      const [mb, ownMb] = [memory, own].map((samples) => samples[at]!.at(-1)!.toFixed(0))
      return `${component} ${mb} MB (${ownMb} its own) ${share.toFixed(1)} %`
    })
    say(`${parts.join(', ')}, load ${loadavg()[0]!.toFixed(1)}`)
    printed = now
  }
  const last = await readAll(site)
  await site.requests.read()
  const requests = site.requests.all.slice(seen)
  for (const [at, component] of ROLES.entries()) {
    const seconds = (last[at]!.at - first[at]!.at) / 1000
    const mine = requests.filter((request) => request.component === component)
    figures.set(`${component}: memory, median, MB`, median(memory[at]!))
    figures.set(`${component}: memory, maximum, MB`, Math.max(...memory[at]!))
    figures.set(`${component}: memory of its own, maximum, MB`, Math.max(...own[at]!))
    figures.set(`${component}: memory, growth, MB`, growthOf(own[at]!))
    figures.set(`${component}: CPU, % of a core`, shareOf(first[at]!, last[at]!))
    figures.set(`${component}: requests a second`, mine.length / seconds)
    figures.set(`${component}: kB a second`, (last[at]!.bytes - first[at]!.bytes) / seconds / 1000)
  }
  printRequests('requests meanwhile', requests)
}

/**
 * From the first half of the time to the second one. Garbage of up to 40 MB collects for some 20 minutes, so only the least
 * memory of each half shows how much is in use, and only an hour is long enough.
 */
function growthOf(samples: readonly number[]): number {
  const half = Math.ceil(samples.length / 2)
  return Math.min(...samples.slice(half)) - Math.min(...samples.slice(0, half))
}

function printRequests(title: string, requests: readonly RoleRequest[]): void {
  const counted = countByWhat(requests).map(([what, count]) => `${count} × ${what}`)
  const rest = counted.splice(PRINTED_MAX)
  if (rest.length > 0) counted.push(`${rest.length} others`)
  say(`${title}: ${counted.join(', ') || 'none'}`)
}

/** Counts the lists within a minute after the connections break, or after the API server restarts. */
async function listsAfter(site: Site, title: string, outage: () => Promise<void>): Promise<number> {
  await site.requests.read()
  const seen = site.requests.all.length
  await outage()
  await delay(OUTAGE_MS)
  await site.requests.read()
  // A list in pages is no beginning of a watch: the controller looks for departed speakers every five minutes.
  const lists = site.requests.all
    .slice(seen)
    .filter(({ verb, uri, code }) => verb === 'list' && !uri.includes('limit=') && code < 300)
  printRequests(title, lists)
  return lists.length
}

await using site = await openSite()
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => void site[Symbol.asyncDispose]().finally(() => process.exit(1)))
}
if (flags.layer2) await site.apply(layer2Text())
// For the components, which start later.
if (flags.profile) {
  const dir = resolve(flags.profile)
  process.env.NODE_OPTIONS = `--cpu-prof --cpu-prof-dir=${dir} --heapsnapshot-signal=SIGUSR2 --diagnostic-dir=${dir}`
}
const components: readonly Component[] = ROLES.map(
  (component) => site.machines[component].component,
)
const sizes = flags.nodes.split(',').map(Number).map(sizeOf)
const rates = flags['services-a-second'].split(',').map(Number)
/** By their titles. */
const columns = new Map<string, Figures>()
let present: Size | undefined
for (const size of sizes) {
  say(`${size.nodes} nodes, ${size.services} Services`)
  for (const component of components) if (component.pid !== 0) await component.kill('SIGTERM')
  await grow(site, size, present)
  present = size
  say('starting the components')
  const ofStart = await begin(site, size)
  say(`measuring: ${lineOf(ofStart)}`)
  await site.useBothServers()
  const isLast = size === sizes.at(-1)
  for (const servicesPerSecond of rates) {
    const figures = new Map(ofStart)
    columns.set(`${size.nodes} NODES, ${servicesPerSecond}/S`, figures)
    await changing(site, { size, servicesPerSecond, say }, async (journeys) => {
      await measure(site, figures, Number(flags.minutes) * 60_000)
      for (const [what, samples] of [
        ['Service created → frr.conf', journeys.toFile],
        ['API server answered → frr.conf', journeys.afterAnswer],
        ['Service created → router', journeys.toRouter],
      ] as const) {
        figures.set(`${what}, median, ms`, median(samples))
        figures.set(`${what}, p99, ms`, quantile(samples, 0.99))
      }
      say(
        `${journeys.toFile.length} new Services had a route, ${journeys.unfinished.length} not yet`,
      )
      say(lineOf(figures))
      if (!isLast || servicesPerSecond !== rates.at(-1)) return
      for (const [title, outage] of [
        ['all connections broke', () => site.cutConnections()],
        ['one of two API servers restarted', () => site.restartOneServer()],
        // Back to the server that began anew.
        ['all connections broke again', () => site.cutConnections()],
        ['all API servers restarted', () => site.restartAllServers()],
      ] as const) {
        figures.set(`lists after ${title}`, await listsAfter(site, title, outage))
      }
    })
  }
}
for (const component of components) await component.kill('SIGTERM')

const rows = [...[...columns.values()].at(-1)!.keys()].map((what) => [
  what,
  ...columns.values().map((figures) => {
    const value = figures.get(what)
    return value === undefined ? '' : figure(value)
  }),
  String(GOALS.get(what) ?? ''),
])
const header = ['', ...columns.keys(), 'GOAL']
process.stdout.write(`${textTable(header, rows)}\n`)
