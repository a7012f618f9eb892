// `node running-speaker.ts NODES SERVICES ADDRESSES-EACH OWNERSHIP` gives a running speaker its first L2Advertisement, lets other speakers die and
// return, and prints the times as JSON. It is a process of its own, so that it starts cold and with the flags that Ferrule ships.
// The loops, the reports and the status page are real. FRR, the responder and the gossip are fakes.
import { setTimeout as delay } from 'node:timers/promises'
import { bySlot } from '../../src/reconciler/speaker/announcements.ts'
import type {
  Holding,
  Ownership,
  OwnershipMode,
} from '../../src/reconciler/speaker/election/l2-world.ts'
import { StatusFeed } from '../../src/status/feed.ts'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import {
  FakeMembers,
  FakeOwnership,
  startSpeaker,
} from '../../test/support/processes/start-speaker.ts'
import { nodeNames, worldsOf } from './world.ts'

export interface Reaction {
  /** Until the responder has its addresses. */
  readonly answeredMs: number
  /** Until the reports and the status page have the owner of every address. */
  readonly reportedMs: number
  /** The longest time in which the main thread ran no timer. */
  readonly pauseMs: number
}

export interface Reactions {
  readonly toAdvertisement: Reaction
  /** With `sticky` and `spread`: the statuses of the owners arrive. */
  readonly toHolders: readonly Reaction[]
  readonly toMembers: readonly Reaction[]
}

const DEATHS = 5

const [nodes = 0, services = 0, addressesEach = 1] = process.argv.slice(2, 5).map(Number)
const mode = process.argv[5] as OwnershipMode
const names = nodeNames(nodes)
const { before, after } = worldsOf(names, services, addressesEach)
const members = new FakeMembers(...names)
// Speakers spread the addresses of a Service only if all of them can.
const ownership = new FakeOwnership()
if (mode !== 'hash') ownership.become({ mode, holders: new Map() })
using files = temporaryFolder()
const { component, l2 } = startSpeaker(files.dir, { members, ownership, node: names[0]! })
using feed = new StatusFeed({ look: () => ({ speaker: component.status() }) })

let answeredAt: number | undefined
let isReported = false
component.onReport(() => {
  feed.look()
  isReported = answeredAt !== undefined && component.plan()?.l2 !== undefined
})
const apply = l2.apply.bind(l2)
l2.apply = (...input) => {
  answeredAt ??= performance.now()
  return apply(...input)
}

async function reactionTo(change: () => void): Promise<Reaction> {
  const started = performance.now()
  answeredAt = undefined
  isReported = false
  change()
  let [looked, pauseMs] = [started, 0]
  while (!isReported) {
    await delay(1)
    pauseMs = Math.max(pauseMs, performance.now() - looked)
    looked = performance.now()
  }
  return { answeredMs: answeredAt! - started, reportedMs: looked - started, pauseMs }
}

/** The statuses that the planned owners write, for this share of the Services. */
function holdersOf(share: number): Map<string, Map<string, Holding>> {
  const rows = component.plan()!.services.slice(0, share * services)
  return new Map(
    rows.map((row, since) => {
      const owned = Map.groupBy(bySlot(row), ({ l2 }) => (l2?.announce ? names[0]! : l2!.owner!))
      const holdings = [...owned].map(([node, slots]): [string, Holding] => [
        node,
        {
          since,
          addresses: addressesEach > 1 ? slots.flatMap(({ addresses }) => addresses) : undefined,
        },
      ])
      return [row.key, new Map(holdings)]
    }),
  )
}

await component.pass(before)
const toAdvertisement = await reactionTo(() => component.follow(after))
const toHolders: Reaction[] = []
for (const share of mode === 'hash' ? [] : [0.1, 0.5, 1]) {
  const ruling = { mode: mode as Ownership['mode'], holders: holdersOf(share) }
  toHolders.push(await reactionTo(() => ownership.become(ruling)))
}
const toMembers: Reaction[] = []
for (const dead of names.slice(1, 1 + DEATHS)) {
  for (const living of [names.filter((name) => name !== dead), names]) {
    toMembers.push(await reactionTo(() => members.become(...living)))
  }
}
await component.finish()
process.stdout.write(JSON.stringify({ toAdvertisement, toHolders, toMembers } satisfies Reactions))
