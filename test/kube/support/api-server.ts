// A real kube-apiserver with its own etcd, for one test or one suite. It listens on a free port of this machine's
// loopback, or in a network namespace, where nodes reach it over their links.

import { mkdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import type { Netns } from '../../../tools/lab/netns.ts'
import { eventually } from '../../support/harness/eventually.ts'
import { freePort } from '../../support/harness/free-port.ts'
import { ROOT } from '../../support/repository/source.ts'
import type { Site } from '../../support/site/site.ts'
import { type Access, ADMIN, get, makeUser, type User, writeKubeconfig } from './access.ts'
import { type Place, serverFlags, writeSecrets } from './api-server-flags.ts'
import { Daemon } from './daemon.ts'
import { Etcd } from './etcd.ts'
import { forwardPort, type PortForward } from './port-forward.ts'
import { programPath } from './programs.ts'

/** The server rejects unknown fields of such an apply anyway. kubectl's own check would first load the OpenAPI schema. */
export const APPLY = ['apply', '--server-side', '--validate=false']

export interface ApiServerOptions {
  /** For data, keys and logs. The caller removes it after disposing of the server. */
  readonly dir: string
  /** Where it listens, if not on this machine's loopback. */
  readonly inside?: { readonly netns: Netns; readonly address: string }
  /** Users besides the administrator. A test grants them permissions through roles. */
  readonly users?: readonly string[]
  /** More flags of kube-apiserver. */
  readonly flags?: readonly string[]
}

/** Resolves when the server is ready. */
export async function startApiServer(options: ApiServerOptions): Promise<ApiServer> {
  const { dir, inside, users = [], flags = [] } = options
  await mkdir(dir, { recursive: true })
  const known = [ADMIN, ...users].map(makeUser)
  await writeSecrets(dir, known)

  const place: Place = inside
    ? { address: inside.address, port: 6443 }
    : { address: undefined, port: await freePort() }
  const etcd = new Etcd({ dir, program: await programPath('etcd'), netns: inside?.netns })
  const argv = [await programPath('kube-apiserver'), ...serverFlags(place, etcd.url), ...flags]
  const server = new ApiServer({
    dir,
    place,
    users: known,
    etcd,
    daemon: new Daemon({ name: 'kube-apiserver', dir, argv, netns: inside?.netns }),
    forward: inside && (await forwardPort(inside.netns, place.port)),
    kubectl: await programPath('kubectl'),
  })
  try {
    await server.start()
  } catch (error) {
    await server[Symbol.asyncDispose]()
    throw error
  }
  return server
}

/** An API server that ends with the site. */
export async function addApiServer(
  site: Site,
  options: Omit<ApiServerOptions, 'dir'>,
): Promise<ApiServer> {
  return site.use(await startApiServer({ dir: site.folder.path('server'), ...options }))
}

interface Parts {
  readonly dir: string
  readonly place: Place
  readonly users: readonly User[]
  readonly etcd: Etcd
  readonly daemon: Daemon
  readonly forward: PortForward | undefined
  readonly kubectl: string
}

export class ApiServer implements AsyncDisposable {
  /** Its data, keys and logs. */
  readonly dir: string
  /** For clients in this process, and for programs in the same network namespace. */
  readonly url: string
  /** For programs in a network namespace that has a link to the server's. */
  readonly urlInside: string
  readonly #parts: Parts

  constructor(parts: Parts) {
    const { place, forward } = parts
    this.#parts = parts
    this.dir = parts.dir
    const host = place.address?.includes(':') ? `[${place.address}]` : place.address
    this.urlInside = `https://${host ?? '127.0.0.1'}:${place.port}`
    this.url = forward ? `https://localhost:${forward.port}` : this.urlInside
  }

  /** After `stop`, the server starts again with the same port, certificate and data. */
  async start(): Promise<void> {
    const { etcd, daemon } = this.#parts
    await etcd.start()
    await daemon.start(() => this.#isReady())
  }

  /** SIGKILL simulates a crash: connections break, and clients get no last message. */
  async stop(signal: 'SIGTERM' | 'SIGKILL' = 'SIGTERM'): Promise<void> {
    const { etcd, daemon } = this.#parts
    await daemon.stop(signal)
    await etcd.stop(signal)
  }

  /**
   * Makes the server forget old resource versions. Every connection breaks, and a client that continues an earlier
   * list or watch gets a 410. Compacting etcd alone has no effect, because the server answers from its own cache.
   */
  async forget(): Promise<void> {
    await this.#parts.etcd.forget()
    await this.stop('SIGKILL')
    await this.start()
  }

  /** Makes a backup of etcd. The result restores it: every connection breaks, and resource versions go back. */
  async backUp(): Promise<() => Promise<void>> {
    const { etcd } = this.#parts
    await etcd.backUp()
    return async () => {
      await this.stop('SIGKILL')
      await etcd.restore()
      await this.start()
    }
  }

  etcdVersion(): Promise<string> {
    return this.#parts.etcd.version()
  }

  /** Writes an object as JSON straight into etcd. The server neither checks nor completes it. */
  store(key: string, json: string): Promise<void> {
    return this.#parts.etcd.put(key, json)
  }

  /** The path of the administrator's kubeconfig file. */
  get kubeconfig(): string {
    return this.#kubeconfigPath(ADMIN, 'here')
  }

  /** Credentials of a user that was named at the start. Pass `inside` for a program in a network namespace. */
  async access(user: string = ADMIN, from: 'here' | 'inside' = 'here'): Promise<Access> {
    const { token } = this.#userNamed(user)
    const url = from === 'inside' ? this.urlInside : this.url
    const access = { url, token, authority: await this.#authority() }
    const kubeconfig = this.#kubeconfigPath(user, from)
    await writeKubeconfig(kubeconfig, access)
    return { ...access, kubeconfig }
  }

  /** Runs kubectl and returns its output. The user is the administrator, unless an argument names another one. */
  async kubectl(...args: string[]): Promise<string> {
    return await this.#kubectl(args)
  }

  /** Waits until the server serves this CRD, or all. `kubectl wait` fails at once for a new one that has no conditions yet. */
  async crdsEstablished(name = '--all'): Promise<void> {
    await eventually(() => this.kubectl('wait', '--for=condition=Established', 'crd', name))
  }

  /** Installs the CRDs of manifests/, and creates these namespaces. */
  async installCrds(...namespaces: readonly string[]): Promise<void> {
    await this.kubectl(...APPLY, '-f', join(ROOT, 'manifests/crds'))
    await this.crdsEstablished()
    for (const name of namespaces) await this.kubectl('create', 'namespace', name)
  }

  /** Server-side apply of YAML. */
  async apply(yaml: string, ...args: string[]): Promise<string> {
    return await this.#kubectl([...APPLY, '-f', '-', ...args], yaml)
  }

  /** Deletes the objects in this YAML. */
  async delete(yaml: string): Promise<string> {
    return await this.#kubectl(['delete', '-f', '-'], yaml)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop('SIGKILL')
    await this.#parts.forward?.[Symbol.asyncDispose]()
  }

  async #kubectl(args: readonly string[], input = ''): Promise<string> {
    const { dir, kubectl } = this.#parts
    // An earlier server may have used this port, so the cache is separate. Personal settings must have no effect.
    const env = {
      KUBECONFIG: this.kubeconfig,
      KUBECACHEDIR: join(dir, 'kubectl-cache'),
      KUBERC: 'off',
    }
    const { failed, stdout, stderr } = await execa(kubectl, args, { env, input, reject: false })
    if (failed) throw new Error(`kubectl ${args.join(' ')}: ${stderr}`)
    return stdout
  }

  async #isReady(): Promise<boolean> {
    const access = await this.access()
    if ((await get(access, '/readyz')).status !== 200) return false
    // The server creates this namespace only after it reports ready, and every test needs it.
    return (await get(access, '/api/v1/namespaces/default')).status === 200
  }

  #userNamed(name: string): User {
    const user = this.#parts.users.find((known) => known.name === name)
    if (!user) throw new Error(`user ${name} was not named when the API server was started`)
    return user
  }

  #kubeconfigPath(user: string, from: string): string {
    return join(this.#parts.dir, `${user.replaceAll(':', '-')}.${from}.kubeconfig`)
  }

  /** At its first start, the server writes its certificate, followed by the CA certificate that signed it. */
  async #authority(): Promise<string> {
    const chain = await readFile(join(this.#parts.dir, 'certificates/apiserver.crt'), 'utf8')
    return chain.slice(chain.lastIndexOf('-----BEGIN'))
  }
}
