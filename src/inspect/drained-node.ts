// The node that `ferrule drain` and `undrain` are about, in a cluster or in a folder: its label, and the report of its speaker.
// Both commands use the caller's own permissions.
import { setTimeout as delay } from 'node:timers/promises'
import { DRAIN_LABEL } from '../api/annotations.ts'
import { editNodeLabel } from '../folder/node-label.ts'
import { readReports } from '../folder/status-folder.ts'
import { isStatus } from '../kube/client/api-error.ts'
import { UsageError } from '../program/flags.ts'
import type { DrainReport } from '../report/node-conditions.ts'
import { drainIn, type StateReport } from '../report/reported-states.ts'
import { stateNameOf } from '../report/status-objects.ts'
import { accessTo, type ObjectsFlags } from './objects-flags.ts'

export interface DrainedNode extends Disposable {
  setLabel(isWanted: boolean): Promise<void>
  /** Undefined while the speaker has no ConfigurationState. */
  state(): Promise<StateReport | undefined>
  /** True if the node is known to have no speaker. */
  lacksSpeaker(): Promise<boolean>
}

export function nodeArgument(rest: readonly string[]): string {
  const [name, ...more] = rest
  if (!name || more.length > 0) throw new UsageError('say which node: one NAME')
  return name.replace(/^nodes?\//, '')
}

export const openDrainedNode = (
  flags: ObjectsFlags,
  node: string,
  signal: AbortSignal,
): Promise<DrainedNode> =>
  flags.objects === '' ? inCluster(flags, node, signal) : inFolder(flags, node)

async function inFolder({ objects }: ObjectsFlags, node: string): Promise<DrainedNode> {
  const name = stateNameOf({ node })
  return {
    async setLabel(isWanted) {
      if (await editNodeLabel(objects, { node, label: DRAIN_LABEL, isWanted })) return
      throw new UsageError(`no file in ${objects} has a Node "${node}"`)
    },
    state: async () =>
      readReports<StateReport>(objects, 'ConfigurationState', name).find(
        ({ metadata }) => metadata.name === name,
      ),
    lacksSpeaker: async () => false,
    [Symbol.dispose]: () => {},
  }
}

async function inCluster(
  flags: ObjectsFlags,
  node: string,
  signal: AbortSignal,
): Promise<DrainedNode> {
  const { openClient } = await import('../kube/client/client.ts')
  const { pathOf, RESOURCES } = await import('../kube/client/resources.ts')
  const { listSpeakers } = await import('../kube/cluster/speaker-pods.ts')
  const { namespace } = flags
  const client = openClient(await accessTo(flags))
  return {
    async setLabel(isWanted) {
      const path = pathOf(RESOURCES.Node, { name: node })
      const body = { metadata: { labels: { [DRAIN_LABEL]: isWanted ? '' : null } } }
      await client
        .request({ method: 'PATCH', path, patch: 'merge', body, signal })
        .catch((error) => {
          throw isStatus(error, 404) ? new UsageError(`the cluster has no Node "${node}"`) : error
        })
    },
    state() {
      const path = pathOf(RESOURCES.ConfigurationState, { namespace, name: stateNameOf({ node }) })
      return client.request<StateReport>({ path, signal }).catch((error) => {
        if (isStatus(error, 404)) return undefined
        throw error
      })
    },
    async lacksSpeaker() {
      // Without any speaker the namespace is probably wrong, and that must not look like success.
      const speakers = (await listSpeakers({ client, namespace, signal })) ?? []
      return speakers.length > 0 && speakers.every((speaker) => speaker.node !== node)
    },
    [Symbol.dispose]: () => client[Symbol.dispose](),
  }
}

const POLL_MS = 500

/**
 * Yields the speaker's report again and again, until the time is over. Undefined: it reports no drain. Skips a condition whose
 * fields have not arrived.
 */
export async function* drainReports(
  node: DrainedNode,
  { timeoutMs, signal }: { readonly timeoutMs: number; readonly signal: AbortSignal },
): AsyncGenerator<DrainReport | undefined> {
  const end = performance.now() + timeoutMs
  for (;;) {
    const { condition, drain } = drainIn((await node.state())?.status) ?? {}
    if (!condition) yield undefined
    else if (drain?.reason === condition.reason) yield { condition, drain }
    if (performance.now() >= end) return
    await delay(POLL_MS, undefined, { signal })
  }
}
