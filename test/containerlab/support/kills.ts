// Ends a node's Pod or one of its containers in several ways, and reads how each router changes the node's
// routes. The tests limit the times, and bench/pod-ends.ts prints a table of them.
import assert from 'node:assert/strict'
import { bareAddress, legOf } from '../../../tools/lab/topology.ts'
import type { Fleet } from './fleet.ts'
import { nodesAt, patiently } from './fleet-checks.ts'
import { type RouteChange, traceRoutes } from './route-trace.ts'
import type { RouterContainer } from './router-container.ts'
import type { SpeakerPod } from './speaker-pod.ts'

/**
 * Each function returns when the Pod is complete again, with the time at which the Pod or container ended.
 */
export const KILLS = {
  'the speaker is killed': (pod: SpeakerPod) => pod.kill('speaker'),
  'FRR is killed': (pod: SpeakerPod) => pod.kill('frr'),
  'the Pod is deleted and recreated': (pod: SpeakerPod) => recreate(pod, { isKilled: false }),
  'the Pod is killed and recreated': (pod: SpeakerPod) => recreate(pod, { isKilled: true }),
} as const

export type Kill = keyof typeof KILLS

async function recreate(pod: SpeakerPod, how: { readonly isKilled: boolean }): Promise<number> {
  const at = await pod.delete(how)
  await pod.recreated()
  return at
}

/** How one router reacted. */
export interface Reaction {
  readonly router: string
  /** True when the node needed a new session. */
  readonly hasDropped: boolean
  /**
   * Time from the end of the Pod or container until the router forwarded nothing to the node, and until it
   * did again.
   */
  readonly lostMs?: number
  readonly backMs?: number
}

export interface KillOptions {
  readonly node: string
  readonly prefix: string
}

export async function reactionsTo(
  fleet: Fleet,
  how: Kill,
  { node, prefix }: KillOptions,
): Promise<Reaction[]> {
  await using stack = new AsyncDisposableStack()
  const traces = await Promise.all(
    fleet.routers.map(async ({ netns }) => stack.use(await traceRoutes(netns))),
  )
  const before = await Promise.all(
    fleet.routers.map((router) =>
      patiently(async () => {
        await uses(fleet, router, { node, prefix })
        return await sessionOf(fleet, router, node)
      }),
    ),
  )
  const at = await KILLS[how](fleet.pod(node))
  return await Promise.all(
    fleet.routers.map(async (router, index) => {
      await uses(fleet, router, { node, prefix })
      const hasDropped = (await sessionOf(fleet, router, node)) !== before[index]
      const changes = traces[index]!.changes.filter((one) => one.at >= at && one.prefix === prefix)
      const times = lossOf(changes, bareAddress(legOf(nodeOf(fleet, node), router.spec.lan).v4))
      return {
        router: `${router.spec.name} (${router.spec.implementation.toUpperCase()})`,
        hasDropped,
        ...(times && { lostMs: times.lostAt - at, backMs: times.backAt - at }),
      }
    }),
  )
}

/** Waits until the router has a session with the node, with BFD, and forwards to it. */
async function uses(
  fleet: Fleet,
  router: RouterContainer,
  { node, prefix }: KillOptions,
): Promise<void> {
  const addresses = [...nodesAt(fleet, router)].filter(([, name]) => name === node)
  await patiently(async () => {
    const sessions = await router.sessions()
    for (const [address] of addresses) {
      const session = sessions.find(({ peer }) => peer === address)
      assert.ok(
        session?.established && session.bfdUp,
        `${router.spec.name} has no session with ${address}`,
      )
    }
    const hop = bareAddress(legOf(nodeOf(fleet, node), router.spec.lan).v4)
    const routes = await router.netns.exec(['ip', 'route', 'show', prefix])
    assert.match(
      routes,
      new RegExp(`\\bvia ${hop}\\b`),
      `${router.spec.name} does not forward to ${node}`,
    )
  })
}

const nodeOf = ({ network }: Fleet, name: string) => {
  const node = network.nodes.find((one) => one.name === name)
  assert(node, `there is no node ${name}`)
  return node
}

/** A number that differs for every new session with the node. */
async function sessionOf(fleet: Fleet, router: RouterContainer, node: string): Promise<number> {
  const address = bareAddress(legOf(nodeOf(fleet, node), router.spec.lan).v4)
  const { sessions } = await router.countsFor(address)
  assert.ok(sessions > 0, `${router.spec.name} has no session with ${node}`)
  return sessions
}

/**
 * The first time that a route lost a next hop, and the last time that it got it back. Undefined if it never
 * lost it.
 */
function lossOf(
  changes: readonly RouteChange[],
  hop: string,
): { lostAt: number; backAt: number } | undefined {
  const lost = changes.findIndex(({ nextHops }) => !nextHops.includes(hop))
  if (lost === -1) return undefined
  // The route has the next hop now, so a later change must have brought it back.
  const lastWithout = changes.findLastIndex(({ nextHops }) => !nextHops.includes(hop))
  const back = changes[lastWithout + 1]
  assert(back, `no change brought ${hop} back`)
  return { lostAt: changes[lost]!.at, backAt: back.at }
}
