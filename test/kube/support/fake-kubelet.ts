// A fake kubelet for clusters where none runs: it reports a Pod with a node as ready at once, and deletes a
// terminating Pod at once. It sees every Pod, so it also records Pods that shared a node although they must not.
import { kubeconfigAccess } from '../../../src/kube/client/access.ts'
import { ApiError } from '../../../src/kube/client/api-error.ts'
import { type Client, openClient } from '../../../src/kube/client/client.ts'
import type { ApiServer } from './api-server.ts'

export interface FakeKubelet extends AsyncDisposable {
  /** Pods with one of the `exclusive` labels that were on one node at the same time, as `node: pod and pod`. */
  readonly conflicts: ReadonlySet<string>
}

interface Pod {
  readonly metadata: {
    readonly name: string
    readonly uid: string
    readonly labels?: Readonly<Record<string, string>>
    readonly deletionTimestamp?: string
  }
  readonly spec: { readonly nodeName?: string }
  readonly status?: { readonly phase?: string }
}

interface PodEvent {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'ERROR'
  readonly object: Pod
}

interface PodList {
  readonly items: readonly Pod[]
  readonly metadata: { readonly resourceVersion: string }
}

export interface FakeKubeletOptions {
  readonly namespace: string
  /** Labels such as `app=metallb`. A node must never have two Pods with the same one. */
  readonly exclusive: readonly string[]
}

export async function startFakeKubelet(
  server: ApiServer,
  { namespace, exclusive }: FakeKubeletOptions,
): Promise<FakeKubelet> {
  const client = openClient(await kubeconfigAccess((await server.access()).kubeconfig))
  const stop = new AbortController()
  const pods = new Map<string, Pod>()
  const conflicts = new Set<string>()
  const path = `/api/v1/namespaces/${namespace}/pods`

  /** Lists the Pods, then watches them until the server ends the watch. A server that has just started does so soon. */
  async function follow(): Promise<void> {
    const { items, metadata } = await client.request<PodList>({ path })
    pods.clear()
    for (const object of items) await see({ type: 'ADDED', object })
    const query = { watch: true, resourceVersion: metadata.resourceVersion }
    for await (const lines of client.lines({ path, query, signal: stop.signal })) {
      const events = lines.map((line) => JSON.parse(line) as PodEvent)
      if (events.some(({ type }) => type === 'ERROR')) return
      for (const event of events) await see(event)
    }
  }

  async function see({ type, object }: PodEvent): Promise<void> {
    const { uid } = object.metadata
    if (type === 'DELETED') pods.delete(uid)
    else pods.set(uid, object)
    for (const label of exclusive)
      addConflicts([...pods.values()].filter(hasLabel(label)), conflicts)
    if (type !== 'DELETED' && object.spec.nodeName) await serve(client, path, object)
  }

  async function work(): Promise<void> {
    try {
      while (!stop.signal.aborted) await follow()
    } catch (error) {
      if (!stop.signal.aborted) throw error
    }
  }

  const working = work()
  return {
    conflicts,
    [Symbol.asyncDispose]: async () => {
      stop.abort()
      await working
      client[Symbol.dispose]()
    },
  }
}

const hasLabel = (label: string) => {
  const [key = '', value] = label.split('=')
  return ({ metadata }: Pod) => metadata.labels?.[key] === value
}

function addConflicts(pods: readonly Pod[], conflicts: Set<string>): void {
  const byNode = Map.groupBy(pods, ({ spec }) => spec.nodeName)
  byNode.delete(undefined)
  for (const [node, here] of byNode) {
    if (here.length < 2) continue
    const names = here.map(({ metadata }) => metadata.name)
    conflicts.add(`${node}: ${names.toSorted().join(' and ')}`)
  }
}

/** Sends the next change that a real kubelet would send for this Pod, if there is one. */
async function serve(client: Client, path: string, { metadata, status }: Pod): Promise<void> {
  const own = `${path}/${metadata.name}`
  if (metadata.deletionTimestamp) {
    const preconditions = { uid: metadata.uid }
    const body = { kind: 'DeleteOptions', apiVersion: 'v1', gracePeriodSeconds: 0, preconditions }
    await unlessGone(client.request({ method: 'DELETE', path: own, body }))
  } else if (status?.phase !== 'Running') {
    const conditions = ['Initialized', 'ContainersReady', 'Ready'].map((type) => ({
      type,
      status: 'True',
      lastTransitionTime: new Date().toISOString(),
    }))
    const body = { status: { phase: 'Running', conditions } }
    await unlessGone(
      client.request({ method: 'PATCH', path: `${own}/status`, patch: 'merge', body }),
    )
  }
}

/** Ignores that another client has changed or deleted the Pod in the meantime. */
async function unlessGone(request: Promise<unknown>): Promise<void> {
  try {
    await request
  } catch (error) {
    if (!(error instanceof ApiError) || (error.status !== 404 && error.status !== 409)) throw error
  }
}
