// Troubles of a living ring that must not remove any healthy member, and deaths that others must notice soon.
import { quantile } from '../../bench/measure.ts'
import { type RunReport, SharedAddresses } from './addresses.ts'
import type { Cluster, SimMember } from './cluster.ts'
import { GOOD_NETWORK } from './network.ts'
import { settledCluster } from './settled.ts'

export interface Trouble {
  readonly name: string
  readonly begin: (cluster: Cluster) => void
}

const oneLoses = (loss: number): Trouble => ({
  name: `one node loses ${loss * 100} % of its packets`,
  begin: ({ network }) => network.setLossAt(0, loss),
})
const allLose = (loss: number): Trouble => ({
  name: `every node loses ${loss * 100} %`,
  begin: ({ network }) => network.setConditions({ ...GOOD_NETWORK, loss }),
})

export const TROUBLES: readonly Trouble[] = [
  ...[0.1, 0.2, 0.3].map(oneLoses),
  ...[0.1, 0.2].map(allLose),
  {
    name: 'one node gets no CPU for 1 s each minute',
    begin: (cluster) => pause(cluster, 0, { leastMs: 1_000, mostMs: 1_000, everyMs: 60_000 }),
  },
  { name: 'every process pauses for up to 0.4 s each 2 s', begin: pauseAll },
  {
    name: 'such pauses, with 50 ms of delay',
    begin: (cluster) => {
      cluster.network.setConditions({ ...GOOD_NETWORK, latencyMs: [50, 52] })
      cluster.clock.after(DELAY_KNOWN_MS, () => pauseAll(cluster))
    },
  },
]

/** The members measure a longer round trip within this time. */
const DELAY_KNOWN_MS = 7_000

function pauseAll(cluster: Cluster): void {
  for (const { index } of cluster.members)
    pause(cluster, index, { leastMs: 10, mostMs: 400, everyMs: 2_000 })
}

interface Pauses {
  readonly leastMs: number
  readonly mostMs: number
  /** On average. */
  readonly everyMs: number
}

function pause(cluster: Cluster, index: number, pauses: Pauses): void {
  const { clock, random } = cluster
  const { leastMs, mostMs, everyMs } = pauses
  clock.after(everyMs * random.between(0.5, 1.5), () => {
    cluster.stop(cluster.members[index]!)
    clock.after(random.between(leastMs, mostMs), () => {
      cluster.resume(cluster.members[index]!)
      pause(cluster, index, pauses)
    })
  })
}

export interface RunOptions {
  readonly size: number
  readonly seed: number
}

export function runTrouble(
  { begin }: Trouble,
  { minutes, ...options }: RunOptions & { readonly minutes: number },
): RunReport {
  const addresses = new SharedAddresses()
  const cluster = settledCluster({ ...options, lagMs: 5, onEvent: addresses.onEvent })
  addresses.watch(cluster)
  begin(cluster)
  cluster.clock.runUntil(cluster.clock.now + minutes * 60_000)
  addresses.look()
  return addresses.report
}

export const DEATHS = {
  'its process is killed': 'crash',
  'its machine dies': 'powerOff',
  'its process stops': 'stop',
} as const

/** Until the others know who answers for addresses. */
const OWNED_MS = 1_000
const GIVE_UP_MS = 20_000

function ringOfOwners(addresses: SharedAddresses, options: RunOptions): Cluster {
  const cluster = settledCluster({ ...options, lagMs: 5, onEvent: addresses.onEvent })
  addresses.watch(cluster)
  cluster.clock.runUntil(cluster.clock.now + OWNED_MS + cluster.random.between(0, 1_000))
  return cluster
}

/** A third of the machines dies at once. Returns how long each of their addresses had no owner. */
export function rackLossMs(options: RunOptions & { readonly addresses: number }): number[] {
  const addresses = new SharedAddresses(options.addresses)
  const cluster = ringOfOwners(addresses, options)
  const { clock, random, members } = cluster
  while (cluster.up.length > (2 * members.length) / 3) cluster.powerOff(random.oneOf(cluster.up))
  addresses.look()
  clock.runUntil(clock.now + GIVE_UP_MS)
  return addresses.report.gapsMs
}

/** During a trouble, one machine after the other dies until three are left. Returns how often a healthy node was removed. */
export function removalsBesideDeaths({ begin }: Trouble, options: RunOptions): number {
  // So few that most nodes are idle.
  const addresses = new SharedAddresses(2)
  const cluster = ringOfOwners(addresses, options)
  const { clock, members } = cluster
  begin(cluster)
  clock.runUntil(clock.now + DELAY_KNOWN_MS)
  for (const member of members.slice(3)) {
    cluster.powerOff(member)
    clock.runUntil(clock.now + 5_000)
  }
  return addresses.report.removals
}

/** The time until all addresses of a dead owner have another one. */
export function replacementMs(death: keyof typeof DEATHS, options: RunOptions): number {
  const addresses = new SharedAddresses()
  const cluster = ringOfOwners(addresses, options)
  const { clock } = cluster
  const owners = cluster.members.filter(({ name }) => addresses.of(name).length > 0)
  const owner = cluster.random.oneOf(owners)
  const orphans = addresses.of(owner.name)
  const from = clock.now
  cluster[DEATHS[death]](owner)
  addresses.look()
  while (!addresses.areTaken(orphans, owner.name)) {
    clock.runUntil(clock.now + 1)
    if (clock.now - from > GIVE_UP_MS) throw new Error(`seed ${options.seed}: nobody takes over`)
  }
  return clock.now - from
}

interface Outage {
  readonly awayMs: number
  readonly betweenMs: number
  readonly begin: (cluster: Cluster, owner: SimMember) => void
  readonly end: (cluster: Cluster, owner: SimMember) => void
}

export const OUTAGES: Readonly<Record<'is cut off' | 'restarts', Outage>> = {
  // Longer than any false alarm lasts.
  'is cut off': {
    awayMs: 6_000,
    betweenMs: 3_000,
    begin: ({ network }, { index }) => network.cut(new Set([index])),
    end: ({ network }) => network.cut(new Set()),
  },
  restarts: {
    awayMs: 1_000,
    betweenMs: 300,
    begin: (cluster, owner) => cluster.crash(owner),
    end: (cluster, owner) => cluster.start(owner),
  },
}

/** Harms one owner after the other, and returns how long each time its addresses had no other owner. */
export function outagesMs(
  { awayMs, betweenMs, begin, end }: Outage,
  options: RunOptions,
): readonly number[] {
  const addresses = new SharedAddresses()
  const cluster = settledCluster({ ...options, lagMs: 5, onEvent: addresses.onEvent })
  const { clock, members } = cluster
  addresses.watch(cluster)
  clock.runUntil(clock.now + OWNED_MS)
  return [...members, ...members].map((owner) => {
    clock.runUntil(clock.now + betweenMs)
    const orphans = addresses.of(owner.name)
    const from = clock.now
    begin(cluster, owner)
    addresses.look()
    while (!addresses.areTaken(orphans, owner.name)) clock.runUntil(clock.now + 1)
    const takenMs = clock.now - from
    clock.runUntil(from + awayMs)
    end(cluster, owner)
    addresses.look()
    return takenMs
  })
}

export function replacementRange(
  death: keyof typeof DEATHS,
  size: number,
  seeds: number,
): { readonly median: number; readonly most: number } {
  const times = Array.from({ length: seeds }, (_, at) =>
    replacementMs(death, { size, seed: at + 1 }),
  )
  return { median: quantile(times, 0.5), most: Math.max(...times) }
}
