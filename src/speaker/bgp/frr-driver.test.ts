import assert from 'node:assert/strict'
import test from 'node:test'
import { rejectionOf } from '../../../test/support/frr/rejection.ts'
import {
  bfdProfile,
  bgpAd,
  build,
  extras,
  legacyPool,
  node,
  PLAN_FLAGS,
  peer,
  pool,
  service,
  slice,
  world,
} from '../../../test/support/objects/build.ts'
import type { World } from '../../config/world.ts'
import type { ApplyResult } from '../../frr/apply/apply.ts'
import { parseTree } from '../../frr/syntax/tree.ts'
import { Metrics } from '../../metrics/record.ts'
import { openLog } from '../../program/log.ts'
import { planSpeaker } from '../../reconciler/speaker/plan.ts'
import type { FrrEdge } from './conf-sender.ts'
import { FrrDriver } from './frr-driver.ts'

interface ConfLine {
  readonly context: string[]
  readonly line: string
}

/** A fake FRR that rejects any text with a line that matches `rejected`. */
class PickyFrr implements FrrEdge {
  text = ''
  rejected: RegExp = /^\b$/
  /** Rejected until the text contains what it removes. */
  rejectedRemoval: ConfLine | undefined
  isAway = false
  applied = 0
  readonly #listeners: (() => void)[] = []

  async apply(text: string): Promise<ApplyResult> {
    this.#reach()
    this.applied++
    const rejection = rejectionOf(text, this.rejected)
    if (rejection) return rejection
    const removal = this.rejectedRemoval
    if (removal && !text.includes(removal.line.slice(3))) {
      return { kind: 'rejected', ...removal, text: '', restored: true, daemon: 'bgpd' }
    }
    if (text === this.text) return { kind: 'unchanged' }
    this.text = text
    return { kind: 'applied', commands: 1, resets: [], ms: 1 }
  }

  async running() {
    this.#reach()
    return parseTree(this.text)
  }

  stored = async () => parseTree('')
  startSession = async () => true
  repairSession = async () => true
  storedSessions = async () => []
  storedExtras = async () => ''
  routerIds = async () => new Map()

  on(_event: 'change', listener: () => void): void {
    this.#listeners.push(listener)
  }

  restart(): void {
    for (const listener of this.#listeners) listener()
  }

  #reach(): void {
    if (this.isAway) throw new Error('cannot reach FRR at /x/bgpd.vty')
  }
}

const SPEAKER = { node: 'n1', hostname: 'n1', ...PLAN_FLAGS }

/** `before` is the driver of the last process. */
function start(before?: FrrDriver) {
  const stored = before?.accepted
  const lines: string[] = []
  const log = openLog('info', { write: (line) => lines.push(line) })
  const frr = new PickyFrr()
  const metrics = new Metrics({ speaker: true })
  const component = new FrrDriver({ frr, log, metrics })
  /** The plan that FRR runs, or the error that makes the speaker try again. */
  const apply = async (given: World) => {
    const own = { ...given, ...SPEAKER, acceptedBefore: stored && (() => stored) }
    const outcome = await component.apply(own, planSpeaker(own))
    if (outcome.error) throw outcome.error
    return outcome
  }
  return { frr, component, apply, lines, metrics }
}

const objects = (...peers: ReturnType<typeof peer>[]) => [
  ...[node('n1'), pool('p', ['192.0.2.0/24']), bgpAd('a'), ...peers],
  service('web', { clusterIP: '10.96.0.1' }, { ips: ['192.0.2.1'] }),
  slice('web', [{ nodeName: 'n1', addresses: ['10.1.0.1'] }]),
]
const good = peer('good', { peerAddress: '10.0.0.1' })
const bad = peer('bad', { peerAddress: '10.0.0.2', holdTime: '33s' })
const NEIGHBOR_LINE = /neighbor 10\.0\.0\.2 timers/
const NEIGHBOR_LINE_OF_33 = /neighbor 10\.0\.0\.2 timers \d+ 33/

