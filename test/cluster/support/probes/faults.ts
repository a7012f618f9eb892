// The faults of the drill `probes`: after each of them, a Service does not answer its client, or not always.
import { CONTROL_PLANE } from '../control-plane.ts'
import { layer2Text } from '../layer2-objects.ts'
import { addressOfNode, objectText, ROUTER } from '../objects.ts'
import { POD_PORTS } from './ports.ts'
import type { FaultCase } from './scene.ts'
import { bgpAddress, LOCAL, lanAddress, lanAddress6, port80To } from './services.ts'

const REJECT = 'reject with icmpx admin-prohibited'
const withSecondPortTo = (targetPort: number) => [
  ...port80To(POD_PORTS.web),
  { port: 81, targetPort },
]

const IN_PODS: readonly FaultCase[] = [
  {
    name: 'localhost',
    about: 'the program listens on localhost',
    client: 'near',
    service: { addresses: [lanAddress()], pods: ['n1'] },
    isContained: true,
    cause: (scene) => scene.editService({ ports: port80To(POD_PORTS.localhost) }),
    answered: 'none',
    ends: ['atPod'],
    says: /listen/,
    status: 'nothing wrong',
  },
  {
    name: 'wrong-protocol',
    about: 'the Service is TCP, and the program UDP',
    client: 'far',
    service: { addresses: [bgpAddress()], pods: ['n2'] },
    isContained: true,
    cause: (scene) => scene.editService({ ports: port80To(POD_PORTS.udp) }),
    answered: 'none',
    ends: ['atPod'],
    says: /listen/,
    status: 'nothing wrong',
  },
  {
    name: 'second-port',
    about: 'the second port is dead',
    client: 'near',
    service: { addresses: [lanAddress()], pods: ['n3'], ports: withSecondPortTo(POD_PORTS.web) },
    isContained: true,
    cause: (scene) => scene.editService({ ports: withSecondPortTo(POD_PORTS.closed) }),
    answered: 'some',
    ends: ['atPod'],
    says: /listen/,
    status: 'nothing wrong',
  },
  {
    name: 'ipv4-only',
    about: 'the Service has both families, and the program only IPv4',
    client: 'near',
    service: { addresses: [lanAddress(), lanAddress6()], pods: ['n1'] },
    isContained: true,
    cause: (scene) => scene.editService({ ports: port80To(POD_PORTS.ipv4Only) }),
    answered: 'some',
    ends: ['atPod'],
    says: /listen|IPv6/,
    status: 'nothing wrong',
  },
  {
    name: 'one-dead-pod',
    about: 'one of two ready Pods refuses connections',
    client: 'near',
    service: { addresses: [lanAddress()], pods: ['n1', 'n2'] },
    isContained: true,
    cause: (scene) => scene.editService({ ports: port80To(POD_PORTS.firstPodOnly) }),
    answered: 'some',
    ends: ['atPod'],
    says: /one of|some of/i,
    status: 'nothing wrong',
  },
]

