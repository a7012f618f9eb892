// Pure. The protocol's numbers and the times that follow from them in a ring of n nodes. They equal
// memberlist's to the millisecond: a member that suspects sooner or later than the others changes when all of
// them decide. settings.ts reads the numbers from a file.

/** Named as in memberlist's Config. */
export interface GossipTiming {
  /**
   * For a ring in which a false death moves nothing. Then earlier silences and refuted deaths do not slow the fast detector,
   * and a ping alone is no sign of life, because a deaf member sends them, too.
   */
  readonly hasFixedPatience?: true
  readonly probeIntervalMs: number
  readonly probeTimeoutMs: number
  readonly disableTcpPings: boolean
  readonly indirectChecks: number
  readonly awarenessMaxMultiplier: number
  readonly suspicionMult: number
  readonly suspicionMaxTimeoutMult: number
  readonly retransmitMult: number
  readonly gossipIntervalMs: number
  readonly gossipNodes: number
  readonly gossipToTheDeadTimeMs: number
  readonly pushPullIntervalMs: number
  /** After this time a dead node's name may return with another address. 0: only when the node is forgotten. */
  readonly deadNodeReclaimTimeMs: number
  readonly udpBufferSize: number
}

export const LAN_TIMING: GossipTiming = {
  probeIntervalMs: 1_000,
  probeTimeoutMs: 500,
  disableTcpPings: false,
  indirectChecks: 3,
  awarenessMaxMultiplier: 8,
  suspicionMult: 4,
  suspicionMaxTimeoutMult: 6,
  retransmitMult: 4,
  gossipIntervalMs: 200,
  gossipNodes: 3,
  gossipToTheDeadTimeMs: 30_000,
  pushPullIntervalMs: 30_000,
  deadNodeReclaimTimeMs: 0,
  udpBufferSize: 1_400,
}

export const WAN_TIMING: GossipTiming = {
  ...LAN_TIMING,
  probeIntervalMs: 5_000,
  probeTimeoutMs: 3_000,
  suspicionMult: 6,
  gossipIntervalMs: 500,
  gossipNodes: 4,
  gossipToTheDeadTimeMs: 60_000,
  pushPullIntervalMs: 60_000,
}

/** How many packets of one member carry the same broadcast. */
export const transmitsMax = ({ retransmitMult }: GossipTiming, n: number): number =>
  retransmitMult * Math.ceil(Math.log10(n + 1))

/** Large rings exchange tables less often; otherwise they would do nothing else. */
export function pushPullPeriodMs({ pushPullIntervalMs }: GossipTiming, n: number): number {
  return n <= 32 ? pushPullIntervalMs : pushPullIntervalMs * (Math.ceil(Math.log2(n) - 5) + 1)
}

export interface SuspicionBounds {
  /** This many accusers after the first one shorten the suspicion to `minMs`. */
  readonly wanted: number
  readonly minMs: number
  readonly maxMs: number
}

export function suspicionBounds(timing: GossipTiming, n: number): SuspicionBounds {
  const wanted = timing.suspicionMult - 2
  const scale = Math.trunc(1_000 * Math.max(1, Math.log10(n)))
  const minMs = (timing.suspicionMult * scale * timing.probeIntervalMs) / 1_000
  return {
    // Do not wait for confirmations when there are too few other members to confirm.
    wanted: n - 2 < wanted ? 0 : wanted,
    minMs,
    maxMs: minMs * timing.suspicionMaxTimeoutMult,
  }
}

/** The time from suspect to dead with so many confirmations. */
export function suspicionMs({ wanted, minMs, maxMs }: SuspicionBounds, confirmed: number): number {
  if (wanted < 1) return minMs
  const part = Math.log(confirmed + 1) / Math.log(wanted + 1)
  return Math.max(minMs, Math.floor(maxMs - part * (maxMs - minMs)))
}

/** Runs while a node is suspect. It ends the sooner, the more members accuse the node on their own. */
export interface Suspicion {
  readonly bounds: SuspicionBounds
  startedAt: number
  /** The first accuser and all confirmations. */
  readonly accusers: Set<string>
}

export const suspicionEndsAt = ({ bounds, startedAt, accusers }: Suspicion): number =>
  startedAt + suspicionMs(bounds, accusers.size - 1)

/** Whether this accuser is new and still shortens the suspicion. */
export function confirmSuspicion({ bounds, accusers }: Suspicion, from: string): boolean {
  if (accusers.has(from) || accusers.size - 1 >= bounds.wanted) return false
  accusers.add(from)
  return true
}
