// Pure. The files and commands of FRR to gather: over its sockets on a node, by `kubectl exec` in a
// cluster.

/** File in the configuration folder → its description in the index. */
export const FRR_FILES: ReadonlyMap<string, string> = new Map([
  ['frr.conf', 'configuration that FRR reads at its start; the speaker writes it'],
  ['frr.log', 'log of FRR, if it writes to a file'],
  ['daemons', 'daemons that start, and their options'],
  ['vtysh.conf', 'settings of vtysh'],
])

export interface FrrCommand {
  readonly command: string
  readonly about: string
  /** Daemons whose own socket answers the command. */
  readonly daemons: readonly string[]
}

const frrCommand = (command: string, about: string, ...daemons: string[]): FrrCommand => ({
  command,
  about,
  daemons,
})

const SHOW_CONFIGURATION = 'show running-config'

export const FRR_COMMANDS: readonly FrrCommand[] = [
  frrCommand(
    SHOW_CONFIGURATION,
    'running configuration',
    'zebra',
    'mgmtd',
    'bgpd',
    'bfdd',
    'staticd',
  ),
  frrCommand('show version', 'version of FRR', 'bgpd'),
  frrCommand('show bgp ipv4', 'IPv4 routes', 'bgpd'),
  frrCommand('show bgp ipv6', 'IPv6 routes', 'bgpd'),
  frrCommand('show bgp neighbor', 'BGP sessions in detail', 'bgpd'),
  frrCommand('show bgp vrf all summary', 'BGP sessions, one line each', 'bgpd'),
  frrCommand('show bgp vrf all summary json', 'BGP sessions as JSON', 'bgpd'),
  frrCommand('show bfd peer', 'BFD sessions in detail', 'bfdd'),
  frrCommand('show bfd peers counters', 'BFD packet counters', 'bfdd'),
  frrCommand('show ip nht', 'IPv4 next hops', 'zebra'),
  frrCommand('show ipv6 nht', 'IPv6 next hops', 'zebra'),
]

export const fileOfCommand = (command: string): string => `${command.replace(/[^\w-]+/g, '_')}.txt`

/** Whether the gathered file has lines of FRR's configuration. */
export const isFrrConfiguration = (path: string): boolean =>
  ['frr.conf', fileOfCommand(SHOW_CONFIGURATION)].some((name) => path.endsWith(`/${name}`))
