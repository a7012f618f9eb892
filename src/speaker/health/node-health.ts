// Pure. Decides whether this node can forward traffic, from its Node and the answers of kube-proxy. One step for each piece
// of news.
import type { Node } from '../../api/core.ts'
import type { AvoidCause } from '../../reconciler/speaker/avoidance.ts'

export interface NodeHealth {
  readonly causes: readonly AvoidCause[]
  /** When a node that is well again gets its traffic back. */
  readonly returnsAt?: number
  /** When `Ready: False` begins to count. */
  readonly failsAt?: number
}

const HEALTHY: NodeHealth = { causes: [] }

export interface HealthNews {
  readonly node: Node | undefined
  /** The kernel's. */
  readonly bootId: string
  /** The number of answers 503 in a row. */
  readonly proxyFailures: number
  /** True in the first minutes after a boot. */
  readonly isBooting: boolean
  /** The parts that the node still waits for after a boot. */
  readonly bootCauses: readonly AvoidCause[]
  /** `Date.now()`, because the kubelet dates conditions by the same clock. */
  readonly dateMs: number
}

export const PROXY_FAILURES_MAX = 3
const RECOVERY_MS = 10_000
/**
 * A node mostly forwards while it is not Ready for a moment (KEP-3458), and a move breaks connections. The kubelet looks every
 * 10 s, so this time takes two bad results.
 */
const NOT_READY_MS = 15_000

/** `before` is undefined at the speaker's start. */
export function stepHealth(
  before: NodeHealth | undefined,
  news: HealthNews,
  now: number,
): NodeHealth {
  const failsAt = whenNotReadyCounts(before, news, now)
  const causes = faultsIn(news, before ?? HEALTHY, now >= failsAt)
  if (causes.length > 0) return { causes }
  if (!before?.causes.length) return Number.isFinite(failsAt) ? { causes, failsAt } : HEALTHY
  const { returnsAt = now + RECOVERY_MS } = before
  return now < returnsAt ? { causes: [{ because: 'recovering' }], returnsAt } : HEALTHY
}

const readyOf = (node: Node | undefined) =>
  node?.status.conditions.find(({ type }) => type === 'Ready')

/** `Ready: Unknown` never counts, because it may only mean trouble with the API server. */
function whenNotReadyCounts(before: NodeHealth | undefined, news: HealthNews, now: number): number {
  const ready = readyOf(news.node)
  if (ready?.status !== 'False') return Number.POSITIVE_INFINITY
  if (ready.isShuttingDown) return now
  // An unhealthy node has no traffic to keep.
  if (before) return before.causes.length > 0 ? now : (before.failsAt ?? now + NOT_READY_MS)
  if (news.isBooting || !ready.sinceMs) return now
  // The last speaker has waited a part of the time.
  return now + NOT_READY_MS - Math.max(0, news.dateMs - ready.sinceMs)
}

function faultsIn(news: HealthNews, before: NodeHealth, isNotReady: boolean): AvoidCause[] {
  const { node, bootId, proxyFailures, bootCauses } = news
  // After a fast reboot the Node still has the `Ready: True` of the last boot.
  const isOfLastBoot = (node?.status.nodeInfo?.bootID || bootId) !== bootId
  const wasBooting = before.causes.some(({ because }) => because === 'notReadySinceBoot')
  const causes: AvoidCause[] = []
  if (isOfLastBoot || (wasBooting && readyOf(node)?.status !== 'True'))
    causes.push({ because: 'notReadySinceBoot' })
  else if (isNotReady) causes.push({ because: 'notReady' })
  if (proxyFailures >= PROXY_FAILURES_MAX) causes.push({ because: 'proxyUnhealthy' })
  return [...causes, ...bootCauses]
}
