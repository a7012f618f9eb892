// Measures what the history costs the leading controller, beside a second cluster with --history=false. One of three nodes
// answers on layer 2 for all Services, and dies. Fails if the history calls that failover an outage, or misses a move.
import assert from 'node:assert/strict'
import { setTimeout as delay } from 'node:timers/promises'
import { parse } from 'yaml'
import { HISTORY_CONFIG_MAP } from '../../src/api/history.ts'
import { pathOf, RESOURCES } from '../../src/kube/client/resources.ts'
import { readHistory } from '../../src/kube/cluster/history-store.ts'
import { skipWithoutCluster } from '../../test/cluster/support/cluster.ts'
import { type Layer2Cluster, openLayer2Cluster } from '../../test/cluster/support/layer2-cluster.ts'
import { layer2ServiceText, ownerOf } from '../../test/cluster/support/layer2-objects.ts'
import {
  endpointsText,
  NAMES,
  NAMESPACE,
  poolText,
  SHOP,
} from '../../test/cluster/support/objects.ts'
import { requestCounts } from '../../test/cluster/support/request-counts.ts'
import { until } from '../../tools/lab/until.ts'
import { type Bench, besideOthers, type Row } from '../measure.ts'

const SERVICES = 1_000
const AT_ONCE = 8
/** An outage counts after 30 s at the latest with so many Services, and is written 5 s later. */
const AFTERMATH_MS = 40_000
const PATIENCE = { timeoutMs: 600_000, everyMs: 1_000 }

export const bench: Bench = {
  about: 'what the history costs when a node with 1,000 Services dies',
  whyNot: async () => (await skipWithoutCluster()) || undefined,
  run: async ({ quick, hasBaselines, say }) => {
    const tables: Row[][] = []
    for (const hasHistory of hasBaselines ? [true, false] : [true]) {
      say(`--history=${hasHistory}`)
      tables.push(await measureCluster({ hasHistory, idleMs: quick ? 20_000 : 60_000 }))
    }
    return besideOthers(tables, ['--history=false'])
  },
}

const row = (what: string, unit: Row['unit'], value: number): Row => ({
  what,
  unit,
  samples: [value],
})

async function measureCluster({
  hasHistory,
  idleMs,
}: {
  hasHistory: boolean
  idleMs: number
}): Promise<Row[]> {
  await using cluster = await openLayer2Cluster()
  const { controller } = cluster
  await controller.kill('SIGTERM')
  controller.setFlags(`--history=${hasHistory}`)
  await controller.start()
  await cluster.apply(poolText('large', '"10.64.0.0/16"'))
  await cluster.heardByAll()
  const sinceStart = await startCounting(cluster)
  const givenMs = await giveAddresses(cluster)
  await untilAnswered(cluster, (node) => node === 'n1')
  await delay(AFTERMATH_MS)
  const start = await sinceStart()

  const sinceIdle = await startCounting(cluster)
  await delay(idleMs)
  const [idle, idleMb] = [await sinceIdle(), await controller.memoryMb()]

  const [sinceDeath, diedAt] = [await startCounting(cluster), Date.now()]
  await cluster.unplug('n1')
  await cluster.node('n1').speaker.kill('SIGKILL')
  await untilAnswered(cluster, (node) => node !== 'n1')
  const movedMs = Date.now() - diedAt
  await delay(AFTERMATH_MS)
  const death = await sinceDeath()
  const rows = [
    row('1,000 new Services: until all have an address', 'ms', givenMs),
    row('1,000 new Services: CPU time', 'ms', start.cpuMs),
    row('idle: share of a core', '%', (100 * idle.cpuMs) / idleMs),
    row('idle: resident memory', 'MB', idleMb),
    row('the node dies: until all statuses name other nodes', 'ms', movedMs),
    row('the node dies: CPU time', 'ms', death.cpuMs),
    row('the node dies: resident memory afterwards', 'MB', await controller.memoryMb()),
  ]
  if (!hasHistory) return rows
  return [
    ...rows,
    row('idle: writes of the ConfigMap', 'writes', idle.writes),
    row('the node dies: writes of the ConfigMap', 'writes', death.writes),
    ...(await rowsOfRecord(cluster, diedAt)),
  ]
}

