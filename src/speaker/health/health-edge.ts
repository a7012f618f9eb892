// The questions of the health gate to the kernel, to the proxy and to Pods.
import { readFileSync } from 'node:fs'
import { get } from 'node:http'
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import type { Address } from '../../net/address.ts'
import type { ProxyWait } from '../../reconciler/speaker/announce.ts'

/** The HTTP status, or undefined without an answer. */
export type AskStatus = (url: string) => Promise<number | undefined>

export interface BootEdge {
  /** The time since the boot, or since the start of a node that is a container. */
  readonly networkAgeMs: () => Promise<number>
  /** Whether a route other than a default route covers one of the addresses. */
  readonly hasRouteTo: (addresses: readonly Address[]) => Promise<boolean>
  readonly reaches: (pod: Address) => Promise<boolean>
  /** Undefined without an answer. */
  readonly read: (url: string) => Promise<{ status: number; text: string } | undefined>
}

export interface HealthEdge extends BootEdge {
  readonly bootId: string
  readonly everyMs: number
  readonly ask: AskStatus
  /** Tests replace `PROXY_WAIT_MS`. */
  readonly waitMs?: Readonly<Record<ProxyWait, number>> | undefined
}

export const PROXY_METRICS = 'http://127.0.0.1:10249/metrics'
/** A stopped kube-proxy accepts a connection and never answers. Layer 2 must not wait much longer for that. */
const ASK_TIMEOUT_MS = 250
/** A node that boots is busy. */
const BOOT_TIMEOUT_MS = 1_000
/** The port of the service "discard". A Pod's kernel answers with a reset, so its program notices nothing. */
const CLOSED_PORT = 9

/** Without an address: this machine. */
export function hostInUrl(host: Address | undefined): string {
  return host?.family === 6 ? `[${host.text}]` : (host?.text ?? '127.0.0.1')
}

/** Cilium has only `/healthz`. kube-proxy's also fails on a node that is being deleted, so it comes second. */
export async function askProxy(ask: AskStatus, host?: Address): Promise<number | undefined> {
  const origin = `http://${hostInUrl(host)}:10256`
  const status = await ask(`${origin}/livez`)
  return status === 404 ? ask(`${origin}/healthz`) : status
}

/** On demand, because it needs koffi. */
const loadKernel = () => import('../../l2/kernel/network-start.ts')

export const openHealthEdge = (): HealthEdge => ({
  bootId: readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim(),
  everyMs: 2_000,
  ask: (url) =>
    new Promise((resolve) => {
      get(url, { agent: false, signal: AbortSignal.timeout(ASK_TIMEOUT_MS) }, (response) => {
        resolve(response.statusCode)
        response.destroy()
      }).on('error', () => resolve(undefined))
    }),
  read: (url) =>
    new Promise((resolve) => {
      const fail = () => resolve(undefined)
      get(url, { agent: false, signal: AbortSignal.timeout(BOOT_TIMEOUT_MS) }, (response) => {
        text(response).then((body) => resolve({ status: response.statusCode!, text: body }), fail)
      }).on('error', fail)
    }),
  reaches: (pod) =>
    new Promise((resolve) => {
      const signal = AbortSignal.timeout(BOOT_TIMEOUT_MS)
      const socket = connect({ host: pod.text, port: CLOSED_PORT, signal }, () => {
        resolve(true)
        socket.destroy()
      }).on('error', ({ code }: NodeJS.ErrnoException) => resolve(code === 'ECONNREFUSED'))
    }),
  networkAgeMs: async () => (await loadKernel()).readNetworkAgeMs(),
  hasRouteTo: async (addresses) => (await loadKernel()).hasRouteTo(addresses),
})
