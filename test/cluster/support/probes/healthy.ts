// The unusual set-ups of the drill `probes` in which every request gets its answer. None may raise an alarm.
import { layer2Text, VISITOR6 } from '../layer2-objects.ts'
import { addressOfNode, objectText, ROUTER } from '../objects.ts'
import { POD_PORTS } from './ports.ts'
import type { HealthyCase } from './scene.ts'
import { bgpAddress, bgpAddress6, LOCAL, lanAddress, podAddressesOf, port80To } from './services.ts'

/** Below the range from which the API server draws node ports. */
const NODE_PORT = 30_002

const poolOf = (name: string, address: string) =>
  objectText('IPAddressPool', name, { addresses: [`${address}/32`] })
const layer2PoolOf = (name: string, address: string) =>
  poolOf(name, address) + layer2Text(name, { ipAddressPools: [name] })

export const HEALTHY_CASES: readonly HealthyCase[] = [
  {
    name: 'healthy-static-route',
    about: 'a pool without an advertisement, for which the router has a static route',
    client: 'far',
    service: { addresses: ['198.51.100.200'], pods: ['n2'] },
    async prepare(scene, { router }) {
      await scene.create(poolOf('static', scene.address))
      await scene.ip(router, `route add ${scene.address} via ${addressOfNode('n1')}`)
    },
  },
  {
    name: 'healthy-closed-node-ports',
    about: 'a firewall closes the node ports of one node',
    client: 'far',
    service: { addresses: [bgpAddress()], pods: ['n1'] },
    prepare: (scene, { n2 }) =>
      scene.rules(
        n2.netns,
        { hook: 'prerouting', priority: -150 },
        'ct state new tcp dport 30000-32767 drop',
      ),
  },
  {
    name: 'healthy-udp',
    about: 'a UDP Service',
    client: 'near',
    service: {
      addresses: [lanAddress()],
      pods: ['n1'],
      ports: [{ port: 53, targetPort: POD_PORTS.udp, protocol: 'UDP' }],
    },
    isContained: true,
  },
  {
    name: 'healthy-no-node-ports',
    about: 'a Service with both families and without node ports',
    client: 'far',
    service: {
      addresses: [bgpAddress(), bgpAddress6()],
      pods: ['n1', 'n2'],
      spec: { allocateLoadBalancerNodePorts: false },
    },
    isContained: true,
  },
  {
    name: 'healthy-outside-backend',
    about: 'the backend is outside the cluster',
    client: 'near',
    service: { addresses: [lanAddress()], pods: 'outside' },
    isContained: true,
  },
  {
    name: 'healthy-routed-pool',
    about: "a layer 2 pool outside the nodes' subnet, which the router routes into the LAN",
    client: 'far',
    service: { addresses: ['198.51.100.230'], pods: ['n3'] },
    isContained: true,
    async prepare(scene, { router }) {
      await scene.create(layer2PoolOf('routed', scene.address))
      await scene.ip(router, `route add ${scene.address} dev eth0`)
    },
  },
  {
    name: 'healthy-node-address',
    about: "the Service has a node's own address",
    client: 'near',
    service: { addresses: [addressOfNode('n1')], pods: ['n2'] },
    isContained: true,
    prepare: (scene) => scene.create(layer2PoolOf('own', scene.address)),
  },
  {
    name: 'healthy-other-proxy',
    about:
      'a node without kube-proxy and without a health check port, on which other rules deliver',
    client: 'near',
    service: {
      addresses: [lanAddress()],
      pods: ['n3'],
      ports: [{ port: 80, targetPort: POD_PORTS.web, nodePort: NODE_PORT }],
      spec: LOCAL,
    },
    async prepare(scene, { n3 }) {
      // The new speaker has never seen a kube-proxy on its node.
      await n3.speaker.kill('SIGTERM')
      await scene.killProxy(n3)
      await n3.netns.exec(['nft', 'delete table ip kube-proxy; delete table ip6 kube-proxy'])
      await n3.speaker.start()
      const toPod = `dnat ip to ${podAddressesOf('n3')[0]}:${POD_PORTS.web}`
      await scene.rules(
        n3.netns,
        { type: 'nat', hook: 'prerouting', priority: -100 },
        `ip daddr ${scene.address} tcp dport 80 ${toPod}`,
        `ip daddr ${addressOfNode('n3')} tcp dport ${NODE_PORT} ${toPod}`,
      )
    },
  },
  {
    name: 'healthy-isolated',
    about: 'no node has a default route, and the clients are in their LAN',
    client: 'near',
    service: { addresses: [lanAddress()], pods: ['n2'] },
    async prepare(scene, { cluster }) {
      for (const { netns } of cluster.nodes) {
        await scene.ip(netns, `route del default via ${ROUTER.address}`)
        await scene.ip(netns, `route del default via ${VISITOR6}`)
      }
    },
  },
  {
    name: 'healthy-greeting',
    about: 'the server speaks first, and closes at once',
    client: 'near',
    service: { addresses: [bgpAddress()], pods: ['n3'], ports: port80To(POD_PORTS.greeting) },
    isContained: true,
  },
]
