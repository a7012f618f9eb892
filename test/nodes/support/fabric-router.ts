// The FRR router on the nodes' LAN. Reads the routes of its kernel, and from its log when sessions went up and down.
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { address } from '../../../src/net/address.ts'
import { startFrr } from '../../../tools/lab/frr.ts'
import { macOf, type Netns } from '../../../tools/lab/netns.ts'
import { frrConfig } from '../../../tools/lab/router-config.ts'
import type { BfdTimers } from '../../../tools/lab/topology.ts'
import { until } from '../../../tools/lab/until.ts'
import { addressesOf, bothOf, NODES, type NodeName, networkWith, ROUTER_SPEC } from './network.ts'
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

  constructor(netns: Netns, frr: Awaited<ReturnType<typeof startFrr>>) {
    this.netns = netns
    this.#frr = frr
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
        [...bothOf(addressesOf(name)), linkLocalOf(name)].includes(gateway),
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
  { dir, bfd }: { readonly dir: string; readonly bfd: BfdTimers | undefined },
): Promise<FabricRouter> {
  // A second log with milliseconds: FRR 8.4 ignores the precision for the log that its command line sets.
  const log = `log file /var/run/frr/${LOG} informational\nlog timestamp precision 3\n`
  const config = log + frrConfig(networkWith(bfd), ROUTER_SPEC)
  return new FabricRouter(netns, await startFrr({ netns, dir, listen: true, config }))
}
