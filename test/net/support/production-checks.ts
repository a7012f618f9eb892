// Reads the state of the production guide's two routers, and waits for the states that its tests expect.

import assert from 'node:assert/strict'
import type { TestContext } from 'node:test'
import type { LabFrr } from '../../../tools/lab/frr.ts'
import { frrState, type RouterState } from '../../../tools/lab/router-state.ts'
import { bareAddress } from '../../../tools/lab/topology.ts'
import { eventually } from '../../support/harness/eventually.ts'
import { assertWithinLimit } from '../../support/harness/limit.ts'
import type { ProductionSite } from './production-site.ts'

/** A rejected session comes back only after connectTime, and FRR's daemons are slow on a busy machine. */
export const PATIENCE_MS = 180_000
export const WEB = '10.100.0.1/32'
export const ALL = ['n1', 'n2', 'n3']
export const ROUTERS = ['r1', 'r2'] as const

export interface Summary {
  readonly peers: Readonly<
    Record<string, { readonly pfxRcd: number; readonly pfxSnt: number; readonly state: string }>
  >
}

const states = ({ r1, r2 }: ProductionSite): ReadonlyMap<string, RouterState> =>
  new Map([
    ['r1', frrState(r1)],
    ['r2', r2],
  ])

const nodesByAddress = ({ lab }: ProductionSite): ReadonlyMap<string, string> =>
  new Map(lab.topology.nodes.map(({ name, legs }) => [bareAddress(legs[0]!.v4), name]))

/** Lines such as `10.100.0.1/32 n1 200 64512:1100`: prefix, node, local preference, communities. Sorted. */
export async function routesAt(site: ProductionSite, router: string): Promise<string[]> {
  const names = nodesByAddress(site)
  const paths = await states(site).get(router)!.paths()
  return paths
    .map(({ prefix, nextHop, localPref, communities }) =>
      [prefix, names.get(nextHop) ?? nextHop, localPref, ...communities].join(' '),
    )
    .sort()
}

/** The nodes that the router's kernel distributes packets to this prefix over. */
export async function spreadAt(
  site: ProductionSite,
  router: string,
  prefix = WEB,
): Promise<string[]> {
  interface Route {
    readonly gateway?: string
    readonly nexthops?: readonly { readonly gateway: string }[]
  }
  const text = await site.netns(router).exec(['ip', '-j', 'route', 'show', prefix])
  const routes = JSON.parse(text || '[]') as Route[]
  const names = nodesByAddress(site)
  const hops = routes.flatMap(({ gateway, nexthops }) => nexthops ?? (gateway ? [{ gateway }] : []))
  return hops.map(({ gateway }) => names.get(gateway) ?? gateway).sort()
}

/** The nodes that have an established session with this router, watched by BFD. */
export async function watchedAt(site: ProductionSite, router: string): Promise<string[]> {
  const names = nodesByAddress(site)
  const sessions = await states(site).get(router)!.sessions()
  return sessions
    .filter(({ established, bfdUp }) => established && bfdUp)
    .map(({ peer }) => names.get(peer) ?? peer)
    .sort()
}

export async function becomes<T>(look: () => Promise<T>, wanted: T): Promise<void> {
  await eventually(async () => assert.deepEqual(await look(), wanted), PATIENCE_MS)
}
export const summaryOf = (frr: LabFrr) => frr.show<Summary>('show bgp ipv4 unicast summary')

/** The number of nodes that have an established session with this router. */
export async function sessionsOf(site: ProductionSite, router: string): Promise<number> {
  const summaries = await Promise.all([...site.nodes.values()].map(summaryOf))
  return summaries.filter(({ peers }) => peers[router]?.state === 'Established').length
}

/** Waits until both routers distribute the packets of the first Service over exactly these nodes. */
export async function routersUse(site: ProductionSite, nodes: readonly string[]): Promise<void> {
  for (const router of ROUTERS) await becomes(() => spreadAt(site, router), [...nodes])
}

/** Waits until every session is up and watched by BFD at both ends, and both routers use every node. */
export async function settled(site: ProductionSite): Promise<void> {
  for (const router of ROUTERS) await becomes(() => watchedAt(site, router), ALL)
  const watched = async () => {
    const peers = await Promise.all(
      [...site.nodes.values()].map((frr) => frr.show<{ status: string }[]>('show bfd peers')),
    )
    return peers.flat().map(({ status }) => status)
  }
  await becomes(watched, Array(ROUTERS.length * ALL.length).fill('up'))
  await routersUse(site, ALL)
}

export async function withoutNode(
  t: TestContext,
  site: ProductionSite,
  name: string,
): Promise<void> {
  const lan = site.lab.net.lan('rack')
  await lan.cut(site.netns(name))
  const others = ALL.filter((one) => one !== name)
  await timed(t, 'out', 'both routers stop using a silent node', () => routersUse(site, others))
  await lan.heal(site.netns(name))
  await timed(t, 'back', 'both routers use it again', () => routersUse(site, ALL))
}

/** The number of packets that the router's kernel dropped because their TTL was too low. */
export async function droppedForTtl(site: ProductionSite, router: string): Promise<number> {
  const text = await site.netns(router).exec(['cat', '/proc/net/netstat'])
  const [names = [], values = []] = text
    .split('\n')
    .filter((line) => line.startsWith('TcpExt:'))
    .map((line) => line.split(' '))
  return Number(values[names.indexOf('TCPMinTTLDrop')])
}

/** BFD and FRR need a second or two to take a node out. A new session also waits for FRR's start and for connectTime. */
const LIMITS_MS = { out: 5_000, back: 30_000 } as const

export async function timed(
  t: TestContext,
  direction: keyof typeof LIMITS_MS,
  what: string,
  wait: () => Promise<void>,
): Promise<void> {
  const began = performance.now()
  await wait()
  assertWithinLimit(t, {
    what,
    value: performance.now() - began,
    limit: LIMITS_MS[direction],
    unit: 'ms',
  })
}
