// Opens the source of objects that the flags name: a folder, or the API server of a cluster. Also decides whether this
// process may write there: of several controllers in a cluster, one leads.
import { once } from 'node:events'
import { hostname } from 'node:os'
import type { AnswerRoute, HttpAnswer } from '../http/routes.ts'
import type { Client } from '../kube/client/client.ts'
import type { Access } from '../kube/client/credentials.ts'
import type { Lease } from '../kube/lease/lease.ts'
import type { ObjectSource } from '../kube/source.ts'
import type { ObjectEvent } from '../kube/write/event-book.ts'
import { type Fence, NO_FENCE } from '../kube/write/write.ts'
import type { ApiView } from '../metrics/record.ts'
import type { sharedFlags } from '../program/component-flags.ts'
import { type FlagValues, UsageError } from '../program/flags.ts'
import type { Log } from '../program/log.ts'

export type SharedFlags = FlagValues<typeof sharedFlags>

/** Whether this process may write. Always true for a folder, and for a speaker's own statuses. */
export interface Leadership extends Fence {
  readonly isLeading: boolean
  /** The page at which a stand-by controller asks this one. */
  readonly routes?: readonly (readonly [string, AnswerRoute])[]
  /** Calls back when `isLeading` changes. */
  onChange(listener: () => void): void
}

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
  if (flags.objects === '') return await openClusterOf(options)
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

async function openClusterOf(options: OpenSourceOptions): Promise<OpenedSource> {
  const { flags, log, component, host, leads = component === 'controller' } = options
  // Imported only here, because a folder needs none of these modules.
  const { openClient } = await import('../kube/client/client.ts')
  const { openCluster } = await import('../kube/cluster/cluster.ts')
  const { namespace, frrk8sNamespace, podName } = flags
  await using stack = new AsyncDisposableStack()
  const client = stack.use(openClient(await accessOf(flags)))
  // Closed after the source, so that all writes have ended when another controller gets the Lease.
  const lease = leads ? stack.use(await openLeaseOf(client, options)) : undefined
  const source = stack.use(
    openCluster({
      client,
      component,
      node: host,
      namespace,
      frrk8sNamespace,
      podName,
      ...(lease ? { fence: lease.fence } : {}),
      onError: (error) => log.error({ op: 'kube', error }, 'a request to the API server failed'),
      onRecovered: (sentence) => log.info({ op: 'kube' }, sentence),
      onNote: (sentence) => log.debug({ op: 'kube' }, sentence),
    }),
  )
  const { openEvents } = await import('../kube/write/events.ts')
  const events = stack.use(
    openEvents({
      client,
      component: `metallb-${component}`,
      ...(host ? { host } : {}),
      onError: (error) => log.warn({ op: 'events', error }, 'events cannot be sent'),
    }),
  )
  const open = stack.move()
  return {
    source,
    client,
    leadership: lease?.leadership ?? ALWAYS,
    record: (event) => events.record(event),
    traffic: { requests: client.requests, events: () => events.counts },
    [Symbol.asyncDispose]: () => open.disposeAsync(),
  }
}

/** The controller's Role in manifests/ allows this Lease only. MetalLB has one replica and no Lease. */
const LEASE = 'controller'

async function openLeaseOf(client: Client, { flags, log, signal, port }: OpenSourceOptions) {
  const { openLease } = await import('../kube/lease/lease.ts')
  const { LEADER_PATH } = await import('../kube/lease/leader-watch.ts')
  const { namespace, podName, once: isOnce, host } = flags
  const listeners = new Set<() => void>()
  const led = Promise.withResolvers<void>()
  const lease = openLease({
    client,
    namespace,
    name: LEASE,
    identity: podName || `${hostname()}-${process.pid}`,
    address: host && port && !isOnce ? hostPort(host, port) : undefined,
    onChange: (isLeading) => {
      log.info({ op: 'lease', isLeading }, isLeading ? 'leading' : 'standing by')
      if (isLeading) led.resolve()
      for (const listener of listeners) listener()
    },
    onError: (error) => log.error({ op: 'lease', error }, 'cannot read or renew the Lease'),
  })
  if (isOnce) {
    // The only pass must be allowed to write.
    log.info(
      { op: 'lease' },
      `waiting for the Lease ${namespace}/${LEASE}, because --once needs to write`,
    )
    await Promise.race([led.promise, aborted(signal)])
  }
  const leadership: Leadership = {
    get isLeading() {
      return lease.isLeading
    },
    leftMs: () => lease.leftMs(),
    onChange: (listener) => listeners.add(listener),
    routes: [[LEADER_PATH, { isOpen: true, answer: (query) => answerStandBy(lease, query) }]],
  }
  return { leadership, fence: lease, [Symbol.asyncDispose]: () => lease[Symbol.asyncDispose]() }
}

function answerStandBy(lease: Lease, query: URLSearchParams): HttpAnswer {
  const text = lease.answerStandBy(query)
  return text === undefined ? { status: 503, text: 'another controller leads\n' } : { text }
}

const hostPort = (host: string, port: number): string =>
  `${host.includes(':') ? `[${host}]` : host}:${port}`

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
