// A cluster at home: its nodes and a client get their IPv6 prefix from the router's advertisements. It begins with the last release,
// and with two Services that use none of the features for small clusters.
import assert from 'node:assert/strict'
import { eventually } from '../../support/harness/eventually.ts'
import { read } from '../../support/repository/source.ts'
import { type Cluster, openCluster } from './cluster.ts'
import { addressesOf, NODES, type NodeName, ROUTER } from './network.ts'
import { buildLastRelease, RELEASED_IMAGES, withHandover } from './released-manifests.ts'
import { OWN } from './speakers.ts'
import { echoServer } from './talker.ts'

export const PLAIN = { onLan: '192.0.2.64', routed: '198.51.100.1' }

export const objectText = (kind: string, name: string, spec: object): string => {
  const apiVersion = `metallb.io/${kind === 'BGPPeer' ? 'v1beta2' : 'v1beta1'}`
  return `---\n${JSON.stringify({ apiVersion, kind, metadata: { name, namespace: 'metallb-system' }, spec })}\n`
}

export function serviceText(name: string, annotations: object, spec: object = {}): string {
  const metadata = { name, namespace: 'default', annotations }
  const usual = {
    type: 'LoadBalancer',
    selector: { app: 'hello' },
    ports: [{ port: 80, targetPort: 8080 }],
  }
  return `---\n${JSON.stringify({ apiVersion: 'v1', kind: 'Service', metadata, spec: { ...usual, ...spec } })}\n`
}

/** An echo server on each node that has the label `run-APP`. */
const echoText = (app: string, image: string): string => `---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: ${app}, namespace: default}
spec:
  selector: {matchLabels: {app: ${app}}}
  template:
    metadata: {labels: {app: ${app}}}
    spec:
      nodeSelector: {run-${app}: "yes"}
      containers:
        - name: echo
          image: ${image}
          command: [node, -e, ${JSON.stringify(echoServer(8080))}]
          env: [{name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
          readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1, timeoutSeconds: 3}
          resources: {requests: {cpu: 200m}}
`

const helloText = (): string =>
  read('manifests/samples/hello/hello.yaml')
    .split('---')[0]!
    .replace('kind: Deployment', 'kind: DaemonSet')
    .replace(
      'readinessProbe:',
      'resources: {requests: {cpu: 300m}}\n          readinessProbe:\n            timeoutSeconds: 3',
    )

export interface HomeSite extends AsyncDisposable {
  readonly cluster: Cluster
  readonly oldManifest: string
  /** The router announces each prefix with this preferred lifetime in seconds. 0 deprecates it. */
  advertise(lifetimes: Readonly<Record<string, number>>): Promise<unknown>
  /** Returns when the app has a ready Pod on exactly these nodes. */
  place(app: 'mail' | 'chat', nodes: readonly NodeName[]): Promise<void>
}

export async function openHomeSite(): Promise<HomeSite> {
  const oldManifest = await buildLastRelease()
  await using stack = new AsyncDisposableStack()
  const cluster = stack.use(await openCluster({ earlier: RELEASED_IMAGES }))
  const { server, router, neighbor, nodes, images } = cluster
  for (const netns of [neighbor, ...NODES.map((name) => nodes[name].netns)]) {
    await netns.sysctl({ 'ipv6/conf/eth0/accept_ra': 2, 'ipv6/conf/eth0/accept_ra_defrtr': 0 })
  }
  // The kubelets keep their static addresses, which must not count as a second prefix.
  for (const name of NODES)
    await nodes[name].netns.ip(
      `address change ${addressesOf(name).v6}/64 dev eth0 preferred_lft 0 nodad`,
    )
  const onLan = (...lines: string[]) => router.vtysh('configure', 'interface eth0', ...lines)
  await onLan(
    'ipv6 nd prefix 2001:db8:2::/64 no-autoconfig',
    'ipv6 nd ra-interval 1',
    'no ipv6 nd suppress-ra',
  )
  await server.apply(withHandover(oldManifest))
  await server.kubectl(...OWN, 'rollout', 'status', 'deployment/controller', '--timeout=300s')
  const objects = [
    objectText('IPAddressPool', 'lan', { addresses: ['192.0.2.64/29'] }),
    objectText('IPAddressPool', 'routed', { addresses: ['198.51.100.0/28'] }),
    objectText('L2Advertisement', 'lan', { ipAddressPools: ['lan'] }),
    objectText('BGPAdvertisement', 'routed', { ipAddressPools: ['routed'] }),
    objectText('BGPPeer', 'router', { myASN: 64513, peerASN: 64512, peerAddress: ROUTER.v4 }),
    ...Object.entries(PLAIN).map(([name, address]) =>
      serviceText(name.toLowerCase(), { 'metallb.io/loadBalancerIPs': address }),
    ),
  ]
  // The webhook answers a moment after its Pod is ready.
  await eventually(() => server.apply(objects.join('')))
  await server.apply(
    helloText() + echoText('mail', images.ferrule) + echoText('chat', images.ferrule),
  )
  await server.kubectl('rollout', 'status', 'daemonset/hello', '--timeout=300s')
  const opened = stack.move()
  return {
    cluster,
    oldManifest,
    advertise: (lifetimes) =>
      onLan(
        ...Object.entries(lifetimes).map(
          ([prefix, seconds]) => `ipv6 nd prefix ${prefix} 7200 ${seconds}`,
        ),
      ),
    async place(app, wanted) {
      for (const node of NODES) {
        const label = `run-${app}=${wanted.includes(node) ? 'yes' : 'no'}`
        await server.kubectl('label', '--overwrite', 'node', node, label)
      }
      const path = 'jsonpath={range .items[*]}{.spec.nodeName}={..containerStatuses[0].ready} {end}'
      await eventually(async () => {
        const pods = await server.kubectl('get', 'pod', '-l', `app=${app}`, '-o', path)
        assert.deepEqual(
          pods.split(/\s/).filter(Boolean).sort(),
          wanted.map((node) => `${node}=true`),
        )
      }, 120_000)
    },
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  }
}
