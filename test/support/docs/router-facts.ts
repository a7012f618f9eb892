// Reads the same facts from the router configurations of four vendors, so that
// production-guide.test.ts can compare them. Throws if a fact is missing, or if a configuration
// states it twice with different values.

export interface RouterFacts {
  readonly address: string
  readonly asn: string
  readonly nodeAsn: string
  /** For example `192.168.1.10 n1`, in the order of the configuration. */
  readonly nodes: readonly string[]
  /** The router accepts prefixes of length `length` inside `pool`. */
  readonly pool: string
  readonly length: string
  /** For example `64512:1100 → 200`: a community and the local preference that it sets. */
  readonly communities: readonly string[]
  /** A route with 65535:0 gets the local preference 0. */
  readonly avoidsLeaving: boolean
  readonly limit: string
  readonly paths: string
  /** Receive interval, transmit interval and multiplier. */
  readonly bfd: readonly string[]
  readonly keepalive: string
  readonly hold: string
  readonly password: string
  readonly isPassive: boolean
  readonly exportsNothing: boolean
}

export const VENDORS: ReadonlyMap<string, (text: string) => RouterFacts> = new Map([
  ['frr', (text) => ({ ...readCommon(text), ...readFrr(text) })],
  ['bird', readBird],
  ['cisco', (text) => ({ ...readCommon(text), ...readCisco(text) })],
  ['vyos', readVyos],
])

/** The groups of the first match. All other matches must have the same groups. */
function groups(text: string, pattern: RegExp): readonly string[] {
  const found = [...text.matchAll(new RegExp(pattern, 'gm'))].map(([, ...all]) => all)
  const [first] = found
  if (!first) throw new Error(`${pattern} matches nothing`)
  if (found.some((one) => one.join() !== first.join())) throw new Error(`${pattern}: ${found}`)
  return first
}

const one = (text: string, pattern: RegExp): string => groups(text, pattern)[0] ?? ''

const all = (text: string, pattern: RegExp): readonly (readonly string[])[] =>
  [...text.matchAll(new RegExp(pattern, 'gm'))].map(([, ...found]) => found)

const contains = (text: string, pattern: RegExp): boolean => new RegExp(pattern, 'm').test(text)

/** Joins communities and local preferences by the name of their community list. */
function communitiesOf(
  values: readonly (readonly string[])[],
  localPreferences: readonly (readonly string[])[],
): string[] {
  const byList = new Map(values.map(([list, value]) => [list, value]))
  return localPreferences.map(([list, preference]) => `${byList.get(list)} → ${preference}`)
}

/** The statements that are the same in IOS-XE and FRR. */
function readCommon(text: string) {
  const [keepalive = '', hold = ''] = groups(text, /^ neighbor NODES timers (\d+) (\d+)$/)
  const [pool = '', length = ''] = groups(
    text,
    /^ip prefix-list SERVICES seq 10 permit (\S+) ge (\d+)$/,
  )
  // One clause of a route map: the community list that it matches, and the local preference.
  const clauses = all(
    text,
    /^ match community (\S+)\n(?: match .*\n)? set local-preference ([1-9]\d*)$/,
  )
  return {
    asn: one(text, /^router bgp (\d+)$/),
    nodeAsn: one(text, /^ neighbor NODES remote-as (\d+)$/),
    nodes: all(text, /^ neighbor (\S+) peer-group NODES\n neighbor \1 description (n\d+)$/).map(
      (found) => found.join(' '),
    ),
    pool,
    length,
    keepalive,
    hold,
    communities: communitiesOf(
      all(text, /^(?:bgp|ip) community-list standard (\S+) (?:seq \d+ )?permit (\S+)$/),
      clauses,
    ),
    limit: one(text, /^ {2}neighbor NODES maximum-prefix (\d+) 75 restart 5$/),
    paths: one(text, /^ {2}maximum-paths (\d+)$/),
    password: one(text, /^ neighbor NODES password (\S+)$/),
    exportsNothing:
      contains(text, /^route-map TO-NODES deny 10$/) &&
      !contains(text, /^route-map TO-NODES permit/) &&
      contains(text, /^ {2}neighbor NODES route-map TO-NODES out$/) &&
      contains(text, /^ {2}neighbor NODES route-map FROM-NODES in$/),
  }
}

function readFrr(text: string) {
  const profile = one(text, /^ neighbor NODES bfd profile (\S+)$/)
  if (!contains(text, new RegExp(`^ profile ${profile}$`))) throw new Error(`no profile ${profile}`)
  return {
    address: one(text, /^ bgp router-id (\S+)$/),
    bfd: [
      one(text, /^ {2}receive-interval (\d+)$/),
      one(text, /^ {2}transmit-interval (\d+)$/),
      one(text, /^ {2}detect-multiplier (\d+)$/),
    ],
    isPassive: contains(text, /^ neighbor NODES passive$/),
    // FRR needs no rule for it.
    avoidsLeaving: true,
  }
}

