// Reads a kubeconfig as kubectl does. Separate from access.ts and loaded on demand, because its libraries take memory that a
// Pod does not need.
import { existsSync, readFileSync } from 'node:fs'
import type { Agent, RequestOptions } from 'node:https'
import { delimiter, dirname, resolve } from 'node:path'
import { type Cluster, KubeConfig } from '@kubernetes/client-node'
import { parse } from 'yaml'
import { type CredentialPlugin, type PluginCredential, runPlugin } from './credential-plugin.ts'
import type { Access, ClientTls, Credentials } from './credentials.ts'
import { proxyFor } from './proxy.ts'

/** Plugins run, and certificate files are read, no more often than this. */
const KEPT_MS = 5_000

interface LoadedKubeconfig {
  readonly config: KubeConfig
  readonly cluster: Cluster
  readonly login: Login
}

/** The fields of a user that the library ignores, or treats in another way than kubectl. */
interface Login {
  /** The file that has this user. Paths are relative to it. */
  readonly file: string
  readonly tokenFile?: string
  readonly exec?: CredentialPlugin
  readonly 'as-groups'?: string[]
  readonly 'as-uid'?: string
  readonly 'as-user-extra'?: Readonly<Record<string, string[]>>
}

export class KubeconfigAccess implements Access {
  server: URL
  readonly context: string
  readonly #file: string
  #loaded: LoadedKubeconfig
  /** Why to read the kubeconfig again. */
  #forgotten: 'rejected' | 'unreachable' | undefined
  #kept: { readonly credentials: Promise<Credentials>; readonly until: number } | undefined
  #tls: ClientTls = {}
  /** The last answer of the plugin, until it expires. */
  #plugin: PluginCredential | undefined

