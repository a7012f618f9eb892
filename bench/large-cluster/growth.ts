// Fills a large cluster. Most objects go straight into etcd, as from a backup: for each new Service, an API server counts all
// cluster IPs, so it needs more than ten minutes for 15,000 of them.
import { randomUUID } from 'node:crypto'
import {
  pathOf,
  RESOURCES,
  type Resource,
  type VersionedObject,
} from '../../src/kube/client/resources.ts'
import { forEachAtOnce } from '../../src/tasks/at-once.ts'
import { serviceName } from '../../test/support/objects/many-services.ts'
import { create, endpointsAt, range, type Size } from './changes.ts'
import { isLocal, node, SHOP, service, slicesOf } from './objects.ts'
import type { Site } from './site.ts'

const AT_ONCE = 16
const NOTHING: Size = { nodes: 0, services: 0 }
const NETWORKING = 'networking.k8s.io/v1'
const SERVICE_CIDR = { apiVersion: NETWORKING, kind: 'ServiceCIDR', plural: 'servicecidrs' }
const IP_ADDRESS = { apiVersion: NETWORKING, kind: 'IPAddress', plural: 'ipaddresses' }
/** No Service has a cluster IP of this range before the cluster grows. */
const CLUSTER_IPS = {
  apiVersion: SERVICE_CIDR.apiVersion,
  kind: SERVICE_CIDR.kind,
  metadata: { name: SHOP },
  spec: { cidrs: ['10.97.0.0/16'] },
}
const clusterIpOf = (at: number): string => `10.97.${1 + (at >> 8)}.${at % 256}`

const SERVICES_MAX = 15_000

export const sizeOf = (nodes: number): Size => ({
  nodes,
  services: Math.min(nodes * 10, SERVICES_MAX),
})

/** Creates the objects by which a cluster of one size differs from a smaller one, and spreads the old Pods over all nodes. */
export async function grow(site: Site, to: Size, from = NOTHING): Promise<void> {
  const { client } = site
  if (from === NOTHING) {
    await client.request({ method: 'POST', path: pathOf(SERVICE_CIDR), body: CLUSTER_IPS })
  }
  await store(site, RESOURCES.Node, 'minions', range(from.nodes, to.nodes).map(node))
  const fresh = range(from.services, to.services)
  // Only the API server knows which node ports are free.
  await forEachAtOnce(fresh.filter(isLocal), AT_ONCE, (at) => create(client, numberedService(at)))
  const others = fresh.filter((at) => !isLocal(at))
  await store(site, IP_ADDRESS, 'ipaddresses', others.map(ipAddress))
  await store(site, RESOURCES.Service, `services/specs/${SHOP}`, others.map(numberedService))
  const slices = range(0, to.services).flatMap((at) =>
    slicesOf(serviceName('web', at), endpointsAt(at, to.nodes)),
  )
  await store(site, RESOURCES.EndpointSlice, `endpointslices/${SHOP}`, slices)
}

type Stored = VersionedObject & { readonly spec?: object }

/** `folder` is where the API server keeps such objects. A dry run of the last one shows what the server would add to each. */
async function store(
  { client, server }: Site,
  resource: Pick<Resource, 'apiVersion' | 'plural'>,
  folder: string,
  objects: readonly Stored[],
): Promise<void> {
  const last = objects.at(-1)!
  // A dry run accepts the cluster IPs of only one range.
  const body = {
    ...last,
    spec: last.spec && { ...last.spec, clusterIP: undefined, clusterIPs: undefined },
  }
  const { namespace } = body.metadata
  const path = pathOf(resource, namespace ? { namespace } : {})
  const model = await client.request<Stored>({
    method: 'POST',
    path,
    query: { dryRun: 'All' },
    body,
  })
  await forEachAtOnce(objects, AT_ONCE, (object) => {
    const metadata = { ...model.metadata, ...object.metadata, uid: randomUUID() }
    const spec = model.spec && { ...model.spec, ...object.spec }
    const text = JSON.stringify({ ...model, ...object, metadata, spec })
    return server.store(`/registry/${folder}/${metadata.name}`, text)
  })
}

function numberedService(at: number): Stored {
  const plain: Stored = service(serviceName('web', at), isLocal(at) ? 'Local' : 'Cluster')
  const clusterIP = clusterIpOf(at)
  return { ...plain, spec: { ...plain.spec, clusterIP, clusterIPs: [clusterIP] } }
}

/** The API server's note that a Service has this cluster IP. */
const ipAddress = (at: number): Stored =>
  ({
    apiVersion: IP_ADDRESS.apiVersion,
    kind: IP_ADDRESS.kind,
    metadata: {
      name: clusterIpOf(at),
      labels: {
        'ipaddress.kubernetes.io/ip-family': 'IPv4',
        'ipaddress.kubernetes.io/managed-by': 'ipallocator.k8s.io',
      },
    },
    spec: { parentRef: { resource: 'services', namespace: SHOP, name: serviceName('web', at) } },
  }) as Stored
