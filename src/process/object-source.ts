// Opens the source of objects that the flags name: a folder, or the API server of a cluster. Also decides whether this
// process may write there: of several controllers in a cluster, one leads.
import { once } from 'node:events'
import type { Client } from '../kube/client/client.ts'
import type { Access } from '../kube/client/credentials.ts'
import type { Cluster } from '../kube/cluster/cluster.ts'
import type { ObjectSource } from '../kube/source.ts'
import type { ObjectEvent } from '../kube/write/event-book.ts'
import type { Events } from '../kube/write/events.ts'
import { NO_FENCE } from '../kube/write/write.ts'
import type { ApiView } from '../metrics/record.ts'
import type { sharedFlags } from '../program/component-flags.ts'
import { type FlagValues, UsageError } from '../program/flags.ts'
import type { Log } from '../program/log.ts'
import type { Leadership } from './leadership.ts'

export type SharedFlags = FlagValues<typeof sharedFlags>

export interface OpenedSource extends AsyncDisposable {
  readonly source: ObjectSource
  readonly leadership: Leadership
  /** Sends a Kubernetes event. Does nothing for a folder, where users read the log instead. */
  readonly record: (event: ObjectEvent) => void
  /** Undefined for a folder. */
  readonly client?: Client
  readonly traffic?: ApiView
}

const ALWAYS: Leadership = { ...NO_FENCE, isLeading: true, onChange: () => {} }

export interface OpenSourceOptions {
  readonly flags: SharedFlags
  readonly log: Log
  readonly component: 'controller' | 'speaker'
  /** The speaker's node, as the source of its events. */
  readonly host?: string
  /** Ends the wait for the Lease. */
  readonly signal: AbortSignal
  /** False for a controller that only serves the webhook. It must not keep another one from leading. */
  readonly leads?: boolean
  /** The port at which a stand-by controller reaches this one; 0: none. */
  readonly port?: number
}

export async function openSource(options: OpenSourceOptions): Promise<OpenedSource> {
  const { flags, log } = options
  if (flags.objects === '') {
    // Imported only here, because a folder needs no client.
    const { openClient } = await import('../kube/client/client.ts')
    return await openClusterOf(openClient(await accessOf(flags)), options)
  }
  const onError = (error: Error) => log.error({ op: 'watch', error }, 'cannot read the folder')
  // Imported only here, because a cluster needs no parser of YAML.
  const { openFolder } = await import('../folder/folder.ts')
  const source = openFolder({
    dir: flags.objects,
    namespace: flags.namespace,
    onError,
    onWriteError: logWriteError(log),
    watch: !flags.once,
    rescanMs: flags.rescanMs,
  })
  return {
    source,
    leadership: ALWAYS,
    record: () => {},
    [Symbol.asyncDispose]: () => source[Symbol.asyncDispose](),
  }
}

/** For the first of a row of failed writes. */
export const logWriteError = (log: Log) => (error: Error) =>
  log.error({ op: 'status', error }, 'cannot write statuses; trying again')

/** The source closes the client at its end. */
export async function openClusterOf(
  client: Client,
  options: OpenSourceOptions,
): Promise<OpenedSource> {
  const { flags, log, component, host, port, leads = component === 'controller' } = options
  const { openCluster } = await import('../kube/cluster/cluster.ts')
  const leading = leads ? await import('./leadership.ts') : undefined
  const { namespace, frrk8sNamespace, podName } = flags
  await using stack = new AsyncDisposableStack()
  stack.use(client)
  // Closed after the source, so that all writes have ended when another controller gets the Lease.
  const leadership =
    leading &&
    stack.use(
      new leading.LeaseLeadership({ client, flags, log, port, catchUp: () => source.catchUp() }),
    )
  const source: Cluster = stack.use(
    openCluster({
      client,
      component,
      node: host,
      namespace,
      frrk8sNamespace,
      podName,
      ...(leadership ? { fence: leadership.lease } : {}),
      onError: (error) => log.error({ op: 'kube', error }, 'a request to the API server failed'),
      onRecovered: (sentence) => log.info({ op: 'kube' }, sentence),
      onDeleted: (object) => events.forget(object),
      onNote: (sentence) => log.debug({ op: 'kube' }, sentence),
    }),
  )
  const { openEvents } = await import('../kube/write/events.ts')
  const events: Events = stack.use(
    openEvents({
      client,
      component: `metallb-${component}`,
      ...(host ? { host } : {}),
      onError: (error) => log.warn({ op: 'events', error }, 'events cannot be sent'),
    }),
  )
  if (leadership && flags.once) {
    // The only pass must be allowed to write.
    const led = new Promise<void>((resolve) =>
      leadership.onChange(() => leadership.isLeading && resolve()),
    )
    if (!leadership.isLeading) await Promise.race([led, aborted(options.signal)])
  }
  const open = stack.move()
  return {
    source,
    client,
    leadership: leadership ?? ALWAYS,
    record: (event) => events.record(event),
    traffic: { requests: client.requests, events: () => events.counts },
    [Symbol.asyncDispose]: () => open.disposeAsync(),
  }
}

export const aborted = (signal: AbortSignal): Promise<unknown> =>
  signal.aborted ? Promise.resolve() : once(signal, 'abort')

async function accessOf(flags: SharedFlags): Promise<Access> {
  const access = await clusterAccess(flags)
  if (access) return access
  throw new UsageError(
    'say where the objects are: --objects DIR for a folder, --kubeconfig FILE for a cluster; a Pod needs neither',
  )
}

/** Uses the kubeconfig, or the service account of a Pod. Undefined when there is neither. */
export async function clusterAccess(
  flags: Pick<SharedFlags, 'kubeconfig' | 'kubernetesHost' | 'kubernetesPort'>,
): Promise<Access | undefined> {
  const { kubeconfig, kubernetesHost: host, kubernetesPort: port } = flags
  const { kubeconfigAccess, podAccess } = await import('../kube/client/access.ts')
  if (kubeconfig !== '') return await kubeconfigAccess(kubeconfig)
  return host === '' ? undefined : podAccess({ host, port })
}