function readCisco(text: string) {
  const [transmit = '', receive = '', multiplier = ''] = groups(
    text,
    /^ bfd interval (\d+) min_rx (\d+) multiplier (\d+)$/,
  )
  const address = one(text, /^ ip address (\S+) 255\.255\.255\.0$/)
  if (one(text, /^ bgp router-id (\S+)$/) !== address)
    throw new Error('the router ID is not the address of the interface')
  return {
    address,
    bfd: contains(text, /^ neighbor NODES fall-over bfd$/) ? [receive, transmit, multiplier] : [],
    isPassive: contains(text, /^ neighbor NODES transport connection-mode passive$/),
    avoidsLeaving:
      contains(text, /^route-map FROM-NODES permit 5\n.*\n.* LEAVING\n set local-preference 0$/) &&
      all(text, /VIA-\w+ permit (\S+)$/).every(([value]) =>
        text.includes(`LEAVING permit ${value} 65535:0`),
      ),
  }
}

function readBird(text: string): RouterFacts {
  const [address = '', asn = ''] = groups(text, /^ {2}local (\S+) as (\d+);$/)
  const neighbors = all(text, /^protocol bgp (\w+) from nodes \{ neighbor (\S+) as (\d+); \}$/)
  const [pool = '', length = ''] = groups(text, /if net !~ \[ (\S+)\{(\d+),\2\} \] then reject;/)
  if (one(text, /^router id (\S+);$/) !== address)
    throw new Error('the router ID is not the local address')
  return {
    address,
    asn,
    pool,
    length,
    nodeAsn: [...new Set(neighbors.map(([, , as]) => as))].join(),
    nodes: neighbors.map(([name, neighbor]) => `${neighbor} ${name}`),
    communities: all(
      text,
      /if \((\d+), (\d+)\) ~ bgp_community then bgp_local_pref = ([1-9]\d*);/,
    ).map(([high, low, preference]) => `${high}:${low} → ${preference}`),
    limit: one(text, /^ {4}import limit (\d+) action block;$/),
    paths: one(text, /^ {2}merge paths limit (\d+);$/),
    bfd: contains(text, /^ {2}bfd on;$/)
      ? [
          one(text, /^ {4}min rx interval (\d+) ms;$/),
          one(text, /^ {4}min tx interval (\d+) ms;$/),
          one(text, /^ {4}multiplier (\d+);$/),
        ]
      : [],
    keepalive: one(text, /^ {2}keepalive time (\d+);$/),
    hold: one(text, /^ {2}hold time (\d+);$/),
    password: one(text, /^ {2}password "(\S+)";$/),
    isPassive: contains(text, /^ {2}passive on;$/),
    avoidsLeaving: text.includes('if (65535, 0) ~ bgp_community then bgp_local_pref = 0;'),
    exportsNothing:
      contains(text, /^ {4}export none;$/) && contains(text, /^ {4}import filter from_nodes;$/),
  }
}

function readVyos(text: string): RouterFacts {
  const bgp = 'set protocols bgp'
  const group = `${bgp} peer-group NODES`
  const policy = 'set policy'
  const value = (start: string) => one(text, new RegExp(`^${start} (\\S+)$`))
  const has = (line: string) => contains(text, new RegExp(`^${line}$`))
  const node = `${bgp} neighbor (\\S+) peer-group NODES\n${bgp} neighbor \\1 description (\\S+)`
  const nodes = all(text, new RegExp(`^${node}$`))
  const profile = `set protocols bfd profile ${value(`${group} bfd profile`)} interval`
  const address = value(`${bgp} parameters router-id`)
  if (value('set interfaces ethernet eth1 address') !== `${address}/24`) {
    throw new Error('the router ID is not the address of the interface')
  }
  const rules = new RegExp(
    `^${policy} route-map FROM-NODES rule (\\d+) match community community-list (\\S+)$`,
  )
  return {
    address,
    asn: value(`${bgp} system-as`),
    nodeAsn: value(`${group} remote-as`),
    nodes: nodes.map((found) => found.join(' ')),
    pool: value(`${policy} prefix-list SERVICES rule 10 prefix`),
    length: value(`${policy} prefix-list SERVICES rule 10 ge`),
    // VyOS matches a regular expression against all communities of a route as text; `_` matches the
    // start or the end of one.
    communities: communitiesOf(
      all(text, new RegExp(`^${policy} community-list (\\S+) rule 10 regex '_(\\S+)_'$`)),
      all(text, rules).map(([rule, list = '']) => [
        list,
        value(`${policy} route-map FROM-NODES rule ${rule} set local-preference`),
      ]),
    ),
    limit: value(`${group} address-family ipv4-unicast maximum-prefix`),
    paths: value(`${bgp} address-family ipv4-unicast maximum-paths ebgp`),
    bfd: [
      value(`${profile} receive`),
      value(`${profile} transmit`),
      value(`${profile} multiplier`),
    ],
    keepalive: value(`${bgp} timers keepalive`),
    hold: value(`${bgp} timers holdtime`),
    password: value(`${group} password`),
    isPassive: has(`${group} passive`),
    // VyOS runs FRR.
    avoidsLeaving: true,
    exportsNothing:
      has(`${policy} route-map TO-NODES rule 10 action deny`) &&
      has(`${group} address-family ipv4-unicast route-map export TO-NODES`) &&
      has(`${group} address-family ipv4-unicast route-map import FROM-NODES`),
  }
}
