// The part that every test cluster has, whatever its nodes are: an API server on its own machine in a LAN, with
// Ferrule's manifests, a controller beside it, and functions that change and read objects as a user does.
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { kubeconfigAccess } from '../../../src/kube/client/access.ts'
import { isStatus } from '../../../src/kube/client/api-error.ts'
import { type Client, openClient } from '../../../src/kube/client/client.ts'
import { pathOf, RESOURCES, type ServedKind } from '../../../src/kube/client/resources.ts'
import { type Lan, type Net, type Netns, openNet, uniquePrefix } from '../../../tools/lab/netns.ts'
import { until } from '../../../tools/lab/until.ts'
import type { Access } from '../../kube/support/access.ts'
import { type ApiServer, startApiServer } from '../../kube/support/api-server.ts'
import { skipWithoutKube } from '../../kube/support/programs.ts'
import { Component, type ComponentOptions } from '../../support/site/component-process.ts'
import { installedFrr, skipOf } from '../../support/site/frr-versions.ts'
import { NAMESPACE, type NodeName, namespaceText, SHOP } from './objects.ts'

const MANIFESTS = join(import.meta.dirname, '../../../manifests')
const COMPONENTS = ['controller', 'speaker'] as const
/** Each role uses its own account, so that it has only the permissions from its manifests. */
export const accountOf = (component: string) => `system:serviceaccount:${NAMESPACE}:${component}`
export const CONTROL_PLANE = '192.0.2.100'
/** After an outage, a watch waits up to 30 s before it tries again, and up to 30 s for a response. */
export const PATIENCE = { timeoutMs: 180_000, everyMs: 5 }
const LEG = { ifname: 'eth0' }

/** The `skip` option of `suite`: a reason, or false. In CI no suite is skipped. */
export async function skipWithoutCluster(): Promise<string | false> {
  return (await skipWithoutKube()) || skipOf(await installedFrr())
}

/** An object from the API server, with the fields that tests read. */
export interface Shown {
  readonly metadata: {
    readonly name: string
    readonly labels?: Readonly<Record<string, string>>
    readonly annotations?: Readonly<Record<string, string>>
    readonly resourceVersion: string
  }
  // biome-ignore lint/suspicious/noExplicitAny: tests say what they expect in it
  readonly status?: any
}

export interface ClusterOptions {
  /** Returns the command that starts a role. Without it, Node runs Ferrule's source. */
  readonly programOf?: (login: Access, name: 'controller' | NodeName) => Promise<readonly string[]>
  /** More flags of the controller and of all speakers. */
  readonly sharedArgs?: readonly string[]
  /** More flags of the controller. */
  readonly controllerArgs?: readonly string[]
}

type Start = Pick<ComponentOptions, 'args' | 'program'>

/** The network and the folder to which a cluster adds its nodes. */
export interface Site {
  readonly net: Net
  readonly lan: Lan
  readonly dir: string
  readonly stack: AsyncDisposableStack
  readonly startOf: (name: NodeName) => Promise<Start>
}

export interface Parts {
  readonly stack: AsyncDisposableStack
  readonly control: Netns
  readonly server: ApiServer
  readonly client: Client
  readonly controller: Component
}

/** Builds and starts a cluster. If one of these steps fails, everything that was started is stopped. */
export async function buildAndStart<T extends { start(): Promise<void> }>(
  build: (stack: AsyncDisposableStack) => Promise<T>,
): Promise<T> {
  const stack = new AsyncDisposableStack()
  try {
    const cluster = await build(stack)
    await cluster.start()
    return cluster
  } catch (error) {
    await stack.disposeAsync()
    throw error
  }
}

/** Resolves when the API server runs. The cluster's `start` starts the controller. */
export async function buildControlPlane(
  stack: AsyncDisposableStack,
  { programOf, sharedArgs = [], controllerArgs = [] }: ClusterOptions,
): Promise<{ site: Site; parts: Parts }> {
  const dir = await mkdtemp(join(tmpdir(), 'ferrule-cluster-'))
  stack.defer(() => rm(dir, { recursive: true, force: true }))
  const net = stack.use(await openNet(uniquePrefix('cl')))
  const lan = await net.addLan('lan')
  const control = await addMachine({ net, lan }, 'control', [`${CONTROL_PLANE}/24`])
  const inside = { netns: control, address: CONTROL_PLANE }
  const users = COMPONENTS.map(accountOf)
  const server = stack.use(await startApiServer({ dir: join(dir, 'server'), inside, users }))
  const client = stack.use(openClient(await kubeconfigAccess(server.kubeconfig)))
  const startOf = async (component: (typeof COMPONENTS)[number], name: 'controller' | NodeName) => {
    const login = await server.access(accountOf(component), 'inside')
    const program = await programOf?.(login, name)
    const access = program ? [] : ['--kubeconfig', login.kubeconfig]
    const args = [component, ...access, '--port', '0', ...sharedArgs]
    return { args, ...(program ? { program } : {}) }
  }
  const start = await startOf('controller', 'controller')
  const args = [...start.args, ...controllerArgs]
  const controller = new Component({ netns: control, dir, name: 'controller', ...start, args })
  stack.defer(() => controller.end())
  const startOfSpeaker = (name: NodeName) => startOf('speaker', name)
  const site = { net, lan, dir, stack, startOf: startOfSpeaker }
  return { site, parts: { stack, control, server, client, controller } }
}

