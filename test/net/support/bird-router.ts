// Runs BIRD as one router of a case: writes the configuration that an engineer would write for this session,
// and reads from BIRD what the node sent. BIRD also announces routes that the node must not accept.
import { join } from 'node:path'
import type { Family } from '../../../src/net/address.ts'
import { prefix } from '../../../src/net/prefix.ts'
import { type Bird, startBird } from '../../../tools/lab/bird.ts'
import type { RouterPath } from '../../../tools/lab/router-state.ts'
import { parseBirdRoutes } from '../../../tools/lab/router-state.ts'
import type { CaseRouter } from './case-routers.ts'
import { linkLocalOf } from './network.ts'

export async function startBirdRouter(router: CaseRouter, dir: string): Promise<BirdRouter> {
  const config = await birdConfigOf(router)
  const bird = await startBird({ netns: router.place.netns, dir: join(dir, router.name), config })
  return new BirdRouter(bird, router)
}

export interface SeenSession {
  readonly asn: number
  readonly routerId: string
  readonly holdTimeSeconds: number
  readonly gracefulRestart: boolean
}

export class BirdRouter implements AsyncDisposable {
  readonly #bird: Bird
  readonly spec: CaseRouter

  constructor(bird: Bird, spec: CaseRouter) {
    this.#bird = bird
    this.spec = spec
  }

  /** Undefined while there is no session. */
  async session(): Promise<SeenSession | undefined> {
    return parseSession(await this.#bird.birdc('show protocols all node'))
  }

  async routes(): Promise<RouterPath[]> {
    const text = await this.#bird.birdc('show route all protocol node')
    // An unnumbered node has no global next hop. Only the link-local address after it counts.
    return parseBirdRoutes(text.replaceAll('BGP.next_hop: :: ', 'BGP.next_hop: '))
  }

  /** The names of all attributes on the routes, including those that no test expects. */
  async attributeNames(): Promise<string[]> {
    const text = await this.#bird.birdc('show route all protocol node')
    return [...new Set([...text.matchAll(/^\s+(BGP\.[^:]+):/gm)].map(([, name]) => name!))].sort()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#bird[Symbol.asyncDispose]()
  }
}

/**
 * Matches the capabilities that the neighbor announced. BIRD prints them before its own, and "Long-lived
 * graceful restart" is a different capability.
 */
const GRACEFUL_RESTART =
  /Neighbor capabilities\n(?: {6}.*\n)*? {6}Graceful restart\n(?: {8}.*\n)*? {8}AF preserved: ipv[46]/

export function parseSession(text: string): SeenSession | undefined {
  if (!/^\s+BGP state:\s+Established/m.test(text)) return undefined
  const field = (name: string) => new RegExp(`^\\s+${name}:\\s+(\\S+)`, 'm').exec(text)?.[1] ?? ''
  return {
    asn: Number(field('Neighbor AS')),
    routerId: field('Neighbor ID'),
    // In "2.104/3" the second number is the negotiated hold time, the first one is the time that remains.
    holdTimeSeconds: Number(field('Hold timer').split('/')[1]),
    // A node that only helps its neighbors to restart announces the capability without a family.
    gracefulRestart: GRACEFUL_RESTART.test(text),
  }
}

async function birdConfigOf(router: CaseRouter): Promise<string> {
  const { session, expected, place, neighbor, port, source } = router
  const { peer } = session
  const isUnnumbered = !peer.peerAddress
  const own = isUnnumbered ? await linkLocalOf(place.netns, place.ifname) : neighbor
  return [
    'router id 192.0.2.254;',
    'protocol device {}',
    // BIRD uses a route only when it can reach the next hop, which may be behind another machine.
    'protocol kernel { learn; ipv4 { import all; export none; }; }',
    'protocol direct { ipv4; ipv6; }',
    `protocol static { ipv4; ${blackholes(expected.announces, 4)} }`,
    `protocol static { ipv6; ${blackholes(expected.announces, 6)} }`,
    // BIRD finds an unnumbered neighbor by its router advertisements.
    isUnnumbered &&
      `protocol radv { interface "${place.ifname}" { min ra interval 3; max ra interval 4; }; }`,
    'protocol bgp node {',
    `  local ${own} port ${port} as ${expected.asn};`,
    `  neighbor ${source} as ${expected.sees.asn};`,
    isUnnumbered && `  interface "${place.ifname}";`,
    // FRR 8.4 connects as soon as it has the line `neighbor … interface`, before the next lines activate a family. BIRD
    // rejects that OPEN, and would then wait a minute. docs/production.md has the same line.
    isUnnumbered && '  error wait time 1, 5;',
    '  strict bind on;',
    '  passive on;',
    peer.ebgpMultiHop && peer.peerAddress && '  multihop;',
    peer.password && `  password "${peer.password.reveal()}";`,
    session.families.includes(4) && channel('ipv4', isUnnumbered),
    session.families.includes(6) && channel('ipv6', false),
    '}',
  ]
    .filter((line) => typeof line === 'string')
    .join('\n')
}

const blackholes = (prefixes: readonly string[], family: Family): string =>
  prefixes
    .filter((text) => prefix(text).family === family)
    .map((text) => `route ${text} blackhole;`)
    .join(' ')

const channel = (name: string, isExtended: boolean) =>
  `  ${name} { import all; export where source = RTS_STATIC;${isExtended ? ' extended next hop;' : ''} };`
