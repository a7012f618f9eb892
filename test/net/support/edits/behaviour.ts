// How the session of a lane behaves, as bgpd, bfdd and the router tell it. Takes all that they say except counters and clocks,
// because the drill looks for state that nobody has thought of. Uses none of Ferrule's parsers.
import { addressOf, CHOICES, type Lane, linkOf, nameOf, type Session } from './lanes.ts'
import type { Site } from './site.ts'

export interface Behaviour {
  /** Such as `bgpd.bgpState` or `router.Hold timer`. */
  readonly facts: ReadonlyMap<string, string>
  /** Names the TCP connection. Undefined unless the session has been up for 2 s: with BFD, many come up twice. */
  readonly connection: string | undefined
  /** Messages wait in bgpd. */
  readonly hasQueue: boolean
}

type Json = Record<string, unknown>

const OF_THE_MOMENT = new RegExp(
  [
    'messageStats|prefixStats|^connections|^portLocal|^(downL|l)ast|Epoch|^bgpTimer(Up|Last)|InUpdateElapsed',
    'GroupId|QueueLength|^estimatedRtt|^(read|write)Thread|^next(Start|Connect)Timer|^mraiTimer',
    '^(remote-)?(id|diagnostic)$|^(up|down)time|^rtt-|^shutdownDescription|-actual$',
    '^capabilityErrors|^selectionDeferral|^endOfRib',
  ].join('|'),
)

/** A session that is down passes through states, and remembers its last connection. */
const WHILE_DOWN = /^bgpd\.(localAs|nbr\w+Link|\w+HopsAway|bgpTimerConfigured|connectRetry|updateS)/

/** A running session keeps these until it ends, which the speaker reports as `pending`. */
export const AGREED =
  /^bgpd\.(bgpTimer(Hold|Keep)|portForeign|gracefulRestartInfo|neighborCapabilities)|^router\.(Hold|Keepalive|capabilities)/

function flatten(path: string, value: unknown): [string, string][] {
  if (typeof value !== 'object' || value === null) return [[path, String(value)]]
  return Object.entries(value)
    .filter(([key]) => !OF_THE_MOMENT.test(key))
    .flatMap(([key, inner]) => flatten(`${path}.${key}`, inner))
}

export async function observe(site: Site, sessions: readonly Session[]): Promise<Behaviour[]> {
  const [neighbors, bfd, protocols, routes, routerBfd] = await Promise.all([
    site.frr.show<Record<string, Json | undefined>>('show bgp neighbors'),
    site.frr.show<Json[]>('show bfd peers'),
    site.bird.birdc('show protocols all'),
    site.bird.birdc('show route all'),
    site.bird.birdc('show bfd sessions'),
  ])
  const [blocks, received] = [protocols.split(/^(?=\S)/m), routesByLane(routes)]
  return sessions.map(({ lane, neighbor }) => {
    const row = neighbors[neighbor]
    const block = blocks.find((text) => text.startsWith(`${nameOf(lane)} `)) ?? ''
    const isUp = row?.bgpState === 'Established'
    const ofBgpd = flatten('bgpd', row ?? 'absent')
    const own = bfd.filter(({ peer, interface: link }) => isOfLane(lane, [peer, link]))
    const facts = isUp
      ? [
          ...ofBgpd,
          ...flatten('bfdd', own),
          ...flatten('router', { ...routerSession(block), bfd: routerBfdOf(lane, routerBfd) }),
        ]
      : ofBgpd.filter(([path]) => WHILE_DOWN.test(path))
    const isSteady = isUp && Number(row.bgpTimerUpMsec) >= 2000
    return {
      facts: new Map([...facts, ...flatten('routes', received.get(nameOf(lane)) ?? {})]),
      connection: isSteady ? `${row.hostLocal} ${row.portLocal}` : undefined,
      hasQueue: isSteady && Number((row.messageStats as Json).depthOutq) > 0,
    }
  })
}

function isOfLane(lane: Lane, words: readonly unknown[]): boolean {
  const names = CHOICES.flatMap((choice) =>
    lane.path === 'unnumbered'
      ? linkOf(lane, choice)
      : [addressOf(lane, 'router', choice), addressOf(lane, 'node', choice)],
  )
  return names.some((name) => words.includes(name))
}

function routerSession(block: string): Json {
  const lines = block.matchAll(
    /^ +(BGP state|Neighbor ID|Session|Hold timer|Keepalive timer): +(.*)/gm,
  )
  const capabilities = /Neighbor capabilities\n(.*?)\n +Session:/s.exec(block)?.[1] ?? ''
  return {
    // A timer shows the time that is left in front of its length.
    ...Object.fromEntries([...lines].map(([, key, value]) => [key, value!.replace(/^.*\//, '')])),
    // FRR sets the flags of a graceful restart only in its first minutes.
    capabilities: capabilities.match(/(?<=^ +)(?!Restart recovery|AF preserved)\S.*/gm)?.join('; '),
  }
}

/** Interval and timeout of the BFD sessions that are up. */
const routerBfdOf = (lane: Lane, table: string): string[] =>
  table
    .split('\n')
    .map((line) => line.split(/ +/))
    .filter((words) => isOfLane(lane, words) && words[2] === 'Up')
    .map((words) => words.slice(-2).join(' '))

/** The attributes of each prefix. */
function routesByLane(table: string): Map<string, Record<string, string>> {
  const routes = new Map<string, Record<string, string>>()
  let prefix = ''
  for (const block of table.split(/^(?=[^\t])/m)) {
    prefix = /^\S+\/\d+/.exec(block)?.[0] ?? prefix
    const name = /\[(lane\d+) /.exec(block)?.[1]
    const attributes = block.match(/(?<=\tBGP\.).*/g)?.join('; ') ?? ''
    if (name) routes.set(name, { ...routes.get(name), [prefix]: attributes })
  }
  return routes
}
