// Pure. Lines that only old versions of FRR need in frr.conf, and lines that they must not get. Separate from the template:
// a newer FRR would log everything twice.

/** FRR's version, from the running configuration of any daemon. */
export const versionIn = (config: string): string | undefined =>
  /^frr version (\S+)$/m.exec(config)?.[1]

/** Both are such as `8.4.4`. False while no daemon has said its version. */
export function isOlderThan(version: string | undefined, other: string): boolean {
  if (version === undefined) return false
  // Not with `localeCompare`: it loads megabytes of Unicode tables.
  const own = version.split('.').map((part) => Number.parseInt(part, 10))
  const differences = other.split('.').map((part, at) => (own[at] ?? 0) - Number(part))
  return (differences.find((difference) => difference !== 0) ?? 0) < 0
}

/** Whether `confForVersion` may change anything. */
export const hasOwnLines = (version: string | undefined): boolean => isOlderThan(version, '10.7')

export function confForVersion(conf: string, version: string | undefined): string {
  let text = conf
  // These give their daemons /dev/null as stdout, so a host without this line has no log of FRR.
  if (isOlderThan(version, '9')) text = text.replace(/^log stdout (\w+)$/m, '$&\nlog syslog $1')
  // These have the setting off in each VRF, and the line at the top counts for the default VRF only.
  if (isOlderThan(version, '9.1')) {
    text = text.replace(/^ipv6 nht resolve-via-default$/m, (line) => line + vrfLines(vrfsIn(conf)))
  }
  // Without next hop objects, these reach the IPv6 next hop of an IPv4 route only if it sends router advertisements.
  // An unnumbered neighbor does, and needs no such line.
  if (hasOwnLines(version) && conf.includes(' extended-nexthop\n')) {
    text = text.replace(/^no (zebra nexthop kernel enable)$/m, '$1')
  }
  return text
}

/** bgpd before 10.7 accepts these lines of a route-map, and ends as soon as it shows its configuration. */
const FATAL: ReadonlySet<string> = new Set(['match metric 0', 'match community-limit 0'])

export const isFatalLine = (line: string, version: string | undefined): boolean =>
  FATAL.has(line) && isOlderThan(version, '10.7')

/** The VRFs that have a router. */
export function vrfsIn(conf: string): ReadonlySet<string> {
  // Most nodes have no VRF, and thousands of lines with routes.
  if (!conf.includes(' vrf ')) return new Set()
  return new Set([...conf.matchAll(/^router bgp \d+ vrf (\S+)$/gm)].map(([, name]) => name!))
}

/** Undoes what `confForVersion` adds for these VRFs. */
export const vrfUndoLines = (vrfs: ReadonlySet<string>, version: string | undefined): string =>
  isOlderThan(version, '9.1') ? `${vrfLines(vrfs, 'no ')}\n` : ''

function vrfLines(vrfs: ReadonlySet<string>, no = ''): string {
  const settings = ` ${no}ip nht resolve-via-default\n ${no}ipv6 nht resolve-via-default`
  return [...vrfs].map((name) => `\nvrf ${name}\n${settings}\nexit-vrf`).join('')
}
