// Gathers logs of the Pods in Ferrule's namespace, and from each speaker's Pod the files of FRR and the
// output of its commands, and the rules of the hand-over.
import type { HomeNamespaces } from '../config/objects.ts'
import type { Client } from '../kube/client/client.ts'
import type { Access } from '../kube/client/credentials.ts'
import { pathOf } from '../kube/client/resources.ts'
import { type Collection, LIMITS } from './collection.ts'
import { FRR_COMMANDS, FRR_FILES, fileOfCommand } from './frr-part.ts'
import { gatherHandover } from './handover-part.ts'
import { execInPod } from './pod-exec.ts'

/** The fields of a Pod that the gathering reads. */
export interface GatheredPod {
  readonly metadata: { readonly name: string; readonly labels?: Readonly<Record<string, string>> }
  readonly spec?: {
    readonly containers?: readonly { readonly name: string; readonly args?: readonly string[] }[]
    readonly initContainers?: readonly { readonly name: string }[]
  }
  readonly status?: {
    readonly containerStatuses?: readonly {
      readonly name: string
      readonly restartCount?: number
    }[]
  }
}

export interface PodPartOptions extends HomeNamespaces {
  readonly client: Client
  readonly access: Access
  readonly signal: AbortSignal
  readonly say: (line: string) => void
}

/** A kubelet takes about 0.1 s to answer, and each Pod may be on another node. */
const PODS_AT_ONCE = 8
const PODS_MAX = 1000
const LOG_LINES = 20_000
const LOG_MS = 60_000
const EXEC_LIMITS = { timeoutMs: 20_000, bytesMax: LIMITS.fileBytes + 4096 }
const FRR_CONTAINER = 'frr'

export async function gatherPods(
  files: Collection,
  pods: readonly GatheredPod[],
  options: PodPartOptions,
): Promise<void> {
  const waiting = pods.slice(0, PODS_MAX)
  if (pods.length > PODS_MAX) {
    files.miss('pods/', `only the first ${PODS_MAX} of ${pods.length} Pods are included`)
  }
  const work = async (): Promise<void> => {
    for (let pod = waiting.shift(); pod && !options.signal.aborted; pod = waiting.shift()) {
      options.say(`Pod ${pod.metadata.name}`)
      // Files of FRR come before logs, so that the redactor knows their passwords in the logs.
      if (isSpeaker(pod)) await gatherFrr(files, pod, options)
      await gatherRules(files, pod, options)
      await gatherLogs(files, pod, options)
    }
  }
  await Promise.all(Array.from({ length: PODS_AT_ONCE }, work))
}

const isSpeaker = ({ metadata, spec }: GatheredPod): boolean =>
  (metadata.labels?.component === 'speaker' ||
    metadata.labels?.['app.kubernetes.io/component'] === 'speaker') &&
  (spec?.containers ?? []).some(({ name }) => name === FRR_CONTAINER)

async function gatherFrr(
  files: Collection,
  { metadata: { name: pod } }: GatheredPod,
  { access, namespace }: PodPartOptions,
): Promise<void> {
  const run = async (file: string, argv: readonly string[], about: string) => {
    const path = `pods/${pod}/frr/${file}`
    const gather = async () => {
      const program = { namespace, pod, container: FRR_CONTAINER, argv }
      const text = await execInPod(access, program, EXEC_LIMITS)
      files.addText(path, text, about, file.endsWith('.log') ? 'tail' : 'head')
    }
    await files.try(path, gather)
  }
  for (const [name, about] of FRR_FILES) {
    const tail = ['tail', '-c', String(LIMITS.fileBytes), `/etc/frr/${name}`]
    await run(name, name.endsWith('.log') ? tail : ['cat', `/etc/frr/${name}`], about)
  }
  for (const { command, about } of FRR_COMMANDS) {
    await run(fileOfCommand(command), ['vtysh', '-c', command], `${about} (${command})`)
  }
}

async function gatherRules(
  files: Collection,
  { metadata: { name: pod }, spec }: GatheredPod,
  { access, namespace }: PodPartOptions,
): Promise<void> {
  const container = spec?.containers?.find(({ args }) =>
    args?.some((arg) => /^--?handover\b/.test(arg)),
  )?.name
  if (!container) return
  await gatherHandover(files, `pods/${pod}`, (args) =>
    execInPod(access, { namespace, pod, container, argv: ['nft', ...args] }, EXEC_LIMITS),
  )
}

async function gatherLogs(
  files: Collection,
  pod: GatheredPod,
  options: PodPartOptions,
): Promise<void> {
  const { name } = pod.metadata
  const restarted = new Set(
    (pod.status?.containerStatuses ?? [])
      .filter(({ restartCount }) => (restartCount ?? 0) > 0)
      .map((status) => status.name),
  )
  const containers = [...(pod.spec?.initContainers ?? []), ...(pod.spec?.containers ?? [])]
  for (const { name: container } of containers) {
    for (const previous of restarted.has(container) ? [false, true] : [false]) {
      const path = `pods/${name}/${container}${previous ? '.previous' : ''}.log`
      const about = `end of the log${previous ? ' before the last restart' : ''}`
      const gather = async () => {
        const text = await readLog({ pod: name, container, previous }, options)
        files.addText(path, text, about, 'tail')
      }
      await files.try(path, gather)
    }
  }
}

async function readLog(
  { pod, container, previous }: { pod: string; container: string; previous: boolean },
  { client, namespace, signal }: PodPartOptions,
): Promise<string> {
  const place = { namespace, name: pod }
  const path = `${pathOf({ apiVersion: 'v1', plural: 'pods' }, place)}/log`
  const query = { container, previous, tailLines: LOG_LINES, limitBytes: LIMITS.fileBytes }
  const limit = AbortSignal.any([signal, AbortSignal.timeout(LOG_MS)])
  const lines: string[] = []
  for await (const some of client.lines({ path, query, signal: limit })) lines.push(...some)
  return lines.map((line) => `${line}\n`).join('')
}
