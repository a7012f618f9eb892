// Everyday faults in the demo's lab, each with the words that the answers must have. r1 runs FRR, and r2 runs BIRD.
import { stringify } from 'yaml'

/** The means to cause a fault. The drill undoes each of them afterwards. */
export interface FaultSite {
  edit(file: string, from: string | RegExp, to: string): Promise<void>
  add(...objects: object[]): Promise<void>
  /** Lines below `router bgp` of r1. */
  onRouter(lines: string[], undo: string[]): Promise<void>
  run(machine: string, argv: string[], undo: string[]): Promise<void>
  stopRouter(): Promise<void>
  /** Waits until `ferrule status` of n1 says so. */
  until(words: RegExp): Promise<void>
}

export type Asked = 'status' | 'explain' | 'check' | 'log' | 'page' | 'cluster'

export interface Fault {
  readonly what: string
  readonly cause: (site: FaultSite) => Promise<void>
  /** The Service to explain, if not `web`. */
  readonly service?: string
  /** Every answer in `by` has these words. */
  readonly says: RegExp
  readonly by: readonly Asked[]
  /** The words of answers that put it differently. */
  readonly others?: Partial<Record<Asked, RegExp>>
}

const SESSION: Asked[] = ['status', 'explain', 'log', 'page', 'cluster']
const SERVICE: Asked[] = ['status', 'explain', 'page', 'cluster']
const PEERS = '4-peers.yaml'
const NODES = '0-nodes.yaml'
const EXCLUDED = '  labels:\n    node.kubernetes.io/exclude-from-external-load-balancers: ""\n'
const WELL = /all is well/i

const own = (kind: string, name: string, spec: object) => ({
  apiVersion: kind === 'BGPPeer' ? 'metallb.io/v1beta2' : 'metallb.io/v1beta1',
  kind,
  metadata: { name, namespace: 'metallb-system' },
  spec,
})
const peer = (spec: object) => own('BGPPeer', 'r3', { myASN: 64513, peerASN: 64512, ...spec })
const pool = (addresses = '10.51.0.0/24') =>
  own('IPAddressPool', 'second', { addresses: [addresses], autoAssign: false })
const advertisement = (spec: object = {}) =>
  own('BGPAdvertisement', 'second', { ipAddressPools: ['second'], ...spec })
const onNode = (node: string) => ({
  nodeSelectors: [{ matchLabels: { 'kubernetes.io/hostname': node } }],
})

/** With one endpoint, on n2. */
const service = (name: string, { from = 'second', ready = true, spec = {} } = {}) => [
  {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, namespace: 'default', annotations: { 'metallb.io/address-pool': from } },
    spec: { type: 'LoadBalancer', clusterIP: '10.96.1.1', ports: [{ port: 80 }], ...spec },
  },
  {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name, namespace: 'default', labels: { 'kubernetes.io/service-name': name } },
    addressType: 'IPv4',
    endpoints: [{ addresses: ['10.244.2.9'], nodeName: 'n2', conditions: { ready } }],
  },
]

export const asYaml = (objects: object[]): string =>
  objects.map((object) => stringify(object)).join('---\n')

const WRONG_AS = /the router has AS 64512, but the peer expects AS 64521.*set peerASN: 64512/
const firewall = (action: string) => ['nft', `${action} table inet drill`]