const IN_NODES: readonly FaultCase[] = [
  {
    name: 'dead-proxy',
    about: 'kube-proxy is dead on one BGP node, and misses the new address of the Service',
    client: 'far',
    service: { addresses: [bgpAddress()], pods: ['n1'] },
    async cause(scene, { n2 }) {
      await scene.killProxy(n2)
      const ports = [{ port: 80, targetPort: POD_PORTS.web, nodePort: 30_001 }]
      await scene.editService({ addresses: [bgpAddress()], ports })
    },
    answered: 'some',
    ends: ['inProxy'],
    says: /n2/,
    status: /^n2 .*kube-proxy/,
  },
  {
    name: 'no-forwarding',
    about: 'ip_forward is off on the node',
    client: 'near',
    service: { addresses: [lanAddress()], pods: ['n1'], spec: LOCAL },
    cause: (scene, { n1 }) => scene.sysctl(n1.netns, 'ipv4/ip_forward', 0),
    answered: 'none',
    ends: ['onNode'],
    says: /ip_forward/,
    status: /^n1 .*ip_forward/,
  },
  {
    name: 'rejected-local',
    about: "the node's firewall rejects forwarded packets, with the policy Local",
    client: 'near',
    service: { addresses: [lanAddress()], pods: ['n1'], spec: LOCAL },
    cause: (scene, { n1 }) => scene.rules(n1.netns, { hook: 'forward' }, REJECT),
    answered: 'none',
    ends: ['behindNode'],
    says: /firewall/,
    // A speaker does not read the rules of a firewall.
    status: 'nothing wrong',
  },
  {
    name: 'rejected-cluster',
    about: "every node's firewall rejects forwarded packets, with the policy Cluster",
    client: 'near',
    service: { addresses: [lanAddress()], pods: ['n1'] },
    async cause(scene, { cluster }) {
      for (const { netns } of cluster.nodes) await scene.rules(netns, { hook: 'forward' }, REJECT)
    },
    answered: 'none',
    ends: ['behindNode'],
    says: /firewall/,
    status: 'nothing wrong',
  },
  {
    name: 'no-default-route',
    about: 'the node that answers has no default route',
    client: 'far',
    service: { addresses: [lanAddress('n3')], pods: ['n2'] },
    cause: (scene, { n3 }) => scene.ip(n3.netns, `route del default via ${ROUTER.address}`),
    answered: 'none',
    ends: ['onNode'],
    says: /default route|route (back )?to/,
    status: /^n3 .*default route/,
  },
  {
    name: 'pod-network',
    about: 'the Pod network does not carry packets between nodes',
    client: 'near',
    service: { addresses: [lanAddress('n3')], pods: ['n2'] },
    cause: (scene, { n2 }) =>
      scene.rules(
        n2.netns,
        { hook: 'prerouting', priority: -300 },
        'iifname eth0 ip daddr 10.244.0.0/16 drop',
      ),
    answered: 'none',
    ends: ['behindNode'],
    says: /Pod network|network plugin|CNI/,
    status: 'nothing wrong',
  },
  {
    name: 'left-address',
    about: 'another node still has the address on its interface',
    client: 'near',
    service: { addresses: [lanAddress()], pods: ['n1'], spec: LOCAL },
    cause: (scene, { n2 }) => scene.giveAddressTo(n2.netns, 32),
    answered: 'none',
    ends: ['beforeNode'],
    says: /n2/,
    status: /node "n2" .* answers for/,
  },
  {
    name: 'reverse-path',
    about: "the pool's interface has no address, and rp_filter is loose",
    client: 'far',
    service: { addresses: ['198.51.100.130'], pods: ['n1'] },
    async prepare(scene, { cluster, router, n1 }) {
      await cluster.site.net.link(
        { netns: router, ifname: 'dmz', addresses: ['198.51.100.129/26'] },
        { netns: n1.netns, ifname: 'eth1' },
      )
      scene.defer(() => router.ip('link del dmz'))
      const nodeSelectors = [{ matchLabels: { 'kubernetes.io/hostname': 'n1' } }]
      await scene.create(
        objectText('IPAddressPool', 'dmz', { addresses: [`${scene.address}/32`] }) +
          layer2Text('dmz', { ipAddressPools: ['dmz'], interfaces: ['eth1'], nodeSelectors }),
      )
    },
    cause: (scene, { n1 }) => scene.sysctl(n1.netns, 'ipv4/conf/eth1/rp_filter', 2),
    answered: 'none',
    ends: ['onNode'],
    says: /rp_filter/,
    status: /^n1 .*rp_filter/,
  },
  {
    name: 'lan-in-vpn',
    about: 'the node routes its own LAN into a VPN',
    client: 'near',
    service: { addresses: [lanAddress('n3')], pods: ['n3'] },
    async cause(scene, { n3: { netns } }) {
      await scene.ip(netns, 'link add vpn0 type veth peer name vpn1')
      await netns.ip('link set vpn1 up', 'link set vpn0 arp off up')
      await netns.addAddresses('vpn0', ['100.64.0.3/32'])
      await scene.ip(netns, 'route add 192.0.2.0/24 dev vpn0 table 52')
      // A real VPN would deliver the node's own connections. This one delivers nothing, so they bypass it.
      for (const address of [CONTROL_PLANE, addressOfNode('n1'), addressOfNode('n2')])
        await scene.ip(netns, `route add throw ${address} table 52`)
      await scene.ip(netns, 'rule add priority 5000 ipproto tcp dport 179 lookup main')
      await scene.ip(netns, 'rule add priority 5270 lookup 52')
    },
    answered: 'none',
    ends: ['onNode'],
    says: /vpn0/,
    status: /^n3 .*vpn0/,
  },
]

const IN_THE_NETWORK: readonly FaultCase[] = [
  {
    name: 'mtu',
    about: 'the router drops large packets in silence',
    client: 'far',
    service: { addresses: [bgpAddress()], pods: ['n1'], ports: port80To(POD_PORTS.largePage) },
    isContained: true,
    cause: (scene, { router }) =>
      scene.rules(router, { hook: 'forward' }, `ip saddr ${scene.address} meta length > 1400 drop`),
    answered: 'none',
    flags: ['--probe-http', '/big'],
    ends: ['unknown'],
    says: /MTU/,
    status: 'nothing wrong',
  },
  {
    name: 'source-ranges',
    about: 'loadBalancerSourceRanges exclude the client',
    client: 'far',
    service: { addresses: [lanAddress()], pods: ['n2'] },
    isContained: true,
    cause: (scene) => scene.editService({ spec: { loadBalancerSourceRanges: ['192.0.2.0/24'] } }),
    answered: 'none',
    ends: ['beforeNode'],
    says: /203\.0\.113\.2\b.*loadBalancerSourceRanges|loadBalancerSourceRanges.*203\.0\.113\.2\b/s,
    status: 'nothing wrong',
  },
  {
    name: 'arp-dropped',
    about: 'the switch drops the ARP replies',
    client: 'near',
    service: { addresses: [lanAddress()], pods: ['n3'] },
    isContained: true,
    cause: (scene, { cluster }) =>
      scene.rules(
        cluster.lan.netns,
        { family: 'bridge', hook: 'forward' },
        `arp saddr ip ${scene.address} drop`,
      ),
    answered: 'none',
    ends: ['beforeNode'],
    says: /ARP.*switch|switch.*ARP/s,
    status: 'nothing wrong',
  },
  {
    name: 'stale-route',
    about: 'a static route on the router leads to a machine that is gone',
    client: 'far',
    service: { addresses: [bgpAddress()], pods: ['n1'] },
    isContained: true,
    cause: (scene, { router }) => scene.ip(router, `route add ${scene.address} via 192.0.2.77`),
    answered: 'none',
    ends: ['beforeNode'],
    says: /route/,
    status: 'nothing wrong',
  },
  {
    name: 'one-sided-path',
    about: "answers bypass a stateful router, which then drops the client's packets",
    client: 'near',
    service: { addresses: [bgpAddress()], pods: ['n1'] },
    isContained: true,
    cause: (scene, { router }) =>
      scene.rules(router, { hook: 'forward' }, `ip daddr ${scene.address} ct state invalid drop`),
    answered: 'none',
    ends: ['beforeNode'],
    says: /asymmetr|stateful|bypass/,
    status: 'nothing wrong',
  },
]

export const FAULT_CASES: readonly FaultCase[] = [...IN_PODS, ...IN_NODES, ...IN_THE_NETWORK]
