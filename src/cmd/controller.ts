// `ferrule controller`: gives addresses to Services, and reports problems of the configuration.

import type { ClusterWatch } from '../controller/cluster-watch.ts'
import { Controller } from '../controller/controller.ts'
import { ledBy } from '../controller/led-by.ts'
import { NetworkWatch } from '../controller/network-reports.ts'
import { WebhookRunner } from '../controller/webhook-runner.ts'
import { Metrics } from '../metrics/record.ts'
import { optimizeWhenBusy } from '../process/late-optimizer.ts'
import { tlsOf } from '../process/listening.ts'
import { type OpenedSource, openSource } from '../process/object-source.ts'
import { runComponents } from '../process/run.ts'
import {
  gossipKeyFlags,
  listeningFlags,
  sharedFlags,
  unusedControllerFlags,
  webhookFlags,
} from '../program/component-flags.ts'
import { booleanFlag, type FlagValues, onlyFlags, textFlag, UsageError } from '../program/flags.ts'
import type { CommandHelp } from '../program/help.ts'
import { type Log, openLog } from '../program/log.ts'
import type { AdmissionContext } from '../webhook/review.ts'

const FLAGS = {
  ...sharedFlags,
  ...listeningFlags,
  ...webhookFlags,
  ...gossipKeyFlags,
  serviceConditions: booleanFlag(
    'Write the conditions ferrule.dev/AddressAssigned and ferrule.dev/Announced to each Service, and show all nodes on the status page of the leader. Needs a cluster. Without this flag the controller removes both.',
  ),
  history: booleanFlag(
    'Record addresses, moves, sessions and outages for "ferrule events", and send a Warning event to a Service that loses its last route or answer. Only in a cluster, and with the permission for the ConfigMap ferrule-history.',
    true,
  ),
  objectsSecret: textFlag(
    'Secret in which the Helm chart stores the objects of its values. The leading controller applies each new content once, as "ferrule apply" does.',
    '',
    { env: 'FERRULE_OBJECTS_SECRET', value: 'NAME' },
  ),
  ...unusedControllerFlags,
}

export const help: CommandHelp = {
  usage: 'controller [--objects DIR] [flags]',
  about:
    'Gives addresses to each Service of type LoadBalancer, and writes them to its status. Also writes the status of the pools, and serves the webhook.',
  flags: FLAGS,
}

export async function run(args: string[], signal: AbortSignal): Promise<number> {
  const flags = onlyFlags(FLAGS, args)
  if (flags.serviceConditions && flags.objects !== '') {
    throw new UsageError('--service-conditions needs a cluster, and cannot be used with --objects')
  }
  using _optimizer = optimizeWhenBusy()
  const tls = tlsOf(flags)
  const log = openLog(flags.logLevel)
  const leads = flags.webhookMode !== 'onlywebhook'
  await using opened = await openSource({
    flags,
    log,
    component: 'controller',
    leads,
    signal,
    port: flags.healthProbePort,
  })
  const { source, leadership, record, client } = opened
  const metrics = new Metrics({ controller: true })
  metrics.observeLeadership(() => leads && leadership.isLeading)
  if (opened.traffic) metrics.observeApi(opened.traffic)
  // With `--once` no later pass would move the address.
  const gracePeriodMs = flags.once ? 0 : flags.gracePeriodMs
  await using watch = await openClusterWatch(flags, opened, log)
  await using history = leads ? await openHistory(flags, { opened, watch, log }) : undefined
  using networks = leads ? await NetworkWatch.open({ ...flags, client, log }) : undefined
  const conditions = client && (flags.serviceConditions ? 'write' : 'remove')
  const controller = ledBy(
    leadership,
    new Controller({
      source,
      log,
      metrics,
      record,
      leadership,
      gracePeriodMs,
      conditions,
      cluster: flags.serviceConditions ? watch : undefined,
      history,
      networks,
    }),
  )
  const components = leads ? [controller] : []
  await using key = leads ? await openGossipKey(flags, opened, log) : undefined
  await using values = leads ? await openValuesLoop(flags, opened, log) : undefined
  await using _departed = leads ? await openDepartedSpeakers(flags, opened, log, signal) : undefined
  const settings = {
    namespace: flags.namespace,
    secret: flags.webhookSecret,
    dnsName: `${flags.certServiceName}.${flags.namespace}.svc`,
    host: '',
    port: flags.webhookPort,
    tls,
    frrImage: flags.frrImage,
    certDir: flags.disableCertRotation ? flags.certDir : undefined,
  }
  const serve =
    client && flags.webhookMode !== 'disabled'
      ? (admissionContext: () => AdmissionContext) =>
          new WebhookRunner({ client, settings, admissionContext, log })
      : undefined
  const cluster = client && { client, flags, tls, component: 'controller' as const }
  const end = serve ? delayed(signal, WEBHOOK_ENDS_AFTER_MS) : signal
  const running = { source, flags, log, metrics, components, signal: end, serve, cluster }
  const background = [key, values].filter((work) => work !== undefined)
  return await runComponents({ ...running, pages: leadership.routes, background })
}

