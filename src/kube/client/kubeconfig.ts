// Provides the credentials of a kubeconfig, and renews them. `@kubernetes/client-node` turns one cluster and one user into
// the options of a connection: certificates, headers, auth-providers and the agent of a proxy. `access.ts` loads this file on
// demand, because the library takes memory that a Pod does not need.

import type { Agent, RequestOptions } from 'node:https'
// The index of the package would add the clients of all APIs to the bundle.
import { KubeConfig } from '@kubernetes/client-node/dist/config.js'
import { newClusters, newUsers } from '@kubernetes/client-node/dist/config_types.js'
import { rejectDamaged } from '../../config/damaged-text.ts'
import { readText } from '../../program/user-text.ts'
import { type PluginCredential, runPlugin } from './credential-plugin.ts'
import type { Access, ClientTls, Credentials } from './credentials.ts'
import {
  type KubeconfigCluster,
  type KubeconfigContext,
  type KubeconfigUser,
  readKubeconfig,
} from './kubeconfig-files.ts'
import { proxyFor } from './proxy.ts'

/** Plugins run, and certificate files are read, no more often than this. */
const KEPT_MS = 5_000

export class KubeconfigAccess implements Access {
  server: URL
  readonly context: string
  readonly namespace: string | undefined
  readonly #file: string
  #loaded: KubeconfigContext
  /** Why to read the kubeconfig again. */
  #forgotten: 'rejected' | 'unreachable' | undefined
  #kept: { readonly credentials: Promise<Credentials>; readonly until: number } | undefined
  #tls: ClientTls = {}
  /** The last answer of the plugin, until it expires. */
  #plugin: PluginCredential | undefined

