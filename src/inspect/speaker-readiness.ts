// Reads which speakers are ready. The reports of a node that has died stay in the API server as they were.
import { isStatus } from '../kube/client/api-error.ts'
import type { Client } from '../kube/client/client.ts'
import { pathOf } from '../kube/client/resources.ts'
import { pagesOf } from '../kube/cluster/layer2-holders.ts'

export interface SpeakerReadiness {
  readonly node: string
  readonly isReady: boolean
}

interface PodRow {
  readonly spec?: { readonly nodeName?: string }
  readonly status?: {
    readonly conditions?: readonly { readonly type: string; readonly status: string }[]
  }
}

const SPEAKERS = 'component=speaker'

/** One for each Pod of a speaker. Undefined without the permission. */
export async function listSpeakers(place: {
  readonly client: Client
  readonly namespace: string
  readonly signal: AbortSignal
}): Promise<SpeakerReadiness[] | undefined> {
  const { client, namespace, signal } = place
  const path = pathOf({ apiVersion: 'v1', plural: 'pods' }, { namespace })
  const speakers: SpeakerReadiness[] = []
  try {
    for await (const items of pagesOf(client, path, { labelSelector: SPEAKERS, signal })) {
      speakers.push(...(items as readonly PodRow[]).flatMap(speakerIn))
    }
  } catch (error) {
    if (isStatus(error, 403)) return undefined
    throw error
  }
  return speakers
}

const speakerIn = ({ spec, status }: PodRow): SpeakerReadiness[] => {
  const isReady = status?.conditions?.some(
    (condition) => condition.type === 'Ready' && condition.status === 'True',
  )
  return spec?.nodeName === undefined ? [] : [{ node: spec.nodeName, isReady: isReady === true }]
}