test('a new peer that FRR rejects is left out and logged once, and the other peers are served', async () => {
  const { frr, component, apply, lines } = start()
  frr.rejected = NEIGHBOR_LINE
  const given = world(objects(good, bad))
  const { plan } = await apply(given)
  assert.match(frr.text, /neighbor 10\.0\.0\.1 remote-as/)
  assert.doesNotMatch(frr.text, /10\.0\.0\.2/)
  assert.equal(plan.peers.find(({ name }) => name === 'bad')?.because, 'refusedByFrr')
  assert.match(component.problems()[0]!.message, NEIGHBOR_LINE)
  const tries = frr.applied
  await apply(given)
  assert.equal(frr.applied, tries + 1, 'the rejected line is not sent again')
  assert.equal(lines.filter((line) => line.includes('FRR refused')).length, 1)
})

test('when FRR rejects a change of a peer, the peer keeps its old settings', async () => {
  const { frr, component, apply } = start()
  const before = peer('bad', { peerAddress: '10.0.0.2', holdTime: '90s' })
  await apply(world(objects(good, before)))
  frr.rejected = /neighbor 10\.0\.0\.2 timers \d+ 33/
  await apply(world(objects(good, bad)))
  assert.match(frr.text, /neighbor 10\.0\.0\.2 timers \d+ 90/)
  assert.equal(component.problems().length, 1)
})

test('the speaker tries a rejected peer again when the peer changes or FRR restarts', async () => {
  const { frr, component, apply } = start()
  frr.rejected = /neighbor 10\.0\.0\.2 timers \d+ 33/
  const given = world(objects(good, bad))
  await apply(given)
  await apply(world(objects(good, peer('bad', { peerAddress: '10.0.0.2', holdTime: '90s' }))))
  assert.match(frr.text, /neighbor 10\.0\.0\.2 timers/)
  assert.deepEqual(component.problems(), [])
  await apply(given)
  frr.rejected = /^\b$/
  frr.restart()
  await apply(given)
  assert.match(frr.text, /neighbor 10\.0\.0\.2 timers \d+ 33/)
  assert.deepEqual(component.problems(), [])
})

test('rejected lines are tried again after growing pauses, and logged once', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const { frr, component, apply, lines } = start()
  const given = world(objects(good, bad))
  let retries = 0
  component.onRetry(() => retries++)
  frr.rejected = NEIGHBOR_LINE
  await apply(given)
  for (const [at, minutes] of [1, 2, 4].entries()) {
    t.mock.timers.tick(minutes * 60_000 - 1)
    assert.equal(retries, at)
    t.mock.timers.tick(1)
    assert.equal(retries, at + 1)
    await apply(given)
    assert.equal(component.problems().length, 1)
  }
  assert.equal(lines.filter((line) => line.includes('FRR refused')).length, 1)
  frr.rejected = /^\b$/
  t.mock.timers.tick(8 * 60_000)
  await apply(given)
  assert.deepEqual([retries, component.problems()], [4, []])
  t.mock.timers.tick(3_600_000)
  assert.equal(retries, 4)
})

test('a restarted speaker keeps the extra text that FRR accepted, when the new one is rejected', async () => {
  const first = start()
  await first.apply(world([...objects(good), extras('route-map x permit 5')]))
  const { frr, apply } = start(first.component)
  frr.rejected = /no such line/
  await apply(world([...objects(good), extras('no such line')]))
  assert.match(frr.text, /route-map x permit 5/)
})

test('a peer is left out when FRR rejects its old settings too', async () => {
  const { frr, apply } = start()
  const given = world(objects(good, bad))
  await apply(given)
  frr.rejected = /neighbor 10\.0\.0\.2 /
  frr.restart()
  await apply(given)
  assert.doesNotMatch(frr.text, /10\.0\.0\.2/)
  assert.match(frr.text, /neighbor 10\.0\.0\.1 remote-as/)
})

test('when FRR rejects new extra text, the old text stays, and all other changes are applied', async () => {
  const { frr, component, apply } = start()
  await apply(world([...objects(good), extras('route-map x permit 5')]))
  frr.rejected = /no +such line/
  await apply(world([...objects(good, bad), extras('  no   such line')]))
  assert.match(frr.text, /route-map x permit 5/)
  assert.match(frr.text, /neighbor 10\.0\.0\.2 timers/)
  assert.deepEqual(
    component.problems().map(({ kind, name, path, code }) => [kind, name, path, code].join(' ')),
    ['ConfigMap bgpextras data.extras refused-by-frr'],
  )
  await apply(world([...objects(good, bad), extras('route-map y permit 5')]))
  assert.match(frr.text, /route-map y permit 5/)
  assert.deepEqual(component.problems(), [])
})

