// Measures the price and the gain of the fast failover on layer 2, beside MetalLB and the last release in equal clusters. All
// three run at once.
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { execa } from 'execa'
import { CONTROL_PLANE, skipWithoutCluster } from '../../test/cluster/support/control-plane.ts'
import {
  ElectedAddresses,
  layer2ServiceText,
  layer2Text,
  POOL4,
} from '../../test/cluster/support/layer2-objects.ts'
import { endpointsText, poolText } from '../../test/cluster/support/objects.ts'
import { openVisitor } from '../../test/cluster/support/visitor.ts'
import { memoryMbOf } from '../../test/support/site/process-usage.ts'
import { macOf } from '../../tools/lab/netns.ts'
import { kill } from '../../tools/lab/process.ts'
import { until } from '../../tools/lab/until.ts'
import { occupyCores } from '../busy-cores.ts'
import { type Bench, besideOthers, type Row, wallNow } from '../measure.ts'
import { buildProgram, LAST_RELEASE } from '../program.ts'
import { workingSetMbOf } from './kubelet.ts'
import { ferrule, type LoadBalancer, metallb, openBenchCluster } from './site.ts'
import { ofEach, SETTLE_MS, startCpuClock, sum } from './usage.ts'

const SERVICES = 20
const ROUNDS = 20
const BUSY = { processes: 100, ms: 30_000 }
const IDLE_MS = 60_000
/** The gossip doubts a speaker for five seconds after its start, and a new owner repeats its announcements as long. */
const REST_MS = 7_000
const FAULTS = ['the link is cut', 'the speaker is killed'] as const

export const bench: Bench = {
  about: `layer 2 beside MetalLB and ${LAST_RELEASE}: idle cost, and failover`,
  whyNot: async () => (await skipWithoutCluster()) || undefined,
  run: async ({ hasBaselines, wants, say }) => {
    await using stack = new AsyncDisposableStack()
    const commandOf = async (release?: typeof LAST_RELEASE) =>
      stack.use(await buildProgram(release)).command()
    const balancers = [ferrule(await commandOf())]
    if (hasBaselines) balancers.push(metallb, ferrule(await commandOf(LAST_RELEASE)))
    const lans: Lan[] = []
    for (const balancer of balancers) lans.push(await openLan(stack, balancer))
    const tables: Row[][][] = []
    await delay(SETTLE_MS)
    if (wants('idle')) tables.push(await Promise.all(lans.map(measureIdle)))
    for (const fault of FAULTS.filter(wants)) {
      tables.push(await timeFailovers(lans, fault, say))
    }
    if (wants('busy')) tables.push(await countFalseDeaths(lans))
    return tables.flatMap((rows) => besideOthers(rows, ['MetalLB', LAST_RELEASE]))
  },
}

type Lan = Awaited<ReturnType<typeof openLan>>

async function openLan(stack: AsyncDisposableStack, balancer: LoadBalancer) {
  const cluster = stack.use(await openBenchCluster(balancer, { hasBgp: false }))
  const { site, plane, nodes } = cluster
  const netns = await site.addMachine('client', ['192.0.2.3/24'])
  await using client = await openVisitor({ netns })
  await plane.apply(poolText('lan', `"${POOL4}"`) + layer2Text())
  const elected = new ElectedAddresses(nodes.map(({ name }) => name))
  const owners = Array.from({ length: SERVICES }, (_, at) => {
    const node = nodes[at % nodes.length]!
    return { ...node, address: elected.take(node.name) }
  })
  const texts = owners.map(
    ({ address }, at) =>
      layer2ServiceText(`web-${at}`, { address }) + endpointsText(`web-${at}`, 'n1'),
  )
  await plane.apply(texts.join(''))
  for (const { address } of owners) await client.reaches(address)
  return { cluster, netns, owners: owners.slice(0, nodes.length) }
}