/** Adds a network namespace to the LAN, with these addresses. */
export async function addMachine(
  { net, lan }: Pick<Site, 'net' | 'lan'>,
  name: string,
  addresses: readonly string[],
): Promise<Netns> {
  const netns = await net.addNetns(name)
  await net.attach(lan, netns, { ...LEG, addresses })
  return netns
}

/** With its group, as kubectl wants it. */
function resourceName(kind: ServedKind): string {
  const { plural, apiVersion } = RESOURCES[kind]
  const [group, version] = apiVersion.split('/')
  return version === undefined ? plural : `${plural}.${group}`
}

export class ControlPlane implements AsyncDisposable {
  /** The machine of the API server and the controller. */
  readonly control: Netns
  readonly server: ApiServer
  readonly client: Client
  readonly controller: Component
  readonly #stack: AsyncDisposableStack

  constructor({ stack, control, server, client, controller }: Parts) {
    this.control = control
    this.#stack = stack
    this.server = server
    this.client = client
    this.controller = controller
  }

  /** Installs manifests/ without the webhook, which no Pod would answer. The roles run as processes, not in Pods. */
  async install(): Promise<void> {
    const { server } = this
    const apply = (...what: string[]) => server.kubectl('apply', '--server-side', ...what)
    await apply('-f', join(MANIFESTS, 'namespace.yaml'), '-f', join(MANIFESTS, 'crds'))
    await server.crdsEstablished()
    for (const component of COMPONENTS) await apply('-k', join(MANIFESTS, component))
    await this.apply(namespaceText(SHOP))
  }

  /** Creates objects including their status, such as nodes and Pods. */
  async applyWithStatus(yaml: string): Promise<void> {
    await this.apply(yaml)
    await this.server.apply(yaml, '--subresource=status')
  }

  async apply(yaml: string): Promise<void> {
    await this.server.apply(yaml, '--force-conflicts')
  }

  async remove(kind: ServedKind, name: string, namespace: string = SHOP): Promise<void> {
    const what = [resourceName(kind), name, '-n', namespace]
    await this.server.kubectl('delete', ...what, '--ignore-not-found')
  }

  /** Deletes a CRD, and with it all its objects, and installs it again. */
  async replaceCrd(kind: ServedKind): Promise<void> {
    const name = resourceName(kind)
    const [plural, ...group] = name.split('.')
    await this.server.kubectl('delete', 'crd', name, '--ignore-not-found')
    await this.server.kubectl(
      'apply',
      '--server-side',
      '-f',
      join(MANIFESTS, 'crds', `${group.join('.')}_${plural}.yaml`),
    )
    await this.server.crdsEstablished(name)
  }

  /** Returns undefined if the object does not exist. */
  async find(kind: ServedKind, name: string, namespace: string = SHOP): Promise<Shown | undefined> {
    const path = pathOf(RESOURCES[kind], { namespace, name })
    return await this.client.request<Shown>({ path }).catch((error: unknown) => {
      if (isStatus(error, 404)) return undefined
      throw error
    })
  }

  /** All objects of this kind in the namespace, sorted by name. */
  async list(kind: ServedKind, namespace: string = NAMESPACE): Promise<readonly Shown[]> {
    const path = pathOf(RESOURCES[kind], { namespace })
    return (await this.client.request<{ items: Shown[] }>({ path })).items
  }

  /** Waits until the Service has an address in its status, and returns the first one. */
  async addressOf(service: string): Promise<string> {
    return (await this.addressesOf(service))[0]!
  }

  async addressesOf(service: string): Promise<readonly string[]> {
    const assigned = async (): Promise<readonly string[] | undefined> => {
      const ingress = (await this.find('Service', service))?.status?.loadBalancer?.ingress
      return ingress?.map(({ ip }: { ip: string }) => ip)
    }
    return await until(`${service} has an address`, assigned, PATIENCE)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync()
  }
}

/** The pages answer only requests from their own machine. */
export const fetchIn = (netns: Netns, path: string): Promise<string> =>
  netns
    .exec([
      'bash',
      '-c',
      'exec 3<>/dev/tcp/127.0.0.1/17472; printf "GET $0 HTTP/1.0\\r\\nHost: 127.0.0.1\\r\\n\\r\\n" >&3; cat <&3',
      path,
    ])
    .then((reply) => reply.slice(reply.indexOf('\r\n\r\n') + 4))
