// The HTTP pages of a component, the ports where it serves them, and the access to them. With `--objects` there is one port,
// plain HTTP. In a cluster there are three, as in MetalLB:
//
//   --port                HTTPS   metrics and pages, for accounts that the API server allows
//   --metrics-plain-port  HTTP    metrics, for everybody; with aliases for names, unless the installation is older than that
//   --health-probe-port   HTTP    metrics and pages, for requests from this machine
//
// Every port answers requests for health (`/healthz`, `/readyz`, `/livez`) from everybody.

import { onlyLocal, TokenGate } from '../http/gate.ts'
import type { AnswerRoute, HttpAnswer, HttpRoute, HttpRoutes } from '../http/routes.ts'
import { openServer, type ServerOptions, type StatusServer } from '../http/server.ts'
import { sharedText } from '../http/shared-text.ts'
import { reviewCaller } from '../kube/caller.ts'
import type { Client } from '../kube/client/client.ts'
import { withAliases } from '../metrics/aliases.ts'
import type { Metrics } from '../metrics/record.ts'
import { describe } from '../net/describe.ts'
import type { listeningFlags } from '../program/component-flags.ts'
import { type FlagValues, UsageError } from '../program/flags.ts'
import type { Log } from '../program/log.ts'
import { parseTlsFlags, type TlsSettings } from '../webhook/tls-settings.ts'
import type { SharedFlags } from './object-source.ts'

export type ListeningFlags = FlagValues<typeof listeningFlags>

export interface OpenListenersOptions {
  readonly flags: SharedFlags
  readonly routes: HttpRoutes
  readonly log: Log
  /** Undefined with `--objects`. */
  readonly cluster?: ClusterListening | undefined
}

export interface ClusterListening {
  readonly client: Client
  readonly flags: ListeningFlags
  readonly tls: TlsSettings
  readonly component: 'controller' | 'speaker'
}

const LOOPBACK = '127.0.0.1'

export async function openListeners(listening: OpenListenersOptions): Promise<AsyncDisposable> {
  const { flags, routes, log, cluster } = listening
  await using stack = new AsyncDisposableStack()
  const onError = (error: unknown) =>
    log.error({ op: 'http', error }, 'a request for a page failed')
  const open = async (
    options: Omit<ServerOptions, 'onError'>,
  ): Promise<StatusServer | undefined> =>
    options.port === 0 ? undefined : stack.use(await openServer({ ...options, onError }))
  const plainHost = flags.host || LOOPBACK
  if (!cluster) {
    // A browser on this machine may reach loopback. The gate stops other websites that the browser has open.
    const gate = flags.host === '' ? onlyLocal : undefined
    await open({ host: plainHost, port: flags.port, routes, gate })
  } else {
    const { metricsPlainPort, healthProbePort } = cluster.flags
    await openSecured(listening, cluster, stack, open)
    await open({ host: plainHost, port: metricsPlainPort, routes: forEverybody(routes) })
    // The kubelet probes the controller at its Pod's address. The speaker uses the node's network, where the kubelet
    // probes loopback.
    const host = cluster.component === 'speaker' ? LOOPBACK : ''
    await open({ host, port: healthProbePort, routes, gate: onlyLocal })
  }
  return stack.move()
}

async function openSecured(
  { flags, routes, log }: OpenListenersOptions,
  { client, tls, component, flags: { metricsCertDir } }: ClusterListening,
  stack: AsyncDisposableStack,
  open: (options: Omit<ServerOptions, 'onError'>) => Promise<StatusServer | undefined>,
): Promise<void> {
  if (flags.port === 0) return
  const dnsName = `${component}-monitor-service.${flags.namespace}.svc`
  // Loaded on demand, because the library for certificates takes memory that a process without TLS does not need.
  const { openMetricsCertificate } = await import('./metrics-certificate.ts')
  const certificate = stack.use(await openMetricsCertificate({ dir: metricsCertDir, dnsName, log }))
  const server = await open({
    host: flags.host,
    port: flags.port,
    routes: new Map([...routes, ...[...forEverybody(routes)].filter(([, { isOpen }]) => isOpen)]),
    tls: { settings: tls, certificate: certificate.current },
    gate: callersOf(client, log).gate,
  })
  certificate.onChange((next) => server?.use(next))
}

