// Measures how long new Services get no address after the leading controller fails, and how often the controllers write
// their Lease while nothing happens. Fails when two Services have one address. A stopped leader continues as soon as the
// other one has given an address, while more Services are created.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { kubeconfigAccess } from '../src/kube/client/access.ts'
import { type Client, openClient } from '../src/kube/client/client.ts'
import { pathOf, RESOURCES } from '../src/kube/client/resources.ts'
import { startApiServer } from '../test/kube/support/api-server.ts'
import { Controllers } from '../test/kube/support/controllers.ts'
import { skipWithoutKube } from '../test/kube/support/programs.ts'
import { eventually } from '../test/support/harness/eventually.ts'
import { temporaryFolder } from '../test/support/harness/folder.ts'
import { ROOT } from '../test/support/repository/source.ts'
import type { Bench, Row } from './measure.ts'

const SIGNALS = {
  SIGKILL: 'the leader is killed',
  SIGTERM: 'the leader gets SIGTERM',
  SIGSTOP: 'the leader hangs',
} as const
type Signal = keyof typeof SIGNALS
const IDLE_MS = 60_000
/** Services that are created while a stopped leader continues. */
const MORE = 5
const POOL = `
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: pool, namespace: metallb-system }
spec: { addresses: [198.18.0.0/16] }
`
const LEASE = { apiVersion: 'coordination.k8s.io/v1', plural: 'leases' }

interface Lease {
  readonly metadata: {
    readonly resourceVersion: string
    readonly annotations?: Readonly<Record<string, string>>
  }
}
interface Service {
  readonly metadata: { readonly name: string }
  readonly status: {
    readonly loadBalancer: { readonly ingress?: readonly { readonly ip: string }[] }
  }
}

export const bench: Bench = {
  about: 'from the failure of the leading controller to the address of a new Service',
  whyNot: async () => (await skipWithoutKube()) || undefined,
  run: async ({ quick, say, wants }) => {
    await using site = await Site.open()
    const rows: Row[] = []
    for (const [signal, what] of Object.entries(SIGNALS) as [Signal, string][]) {
      if (!wants(what) || (quick && signal === 'SIGSTOP')) continue
      say(what)
      const samples: number[] = []
      for (let round = 0; round < (quick ? 5 : 20); round++) {
        samples.push(await site.oneRound(signal))
      }
      rows.push({ what: `${what}: a new Service has its address`, unit: 'ms', samples })
      await site.assertNoneTwice()
    }
    if (quick) return rows
    say('idle')
    const samples = [await site.idleWrites()]
    return [...rows, { what: 'writes of the Lease in an idle minute', unit: 'writes', samples }]
  },
}

const SERVICES = pathOf(RESOURCES.Service, { namespace: 'default' })

/** An API server with two controllers. */
class Site implements AsyncDisposable {
  readonly #stack: AsyncDisposableStack
  readonly #client: Client
  readonly #controllers: Controllers
  #started = 0
  #created = 0

  static async open(): Promise<Site> {
    await using stack = new AsyncDisposableStack()
    const folder = stack.use(temporaryFolder())
    const server = stack.use(await startApiServer({ dir: folder.dir }))
    await server.installCrds()
    await server.kubectl('apply', '-f', join(ROOT, 'manifests/namespace.yaml'))
    await server.apply(POOL)
    const client = stack.use(openClient(await kubeconfigAccess(server.kubeconfig)))
    const controllers = stack.use(new Controllers(server))
    const site = new Site(client, controllers, stack.move())
    await Promise.all([site.#startOne(), site.#startOne()])
    return site
  }

  private constructor(client: Client, controllers: Controllers, stack: AsyncDisposableStack) {
    this.#client = client
    this.#controllers = controllers
    this.#stack = stack
  }

  /** Returns the time from the signal until a new Service has its address, in milliseconds. */
  async oneRound(signal: Signal): Promise<number> {
    const leader = await this.#untilWatched()
    const at = performance.now()
    if (signal === 'SIGSTOP') this.#controllers.signal(leader, signal)
    else void this.#controllers.end(leader, signal)
    await this.#untilServed(await this.#createService())
    const ms = performance.now() - at
    if (signal === 'SIGSTOP') {
      const more = Array.from({ length: MORE }, () => this.#createService())
      this.#controllers.signal(leader, 'SIGCONT')
      for (const name of await Promise.all(more)) await this.#untilServed(name)
    } else await this.#startOne()
    return ms
  }

  async assertNoneTwice(): Promise<void> {
    const { items } = await this.#client.request<{ items: readonly Service[] }>({ path: SERVICES })
    const given = items.flatMap(({ status }) => status.loadBalancer.ingress ?? [])
    assert.equal(
      new Set(given.map(({ ip }) => ip)).size,
      given.length,
      'an address was given twice',
    )
  }

  async idleWrites(): Promise<number> {
    await this.#untilWatched()
    const versions = new Set<string>()
    const from = performance.now()
    while (performance.now() - from < IDLE_MS) {
      versions.add((await this.#readLease()).metadata.resourceVersion)
      await delay(100)
    }
    return versions.size - 1
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync()
  }

  #startOne = () => this.#controllers.start(`controller-${++this.#started}`)

  #readLease = () =>
    this.#client.request<Lease>({
      path: pathOf(LEASE, { namespace: 'metallb-system', name: 'controller' }),
    })

  async #createService(): Promise<string> {
    const metadata = { name: `web-${++this.#created}`, namespace: 'default' }
    const spec = { type: 'LoadBalancer', ports: [{ port: 80 }] }
    const body = { apiVersion: 'v1', kind: 'Service', metadata, spec }
    await this.#client.request({ method: 'POST', path: SERVICES, body })
    return metadata.name
  }

  async #untilServed(name: string): Promise<void> {
    await eventually(async () => {
      const { status } = await this.#client.request<Service>({ path: `${SERVICES}/${name}` })
      assert.ok(status.loadBalancer.ingress?.[0])
    })
  }

  /** The stand-by is accepted some seconds after its start. Resolves with the name of the leader. */
  async #untilWatched(): Promise<string> {
    return await eventually(async () => {
      const { metadata } = await this.#readLease()
      assert.match(metadata.annotations?.['metallb.io/leader-watch'] ?? '', / /)
      // A leader that is ending may still hold the Lease. This fails then.
      return await this.#controllers.leader()
    })
  }
}
