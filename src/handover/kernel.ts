// Gives the kernel the rules and the tunnel of the hand-over, and reads them back. Runs the programs nft, ip and bridge, which
// need the capability NET_ADMIN.
import { readFileSync } from 'node:fs'
import { connect } from 'node:net'
import { networkInterfaces } from 'node:os'
import { readDump } from '../l2/kernel/socket.ts'
import { decodeRoute } from '../l2/wire/rtnetlink.ts'
import type { Address, Family } from '../net/address.ts'
import { RUNS_IPVS, readConntrackTimeouts, whyUntracked } from './connections.ts'
import { checkKernelOptions } from './kernel-options.ts'
import {
  type LoopbackListeners,
  type LoopbackSocket,
  openLoopbackSocket,
} from './loopback-socket.ts'
import { readDeclarations, readRuleCounters, readTableHandles } from './nft-netlink.ts'
import { findHandoverLink } from './own-link.ts'
import type { OwnMachine } from './paths.ts'
import { runProgram, unlessMissing } from './programs.ts'
import { handoverTable, type RulesChange, renderRuleset } from './rules/ruleset.ts'
import { parseStoredNodes, type StoredNode } from './rules/stored-nodes.ts'
import type { HandoverRules } from './rules/words.ts'
import {
  encodeLooseFilter,
  type HandoverTunnel,
  renderDevice,
  renderEnds,
  TUNNEL_DEVICE,
  USUAL_MTU,
} from './tunnel.ts'

export interface HandoverKernel {
  /** Throws if the kernel cannot run the rules. */
  check(): Promise<void>
  /** `own` is the address of the gossip. */
  machine(own: Address): Promise<OwnMachine>
  /** The nodes in the rules of an earlier speaker. Empty after a boot. */
  stored(own: Address): Promise<StoredNode[]>
  apply(rules: HandoverRules, change: RulesChange): Promise<void>
  /** Returns the index of the device. Undefined removes it. */
  setTunnel(tunnel: HandoverTunnel | undefined): Promise<number | undefined>
  /** Changes when a firewall restores a saved copy of the tables, which may be out of date. */
  tableHandles(): string
  /** On RHEL, `sysctl --system` makes the filter of every interface strict. */
  isTunnelIntact(): boolean
  /** Packets by outcome, since the node got its first rules. */
  counters(): Record<string, number>
  /** Whether the machine is up, with or without a program on this port. */
  isReachable(
    place: { readonly address: Address; readonly port: number },
    timeoutMs: number,
  ): Promise<boolean>
  openSocket(listeners: LoopbackListeners): LoopbackSocket
}

const RP_FILTER = { off: 0, strict: 1, loose: 2 } as const

function filterOf(name: string): number {
  try {
    return Number(readFileSync(`/proc/sys/net/ipv4/conf/${name}/rp_filter`, 'utf8'))
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return RP_FILTER.off
    throw error
  }
}

const ownFamilies = (): Family[] =>
  ([4, 6] as const).filter((some) =>
    networkInterfaces().lo?.some(({ family }) => family === `IPv${some}`),
  )

export const handoverKernel: HandoverKernel = {
  check: () => checkKernelOptions(ownFamilies()),
  async machine(own) {
    const link = findHandoverLink(networkInterfaces(), own)
    if (typeof link === 'string') throw new Error(link)
    const shown = await showLink(link.name)
    if (!shown) throw new Error(`the interface ${link.name} is gone`)
    const why = await whyUntracked()
    return {
      link,
      linkIndex: shown.ifindex,
      // The MTU of the loopback interface says nothing about the network.
      mtu: shown.link_type === 'loopback' ? USUAL_MTU : shown.mtu,
      timeouts: readConntrackTimeouts(),
      isStrict: Math.max(filterOf('all'), filterOf(link.name)) === RP_FILTER.strict,
      // IPVS comes after the rules, so it gets only the passed packets that they answer.
      isUntracked: why !== undefined && why !== RUNS_IPVS,
      families: ownFamilies(),
      whyUntracked: why,
    }
  },
  async stored({ family }) {
    const listing = runProgram('nft', [
      'list',
      'set',
      ...handoverTable(family).split(' '),
      'stored',
    ])
    return parseStoredNodes(await unlessMissing(listing))
  },
  async apply(rules, change) {
    await runProgram('nft', ['--file', '-'], renderRuleset(rules, change, readDeclarations))
  },
  setTunnel,
  tableHandles: readTableHandles,
  isTunnelIntact: () => filterOf(TUNNEL_DEVICE) === RP_FILTER.loose,
  counters: readRuleCounters,
  isReachable: ({ address, port }, timeout) =>
    new Promise((resolve) => {
      const socket = connect({ host: address.text, port, timeout }).unref()
      const end = (isUp: boolean) => {
        socket.destroy()
        resolve(isUp)
      }
      socket.on('connect', () => end(true)).on('timeout', () => end(false))
      socket.on('error', ({ code }: NodeJS.ErrnoException) => end(code === 'ECONNREFUSED'))
    }),
  openSocket: openLoopbackSocket,
}

interface ShownLink {
  readonly ifindex: number
  readonly mtu: number
  readonly address?: string
  readonly link_type: string
  readonly linkinfo?: {
    readonly info_kind: string
    readonly info_data?: { readonly port?: number }
  }
}

async function showLink(name: string): Promise<ShownLink | undefined> {
  const text = await unlessMissing(
    runProgram('ip', ['-json', '-details', 'link', 'show', 'dev', name]),
  )
  return text === '' ? undefined : JSON.parse(text)[0]
}

/** Keeps the device of an earlier speaker, because packets pass through it. */
async function setTunnel(tunnel: HandoverTunnel | undefined): Promise<number | undefined> {
  const found = await showLink(TUNNEL_DEVICE)
  if (found && found.linkinfo?.info_kind !== 'vxlan') {
    if (!tunnel) return undefined
    throw new Error(`another program has an interface with the name ${TUNNEL_DEVICE}`)
  }
  const isKept =
    found?.address === tunnel?.keys.tunnelMac &&
    found?.linkinfo?.info_data?.port === tunnel?.ownPort
  if (found && !isKept) await runProgram('ip', ['link', 'delete', TUNNEL_DEVICE])
  if (!tunnel) return undefined
  if (!isKept) await runProgram('ip', ['-batch', '-'], renderDevice(tunnel))
  const { ifindex } = (isKept ? found : await showLink(TUNNEL_DEVICE)) ?? { ifindex: 0 }
  for (const answer of readDump(encodeLooseFilter(ifindex))) {
    const [failure] = decodeRoute(answer)
    if (failure?.kind === 'error' && failure.errno !== 0) {
      throw new Error(
        `cannot set rp_filter of the interface ${TUNNEL_DEVICE}: errno ${failure.errno}`,
      )
    }
  }
  const entries: { dst: string; lladdr?: string }[] = JSON.parse(
    await runProgram('ip', ['-json', 'neighbor', 'show', 'dev', TUNNEL_DEVICE, 'nud', 'permanent']),
  )
  const lines = renderEnds(
    tunnel,
    entries.map(({ dst, lladdr = '' }) => ({ hop: dst, mac: lladdr })),
  )
  await runProgram('bridge', ['-batch', '-'], lines.bridge)
  await runProgram('ip', ['-batch', '-'], lines.ip)
  return ifindex
}