/** The pages that a client in the network gets without a token. */
function forEverybody(routes: HttpRoutes): HttpRoutes {
  const pages = new Map<string, HttpRoute>()
  for (const [path, route] of routes) {
    if ('answer' in route && route.anonymous) pages.set(path, { ...route, answer: route.anonymous })
    else if (route.isOpen) pages.set(path, route)
  }
  return pages
}

/** Accepts no client certificates: their authority is in the namespace kube-system, which Ferrule does not read. */
function callersOf(client: Client, log: Log): TokenGate {
  let said = ''
  return new TokenGate({
    ask: (question) => reviewCaller(client, question),
    now: () => performance.now(),
    // Logs each reason once, however many requests fail.
    onFailure: (error) => {
      const text = describe(error)
      if (text !== said) log.error({ op: 'http', error }, 'cannot ask who may see the metrics')
      said = text
    },
    onSuccess: () => {
      if (said !== '') log.info({ op: 'http' }, 'the API server says again who may see the metrics')
      said = ''
    },
  })
}

/** Throws on a wrong flag: a server must not open with less security than the user asked for. */
export function tlsOf(flags: {
  readonly tlsMinVersion: string
  readonly tlsCipherSuites: string
  readonly tlsCurvePreferences: string
}): TlsSettings {
  const tls = parseTlsFlags({
    minVersion: flags.tlsMinVersion,
    cipherSuites: flags.tlsCipherSuites,
    curvePreferences: flags.tlsCurvePreferences,
  })
  if (typeof tls === 'string') throw new UsageError(tls)
  return tls
}

export interface ComponentPages {
  readonly metrics: Pick<Metrics, 'contentType' | 'text'>
  /** The key for `withAliases`. Undefined: every client gets the names. */
  readonly aliasKey?: () => string | undefined
  /** The reason why this process is not ready. Undefined when it is ready. */
  readonly unready: () => string | undefined
  /** The last plan as JSON. Undefined before the first plan. */
  readonly plan: () => string | undefined
  /** For `/livez`: the state of FRR's daemons. */
  readonly livez?: AnswerRoute | undefined
  /** The status page, and the files and data that it loads. */
  readonly status?: readonly (readonly [string, HttpRoute])[]
}

const JSON_TYPE = 'application/json'

export function componentRoutes(pages: ComponentPages): HttpRoutes {
  const { metrics, unready, livez, status = [] } = pages
  const metricsText = sharedText(() => metrics.text())
  const anonymousText = sharedText(async () => {
    const text = await metricsText()
    const key = pages.aliasKey?.()
    return key === undefined ? text : withAliases(text, key)
  })
  const plan = sharedText(pages.plan)
  return new Map<string, HttpRoute>([
    ...status,
    [
      '/metrics',
      {
        answer: async () => ({ type: metrics.contentType, text: await metricsText() }),
        anonymous: async () => ({ type: metrics.contentType, text: await anonymousText() }),
      },
    ],
    ['/plan.json', { answer: async () => planAnswer(await plan()) }],
    ['/healthz', { isOpen: true, answer: () => ({ text: 'ok\n' }) }],
    [
      '/readyz',
      {
        isOpen: true,
        answer: () => readyAnswer(unready()),
        // The reason may name objects and routers.
        anonymous: () => readyAnswer(unready() && 'not ready; the status page says why'),
      },
    ],
    ...(livez ? [['/livez', livez] as const] : []),
  ])
}

function planAnswer(text: string | undefined): HttpAnswer {
  if (text === undefined) return { status: 503, text: 'there is no plan yet\n' }
  return { type: JSON_TYPE, text }
}

function readyAnswer(reason: string | undefined): HttpAnswer {
  return reason === undefined ? { text: 'ok\n' } : { status: 503, text: `${reason}\n` }
}
