import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  BAD_POOL,
  controllerIn,
  speakerIn,
  worldOf,
} from '../../test/support/monitoring/status-scenes.ts'
import { bgpAd, node, pool, service, slice, world } from '../../test/support/objects/build.ts'
import { problemAt, STOPS_ROLLOUT } from '../config/problem.ts'
import type { ProcessStatus } from '../report/process-status.ts'
import { headlineOf } from './headline.ts'
import { remember, startMemory } from './memory.ts'

/** The headline after a healthy state. */
function headline(status: ProcessStatus): string {
  const before = status.speaker ? { speaker: speakerIn({ upAt: 1 }) } : {}
  const memory = remember(remember(startMemory(0), before, 10), status, 20)
  const { mood, text, since, because } = headlineOf(memory, 20_000)
  const rest = [since === undefined ? '' : ` since ${since}`, because ? ` (${because})` : '']
  return `${mood}: ${text}${rest.join('')}`
}

const well = speakerIn()
const down = (...names: string[]) =>
  speakerIn({ down: Object.fromEntries(names.map((name) => [name, 'Peer closed the session'])) })
const silent = speakerIn({ silent: new Map([['bgpd', 'connection refused']]) })
const bad = worldOf(BAD_POOL)
const asking = worldOf([service('asks', { loadBalancerIP: '203.0.113.9' }, { namespace: 'shop' })])
const STOP = problemAt({ kind: 'BGPPeer', namespace: 'm', name: 'tor' }, '', STOPS_ROLLOUT, '')
const given = controllerIn(worldOf())

for (const [status, expected] of [
  [{ unready: 'no pass has succeeded yet' }, 'idle: Starting: no pass has succeeded yet'],
  [
    { unready: 'wrong', speaker: { ...well, plan: { ...well.plan!, problems: [STOP] } } },
    'bad: BGPPeer m/tor stops the rollout (wrong)',
  ],
  [{ speaker: well }, 'well: All is well: 3 of 3 sessions up, 11 addresses announced'],
  [
    { speaker: down('tor-b') },
    'bad: 2 of 3 sessions up: tor-b is down since 20 (Peer closed the session)',
  ],
  [{ speaker: down('tor-b', 'tor-c') }, 'bad: 1 of 3 sessions up: tor-b and tor-c are down'],
  [
    { speaker: down('tor-b'), outage: 'no route' },
    'bad: 2 of 3 sessions up: tor-b is down since 20 (Peer closed the session)',
  ],
  [{ speaker: silent }, "bad: FRR's bgpd does not answer: connection refused since 20"],
  [{ speaker: { ...well, hasPolled: false } }, 'idle: FRR has not reported its sessions yet'],
  [
    { speaker: well, outage: 'no route' },
    'warn: The API server does not answer, so Ferrule continues with the last known objects: no route since 20',
  ],
  [
    { speaker: speakerIn({ world: bad }) },
    'warn: 3 of 3 sessions up, 11 addresses announced, but 1 problem: IPAddressPool metallb-system/guests (invalid CIDR "203.0.113.0/33": write a prefix like 192.0.2.0/24 or a range like 192.0.2.1-192.0.2.9)',
  ],
  [
    { speaker: speakerIn({ world: world([node('node-a')]) }) },
    'well: All is well: no address announced',
  ],
  [{ controller: given }, 'well: 11 of 11 Services have an address'],
  [
    { controller: controllerIn(asking) },
    'warn: 1 of 12 Services waits for an address: shop/asks (no pool contains the address: 203.0.113.9)',
  ],
  [{ controller: controllerIn(worldOf(), false) }, 'idle: Standby: another controller leads'],
  [
    { speaker: well, controller: given },
    'well: All is well: 3 of 3 sessions up, 11 addresses announced, 11 of 11 Services have an address',
  ],
  [{}, 'idle: This process only serves webhooks'],
] as const) {
  test(expected, () => assert.equal(headline(status), expected))
}

test('a node without peers announces nothing over BGP', () => {
  const selected = [
    pool('p', ['192.0.2.1/32']),
    bgpAd('all'),
    service('web', {}, { ips: ['192.0.2.1'] }),
  ]
  const on = [{ nodeName: 'node-a', addresses: ['10.1.0.1'] }]
  const speaker = speakerIn({ world: world([node('node-a'), ...selected, slice('web', on)]) })
  assert.equal(headline({ speaker }), 'well: All is well: no address announced')
})

test('a speaker that does not hear all others yet is still listening, and then misses them', () => {
  const speaker = speakerIn({ unheard: ['node-b'], upAt: 20_000 })
  const textAt = (now: number) =>
    headlineOf(remember(startMemory(0), { speaker }, 20_000), now).text
  const share = '3 of 3 sessions up, 11 addresses announced'
  assert.equal(textAt(21_000), `${share}, still listening for other speakers`)
  assert.equal(textAt(60_000), `${share}, but this speaker reaches 2 of 3 speakers`)
  const alone = remember(startMemory(0), { speaker: { ...speaker, speakers: [] } }, 20_000)
  assert.match(headlineOf(alone, 60_000).text, /still listening/)
})

test('names three of many sessions that are down', () => {
  const names = ['tor-a', 'tor-b', 'tor-c', 'tor-d', 'tor-e']
  const [one] = down('tor-a').sessions.filter(({ isUp }) => !isUp)
  const sessions = names.map((name, at) => ({ ...one!, name, peer: `10.0.0.${at}` }))
  assert.match(
    headline({ speaker: { ...well, sessions } }),
    /^bad: 0 of 5 sessions up: tor-a, tor-b, tor-c and 2 more are down$/,
  )
})
