// Reads the Pods of the speakers. The reports of a node that has died stay in the API server as they were, and only its Pod
// shows that they are old.
import { type RunningFlags, runningFlags } from '../../program/component-flags.ts'
import { flagsAmong } from '../../program/flags.ts'
import { isStatus } from '../client/api-error.ts'
import type { Client } from '../client/client.ts'
import { type ObjectSelection, pathOf } from '../client/resources.ts'
import { pagesOf } from './layer2-holders.ts'

export interface SpeakerPod {
  readonly node: string
  readonly isReady: boolean
  /** The tag of its image, or the beginning of its digest. */
  readonly version?: string | undefined
  /** The container of the speaker runs, as far as the kubelet has reported. */
  readonly isRunning?: boolean
  readonly flags?: RunningFlags
}

interface PodRow {
  readonly spec?: {
    readonly nodeName?: string
    readonly containers?: readonly {
      name: string
      image?: string
      command?: string[]
      args?: string[]
    }[]
  }
  readonly status?: {
    readonly conditions?: readonly { readonly type: string; readonly status: string }[]
    readonly containerStatuses?: readonly { name: string; state?: { running?: object } }[]
  }
}

export const speakerPodsIn = (namespace: string, component = 'speaker') =>
  ({
    path: pathOf({ apiVersion: 'v1', plural: 'pods' }, { namespace }),
    labelSelector: `component=${component}`,
  }) satisfies ObjectSelection

/** Undefined without the permission. With the component `controller`, it lists the Pods of the controllers in the same form. */
export async function listSpeakers(place: {
  readonly client: Client
  readonly namespace: string
  readonly component?: 'controller'
  readonly signal: AbortSignal
}): Promise<SpeakerPod[] | undefined> {
  const { client, namespace, component, signal } = place
  const { path, labelSelector } = speakerPodsIn(namespace, component)
  const speakers: SpeakerPod[] = []
  try {
    for await (const items of pagesOf(client, path, { labelSelector, signal })) {
      speakers.push(...items.flatMap((pod) => speakerIn(pod) ?? []))
    }
  } catch (error) {
    if (isStatus(error, 403, 404)) return undefined
    throw error
  }
  return speakers
}

/** Undefined for a Pod without a node. */
export function speakerIn(pod: object): SpeakerPod | undefined {
  const { spec: { nodeName: node, containers = [] } = {}, status }: PodRow = pod
  if (node === undefined) return undefined
  const {
    image = '',
    command = [],
    args = [],
  } = containers.find(({ name }) => name === 'speaker') ?? {}
  const own = status?.containerStatuses?.find(({ name }) => name === 'speaker')
  return {
    node,
    isReady: (status?.conditions ?? []).some(
      ({ type, status }) => type === 'Ready' && status === 'True',
    ),
    version: (/^[^@]*:([^:/@]+)(?:@|$)/.exec(image) ?? /@sha256:(\w{12})/.exec(image))?.[1],
    isRunning: own?.state?.running !== undefined,
    flags: flagsAmong(runningFlags, [...command, ...args]),
  }
}
