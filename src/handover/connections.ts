// Counts the connections that conntrack has for the addresses of Services, and finds out whether it has them at all, and for how
// long. Needs the capability NET_ADMIN.
import { existsSync, readFileSync } from 'node:fs'
import { execa } from 'execa'
import { type Address, parseAddress } from '../net/address.ts'
import type { ConntrackTimeouts } from './paths.ts'
import { programFailure } from './programs.ts'
import { PING_TABLE } from './rules/ruleset.ts'

type AddressTest = (address: Address) => boolean

/** A million connections take some ten seconds. */
const CONNTRACK_TIMEOUT_MS = 60_000

const TCP = ['--proto', 'tcp', '--state', 'ESTABLISHED']
/** The kernel assures a flow that goes on after its first reply, and so no single query of DNS. */
const UDP = ['--proto', 'udp', '--status', 'ASSURED']

/**
 * The number of open TCP connections through this node, for each wanted address that has any. With `hasWantedUdp`, those
 * addresses also count their UDP flows.
 */
export async function countConnections(
  isWanted: AddressTest,
  hasWantedUdp?: AddressTest,
): Promise<Map<string, number>> {
  const counts = new Map<string, number>()
  for (const [selection, test] of [
    [TCP, isWanted],
    [UDP, hasWantedUdp],
  ] as const) {
    if (!test) continue
    for await (const address of destinations(selection)) {
      if (test(address)) counts.set(address.text, (counts.get(address.text) ?? 0) + 1)
    }
  }
  return counts
}

/** The first `dst` of a line is the address that the client used. */
async function* destinations(selection: readonly string[]): AsyncGenerator<Address> {
  const options = { buffer: { stdout: false }, timeout: CONNTRACK_TIMEOUT_MS }
  try {
    for (const family of ['ipv4', 'ipv6']) {
      const args = ['--dump', '--family', family, ...selection]
      for await (const line of execa('conntrack', args, options)) {
        const address = parseAddress(/ dst=(\S+)/.exec(line)?.[1] ?? '')
        if (address) yield address
      }
    }
  } catch (error) {
    throw programFailure('conntrack', error)
  }
}

export function readConntrackTimeouts(): ConntrackTimeouts {
  const read = (name: string) =>
    Number(readFileSync(`/proc/sys/net/netfilter/nf_conntrack_${name}`, 'utf8'))
  const ofTcp = (state: string) => read(`tcp_timeout_${state}`)
  return {
    closedSeconds: Math.max(...['last_ack', 'time_wait', 'close'].map(ofTcp)),
    openSeconds: ['established', 'close_wait', 'unacknowledged', 'max_retrans'].map(ofTcp),
    udpStreamSeconds: read('udp_timeout_stream'),
  }
}

export const RUNS_IPVS = 'kube-proxy runs in IPVS mode'

/**
 * Why the Services of this node do not go through conntrack's NAT. Undefined if they do. Calico and Cilium have NAT rules for
 * other purposes, so their interfaces decide first. The port 10256 is no sign of kube-proxy, because both can answer there.
 */
export async function whyUntracked(): Promise<string | undefined> {
  if (hasInterface('kube-ipvs0')) return RUNS_IPVS
  if (hasInterface('bpfin.cali')) return 'Calico serves Services with eBPF'
  // On demand, because it needs koffi.
  const { readChains } = await import('./nft-netlink.ts')
  const hasCilium = hasInterface('cilium_host')
  for (const { table, name, translatesArrivals } of readChains()) {
    if (table === 'kube-proxy' || name === 'KUBE-SERVICES') return undefined
    if (translatesArrivals && !hasCilium && table !== PING_TABLE) return undefined
  }
  if (hasCilium) return 'Cilium runs here, and nftables has no rules of kube-proxy'
  return hasLegacyNat() ? undefined : 'the node has no NAT rules of kube-proxy'
}

const hasInterface = (name: string): boolean => existsSync(`/proc/sys/net/ipv4/conf/${name}`)

/** Of iptables-legacy, the kernel shows only the names of the tables. */
const hasLegacyNat = (): boolean =>
  ['/proc/net/ip_tables_names', '/proc/net/ip6_tables_names'].some(
    (path) => existsSync(path) && /^nat$/m.test(readFileSync(path, 'utf8')),
  )
