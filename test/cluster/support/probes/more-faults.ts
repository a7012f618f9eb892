// The faults of the drill `probes-more`, model-labelled. They were chosen without knowledge of the probe.
import { kill } from '../../../../tools/lab/process.ts'
import { Component } from '../../../support/site/component-process.ts'
import { addressOfNode, NAMES, ROUTER } from '../objects.ts'
import { POD_PORTS, SERVED } from './ports.ts'
import type { FaultCase } from './scene.ts'
import {
  bgpAddress,
  bgpAddress6,
  LOCAL,
  lanAddress,
  lanAddress6,
  podAddressesOf,
  port80To,
} from './services.ts'
import type { ProbeSite } from './site.ts'

const NODE_PORT = 30_003
const HANGING_PORT = 8090
const hanging = new Map<ProbeSite, Component>()

/** Gives the router one line for each node, in an address family. */
const configureNeighbors = ({ routerFrr }: ProbeSite, family: string, line: string) =>
  routerFrr.vtysh(
    'configure terminal',
    `router bgp ${ROUTER.asn}`,
    `address-family ${family} unicast`,
    ...NAMES.map((name) => line.replace('NODE', addressOfNode(name))),
  )

export const MORE_FAULTS: readonly FaultCase[] = [
  {
    name: 'client-bridge',
    about: "a bridge of Docker on the client has a subnet that covers the Service's address",
    client: 'far',
    service: { addresses: [lanAddress()], pods: ['n1'] },
    async cause(scene, { far }) {
      await scene.ip(far, 'link add docker0 type bridge')
      await far.ip('address add 192.0.2.254/26 dev docker0', 'link set docker0 up')
    },
    answered: 'none',
    ends: ['beforeNode'],
    says: /docker0/,
    status: 'nothing wrong',
  },
  {
    name: 'client-static-arp',
    about: 'a permanent ARP entry on the client has the MAC address of a machine that is gone',
    client: 'near',
    service: { addresses: [lanAddress()], pods: ['n2'] },
    isContained: true,
    async cause(scene, { near }) {
      await near.ip(`neighbor replace ${scene.address} lladdr 02:00:00:00:00:77 dev eth0`)
      scene.defer(() => near.ip(`neighbor del ${scene.address} dev eth0`))
    },
    answered: 'none',
    ends: ['beforeNode'],
    says: /02:00:00:00:00:77|permanent|static (ARP )?entry/,
    status: 'nothing wrong',
  },
  {
    name: 'multicast-snooping',
    about: 'multicast snooping on the switch loses the neighbor solicitations',
    client: 'near',
    service: { addresses: [lanAddress6()], pods: ['n3'] },
    isContained: true,
    cause: (scene, { cluster }) =>
      scene.rules(
        cluster.lan.netns,
        { family: 'bridge', hook: 'forward' },
        `ip6 daddr ff02::1:ff00:${scene.address.split(':').at(-1)} drop`,
        // A repeated announcement would end the fault while the probes run.
        'ip6 daddr ff02::1 icmpv6 type nd-neighbor-advert drop',
      ),
    answered: 'none',
    ends: ['beforeNode'],
    says: /switch|snooping|multicast/,
    status: 'nothing wrong',
  },
  {
    name: 'anti-spoofing',
    about: "the switch drops IP packets from the Service's address, and lets ARP pass",
    client: 'near',
    service: { addresses: [lanAddress()], pods: ['n1'] },
    isContained: true,
    cause: (scene, { cluster }) =>
      scene.rules(
        cluster.lan.netns,
        { family: 'bridge', hook: 'forward' },
        `ip saddr ${scene.address} drop`,
      ),
    answered: 'none',
    ends: ['unknown'],
    says: /spoof|port security|switch|hypervisor/,
    status: 'nothing wrong',
  },
  {
    name: 'router-policy',
    about: "the router's inbound policy denies the prefix, and the sessions are up",
    client: 'far',
    service: { addresses: [bgpAddress()], pods: ['n2'] },
    async cause(scene, site) {
      const { routerFrr } = site
      await routerFrr.vtysh('configure terminal', 'ip prefix-list nodes permit 10.0.0.0/8 le 32')
      await configureNeighbors(site, 'ipv4', 'neighbor NODE prefix-list nodes in')
      scene.defer(async () => {
        await configureNeighbors(site, 'ipv4', 'no neighbor NODE prefix-list nodes in')
      })
    },
    answered: 'none',
    ends: ['beforeNode'],
    says: /router.*(policy|filter|accept|route)/s,
    // BGP does not tell a node which of its routes the router has accepted.
    status: 'nothing wrong',
  },
  {
    name: 'router-acl',
    about: "an ACL between the VLANs drops the Service's port",
    client: 'far',
    service: { addresses: [lanAddress()], pods: ['n3'] },
    isContained: true,
    cause: (scene, { router }) =>
      scene.rules(router, { hook: 'forward' }, `ip daddr ${scene.address} tcp dport 80 drop`),
    answered: 'none',
    ends: ['beforeNode'],
    says: /firewall|ACL|filter/,
    status: 'nothing wrong',
  },
  {
    name: 'router-without-ipv6',
    about: 'the router has not activated the IPv6 family for the nodes',
    client: 'far',
    service: { addresses: [bgpAddress6()], pods: ['n1'] },
    async cause(scene, site) {
      await configureNeighbors(site, 'ipv6', 'no neighbor NODE activate')
      scene.defer(async () => {
        await configureNeighbors(site, 'ipv6', 'neighbor NODE activate')
      })
    },
    answered: 'none',
    ends: ['beforeNode'],
    says: /no node announces/,
    status: /IP family on the router/,
  },
  {
    name: 'dhcp-printer',
    about: 'DHCP gives the address to a printer, which wins ARP and refuses the port',
    client: 'near',
    service: { addresses: [lanAddress()], pods: ['n2'] },
    cause: (scene, { server }) => scene.giveAddressTo(server, 24),
    answered: 'none',
    ends: ['beforeNode'],
    says: /another machine|conflict/,
    status: /another machine .* answers for/,
  },
  {
    name: 'docker-forward-drop',
    about: 'Docker makes one of three BGP nodes drop forwarded packets',
    client: 'far',
    service: { addresses: [bgpAddress()], pods: ['n1'] },
    cause: (scene, { n2 }) => scene.rules(n2.netns, { hook: 'forward' }, 'policy drop'),
    answered: 'some',
    ends: ['behindNode'],
    says: /n2.*(firewall|forward)/s,
    status: 'nothing wrong',
  },
  {
    name: 'second-interface',
    about: "a second interface has the route to the client's network, and rp_filter is strict",
    client: 'far',
    service: { addresses: [lanAddress('n3')], pods: ['n3'] },
    async prepare(scene, { cluster, router, n3 }) {
      await cluster.site.net.link(
        { netns: router, ifname: 'office', addresses: ['100.64.1.1/24'] },
        { netns: n3.netns, ifname: 'eth1', addresses: ['100.64.1.13/24'] },
      )
      scene.defer(() => router.ip('link del office'))
      await n3.netns.addRoute('203.0.113.0/24', '100.64.1.1')
    },
    cause: (scene, { n3 }) => scene.sysctl(n3.netns, 'ipv4/conf/all/rp_filter', 1),
    answered: 'none',
    ends: ['unknown'],
    says: /rp_filter/,
    // The kernel counts the drops, but not their sources, and the default route leads back the right way.
    status: 'nothing wrong',
  },
  {
    name: 'former-proxy-mode',
    about: "rules of kube-proxy's former mode lead to a Pod that is gone",
    client: 'near',
    service: {
      addresses: [lanAddress()],
      pods: ['n1'],
      ports: [{ port: 80, targetPort: POD_PORTS.web, nodePort: NODE_PORT }],
    },
    isContained: true,
    async cause(scene, { cluster }) {
      const toGonePod = `dnat ip to 10.244.1.99:${POD_PORTS.web}`
      for (const { name, netns } of cluster.nodes) {
        await scene.rules(
          netns,
          { type: 'nat', hook: 'prerouting', priority: -101 },
          `ip daddr ${scene.address} tcp dport 80 ${toGonePod}`,
          `ip daddr ${addressOfNode(name)} tcp dport ${NODE_PORT} ${toGonePod}`,
        )
      }
    },
    answered: 'none',
    ends: ['behindNode'],
    says: /proxy/,
    status: 'nothing wrong',
  },
  {
    name: 'proxy-node-name',
    about: 'kube-proxy has the wrong node name, and so sees no local endpoint',
    client: 'near',
    service: { addresses: [lanAddress()], pods: ['n1'], spec: LOCAL },
    async cause(scene, { n1 }) {
      await scene.killProxy(n1)
      n1.proxy.setFlags('--hostname-override=n2')
      await n1.proxy.start()
      n1.proxy.setFlags()
      scene.defer(() => n1.proxy.kill('SIGKILL'))
    },
    answered: 'none',
    ends: ['inProxy'],
    says: /proxy/,
    // kube-proxy calls itself healthy.
    status: 'nothing wrong',
  },
  {
    name: 'network-policy',
    about: 'a NetworkPolicy admits only sources inside the cluster',
    client: 'far',
    service: { addresses: [bgpAddress6()], pods: ['n2'], spec: LOCAL },
    async cause(scene, { n2 }) {
      const policy = {
        apiVersion: 'networking.k8s.io/v1',
        kind: 'NetworkPolicy',
        metadata: { name: 'only-inside', namespace: 'default' },
        spec: { podSelector: {}, ingress: [{ from: [{ namespaceSelector: {} }] }] },
      }
      await scene.create(JSON.stringify(policy))
      const rule = `ip6 daddr ${podAddressesOf('n2')[1]} ip6 saddr != fd00:244::/32 ct state new drop`
      await scene.rules(n2.netns, { hook: 'forward' }, rule)
    },
    answered: 'none',
    ends: ['behindNode'],
    says: /NetworkPolic/,
    status: 'nothing wrong',
  },
  {
    name: 'pod-range-overlap',
    about: "a block of the Pod network covers the client's address, so answers go to another node",
    client: 'far',
    service: { addresses: [bgpAddress()], pods: ['n1'], spec: LOCAL },
    async cause(scene, { n1, n2, n3 }) {
      await scene.ip(n2.netns, 'route add blackhole 203.0.113.0/26')
      for (const { netns } of [n1, n3])
        await scene.ip(netns, `route add 203.0.113.0/26 via ${addressOfNode('n2')}`)
    },
    answered: 'none',
    ends: ['unknown'],
    says: /overlap|way back|route (back )?to/,
    status: 'nothing wrong',
  },
  {
    name: 'hanging-program',
    about: 'the program hangs: its kernel accepts connections, and nothing answers',
    client: 'near',
    service: { addresses: [lanAddress()], pods: ['n2'], ports: port80To(HANGING_PORT) },
    isContained: true,
    async prepare(scene, site) {
      const source = `require('node:http').createServer((_, response) => response.end(${JSON.stringify(SERVED)}))
        .listen({ port: ${HANGING_PORT}, backlog: 4096 })`
      const program = [process.execPath, '-e', source]
      const { dir, n2 } = site
      const server = new Component({ netns: n2.pod, dir, name: 'hanging', program, args: [] })
      await server.start()
      scene.defer(() => server.end())
      hanging.set(site, server)
    },
    async cause(scene, site) {
      const { pid } = hanging.get(site)!
      kill(pid, 'SIGSTOP')
      scene.defer(() => kill(pid, 'SIGCONT'))
    },
    answered: 'none',
    flags: ['--probe-http', '/'],
    ends: ['unknown'],
    says: /program|application/,
    status: 'nothing wrong',
  },
]
