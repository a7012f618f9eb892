// The faults that the drill `verdicts` draws. Where no kubelet runs, a fault writes the Pods and Nodes as Kubernetes would.
import type { Random } from '../../sim/random.ts'
import { podName, podText } from './layer2-objects.ts'
import { addressOfNode, endpointsText, NAMES, NAMESPACE, type NodeName, ROUTER } from './objects.ts'
import {
  ipv6Of,
  lanAdText,
  type OnWire,
  PRINTER,
  routedAdText,
  routerPeerText,
  SERVICES,
  servedText,
  type VerdictSite,
} from './verdict-site.ts'

type Wire = ReadonlyMap<string, OnWire>

export interface DrawnFault {
  readonly what: string
  /** Two faults of one round must not change the same thing. */
  readonly target: string
  cause(): Promise<unknown>
  undo(): Promise<unknown>
  /** The fault has taken effect, whatever the other fault of the round is. */
  shows(wire: Wire): boolean
  /** Nobody can know what this node does over these protocols, so `unknown` is a right answer. */
  readonly blind?: { readonly node: NodeName; readonly protocols: readonly (keyof OnWire)[] }
  /** An advertisement is invalid, and only running processes know its last valid version. */
  readonly hidesAd?: true
  /** Its speaker cannot be asked. */
  readonly stopped?: NodeName
  /** The address of the Service `extra`. */
  readonly extra?: string
}

const lacks = (wire: Wire, protocol: keyof OnWire, nodes: readonly string[]): boolean =>
  wire.values().every((found) => !found[protocol].some((node) => nodes.includes(node)))

const addressesOf = (service: string): string[] => SERVICES[service]!.address!.split(',')

