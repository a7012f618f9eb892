// Plays the faults of the drill `history` beside the oracle, kills the controller during one of them, and restarts all Pods.
import assert from 'node:assert/strict'
import { execa } from 'execa'
import type { HistoryEntry } from '../../../../src/api/history.ts'
import { until } from '../../../../tools/lab/until.ts'
import { seededRandom } from '../../../sim/random.ts'
import { letTimePass } from '../../../support/harness/duration.ts'
import { MAIN } from '../../../support/repository/program.ts'
import { fetchIn } from '../control-plane.ts'
import { podText } from '../layer2-objects.ts'
import { NAMES, SHOP } from '../objects.ts'
import { drawFault } from '../verdict-faults.ts'
import { openVerdictSite, SERVICES, servedText, type VerdictSite } from '../verdict-site.ts'
import { Oracle, type WireSample } from './oracle.ts'

/** Milliseconds since 1970. */
export interface TimeSpan {
  readonly from: number
  readonly to: number
}

export interface PlayedHistory {
  /** Each lasts until the next one begins. */
  readonly rounds: readonly (TimeSpan & { readonly what: string; readonly undoneAt: number })[]
  /** From the end of a controller to the start of the next one. */
  readonly absences: readonly TimeSpan[]
  readonly samples: readonly WireSample[]
  readonly events: readonly (HistoryEntry & { readonly type: string })[]
  /** As `ferrule events` prints it. */
  readonly text: string
}

/** The duration is a part of a fault: an uncertain state counts after 10 s, and the reports on it need some more. */
const FAULT_MS = 20_000
const REST_MS = 8_000
const PATIENCE = { timeoutMs: 120_000, everyMs: 500 }

export async function playHistory(seed: number, count: number): Promise<PlayedHistory> {
  await using site = await openVerdictSite([], [])
  await using oracle = await Oracle.open(site)
  const { controller } = site.cluster
  const random = seededRandom(seed)
  const addresses = Object.values(SERVICES).flatMap(({ address }) => address!.split(','))
  const rounds: PlayedHistory['rounds'][number][] = []
  const absences: TimeSpan[] = []
  const restartController = async (signal: 'SIGKILL' | 'SIGTERM') => {
    const from = Date.now()
    await controller.kill(signal)
    await controller.start()
    absences.push({ from, to: Date.now() })
    const hasGap = async () =>
      (await readEvents(site)).some(
        ({ reason, at, durationMs }) => reason === 'Gap' && at + durationMs! > from,
      )
    await until('the record goes on', hasGap, { ...PATIENCE, everyMs: 2_000 })
  }
  await rest(site, oracle)
  for (let round = 0; round < count; round++) {
    const [fault, from] = [drawFault(site, random), Date.now()]
    await fault.cause()
    if (fault.extra) await oracle.follow('extra', fault.extra)
    await until(fault.what, async () => fault.shows(await site.readWire(addresses)), PATIENCE)
    if (round === Math.floor(count / 2)) await restartController('SIGKILL')
    await letTimePass('state', FAULT_MS)
    oracle.forget('extra')
    const undoneAt = Date.now()
    await fault.undo()
    await rest(site, oracle)
    rounds.push({ what: fault.what, from, undoneAt, to: Date.now() })
  }
  const [before, from] = [await readEvents(site), Date.now()]
  await restartController('SIGTERM')
  await restartSpeakers(site)
  await rest(site, oracle)
  rounds.push({ what: 'all Pods restart', from, undoneAt: from, to: Date.now() })
  const samples = oracle.samples.filter(({ at }) => at > rounds[0]!.from - REST_MS / 2)
  const events = await readAllEvents(site)
  const ids = new Set(before.map(({ id }) => id))
  assert.deepEqual(
    events.filter(({ id }) => ids.has(id)),
    before,
    'the restart keeps all entries',
  )
  return { rounds, absences, samples, events, text: await printEvents(site) }
}

async function restartSpeakers({ cluster }: VerdictSite): Promise<void> {
  for (const { name, speaker, netns } of cluster.nodes) {
    await speaker.kill('SIGTERM')
    await cluster.applyWithStatus(podText(name).replace('True', 'False'))
    await speaker.start()
    await until(`${name} is ready`, () => isReady(netns), PATIENCE)
    await cluster.applyWithStatus(podText(name))
  }
}

const isReady = async (netns: Parameters<typeof fetchIn>[0]): Promise<boolean> =>
  (await fetchIn(netns, '/readyz')).trim() === 'ok'

/** Waits until the cluster is whole, and leaves it so for a while. */
async function rest({ cluster }: VerdictSite, { samples }: Oracle): Promise<void> {
  const from = Date.now()
  const isWhole = ({ at, services }: WireSample) =>
    at > from &&
    services['routed-dual']!.every(({ bgp }) => bgp.length === NAMES.length) &&
    Object.values(services).every((all) =>
      all.every(({ bgp, layer2 }) => bgp.length > 0 || layer2.length === 1),
    )
  await until('the wire is whole', () => isWhole(samples.at(-1)!), PATIENCE)
  for (const { name, netns } of cluster.nodes)
    await until(`${name} is ready`, () => isReady(netns), PATIENCE)
  await letTimePass('state', REST_MS)
}

async function printEvents({ cluster }: VerdictSite, ...args: string[]): Promise<string> {
  const access = ['--kubeconfig', cluster.server.kubeconfig]
  return (await execa(process.execPath, [MAIN, 'events', ...args, ...access])).stdout
}

const readEvents = async (site: VerdictSite): Promise<PlayedHistory['events']> =>
  JSON.parse(await printEvents(site, '-o', 'json')).events

/** An entry waits up to 5 s for its write. The entry of a new Service proves that all earlier ones are written. */
async function readAllEvents(site: VerdictSite): Promise<PlayedHistory['events']> {
  await site.cluster.apply(servedText('fence', { address: '192.0.2.240', pod: 'n1' }))
  const isFence = ({ services }: HistoryEntry) => services?.includes(`${SHOP}/fence`) ?? false
  const beforeFence = async () => {
    const events = await readEvents(site)
    return events.some(isFence) && events.filter((event) => !isFence(event))
  }
  return await until('the record has the last Service', beforeFence, PATIENCE)
}
