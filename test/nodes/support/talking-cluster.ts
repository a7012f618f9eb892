// A cluster whose six addresses lead to an echo server on each node. Clients keep 200 connections to each address open,
// and open 100 more to each Service in a second. With `hasUdp` they also keep 100 UDP flows to each address.
import { type Cluster, openCluster } from './cluster.ts'
import { installServices, isOnLan, type ServedOptions, TARGETS } from './served-cluster.ts'
import { type Connection, datagramServer, echoServer, Talker, type TalkResult } from './talker.ts'

/** A node with this label has no Pod of the server. */
export const WITHOUT_POD = 'example.com/without-web'

const serversText = (image: string): string => `
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: web, namespace: default }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions: [{ key: ${WITHOUT_POD}, operator: DoesNotExist }]
      containers:
        - name: web
          image: ${image}
          command: [node, -e, ${JSON.stringify(echoServer(8080) + datagramServer(8080))}]
          env: [{ name: NODE, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }]
          ports: [{ name: http, containerPort: 8080 }]
          readinessProbe: { tcpSocket: { port: http }, periodSeconds: 1, timeoutSeconds: 3 }
          resources: { requests: { cpu: 300m } }
          lifecycle: { preStop: { sleep: { seconds: 5 } } }
`

/** For each address. */
const OPEN = { tcp: 200, udp: 100 } as const

export interface TalkingCluster extends AsyncDisposable {
  readonly cluster: Cluster
  /** Replaces the broken connections, and counts from now on. */
  begin(): Promise<void>
  /** Waits until each connection has answered once more, or has broken. Returns what the clients noticed since `begin`. */
  noticed(): Promise<TalkResult>
  /** Runs a change between `begin` and `noticed`. */
  during(change: () => Promise<unknown>): Promise<TalkResult>
}

export async function openTalkingCluster(options: ServedOptions): Promise<TalkingCluster> {
  await using stack = new AsyncDisposableStack()
  const cluster = stack.use(await openCluster(options))
  const { server, client, neighbor } = cluster
  await installServices(cluster, options)
  await server.apply(serversText(cluster.images.ferrule))
  await server.kubectl('rollout', 'status', 'daemonset/web', '--timeout=300s')
  const load = {
    open: OPEN.tcp,
    flows: options.hasUdp ? OPEN.udp : 0,
    perSecond: 50,
    fullSizeShare: 0.25,
  }
  const talkers = [client, neighbor].map((netns) => {
    const targets = TARGETS.filter((target) => isOnLan(target) === (netns === neighbor))
    const addresses = targets.map(({ address }) => address)
    return stack.use(new Talker(netns, { addresses, ...load }))
  })
  async function begin(): Promise<void> {
    await Promise.all(talkers.map((talker) => talker.begin()))
  }
  async function noticed(): Promise<TalkResult> {
    const results = await Promise.all(talkers.map((talker) => talker.end()))
    return {
      broken: results.flatMap(({ broken }) => broken),
      failed: results.flatMap(({ failed }) => failed),
      tried: results.reduce((sum, { tried }) => sum + tried, 0),
      longestWaitMs: Math.max(...results.map(({ longestWaitMs }) => longestWaitMs)),
      unanswered: results.reduce((sum, { unanswered }) => sum + unanswered, 0),
    }
  }
  const opened = stack.move()
  return {
    cluster,
    begin,
    noticed,
    async during(change) {
      await begin()
      await change()
      return await noticed()
    },
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  }
}

/** A row of the table in docs/measurements.md. `isLost` names the connections that nothing can save. */
export function rowOf(seen: TalkResult, isLost?: (open: Connection) => boolean): string {
  const broken = seen.broken.filter((open) => !isLost?.(open))
  const count = (protocol: Connection['protocol']) => {
    const own = broken.filter((open) => open.protocol === protocol)
    const each = TARGETS.map(({ address }) => own.filter((open) => open.address === address).length)
    return `${own.length} (${each.join(' ')})`
  }
  const codes = [...Map.groupBy(seen.failed, ({ code }) => code)].map(
    ([code, { length }]) => `${length} ${code}`,
  )
  return [
    `TCP ${count('tcp')} and UDP ${count('udp')} broken`,
    `${seen.broken.length - broken.length} lost anyway`,
    `${seen.failed.length} of ${seen.tried} new ones failed${codes.length > 0 ? ` (${codes.join(', ')})` : ''}`,
    `${seen.unanswered} datagrams unanswered`,
    `longest wait ${seen.longestWaitMs} ms`,
  ].join(', ')
}
