// A cluster whose tenants write Services and EndpointSlices, with the real plans of the controller and of all speakers.
// It reports only what others can see: the statuses, the routes that each router gets, and the nodes that answer on the LAN.
import { ALLOCATED_FROM_POOL } from '../../../src/api/annotations.ts'
import type { AnyObject } from '../../../src/api/kinds.ts'
import { refOf } from '../../../src/config/parse.ts'
import type { L2World } from '../../../src/reconciler/speaker/election/l2-world.ts'
import { Layer2Planner } from '../../../src/reconciler/speaker/election/plan-layer2.ts'
import { joinPlans, type SpeakerPlan } from '../../../src/reconciler/speaker/plan.ts'
import { BgpPlanner } from '../../../src/reconciler/speaker/plan-bgp.ts'
import { bgpAd, l2Ad, node, PLAN_FLAGS, peer, pool, service, slice } from './build.ts'
import { ControllerRun } from './controller-run.ts'

export const NODES = ['n1', 'n2', 'n3']
export const ROUTERS = ['10.0.0.1', '10.0.0.2']
export const GRACE_MS = 10_000
const GATEWAY_CLASS = 'example.com/gateway'

export interface Advertisement {
  readonly aggregates?: true
  /** Absent: all Services. */
  readonly tier?: string
  readonly routers: readonly string[]
  readonly community: string
}

export interface SetUp {
  readonly localSharing: boolean
  readonly ads: readonly Advertisement[]
}

export interface TenantSpec {
  readonly sharing: string
  /** Empty: no selector. */
  readonly app: string
  readonly isLocal: boolean
  readonly port: number
  readonly families: readonly (4 | 6)[]
  readonly tier: string
  readonly isGateway: boolean
  /** Empty: any address. */
  readonly named: readonly string[]
}

export interface TenantService extends TenantSpec {
  readonly namespace: string
  readonly name: string
  readonly created: number
  readonly pods: readonly string[]
}

export interface Route {
  readonly router: string
  readonly node: string
  readonly prefix: string
  readonly communities: readonly string[]
}

interface WrittenStatus {
  readonly ips: readonly string[]
  /** Absent: Ferrule. */
  readonly writer?: string
}

export class TenantCluster {
  readonly controller: ControllerRun
  readonly #speakers = NODES.map(() => [new BgpPlanner(), new Layer2Planner()] as const)

  constructor({ localSharing, ads }: SetUp) {
    const addresses = ['192.0.2.0/29', '2001:db8::/125']
    this.controller = new ControllerRun(
      pool('pool', { addresses, localSharing, extraClasses: [GATEWAY_CLASS] }),
      l2Ad('lan'),
      ...NODES.map((name) => node(name)),
      ...ROUTERS.map((at) => peer(at, { peerAddress: at, dualStackAddressFamily: true })),
      ...ads.map(({ aggregates, tier, routers, community }, at) =>
        bgpAd(`ad${at}`, {
          peers: routers,
          communities: [community],
          ...(aggregates && { aggregationLength: 29, aggregationLengthV6: 125 }),
          ...(tier && { serviceSelectors: [{ matchLabels: { tier } }] }),
        }),
      ),
    ).withGracePeriod(GRACE_MS)
  }

  /** The controller has not seen the write when this returns. Without `status`, the Service keeps its own. */
  write(tenant: TenantService, status?: WrittenStatus): void {
    const { namespace, name, created, families, named } = tenant
    const stored = this.world().services.get(`${namespace}/${name}`)
    const pool =
      status && !status.writer ? 'pool' : stored?.metadata.annotations[ALLOCATED_FROM_POOL]
    const writer = status ? status.writer : stored?.metadata.statusWriter
    const spec = {
      externalTrafficPolicy: tenant.isLocal ? 'Local' : 'Cluster',
      selector: tenant.app ? { app: tenant.app } : {},
      ports: [tenant.port],
      clusterIPs: families.map((family) => (family === 4 ? '10.96.0.1' : 'fd00::1')),
      ipFamilies: families.map((family) => `IPv${family}`),
      ipFamilyPolicy: families.length > 1 ? 'RequireDualStack' : 'SingleStack',
      ...(tenant.isGateway && { loadBalancerClass: GATEWAY_CLASS }),
    }
    const meta = {
      namespace,
      uid: String(created),
      created: new Date(created).toISOString(),
      labels: { tier: tenant.tier },
      annotations: {
        ...(tenant.sharing && { 'metallb.io/allow-shared-ip': tenant.sharing }),
        ...(named.length > 0 && { 'metallb.io/loadBalancerIPs': named.join() }),
        ...(pool && { [ALLOCATED_FROM_POOL]: pool }),
      },
      ips: status?.ips ?? stored?.status.loadBalancer.ingress.map(({ ip }) => ip!) ?? [],
      ...(writer && { writer }),
    }
    const endpoints = tenant.pods.map((nodeName) => ({ nodeName, addresses: ['10.1.0.1'] }))
    const objects: AnyObject[] = [service(name, spec, meta), slice(name, endpoints, { namespace })]
    this.controller.snapshot.update(objects.map((object) => ({ ref: refOf(object), object })))
  }

  remove({ namespace, name }: TenantService): void {
    const objects = [service(name, {}, { namespace }), slice(name, [], { namespace })]
    this.controller.snapshot.update(objects.map((object) => ({ ref: refOf(object) })))
  }

  world(name = NODES[0]!): L2World {
    const { snapshot, now } = this.controller
    return { ...snapshot.world(now), ...PLAN_FLAGS, node: name, hostname: name }
  }

  /** By the key of the Service. Another program's status counts only with the controller's confirmation. */
  addresses(): Map<string, string[]> {
    const confirmed = [...this.world().services].filter(
      ([, { metadata }]) => ALLOCATED_FROM_POOL in metadata.annotations,
    )
    return new Map(
      confirmed.map(([key, { status }]) => [key, status.loadBalancer.ingress.map(({ ip }) => ip!)]),
    )
  }

  /** The planners keep their caches from call to call. */
  plans(): SpeakerPlan[] {
    return this.#speakers.map(([bgp, layer2], at) => {
      const world = this.world(NODES[at])
      return joinPlans(bgp.plan(world), layer2.plan(world))
    })
  }
}

export const routesIn = (plans: readonly SpeakerPlan[]): Route[] =>
  plans.flatMap(({ node, frr }) =>
    frr.routers[0]!.networks.flatMap(({ prefix, class: { members } }) =>
      [...members].map(([router, { communities }]) => ({ router, node, prefix, communities })),
    ),
  )

export const answeringIn = (plans: readonly SpeakerPlan[], address: string): string[] =>
  plans.flatMap(({ node, l2 }) =>
    l2!.addresses.some((at) => at.address.text === address) ? node : [],
  )
