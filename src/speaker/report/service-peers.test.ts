import assert from 'node:assert/strict'
import test from 'node:test'
import {
  bgpAd,
  node,
  PLAN_FLAGS,
  peer,
  pool,
  service,
  slice,
  world,
} from '../../../test/support/objects/build.ts'
import { type BgpSession, type PeerSession, peerSessions } from '../../frr/sessions/sessions.ts'
import { planSpeaker } from '../../reconciler/speaker/plan.ts'
import {
  ANSWER_WAIT_MS,
  ASK_EVERY_MS,
  DIFFERENT_MS,
  DOWN_MS,
  NO_SERVICE_PEERS,
  type ServicePeersInput,
  START_MS,
  stepServicePeers,
} from './service-peers.ts'

const A = '10.0.0.1'
const B = '10.0.0.2'
const planOf = (...names: string[]) => {
  const services = names.flatMap((name, index) => [
    service(name, {}, { ips: [`192.0.2.${index + 1}`] }),
    slice(name, [{ nodeName: 'n1', addresses: ['10.1.0.1'] }]),
  ])
  const peers = [peer('a', { peerAddress: A }), peer('b', { peerAddress: B })]
  const given = world([node('n1'), pool('p', ['192.0.2.0/24']), bgpAd('ad'), ...peers, ...services])
  const own = { node: 'n1', hostname: 'n1', ...PLAN_FLAGS }
  return planSpeaker({ ...given, ...own })
}
const ONE = planOf('web')
const TWO = planOf('web', 'shop')

const seen = (address: string, isUp: boolean, sent: number): BgpSession => ({
  vrf: 'default',
  peer: address,
  state: isUp ? 'Established' : 'Idle',
  isUp,
  established: 1,
  dropped: 0,
  sent: { 4: sent, 6: 0 },
})

const LEARNED = '203.0.113.0/24'
const withOrigin = (prefix: string) => [prefix, prefix === LEARNED ? 'learned' : 'local'] as const

/** Feeds one observation after the other. Each peer is `down`, or has been sent a number of prefixes. */
class Story {
  #state = NO_SERVICE_PEERS
  asked: string[] = []
  nextAt: number | undefined
  unplanned: readonly string[] | undefined
  #plan = ONE

