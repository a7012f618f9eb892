// Measures how long a client sends to the old owner of an address after that owner fails, and how long two nodes or none
// answer for it. Each node has two interfaces: the gossip and the API server use one, the client is behind the other.
// A client sends to each address every few milliseconds, another one asks for them all the time.
//
// All nodes share the cores of one machine, and the start of a speaker takes them from the others. So some nodes fail one
// after the other, and none returns before the last of them is replaced.
import { setTimeout as delay } from 'node:timers/promises'
import { skipWithoutCluster } from '../test/cluster/support/cluster.ts'
import type { CapturedFrame } from '../test/cluster/support/frame-capture.ts'
import { type Layer2Cluster, openLayer2Cluster } from '../test/cluster/support/layer2-cluster.ts'
import { ElectedAddresses, layer2ServiceText } from '../test/cluster/support/layer2-objects.ts'
import { ALL_NAMES, endpointsText, type NodeName } from '../test/cluster/support/objects.ts'
import type { Visitor } from '../test/cluster/support/visitor.ts'
import { kill } from '../tools/lab/process.ts'
import { type Bench, type BenchOptions, type Row, wallNow } from './measure.ts'
import { buildProgram, type Program } from './program.ts'

export const bench: Bench = {
  about: 'from the failure of a node to the traffic at another one, on layer 2',
  whyNot: async () => (await skipWithoutCluster()) || undefined,
  run: async (options) => {
    await using program = await buildProgram()
    const rows: Row[] = []
    for (const size of options.quick ? [3] : [3, 5, 10]) {
      const isWanted = (one: Failure) =>
        options.wants(caseOf(size, one)) ||
        (one.isDetectedFast && options.wants(`${size} nodes, fast detection`))
      const chosen = FAILURES.filter((one) => isWanted(one) && !(options.quick && one.isRare))
      if (chosen.length === 0) continue
      rows.push(...(await oneSize(ALL_NAMES.slice(0, size), chosen, { ...options, program })))
    }
    return rows
  },
}

const caseOf = (nodes: number, { name }: Failure): string => `${nodes} nodes, ${name}`

/** After a return, the gossip needs this time until no more messages are pending. */
const REST_MS = 2_000
/** From a move to the next failure or return. Meanwhile the time in which two nodes answer is counted. */
const AWAY_MS = 700
/**
 * If the same process returns within five seconds after the others declared it dead, they treat that as a false alarm. For
 * the next minute only the slow detection, which takes six seconds, may declare it dead again. And for five seconds after
 * its return they doubt the deaths that it reports. The next round would measure both.
 */
const SAME_PROCESS_MS = 5_200
/** The share of the nodes that may be away at the same time. */
const AWAY_SHARE = 0.4
const ASK_EVERY_MS = 50
const PRELOAD = new URL('../test/cluster/support/block.ts', import.meta.url).pathname

interface Failure {
  readonly name: string
  readonly begin: (cluster: Layer2Cluster, node: NodeName) => unknown
  readonly end: (cluster: Layer2Cluster, node: NodeName) => unknown
  readonly isSameProcess?: true
  readonly isRare?: true
  /** The fast detector finds it. `--only '10 nodes, fast detection'` chooses all of these. */
  readonly isDetectedFast?: true
  /** An interface that failed repeatedly counts for elections only after minutes. */
  readonly staysAway?: true
}

const signal = (name: NodeJS.Signals) => (cluster: Layer2Cluster, node: NodeName) =>
  kill(cluster.node(node).speaker.pid, name)
const start = (cluster: Layer2Cluster, node: NodeName) => cluster.node(node).speaker.start()

const FAILURES: readonly Failure[] = [
  { name: 'the speaker gets SIGTERM', begin: signal('SIGTERM'), end: start },
  { name: 'the speaker is killed', begin: signal('SIGKILL'), end: start, isDetectedFast: true },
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
    end: () => {},
    isSameProcess: true,
    isRare: true,
  },
  {
    name: 'the interface that memberlist uses fails',
    begin: (cluster, node) => cluster.unplug(node),
    end: (cluster, node) => cluster.plug(node),
    isSameProcess: true,
    isDetectedFast: true,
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
    isDetectedFast: true,
  },
  // Last, because its addresses come back only after minutes.
  {
    name: 'the interface of the address fails',
    begin: (cluster, node) => cluster.unplugServing(node),
    end: (cluster, node) => cluster.plugServing(node),
    staysAway: true,
  },
]

/** The results of one failure, in milliseconds. */
interface Outcome {
  /** From the failure until the client's kernel sends to another node. */
  readonly moved: number
  /** The time in which two nodes answered for the address, from the failure until the owner is back. */
  readonly twice: number
  /** The same for no node. */
  readonly unanswered: number
}

interface Testbed {
  readonly cluster: Layer2Cluster
  readonly asker: Visitor
}

/** An address and the node that it belongs to while all live. */
interface Owner {
  readonly node: NodeName
  readonly address: string
}

