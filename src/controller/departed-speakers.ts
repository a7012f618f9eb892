// Removes the ServiceBGPStatus objects of nodes whose speaker is gone for good. They belong to the speakers' DaemonSet: if
// they belonged to the Pod, each restart of a speaker would remove and create thousands of them. A speaker that runs has
// a ConfigurationState, which Kubernetes does delete with the Pod.
import { setTimeout as delay } from 'node:timers/promises'
import { GROUP } from '../api/kinds.ts'
import { pathOf, RESOURCES } from '../kube/client/resources.ts'
import { type ListedStatus, pagesOf } from '../kube/cluster/layer2-holders.ts'
import { removeObject, type Writing } from '../kube/write/write.ts'
import { forEachAtOnce } from '../tasks/at-once.ts'

export interface DepartedSpeakersOptions extends Writing {
  readonly namespace: string
  readonly signal: AbortSignal
  readonly onError: (error: Error) => void
  /** A speaker that is missing twice in a row, so long apart, is gone for good. */
  readonly everyMs?: number
}

const EVERY_MS = 5 * 60_000
/** All statuses are read again after so many looks: a node may have come and gone between two of them. */
const LOOKS_PER_READ = 12
const AT_ONCE = 8
const TIMEOUT_MS = 30_000

export async function removeDepartedSpeakers(options: DepartedSpeakersOptions): Promise<void> {
  const { fence, signal, onError, everyMs = EVERY_MS } = options
  /** Nodes that may have statuses. Undefined until this process leads and has read them once. */
  let known: ReadonlySet<string> | undefined
  let missing: ReadonlySet<string> = new Set()
  for (let looks = 0; !signal.aborted; looks++) {
    await delay(everyMs, undefined, { signal }).catch(() => {})
    if (signal.aborted) return
    const isLeading = fence.leftMs() > 0
    if (!isLeading || looks % LOOKS_PER_READ === 0) known = undefined
    if (!isLeading) continue
    try {
      const living = await nodesOf(options, 'ConfigurationState', `${GROUP}/node-name`)
      known ??= await nodesOf(options, 'ServiceBGPStatus', `${GROUP}/node`, isOwnedBySpeakers)
      const gone = known.difference(living)
      const departed = gone.intersection(missing)
      for (const node of departed) await removeStatuses(options, node)
      missing = gone.difference(departed)
      known = living.union(missing)
    } catch (error) {
      if (!signal.aborted) onError(error as Error)
    }
  }
}

/** Kubernetes removes all others with their Pod: those of MetalLB, and of earlier versions. */
const isOwnedBySpeakers = ({ metadata }: ListedStatus): boolean =>
  (metadata.ownerReferences ?? []).some(({ kind }) => kind === 'DaemonSet')

type Place = Pick<DepartedSpeakersOptions, 'client' | 'namespace' | 'signal'>

async function nodesOf(
  { client, namespace, signal }: Place,
  kind: 'ConfigurationState' | 'ServiceBGPStatus',
  label: string,
  isCounted: (object: ListedStatus) => boolean = () => true,
): Promise<Set<string>> {
  const nodes = new Set<string>()
  const options = { signal, timeoutMs: TIMEOUT_MS, labelSelector: label }
  for await (const items of pagesOf(client, pathOf(RESOURCES[kind], { namespace }), options)) {
    for (const item of items.filter(isCounted)) nodes.add(item.metadata.labels?.[label] ?? '')
  }
  return nodes
}

async function removeStatuses(options: DepartedSpeakersOptions, node: string): Promise<void> {
  const { client, namespace, signal } = options
  const place = (name?: string) =>
    pathOf(RESOURCES.ServiceBGPStatus, { namespace, ...(name === undefined ? {} : { name }) })
  const selection = { signal, timeoutMs: TIMEOUT_MS, labelSelector: `${GROUP}/node=${node}` }
  for await (const items of pagesOf(client, place(), selection)) {
    await forEachAtOnce(items.filter(isOwnedBySpeakers), AT_ONCE, ({ metadata: { name, uid } }) =>
      removeObject(options, place(name), uid),
    )
  }
}