async function measureIdle({ cluster, netns }: Lan): Promise<Row[]> {
  const sharesDuring = async (work: () => Promise<unknown>) => {
    const [cpuSince, from] = [await startCpuClock(cluster), performance.now()]
    await work()
    const { speakers, controller } = await cpuSince()
    const share = (ms: number): number => (100 * ms) / (performance.now() - from)
    return { speakers: speakers.map(share), controllers: [share(sum(controller))] }
  }
  const quiet = await sharesDuring(() => delay(IDLE_MS))
  const noise = [process.execPath, join(import.meta.dirname, 'foreign-frames.ts'), `${IDLE_MS}`]
  const noisy = await sharesDuring(() => execa('env', netns.command(noise)))
  const resident = await ofEach(cluster, (pid) => memoryMbOf(pid, 'VmRSS'))
  const working = await ofEach(cluster, workingSetMbOf)
  return [
    { what: 'idle speaker, share of a core', unit: '%', samples: quiet.speakers },
    { what: 'with 50 foreign ARP and NDP frames a second', unit: '%', samples: noisy.speakers },
    { what: 'speaker, resident memory', unit: 'MB', samples: resident.speakers },
    { what: 'speaker, working set', unit: 'MB', samples: working.speakers },
    { what: 'all controllers, share of a core', unit: '%', samples: quiet.controllers },
    { what: 'a controller, working set', unit: 'MB', samples: working.controller },
  ]
}

/** The nodes fail in turn. The clusters fail one after the other, and none returns before all have failed over. */
async function timeFailovers(
  lans: readonly Lan[],
  fault: (typeof FAULTS)[number],
  say: (line: string) => void,
): Promise<Row[][]> {
  await using stack = new AsyncDisposableStack()
  const trials = []
  for (const { cluster, netns, owners } of lans) {
    const client = stack.use(await openVisitor({ netns }))
    for (const { address } of owners) await client.reaches(address)
    trials.push({ lan: await cluster.site.lan(), client, owners, samples: [] as number[] })
  }
  for (let round = 0; round < ROUNDS; round++) {
    await delay(REST_MS + 200 * Math.random())
    const failing = trials.map(async ({ lan, client, owners, samples }, at) => {
      const { netns, speaker, address } = owners[round % owners.length]!
      const datagramTo = (to: 'its owner' | 'another node') =>
        client.capture.waitFor(
          `a datagram for ${address} to ${to}`,
          (frame) =>
            frame.kind === 'datagram' &&
            frame.address === address &&
            (frame.to === macOf(netns.name, 'eth0')) === (to === 'its owner'),
          { mark: client.capture.mark() },
        )
      await delay(500 * at)
      await datagramTo('its owner')
      const moving = datagramTo('another node')
      const isCut = fault === 'the link is cut'
      const started = wallNow()
      if (isCut) await lan.unplug(netns)
      else kill(speaker.pid, 'SIGKILL')
      samples.push((await moving).at - started)
      // A speaker that remembers two cuts would leave its addresses to the others for three minutes.
      if (isCut) await speaker.kill('SIGKILL')
      return async () => {
        await lan.plug(netns)
        // MetalLB's speaker exits if the link does not work yet.
        await until('the node reaches the API server', () =>
          netns.exec(['ping', '-c1', '-W1', CONTROL_PLANE]),
        )
        await speaker.start()
        await datagramTo('its owner')
      }
    })
    await Promise.all((await Promise.all(failing)).map((repair) => repair()))
    say(`${fault}: ${trials.map(({ samples }) => Math.round(samples[round]!)).join(', ')} ms`)
  }
  return trials.map(({ samples }) => [{ what: fault, unit: 'ms', samples }])
}

/** All speakers have just restarted, so their first collection of garbage falls into this time. */
async function countFalseDeaths(lans: readonly Lan[]): Promise<Row[][]> {
  const count = async ({ cluster }: Lan): Promise<number> => {
    const logs = await Promise.all(cluster.speakers.map((speaker) => speaker.log()))
    return logs.join().match(/NodeLeave|"event":"memberLeft"/g)?.length ?? 0
  }
  const speakers = lans.flatMap(({ cluster }) => cluster.speakers)
  await Promise.all(speakers.map((speaker) => speaker.kill('SIGTERM')))
  const before = await Promise.all(lans.map(count))
  await Promise.all(speakers.map((speaker) => speaker.start()))
  await delay(REST_MS)
  using _busy = occupyCores(BUSY.processes)
  await delay(BUSY.ms)
  const what = `reports of a death, beside ${BUSY.processes} busy processes`
  const after = await Promise.all(lans.map(count))
  return after.map((deaths, at) => [{ what, unit: 'members', samples: [deaths - before[at]!] }])
}
