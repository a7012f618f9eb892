// Measures what a client sees while the speakers cannot gossip with each other: a firewall drops port 7946 between all
// nodes. Each speaker takes the others for dead and every address for its own. Prints how often the client's kernel
// changed the node, and how many of its TCP connections broke. It is not a test.
//
//   node test/cluster/split.ts [MINUTES] [ADDRESSES] [NODES]       by default 10 minutes, 10 addresses, 3 nodes
import { setTimeout as delay } from 'node:timers/promises'
import { execa } from 'execa'
import type { Netns } from '../../tools/lab/netns.ts'
import { echoServer } from '../nodes/support/talker.ts'
import type { CapturedFrame } from './support/frame-capture.ts'
import { type Layer2Node, openLayer2Cluster } from './support/layer2-cluster.ts'
import { layer2ServiceText } from './support/layer2-objects.ts'
import { ALL_NAMES, endpointsText } from './support/objects.ts'

const [MINUTES = 10, ADDRESSES = 10, NODES = 3] = process.argv.slice(2).map(Number)
const ECHO = new URL('./support/echo.ts', import.meta.url).pathname
/** The gossip removes the other nodes within this time. */
const SPLIT_MS = 30_000

const names = ALL_NAMES.slice(0, NODES)
await using stack = new AsyncDisposableStack()
const cluster = stack.use(await openLayer2Cluster({ names, everyMs: 10 }))
const addresses = Array.from({ length: ADDRESSES }, (_, at) => `192.0.2.${200 + at}`)
for (const [at, address] of addresses.entries()) {
  await cluster.apply(
    layer2ServiceText(`web-${at}`, { address }) + endpointsText(`web-${at}`, 'n1'),
  )
}
await cluster.serveOnNodes(echoServer(80))
for (const address of addresses) await cluster.visitor.reaches(address)
const lines: string[] = []
const talker = run(cluster.visitor.netns, ...addresses)
void (async () => {
  for await (const line of talker) lines.push(line)
})()

await delay(5_000)
const before = { mark: cluster.visitor.capture.mark(), lines: lines.length }
for (const node of cluster.nodes) await dropGossip(node)
await delay(SPLIT_MS)
report(`the first ${SPLIT_MS / 1000} s`, before)
const settled = { mark: cluster.visitor.capture.mark(), lines: lines.length }
await delay(MINUTES * 60_000 - SPLIT_MS)
report('the time after that', settled)

async function dropGossip({ netns }: Layer2Node): Promise<void> {
  for (const protocol of ['udp', 'tcp']) {
    const port = ['-p', protocol, '--dport', '7946']
    await netns.exec(['iptables', '-A', 'INPUT', ...port, '-j', 'DROP'])
  }
}

function run(netns: Netns, ...args: readonly string[]) {
  const [file = '', ...rest] = netns.command([process.execPath, ECHO, ...args])
  const child = execa(file, rest, { buffer: false, reject: false, stderr: 'inherit' })
  stack.defer(async () => {
    child.kill()
    await child
  })
  return child
}

function report(when: string, since: { readonly mark: number; readonly lines: number }): void {
  const frames = cluster.visitor.capture.since(since.mark)
  const broken = lines.slice(since.lines).filter((line) => line.startsWith('broken')).length
  console.log(`${when}: ${changesIn(frames)} changes of node, ${broken} broken connections`)
}

/** How often the client's kernel sent to another node than just before, for all addresses together. */
function changesIn(frames: readonly CapturedFrame[]): number {
  const last = new Map<string, string>()
  let changes = 0
  for (const { kind, address, to } of frames) {
    if (kind !== 'datagram') continue
    if (last.has(address) && last.get(address) !== to) changes++
    last.set(address, to)
  }
  return changes
}
