// Pure. The remarks about nodes that cannot deliver packets. A node that announces nothing at present gets them, too: it takes
// over in the next failure.
import type { DeliveryFault } from '../../api/status-kinds.ts'
import { type Problem, problemAt } from '../../config/problem.ts'
import { decisionAt, type ServiceDecision } from '../../ipam/decision.ts'
import { someNames } from '../../program/words.ts'
import { concernsAddress, deliveryWarning } from '../delivery-faults.ts'
import type { ReportedState } from '../reported-states.ts'
import type { ServiceVerdict } from '../verdict/findings.ts'

interface DeliveryReports {
  readonly decisions: readonly ServiceDecision[]
  readonly states: readonly ReportedState[]
  readonly verdicts?: ReadonlyMap<string, ServiceVerdict>
}

/** Each remark costs a look at all Services. */
const REMARKS_MAX = 20

export function remarksOnDelivery(reports: DeliveryReports): Problem[] {
  const { states } = reports
  const proven = states.flatMap(({ node = '', delivery = [] }) =>
    delivery.flatMap((fault) => (fault.isProven ? { node, fault } : [])),
  )
  const byFault = [...Map.groupBy(proven, ({ fault }) => JSON.stringify(fault)).values()]
  const warnings = byFault.slice(0, REMARKS_MAX).map((alike) => {
    const { node, fault } = alike[0]!
    const nodes = alike.map((some) => some.node)
    return forNodes(deliveryWarning(node, fault), nodes, { ...reports, fault })
  })
  // After a boot, a speaker cannot know that its node should have a proxy. The speakers of MetalLB report neither a version nor a proxy.
  const lacking = states.flatMap(({ node, version, hasProxy }) =>
    node && version && !hasProxy ? node : [],
  )
  if (lacking.length === 0 || !states.some(({ hasProxy }) => hasProxy)) return warnings
  const message =
    'has no proxy on port 10256, as other nodes have. If its Services fail, start kube-proxy there'
  const note = problemAt(
    { kind: 'Node', namespace: '', name: lacking[0]! },
    '',
    'no-proxy',
    message,
  )
  return [...warnings, forNodes({ ...note, severity: 'note' }, lacking, reports)]
}

/** One remark for all nodes with the same fault, and for the Services that they announce. */
function forNodes(
  remark: Problem,
  nodes: readonly string[],
  { decisions, verdicts, fault }: DeliveryReports & { readonly fault?: DeliveryFault },
): Problem {
  const names = new Set(nodes)
  const isFaulty = (node: string) => names.has(node)
  const hit = [...(verdicts?.values() ?? [])].filter(({ service, addresses }) => {
    const pool = decisionAt(decisions, service)?.pool
    return addresses.some(
      ({ address, bgp, layer2 }) =>
        (bgp.some(isFaulty) || layer2.some(isFaulty)) &&
        (!fault || concernsAddress(fault, { address, pool })),
    )
  })
  const same = nodes.length > 1 ? ` (the same for ${someNames(nodes.slice(1), 3)})` : ''
  return { ...remark, message: remark.message + same, services: hit.map(({ service }) => service) }
}
