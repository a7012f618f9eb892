// A `Cluster` connected to the API server in memory. Knows the path of each kind there.

import { CLUSTER_SCOPED } from '../../../src/api/kinds.ts'
import { type Client, openClient } from '../../../src/kube/client/client.ts'
import type { ServedKind } from '../../../src/kube/client/resources.ts'
import { pathOf, RESOURCES } from '../../../src/kube/client/resources.ts'
import {
  type Cluster,
  type ClusterOptions,
  openCluster,
} from '../../../src/kube/cluster/cluster.ts'
import { NAMESPACE } from '../objects/build.ts'
import { type FakeApiServer, type FakeObject, startFakeApiServer } from './fake-api-server.ts'
import { openAccess } from './open-access.ts'

export interface FakeCluster extends AsyncDisposable {
  readonly server: FakeApiServer
  readonly client: Client
  readonly cluster: Cluster
  readonly errors: string[]
  /**
   * Creates or replaces an object. Services and EndpointSlices are in `default`, all other
   * namespaced kinds in Ferrule's namespace.
   */
  put(kind: ServedKind, name: string, fields: object, meta?: object): FakeObject
  path(kind: ServedKind, name?: string): string
  /** The number of requests that changed something, by `METHOD kind`. */
  writes(): Record<string, number>
}

export async function fakeCluster(
  options: Partial<ClusterOptions> = {},
  prepare: (cluster: Omit<FakeCluster, 'cluster'>) => void = () => {},
): Promise<FakeCluster> {
  const server = await startFakeApiServer()
  const errors: string[] = []
  const path = (kind: ServedKind, name?: string) => {
    const namespace = namespaceOf(kind)
    return pathOf(RESOURCES[kind], { namespace, ...(name === undefined ? {} : { name }) })
  }
  const put = (kind: ServedKind, name: string, fields: object, meta: object = {}) => {
    const { apiVersion } = RESOURCES[kind]
    const namespace = namespaceOf(kind)
    const metadata = { name, ...(namespace ? { namespace } : {}), ...meta }
    return server.put(path(kind), { apiVersion, kind, metadata, ...fields })
  }
  const writes = () => {
    const changing = server.asked.filter(({ method }) => method !== 'GET')
    const named = Map.groupBy(changing, ({ method, path }) => `${method} ${whatOf(path)}`)
    return Object.fromEntries([...named].map(([what, list]) => [what, list.length]))
  }
  const client = openClient(openAccess(server.url))
  const fake = { server, client, errors, put, path, writes }
  const base = { ...fake, [Symbol.asyncDispose]: async () => {} }
  prepare(base)
  const cluster = openCluster({
    client,
    component: 'controller',
    namespace: NAMESPACE,
    onError: ({ message }) => errors.push(message),
    ...options,
  })
  return {
    ...fake,
    cluster,
    [Symbol.asyncDispose]: async () => {
      await cluster[Symbol.asyncDispose]()
      client[Symbol.dispose]()
      await server[Symbol.asyncDispose]()
    },
  }
}

function namespaceOf(kind: ServedKind): string | undefined {
  if (CLUSTER_SCOPED.has(kind)) return undefined
  return kind === 'Service' || kind === 'EndpointSlice' ? 'default' : NAMESPACE
}

/** The resource in a path: `…/services/web/status` → `services/status`. */
function whatOf(path: string): string {
  const { plural } = Object.values(RESOURCES).find(({ plural }) =>
    path.split('/').includes(plural),
  ) ?? { plural: path }
  return path.endsWith('/status') ? `${plural}/status` : plural
}
