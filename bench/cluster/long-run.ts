// Measures whether anything grows with time: the processes of a cluster with both protocols after 20,000 changes, against the
// same processes after 2,000. Both times the cluster has the same objects.
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { CONTROL_PLANE, skipWithoutCluster } from '../../test/cluster/support/control-plane.ts'
import { addressOfNode } from '../../test/cluster/support/objects.ts'
import { memoryMbOf } from '../../test/support/site/process-usage.ts'
import { kill } from '../../tools/lab/process.ts'
import { until } from '../../tools/lab/until.ts'
import { type Bench, median, type Row } from '../measure.ts'
import { buildProgram } from '../program.ts'
import { CHURN_ADVERTISEMENTS, Churn } from './churn.ts'
import { BenchServices } from './services.ts'
import { type BenchCluster, ferrule, LAN_POOL, LAYER2_OBJECTS, openBenchCluster } from './site.ts'
import { ofEach, sum, untilQuiet } from './usage.ts'

const GROWTH_MAX = 1.1
/** Of each protocol. They stay, so that every speaker answers on layer 2 all the time. */
const STEADY_SERVICES = 10
/** Deleted pools and peers stay in force for their grace period. */
const REST_MS = 45_000
const METRICS_PORT = 7472

export const bench: Bench = {
  about: 'heaps, files, series and FRR after 20,000 changes under ever new names',
  whyNot: async () => (await skipWithoutCluster()) || undefined,
  run: async ({ quick, say }) => {
    await using stack = new AsyncDisposableStack()
    const heaps = await mkdtemp(join(tmpdir(), 'ferrule-heaps-'))
    stack.defer(() => rm(heaps, { recursive: true, force: true }))
    const program = await stack.use(await buildProgram()).command()
    const cluster = stack.use(
      await openBenchCluster(ferrule(program), {
        hasBgp: true,
        args: [`--metrics-plain-port=${METRICS_PORT}`],
        env: {
          NODE_OPTIONS: `--expose-gc --import=${import.meta.resolve('./heap-probe.js')}`,
          HEAP_PROBE_DIR: heaps,
        },
      }),
    )
    const services = stack.use(new BenchServices(cluster))
    await cluster.plane.apply(LAYER2_OBJECTS + CHURN_ADVERTISEMENTS)
    for (let at = 0; at < STEADY_SERVICES; at++) {
      for (const pool of ['all', LAN_POOL]) await services.create(`${pool}-${at}`, pool)
    }
    const churn = new Churn(cluster, services)
    const after = async (changes: number) => {
      say(`up to ${changes} changes`)
      await churn.until(changes)
      await delay(REST_MS)
      await untilQuiet(cluster)
      return await measure(cluster, heaps)
    }
    const early = await after(2_000)
    const late = await after(quick ? 4_000 : 20_000)
    return late.map((row, at) => {
      const { samples } = early[at]!
      const baseline = { what: 'after 2,000 changes', samples }
      return { ...row, baseline, budget: GROWTH_MAX * median(samples) }
    })
  },
}

async function measure(cluster: BenchCluster, heaps: string): Promise<Row[]> {
  const { controllers, speakers, nodes, plane } = cluster
  const heapOf = async (pid: number, threads: number) => {
    const file = join(heaps, String(pid))
    await rm(file, { force: true })
    kill(pid, 'SIGUSR2')
    const lines = async () => (await readFile(file, 'utf8')).trim().split('\n').map(Number)
    await until('each thread reports its heap', async () => (await lines()).length === threads)
    return sum(await lines()) / 1e6
  }
  const heap = {
    controller: [await heapOf(controllers[0]!.pid, 1)],
    speakers: await Promise.all(speakers.map(({ pid }) => heapOf(pid, 2))),
  }
  const own = await ofEach(cluster, (pid) => memoryMbOf(pid, 'RssAnon'))
  const files = await ofEach(cluster, async (pid) => (await readdir(`/proc/${pid}/fd`)).length)
  const seriesAt = async (host: string) => {
    const text = await plane.control.exec(['curl', '-sf', `http://${host}:${METRICS_PORT}/metrics`])
    return text.split('\n').filter((line) => /^\w/.test(line)).length
  }
  const series = {
    controller: [await seriesAt(CONTROL_PLANE)],
    speakers: await Promise.all(nodes.map(({ name }) => seriesAt(addressOfNode(name)))),
  }
  const ofRole = (name: string, role: 'controller' | 'speakers'): Row[] => [
    { what: `${name}: heap after a collection`, unit: 'MB', samples: heap[role] },
    { what: `${name}: memory without pages of files`, unit: 'MB', samples: own[role] },
    { what: `${name}: open files`, unit: 'files', samples: files[role] },
    { what: `${name}: metrics`, unit: 'series', samples: series[role] },
  ]
  return [
    ...ofRole('controller', 'controller'),
    ...ofRole('speaker', 'speakers'),
    { what: 'FRR: memory without pages of files', unit: 'MB', samples: own.frr },
    { what: 'FRR: open files', unit: 'files', samples: files.frr },
  ]
}
