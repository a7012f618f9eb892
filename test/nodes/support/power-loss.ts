// A node dies under the clients, while the Pod of another Service moves between the other nodes. Measures when the connections
// that entered through the dead node get their reset.
import assert from 'node:assert/strict'
import { until } from '../../../tools/lab/until.ts'
import { assertWithinLimit } from '../../support/harness/limit.ts'
import type { StepContext } from '../../support/harness/story.ts'
import type { Cluster } from './cluster.ts'
import { addClient } from './machines.ts'
import { EAGER_CLIENT, type NodeName, rackOf } from './network.ts'
import type { ClusterNode } from './node.ts'
import { LOCAL, ROUTED, speakersOf, without } from './speakers.ts'
import { type Connection, Talker, type TalkResult } from './talker.ts'
import type { TalkingCluster } from './talking-cluster.ts'

const RESET_LIMIT_MS = 3_000
const MOVING_ADDRESS = '198.51.100.12'
const PLACE = 'example.com/place'

/** The end of a TCP connection that entered through the dead node. */
interface Ending {
  readonly address: string
  readonly code: string
  readonly afterMs: number
}

export interface PowerLoss {
  readonly seen: TalkResult
  /** True if the connection entered through the node, or went to its Pod. */
  readonly isLost: (open: Connection) => boolean
  /**
   * A client learns of the death only by sending. The usual ones pause for a second, and TCP doubles its own pause after each
   * attempt, so their times mostly measure TCP. The eager ones send every 100 ms, and repeat every 200 ms at first.
   */
  readonly endings: Readonly<Record<'usual' | 'eager', readonly Ending[]>>
  /** How often the router saw the other Service move, from the death until the last eager connection had ended. */
  readonly moves: number
}

/** Afterwards Kubernetes has forgotten the node, so that it can come back as a new one. */
export async function losePower(site: TalkingCluster, name: NodeName): Promise<PowerLoss> {
  const { cluster } = site
  const { kubectl, routes } = speakersOf(() => cluster)
  const node = cluster.nodes[name]
  const onNode = `--field-selector=spec.nodeName=${name}`
  await using stack = new AsyncDisposableStack()
  const eager = await openEagerClient(stack, cluster)
  const move = await addMovingService(stack, cluster, without(name))
  await site.begin()
  const eagerOnes = await eager.begin()
  const hasEntered = await connectionsOf(node)
  const doomed = eagerOnes.filter(hasEntered.eager)

  // The kernel of a killed container goes on forwarding, so the death is the moment at which the link falls silent.
  const diedAtMs = Date.now()
  await cluster.net.lan(rackOf(name, cluster.racks).lan).cut(node.netns)
  let moves = 0
  let isOver = false
  const keepMoving = async () => {
    for (; !isOver; moves++) await move()
  }
  const awaitEndings = async () => {
    const haveEnded = async () =>
      (await eager.soFar()).broken.filter(hasEntered.eager).length === doomed.length
    await until('the connections through the dead node end', haveEnded, { everyMs: 200 }).finally(
      () => {
        isOver = true
      },
    )
  }
  await Promise.all([node.kill(), keepMoving(), awaitEndings()])
  await routes(without(name))
  // Kubernetes would need 40 seconds to give up the Pods.
  await kubectl('delete', 'node', name)
  await kubectl('delete', 'pod', '-A', onNode, '--force')
  const seen = await site.noticed()
  const eagerSeen = await eager.soFar()

  const endingsOf = ({ broken }: TalkResult, isDoomed: (open: Connection) => boolean) =>
    broken
      .filter((open) => open.protocol === 'tcp' && isDoomed(open))
      .map(({ address, code, atMs }) => ({ address, code, afterMs: atMs - diedAtMs }))
  return {
    seen,
    isLost: (open) => open.node === name || hasEntered.usual(open),
    endings: {
      usual: endingsOf(seen, hasEntered.usual),
      eager: endingsOf(eagerSeen, hasEntered.eager),
    },
    moves,
  }
}

const isReset = ({ code }: Ending): boolean => code === 'ECONNRESET'

