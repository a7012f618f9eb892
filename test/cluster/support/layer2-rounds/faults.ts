// The faults that the drill `layer2` draws, and those among them that strike the cluster's own nodes.
// Each fault ends with its block, also when the round fails.
import assert from 'node:assert/strict'
import type { Netns } from '../../../../tools/lab/netns.ts'
import { kill } from '../../../../tools/lab/process.ts'
import type { Random } from '../../../sim/random.ts'
import { temporaryFolder } from '../../../support/harness/folder.ts'
import { unpackLastRelease } from '../../../support/repository/release.ts'
import type { CapturedFrame } from '../frame-capture.ts'
import { NAMES, type NodeName } from '../objects.ts'
import { isSharer } from './features.ts'
import { POOL_FAULTS } from './pool-faults.ts'
import { LIMIT_MS, REACTION_MS, type Round, type RoundFault } from './round.ts'
import { STRANGER_FAULTS } from './strangers.ts'

/** A watch notices dropped packets so late. After an outage, it waits about as long before it tries again. */
const WATCH_MS = 35_000
/** A speaker loads, lists the objects and joins the gossip. */
const START_MS = 10_000

const FAULTS: readonly RoundFault[] = [
  { name: 'a speaker pauses', play: pause },
  { name: 'a speaker is killed', play: (round) => restart(round, 'SIGKILL') },
  { name: 'a speaker gets SIGTERM', play: (round) => restart(round, 'SIGTERM') },
  { name: 'a node receives nothing', play: (round) => loseOneWay(round, 'oifname') },
  { name: 'a node sends nothing', play: (round) => loseOneWay(round, 'iifname') },
  { name: 'a firewall blocks the gossip', play: blockGossip },
  { name: 'a node loses the API server by reset', play: (round) => loseApiServer(round, 'reset') },
  { name: 'a node loses the API server by drop', play: (round) => loseApiServer(round, 'drop') },
  { name: 'all nodes lose the API server', play: loseApiServerEverywhere },
  { name: 'another speaker claims briefly', play: claimBriefly },
  { name: 'a speaker runs the last release', play: mixReleases },
  { name: 'the Pods of sharers part and meet', play: partSharers },
  ...STRANGER_FAULTS,
  ...POOL_FAULTS,
]

/** Draws as from a deck of cards, so every fault comes once before any comes twice. */
export function drawFaults(random: Random, count: number, wanted: RegExp): RoundFault[] {
  const chosen = FAULTS.filter(({ name }) => wanted.test(name))
  assert.ok(chosen.length > 0, `${wanted} matches none of: ${FAULTS.map(({ name }) => name)}`)
  const deck: RoundFault[] = []
  return Array.from({ length: count }, () => {
    if (deck.length === 0) deck.push(...chosen)
    return deck.splice(random.whole(0, deck.length - 1), 1)[0]!
  })
}

async function pause(round: Round): Promise<void> {
  const down = round.drawOwner()
  const { pid } = round.site.cluster.node(down).speaker
  kill(pid, 'SIGSTOP')
  try {
    await round.drawChange(down)
    await round.expect('meanwhile', { down })
    // The speaker wins an address while it cannot announce it.
    const service = round.drawLocal()
    if (service.pod === down) {
      await round.movePod(down, service)
      await round.expect('meanwhile', { down })
    }
    await round.movePod(down, service)
  } finally {
    kill(pid, 'SIGCONT')
  }
  await round.expectBack([down])
}

async function restart(round: Round, signal: 'SIGKILL' | 'SIGTERM', down = round.drawOwner()) {
  const { speaker } = round.site.cluster.node(down)
  await speaker.kill(signal)
  try {
    await round.drawChange(down)
    // A kubelet may start the next speaker before the others have missed this one.
    if (round.random.chance(0.7)) await round.expect('meanwhile', { down })
  } finally {
    await speaker.start()
  }
  await round.expectBack([down], { unnoticedMs: START_MS })
}

/** The switch drops the frames, because a packet socket passes the firewall of its own node. */
async function loseOneWay(round: Round, side: 'iifname' | 'oifname'): Promise<void> {
  const down = round.drawOwner()
  const hook = side === 'iifname' ? 'prerouting' : 'postrouting'
  {
    const rules = { [hook]: `${side} "${down}.eth0" drop` }
    await using _ = await filter(round.site.cluster.lan.netns, 'bridge', rules)
    await round.drawChange(down)
    await round.expect('meanwhile', { down, watchMs: REACTION_MS })
  }
  await round.expectBack([down], { unnoticedMs: WATCH_MS })
}

async function blockGossip(round: Round): Promise<void> {
  const node = round.drawOwner()
  const rule = 'meta l4proto { tcp, udp } th dport 7946 drop'
  {
    const { netns } = round.site.cluster.node(node)
    await using _ = await filter(netns, 'inet', { input: rule, output: rule })
    await round.drawChange(node)
    round.disputed = [...round.site.services].flatMap(({ addresses }) => addresses)
    await round.expect('meanwhile', { unheard: node, watchMs: REACTION_MS })
  }
  await round.expectBack([node])
}

