// A watched node with two sessions, and the checks of what its speaker reports when one is lost and comes back.

import assert from 'node:assert/strict'
import type {
  BgpSessionStateStatus,
  ServiceBgpStatusStatus,
} from '../../../src/api/status-kinds.ts'
import { eventually } from '../../support/harness/eventually.ts'
import {
  bgpAd,
  build,
  node,
  peer,
  pool,
  service,
  slice,
  world,
} from '../../support/objects/build.ts'
import type { FrrVersion } from '../../support/site/frr-versions.ts'
import {
  NODE,
  NODE_ASN,
  openWatchedNode,
  ROUTER_ASN,
  ROUTERS,
  type Router,
} from './watched-node.ts'

/** More rounds give better times: `ROUNDS=5`. */
const ROUNDS = Number(process.env.ROUNDS ?? 1)
export const NAMES = ['tor-0', 'tor-1']
const spec = (at: number, more = {}) => ({
  myASN: NODE_ASN,
  peerASN: ROUTER_ASN,
  peerAddress: ROUTERS[at],
  connectTime: '1s',
  ...more,
})
const WORLD = world([
  ...[node(NODE), pool('p', ['192.0.2.0/24']), bgpAd('all')],
  build('BFDProfile', 'fast', { spec: { receiveInterval: 100, transmitInterval: 100 } }),
  peer('tor-0', spec(0)),
  peer('tor-1', spec(1, { bfdProfile: 'fast' })),
  service('web', {}, { ips: ['192.0.2.1'] }),
  slice('web', [{ nodeName: NODE, addresses: ['10.1.0.1'] }]),
])

export type SessionSite = Awaited<ReturnType<typeof openSessionSite>>

/** Only the session with `tor-1` has BFD. Resolves when both sessions are up. */
export async function openSessionSite(version: FrrVersion) {
  await using stack = new AsyncDisposableStack()
  const node = stack.use(await openWatchedNode(version, WORLD))

  const isUp = (name: string) => node.component.sessions().find((one) => one.name === name)?.isUp
  const statusOf = (name: string) => {
    const states = node.statuses<BgpSessionStateStatus>('BGPSessionState')
    return states.find((one) => one.peer === ROUTERS[NAMES.indexOf(name)])
  }
  const stateOf = (name: string) => statusOf(name)?.bgpStatus
  const announcedTo = () =>
    node
      .statuses<ServiceBgpStatusStatus>('ServiceBGPStatus')
      .map(({ receivedBy }) => receivedBy?.join())
  /** With or without a session, like MetalLB. */
  const configured = () =>
    node.statuses<ServiceBgpStatusStatus>('ServiceBGPStatus').map(({ peers }) => peers?.join())
  const allUp = async () => {
    await eventually(() => assert.deepEqual(announcedTo(), [NAMES.join()]))
    for (const name of NAMES) {
      await eventually(() => assert.equal(stateOf(name), 'Established'))
    }
    // BFD comes up after BGP, and can only go down from then on.
    await eventually(() => assert.equal(statusOf('tor-1')?.bfdStatus, 'up'))
  }

  /** One check for each effect of a session that went up or down. */
  const effectsOf = (name: string, event: 'sessionUp' | 'sessionDown') => {
    const line = `${event} ${name}`
    const [logged, reported] = [count(node.logged, line), count(node.events, line)]
    const bfd = `${event.replace('session', 'bfd')} ${name}`
    const watched = count(node.logged, bfd)
    const bfdToo = { bfd: () => assert.equal(count(node.logged, bfd), watched + 1) }
    return {
      ...(name === 'tor-1' ? bfdToo : {}),
      seen: () => assert.equal(isUp(name), event === 'sessionUp'),
      log: () => assert.equal(count(node.logged, line), logged + 1),
      event: () => assert.equal(count(node.events, line), reported + 1),
      state: () => assert.equal(stateOf(name) === 'Established', event === 'sessionUp'),
    }
  }

  /** The loss is reported once, and the statuses follow. */
  async function assertLoss(name: string, { lose, restore }: Loss): Promise<void> {
    for (let round = 0; round < ROUNDS; round++) {
      const other = NAMES.find((one) => one !== name)
      const down = effectsOf(name, 'sessionDown')
      await lose()
      await allHold({ ...down, statuses: () => assert.deepEqual(announcedTo(), [other]) })
      assert.deepEqual(configured(), [NAMES.join()])
      const up = effectsOf(name, 'sessionUp')
      await restore()
      await allHold({ ...up, statuses: () => assert.deepEqual(announcedTo(), [NAMES.join()]) })
      await allUp()
    }
  }

  await allUp()
  stack.move()
  return Object.assign(node, { isUp, allUp, effectsOf, assertLoss })
}

interface Loss {
  lose(): Promise<void>
  restore(): Promise<void>
}

export const linkLossOf = ({ netns, ifname }: Router): Loss => ({
  lose: () => netns.ip(`link set ${ifname} down`),
  restore: () => netns.ip(`link set ${ifname} up`),
})

export async function allHold(checks: Record<string, () => void>): Promise<void> {
  for (const check of Object.values(checks)) await eventually(check)
}

export const count = (lines: readonly string[], line: string): number =>
  lines.filter((one) => one === line).length