export const FAULTS: readonly Fault[] = [
  {
    what: 'wrong AS number',
    cause: (site) => site.edit(PEERS, 'peerASN: 64512', 'peerASN: 64521'),
    says: WRONG_AS,
    by: SESSION,
  },
  {
    what: 'the same, corrected',
    async cause(site) {
      await site.edit(PEERS, 'peerASN: 64512', 'peerASN: 64521')
      await site.until(WRONG_AS)
      await site.edit(PEERS, 'peerASN: 64521', 'peerASN: 64512')
    },
    says: WELL,
    by: ['status', 'page', 'cluster'],
  },
  {
    what: 'wrong password',
    cause: (site) =>
      site.edit('3-password.yaml', /password: Z\w+/, `password: ${btoa('ferrule-dem0')}`),
    says: /probably the passwords differ.*compare the passwords/,
    by: SESSION,
  },
  {
    what: 'the password ends with a line break',
    cause: (site) =>
      site.edit('3-password.yaml', /password: Z\w+/, `password: ${btoa('ferrule-demo\n')}`),
    says: /printf or echo -n/,
    by: ['check', ...SESSION],
  },
  {
    what: 'no advertisement',
    cause: (site) => site.add(pool(), ...service('shop')),
    service: 'shop',
    says: /its pool has no advertisement.*create a BGPAdvertisement/,
    by: SERVICE,
  },
  {
    what: 'the pool is exhausted',
    cause: (site) =>
      site.add(pool('10.51.0.1/32'), advertisement(), ...service('first'), ...service('shop')),
    service: 'shop',
    says: /all addresses of the pool are in use/,
    by: ['check', ...SERVICE],
  },
  {
    what: 'a mistake in a selector',
    cause: (site) =>
      site.add(
        pool(),
        advertisement({ nodeSelectors: [{ matchLabels: { 'kubernetes.io/hostnme': 'n1' } }] }),
        ...service('shop'),
      ),
    service: 'shop',
    says: /nodeSelectors of its advertisements select no node/,
    by: SERVICE,
    others: { check: /did you mean "kubernetes.io\/hostname"/ },
  },
  {
    what: 'BFD on one side',
    cause: (site) =>
      site.onRouter(
        ['no neighbor NODES6 bfd'],
        ['neighbor NODES6 bfd', 'neighbor NODES6 bfd profile NODES'],
      ),
    says: /BGP is up, but no BFD packet arrives.*enable BFD/,
    by: SESSION,
  },
  {
    what: 'one node is excluded',
    cause: (site) => site.edit(NODES, '  labels:\n', EXCLUDED),
    says: /exclude-from-external-load-balancers/,
    by: SERVICE,
  },
  {
    what: 'all nodes are excluded',
    cause: (site) => site.edit(NODES, / {2}labels:\n/g, EXCLUDED),
    says: /exclude-from-external-load-balancers.*--ignore-exclude-lb/,
    by: ['check', ...SERVICE],
  },
  {
    what: 'no ready endpoint',
    cause: (site) => site.add(...service('shop', { from: 'demo', ready: false })),
    service: 'shop',
    says: /none of its endpoints is ready.*make its Pods ready/,
    by: SERVICE,
  },
  {
    what: 'another machine has the address',
    async cause(site) {
      const address = (action: string) => ['ip', 'addr', action, '192.0.2.64/24', 'dev', 'eth0']
      await site.run('r2', address('add'), address('del'))
      const layer2 = own('L2Advertisement', 'second', {
        ipAddressPools: ['second'],
        ...onNode('n1'),
      })
      await site.add(pool('192.0.2.64/32'), layer2, ...service('shop'))
    },
    service: 'shop',
    says: /another machine \([^)]+\) answers for .?"192.0.2.64/,
    by: SERVICE,
    others: { log: /another machine has an address/, page: /^bad . No node announces/ },
  },
  {
    what: 'the router filters the prefix',
    async cause(site) {
      const line = 'ip prefix-list SERVICES seq 1 deny 198.51.100.0/24 le 32'
      await site.onRouter(['exit', line], ['exit', `no ${line}`])
    },
    says: /cannot see whether a router accepts.*show bgp ipv4 unicast 198.51.100.1/,
    by: ['explain'],
  },
  {
    what: 'the prefix limit of the router',
    async cause(site) {
      const limit = (most: number) => [
        'address-family ipv4 unicast',
        `neighbor NODES maximum-prefix ${most}`,
      ]
      await site.onRouter(limit(1), limit(10000))
      await site.add(...['first', 'shop'].flatMap((name) => service(name, { from: 'demo' })))
    },
    says: /more prefixes than the router allows.*raise the prefix limit/,
    by: SESSION,
  },
  {
    what: 'no machine has the address of the peer',
    cause: (site) => site.add(peer({ peerAddress: '192.0.2.9' })),
    says: /no machine answers at 192.0.2.9.*correct peerAddress/,
    by: SESSION,
  },
  {
    what: 'BGP does not run on the router',
    cause: (site) => site.stopRouter(),
    says: /no program listens on TCP port 179.*start BGP on the router/,
    by: SESSION,
  },
  {
    what: 'no route to the peer',
    cause: (site) => site.add(peer({ peerAddress: '10.99.0.1' })),
    says: /this node has no route to 10.99.0.1.*add a route/,
    by: SESSION,
  },
  {
    what: 'the router expects another AS number',
    cause: (site) =>
      site.onRouter(['neighbor NODES remote-as 64999'], ['neighbor NODES remote-as 64513']),
    says: /the router expects another AS number than 64513.*correct myASN/,
    by: SESSION,
  },
  {
    what: 'the router demands a longer hold time',
    async cause(site) {
      await site.edit(PEERS, 'connectTime: 2s', 'connectTime: 2s\n  holdTime: 9s')
      await site.onRouter(
        ['bgp minimum-holdtime 20', 'do clear bgp peer-group NODES'],
        ['no bgp minimum-holdtime'],
      )
    },
    says: /the router demands a longer hold time.*raise holdTime/,
    by: SESSION,
  },
  {
    what: 'the node lacks the VRF',
    cause: (site) => site.add(peer({ peerAddress: '192.0.2.1', vrf: 'red' })),
    says: /this node has no VRF red.*correct vrf/,
    by: SESSION,
  },
  {
    what: 'a firewall drops BGP',
    async cause(site) {
      await site.run('r1', firewall('add'), firewall('delete'))
      const chain = 'add chain inet drill in { type filter hook input priority 0; }'
      await site.run('r1', ['nft', `${chain}; add rule inet drill in tcp dport 179 drop`], ['true'])
    },
    says: /probably a firewall drops the packets.*open TCP port 179/,
    by: SESSION,
  },
  {
    what: 'a firewall rejects BGP',
    async cause(site) {
      await site.run('r1', firewall('add'), firewall('delete'))
      const chain = 'add chain inet drill in { type filter hook input priority 0; }'
      const rule = 'add rule inet drill in tcp dport 179 reject with icmpx admin-prohibited'
      await site.run('r1', ['nft', `${chain}; ${rule}`], ['true'])
      await site.run('r1', ['vtysh', '-c', 'clear bgp *'], ['true'])
    },
    says: /a firewall rejects TCP port 179.*open TCP port 179/,
    by: SESSION,
  },
  {
    what: 'the session is shut down on the router',
    cause: (site) =>
      site.onRouter(['neighbor NODES shutdown message until five'], ['no neighbor NODES shutdown']),
    says: /the session is shut down on the router: .?"until five.*enable it/,
    by: SESSION,
  },
  {
    what: 'the router does not know this node',
    cause: (site) =>
      site.onRouter(
        ['no neighbor 192.0.2.11 peer-group NODES'],
        ['neighbor 192.0.2.11 peer-group NODES'],
      ),
    says: /accepts the TCP connection and closes it.*add this node's address as a neighbor/,
    by: SESSION,
  },
  {
    what: 'the only Pod of a Service with the policy Local is on a node that does not announce',
    cause: (site) =>
      site.add(
        pool(),
        advertisement(onNode('n1')),
        ...service('shop', { spec: { externalTrafficPolicy: 'Local' } }),
      ),
    service: 'shop',
    says: /its Pods run only on nodes that may not announce it.*move a Pod/,
    by: SERVICE,
  },
  {
    what: 'the advertisement names a peer that does not exist',
    cause: (site) => site.add(pool(), advertisement({ peers: ['r3'] }), ...service('shop')),
    service: 'shop',
    says: /none of its nodes has a BGP peer that is to get the route.*check peers/,
    by: SERVICE,
    others: { check: /r3/ },
  },
]
