// Measures how long a client sends to the old owner of an address after that owner fails, and how long two nodes answer
// for the address. Each node has two interfaces: the gossip and the API server use one, the client is behind the other.
// A client sends to each address every few milliseconds, another one asks for them all the time.
import { setTimeout as delay } from 'node:timers/promises'
import { BLOCK_MS } from '../test/cluster/support/block.ts'
import { skipWithoutCluster } from '../test/cluster/support/cluster.ts'
import type { CapturedFrame } from '../test/cluster/support/frame-capture.ts'
import { type Layer2Cluster, openLayer2Cluster } from '../test/cluster/support/layer2-cluster.ts'
import { ElectedAddresses, layer2ServiceText } from '../test/cluster/support/layer2-objects.ts'
import { ALL_NAMES, endpointsText, type NodeName } from '../test/cluster/support/objects.ts'
import type { Visitor } from '../test/cluster/support/visitor.ts'
import { kill } from '../tools/lab/process.ts'
import { type Bench, type BenchOptions, type Row, wallNow } from './measure.ts'

export const bench: Bench = {
  about: 'from the failure of a node to the traffic at another one, on layer 2',
  whyNot: async () => (await skipWithoutCluster()) || undefined,
  run: async (options) => {
    const rows: Row[] = []
    for (const size of options.quick ? [3] : [3, 5, 10]) {
      const chosen = FAILURES.filter(
        (one) => options.wants(caseOf(size, one)) && !(options.quick && one.isRare),
      )
      if (chosen.length === 0) continue
      rows.push(...(await oneSize(ALL_NAMES.slice(0, size), chosen, options)))
    }
    return rows
  },
}

const caseOf = (nodes: number, { name }: Failure): string => `${nodes} nodes, ${name}`

/** Between rounds, the gossip needs this time until no more messages are pending. */
const REST_MS = 1_000
/** Until then, the time in which two nodes answer is counted. */
const AWAY_MS = 1_000
/**
 * If the same process returns within five seconds after the others declared it dead, they treat that as a false alarm. For
 * the next minute only the slow detection, which takes six seconds, may declare it dead again. The next round would
 * measure that.
 */
const SAME_PROCESS_AWAY_MS = 12_000
/** In a larger ring several nodes may be away at the same time. Their failures begin at least this far apart. */
const APART_MS = 1_500
const ASK_EVERY_MS = 50
/** Two nodes that both answer do so within this time. */
const WINDOW_MS = 250
const PRELOAD = new URL('../test/cluster/support/block.ts', import.meta.url).pathname

interface Failure {
  readonly name: string
  readonly begin: (cluster: Layer2Cluster, node: NodeName) => unknown
  readonly end: (cluster: Layer2Cluster, node: NodeName) => unknown
  readonly isSameProcess?: true
  readonly isRare?: true
  /** An interface that failed repeatedly counts for elections only after minutes. */
  readonly staysAway?: true
}

const signal = (name: NodeJS.Signals) => (cluster: Layer2Cluster, node: NodeName) =>
  kill(cluster.node(node).speaker.pid, name)
const start = (cluster: Layer2Cluster, node: NodeName) => cluster.node(node).speaker.start()

const FAILURES: readonly Failure[] = [
  { name: 'the speaker is told to end', begin: signal('SIGTERM'), end: start },
  { name: 'the speaker is killed', begin: signal('SIGKILL'), end: start },
  {
    name: 'the speaker hangs',
    begin: signal('SIGSTOP'),
    end: signal('SIGCONT'),
    isSameProcess: true,
  },
  // The thread goes on by itself.
  {
    name: 'the speaker computes for too long',
    begin: signal('SIGUSR2'),
    end: () => delay(BLOCK_MS - SAME_PROCESS_AWAY_MS),
    isSameProcess: true,
    isRare: true,
  },
  {
    name: 'the card of the gossip fails',
    begin: (cluster, node) => cluster.unplug(node),
    end: (cluster, node) => cluster.plug(node),
    isSameProcess: true,
  },
  {
    name: 'the node loses its power',
    begin: async (cluster, node) => {
      await Promise.all([cluster.unplug(node), cluster.unplugServing(node)])
      signal('SIGKILL')(cluster, node)
    },
    end: async (cluster, node) => {
      await Promise.all([cluster.plug(node), cluster.plugServing(node)])
      await start(cluster, node)
    },
  },
  // Last, because its addresses come back only after minutes.
  {
    name: 'the card of the address fails',
    begin: (cluster, node) => cluster.unplugServing(node),
    end: (cluster, node) => cluster.plugServing(node),
    staysAway: true,
  },
]

/** The results of one round, in milliseconds. */
interface Round {
  /** From the failure until the client's kernel sends to another node. */
  readonly moved: number
  /** The time in which two nodes answered for the address, from the failure until the owner is back. */
  readonly twice: number
}

interface Testbed {
  readonly cluster: Layer2Cluster
  readonly asker: Visitor
  /** Each belongs to another node while all live. */
  readonly addresses: readonly string[]
  /** Runs one failure at a time. */
  readonly begin: (work: () => unknown) => Promise<void>
}