  constructor(file: string, context: string) {
    this.#file = file
    this.#loaded = readKubeconfig(file, context)
    this.server = new URL(this.#loaded.cluster.server)
    this.context = this.#loaded.name
    this.namespace = this.#loaded.namespace
  }

  // Arrow functions, so that a copy of the object (`{ ...access, server }`) still has them.
  readonly credentials = (): Promise<Credentials> => {
    const now = performance.now()
    if (this.#kept && this.#kept.until >= now) return this.#kept.credentials
    const credentials = this.#read()
    this.#kept = { credentials, until: now + KEPT_MS }
    credentials.catch(() => {
      this.#kept = undefined
    })
    return credentials
  }

  readonly forget = (why: 'rejected' | 'unreachable'): void => {
    this.#kept = undefined
    this.#forgotten = why
    // During an outage every request fails, and a plugin may ask a person to log in.
    if (why === 'rejected') this.#plugin = undefined
  }

  async #read(): Promise<Credentials> {
    if (this.#forgotten) this.#reload()
    const { cluster, userName, user } = this.#loaded
    const proxy = cluster['proxy-url'] || proxyFor(this.server, process.env)
    const reached = { ...cluster, 'proxy-url': proxy }
    let options: RequestOptions
    try {
      options = await connectionOptions(reached, await this.#presentUser(reached, user))
    } catch (error) {
      const reason = (error as Error).message.trim()
      throw new Error(`no credentials for user "${userName}" of ${this.#file}: ${reason}`)
    }
    const tls = tlsOf(options)
    if (!sameTls(this.#tls, tls)) this.#tls = tls
    return {
      headers: { ...headersOf(options), ...impersonation(user) },
      tls: this.#tls,
      agent: proxy ? (options.agent as Agent) : undefined,
    }
  }

  /** Another program may have selected another context in the meantime. This process stays with its own. */
  #reload(): void {
    try {
      this.#loaded = readKubeconfig(this.#file, this.context)
    } catch (error) {
      // The server may come back as it was, and the file may be gone for good.
      if (this.#forgotten === 'rejected') throw error
    }
    this.#forgotten = undefined
    const server = new URL(this.#loaded.cluster.server)
    if (server.href !== this.server.href) this.server = server
  }

  /** The user with the present text of its token file, or the present answer of its plugin. */
  async #presentUser(
    cluster: KubeconfigCluster,
    { exec, ...user }: KubeconfigUser,
  ): Promise<KubeconfigUser> {
    if (user.tokenFile) {
      const token = readText(user.tokenFile).trim()
      rejectDamaged(user.tokenFile, token)
      return { ...user, token }
    }
    if (!exec || hasCredentials(user)) return user
    const { expirationTimestamp } = this.#plugin ?? {}
    const isExpired = expirationTimestamp && Date.parse(expirationTimestamp) <= Date.now()
    if (!this.#plugin || isExpired) this.#plugin = await runPlugin(exec, clusterInfo(cluster))
    const { token, clientCertificateData, clientKeyData } = this.#plugin
    return {
      ...user,
      token,
      ...(clientCertificateData ? { 'client-certificate-data': btoa(clientCertificateData) } : {}),
      ...(clientKeyData ? { 'client-key-data': btoa(clientKeyData) } : {}),
    }
  }
}

/** kubectl runs no plugin for such a user. */
function hasCredentials(user: KubeconfigUser): boolean {
  const certificate = user['client-certificate'] || user['client-certificate-data']
  const key = user['client-key'] || user['client-key-data']
  return Boolean(user.token || user.username || (certificate && key))
}

async function connectionOptions(
  cluster: KubeconfigCluster,
  user: KubeconfigUser,
): Promise<RequestOptions> {
  // The library rejects plain HTTP unless verification is off.
  const allowed = cluster.server.startsWith('http:')
    ? { ...cluster, 'insecure-skip-tls-verify': true }
    : cluster
  const config = new KubeConfig()
  const pair = { ...inlined(user, 'client-certificate'), ...inlined(user, 'client-key') }
  config.loadFromClusterAndUser(
    newClusters([
      { name: 'cluster', cluster: { ...allowed, ...inlined(cluster, 'certificate-authority') } },
    ])[0]!,
    newUsers([{ name: 'user', user: { ...user, ...pair } }])[0]!,
  )
  const options: RequestOptions = {}
  await config.applyToHTTPSOptions(options)
  return options
}

/** The text of a file in the place of its path. The library would pass the file's bytes to OpenSSL, which reads no UTF-16. */
function inlined<Field extends string>(
  entry: { readonly [Name in Field]?: string | undefined },
  field: Field,
): object {
  const path = entry[field]
  return path ? { [field]: undefined, [`${field}-data`]: base64Of(path) } : {}
}

const base64Of = (path: string): string => Buffer.from(readText(path)).toString('base64')

/** The `spec.cluster` of an ExecCredential. */
function clusterInfo(cluster: KubeconfigCluster): object {
  const caFile = cluster['certificate-authority']
  return {
    server: cluster.server,
    'tls-server-name': cluster['tls-server-name'],
    'insecure-skip-tls-verify': cluster['insecure-skip-tls-verify'] || undefined,
    'certificate-authority-data':
      cluster['certificate-authority-data'] ?? (caFile && base64Of(caFile)),
    'proxy-url': cluster['proxy-url'],
  }
}

function headersOf({ auth, headers = {} }: RequestOptions): Record<string, string> {
  const lowerCase = Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value])
  return {
    ...(auth ? { authorization: `Basic ${Buffer.from(auth).toString('base64')}` } : {}),
    ...Object.fromEntries(lowerCase),
  }
}

/** The library knows only the field `as`. */
function impersonation(user: KubeconfigUser): Record<string, string | string[]> {
  const extra = Object.entries(user['as-user-extra'] ?? {}).map(([name, values]) => [
    `impersonate-extra-${encodeURIComponent(name).toLowerCase()}`,
    values,
  ])
  return {
    ...(user['as-groups'] ? { 'impersonate-group': user['as-groups'] } : {}),
    ...(user['as-uid'] ? { 'impersonate-uid': user['as-uid'] } : {}),
    ...Object.fromEntries(extra),
  }
}

const tlsOf = ({ ca, cert, key, servername, rejectUnauthorized }: RequestOptions): ClientTls => ({
  ca: ca as ClientTls['ca'],
  cert: cert as ClientTls['cert'],
  key: key as ClientTls['key'],
  servername,
  rejectUnauthorized,
})

const sameTls = (a: ClientTls, b: ClientTls): boolean => printTls(a) === printTls(b)
const printTls = ({ ca, cert, key, servername, rejectUnauthorized }: ClientTls): string =>
  [ca, cert, key, servername, rejectUnauthorized].join('\n')
