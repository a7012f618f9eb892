// Pure. Writes the configuration of a lab's routers as a network engineer would: named neighbors, import
// filters, a prefix limit, BFD, and no routes towards the nodes. The filters are open: people try their own pools.
import {
  addressesOf,
  bareAddress,
  type LabNetwork,
  legOf,
  nodesOf,
  type RouterNeighbor,
  type RouterSpec,
  routerPeers,
} from './topology.ts'

export function routerConfig(topology: LabNetwork, router: RouterSpec): string {
  return router.implementation === 'frr'
    ? frrConfig(topology, router)
    : birdConfig(topology, router)
}

export function frrConfig(topology: LabNetwork, router: RouterSpec): string {
  const v4 = nodesOf(topology, router, 'v4')
  const v6 = nodesOf(topology, router, 'v6')
  const others = routerPeers(topology, router)
  const { bfd, prefixMax } = topology
  return lines(
    `hostname ${router.name}`,
    bfd && [
      'bfd',
      ' profile NODES',
      `  detect-multiplier ${bfd.multiplier}`,
      `  receive-interval ${bfd.intervalMs}`,
      `  transmit-interval ${bfd.intervalMs}`,
      'exit',
    ],
    prefixList('ip prefix-list SERVICES', harmfulRoutes(topology, 'v4')),
    v6.length > 0 && prefixList('ipv6 prefix-list SERVICES6', harmfulRoutes(topology, 'v6')),
    'route-map FROM-NODES permit 10',
    ' match ip address prefix-list SERVICES',
    'exit',
    v6.length > 0 && [
      'route-map FROM-NODES permit 20',
      ' match ipv6 address prefix-list SERVICES6',
      'exit',
    ],
    'route-map TO-NODES deny 10',
    'exit',
    `router bgp ${router.asn}`,
    ` bgp router-id ${bareAddress(legOf(router, router.lan).v4)}`,
    ' bgp log-neighbor-changes',
    ' no bgp default ipv4-unicast',
    group('NODES', v4, router, bfd !== undefined),
    v6.length > 0 && group('NODES6', v6, router, bfd !== undefined),
    others.flatMap((other) => [
      ` neighbor ${other.address} remote-as ${other.asn}`,
      ` neighbor ${other.address} description ${other.name}`,
      // By default FRR tries a router that was not up yet again after 120 s.
      ` neighbor ${other.address} timers connect 5`,
    ]),
    ' address-family ipv4 unicast',
    family('NODES', prefixMax),
    others.flatMap(({ address }) => [
      `  neighbor ${address} activate`,
      // The other router has no route to the nodes' LAN.
      `  neighbor ${address} next-hop-self`,
    ]),
    ' exit-address-family',
    v6.length > 0 && [
      ' address-family ipv6 unicast',
      family('NODES6', prefixMax),
      ' exit-address-family',
    ],
    'exit',
  )
}

interface RouteRange {
  readonly prefix: string
  /** The longest prefixes within it that count. */
  readonly longest: number
}

/**
 * The routes that would cut the sessions of the lab: to one of its machines, and to a part of one of its LANs. A Service may have
 * any other address, also one of a LAN.
 */
function harmfulRoutes(topology: LabNetwork, family: 'v4' | 'v6'): RouteRange[] {
  const hostLength = family === 'v4' ? 32 : 128
  const lans = topology.lans.flatMap((lan) => lan[family] ?? [])
  const machines = [...topology.routers, ...topology.nodes].flatMap(addressesOf)
  return [
    ...lans.map((prefix) => ({ prefix, longest: hostLength - 1 })),
    ...machines
      .filter((address) => address.includes(':') === (family === 'v6'))
      .map((address) => ({ prefix: `${address}/${hostLength}`, longest: hostLength })),
  ]
}