  constructor(file: string, context: string) {
    this.#file = file
    this.#loaded = loadKubeconfig(file, context)
    this.server = new URL(this.#loaded.cluster.server)
    this.context = this.#loaded.config.currentContext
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
    const { config, cluster, login } = this.#loaded
    const options: HttpsOptions = {}
    try {
      await (await this.#withLogin()).applyToHTTPSOptions(options)
    } catch (error) {
      const user = `user "${config.getCurrentUser()?.name}" of ${this.#file}`
      throw new Error(`no credentials for ${user}: ${(error as Error).message.trim()}`)
    }
    const tls = tlsOf(options)
    if (!sameTls(this.#tls, tls)) this.#tls = tls
    const basic = options.auth ? `Basic ${Buffer.from(options.auth).toString('base64')}` : undefined
    return {
      headers: {
        ...lowerCase({ ...(basic ? { authorization: basic } : {}), ...options.headers }),
        ...impersonation(login),
      },
      tls: this.#tls,
      agent: cluster.proxyUrl ? (options.agent as Agent) : undefined,
    }
  }

  /** Another program may have selected another context in the meantime. This process stays with its own. */
  #reload(): void {
    try {
      this.#loaded = loadKubeconfig(this.#file, this.context)
    } catch (error) {
      // The server may come back as it was, and the file may be gone for good.
      if (this.#forgotten === 'rejected') throw error
    }
    this.#forgotten = undefined
    const server = new URL(this.#loaded.cluster.server)
    if (server.href !== this.server.href) this.server = server
  }

  /** The kubeconfig, with the present answer of the plugin or the present text of the token file. */
  async #withLogin(): Promise<KubeConfig> {
    const { config, login } = this.#loaded
    const { clusters, contexts, currentContext } = config
    const user = config.getCurrentUser()
    if (!user || (!login.exec && !login.tokenFile)) return config
    const { token, clientCertificateData, clientKeyData } = login.exec
      ? await this.#runPlugin(login.exec)
      : { token: readFileSync(resolve(dirname(login.file), login.tokenFile!), 'utf8').trim() }
    const known = {
      ...(token ? { token } : {}),
      ...(clientCertificateData ? { certData: btoa(clientCertificateData) } : {}),
      ...(clientKeyData ? { keyData: btoa(clientKeyData) } : {}),
    }
    const users = [{ ...user, exec: undefined, ...known }]
    const now = new KubeConfig()
    now.loadFromOptions({ clusters, contexts, currentContext, users })
    return now
  }

  async #runPlugin(plugin: CredentialPlugin): Promise<PluginCredential> {
    const { cluster, login } = this.#loaded
    const { expirationTimestamp } = this.#plugin ?? {}
    const isOver = expirationTimestamp && Date.parse(expirationTimestamp) <= Date.now()
    if (!this.#plugin || isOver) {
      this.#plugin = await runPlugin(plugin, {
        file: login.file,
        cluster: describeCluster(cluster),
      })
    }
    return this.#plugin
  }
}

/** The `spec.cluster` of an ExecCredential. */
const describeCluster = (cluster: Cluster): object => ({
  server: cluster.server,
  'tls-server-name': cluster.tlsServerName,
  'insecure-skip-tls-verify': cluster.skipTLSVerify || undefined,
  'certificate-authority-data':
    cluster.caData ?? (cluster.caFile && readFileSync(cluster.caFile, 'base64')),
  'proxy-url': cluster.proxyUrl,
})

function impersonation(login: Login): Record<string, string | string[]> {
  const extra = Object.entries(login['as-user-extra'] ?? {}).map(([name, values]) => [
    `impersonate-extra-${encodeURIComponent(name).toLowerCase()}`,
    values,
  ])
  return {
    ...(login['as-groups'] ? { 'impersonate-group': login['as-groups'] } : {}),
    ...(login['as-uid'] ? { 'impersonate-uid': login['as-uid'] } : {}),
    ...Object.fromEntries(extra),
  }
}

interface HttpsOptions extends Omit<RequestOptions, 'headers'> {
  headers?: Record<string, string>
}

function loadKubeconfig(file: string, context: string): LoadedKubeconfig {
  const files = filesOf(file)
  const [first, ...others] = files.map(readConfig)
  const config = others.reduce(addConfig, first!)
  if (context !== '') selectContext(config, context, file)
  const cluster = config.getCurrentCluster()
  if (!cluster) throw new Error(`${file} has no cluster for its context "${config.currentContext}"`)
  const proxyUrl = cluster.proxyUrl ?? proxyFor(new URL(cluster.server), process.env)
  const reached = {
    ...cluster,
    ...(proxyUrl ? { proxyUrl } : {}),
    // The library rejects plain HTTP unless verification is off.
    ...(cluster.server.startsWith('http:') ? { skipTLSVerify: true } : {}),
  }
  config.clusters = config.clusters.map((otherCluster) =>
    otherCluster.name === cluster.name ? reached : otherCluster,
  )
  return { config, cluster: reached, login: loginOf(config.getCurrentUser()?.name, files) }
}

interface KubeconfigText {
  readonly users?: readonly { readonly name: string; readonly user?: Omit<Login, 'file'> | null }[]
}

function loginOf(name: string | undefined, files: readonly string[]): Login {
  for (const file of files) {
    const { users } = parse(readFileSync(file, 'utf8')) as KubeconfigText
    const found = users?.find((user) => user.name === name)
    if (found) return { ...found.user, file }
  }
  return { file: files[0]! }
}

/** Skips missing files of a list, as kubectl does. */
function filesOf(file: string): readonly string[] {
  const listed = existsSync(file) ? [file] : file.split(delimiter).filter(Boolean)
  const there = listed.filter((path) => existsSync(path))
  return there.length > 0 ? there : [file]
}

function readConfig(file: string): KubeConfig {
  const config = new KubeConfig()
  config.loadFromFile(file)
  return config
}

/** Where two files use one name, the first counts, as in kubectl. The library's own merge throws there. */
function addConfig(config: KubeConfig, next: KubeConfig): KubeConfig {
  config.clusters = firstOfEach([...config.clusters, ...next.clusters])
  config.users = firstOfEach([...config.users, ...next.users])
  config.contexts = firstOfEach([...config.contexts, ...next.contexts])
  config.currentContext ||= next.currentContext
  return config
}

const firstOfEach = <T extends { readonly name: string }>(list: readonly T[]): T[] =>
  list.filter(({ name }, at) => list.findIndex((entry) => entry.name === name) === at)

function selectContext(config: KubeConfig, context: string, file: string): void {
  const known = config.contexts.map(({ name }) => name)
  if (!known.includes(context)) {
    throw new Error(`${file} has no context "${context}"; there is ${known.join(', ') || 'none'}`)
  }
  config.setCurrentContext(context)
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

const lowerCase = (headers: Record<string, string>): Record<string, string> =>
  Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]))
