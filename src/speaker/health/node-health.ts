// Pure. Decides whether this node can forward traffic, from its Node and the answers of kube-proxy. One step for each piece
// of news.
import type { Node } from '../../api/core.ts'
import type { AvoidCause } from '../../reconciler/speaker/avoidance.ts'

export interface NodeHealth {
  readonly causes: readonly AvoidCause[]
  /** When a node that is well again gets its traffic back. */
  readonly returnsAt?: number
}

export const HEALTHY: NodeHealth = { causes: [] }

export interface HealthNews {
  readonly node: Node | undefined
  /** The kernel's. */
  readonly bootId: string
  /** The number of answers 503 in a row. */
  readonly proxyFailures: number
}

export const PROXY_FAILURES_MAX = 3
const RECOVERY_MS = 10_000

export function stepHealth(before: NodeHealth, news: HealthNews, now: number): NodeHealth {
  const causes = faultsIn(news, before)
  if (causes.length > 0) return { causes }
  if (before.causes.length === 0) return HEALTHY
  const { returnsAt = now + RECOVERY_MS } = before
  return now < returnsAt ? { causes: [{ because: 'recovering' }], returnsAt } : HEALTHY
}

/** `Ready: Unknown` is no fault, because it may only mean trouble with the API server. */
function faultsIn({ node, bootId, proxyFailures }: HealthNews, before: NodeHealth): AvoidCause[] {
  const ready = node?.status.conditions.find(({ type }) => type === 'Ready')?.status
  // After a fast reboot the Node still has the `Ready: True` of the last boot.
  const isOfLastBoot = (node?.status.nodeInfo?.bootID || bootId) !== bootId
  const wasBooting = before.causes.some(({ because }) => because === 'notReadySinceBoot')
  const causes: AvoidCause[] = []
  if (isOfLastBoot || (wasBooting && ready !== 'True'))
    causes.push({ because: 'notReadySinceBoot' })
  else if (ready === 'False') causes.push({ because: 'notReady' })
  if (proxyFailures >= PROXY_FAILURES_MAX) causes.push({ because: 'proxyUnhealthy' })
  return causes
}