test('a rejected line of extra text about a neighbour is a problem of the text, not of the peer', async () => {
  const { frr, component, apply } = start()
  frr.rejected = /neighbor 10\.0\.0\.1 nonsense/
  const text = 'router bgp 64500\n neighbor 10.0.0.1 nonsense'
  await apply(world([...objects(good), extras(text)]))
  assert.match(frr.text, /neighbor 10\.0\.0\.1 remote-as/)
  assert.deepEqual(
    component.problems().map(({ kind }) => kind),
    ['ConfigMap'],
  )
})

test('when FRR rejects the raw text of a FRRConfiguration, its sessions and all other objects count', async () => {
  const { frr, component, apply } = start()
  const part = (name: string, address: string, rawConfig = '') => {
    const bgp = { routers: [{ asn: 64500, neighbors: [{ address, asn: 64501 }] }] }
    return build('FRRConfiguration', name, { spec: { bgp, raw: { rawConfig } } })
  }
  await apply(world([...objects(good), part('a', '10.0.0.3', 'route-map x permit 5')]))
  frr.rejected = /no such line/
  const edited = [part('a', '10.0.0.4', 'no such line'), part('b', '10.0.0.5')]
  await apply(world([...objects(good), ...edited]))
  for (const address of ['10.0.0.1', '10.0.0.4', '10.0.0.5']) {
    assert.ok(frr.text.includes(`neighbor ${address} remote-as`), address)
  }
  assert.match(frr.text, /route-map x permit 5/, 'the text that FRR took before')
  assert.deepEqual(
    component.problems().map(({ kind, name, path }) => [kind, name, path].join(' ')),
    ['FRRConfiguration a spec.raw.rawConfig'],
  )
  assert.match(component.problems()[0]!.message, /^FRR refused "no \*\*\*": .*line 1 of the text/)
})

const withText = (name: string, rawConfig: string) =>
  build('FRRConfiguration', name, { spec: { raw: { rawConfig } } })
const ownersOf = (driver: FrrDriver) =>
  driver.problems().map(({ kind, name, path }) => [kind, name, path].join(' '))

for (const [name, text, rejected] of [
  ['a password', 'router bgp 64500\n neighbor 10.0.0.9 password hush', /password hush/],
  ['the password of a peer', 'router bgp 64500\n neighbor 10.0.0.1 password no', /password no/],
  ['two spaces', 'router bgp 64500\n neighbor 10.0.0.9  description x', /10\.0\.0\.9/],
  ['an abbreviation', 'router bgp 64500\n nei 10.0.0.9 description x', /10\.0\.0\.9/],
  ['unsorted communities', 'route-map x permit 5\n set community 1:2 1:1', /1:2 1:1/],
] as const) {
  test(`a rejected line with ${name} is a problem of the raw text that has it`, async () => {
    const tor = peer('good', { peerAddress: '10.0.0.1', password: 'yes' })
    const [innocent, other] = ['route-map innocent permit 5', 'route-map other permit 5']
    for (const [texts, owner] of [
      [[extras(innocent), withText('a', text)], 'FRRConfiguration a spec.raw.rawConfig'],
      [[extras(text), withText('a', innocent)], 'ConfigMap bgpextras data.extras'],
    ] as const) {
      const { frr, component, apply } = start()
      frr.rejected = rejected
      await apply(world([...objects(tor), ...texts, withText('b', other)]))
      assert.deepEqual(ownersOf(component), [owner])
      assert.match(component.problems()[0]!.message, /line 2 of the text/)
      for (const line of [innocent, other, 'password yes', 'network 192.0.2.1/32']) {
        assert.ok(frr.text.includes(line), line)
      }
    }
  })
}

