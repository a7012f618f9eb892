// Records what a client and the router see, about once a second. No code of Ferrule has a part in it.
import { letTimePass } from '../../../support/harness/duration.ts'
import { addressOfNode, NAMES } from '../objects.ts'
import { routesIn, SERVICES, type VerdictSite } from '../verdict-site.ts'

export interface WireSample {
  /** Milliseconds since 1970. */
  readonly at: number
  /** By name of the Service, and for each of its addresses: the nodes. */
  readonly services: Readonly<Record<string, readonly { bgp: string[]; layer2: string[] }[]>>
  /** The nodes whose sessions are up. */
  readonly sessions: readonly string[]
}

/** The client sends every 300 ms, and asks again after its cache is flushed. */
const LISTEN_MS = 900

interface BgpSummary {
  readonly peers?: Record<string, { readonly state: string }>
}

export class Oracle implements AsyncDisposable {
  readonly samples: WireSample[] = []
  readonly #site: VerdictSite
  readonly #addresses = new Map<string, readonly string[]>()
  readonly #running: Promise<void>
  #isStopped = false

  static async open(site: VerdictSite): Promise<Oracle> {
    const oracle = new Oracle(site)
    for (const [name, { address }] of Object.entries(SERVICES)) await oracle.follow(name, address!)
    return oracle
  }

  private constructor(site: VerdictSite) {
    this.#site = site
    this.#running = this.#run()
  }

  async follow(service: string, list: string): Promise<void> {
    const addresses = list.split(',')
    await this.#site.readWire(addresses)
    this.#addresses.set(service, addresses)
  }

  forget(service: string): void {
    this.#addresses.delete(service)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true
    await this.#running
  }

  async #run(): Promise<void> {
    while (!this.#isStopped) this.samples.push(await this.#look())
  }

  async #look(): Promise<WireSample> {
    const { client, router, cluster } = this.#site
    const [followed, mark] = [[...this.#addresses], client.capture.mark()]
    await client.netns.ip('neigh flush dev eth0')
    const at = Date.now()
    const [routes, { peers = {} }] = await Promise.all([
      routesIn(router),
      router.show<BgpSummary>('show bgp ipv4 unicast summary'),
      letTimePass('listening', LISTEN_MS),
    ])
    const answers = client.capture.since(mark).filter(({ kind }) => kind === 'answer')
    const nodesOf = (address: string) => ({
      bgp: routes.get(address) ?? [],
      layer2: NAMES.filter((node) =>
        answers.some((frame) => frame.address === address && cluster.nameOf(frame.from) === node),
      ),
    })
    return {
      at,
      services: Object.fromEntries(followed.map(([name, all]) => [name, all.map(nodesOf)])),
      sessions: NAMES.filter((node) => peers[addressOfNode(node)]?.state === 'Established'),
    }
  }
}
