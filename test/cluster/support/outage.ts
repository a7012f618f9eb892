// An outage during which the cluster changes: the roles cannot reach the API server while other clients change objects.
// A test uses this, and a measurement with a longer outage.
import assert from 'node:assert/strict'
import { cp, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { parseAllDocuments } from 'yaml'
import { isStatus } from '../../../src/kube/client/api-error.ts'
import type { ApiRequest } from '../../../src/kube/client/client.ts'
import { pathOf, RESOURCES } from '../../../src/kube/client/resources.ts'
import { forEachAtOnce } from '../../../src/tasks/at-once.ts'
import { until } from '../../../tools/lab/until.ts'
import type { ApiServer } from '../../kube/support/api-server.ts'
import { eventually } from '../../support/harness/eventually.ts'
import { serviceName } from '../../support/objects/many-services.ts'
import type { BgpNode, Cluster } from './cluster.ts'
import { CONTROL_PLANE, type ControlPlane, type Shown } from './control-plane.ts'
import {
  endpointsText,
  namespaceText,
  poolText,
  type ServiceOptions,
  serviceText,
} from './objects.ts'

/** New Services get addresses from another pool, so that none reuses the address of a deleted Service. */
const OTHER_POOL = 'other'
const annotations = { 'metallb.io/address-pool': OTHER_POOL }
/** Two namespaces, because one request can delete everything in a namespace. */
const GOING = 'going'
const COMING = 'coming'
const KINDS = ['EndpointSlice', 'Service'] as const
const AT_ONCE = 16
const PATIENCE = { timeoutMs: 120_000, everyMs: 50 }

/**
 * Removes the address by which the roles reach the API server, as long as `meanwhile` runs. Their packets are lost
 * without an error, as behind a broken router. This process still reaches the server through its forwarded port.
 */
export async function whileUnreachable<T>(
  { control }: ControlPlane,
  meanwhile: () => Promise<T>,
): Promise<T> {
  const address = `address %s ${CONTROL_PLANE}/24 dev eth0`
  await control.ip(address.replace('%s', 'del'))
  try {
    return await meanwhile()
  } finally {
    await control.ip(address.replace('%s', 'add'))
  }
}

/** Makes a backup of etcd, and restores it after `meanwhile`. */
export async function restoredAfter(
  server: ApiServer,
  meanwhile: () => Promise<unknown>,
): Promise<void> {
  const [data, backup] = [join(server.dir, 'etcd'), join(server.dir, 'backup')]
  await server.stop()
  await cp(data, backup, { recursive: true })
  await server.start()
  await meanwhile()
  await server.stop()
  await rm(data, { recursive: true })
  await rename(backup, data)
  await server.start()
}

export class ManyChanges {
  readonly #cluster: Cluster
  /** Names of the deleted Services, and also of the new ones. */
  readonly #names: readonly string[]
  #deleted: ReadonlySet<string> = new Set()
  #mark = 0

  /** Half of the changes delete a Service, the other half create one. */
  constructor(cluster: Cluster, changes: number) {
    this.#cluster = cluster
    this.#names = Array.from({ length: changes / 2 }, (_, at) => serviceName('turn', at))
  }

  /** Creates the Services that `make` deletes, and waits until the router has their routes. */
  async prepare(): Promise<void> {
    const cluster = this.#cluster
    await cluster.apply(namespaceText(GOING) + namespaceText(COMING))
    await cluster.apply(poolText(OTHER_POOL, '198.19.0.0/16', { autoAssign: false }))
    await this.#create(GOING)
    await this.untilAnnounced()
    this.#deleted = await this.#prefixes(GOING)
    this.#mark = cluster.nodes[0]!.hearing.mark()
  }

  async make(): Promise<void> {
    await this.#remove(GOING)
    await this.#create(COMING, { annotations })
  }

  /** Waits until every node announces exactly the existing Services. Returns the time of each node's last update. */
  async untilAnnounced(): Promise<readonly number[]> {
    const all = await this.#prefixes()
    const { nodes } = this.#cluster
    for (const node of nodes) {
      const what = `${node.name} announces the existing Services`
      await until(what, () => announcesExactly(node, all), PATIENCE)
    }
    return nodes.map(({ hearing }) => hearing.lastUpdateAt)
  }

  /**
   * Checks all updates to the router: they withdraw the deleted Services, announce the new ones, and contain no
   * other.
   */
  async check(): Promise<void> {
    const created = [...(await this.#prefixes(COMING))].map((prefix) => `+${prefix}`)
    const deleted = [...this.#deleted].map((prefix) => `-${prefix}`)
    const expected = [...created, ...deleted].sort()
    for (const node of this.#cluster.nodes) {
      // FRR may repeat an update. The test only excludes updates for other prefixes.
      const updates = new Set(node.hearing.told(this.#mark))
      assert.deepEqual([...updates].sort(), expected, `updates of ${node.name}`)
    }
  }

  async cleanUp(): Promise<void> {
    await this.#remove(COMING)
    await this.untilAnnounced()
  }

  /** Waits until each Service of a namespace, or of the cluster, has its address, and returns the prefixes. */
  async #prefixes(namespace?: string): Promise<Set<string>> {
    const path = pathOf(RESOURCES.Service, { namespace })
    const addresses = async () => {
      const { items } = await this.#cluster.client.request<{ items: ShownService[] }>({ path })
      const services = items.filter(({ spec }) => spec.type === 'LoadBalancer')
      const found = services.flatMap(({ status }) => status?.loadBalancer?.ingress?.[0]?.ip ?? [])
      return found.length === services.length && found
    }
    const found = await until('every Service has an address', addresses, PATIENCE)
    return new Set(found.map((address) => `${address}/32`))
  }

  async #create(namespace: string, options: ServiceOptions = {}): Promise<void> {
    await forEachAtOnce(this.#names, AT_ONCE, async (name) => {
      const texts = [endpointsText(name, 'n1'), serviceText(name, options)]
      for (const [at, kind] of KINDS.entries()) {
        const object = parseAllDocuments(texts[at]!)[0]!.toJS() as Shown
        const body = { ...object, metadata: { ...object.metadata, namespace } }
        const path = pathOf(RESOURCES[kind], { namespace })
        await this.#request({ method: 'POST', path, body })
      }
    })
  }

  async #remove(namespace: string): Promise<void> {
    for (const kind of KINDS) {
      const path = pathOf(RESOURCES[kind], { namespace })
      await this.#request({ method: 'DELETE', path, ...PATIENCE })
    }
  }

  /** Repeats the request until it succeeds, because a restarted API server rejects some requests for a moment. */
  async #request(request: ApiRequest): Promise<void> {
    await eventually(async () => {
      await this.#cluster.client.request(request).catch((error: unknown) => {
        // The object exists already, because an earlier attempt succeeded without a response.
        if (request.method !== 'POST' || !isStatus(error, 409)) throw error
      })
    }, PATIENCE.timeoutMs)
  }
}

interface ShownService extends Shown {
  readonly spec: { readonly type: string }
}

function announcesExactly({ hearing }: BgpNode, prefixes: ReadonlySet<string>): boolean {
  const { table } = hearing
  return table.size === prefixes.size && [...prefixes].every((prefix) => table.has(prefix))
}