test('when a rejected line has no origin, the node goes without any raw text', async () => {
  const { frr, component, apply } = start()
  const accept = frr.apply.bind(frr)
  const unknown = { daemon: 'bgpd', context: [], line: 'in other words', text: '% no' } as const
  frr.apply = async (text) =>
    text.includes('route-map y') ? { kind: 'rejected', ...unknown, restored: true } : accept(text)
  const given = (text: string) =>
    world([...objects(good), extras('route-map x permit 5'), withText('a', text)])
  await apply(given('route-map y permit 5'))
  assert.match(frr.text, /network 192\.0\.2\.1/)
  assert.doesNotMatch(frr.text, /route-map [xy]/)
  assert.deepEqual(ownersOf(component), [
    'ConfigMap bgpextras data.extras',
    'FRRConfiguration a spec.raw.rawConfig',
  ])
  assert.match(component.problems()[0]!.message, /cannot tell which custom FRR configuration/)
  await apply(given('route-map z permit 5'))
  assert.match(frr.text, /route-map x.*route-map z/s)
  assert.deepEqual(ownersOf(component), [])
  await apply(given('route-map y permit 5'))
  assert.match(frr.text, /route-map x.*route-map z/s, 'the texts that FRR took before')
  assert.deepEqual(ownersOf(component), ['FRRConfiguration a spec.raw.rawConfig'])
})

test('raw texts are not blamed for a line that FRR also rejects without them', async () => {
  const { frr, component, apply } = start()
  const given = world([...objects(good), extras('route-map x permit 5')])
  frr.rejectedRemoval = { context: [], line: 'no such line' }
  await apply(given)
  await apply(given)
  assert.deepEqual(ownersOf(component), ['FRR bgpd '])
  const { applied } = frr
  await apply(given)
  assert.equal(frr.applied, applied)
  frr.rejectedRemoval = undefined
  await apply(world([...objects(good, bad), extras('route-map x permit 5')]))
  assert.match(frr.text, /route-map x permit 5/)
})

test('a peer that the configuration rejects does not take the place of one that FRR rejects', async () => {
  const { frr, apply } = start()
  const twin = peer('twin', { peerAddress: '10.0.0.2' })
  await apply(world(objects(peer('bad', { peerAddress: '10.0.0.2', holdTime: '90s' }), twin)))
  frr.rejected = NEIGHBOR_LINE_OF_33
  await apply(world(objects(bad, twin)))
  assert.match(frr.text, /neighbor 10\.0\.0\.2 description bad/)
})

const second = pool('second', ['198.51.100.0/24'])
const api = [
  service('api', { clusterIP: '10.96.0.2' }, { ips: ['198.51.100.1'] }),
  slice('api', [{ nodeName: 'n1', addresses: ['10.1.0.2'] }]),
]
const shop = [...objects(good, bad), second, ...api]

