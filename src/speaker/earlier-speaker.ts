// Finds out whether another speaker served on this node before this one. A new speaker that cannot know what that one had
// accepted must not let an update go on.
import type { Client } from '../kube/client/client.ts'
import { pathOf } from '../kube/client/resources.ts'

/** The DaemonSet's controller counts the changes of the Pod's template in this label. */
const TEMPLATE = 'pod-template-generation'
/** A Pod that is so much younger than its Node is not the first one there. */
const FIRST_POD_MS = 10 * 60_000

export interface SpeakerPod {
  readonly client: Client
  readonly namespace: string
  /** Empty for a process outside of a Pod. */
  readonly podName: string
  readonly nodeName: string
}

/** False after a first installation, and on a Node that has just joined. Both times are from the API server. */
export async function hadEarlierSpeaker(own: SpeakerPod): Promise<boolean> {
  const { client, namespace, podName, nodeName } = own
  if (podName === '') return false
  const pod = await find(client, { plural: 'pods', namespace, name: podName })
  const node = await find(client, { plural: 'nodes', name: nodeName })
  if (!pod || !node || (pod.labels?.[TEMPLATE] ?? '1') === '1') return false
  return Date.parse(pod.creationTimestamp) - Date.parse(node.creationTimestamp) > FIRST_POD_MS
}

interface Created {
  readonly creationTimestamp: string
  readonly labels?: Readonly<Record<string, string>>
}

interface Place {
  readonly plural: string
  readonly namespace?: string
  readonly name: string
}

/** Lists, because the speaker may not get a Node by its name. */
async function find(
  client: Client,
  { plural, namespace, name }: Place,
): Promise<Created | undefined> {
  const path = pathOf({ apiVersion: 'v1', plural }, { namespace })
  const query = { fieldSelector: `metadata.name=${name}` }
  const { items } = await client.request<{ readonly items: { readonly metadata: Created }[] }>({
    path,
    query,
  })
  return items[0]?.metadata
}
