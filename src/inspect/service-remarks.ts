// Pure. The remarks of `ferrule check` about Services: those that get no address, and pools whose addresses nothing announces.
// A running controller says the first in events, in its log and on its status page.
import { EXCLUDE_FROM_LB } from '../api/annotations.ts'
import { type Problem, problemAt } from '../config/problem.ts'
import { NOT_ANNOUNCED } from '../config/remarks.ts'
import type { World } from '../config/world.ts'
import { type ServiceDecision, wholeSentence } from '../ipam/decision.ts'
import type { ObjectReader, ObjectsRead } from './object-reader.ts'

export function remarksOnServices(
  {
    config: { pools },
    namespace,
    problems,
    remarks = () => [],
  }: Pick<World, 'config' | 'namespace' | 'problems' | 'remarks'>,
  decisions: readonly ServiceDecision[],
): Problem[] {
  const waiting = decisions.filter(({ addresses }) => addresses.length === 0)
  const hasAdvertisement =
    pools.some(({ bgp, l2 }) => bgp.length + l2.length > 0) ||
    // One with a mistake has its own problem.
    problems.some(({ kind }) => kind.endsWith('Advertisement')) ||
    remarks().some(({ code }) => code === NOT_ANNOUNCED)
  const used = new Set(decisions.flatMap(({ pool }) => pool ?? []))
  const unannounced = hasAdvertisement ? [] : pools.filter(({ name }) => used.has(name))
  return [
    ...waiting.flatMap(remarkOnWaiting),
    ...unannounced.map(({ kind, name }): Problem => {
      const message =
        'there is no L2Advertisement or BGPAdvertisement, so nothing announces its addresses'
      return { kind, namespace, name, path: '', code: NOT_ANNOUNCED, message, severity: 'note' }
    }),
  ]
}

function remarkOnWaiting(decision: ServiceDecision): Problem[] {
  const { key, because } = decision
  // Such a Service asks for no address, or Kubernetes has not finished it.
  if (because === undefined || because === 'notLoadBalancer' || because === 'noClusterIP') return []
  const [namespace = '', name = ''] = key.split('/')
  const message = `gets no address: ${wholeSentence(decision)}`
  const lacksNetwork = [decision, ...decision.considered].some(
    (some) => some.because === 'networkUnknown',
  )
  // A folder of applications has no pools, and files do not show the nodes' network. In a cluster the pool has the warning.
  const severity = because === 'noPools' || lacksNetwork ? 'note' : 'warning'
  return [{ kind: 'Service', namespace, name, path: '', code: 'no-address', message, severity }]
}

/** kubeadm gives the label to the control plane, so a cluster of one node starts like this. */
export function remarksOnNodes(
  { nodes }: World,
  { speakers, running }: ObjectsRead,
  reader: Pick<ObjectReader, 'isLive'>,
): Problem[] {
  const [first] = nodes.keys()
  const isExcluded = nodes.values().every(({ metadata }) => EXCLUDE_FROM_LB in metadata.labels)
  if (first === undefined || !isExcluded || running?.ignoreExcludeLb) return []
  const message = `every Node has the label ${EXCLUDE_FROM_LB}, so none announces a Service; remove it from a Node, or give the speakers --ignore-exclude-lb`
  const problem = problemAt(
    { kind: 'Node', namespace: '', name: first },
    '',
    'all-nodes-excluded',
    message,
  )
  // Without their Pods it is unknown whether the speakers of a cluster have the flag.
  return [{ ...problem, severity: reader.isLive && !speakers ? 'note' : 'warning' }]
}