export function drawFault(site: VerdictSite, random: Random): DrawnFault {
  const { cluster, configureRouter } = site
  const name = random.oneOf(NAMES)
  const { speaker, netns, frr } = cluster.node(name)
  const service = random.oneOf(Object.keys(SERVICES))
  const kubectl = (...args: string[]) => cluster.server.kubectl(...args)
  const setPod = (isReady: boolean) =>
    cluster.applyWithStatus(podText(name).replace('True', isReady ? 'True' : 'False'))
  const setNode = (status: string) => {
    const patch = JSON.stringify({ status: { conditions: [{ type: 'Ready', status }] } })
    return kubectl('patch', 'node', name, '--subresource=status', '-p', patch)
  }
  const labelled = (what: string, label: string, shows: DrawnFault['shows']): DrawnFault => ({
    what: `${name} ${what}`,
    target: `${name} ${label}`,
    cause: () => kubectl('label', 'node', name, `${label}=`),
    undo: () => kubectl('label', 'node', name, `${label}-`),
    shows,
  })
  const onRouter = (
    nodes: readonly NodeName[],
    line: (neighbor: string) => string,
    ...before: string[]
  ) => configureRouter(...before, ...nodes.map((node) => line(`neighbor ${addressOfNode(node)}`)))
  const shutDown = (nodes: readonly NodeName[]): DrawnFault => ({
    what: `the router shuts the sessions of ${nodes} down`,
    target: 'sessions',
    cause: () => onRouter(nodes, (neighbor) => `${neighbor} shutdown`),
    undo: () => onRouter(nodes, (neighbor) => `no ${neighbor} shutdown`),
    shows: (wire) => lacks(wire, 'bgp', nodes),
  })
  const asksFor = (what: string, address: string): DrawnFault => ({
    what: `a Service gets the address of ${what}`,
    target: 'extra',
    extra: address,
    cause: () => cluster.apply(servedText('extra', { address, pod: name })),
    undo: () => cluster.remove('Service', 'extra'),
    shows: () => true,
  })
  const keeps = (what: string, address: string): DrawnFault => ({
    ...asksFor(what, address),
    cause: async () => {
      await asksFor(what, address).cause()
      await cluster.restoreAddress('extra', address)
    },
  })
  const edited = (
    what: string,
    target: string,
    wrong: string,
    right: string,
    shows: DrawnFault['shows'],
  ) => {
    return {
      what,
      target,
      cause: () => cluster.apply(wrong),
      undo: () => cluster.apply(right),
      shows,
    }
  }
  const isLanSilent = (wire: Wire) =>
    addressesOf('lan').every((address) => wire.get(address)!.layer2.length === 0)
  const withoutRoutes = (wire: Wire) => lacks(wire, 'bgp', NAMES)
  const endpoints = endpointsText(service, SERVICES[service]!.pod)
  const faults: DrawnFault[] = [
    {
      what: `the speaker of ${name} is killed`,
      target: name,
      stopped: name,
      blind: { node: name, protocols: ['bgp'] },
      cause: () => speaker.kill('SIGKILL').then(() => setPod(false)),
      undo: () => speaker.start().then(() => setPod(true)),
      shows: (wire) => lacks(wire, 'layer2', [name]),
    },
    {
      what: `${name} has no Pod of a speaker`,
      target: name,
      stopped: name,
      async cause() {
        await speaker.kill('SIGTERM')
        await frr!.kill('bgpd', 'SIGTERM')
        await kubectl('delete', 'pod', podName(name), '-n', NAMESPACE, '--force')
        // The garbage collector does this in a real cluster.
        const ofNode = (kinds: string, label: string) =>
          kubectl('delete', kinds, '-n', NAMESPACE, '-l', `metallb.io/${label}=${name}`)
        await ofNode('configurationstates', 'node-name')
        await ofNode('bgpsessionstates,servicel2statuses', 'node')
      },
      undo: () =>
        setPod(true)
          .then(() => frr!.start('bgpd'))
          .then(() => speaker.start()),
      shows: (wire) => lacks(wire, 'layer2', [name]) && lacks(wire, 'bgp', [name]),
    },
    {
      what: `the cable of ${name} is pulled`,
      target: name,
      blind: { node: name, protocols: ['bgp', 'layer2'] },
      cause: () =>
        cluster
          .unplug(name)
          .then(() => setNode('Unknown'))
          .then(() => setPod(false)),
      undo: () =>
        cluster
          .plug(name)
          .then(() => setNode('True'))
          .then(() => setPod(true)),
      shows: (wire) => lacks(wire, 'layer2', [name]) && lacks(wire, 'bgp', [name]),
    },
    {
      what: `bgpd of ${name} is killed`,
      target: name,
      blind: { node: name, protocols: ['bgp'] },
      cause: () => frr!.kill('bgpd', 'SIGKILL'),
      undo: () => frr!.start('bgpd'),
      shows: (wire) => lacks(wire, 'bgp', [name]),
    },
    {
      what: `a firewall on ${name} blocks the gossip`,
      target: name,
      async cause() {
        const rule = 'meta l4proto { tcp, udp } th dport 7946 drop'
        const chains = ['input', 'output'].map(
          (hook) => `chain ${hook} { type filter hook ${hook} priority 0; ${rule}; }`,
        )
        const told = await speaker.tells(
          /"event":"(?:serviceAnnounced|serviceWithdrawn|addressConflict|memberDead)"/,
        )
        await netns.exec(['nft', '-f', '-'], {
          input: `table inet drill {\n${chains.join('\n')}\n}\n`,
        })
        await told.line()
      },
      undo: () => netns.exec(['nft', 'delete table inet drill']),
      shows: () => true,
    },
    {
      what: `IPv6 is off on ${name}`,
      target: name,
      cause: () => netns.sysctl({ 'ipv6/conf/eth0/disable_ipv6': 1 }),
      undo: () =>
        netns
          .sysctl({ 'ipv6/conf/eth0/disable_ipv6': 0 })
          .then(() => netns.addAddresses('eth0', [`${ipv6Of(name)}/64`])),
      shows: (wire) => !wire.get('fd00:2::101')!.layer2.includes(name),
    },
    labelled('is excluded', 'node.kubernetes.io/exclude-from-external-load-balancers', (wire) =>
      lacks(wire, 'bgp', [name]),
    ),
    labelled('is drained', 'ferrule.dev/drain', () => true),
    shutDown([name]),
    shutDown(NAMES),
    {
      what: 'the router has not activated IPv6',
      target: 'sessions',
      cause: () =>
        onRouter(NAMES, (neighbor) => `no ${neighbor} activate`, 'address-family ipv6 unicast'),
      undo: () =>
        onRouter(NAMES, (neighbor) => `${neighbor} activate`, 'address-family ipv6 unicast'),
      shows: (wire) => wire.get('2001:db8:64::2')!.bgp.length === 0,
    },
    edited(
      'the peer has a wrong AS number',
      'sessions',
      routerPeerText({ peerASN: 64999 }),
      routerPeerText(),
      withoutRoutes,
    ),
    edited(
      'the peer carries only IPv4',
      'sessions',
      routerPeerText({ dualStackAddressFamily: false }),
      routerPeerText(),
      (wire) => wire.get('2001:db8:64::2')!.bgp.length === 0,
    ),
    {
      ...edited(
        'the BGPAdvertisement names an unknown community',
        'routed',
        routedAdText({ communities: ['unknown'] }),
        routedAdText(),
        () => true,
      ),
      hidesAd: true,
    },
    edited(
      'the BGPAdvertisement names other pools',
      'routed',
      routedAdText({ ipAddressPools: ['other'] }),
      routedAdText(),
      withoutRoutes,
    ),
    edited(
      'no node has the interface of the L2Advertisement',
      'lan',
      lanAdText({ interfaces: ['ens18'] }),
      lanAdText(),
      isLanSilent,
    ),
    edited(
      `the L2Advertisement selects only ${name}`,
      'lan',
      lanAdText({ nodeSelectors: [{ matchLabels: { 'kubernetes.io/hostname': name } }] }),
      lanAdText(),
      (wire) => wire.get('192.0.2.193')!.layer2.every((node) => node === name),
    ),
    edited(
      `the Pod of ${service} is not ready`,
      service,
      endpoints.replace('ready: true', 'ready: false'),
      endpoints,
      (wire) => addressesOf(service).every((address) => wire.get(address)!.layer2.length === 0),
    ),
    edited(
      `the Pod of ${service} moves to ${name}`,
      service,
      endpointsText(service, name),
      endpoints,
      () => true,
    ),
    asksFor('another machine', PRINTER),
    asksFor('another machine, beside two free ones', `192.0.2.248,192.0.2.249,${PRINTER}`),
    keeps('the gateway', ROUTER.address),
    keeps(`node ${name}`, addressOfNode(name)),
  ]
  return random.oneOf(faults)
}
