// Pure. Concludes from the answers of a Service's address and of its node ports where the path of a client ends. A node port
// takes the same way from the node's proxy to the Pod, but does not depend on the announcement. `probe.ts` collects the answers.
import type { KnockAnswer } from '../net/knock.ts'
import { printNodes } from '../report/verdict/verdicts.ts'

export interface NodePortAnswer {
  readonly node: string
  /** `ADDRESS:PORT` */
  readonly target: string
  readonly answer: KnockAnswer
  /** The node announces the address, so clients come through it. */
  readonly isOnPath: boolean
}

export interface PortAnswers {
  /** `ADDRESS:PORT` */
  readonly target: string
  readonly answer: KnockAnswer
  /** False if the verdict is that no node announces the address. */
  readonly mayBeAnnounced: boolean
  readonly nodePorts: readonly NodePortAnswer[]
  /** With the policy Local: a node on the path answers on the Service's `healthCheckNodePort`. */
  readonly isProxyAlive?: boolean
}

export interface PathEnd {
  readonly end: 'nowhere' | 'beforeNode' | 'inProxy' | 'atPod' | 'unknown'
  readonly text: string
  /** Absent if the path works. */
  readonly remedy?: string
}

/** A server may close a connection that sends nothing. */
export const hasConnected = (answer: KnockAnswer): boolean =>
  answer === 'open' || answer === 'closed'

const ends = (end: PathEnd['end'], text: string, remedy: string): PathEnd => ({ end, text, remedy })

export function decidePathEnd(answers: PortAnswers): PathEnd {
  const { answer, mayBeAnnounced, nodePorts, isProxyAlive } = answers
  const onPath = nodePorts.filter(({ isOnPath }) => isOnPath)
  const failing = onPath.filter((port) => !hasConnected(port.answer))
  const doesPodAnswer = nodePorts.some((port) => hasConnected(port.answer))
  if (!mayBeAnnounced) return hasConnected(answer) ? OTHER_MACHINE : NOT_ANNOUNCED
  if (doesPodAnswer && failing.length > 0) {
    const nodes = printNodes(failing.map(({ node }) => node))
    const luck = hasConnected(answer) ? 'this connection arrived, but ' : ''
    const text = `${luck}the Pod answers through other nodes, and not through ${nodes}`
    return ends('inProxy', text, 'check kube-proxy, the firewall and the network plugin there')
  }
  if (hasConnected(answer)) return { end: 'nowhere', text: 'the Service accepts the connection' }
  if (answer === 'noRoute') return NO_ROUTE
  if (doesPodAnswer) return answer === 'refused' ? REFUSED_ON_THE_WAY : LOST_ON_THE_WAY
  // A node refuses a connection to a foreign address only after its proxy has passed it on.
  if (answer === 'refused') return POD_REFUSES
  if (onPath.some((port) => port.answer === 'refused')) return NO_RULES
  if (isProxyAlive) return POD_IS_SILENT
  return nodePorts.length > 0 ? ALL_SILENT : NO_NODE_PORT
}

const NOT_ANNOUNCED = ends('beforeNode', 'no node announces the address', 'see the cause above')
const OTHER_MACHINE = ends(
  'beforeNode',
  'a machine accepts the connection, although no node announces the address',
  'look for another machine with this address, or an old route; on a node, try again from outside the cluster',
)
const NO_ROUTE = ends(
  'beforeNode',
  'this machine has no route to the address',
  'try from a client, or add the route',
)
const LOST_ON_THE_WAY = ends(
  'beforeNode',
  'the Pod answers through the node ports, but the address does not lead to a node',
  'check the route on the router, the subnet and VLAN of the pool, firewalls on the way, and loadBalancerSourceRanges',
)
const REFUSED_ON_THE_WAY = ends(
  'beforeNode',
  'the Pod answers through the node ports, but another machine refuses the connection to the address',
  'look for a firewall, or for another machine with this address',
)
const POD_REFUSES = ends(
  'atPod',
  'the connection reaches a node, and is refused behind it',
  'check that the Pod listens on targetPort, and not only on localhost',
)
const NO_RULES = ends(
  'inProxy',
  'the node refuses its node port and ignores the address, so its proxy has no rules for the Service',
  'check kube-proxy on the node, or the network plugin that replaces it',
)
const POD_IS_SILENT = ends(
  'atPod',
  'the proxy of the node answers, and the Pod does not',
  'check NetworkPolicies, and the route of the answers from the Pod to this machine',
)
const ALL_SILENT = ends(
  'unknown',
  'neither the address nor a node port answers: either this machine cannot reach the nodes, or the Pod drops the packets',
  "try from a machine in the nodes' subnet; if that fails, too, check NetworkPolicies and the firewalls of the nodes",
)
const NO_NODE_PORT = ends(
  'unknown',
  'the address does not answer, and there is no node port to compare it with',
  'run tcpdump on the node, or set allocateLoadBalancerNodePorts to true',
)
