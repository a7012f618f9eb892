// The FRR router in front of the nodes. Reads the routes of its kernel, and from its log when sessions went up and down.
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { address } from '../../../src/net/address.ts'
import { startFrr } from '../../../tools/lab/frr.ts'
import { macOf, type Netns } from '../../../tools/lab/netns.ts'
import { frrConfig } from '../../../tools/lab/router-config.ts'
import type { BfdTimers } from '../../../tools/lab/topology.ts'
import { until } from '../../../tools/lab/until.ts'
import {
  addressesOf,
  bothOf,
  NODES,
  type NodeName,
  networkWith,
  type Racks,
  ROUTER_SPEC,
} from './network.ts'
import { type SessionChange, sessionChanges } from './router-log.ts'

const LOG = 'sessions.log'

interface KernelRoute {
  readonly gateway?: string
  readonly nexthops?: readonly { readonly gateway: string }[]
}

/** FRR forwards IPv6 to this address, which the kernel derives from the hardware address (RFC 4291 appendix A). */
function linkLocalOf(name: NodeName): string {
  const [a = '', b, c, d, e, f] = macOf(name, 'eth0').split(':')
  const first = (Number.parseInt(a, 16) ^ 2).toString(16)
  return address(`fe80::${first}${b}:${c}ff:fe${d}:${e}${f}`).text
}

export class FabricRouter implements AsyncDisposable {
  readonly netns: Netns
  readonly #frr: Awaited<ReturnType<typeof startFrr>>
  readonly #racks: Racks

  constructor(netns: Netns, frr: Awaited<ReturnType<typeof startFrr>>, racks: Racks) {
    this.netns = netns
    this.#frr = frr
    this.#racks = racks
  }

  /** Waits until the kernel forwards packets to this prefix over exactly these nodes. */
  async routes(prefix: string, by: readonly NodeName[]): Promise<void> {
    const wanted = by.join()
    let found = ''
    const fits = async () => {
      found = (await this.nodesTo(prefix)).join()
      return found === wanted
    }
    const what = `the router has ${prefix} over ${wanted || 'no node'}`
    await until(what, fits, { timeoutMs: 120_000 }).catch((cause: unknown) => {
      throw new Error(`the router has ${prefix} over ${found || 'no node'}`, { cause })
    })
  }

  async nodesTo(prefix: string): Promise<NodeName[]> {
    const family = prefix.includes(':') ? '-6' : '-4'
    const text = await this.netns.exec(['ip', family, '-json', 'route', 'show', prefix])
    const [route] = JSON.parse(text) as KernelRoute[]
    const hops = route?.nexthops ?? (route ? [route] : [])
    return NODES.filter((name) =>
      hops.some(({ gateway = '' }) =>
        [...bothOf(addressesOf(name, this.#racks)), linkLocalOf(name)].includes(gateway),
      ),
    )
  }

  async vtysh(...commands: string[]): Promise<string> {
    return await this.#frr.vtysh(...commands)
  }

  async sessionChanges(): Promise<SessionChange[]> {
    return sessionChanges(await readFile(join(this.#frr.runDir, LOG), 'utf8'))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#frr[Symbol.asyncDispose]()
  }
}

export async function startFabricRouter(
  netns: Netns,
  { dir, bfd, racks }: { dir: string; bfd: BfdTimers | undefined; racks: Racks },
): Promise<FabricRouter> {
  // A second log with milliseconds: FRR 8.4 ignores the precision for the log that its command line sets.
  const log = `log file /var/run/frr/${LOG} informational\nlog timestamp precision 3\n`
  const config = log + frrConfig(networkWith(bfd, racks), ROUTER_SPEC)
  return new FabricRouter(netns, await startFrr({ netns, dir, listen: true, config }), racks)
}
