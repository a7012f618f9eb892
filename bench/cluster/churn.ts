// Creates and deletes Services, pools, peers and Nodes of a cluster. No name and no address comes twice, so that everything
// that a process remembers by them adds up.
import { parse } from 'yaml'
import { pathOf, RESOURCES, type ServedKind } from '../../src/kube/client/resources.ts'
import { layer2Text } from '../../test/cluster/support/layer2-objects.ts'
import { objectText, peerText, SHOP } from '../../test/cluster/support/objects.ts'
import type { BenchServices } from './services.ts'
import type { BenchCluster } from './site.ts'

const SERVICES_EACH = 3
/** A pool, a peer, a Node and the Services come and go. EndpointSlices do not count. */
const CHANGES_EACH = 2 * (3 + SERVICES_EACH)
/** The objects of a round live for so many rounds. */
const LIFETIME = 5

const selecting = (protocol: string) => ({
  ipAddressPoolSelectors: [{ matchLabels: { protocol } }],
})

export const CHURN_ADVERTISEMENTS =
  objectText('BGPAdvertisement', 'churn', selecting('bgp')) + layer2Text('churn', selecting('l2'))

interface Created {
  readonly kind: ServedKind
  readonly name: string
  readonly namespace?: string
}

export class Churn {
  readonly #cluster: BenchCluster
  readonly #services: BenchServices
  #rounds = 0

  constructor(cluster: BenchCluster, services: BenchServices) {
    this.#cluster = cluster
    this.#services = services
  }

  /** Continues until so many changes are made since the start. None of its objects is left afterwards. */
  async until(changes: number): Promise<void> {
    const living: Created[][] = []
    while (this.#rounds * CHANGES_EACH < changes) {
      living.push(await this.#create(this.#rounds++))
      if (living.length > LIFETIME) await this.#remove(living.shift()!)
    }
    await this.#remove(living.flat())
  }

  /** The pools take turns between BGP and layer 2. The peers never answer. */
  async #create(round: number): Promise<Created[]> {
    const name = `churn-${round}`
    const place = `${round >> 8}.${round & 255}`
    const pool = parse(objectText('IPAddressPool', name, { addresses: [`10.${place}.0/29`] }))
    pool.metadata.labels = { protocol: round % 2 === 0 ? 'bgp' : 'l2' }
    const peer = parse(peerText(name, { address: `100.64.${place}` }))
    const addresses = [{ type: 'InternalIP', address: `100.65.${place}` }]
    const node = { apiVersion: 'v1', kind: 'Node', metadata: { name }, status: { addresses } }
    const created: Created[] = []
    for (const body of [pool, peer, node]) {
      const path = pathOf(RESOURCES[body.kind as ServedKind], {
        namespace: body.metadata.namespace,
      })
      await this.#cluster.plane.client.request({ method: 'POST', path, body })
      created.push({ kind: body.kind, ...body.metadata })
    }
    const names = Array.from({ length: SERVICES_EACH }, (_, at) => `${name}-${at}`)
    for (const service of names) await this.#services.create(service, name)
    for (const service of names) {
      const { address } = await this.#services.given(service)
      if (round % 2 === 0)
        for (const hearing of this.#cluster.hearings) await hearing.hears(`${address}/32`)
      created.unshift(
        { kind: 'Service', name: service, namespace: SHOP },
        { kind: 'EndpointSlice', name: `${service}-1`, namespace: SHOP },
      )
    }
    return created
  }

  async #remove(objects: readonly Created[]): Promise<void> {
    for (const { kind, ...place } of objects) {
      await this.#cluster.plane.client.request({
        method: 'DELETE',
        path: pathOf(RESOURCES[kind], place),
      })
    }
  }
}