for (const [name, rejected, given, problem, absent] of [
  [
    'a route',
    /network 192\.0\.2\.1/,
    shop,
    'Service default/web status.loadBalancer.ingress',
    /192\.0\.2\.1/,
  ],
  [
    'a community',
    /set community .*64500:7/,
    [...shop, bgpAd('new', { ipAddressPools: ['p'], communities: ['64500:7'] })],
    'BGPAdvertisement metallb-system/new spec.communities',
    /64500:7/,
  ],
  [
    'a BFD profile',
    /^profile fast/,
    [...shop, bfdProfile('fast')],
    'BFDProfile metallb-system/fast spec',
    /profile fast/,
  ],
  [
    'a field of a BFD profile',
    /receive-interval/,
    [...shop, bfdProfile('fast', { receiveInterval: 50, transmitInterval: 60 })],
    'BFDProfile metallb-system/fast spec.receiveInterval',
    /receive-interval/,
  ],
  [
    'BFD of a peer',
    /neighbor 10\.0\.0\.3 bfd/,
    [...shop, bfdProfile('fast'), peer('third', { peerAddress: '10.0.0.3', bfdProfile: 'fast' })],
    'BGPPeer metallb-system/third spec.bfdProfile',
    /neighbor 10\.0\.0\.3 bfd/,
  ],
  [
    'an advertisement of a legacy pool',
    /local-preference 666|network 198\.51\.100\.0/,
    [
      ...[node('n1'), good, ...api],
      legacyPool('old', {
        protocol: 'bgp',
        addresses: ['198.51.100.0/24'],
        bgpAdvertisements: [{}, { aggregationLength: 24, localPref: 666 }],
      }),
    ],
    'AddressPool metallb-system/old spec.bgpAdvertisements[1].localPref',
    /198\.51\.100\.0/,
  ],
  ['a line of the template', /coalesce-time/, shop, 'FRR /bgpd ', /coalesce-time/],
] as const) {
  test(`when FRR rejects ${name}, everything else is applied`, async () => {
    const { frr, component, apply } = start()
    await apply(world([...given]))
    const whole = frr.text.split('\n')
    const fresh = start()
    fresh.frr.rejected = rejected
    await fresh.apply(world([...given]))
    const { text } = fresh.frr
    assert.doesNotMatch(text, absent)
    const lost = whole.filter((line) => /^ neighbor|^ {2}(network|neighbor)/.test(line))
    const withoutClass = (line: string) => line.replace(/svc-.*/, '')
    const kept = new Set(text.split('\n').map(withoutClass))
    const missing = lost.filter((line) => !kept.has(withoutClass(line)) && !rejected.test(line))
    assert.deepEqual(missing, [])
    const found = fresh.component.problems()
    assert.deepEqual(
      found.map((one) => `${one.kind} ${one.namespace}/${one.name} ${one.path}`),
      [problem],
    )
    assert.deepEqual(component.problems(), [])
  })
}

test('a Service whose route FRR rejects is not announced, and says why', async () => {
  const { frr, apply } = start()
  frr.rejected = /network 192\.0\.2\.1/
  const { plan } = await apply(world(shop))
  assert.deepEqual(
    plan.services.map(({ key, bgp }) => [key, bgp.announce || bgp.because]),
    [
      ['default/api', true],
      ['default/web', 'refusedByFrr'],
    ],
  )
  assert.deepEqual(
    plan.bgpStatuses.map((one) => one.service),
    ['default/api'],
  )
})

test('a Service whose only advertisement FRR rejects is not announced, and says why', async () => {
  const { frr, apply } = start()
  frr.rejected = /set metric/
  const others = objects(good).filter(({ kind }) => kind !== 'BGPAdvertisement')
  const { plan } = await apply(world([...others, bgpAd('a', { med: 5 })]))
  assert.deepEqual(plan.services[0]?.bgp, { announce: false, because: 'refusedByFrr', pool: 'p' })
})

test('when FRR rejects the new communities of an advertisement, its routes keep the old ones', async () => {
  const { frr, apply } = start()
  const marked = (community: string) => [
    ...objects(good).filter((one) => one.kind !== 'BGPAdvertisement'),
    bgpAd('a', { communities: [community] }),
  ]
  await apply(world(marked('64500:1')))
  frr.rejected = /64500:2/
  await apply(world([...marked('64500:2'), second, ...api]))
  assert.match(frr.text, /set community 64500:1 additive/)
  assert.match(frr.text, /network 198\.51\.100\.1/)
})

test('a peer is left out when its last accepted version contradicts the other peers', async () => {
  const { frr, apply } = start()
  const ofAs = (myASN: number, holdTime: string) =>
    objects(
      peer('good', { peerAddress: '10.0.0.1', myASN }),
      peer('bad', { peerAddress: '10.0.0.2', myASN, holdTime }),
    )
  await apply(world(ofAs(64500, '90s')))
  frr.rejected = NEIGHBOR_LINE_OF_33
  await apply(world(ofAs(64999, '33s')))
  assert.match(frr.text, /router bgp 64999/)
  assert.match(frr.text, /neighbor 10\.0\.0\.1 /)
  assert.doesNotMatch(frr.text, /neighbor 10\.0\.0\.2 /)
})

test('what FRR refuses to remove stays, and everything else is applied', async () => {
  const { frr, component, apply } = start()
  await apply(world(objects(good, bad)))
  frr.rejectedRemoval = { context: ['router bgp 64500'], line: 'no neighbor 10.0.0.2' }
  await apply(world([...objects(good), second, ...api]))
  assert.match(frr.text, /neighbor 10\.0\.0\.2 remote-as/)
  assert.match(frr.text, /network 198\.51\.100\.1/)
  assert.deepEqual(
    component.problems().map((one) => one.kind),
    ['FRR'],
  )
})