export function resetsText({ endings, moves }: PowerLoss): string {
  const parts = Object.entries(endings).map(([kind, all]) => {
    const times = all
      .filter(isReset)
      .map(({ afterMs }) => afterMs)
      .toSorted((a, b) => a - b)
    const figures = `median ${times[times.length >> 1]} ms, maximum ${times.at(-1)} ms`
    return `${times.length} of ${all.length} ${kind} clients got a reset (${figures})`
  })
  return `${parts.join(', ')}, while a Pod moved ${moves} times`
}

export function judgeResets(t: StepContext, { endings: { usual, eager } }: PowerLoss): void {
  assert.ok(usual.length > 0 && eager.length > 0, 'connections entered through the dead node')
  // With the policy Cluster, kube-proxy may choose the dead node's Pod, which sends no reset. So it does without the hand-over.
  const local = [...eager, ...usual].filter(({ address }) =>
    LOCAL.some((some) => some.address === address),
  )
  assert.ok(local.length > 0 && eager.some(isReset))
  assert.deepEqual(local.filter((ending) => !isReset(ending)).slice(0, 10), [])
  assertWithinLimit(t, {
    what: 'from the death of a node to the last reset of its eager clients',
    value: Math.max(...eager.filter(isReset).map(({ afterMs }) => afterMs)),
    limit: RESET_LIMIT_MS,
    unit: 'ms',
  })
}

async function openEagerClient(
  stack: AsyncDisposableStack,
  { site, net }: Cluster,
): Promise<Talker> {
  const netns = await addClient(site, 'eager', EAGER_CLIENT)
  stack.defer(async () => {
    await net.lan('outside').detach(netns)
    await net.removeNetns(netns.name)
  })
  await netns.sysctl({ 'ipv4/tcp_thin_linear_timeouts': 1 })
  const addresses = ROUTED.map(({ address }) => address)
  return stack.use(new Talker(netns, { addresses, open: 25, perSecond: 0, pauseMs: 100 }))
}

/** Adds a Service with policy Local and one Pod. The returned function gives it the Pod of the next node, and waits for the route. */
async function addMovingService(
  stack: AsyncDisposableStack,
  { server, router }: Cluster,
  nodes: readonly NodeName[],
): Promise<() => Promise<void>> {
  for (const node of nodes) {
    const pod = `--field-selector=spec.nodeName=${node}`
    await server.kubectl('label', 'pod', pod, `${PLACE}=${node}`, '--overwrite')
  }
  stack.defer(async () => void (await server.kubectl('delete', 'service', 'moving')))
  let turn = 0
  async function move(): Promise<void> {
    const node = nodes[turn++ % nodes.length]!
    await server.apply(movingText(node))
    await router.routes(MOVING_ADDRESS, [node])
  }
  await move()
  return move
}

const movingText = (node: NodeName): string => `
apiVersion: v1
kind: Service
metadata:
  name: moving
  namespace: default
  annotations: { metallb.io/loadBalancerIPs: ${MOVING_ADDRESS} }
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  selector: { ${PLACE}: ${node} }
  ports: [{ port: 80, targetPort: http }]
`

/** Tells for each kind of client whether the node tracks a connection at this moment. */
async function connectionsOf(node: ClusterNode) {
  const list = 'conntrack -L -f $family -p tcp --state ESTABLISHED; conntrack -L -f $family -p udp'
  const table = await node.exec('sh', '-ec', `for family in ipv4 ipv6; do ${list}; done`)
  const entries = [...table.matchAll(/^(tcp|udp) .*?src=(\S+) dst=(\S+) sport=(\d+)/gm)]
  const tracks = (isEager: boolean) => {
    const own = entries.filter(
      ([, , from]) => Object.values(EAGER_CLIENT).includes(from) === isEager,
    )
    const keys = new Set(
      own.map(([, protocol, , address, port]) => `${protocol} ${address} ${port}`),
    )
    return ({ protocol, address, port }: Connection) => keys.has(`${protocol} ${address} ${port}`)
  }
  return { usual: tracks(false), eager: tracks(true) }
}
