// A controller with all its memory and a clock that the test sets. Its writes arrive at once, also those to pools.
import type { AnyObject } from '../../../src/api/kinds.ts'
import { refOf } from '../../../src/config/parse.ts'
import { RecentGifts } from '../../../src/ipam/gifts.ts'
import { GracePeriods } from '../../../src/ipam/grace-periods.ts'
import { Retention } from '../../../src/ipam/retention.ts'
import { writtenPoolStatus } from '../../../src/kube/source.ts'
import { WorldSnapshot } from '../../../src/process/snapshot.ts'
import {
  ControllerMemo,
  type ControllerPlan,
  type NodeReport,
  type NodeReports,
  planController,
  withAddressesGiven,
} from '../../../src/reconciler/controller/plan.ts'
import { NAMESPACE } from './build.ts'

const newMemory = (gracePeriodMs = 0) => ({
  memo: new ControllerMemo(),
  gifts: new RecentGifts(),
  grace: new GracePeriods(gracePeriodMs),
  retention: new Retention(),
})

export class ControllerRun {
  now = Date.UTC(2026, 0, 2)
  #gracePeriodMs = 0
  memory = newMemory()
  plan: ControllerPlan | undefined
  #reports: NodeReports | undefined
  /** The keys of the Services that a node answers for on layer 2. */
  readonly answered = new Set<string>()
  readonly snapshot = new WorldSnapshot({ namespace: NAMESPACE, lbClass: '' })

  constructor(...objects: AnyObject[]) {
    this.apply(...objects)
  }

  /** Restarts the controller with this period. Deleted pools still go at once. */
  withGracePeriod(ms: number): this {
    this.#gracePeriodMs = ms
    this.restart()
    return this
  }

  /** Like `kubectl apply`: an object keeps its status, and a Service the annotation of its pool. */
  apply(...objects: AnyObject[]) {
    this.snapshot.update(
      objects.map((object) => ({ ref: refOf(object), object: this.#withStatus(object) })),
    )
    return this.pass()
  }

  delete(...objects: AnyObject[]) {
    this.snapshot.update(objects.map((object) => ({ ref: refOf(object) })))
    return this.pass()
  }

  /** By node, such as `eth0=192.0.2.0/24`. The interface is optional. */
  report(networks: Record<string, readonly string[]>) {
    const parse = (text: string) => {
      const [network = '', name = 'eth0'] = text.split('=').reverse()
      return { network, interface: name }
    }
    const reports = Object.entries(networks).map(([node, all]) => [
      node,
      { networks: all.map(parse) },
    ])
    return this.reportStates(Object.fromEntries(reports))
  }

  /** By node. */
  reportStates(reports: Record<string, NodeReport>) {
    this.#reports = new Map(Object.entries(reports))
    return this.pass()
  }

  /** A new process knows only the objects. */
  restart() {
    this.memory = newMemory(this.#gracePeriodMs)
    this.plan = undefined
    return this.pass()
  }

  after(ms: number) {
    this.now += ms
    return this.pass()
  }

  /** For each Service its addresses and its reason, without the namespace `default`. */
  pass(): Record<string, string> {
    let hasWritten = true
    while (hasWritten) {
      const world = this.snapshot.world(this.now)
      const plan = planController(world, {
        ...this.memory,
        previous: this.plan,
        reports: this.#reports,
        isAnswered: (key) => this.answered.has(key),
      })
      this.plan = plan
      const { services } = withAddressesGiven(world, plan)
      const pools = [...plan.pools].map(([name, status]) => ({
        ...world.storedPools.get(`${NAMESPACE}/${name}`)!,
        status: writtenPoolStatus(status),
      }))
      this.snapshot.update(
        [...plan.writes.map(({ key }) => services.get(key)!), ...pools].map((object) => ({
          ref: refOf(object),
          object,
        })),
      )
      hasWritten = plan.writes.length > 0 || this.snapshot.world(this.now).config !== world.config
    }
    return Object.fromEntries(
      this.plan!.decisions.map(({ key, addresses, because }) => [
        key.replace('default/', ''),
        [...addresses, because ?? []].flat().join(' '),
      ]),
    )
  }

  decision(key: string) {
    return this.plan!.decisions.find((decision) => decision.key === key)!
  }

  pool(name: string) {
    return this.plan!.pools.get(name)!
  }

  #withStatus(object: AnyObject): AnyObject {
    const { services, storedPools } = this.snapshot.world(this.now)
    const key = `${object.metadata.namespace}/${object.metadata.name}`
    if (object.kind === 'IPAddressPool') return { ...storedPools.get(key), ...object }
    const before = object.kind === 'Service' ? services.get(key) : undefined
    const service = object as NonNullable<typeof before>
    if (!before || before.metadata.uid !== service.metadata.uid) return object
    const own = Object.entries(before.metadata.annotations).filter(([name]) =>
      name.endsWith('ip-allocated-from-pool'),
    )
    return {
      ...service,
      metadata: {
        ...service.metadata,
        annotations: { ...service.metadata.annotations, ...Object.fromEntries(own) },
      },
      status: service.metadata.statusWriter ? service.status : before.status,
    }
  }
}
