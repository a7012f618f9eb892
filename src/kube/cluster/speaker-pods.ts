// Reads the Pods of the speakers. The reports of a node that has died stay in the API server as they were, and only its Pod
// shows that they are old.
import { isStatus } from '../client/api-error.ts'
import type { Client } from '../client/client.ts'
import { type ObjectSelection, pathOf } from '../client/resources.ts'
import { pagesOf } from './layer2-holders.ts'

export interface SpeakerPod {
  readonly node: string
  readonly isReady: boolean
  /** The tag of its image, or the beginning of its digest. */
  readonly version?: string | undefined
  /** The flags that change which Services it announces. */
  readonly lbClass?: string | undefined
  readonly ignoreExcludeLb?: boolean
}

interface PodRow {
  readonly spec?: {
    readonly nodeName?: string
    readonly containers?: readonly { name: string; image?: string; args?: string[] }[]
  }
  readonly status?: {
    readonly conditions?: readonly { readonly type: string; readonly status: string }[]
  }
}

export const speakerPodsIn = (namespace: string) =>
  ({
    path: pathOf({ apiVersion: 'v1', plural: 'pods' }, { namespace }),
    labelSelector: 'component=speaker',
  }) satisfies ObjectSelection

/** Undefined without the permission. */
export async function listSpeakers(place: {
  readonly client: Client
  readonly namespace: string
  readonly signal: AbortSignal
}): Promise<SpeakerPod[] | undefined> {
  const { client, namespace, signal } = place
  const { path, labelSelector } = speakerPodsIn(namespace)
  const speakers: SpeakerPod[] = []
  try {
    for await (const items of pagesOf(client, path, { labelSelector, signal })) {
      speakers.push(...items.flatMap((pod) => speakerIn(pod) ?? []))
    }
  } catch (error) {
    if (isStatus(error, 403)) return undefined
    throw error
  }
  return speakers
}

/** Undefined for a Pod without a node. */
export function speakerIn(pod: object): SpeakerPod | undefined {
  const { spec: { nodeName: node, containers = [] } = {}, status }: PodRow = pod
  if (node === undefined) return undefined
  const { image = '', args = [] } = containers.find(({ name }) => name === 'speaker') ?? {}
  const words = args.join(' ')
  return {
    node,
    isReady: (status?.conditions ?? []).some(
      ({ type, status }) => type === 'Ready' && status === 'True',
    ),
    version: (/^[^@]*:([^:/@]+)(?:@|$)/.exec(image) ?? /@sha256:(\w{12})/.exec(image))?.[1],
    lbClass: /(?:^| )--?lb-class[= ](\S+)/.exec(words)?.[1],
    ignoreExcludeLb: /(?:^| )--?ignore-exclude-lb(?:=(?:1|t|true))?(?: |$)/i.test(words),
  }
}
