// A cluster whose six addresses lead to an echo server on each node. Clients keep 200 connections to each address open,
// and open 100 more to each Service in a second.
import { type Cluster, type ClusterOptions, openCluster } from './cluster.ts'
import { installServices, isOnLan, TARGETS } from './served-cluster.ts'
import { type Connection, echoServer, Talker, type TalkResult } from './talker.ts'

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
          command: [node, -e, ${JSON.stringify(echoServer(8080))}]
          env: [{ name: NODE, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }]
          ports: [{ name: http, containerPort: 8080 }]
          readinessProbe: { tcpSocket: { port: http }, periodSeconds: 1, timeoutSeconds: 3 }
          resources: { requests: { cpu: 300m } }
          lifecycle: { preStop: { sleep: { seconds: 5 } } }
`

export interface TalkingCluster extends AsyncDisposable {
  readonly cluster: Cluster
  /** Runs a change, which gets the open connections. Returns what the clients noticed. */
  during(change: (open: readonly Connection[]) => Promise<unknown>): Promise<TalkResult>
}

export async function openTalkingCluster(options: ClusterOptions): Promise<TalkingCluster> {
  await using stack = new AsyncDisposableStack()
  const cluster = stack.use(await openCluster(options))
  const { server, client, neighbor } = cluster
  await installServices(cluster, options)
  await server.apply(serversText(cluster.images.ferrule))
  await server.kubectl('rollout', 'status', 'daemonset/web', '--timeout=300s')
  const talkers = [client, neighbor].map((netns) => {
    const targets = TARGETS.filter((target) => isOnLan(target) === (netns === neighbor))
    const addresses = targets.map(({ address }) => address)
    return stack.use(new Talker(netns, { addresses, open: 200, perSecond: 50 }))
  })
  const opened = stack.move()
  return {
    cluster,
    async during(change) {
      await change((await Promise.all(talkers.map((talker) => talker.begin()))).flat())
      const results = await Promise.all(talkers.map((talker) => talker.end()))
      return {
        broken: results.flatMap(({ broken }) => broken),
        failed: results.flatMap(({ failed }) => failed),
        tried: results.reduce((sum, { tried }) => sum + tried, 0),
        longestWaitMs: Math.max(...results.map(({ longestWaitMs }) => longestWaitMs)),
      }
    },
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  }
}
