// The rules that hold in every scenario: no member accuses another that answers while the network is sound.
// Once all faults have ended, every member sees exactly the running members, and this no longer changes.

import { type GossipRing, isMember } from '../../src/membership/swim/ring.ts'
import { sameEndpoint } from '../../src/membership/wire/endpoint.ts'
import { type Address, parseAddress } from '../../src/net/address.ts'
import { Elections } from '../../src/reconciler/speaker/election/elect.ts'
import { Cluster, type ClusterEvent, labelOf, type SimMember, viewOf } from './cluster.ts'
import { playScenario, type Scenario, type ScenarioStep } from './scenario.ts'

export interface ScenarioResult {
  /** Empty when all invariants hold. */
  readonly violations: readonly string[]
  /** The time from the last step until all members saw the same. */
  readonly settledMs: number
  readonly accusations: number
}

/** Twice the longest suspicion, and the time until a dead node's name is free again. */
const SETTLE_MAX_MS = 150_000
const STABLE_MS = 8_000
/** The fast detector counts misses over this time, so an earlier fault may still lead to an accusation. */
const LOOK_BACK_MS = 2_500
/**
 * A shorter silence is no reason to accuse. Of three unanswered pings, 200 ms apart, the first may have left
 * just before the silence, and timers are up to 45 ms late here.
 */
const SILENT_MS = 350
const ADDRESSES: readonly Address[] = ['10.9.0.1', '10.9.0.2', '2001:db8::7', '192.0.2.200'].map(
  (text) => parseAddress(text)!,
)

export type ScenarioListener = (at: number, who: string, what: ClusterEvent | ScenarioStep) => void

export function checkScenario(
  scenario: Scenario,
  listen: ScenarioListener = () => {},
): ScenarioResult {
  const violations: string[] = []
  let accusations = 0
  let isSettled = false
  const cluster: Cluster = new Cluster({
    size: scenario.size,
    seed: scenario.seed,
    slow: scenario.slow,
    lagMs: scenario.lagMs,
    // Encoding costs as much as all the rest, so only some seeds do it.
    inBytes: scenario.seed % 25 === 0,
    onEvent: (by, event) => {
      listen(cluster.clock.now, by.name, event)
      if (isSettled && event.kind !== 'noted' && by.ring)
        violations.push(`${by.name} sees ${event.node} ${event.kind} when all is quiet`)
      if (event.kind !== 'noted' || event.fact.what !== 'accused') return
      accusations++
      const { node } = event.fact.accusation
      const accused = cluster.members.find(({ name }) => name === node)!
      if (isUnfair(cluster, by, accused))
        violations.push(`${by.name} accused ${node}, which answers`)
    },
  })
  playScenario(cluster, scenario, (step) => listen(cluster.clock.now, 'scenario', step))
  cluster.clock.runUntil(scenario.quietAt)
  const settledMs = settle(cluster)
  violations.push(...differences(cluster))
  isSettled = true
  cluster.clock.runUntil(cluster.clock.now + STABLE_MS)
  if (violations.length === 0) violations.push(...differences(cluster), ...wrongOwners(cluster))
  return { violations, settledMs, accusations }
}

/** Whether the accused member answered at the address that the accuser knows. */
function isUnfair({ clock, network }: Cluster, by: SimMember, accused: SimMember): boolean {
  const { now } = clock
  const { silent } = accused
  if (!sameEndpoint(by.ring!.table.get(accused.name)!, accused.at)) return false
  // A kernel that rejects the connection proves the death at once.
  if (!accused.ring) return false
  if (!network.isSound() || now - network.soundSince < LOOK_BACK_MS) return false
  const wasSilentMs = Math.min(silent.until, now) - Math.max(silent.from, now - LOOK_BACK_MS)
  return wasSilentMs < SILENT_MS
}

function settle(cluster: Cluster): number {
  const from = cluster.clock.now
  while (cluster.clock.now - from < SETTLE_MAX_MS) {
    cluster.clock.runUntil(cluster.clock.now + 250)
    if (isQuiet(cluster) && differences(cluster).length === 0) break
  }
  return cluster.clock.now - from
}

/** No member is suspect, and no broadcast is queued. */
const isQuiet = (cluster: Cluster): boolean =>
  cluster.up.every(({ ring }) => ring!.suspected.size === 0 && ring!.broadcasts.size === 0)

/** Describes the members whose view differs from the running members. */
function differences(cluster: Cluster): string[] {
  const expected = cluster.up.map(({ name, at }) => labelOf(name, at)).sort()
  return cluster.up
    .map(({ name, ring }) => ({ name, view: viewOf(ring!) }))
    .filter(({ view }) => view.join() !== expected.join())
    .map(
      ({ name, view }) =>
        `${name} misses ${without(expected, view)}, sees ${without(view, expected)}`,
    )
}

const without = (these: readonly string[], those: readonly string[]): string =>
  these.filter((one) => !those.includes(one)).join() || 'none'

/** Exactly one node must own each address, when each member runs the layer 2 election on its own view. */
function wrongOwners(cluster: Cluster): string[] {
  if (cluster.up.length === 0) return []
  const views = cluster.up.map(({ name, ring }) => {
    return { name, members: memberNames(ring!), elections: new Elections() }
  })
  return ADDRESSES.flatMap((address) => {
    const owners = views.filter(
      ({ name, members, elections }) => elections.winner(members, address) === name,
    )
    return owners.length === 1 ? [] : [`${owners.length} nodes own ${address.text}`]
  })
}

const memberNames = (ring: GossipRing): string[] =>
  [...ring.table.values()].filter(isMember).map(({ name }) => name)