/** Kubernetes sends reviews to a Pod for a moment after it has told the Pod to end. */
const WEBHOOK_ENDS_AFTER_MS = 3_000

function delayed(signal: AbortSignal, ms: number): AbortSignal {
  const end = new AbortController()
  signal.addEventListener('abort', () => setTimeout(() => end.abort(), ms), { once: true })
  return signal.aborted ? signal : end.signal
}

async function openClusterWatch(
  { namespace, serviceConditions, history, once }: FlagValues<typeof FLAGS>,
  { client }: OpenedSource,
  log: Log,
) {
  if (!client || !(serviceConditions || history) || once) return undefined
  const { ClusterWatch } = await import('../controller/cluster-watch.ts')
  return new ClusterWatch({ client, namespace, log, isForConditions: serviceConditions })
}

async function openHistory(
  { namespace, deployment, history }: FlagValues<typeof FLAGS>,
  { opened, watch, log }: { opened: OpenedSource; watch: ClusterWatch | undefined; log: Log },
) {
  const { client, leadership, record } = opened
  if (!client || !watch || !history) return undefined
  const { HistoryRecorder } = await import('../controller/history-recorder.ts')
  return new HistoryRecorder({ client, namespace, deployment, leadership, watch, record, log })
}

async function openValuesLoop(
  { objectsSecret: name, namespace, frrk8sNamespace, lbClass, once }: FlagValues<typeof FLAGS>,
  { client, leadership: fence }: OpenedSource,
  log: Log,
) {
  if (!client || name === '' || once) return undefined
  const { ValuesLoop } = await import('../apply/values-loop.ts')
  return new ValuesLoop({ client, fence, name, namespace, frrk8sNamespace, lbClass, log })
}

/** Removes what speakers have reported that are gone for good. */
async function openDepartedSpeakers(
  { namespace, once }: FlagValues<typeof FLAGS>,
  { client, leadership: fence }: OpenedSource,
  log: Log,
  signal: AbortSignal,
): Promise<AsyncDisposable | undefined> {
  if (!client || once) return undefined
  const { removeDepartedSpeakers } = await import('../controller/departed-speakers.ts')
  const onError = (error: Error) =>
    log.warn({ op: 'status', error }, 'cannot remove the statuses of departed speakers')
  const running = removeDepartedSpeakers({ client, fence, namespace, signal, onError })
  return { [Symbol.asyncDispose]: () => running }
}

/** Keeps the Secret with the memberlist key. Not with `--once`, where the pass ends too soon. */
async function openGossipKey(flags: FlagValues<typeof FLAGS>, opened: OpenedSource, log: Log) {
  const { client, leadership } = opened
  const { namespace, mlSecretName: name, deployment, once } = flags
  if (!client || name === '' || once) return undefined
  const { openMemberlistSecret } = await import('../controller/memberlist-secret.ts')
  const key = openMemberlistSecret({
    client,
    fence: leadership,
    namespace,
    name,
    deployment,
    onMade: (how) =>
      log.info({ op: 'memberlist', secret: name, how }, 'created the Secret for the gossip'),
    onError: (error) =>
      log.error({ op: 'memberlist', error }, 'cannot create the Secret for the gossip'),
  })
  leadership.onChange(key.look)
  return key
}