test('a rejection that concerns nothing in the configuration is sent once until FRR restarts', async () => {
  const { frr, component, apply } = start()
  await apply(world(objects(good)))
  const { text, applied } = frr
  frr.rejectedRemoval = { context: [], line: 'no such line' }
  const given = world(objects(good, bad))
  await apply(given)
  await apply(given)
  assert.equal(frr.text, text)
  assert.equal(frr.applied, applied + 1)
  assert.equal(component.problems().length, 1)
  frr.rejectedRemoval = undefined
  frr.restart()
  await apply(given)
  assert.deepEqual(component.problems(), [])
})

test('after a restart of the speaker, a session keeps the setting that FRR runs when it rejects the new one', async () => {
  const first = start()
  const secret = { peerAddress: '10.0.0.2', password: 'old' }
  await first.apply(world(objects(good, peer('bad', { ...secret, holdTime: '90s' }))))
  const { frr, component, apply } = start(first.component)
  frr.text = first.frr.text
  frr.rejected = /neighbor 10\.0\.0\.2 (timers \d+ 33|password new|port)/
  const edited = { ...secret, holdTime: '33s', password: 'new', peerPort: 1179 }
  await apply(world(objects(good, peer('bad', edited))))
  const text = frr.text.replaceAll(/\n *exit\n/g, '\n')
  assert.match(text, /neighbor 10\.0\.0\.2 timers \d+ 90/)
  assert.match(text, /neighbor 10\.0\.0\.2 password old/)
  assert.doesNotMatch(text, / 33$|password new|port 1179/m)
  assert.deepEqual(ownersOf(component), ['BGPPeer bad spec.password'], 'the first rejected line')
  await apply(world(objects(good, peer('bad', { ...secret, holdTime: '60s' }))))
  assert.match(frr.text, /neighbor 10\.0\.0\.2 timers \d+ 60/)
  assert.doesNotMatch(frr.text, /timers \d+ 90/)
  assert.deepEqual(component.problems(), [])
})

for (const stored of ['nothing', 'the rejected versions']) {
  test(`if the last speaker has stored ${stored}, a session and the extra text stay as FRR runs them when it rejects the objects`, async () => {
    const secret = { peerAddress: '10.0.0.2', password: 'old', holdTime: '90s' }
    const given = (fields: object, text: string) =>
      world([...objects(good, peer('bad', { ...secret, ...fields })), extras(text)])
    const edited = given({ holdTime: '33s', password: 'new', peerPort: 1179 }, 'no such line')
    const [old, storing] = [start(), start()]
    await old.apply(given({}, 'route-map x permit 5'))
    await storing.apply(edited)
    const { frr, component, apply } = start(stored === 'nothing' ? undefined : storing.component)
    frr.text = old.frr.text
    frr.storedExtras = async () => 'route-map x permit 5'
    frr.rejected = /neighbor 10\.0\.0\.2 (timers \d+ 33|password new|port)|no such line/
    await apply(edited)
    assert.match(frr.text, /neighbor 10\.0\.0\.2 timers \d+ 90/)
    assert.match(frr.text, /neighbor 10\.0\.0\.2 password old/)
    assert.match(frr.text, /route-map x permit 5/)
    assert.doesNotMatch(frr.text, / 33$|password new|port 1179/m)
    assert.deepEqual(ownersOf(component).sort(), [
      ...['holdTime', 'password', 'peerPort'].map((field) => `BGPPeer bad spec.${field}`),
      'ConfigMap bgpextras data.extras',
    ])
    await apply(given({ holdTime: '60s' }, ''))
    assert.match(frr.text, /neighbor 10\.0\.0\.2 timers \d+ 60/)
    assert.deepEqual(component.problems(), [])
  })
}

