// Pure. The routes and sessions of a router, in one shape for FRR and BIRD. Parses FRR's JSON and birdc's
// text into it, so that tests and the demo ask every make of router the same questions.

export interface RouterPath {
  prefix: string
  nextHop: string
  /** The router uses this path, alone or together with others (multipath). */
  best: boolean
  asPath: number[]
  localPref?: number
  med?: number
  communities: string[]
  largeCommunities: string[]
}

export interface RouterSession {
  /** The neighbor's address. */
  peer: string
  established: boolean
  bfdUp: boolean
}

/** A route that a node announces and the router's filter rejects. */
export type RejectedRoute = Pick<RouterPath, 'prefix' | 'nextHop'>

export interface RouterState {
  paths(): Promise<RouterPath[]>
  rejected(): Promise<readonly RejectedRoute[]>
  sessions(): Promise<RouterSession[]>
}

/** FRR's `show bgp … PREFIX json`: of all its views, only this one has communities. */
export interface FrrPrefix {
  paths?: {
    aspath: { string: string }
    nexthops: { ip: string; scope?: string }[]
    locPrf?: number
    metric?: number
    bestpath?: { overall?: boolean }
    multipath?: boolean
    community?: { list: string[] }
    largeCommunity?: { list: string[] }
  }[]
}

export function pathsOf(prefix: string, { paths = [] }: FrrPrefix): RouterPath[] {
  return paths.map((path) => ({
    prefix,
    // An IPv6 route has two next hops. The global one is the neighbor's address in the configuration.
    nextHop:
      (path.nexthops.find((hop) => hop.scope !== 'link-local') ?? path.nexthops[0])?.ip ?? '',
    best: path.multipath === true || path.bestpath?.overall === true,
    asPath: path.aspath.string.split(' ').filter(Boolean).map(Number),
    ...(path.locPrf === undefined ? {} : { localPref: path.locPrf }),
    ...(path.metric === undefined ? {} : { med: path.metric }),
    communities: path.community?.list ?? [],
    largeCommunities: path.largeCommunity?.list ?? [],
  }))
}

/** Runs FRR's `show` commands and returns their JSON. */
export interface ShowsJson {
  show<T>(command: string): Promise<T>
}

export function frrState(frr: ShowsJson): RouterState {
  return {
    paths: () => frrPaths(frr),
    rejected: () => frrRejected(frr),
    sessions: () => frrSessions(frr),
  }
}

async function frrPaths(frr: ShowsJson): Promise<RouterPath[]> {
  const found: RouterPath[] = []
  for (const family of ['ipv4', 'ipv6']) {
    const table = await frr.show<{ routes?: object }>(`show bgp ${family} unicast`)
    for (const prefix of Object.keys(table.routes ?? {})) {
      const frrPrefix = await frr.show<FrrPrefix>(`show bgp ${family} unicast ${prefix}`)
      found.push(...pathsOf(prefix, frrPrefix))
    }
  }
  return found
}

async function frrRejected(frr: ShowsJson): Promise<RejectedRoute[]> {
  const found: RejectedRoute[] = []
  for (const { peer } of await frrSessions(frr)) {
    const family = peer.includes(':') ? 'ipv6' : 'ipv4'
    const { receivedRoutes = {} } = await frr.show<{ receivedRoutes?: object }>(
      `show bgp ${family} unicast neighbors ${peer} filtered-routes`,
    )
    found.push(...Object.keys(receivedRoutes).map((prefix) => ({ prefix, nextHop: peer })))
  }
  return found
}

interface FrrSummary {
  peers?: Record<string, { state: string }>
}

async function frrSessions(frr: ShowsJson): Promise<RouterSession[]> {
  const summary = await frr.show<Record<string, FrrSummary>>('show bgp summary')
  const bfd = await frr.show<{ peer: string; status: string }[]>('show bfd peers')
  const bfdUp = new Set(bfd.filter(({ status }) => status === 'up').map(({ peer }) => peer))
  // FRR lists a neighbor once per address family.
  const peers = new Map(
    Object.values(summary).flatMap((summary) => Object.entries(summary.peers ?? {})),
  )
  return [...peers].map(([peer, { state }]) => ({
    peer,
    established: state === 'Established',
    bfdUp: bfdUp.has(peer),
  }))
}

/**
 * Parses `birdc show route all`. A path starts on a line with brackets, "198.51.100.0/32 unicast [n1_v4
 * 10:00:01.000] * (100) [i]". Further paths of a prefix leave the prefix out. Attributes follow, indented.
 */
export function parseBirdRoutes(text: string): RouterPath[] {
  const paths: RouterPath[] = []
  let prefix = ''
  for (const line of text.split('\n')) {
    const start = /^(\S+\/\d+)?\s+unicast \[[^\]]*\](\s+\*)?/.exec(line)
    if (start) {
      prefix = start[1] ?? prefix
      const best = start[2] !== undefined
      paths.push({ prefix, best, nextHop: '', asPath: [], communities: [], largeCommunities: [] })
      continue
    }
    const path = paths.at(-1)
    const attribute = /^\s+BGP\.(\w+): ?(.*)$/.exec(line)
    if (path && attribute) addAttribute(path, attribute[1] ?? '', attribute[2] ?? '')
  }
  // Connected and kernel routes have no BGP attributes.
  return paths.filter((path) => path.nextHop !== '')
}

function addAttribute(path: RouterPath, name: string, value: string): void {
  switch (name) {
    case 'next_hop':
      // An IPv6 route has a second, link-local next hop.
      path.nextHop = value.split(' ')[0] ?? ''
      return
    case 'as_path':
      path.asPath = value.split(' ').filter(Boolean).map(Number)
      return
    case 'local_pref':
      path.localPref = Number(value)
      return
    case 'med':
      path.med = Number(value)
      return
    case 'community':
      path.communities = tuples(value)
      return
    case 'large_community':
      path.largeCommunities = tuples(value)
  }
}

/** "(64512,100) (64512,200)" → ["64512:100", "64512:200"] */
const tuples = (value: string) =>
  [...value.matchAll(/\(([^()]*)\)/g)].map((match) => (match[1] ?? '').replaceAll(/,\s*/g, ':'))

/** Parses `show protocols all` and `show bfd sessions`, and joins them by the neighbor's address. */
export function parseBirdSessions(protocols: string, bfd: string): RouterSession[] {
  const bfdStates = new Map(
    [...bfd.matchAll(/^([0-9a-f.:]+)\s+\S+\s+(Up|Down|Init)\b/gm)].map(([, peer, state]) => [
      peer,
      state === 'Up',
    ]),
  )
  return protocols.split(/\n(?=\S)/).flatMap((block) => {
    const peer = /^ +Neighbor address:\s+(\S+)/m.exec(block)?.[1]
    if (!peer) return []
    const established = /^ +BGP state:\s+Established/m.test(block)
    return [{ peer, established, bfdUp: bfdStates.get(peer) ?? false }]
  })
}
