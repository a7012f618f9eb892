// A simulated cluster: its objects as the API server has them. Each node gets its own copy, late or never.
import type { World } from '../../../src/config/world.ts'
import { type Claim, holdersIn } from '../../../src/kube/cluster/service-reports.ts'
import type { Holders, OwnershipMode } from '../../../src/reconciler/speaker/election/l2-world.ts'
import * as build from '../../support/objects/build.ts'
import type { Lan } from './lan.ts'
import { SimNode, type SpeakerVersion, serviceKeyOf } from './node.ts'

export interface SimService {
  readonly address: string
  readonly isLocal: boolean
  /** The nodes with a Pod. */
  readonly pods: readonly string[]
}

export interface ObjectsCopy {
  readonly version: number
  readonly services: ReadonlyMap<string, SimService>
  readonly world: World
  readonly holders: Holders
}

export interface SimClusterOptions {
  readonly name: string
  readonly firstId: number
  readonly mode: OwnershipMode
  readonly versions: readonly SpeakerVersion[]
}

export class SimCluster {
  readonly mode: OwnershipMode
  readonly nodes: readonly SimNode[]
  objects: ObjectsCopy
  #statuses: readonly Claim[] = []

  constructor(lan: Lan, { name, firstId, mode, versions }: SimClusterOptions) {
    this.mode = mode
    const names = versions.map((_, at) => `${name}${at + 1}`)
    const world = build.world([
      build.pool('lan', ['192.0.2.0/25', '2001:db8::/120']),
      build.l2Ad('lan'),
      build.build('Namespace', build.NAMESPACE, {}, { uid: `uid-of-${name}` }),
      ...names.map((node) => build.node(node)),
    ])
    this.objects = { version: 1, services: new Map(), world, holders: new Map() }
    this.nodes = versions.map(
      (version, at) =>
        new SimNode(lan, { cluster: this, id: firstId + at, name: names[at]!, version }),
    )
    for (const node of this.nodes) node.peers = this.nodes
  }

  put(service: SimService): void {
    const { address, isLocal, pods } = service
    const { world, services } = this.objects
    const key = serviceKeyOf(address)
    const name = key.split('/')[1]!
    const spec = { externalTrafficPolicy: isLocal ? 'Local' : 'Cluster' }
    const object = world.services.get(key) ?? build.service(name, spec, { ips: [address] })
    const endpoints = pods.map((nodeName, at) => ({ nodeName, addresses: [`10.244.0.${at + 1}`] }))
    const sorted = [...new Map(world.services).set(key, object)].sort(([a], [b]) =>
      a < b ? -1 : 1,
    )
    const slices = new Map(world.slices).set(key, [build.slice(name, endpoints)])
    this.#publish({
      services: new Map(services).set(address, service),
      world: { ...world, services: new Map(sorted), slices },
    })
  }

  /** Makes the ServiceL2Status objects of a node exactly these. */
  setStatuses(node: string, services: readonly string[]): void {
    this.removeStatuses((claim) => claim.node === node && !services.includes(claim.service))
    for (const service of services) {
      if (this.objects.holders.get(service)?.has(node)) continue
      this.#statuses = [...this.#statuses, { service, node, since: this.objects.version }]
      this.#publish({ holders: holdersIn(this.#statuses) })
    }
  }

  removeStatuses(isRemoved: (claim: Claim) => boolean): void {
    if (!this.#statuses.some(isRemoved)) return
    this.#statuses = this.#statuses.filter((claim) => !isRemoved(claim))
    this.#publish({ holders: holdersIn(this.#statuses) })
  }

  #publish(change: Partial<ObjectsCopy>): void {
    this.objects = { ...this.objects, ...change, version: this.objects.version + 1 }
    for (const node of this.nodes) node.watch()
  }
}