async function loseApiServer(round: Round, how: 'reset' | 'drop'): Promise<void> {
  const node = round.drawOwner()
  {
    await using _ = await blockApiServer(round, node, how)
    const changed = await round.drawChange(node)
    const unnoticedMs = how === 'drop' ? WATCH_MS : 0
    await round.expect('meanwhile', { cutOff: [node], changed, unnoticedMs, watchMs: REACTION_MS })
  }
  await round.expectBack([node], { unnoticedMs: WATCH_MS })
}

async function loseApiServerEverywhere(round: Round): Promise<void> {
  const { services, capture } = round.site
  // A node that returned in the last round may still take its addresses back.
  await round.expect('before', { watchMs: REACTION_MS })
  const keepers = new Map([...services].map((service) => [service, round.ownerOf(service)]))
  const mark = capture.mark()
  {
    await using blocks = new AsyncDisposableStack()
    for (const node of NAMES) blocks.use(await blockApiServer(round, node, 'reset'))
    await round.expect('meanwhile', { cutOff: NAMES, keepers, watchMs: REACTION_MS })
  }
  await round.expectBack(NAMES, { unnoticedMs: WATCH_MS })
  round.assertKept(keepers, mark)
}

/** The Pod leaves and returns. The owner gets no news meanwhile, so it never gives the address up. */
async function claimBriefly(round: Round): Promise<void> {
  const { site } = round
  // One Pod alone does not move a shared address.
  const service = round.drawLocal((some) => !isSharer(some))
  const owner = service.pod
  const rival = site.cluster.node(round.drawOther(owner))
  round.notes.push(`${rival.name} claims ${service.name} of ${owner}`)
  const isOfRival = ({ from, address }: CapturedFrame) =>
    from === rival.mac && service.addresses.includes(address)
  {
    await using _ = await blockApiServer(round, owner, 'drop')
    for (let claims = 0; claims < 3; claims++) {
      const wait = { mark: site.capture.mark(), timeoutMs: LIMIT_MS }
      await site.movePod(service, rival.name)
      await site.capture.waitFor(`a frame about ${service.addresses[0]}`, isOfRival, wait)
      await site.movePod(service, owner)
      await round.expect('meanwhile', { unaware: owner })
    }
  }
  await round.expectBack([owner], { unnoticedMs: WATCH_MS })
}

async function mixReleases(round: Round): Promise<void> {
  const node = round.drawOwner()
  const { speaker } = round.site.cluster.node(node)
  using folder = temporaryFolder()
  const released = await unpackLastRelease(folder.path('release'))
  await speaker.kill('SIGTERM')
  const loaded = await speaker.tells(/"level"/)
  await speaker.start(released)
  try {
    // The release runs from its sources, which load much more slowly than a bundle.
    await loaded.line()
    await round.expectBack([node], { unnoticedMs: START_MS })
    await round.movePod(node)
    await round.expect('meanwhile')
    await restart(round, round.random.oneOf(['SIGKILL', 'SIGTERM']), round.drawOther(node))
  } finally {
    await speaker.kill('SIGTERM')
    await speaker.start()
  }
  await round.expectBack([node], { unnoticedMs: START_MS })
}

async function partSharers(round: Round): Promise<void> {
  const { site, random } = round
  const sharers = [...site.services].filter((some) => isSharer(some) && some.policy === 'Local')
  const first = random.oneOf(NAMES)
  const second = round.drawOther(first)
  const third = NAMES.find((node) => node !== first && node !== second)!
  /** Takes a node for each sharer, the oldest first. */
  const place = async (...nodes: NodeName[]) => {
    round.notes.push(nodes.join())
    for (const [at, sharer] of sharers.entries()) await site.movePod(sharer, nodes[at]!)
  }
  await place(third, third, third)
  await round.expect('together')
  await place(first, second, second)
  await round.expect('without the oldest')
  // The oldest Service decides now. Its node may miss that, and still count on the node of the other two.
  const cutOff = random.chance(0.5) ? [first] : []
  {
    await using _ = cutOff[0] && (await blockApiServer(round, first, 'reset'))
    await place(first, second, third)
    await round.expect(cutOff[0] ? 'apart, without the API server' : 'apart', { cutOff })
  }
  if (cutOff[0]) await round.expectBack(cutOff, { unnoticedMs: WATCH_MS })
  await place(first, second, first)
  await round.expect('two meet again')
}

async function blockApiServer({ site }: Round, node: NodeName, how: 'reset' | 'drop') {
  const { netns } = site.cluster.node(node)
  if (how === 'drop')
    return await filter(netns, 'inet', {
      input: 'tcp sport 6443 drop',
      output: 'tcp dport 6443 drop',
    })
  const block = await filter(netns, 'inet', { output: 'tcp dport 6443 reject with tcp reset' })
  // An idle watch sends nothing that the rule could reject.
  await netns.exec(['ss', '--kill', '--tcp', 'dport', '=', '6443'])
  return block
}

/** Adds one rule of nftables to each hook. */
async function filter(
  netns: Netns,
  family: 'inet' | 'bridge',
  rules: Readonly<Record<string, string>>,
): Promise<AsyncDisposable> {
  const table = `table ${family} drill`
  const chains = Object.entries(rules).map(
    ([hook, rule]) => `chain ${hook} { type filter hook ${hook} priority 0; ${rule}; }\n`,
  )
  await netns.exec(['nft', '-f', '-'], { input: `${table} {\n${chains.join('')}}\n` })
  return { [Symbol.asyncDispose]: async () => void (await netns.exec(['nft', `delete ${table}`])) }
}