/** Waits until the client sends to this owner, or to another node. */
function datagramTo(
  cluster: Layer2Cluster,
  { node, address }: Owner,
  to: 'its owner' | 'another node',
): Promise<CapturedFrame> {
  const { capture } = cluster.visitor
  const fits = (frame: CapturedFrame) =>
    frame.kind === 'datagram' &&
    frame.address === address &&
    (frame.to === cluster.node(node).mac) === (to === 'its owner')
  return capture.waitFor(`a datagram for ${address} to ${to}`, fits, { mark: capture.mark() })
}

/** The owners fail one after the other, and return together. */
async function oneRound(
  { cluster, asker }: Testbed,
  failure: Failure,
  owners: readonly Owner[],
): Promise<Outcome[]> {
  const asked = asker.capture.mark()
  const moved: number[] = []
  for (const owner of owners) {
    await datagramTo(cluster, owner, 'its owner')
    const moving = datagramTo(cluster, owner, 'another node')
    const started = wallNow()
    await failure.begin(cluster, owner.node)
    moved.push((await moving).at - started)
    await delay(AWAY_MS)
  }
  if (failure.isSameProcess) await delay(SAME_PROCESS_MS - AWAY_MS)
  await Promise.all(owners.map(({ node }) => failure.end(cluster, node)))
  for (const owner of failure.staysAway ? [] : owners) await datagramTo(cluster, owner, 'its owner')
  await delay(failure.isSameProcess ? SAME_PROCESS_MS : REST_MS)
  const frames = asker.capture.since(asked)
  return owners.map(({ address }, at) => {
    const own = frames.filter((frame) => frame.address === address)
    return { moved: moved[at]!, ...answerTimes(own, asker.mac) }
  })
}

/** Each question stands for the time until the next one. In a clean move, every question has one answer. */
function answerTimes(frames: readonly CapturedFrame[], asker: string): Omit<Outcome, 'moved'> {
  const times = { twice: 0, unanswered: 0 }
  let last: { at: number; nodes: Set<string> } | undefined
  for (const { kind, from, at } of frames) {
    if (kind === 'answer') last?.nodes.add(from)
    if (kind !== 'question' || from !== asker) continue
    if (last?.nodes.size === 0) times.unanswered += at - last.at
    if (last && last.nodes.size > 1) times.twice += at - last.at
    last = { at, nodes: new Set() }
  }
  return times
}

async function oneSize(
  names: readonly NodeName[],
  failures: readonly Failure[],
  { quick, say, program }: BenchOptions & { readonly program: Program },
): Promise<Row[]> {
  await using cluster = await openLayer2Cluster({
    names,
    // Each address gets its own datagrams, and a capture of them all takes CPU from the speakers.
    everyMs: names.length,
    isDualHomed: true,
    entry: program.entry,
    ...(failures.some(({ isRare }) => isRare) && { preload: PRELOAD }),
  })
  const elected = new ElectedAddresses(names)
  const owners = names.map((node) => ({ node, address: elected.take(node) }))
  const addresses = owners.map(({ address }) => address)
  for (const [at, address] of addresses.entries()) {
    const name = `web-${at}`
    await cluster.apply(layer2ServiceText(name, { address }) + endpointsText(name, 'n1'))
  }
  const asker = await cluster.addVisitor('asker', '192.0.2.2')
  await using _asking = askAlways(asker, addresses)
  for (const { address, node } of owners) await cluster.answeredBy(address, node)
  // The gossip takes a speaker that restarts this soon after its start for the same process.
  await delay(SAME_PROCESS_MS)
  const awayMax = Math.max(1, Math.floor(AWAY_SHARE * names.length))
  const rows: Row[] = []
  for (const failure of failures) {
    say(`${names.length} nodes, ${failure.name}`)
    const wanted = quick ? 5 : 20
    // Each node loses its interface once. A quick run has no time for many long rounds.
    const isFew = failure.staysAway || (quick && failure.isSameProcess)
    const count = isFew ? Math.min(wanted, names.length) : wanted
    const victims = Array.from({ length: count }, (_, at) => owners[at % owners.length]!)
    const outcomes: Outcome[] = []
    while (victims.length > 0) {
      outcomes.push(...(await oneRound({ cluster, asker }, failure, victims.splice(0, awayMax))))
    }
    const what = caseOf(names.length, failure)
    const samplesOf = (field: keyof Outcome) => outcomes.map((one) => one[field])
    const moved = samplesOf('moved')
    say(`${what}: the slowest took ${Math.max(...moved).toFixed(0)} ms`)
    rows.push({ what: `${what}: another node gets the traffic`, unit: 'ms', samples: moved })
    rows.push({ what: `${what}: two nodes answer`, unit: 'ms', samples: samplesOf('twice') })
    rows.push({ what: `${what}: no node answers`, unit: 'ms', samples: samplesOf('unanswered') })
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