async function startCounting({ controller, server }: Layer2Cluster) {
  const read = async () => ({
    cpuMs: await controller.cpuMs(),
    writes: (await requestCounts(await server.access())).writes.get('APPLY configmaps') ?? 0,
  })
  const before = await read()
  return async () => {
    const { cpuMs, writes } = await read()
    return { cpuMs: cpuMs - before.cpuMs, writes: writes - before.writes }
  }
}

/** Each Service asks for an address for which the hash elects n1. Resolves with the time. */
async function giveAddresses(cluster: Layer2Cluster): Promise<number> {
  const addresses = Array.from(
    { length: 4 * SERVICES },
    (_, at) => `10.64.${at >> 7}.${1 + (at % 128)}`,
  )
    .filter((address) => ownerOf(address, NAMES) === 'n1')
    .slice(0, SERVICES)
  const create = async (kind: 'Service' | 'EndpointSlice', texts: readonly string[]) => {
    const [path, queue] = [pathOf(RESOURCES[kind], { namespace: SHOP }), texts.values()]
    const send = async () => {
      for (const text of queue)
        await cluster.client.request({ method: 'POST', path, body: parse(text) })
    }
    await Promise.all(Array.from({ length: AT_ONCE }, send))
  }
  await create(
    'EndpointSlice',
    addresses.map((_, at) => endpointsText(`web-${at}`, 'n2')),
  )
  const startedAt = Date.now()
  await create(
    'Service',
    addresses.map((address, at) => layer2ServiceText(`web-${at}`, { address })),
  )
  const haveAddresses = async () =>
    (await cluster.list('Service', SHOP)).every(({ status }) => status.loadBalancer.ingress)
  await until('all Services have an address', haveAddresses, PATIENCE)
  return Date.now() - startedAt
}

async function untilAnswered(
  cluster: Layer2Cluster,
  isMeant: (node: string) => boolean,
): Promise<void> {
  const isDone = async () => {
    const all = await cluster.list('ServiceL2Status')
    return (
      all.length === SERVICES && all.every(({ status }) => status?.node && isMeant(status.node))
    )
  }
  await until('each Service has one status', isDone, { ...PATIENCE, everyMs: 2_000 })
}

async function rowsOfRecord({ client }: Layer2Cluster, diedAt: number): Promise<Row[]> {
  const history = await readHistory({
    client,
    namespace: NAMESPACE,
    signal: new AbortController().signal,
  })
  assert.ok(typeof history !== 'string', `the record is ${history}`)
  const { binaryData } = await client.request<{ binaryData: Record<string, string> }>({
    path: pathOf(RESOURCES.ConfigMap, { namespace: NAMESPACE, name: HISTORY_CONFIG_MAP }),
  })
  const { items: events } = await client.request<{ items: { reason: string }[] }>({
    path: `/api/v1/namespaces/${SHOP}/events`,
  })
  const isOutage = ({ reason }: { reason: string }) => reason.endsWith('NotAnnounced')
  const [outage] = history.entries.filter(isOutage)
  assert.equal(outage, undefined, 'the record has a false outage')
  const ofDeath = history.entries.filter(({ at }) => at >= diedAt - 1_000)
  const moved = ofDeath.flatMap(({ reason, services }) =>
    reason === 'OwnerChanged' ? services! : [],
  )
  assert.equal(moved.length, SERVICES, 'the record has each move once')
  const bytes = Buffer.from(Object.values(binaryData)[0]!, 'base64').length
  return [
    row('the node dies: new entries', 'entries', ofDeath.length),
    row(
      'the node dies: Events of the history',
      'events',
      events.filter(({ reason }) => reason.endsWith('Announced')).length,
    ),
    row('the whole record, as text', 'kB', JSON.stringify(history).length / 1000),
    row('the whole record, in the ConfigMap', 'kB', bytes / 1000),
  ]
}
