// The part of a large cluster that is real: two API servers with one etcd behind a load balancer, a controller, and one node
// with a speaker, FRR and a router. The other nodes exist only as objects. Each component has its own machine, so that its traffic can be counted.

import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { kubeconfigAccess } from '../../src/kube/client/access.ts'
import { openClient } from '../../src/kube/client/client.ts'
import { pathOf, RESOURCES } from '../../src/kube/client/resources.ts'
import { accountOf, ControlPlane } from '../../test/cluster/support/control-plane.ts'
import { inPod } from '../../test/cluster/support/in-pod.ts'
import {
  advertisementText,
  NAMESPACE,
  peerText,
  poolText,
} from '../../test/cluster/support/objects.ts'
import { startApiServer } from '../../test/kube/support/api-server.ts'
import { serverFlags } from '../../test/kube/support/api-server-flags.ts'
import { Daemon } from '../../test/kube/support/daemon.ts'
import { programPath } from '../../test/kube/support/programs.ts'
import { addFrrPair, type FrrPair } from '../../test/net/support/frr-node.ts'
import { NEIGHBOR } from '../../test/net/support/whole-node.ts'
import { Component } from '../../test/support/site/component-process.ts'
import { imageFrr } from '../../test/support/site/frr-versions.ts'
import { frrFlagsOf, openSite as openMachines } from '../../test/support/site/site.ts'
import type { Netns } from '../../tools/lab/netns.ts'
import { buildProgram } from '../program.ts'
import { balancerCommand } from './balancer.ts'
import { NEW_ADDRESSES } from './changes.ts'
import { nodeName } from './objects.ts'
import { auditFlags, RequestLog } from './request-log.ts'

/** Not the network between the node and its router. */
const addressAt = (at: number) => `203.0.113.${at}`
const LINK = 'api'
const SERVER = addressAt(100)
const PORTS = { balancer: 7443, first: 6443, second: 6444 }
/** Each Service with the policy Local takes one, and the default range has 2,768. */
const MORE_NODE_PORTS = '--service-node-port-range=20000-32767'
/** As kubeadm sets it. Without it, the version of a kind without changes grows old, and no other server continues its watch. */
const ETCD_PROGRESS = ['ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL', '5s'] as const

export interface Machine {
  readonly component: Component
  readonly netns: Netns
}

export class Site extends ControlPlane {
  readonly machines: { readonly controller: Machine; readonly speaker: Machine }
  readonly node: FrrPair
  readonly requests: RequestLog
  /** The components use this API server while it runs, and `server` otherwise. */
  readonly #second: Daemon

  constructor(
    parts: ConstructorParameters<typeof ControlPlane>[0],
    rest: Pick<Site, 'machines' | 'node' | 'requests'> & { readonly second: Daemon },
  ) {
    super(parts)
    this.machines = rest.machines
    this.node = rest.node
    this.requests = rest.requests
    this.#second = rest.second
  }

  /** Restarts the API server that the components use. The other one goes on. */
  async restartOneServer(): Promise<void> {
    await this.#second.stop('SIGTERM')
    await this.startSecond()
    await this.useBothServers()
  }

  /** Restarts both, one after the other is away, so that no server remembers what was before. */
  async restartAllServers(): Promise<void> {
    await this.#second.stop('SIGTERM')
    await this.server.stop()
    await this.server.start()
    await this.startSecond()
  }

  async startSecond(): Promise<void> {
    await this.#second.start(() => answers(this.control, PORTS.second))
  }

  /**
   * Asks both for every custom resource. A server begins to remember the changes of one when the first client asks; in a
   * cluster, the speakers of other nodes do so at once.
   */
  async useBothServers(): Promise<void> {
    const { token } = await this.server.access()
    const paths = Object.values(RESOURCES)
      .filter(({ apiVersion }) => apiVersion.includes('metallb.io'))
      .map((resource) => pathOf(resource, { namespace: NAMESPACE }))
    for (const port of [PORTS.first, PORTS.second]) {
      const urls = paths.map((path) => `https://${SERVER}:${port}${path}?limit=1`)
      await this.control.exec(['curl', '-sk', '-H', `Authorization: Bearer ${token}`, ...urls])
    }
  }

