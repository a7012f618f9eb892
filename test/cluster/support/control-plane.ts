// The part that every test cluster has, whatever its nodes are: an API server on its own machine in a LAN, with
// Ferrule's manifests, a controller beside it, and functions that change and read objects as a user does.

import { join } from 'node:path'
import { kubeconfigAccess } from '../../../src/kube/client/access.ts'
import { isStatus } from '../../../src/kube/client/api-error.ts'
import { type Client, openClient } from '../../../src/kube/client/client.ts'
import { pathOf, RESOURCES, type ServedKind } from '../../../src/kube/client/resources.ts'
import type { Netns } from '../../../tools/lab/netns.ts'
import { until } from '../../../tools/lab/until.ts'
import type { Access } from '../../kube/support/access.ts'
import { APPLY, type ApiServer, addApiServer } from '../../kube/support/api-server.ts'
import { skipWithoutKube } from '../../kube/support/programs.ts'
import type { Component } from '../../support/site/component-process.ts'
import { installedFrr, skipOf } from '../../support/site/frr-versions.ts'
import { getFrom } from '../../support/site/inside.ts'
import type { RoleOptions, Site } from '../../support/site/site.ts'
import { NAMESPACE, type NodeName, namespaceText, SHOP } from './objects.ts'

const MANIFESTS = join(import.meta.dirname, '../../../manifests')
const COMPONENTS = ['controller', 'speaker'] as const
/** Each role uses its own account, so that it has only the permissions from its manifests. */
export const accountOf = (component: string) => `system:serviceaccount:${NAMESPACE}:${component}`
export const CONTROL_PLANE = '192.0.2.100'
/** After an outage, a watch waits up to 30 s before it tries again, and up to 30 s for a response. */
export const PATIENCE = { timeoutMs: 180_000, everyMs: 5 }

/** The `skip` option of `suite`: a reason, or false. In CI no suite is skipped. */
export async function skipWithoutCluster(): Promise<string | false> {
  return (await skipWithoutKube()) || skipOf(await installedFrr())
}

/** An object from the API server, with the fields that tests read. */
export interface Shown {
  readonly metadata: {
    readonly name: string
    readonly uid: string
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

/** Resolves when the API server runs. The cluster's `start` starts the controller. */
export async function addControlPlane(site: Site, options: ClusterOptions = {}): Promise<Parts> {
  const { programOf, sharedArgs = [], controllerArgs = [] } = options
  const control = await site.addMachine('control', [`${CONTROL_PLANE}/24`])
  const inside = { netns: control, address: CONTROL_PLANE }
  const server = await addApiServer(site, { inside, users: COMPONENTS.map(accountOf) })
  const client = site.use(openClient(await kubeconfigAccess(server.kubeconfig)))
  const roleOf = async (name: 'controller' | NodeName, flags: readonly string[] = []) => {
    const login = await server.access(accountOf(name === 'controller' ? name : 'speaker'), 'inside')
    const program = await programOf?.(login, name)
    const source = program ? [] : ['--kubeconfig', login.kubeconfig]
    const port = name === 'controller' ? [] : ['--port', '0']
    return { program, source, flags: [...port, ...sharedArgs, ...flags] }
  }
  const controller = site.addController(control, await roleOf('controller', controllerArgs))
  return { site, control, server, client, controller, roleOf }
}

export interface Parts
  extends Pick<ControlPlane, 'site' | 'control' | 'server' | 'client' | 'controller'> {
  /** How the speaker of this node starts, with these further flags. */
  roleOf(name: NodeName, flags?: readonly string[]): Promise<RoleOptions>
}

/** With its group, as kubectl wants it. */
function resourceName(kind: ServedKind): string {
  const { plural, apiVersion } = RESOURCES[kind]
  const [group, version] = apiVersion.split('/')
  return version === undefined ? plural : `${plural}.${group}`
}

export class ControlPlane implements AsyncDisposable {
  /** Makes more machines, which end with the cluster. */
  readonly site: Site
  /** The machine of the API server and the controller. */
  readonly control: Netns
  readonly server: ApiServer
  readonly client: Client
  readonly controller: Component

  constructor({ site, control, server, client, controller }: Omit<Parts, 'roleOf'>) {
    this.control = control
    this.site = site
    this.server = server
    this.client = client
    this.controller = controller
  }

  /** Installs manifests/ without the webhook, which no Pod would answer. The roles run as processes, not in Pods. */
  async install(): Promise<void> {
    const { server } = this
    const apply = (...what: string[]) => server.kubectl(...APPLY, ...what)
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

  /** Writes an address into the status of a Service, as a restore or an earlier version does. The controller would not give it. */
  async restoreAddress(service: string, ip: string): Promise<void> {
    const patch = JSON.stringify({ status: { loadBalancer: { ingress: [{ ip }] } } })
    await this.server.kubectl(
      'patch',
      'service',
      service,
      '-n',
      SHOP,
      '--subresource=status',
      '-p',
      patch,
    )
  }

  async addressesOf(service: string): Promise<readonly string[]> {
    const assigned = async (): Promise<readonly string[] | undefined> => {
      const ingress = (await this.find('Service', service))?.status?.loadBalancer?.ingress
      return ingress?.map(({ ip }: { ip: string }) => ip)
    }
    return await until(`${service} has an address`, assigned, PATIENCE)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.site.disposeAsync()
  }
}

/** A page of a process that has no port for metrics. */
export const fetchIn = (netns: Netns, path: string): Promise<string> => getFrom(netns, 17472, path)