const prefixList = (list: string, denied: readonly RouteRange[]) => [
  ...denied.map(({ prefix, longest }) => {
    const parts = prefix.endsWith(`/${longest}`) ? '' : ` le ${longest}`
    return `${list} deny ${prefix}${parts}`
  }),
  `${list} permit any`,
]

function group(name: string, nodes: readonly RouterNeighbor[], router: RouterSpec, bfd: boolean) {
  const asn = nodes[0]?.asn
  if (asn === undefined) throw new Error(`${router.name} has no nodes on LAN ${router.lan}`)
  return [
    ` neighbor ${name} peer-group`,
    ` neighbor ${name} remote-as ${asn}`,
    // Speakers open sessions and never listen. A failed attempt of the router would only delay the session.
    ` neighbor ${name} passive`,
    router.password && ` neighbor ${name} password ${router.password}`,
    bfd && ` neighbor ${name} bfd profile NODES`,
    ...nodes.flatMap((node) => [
      ` neighbor ${node.address} peer-group ${name}`,
      ` neighbor ${node.address} description ${node.name}`,
    ]),
  ]
}

const family = (name: string, prefixMax: number) => [
  `  neighbor ${name} activate`,
  `  neighbor ${name} soft-reconfiguration inbound`,
  `  neighbor ${name} route-map FROM-NODES in`,
  `  neighbor ${name} route-map TO-NODES out`,
  `  neighbor ${name} maximum-prefix ${prefixMax}`,
  '  maximum-paths 16',
]

export function birdConfig(topology: LabNetwork, router: RouterSpec): string {
  const { bfd, prefixMax } = topology
  const leg = legOf(router, router.lan)
  const families = [
    { family: 'v4', channel: 'ipv4' },
    ...(leg.v6 ? [{ family: 'v6', channel: 'ipv6' } as const] : []),
  ] as const
  return lines(
    `router id ${bareAddress(leg.v4)};`,
    'protocol device {}',
    'protocol direct { ipv4; ipv6; }',
    'protocol kernel { ipv4 { export where source = RTS_BGP; }; merge paths limit 16; }',
    'protocol kernel { ipv6 { export where source = RTS_BGP; }; merge paths limit 16; }',
    bfd && [
      'protocol bfd {',
      '  interface "*" {',
      `    min rx interval ${bfd.intervalMs} ms;`,
      `    min tx interval ${bfd.intervalMs} ms;`,
      `    multiplier ${bfd.multiplier};`,
      '  };',
      '}',
    ],
    families.map(({ family, channel }) => [
      `filter services_${family} {`,
      `  if net ~ [ ${harmfulRoutes(topology, family).map(birdRange).join(', ')} ] then reject;`,
      '  accept;',
      '}',
      `template bgp nodes_${family} {`,
      `  local as ${router.asn};`,
      '  passive on;',
      bfd && '  bfd on;',
      router.password && `  password "${router.password}";`,
      // By default BIRD rejects a neighbor for 60 s after an error, which would delay a node that restarts.
      '  error wait time 1, 5;',
      `  ${channel} {`,
      `    import filter services_${family};`,
      `    import limit ${prefixMax} action restart;`,
      '    import table;',
      // Lists what the filter rejects, for `ferrule lab status`.
      '    import keep filtered;',
      '    export none;',
      '  };',
      '}',
      nodesOf(topology, router, family).map(({ name, address, asn }) => [
        `protocol bgp ${name}_${family} from nodes_${family} { neighbor ${address} as ${asn}; }`,
      ]),
    ]),
  )
}

const birdRange = ({ prefix, longest }: RouteRange) =>
  `${prefix}{${prefix.split('/')[1]},${longest}}`

type Lines = string | false | undefined | readonly Lines[]

const lines = (...parts: Lines[]): string => `${flatten(parts).join('\n')}\n`

function flatten(part: Lines): string[] {
  if (typeof part === 'string') return part === '' ? [] : [part]
  return part ? part.flatMap(flatten) : []
}