test('after a restart of the speaker, route classes keep the numbers that FRR runs', async () => {
  const first = start()
  await first.apply(world(objects(good)))
  const renumbered = first.frr.text.replaceAll('tag 1', 'tag 7')
  const second = start()
  second.frr.text = renumbered
  await second.apply(world(objects(good)))
  assert.match(second.frr.text, /set tag 7/)
})

test('route classes keep the numbers that FRR runs when it changes while the speaker asks it', async () => {
  const first = start()
  await first.apply(world(objects(good)))
  const { frr, apply } = start()
  frr.text = first.frr.text.replaceAll('tag 1', 'tag 7')
  frr.routerIds = async () => {
    frr.restart()
    return new Map()
  }
  await apply(world(objects(good)))
  assert.match(frr.text, /set tag 7/)
})

test('the log has MetalLB’s line about a reload whenever its result changes', async () => {
  const { frr, apply, lines } = start()
  frr.rejected = NEIGHBOR_LINE
  for (const peers of [[good], [good], [good, bad], [good, bad], [good]])
    await apply(world(objects(...peers)))
  const results = lines
    .map((line) => JSON.parse(line))
    .filter(({ op }) => op === 'reload-validate')
    .map(({ level, success, error }) => `${level} ${success ?? error}`)
  assert.deepEqual(results, [
    'info reloaded config',
    'error refused-by-frr',
    'info reloaded config',
  ])
})

test('a missing FRR is logged once, and is no error until the node needs FRR', async () => {
  const { frr, apply, lines } = start()
  frr.isAway = true
  await apply(world(objects()))
  const { isTaken } = await apply(world(objects()))
  const entries = lines.map((line) => JSON.parse(line))
  assert.deepEqual(
    entries.map(({ event, error }) => [event, error]),
    [['frrAbsent', 'cannot reach FRR at /x/bgpd.vty']],
  )
  assert.equal(isTaken, false, 'nothing is announced')
  await assert.rejects(apply(world(objects(good))), /bgpd\.vty/)
  await assert.rejects(apply(world([...objects(), extras('route-map x permit 5')])), /bgpd\.vty/)
  assert.equal(frr.applied, 0)
})

test('the speaker removes its old configuration from an FRR that starts again', async () => {
  const { frr, apply } = start()
  await apply(world(objects(good)))
  frr.isAway = true
  frr.restart()
  await apply(world(objects()))
  frr.isAway = false
  frr.restart()
  assert.match(frr.text, /10\.0\.0\.1/)
  await apply(world(objects()))
  assert.doesNotMatch(frr.text, /10\.0\.0\.1/)
})

test('a pass fails while FRR is away, and the next one after its return succeeds', async () => {
  const { frr, apply } = start()
  frr.isAway = true
  await assert.rejects(apply(world(objects(good))), /bgpd\.vty/)
  frr.isAway = false
  await apply(world(objects(good)))
  assert.match(frr.text, /neighbor 10\.0\.0\.1/)
})

test('a metric counts the lines that the speaker restores in FRR, not the ones that it changes', async () => {
  const { frr, apply, lines, metrics } = start()
  const undone = async () =>
    /^ferrule_frr_undone_lines_total (\d+)$/m.exec(await metrics.text())?.[1]
  const given = world(objects(good))
  await apply(given)
  await apply(given)
  await apply(world(objects(peer('good', { peerAddress: '10.0.0.1', holdTime: '90s' }))))
  assert.equal(await undone(), '0')
  frr.text = '! somebody was here'
  await apply(world(objects(peer('good', { peerAddress: '10.0.0.1', holdTime: '90s' }))))
  assert.equal(await undone(), '1')
  assert.equal(lines.filter((line) => line.includes('corrected')).length, 1)
})

test('localASN for a router of the same AS gets more hops without BFD, whatever FRR has run', async () => {
  const { frr, apply } = start()
  const given = (more: object) =>
    world([
      ...objects(peer('rr', { peerASN: 64500, localASN: 64520, ...more })),
      bfdProfile('fast'),
    ])
  await apply(given({ bfdProfile: 'fast' }))
  assert.doesNotMatch(frr.text, /ebgp-multihop 255/)
  frr.restart()
  await apply(given({}))
  assert.match(frr.text, /neighbor 10\.0\.0\.1 ebgp-multihop 255/)
})
