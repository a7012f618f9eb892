// Pure. Writes a network as a topology file of containerlab (containerlab.dev/manual/topo-def-file), with the
// files its machines mount. It uses documented fields only, because test/support/lab/container-lab.ts reads
// the same file where containerlab is not installed.
//
// A node of the cluster is a container that only holds a network namespace. The container with its kubelet joins
// that namespace. It is not in this file, because containerlab runs every container privileged.
import { Document, isScalar, isSeq, visit } from 'yaml'
import { routerConfig } from './router-config.ts'
import type { LabNetwork, LanSpec, Leg, RouterSpec } from './topology.ts'

/** A machine, in containerlab's words. */
export interface ClabNode {
  readonly image: string
  readonly entrypoint?: string
  readonly binds?: readonly string[]
  readonly sysctls?: Readonly<Record<string, number>>
  /** Commands that run once the links exist. `ip` only, because container-lab.ts runs them from outside. */
  readonly exec?: readonly string[]
}

export interface ClabFile {
  readonly name: string
  readonly topology: {
    readonly defaults: typeof DEFAULTS
    readonly nodes: Readonly<Record<string, ClabNode>>
    readonly links: readonly { readonly endpoints: readonly [string, string] }[]
  }
}

/** The settings of every machine. */
const DEFAULTS = {
  kind: 'linux',
  // No network besides the links.
  'network-mode': 'none',
  'image-pull-policy': 'Never',
  // A machine that a test kills must stay down.
  'restart-policy': 'no',
  sysctls: {
    // Docker disables IPv6 in a container that it gives no IPv6 address.
    'net.ipv6.conf.all.disable_ipv6': 0,
    'net.ipv6.conf.default.disable_ipv6': 0,
    // Without duplicate address detection an address is usable at once.
    'net.ipv6.conf.all.accept_dad': 0,
    'net.ipv6.conf.default.accept_dad': 0,
    'net.ipv6.conf.default.accept_ra': 0,
  },
} as const

export const TOPOLOGY_FILE = 'topology.clab.yaml'
export const LAB_IMAGES = {
  frr: 'ferrule-frr:dev',
  bird: 'ferrule-bird:dev',
  /** For machines that only hold a network. Has `ip` and `sleep`. */
  holder: 'ferrule:dev',
} as const

/** Path → text. The paths are relative to the folder of the network. */
export function containerlabFiles(name: string, network: LabNetwork): ReadonlyMap<string, string> {
  const document = new Document({ name, topology: containerlabTopology(network) })
  // One line per link, as in containerlab's own examples.
  visit(document, {
    Pair: (_, { key, value }) => {
      if (isScalar(key) && key.value === 'endpoints' && isSeq(value)) value.flow = true
    },
  })
  // Parsers of YAML 1.1 read a bare `no` as false, so such words need quotes.
  document.setSchema('1.1')
  return new Map([
    [TOPOLOGY_FILE, document.toString({ lineWidth: 100 })],
    ...network.routers.flatMap((router) => routerFiles(network, router)),
  ])
}

function routerFiles(network: LabNetwork, router: RouterSpec): [string, string][] {
  const config = routerConfig(network, router)
  if (router.implementation === 'bird')
    return [[`${router.name}/bird.conf`, `log stderr all;\n${config}`]]
  return [
    [`${router.name}/frr.conf`, `log stdout informational\n${interfaces(router)}${config}`],
    [`${router.name}/daemons`, DAEMONS],
    [`${router.name}/vtysh.conf`, 'service integrated-vtysh-config\n'],
  ]
}

/** zebra sets the addresses of an FRR router's interfaces. For BIRD, `ip` does so. */
const interfaces = ({ legs }: RouterSpec): string =>
  legs
    .flatMap(({ ifname, v4, v6 }) => [
      ...[`interface ${ifname}`, ` ip address ${v4}`],
      ...(v6 ? [` ipv6 address ${v6}`] : []),
      ...['exit', ''],
    ])
    .join('\n')

/** bgpd listens for sessions. No daemon opens a terminal on TCP. */
const DAEMONS = `bgpd=yes
bfdd=yes
vtysh_enable=yes
zebra_options="-A 127.0.0.1 -P 0"
mgmtd_options="-A 127.0.0.1 -P 0"
staticd_options="-A 127.0.0.1 -P 0"
bgpd_options="-A 127.0.0.1 -P 0"
bfdd_options="-A 127.0.0.1 -P 0"
`

export function containerlabTopology(network: LabNetwork): ClabFile['topology'] {
  const { lans, routers, nodes, clients = [], controlPlane } = network
  const hosts = [...nodes, ...clients, ...(controlPlane ? [controlPlane] : [])]
  const machines = [...routers, ...hosts]
  return {
    defaults: DEFAULTS,
    nodes: Object.fromEntries([
      ...lans.map((lan) => [lan.name, switchNode(lan, machines)]),
      ...routers.map((router) => [router.name, routerNode(router)]),
      ...hosts.map(({ name, legs }) => [name, hostNode(legs)]),
    ]),
    links: machines.flatMap(({ name, legs }) =>
      legs.map(({ lan, ifname }) => ({
        endpoints: [`${name}:${ifname}`, `${lan}:${portOf(name, ifname)}`] as const,
      })),
    ),
  }
}

interface Machine {
  readonly name: string
  readonly legs: readonly Leg[]
}

const portOf = (machine: string, ifname: string) => `${machine}-${ifname}`

/** A LAN is a container with a bridge. containerlab's own bridges must exist on the host, and stay there. */
function switchNode({ name: lan }: LanSpec, machines: readonly Machine[]): ClabNode {
  const ports = machines.flatMap(({ name, legs }) =>
    legs.filter((leg) => leg.lan === lan).map(({ ifname }) => portOf(name, ifname)),
  )
  return {
    ...HOLDING,
    exec: [
      'ip link add br0 type bridge forward_delay 0 stp_state 0 mcast_snooping 0',
      'ip link set br0 up',
      ...ports.map((port) => `ip link set ${port} master br0`),
    ],
  }
}

function routerNode({ name, implementation, legs }: RouterSpec): ClabNode {
  return {
    image: LAB_IMAGES[implementation],
    binds: [`${name}:/etc/${implementation === 'frr' ? 'frr' : 'bird'}:ro`],
    sysctls: { 'net.ipv4.ip_forward': 1, 'net.ipv6.conf.all.forwarding': 1 },
    ...(implementation === 'bird' ? { exec: legs.flatMap(addressLines) } : {}),
  }
}

const hostNode = (legs: readonly Leg[]): ClabNode => ({
  ...HOLDING,
  exec: legs.flatMap(addressLines),
})

/** A container that only holds its network namespace. */
const HOLDING = { image: LAB_IMAGES.holder, entrypoint: 'sleep infinity' }

const addressLines = ({ ifname, v4, v6 }: Leg): string[] => [
  `ip address add ${v4} dev ${ifname}`,
  ...(v6 ? [`ip address add ${v6} dev ${ifname} nodad`] : []),
]