async function oneRound(
  { cluster, asker, addresses, begin }: Testbed,
  failure: Failure,
  at: number,
): Promise<Round> {
  const address = addresses[at % addresses.length]!
  const { capture } = cluster.visitor
  await delay(REST_MS)
  const { to: mac } = await cluster.visitor.reaches(address)
  const node = cluster.nameOf(mac) as NodeName
  const goesToOwner = (isOwner: boolean) => (frame: CapturedFrame) =>
    frame.kind === 'datagram' && frame.address === address && (frame.to === mac) === isOwner
  const asked = asker.capture.mark()
  let started = 0
  let mark = 0
  await begin(async () => {
    mark = capture.mark()
    started = wallNow()
    await failure.begin(cluster, node)
  })
  const isMoved = (frame: CapturedFrame) => frame.at > started && goesToOwner(false)(frame)
  const moved = await capture.waitFor('a datagram to a new owner', isMoved, { mark })
  const awayMs = failure.isSameProcess ? SAME_PROCESS_AWAY_MS : AWAY_MS
  await delay(Math.max(0, started + awayMs - wallNow()))
  const back = capture.mark()
  await failure.end(cluster, node)
  if (!failure.staysAway) {
    await capture.waitFor('a datagram to the owner', goesToOwner(true), { mark: back })
  }
  await delay(REST_MS)
  return { moved: moved.at - started, twice: twice(asker.capture.since(asked), address) }
}

/** The time in which answers of two machines came within WINDOW_MS. */
function twice(frames: readonly CapturedFrame[], address: string): number {
  const last = new Map<string, number>()
  let sum = 0
  let until = 0
  for (const { kind, address: about, from, at } of frames) {
    if (about !== address || (kind !== 'answer' && kind !== 'claim')) continue
    last.set(from, at)
    const others = [...last].filter(([machine]) => machine !== from).map(([, time]) => time)
    const since = Math.max(...others, until)
    if (others.some((time) => at - time < WINDOW_MS)) sum += Math.min(at - since, WINDOW_MS)
    until = at
  }
  return sum
}

async function oneSize(
  names: readonly NodeName[],
  failures: readonly Failure[],
  { quick, say }: BenchOptions,
): Promise<Row[]> {
  await using cluster = await openLayer2Cluster({
    names,
    // Each address gets its own datagrams, and a capture of them all takes CPU from the speakers.
    everyMs: names.length,
    isDualHomed: true,
    preload: PRELOAD,
  })
  const elected = new ElectedAddresses(names)
  const addresses = names.map((node) => elected.take(node))
  for (const [at, address] of addresses.entries()) {
    const name = `web-${at}`
    await cluster.apply(layer2ServiceText(name, { address }) + endpointsText(name, 'n1'))
  }
  const asker = await cluster.addVisitor('asker', '192.0.2.2')
  await using _asking = askAlways(asker, addresses)
  let queue: Promise<unknown> = Promise.resolve()
  const begin = (work: () => unknown): Promise<void> => {
    const done = queue.then(async () => {
      await work()
    })
    queue = done.then(() => delay(APART_MS))
    return done
  }
  const testbed = { cluster, asker, addresses, begin }
  const lanes = Math.max(1, Math.floor(0.4 * names.length))
  const rows: Row[] = []
  for (const failure of failures) {
    say(`${names.length} nodes, ${failure.name}`)
    const wanted = quick ? 5 : 20
    // Each node loses its card once. A quick run has no time for many long rounds.
    const isFew = failure.staysAway || (quick && failure.isSameProcess)
    const count = isFew ? Math.min(wanted, names.length) : wanted
    const rounds: Round[] = []
    const lane = async (first: number) => {
      for (let at = first; at < count; at += lanes) {
        rounds.push(await oneRound(testbed, failure, at))
      }
    }
    await Promise.all(Array.from({ length: lanes }, (_, first) => lane(first)))
    const what = caseOf(names.length, failure)
    const [moved, twice] = [rounds.map((one) => one.moved), rounds.map((one) => one.twice)]
    rows.push({ what: `${what}: another node gets the traffic`, unit: 'ms', samples: moved })
    rows.push({ what: `${what}: two nodes answer`, unit: 'ms', samples: twice })
  }
  say(`${names.length} nodes: ${await conflictsIn(cluster)} address conflicts were reported`)
  return rows
}

/** Each node that considers itself the owner answers. */
function askAlways(asker: Visitor, addresses: readonly string[]): AsyncDisposable {
  let isOver = false
  const asking = (async () => {
    for (let next = 0; !isOver; next++) {
      await asker.asks(addresses[next % addresses.length]!)
      await delay(ASK_EVERY_MS)
    }
  })()
  return {
    [Symbol.asyncDispose]: async () => {
      isOver = true
      await asking
    },
  }
}

/** No other machine uses the addresses, so every report is a false alarm. */
async function conflictsIn({ nodes }: Layer2Cluster): Promise<number> {
  const logs = await Promise.all(nodes.map(({ speaker }) => speaker.log()))
  const lines = logs.flatMap((log) => log.split('\n'))
  return lines.filter((line) => line.includes('"event":"conflict"')).length
}