  look(
    now: number,
    a: 'down' | number,
    b: 'down' | number,
    { plan = this.#plan, isTaken = true, answers = {} as Record<string, string[]> } = {},
  ): string {
    this.#plan = plan
    const both = [A, B].map((at, index) => {
      const what = [a, b][index]!
      return seen(at, what !== 'down', what === 'down' ? 0 : what)
    })
    const sessions: PeerSession[] = peerSessions(plan.frr, { sessions: both, bfd: [] })
    const given = Object.entries(answers).map(
      ([name, list]) => [name, new Map(list.map(withOrigin))] as const,
    )
    const event: ServicePeersInput = { plan, isTaken, sessions, answers: new Map(given), now }
    const [state, { statuses, unplanned, ask, nextAt }] = stepServicePeers(this.#state, event)
    this.unplanned = unplanned.get('a')
    this.#state = state
    this.nextAt = nextAt
    this.asked = ask.map(({ name }) => name)
    if (!statuses) return 'too early'
    assert.ok(statuses.every(({ peers }) => peers.join() === 'a,b'))
    const named = statuses.map(
      ({ service: key, receivedBy }) => `${key.split('/')[1]}:${receivedBy}`,
    )
    return named.join(' ')
  }
}

test('a Service lists the peers to which FRR sent all planned prefixes', () => {
  assert.equal(new Story().look(0, 1, 1), 'web:a,b')
  assert.equal(new Story().look(0, 2, 2, { plan: TWO }), 'shop:a,b web:a,b')
})

test('a status that is as planned is the same object as in the plan', () => {
  const sessions = peerSessions(ONE.frr, {
    sessions: [seen(A, true, 1), seen(B, true, 1)],
    bfd: [],
  })
  const event = { plan: ONE, isTaken: true, sessions, answers: new Map(), now: 0 }
  const [, { statuses }] = stepServicePeers(NO_SERVICE_PEERS, event)
  assert.equal(statuses![0], ONE.bgpStatuses[0])
})

test('after the start, no peer is removed before its session had time to come up', () => {
  const story = new Story()
  assert.equal(story.look(0, 1, 'down'), 'too early')
  assert.equal(story.nextAt, START_MS)
  assert.equal(story.look(1_000, 1, 1), 'web:a,b')
  assert.equal(story.look(1_500, 1, 'down'), 'web:a,b')
  const dead = new Story()
  dead.look(0, 1, 'down')
  assert.equal(dead.look(START_MS, 1, 'down'), 'web:a')
})

test('a peer leaves the status when its session stays down, and returns as soon as the session is up', () => {
  const story = new Story()
  story.look(0, 1, 1)
  assert.equal(story.look(10_000, 'down', 1), 'web:a,b')
  assert.equal(story.nextAt, 10_000 + DOWN_MS)
  assert.equal(story.look(10_000 + DOWN_MS, 'down', 1), 'web:b')
  assert.equal(story.nextAt, undefined)
  assert.equal(story.look(20_000, 1, 1), 'web:a,b')
})

test('a peer with a flapping session stays in the status', () => {
  const story = new Story()
  story.look(0, 1, 1)
  for (let now = 10_000; now < 40_000; now += 2_000) {
    assert.equal(story.look(now, 'down', 1), 'web:a,b')
    assert.equal(story.look(now + 1_000, 0, 1), 'web:a,b')
  }
})

test('a new Service has no status before all peers have its prefix, and the other Services keep their peers', () => {
  const story = new Story()
  story.look(0, 1, 1)
  assert.equal(story.look(10_000, 1, 2, { plan: TWO }), 'web:a,b')
  assert.equal(story.look(10_500, 2, 2, { plan: TWO }), 'shop:a,b web:a,b')
  assert.equal(story.look(11_000, 1, 2, { plan: TWO }), 'shop:a,b web:a,b')
})

test('a new Service does not wait long for a peer that lacks its prefix', () => {
  const story = new Story()
  story.look(0, 1, 'down')
  story.look(8_000, 1, 'down')
  assert.equal(story.look(10_000, 2, 'down', { plan: TWO }), 'web:a')
  assert.equal(story.nextAt, 10_000 + DIFFERENT_MS)
  assert.equal(story.look(10_000 + DIFFERENT_MS, 2, 'down', { plan: TWO }), 'shop:a web:a')
})

test('in a burst, a new Service waits for an answer of FRR that is late enough to name it', () => {
  const story = new Story()
  const [web, shop] = ['192.0.2.1/32', '192.0.2.2/32']
  story.look(0, 1, 1)
  story.look(8_000, 0, 1)
  story.look(10_000, 0, 2, { plan: TWO })
  assert.deepEqual(story.asked, ['a'])
  assert.equal(story.look(10_010, 0, 2, { answers: { a: [web] } }), 'web:a,b')
  assert.equal(story.look(10_000 + ASK_EVERY_MS, 0, 2), 'web:a,b')
  const answers = { a: [web, shop] }
  assert.equal(story.look(10_010 + ASK_EVERY_MS, 0, 2, { answers }), 'shop:a,b web:a,b')
})

test('a new Service waits for a peer that is up until FRR answers, but not for ever', () => {
  const start = () => {
    const story = new Story()
    story.look(0, 1, 1)
    story.look(10_000, 1, 2, { plan: TWO })
    assert.equal(story.look(10_000 + DIFFERENT_MS, 1, 2), 'web:a,b')
    return story
  }
  const answers = { a: ['192.0.2.1/32'] }
  assert.equal(start().look(10_010 + DIFFERENT_MS, 1, 2, { answers }), 'shop:b web:a,b')
  assert.equal(start().look(10_000 + ANSWER_WAIT_MS, 1, 2), 'shop:b web:a,b')
})

test('a Service that is no longer planned has no status, even while FRR still sends its prefix', () => {
  const story = new Story()
  story.look(0, 2, 2, { plan: TWO })
  assert.equal(story.look(10_000, 2, 2, { plan: ONE }), 'web:a,b')
})

test('when the number of sent prefixes stays different, FRR is asked for the prefixes, but not too often', () => {
  const story = new Story()
  story.look(0, 2, 2, { plan: TWO })
  const at = 10_000
  assert.equal(story.look(at, 1, 2), 'shop:a,b web:a,b')
  assert.deepEqual([story.asked, story.nextAt], [[], at + DIFFERENT_MS])
  const asked = at + DIFFERENT_MS
  story.look(asked, 1, 2)
  assert.deepEqual([story.asked, story.nextAt], [['a'], asked + ASK_EVERY_MS])
  const answers = { a: ['192.0.2.1/32'] }
  assert.equal(story.look(asked + 10, 1, 2, { answers }), 'shop:b web:a,b')
  assert.deepEqual(story.asked, [])
  assert.equal(story.look(asked + 20, 1, 2), 'shop:b web:a,b')
  story.look(asked + ASK_EVERY_MS, 1, 2)
  assert.deepEqual(story.asked, ['a'])
  assert.equal(story.look(asked + ASK_EVERY_MS + 10, 2, 2), 'shop:a,b web:a,b')
})

test('an answer is ignored when the session went down meanwhile', () => {
  const story = new Story()
  story.look(0, 2, 2, { plan: TWO })
  story.look(10_000, 'down', 2)
  const answers = { a: [] }
  assert.equal(story.look(10_100, 'down', 2, { answers }), 'shop:a,b web:a,b')
})

test('the number of sent prefixes is ignored at first while FRR does not run the plan', () => {
  const story = new Story()
  story.look(0, 1, 1)
  const isTaken = false
  assert.equal(story.look(10_000, 2, 2, { plan: TWO, isTaken }), 'web:a,b')
  story.look(10_000 + DIFFERENT_MS, 2, 2, { isTaken })
  assert.deepEqual(story.asked, ['a', 'b'])
})

const [WEB, SHOP, OF_TEXT] = ['192.0.2.1/32', '192.0.2.2/32', '198.51.100.0/24']
const withText = (plan: typeof ONE, extras = 'text') => ({ ...plan, frr: { ...plan.frr, extras } })
/** The route of `shop` is for no neighbor of these tests. */
const PRIVATE = withText(ONE)
PRIVATE.frr.routers = ONE.frr.routers.map((router) => {
  const [web, shop] = TWO.frr.routers[0]!.networks
  return {
    ...router,
    networks: [web!, { ...shop!, class: { ...shop!.class, members: new Map() } }],
  }
})

/** Peer `a` gets these prefixes besides that of `web`, in one answer after the other. */
function storyOf(plan: typeof ONE, ...answers: string[][]): Story {
  const story = new Story()
  story.look(0, 1, 1, { plan })
  for (const [at, more] of answers.entries()) {
    story.look(at + 1, 1 + more.length, 1, { answers: { a: [WEB, ...more] } })
  }
  return story
}

for (const [name, plan, answers, unplanned] of [
  ['an address for other peers', PRIVATE, [[SHOP], [SHOP]], [SHOP]],
  [
    'a learned route',
    PRIVATE,
    [
      [LEARNED, OF_TEXT],
      [LEARNED, OF_TEXT],
    ],
    [LEARNED],
  ],
  ['any prefix on a node without raw text', ONE, [[OF_TEXT], [OF_TEXT]], [OF_TEXT]],
  [
    'a fault that begins beside prefixes of raw text',
    PRIVATE,
    [[OF_TEXT], [OF_TEXT, SHOP], [OF_TEXT, SHOP]],
    [SHOP],
  ],
  ['none: raw text originates the prefix', PRIVATE, [[OF_TEXT], [OF_TEXT]], undefined],
  ['none: FRR has answered only once', ONE, [[SHOP]], undefined],
  ['none: FRR is withdrawing', ONE, [[SHOP, OF_TEXT], [SHOP]], undefined],
  ['none: the fault is over', PRIVATE, [[SHOP], [SHOP], []], undefined],
] as const) {
  test(`unplanned prefixes, ${name}`, () => {
    assert.deepEqual(storyOf(plan, ...answers.map((list) => [...list])).unplanned, unplanned)
  })
}

test('the prefixes of raw text cost one question, and another one after an edit of the text', () => {
  const story = storyOf(PRIVATE, [OF_TEXT])
  story.look(10 * ASK_EVERY_MS, 3, 2, { plan: withText(TWO) })
  assert.equal(story.nextAt, undefined)
  story.look(11 * ASK_EVERY_MS, 3, 2, { plan: withText(TWO, 'edited') })
  assert.equal(story.nextAt, 11 * ASK_EVERY_MS + DIFFERENT_MS)
})
