// Gives the kernel the rules and the tunnel of the hand-over, and reads them back. Runs the programs nft, ip and bridge, which
// need the capability NET_ADMIN.
import { readFileSync } from 'node:fs'
import { connect } from 'node:net'
import { networkInterfaces } from 'node:os'
import { execa } from 'execa'
import { readDump } from '../l2/kernel/socket.ts'
import { decodeRoute } from '../l2/wire/rtnetlink.ts'
import type { Address, Family } from '../net/address.ts'
import type { HandoverRules } from './chains.ts'
import { whyUntracked } from './connections.ts'
import { parseStoredNodes, parseUnanswered, type StoredNode } from './listings.ts'
import { type LoopbackSocket, openLoopbackSocket } from './loopback-socket.ts'
import { findHandoverLink } from './own-link.ts'
import type { UnansweredPacket } from './packets.ts'
import type { OwnMachine } from './paths.ts'
import { programFailure } from './program-failure.ts'
import { handoverTable, PACKET_OUTCOMES, type RulesChange, renderRuleset } from './ruleset.ts'
import {
  encodeLooseFilter,
  type HandoverTunnel,
  renderDevice,
  renderEnds,
  TUNNEL_DEVICE,
  USUAL_MTU,
} from './tunnel.ts'

export interface HandoverKernel {
  /** `own` is the address of the gossip. */
  machine(own: Address): Promise<OwnMachine>
  /** The nodes in the rules of an earlier speaker. Empty after a boot. */
  stored(own: Address): Promise<StoredNode[]>
  apply(rules: HandoverRules, change: RulesChange): Promise<void>
  /** Undefined removes the device. */
  setTunnel(tunnel: HandoverTunnel | undefined): Promise<void>
  /** Packets by outcome, since the node got its first rules. */
  counters(families: readonly Family[]): Promise<Record<string, number>>
  /** The recent questions that have waited so long. */
  unanswered(families: readonly Family[], waitMs: number): Promise<UnansweredPacket[]>
  /** Whether the machine is up, with or without a program on this port. */
  isReachable(
    place: { readonly address: Address; readonly port: number },
    timeoutMs: number,
  ): Promise<boolean>
  openSocket(onTested: (id: number) => void): LoopbackSocket
}

const TIMEOUT_MS = 10_000

export const handoverKernel: HandoverKernel = {
  async machine(own) {
    const interfaces = networkInterfaces()
    const link = findHandoverLink(interfaces, own)
    if (typeof link === 'string') throw new Error(link)
    const shown = await showLink(link.name)
    const filterOf = (name: string) =>
      Number(readFileSync(`/proc/sys/net/ipv4/conf/${name}/rp_filter`, 'utf8'))
    return {
      link,
      // The MTU of the loopback interface says nothing about the network.
      mtu: shown?.link_type === 'loopback' ? USUAL_MTU : (shown?.mtu ?? USUAL_MTU),
      isStrict: Math.max(filterOf('all'), filterOf(link.name)) === 1,
      families: ([4, 6] as const).filter((some) =>
        interfaces.lo?.some(({ family }) => family === `IPv${some}`),
      ),
      whyUntracked: await whyUntracked(),
    }
  },
  async stored({ family }) {
    const listing = run('nft', ['list', 'set', ...handoverTable(family).split(' '), 'stored'])
    return parseStoredNodes(await unlessMissing(listing))
  },
  async apply(rules, change) {
    await nft(renderRuleset(rules, change))
  },
  setTunnel,
  async counters(families) {
    const text = await nft(
      families.map((family) => `list counters table ${handoverTable(family)}\n`).join(''),
    )
    const counts: Record<string, number> = Object.fromEntries(
      PACKET_OUTCOMES.map((name) => [name, 0]),
    )
    for (const [, name = '', packets] of text.matchAll(/counter (\w+) \{\s+packets (\d+)/g)) {
      counts[name] = (counts[name] ?? 0) + Number(packets)
    }
    return counts
  },
  async unanswered(families, waitMs) {
    const list = (family: Family) =>
      run('nft', ['list', 'set', ...handoverTable(family).split(' '), 'unanswered'])
    return parseUnanswered((await Promise.all(families.map(list))).join('\n'), waitMs)
  },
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
  const text = await unlessMissing(run('ip', ['-json', '-details', 'link', 'show', 'dev', name]))
  return text === '' ? undefined : JSON.parse(text)[0]
}

/** Keeps the device of an earlier speaker, because packets pass through it. */
async function setTunnel(tunnel: HandoverTunnel | undefined): Promise<void> {
  const found = await showLink(TUNNEL_DEVICE)
  if (found && found.linkinfo?.info_kind !== 'vxlan') {
    if (!tunnel) return
    throw new Error(`another program has an interface with the name ${TUNNEL_DEVICE}`)
  }
  const isKept =
    found?.address === tunnel?.keys.tunnelMac &&
    found?.linkinfo?.info_data?.port === tunnel?.ownPort
  if (found && !isKept) await run('ip', ['link', 'delete', TUNNEL_DEVICE])
  if (!tunnel) return
  if (!isKept) await run('ip', ['-batch', '-'], renderDevice(tunnel))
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
    await run('ip', ['-json', 'neighbor', 'show', 'dev', TUNNEL_DEVICE, 'nud', 'permanent']),
  )
  const lines = renderEnds(
    tunnel,
    entries.map(({ dst, lladdr = '' }) => ({ hop: dst, mac: lladdr })),
  )
  await run('bridge', ['-batch', '-'], lines.bridge)
  await run('ip', ['-batch', '-'], lines.ip)
}

const nft = (input: string): Promise<string> => run('nft', ['--file', '-'], input)

async function run(program: string, args: readonly string[], input = ''): Promise<string> {
  try {
    return (await execa(program, args, { input, timeout: TIMEOUT_MS })).stdout
  } catch (error) {
    throw programFailure(program, error)
  }
}

const unlessMissing = (output: Promise<string>): Promise<string> =>
  output.catch((error: Error) => {
    if (/No such file or directory|does not exist/.test(error.message)) return ''
    throw error
  })