  /** Breaks all connections of the components to the API server, which forgets nothing. */
  async cutConnections(): Promise<void> {
    for (const { netns } of Object.values(this.machines)) {
      await netns.exec(['ss', '--kill', '--tcp', 'dst', SERVER])
    }
  }
}

const answers = (netns: Netns, port: number): Promise<boolean> =>
  netns.exec(['curl', '-skf', `https://${SERVER}:${port}/readyz`]).then(
    () => true,
    () => false,
  )

export async function openSite(): Promise<Site> {
  await using stack = new AsyncDisposableStack()
  const base = stack.use(await openMachines(await imageFrr()))
  const { net, dir } = base
  const command = await base.use(await buildProgram()).command()
  const attach = (netns: Netns, at: number) =>
    base.attach(netns, [`${addressAt(at)}/24`], { ifname: LINK })

  const control = await net.addNetns('control')
  await attach(control, 100)
  const users = ['controller', 'speaker'].map(accountOf)
  const inside = { netns: control, address: SERVER }
  const serverDir = join(dir, 'server')
  await mkdir(serverDir)
  const flags = [...(await auditFlags(serverDir)), MORE_NODE_PORTS]
  process.env[ETCD_PROGRESS[0]] = ETCD_PROGRESS[1]
  const server = base.use(await startApiServer({ dir: serverDir, inside, users, flags }))
  const client = base.use(openClient(await kubeconfigAccess(server.kubeconfig)))
  const requests = base.use(await RequestLog.open(serverDir))
  const besides = (name: string, argv: readonly string[]) => {
    const daemon = new Daemon({ name, dir: serverDir, argv, netns: control })
    base.defer(() => daemon.stop('SIGKILL'))
    return daemon
  }
  const apiServer = await programPath('kube-apiserver')
  const place = { address: SERVER, port: PORTS.second }
  const argv = [apiServer, ...serverFlags(place, 'unix://etcd.sock:1'), ...flags]
  const second = besides('second-apiserver', argv)
  const targets = [PORTS.second, PORTS.first]
  const balancer = besides('balancer', balancerCommand(PORTS.balancer, targets))
  await balancer.start(() => answers(control, PORTS.balancer))

  const machine = async (name: 'controller' | 'speaker', netns: Netns, ...args: string[]) => {
    const login = await server.access(accountOf(name), 'inside')
    const url = `https://${SERVER}:${PORTS.balancer}`
    const start = await inPod(command, { ...login, url }, join(dir, name))
    const component = new Component({
      netns,
      dir,
      name,
      args: [name, '--port', '0', ...args],
      program: start,
    })
    base.defer(() => component.end())
    return { netns, component }
  }
  const far = await net.addNetns('other')
  await attach(far, 101)
  const controller = await machine('controller', far)
  const node = await addFrrPair(base, { neighbor: NEIGHBOR })
  await attach(node.netns, 102)
  const frrFlags = frrFlagsOf(node.frr)
  const speaker = await machine('speaker', node.netns, '--node-name', nodeName(0), ...frrFlags)

  const machines = { controller, speaker }
  const parts = { site: base, control, server, client, controller: controller.component }
  const site = new Site(parts, { machines, node, requests, second })
  await site.install()
  await site.startSecond()
  await site.apply(poolText() + poolText('new', NEW_ADDRESSES, { autoAssign: false }))
  await site.apply(advertisementText() + peerText())
  stack.move()
  return site
}

/** Bytes that a machine has exchanged with the API server, headers and TLS included. */
export async function bytesOf({ netns }: Machine): Promise<number> {
  const paths = ['rx', 'tx'].map((way) => `/sys/class/net/${LINK}/statistics/${way}_bytes`)
  const counters = (await netns.exec(['cat', ...paths])).split('\n')
  return counters.reduce((sum, bytes) => sum + Number(bytes), 0)
}
