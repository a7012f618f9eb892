import assert from 'node:assert/strict'
import { once } from 'node:events'
import { join } from 'node:path'
import test from 'node:test'
import { VtyServer } from '../../../test/support/frr/vty-server.ts'
import { eventually } from '../../../test/support/harness/eventually.ts'
import { temporaryFolder } from '../../../test/support/harness/folder.ts'
import { stopClock } from '../../../test/support/harness/stopped-clock.ts'
import { Observer } from './observer.ts'

type Answers = Record<string, string>

const summary = (state: string, pfxSnt = 0, peerUptimeEstablishedEpoch = 1_000) => {
  const row = { state, pfxSnt, peerUptimeEstablishedEpoch }
  return JSON.stringify({ default: { ipv4Unicast: { peers: { '192.0.2.1': row } } } })
}
const neighbor = (bgpState: string, holdSeconds = 9) =>
  JSON.stringify({ '192.0.2.1': { bgpState, bgpTimerHoldTimeMsecs: holdSeconds * 1000 } })
const bgpd = (state: string, pfxSnt = 0): Answers => ({
  'show bgp vrfs': `DFLT ${state}`,
  'show bgp vrf all summary json': summary(state, pfxSnt),
  'show bgp neighbors 192.0.2.1 json': neighbor(state),
})
const bfdd = (status: string): Answers => ({
  'show bfd peers brief': `192.0.2.1 ${status}`,
  'show bfd peers json': JSON.stringify([{ peer: '192.0.2.1', status }]),
})

/** Daemons with fixed answers. They never reply to a command without one. */
async function open({ starts = true, silenceMs = 60_000 } = {}) {
  const folder = temporaryFolder()
  const answers: Answers = {
    ...bgpd('Idle'),
    ...bfdd('down'),
    enable: '',
    'show version': 'FRRouting 10.3 (n1) on Linux(6.12.0).',
  }
  const asked: string[] = []
  const lines: unknown[][] = []
  const log = {
    info: (...line: unknown[]) => lines.push(line),
    warn: (...line: unknown[]) => lines.push(line),
  }
  const serve = (daemon: string) =>
    VtyServer.open(join(folder.dir, `${daemon}.vty`), {
      override: (line) => {
        asked.push(line)
        return [answers[line] ?? 'never', 0]
      },
      write: (socket, bytes) => {
        if (!bytes.toString().startsWith('never')) socket.write(bytes)
      },
    })
  const stack = new AsyncDisposableStack()
  stack.defer(() => folder[Symbol.dispose]())
  const servers = new Map<string, VtyServer>()
  const start = async (daemon: string) => servers.set(daemon, stack.use(await serve(daemon)))
  if (starts) for (const daemon of ['bgpd', 'bfdd']) await start(daemon)
  const observer = stack.use(new Observer({ runDir: folder.dir, log, everyMs: 5, silenceMs }))
  return {
    observer,
    answers,
    asked,
    start,
    stop: (daemon: string) => servers.get(daemon)![Symbol.asyncDispose](),
    messages: () => lines.map(([, sentence]) => sentence),
    [Symbol.asyncDispose]: () => stack.disposeAsync(),
  }
}

const states = ({ observed }: Observer) => observed.sessions.map(({ state }) => state)

test('FRR is not polled before the start', async (t) => {
  const clock = stopClock(t)
  await using it = await open()
  clock.advance(60_000)
  // Each daemon answers in order, so a poll would have arrived before these questions.
  const counters = {
    'show bfd peers counters json': '[]',
    'show bgp vrf all neighbors json': '{}',
  }
  Object.assign(it.answers, counters)
  await it.observer.counters()
  assert.deepEqual(it.asked.filter((line) => line !== 'enable').sort(), Object.keys(counters))
  assert.equal(it.observer.hasPolled, false)
  it.observer.start()
  await once(it.observer, 'change')
  assert.equal(it.observer.hasPolled, true)
  assert.deepEqual(states(it.observer), ['Idle'])
  assert.equal(it.observer.observed.bfd[0]!.status, 'down')
  assert.equal(it.observer.observed.version, '10.3')
})

test('a change is reported, and without one the observed object stays the same', async () => {
  await using it = await open()
  it.observer.start()
  await once(it.observer, 'change')
  const before = it.observer.observed
  const looks = it.asked.length
  await eventually(() => assert.ok(it.asked.length > looks + 10))
  assert.equal(it.observer.observed, before)
  Object.assign(it.answers, bgpd('Established', 3))
  await once(it.observer, 'change')
  assert.deepEqual(states(it.observer), ['Established'])
  Object.assign(it.answers, bfdd('up'))
  await once(it.observer, 'change')
  assert.equal(it.observer.observed.bfd[0]!.status, 'up')
})

test('details are read less often, and show changes that the summary does not', async (t) => {
  let now = 0
  t.mock.method(performance, 'now', () => now)
  await using it = await open()
  const count = (question: string) => it.asked.filter((line) => line === question).length
  it.observer.start()
  await once(it.observer, 'change')
  it.answers['show bgp vrf all summary json'] = summary('Idle', 7)
  await eventually(() => assert.ok(count('show bgp vrfs') > 3))
  assert.equal(count('show bgp vrf all summary json'), 1)
  now += 1000
  await once(it.observer, 'change')
  assert.equal(it.observer.observed.sessions[0]!.sent[4], 7)
})

test('a session’s timers are read once each time that it comes up', async () => {
  await using it = await open()
  const question = 'show bgp neighbors 192.0.2.1 json'
  const holdTimes = () => it.observer.observed.sessions.map(({ agreed }) => agreed?.holdSeconds)
  const asked = () => it.asked.filter((line) => line === question).length
  Object.assign(it.answers, bgpd('Established'))
  it.observer.start()
  await once(it.observer, 'change')
  assert.deepEqual([holdTimes(), asked()], [[9], 1])
  it.answers[question] = neighbor('Established', 3)
  Object.assign(it.answers, { 'show bgp vrf all summary json': summary('Established', 7) })
  await once(it.observer, 'change')
  assert.deepEqual([holdTimes(), asked()], [[9], 1])
  Object.assign(it.answers, bgpd('Idle'))
  await once(it.observer, 'change')
  assert.deepEqual(holdTimes(), [undefined])
  Object.assign(it.answers, bgpd('Established'), { [question]: neighbor('Established', 3) })
  await once(it.observer, 'change')
  assert.deepEqual([holdTimes(), asked()], [[3], 2])
  // A new bgpd may have the session up before it is polled, and counts from 0 again.
  it.answers[question] = neighbor('Established', 6)
  it.answers['show bgp vrf all summary json'] = summary('Established', 0, 2_000)
  await once(it.observer, 'change')
  assert.deepEqual([holdTimes(), asked()], [[6], 3])
})

test('a session whose machine got another time of day is the same session', async (t) => {
  await using it = await open()
  Object.assign(it.answers, bgpd('Established'))
  it.observer.start()
  await once(it.observer, 'change')
  const start = () => it.observer.observed.sessions.map(({ startedAt }) => startedAt)
  const before = start()
  const weekSeconds = 7 * 86_400
  const real = Date.now
  t.mock.method(Date, 'now', () => real() + weekSeconds * 1000)
  it.answers['show bgp vrf all summary json'] = summary('Established', 0, 1_000 + weekSeconds)
  await once(it.observer, 'change')
  assert.deepEqual(start(), before)
  assert.equal(it.asked.filter((line) => line === 'show bgp neighbors 192.0.2.1 json').length, 1)
})

test('a silent daemon is logged once, and once when it answers again', async () => {
  await using it = await open({ starts: false })
  it.observer.start()
  await once(it.observer, 'change')
  assert.deepEqual([...it.observer.observed.silent.keys()].sort(), ['bfdd', 'bgpd'])
  await it.start('bgpd')
  await it.start('bfdd')
  await eventually(() => assert.equal(it.observer.observed.silent.size, 0))
  assert.deepEqual(states(it.observer), ['Idle'])
  const both = (sentence: string) => [sentence, sentence]
  const expected = [
    ...both('cannot read the sessions of this daemon'),
    ...both('the sessions of this daemon can be read again'),
  ]
  assert.deepEqual(it.messages().toSorted(), expected)
})

test('a daemon that ends is reported at once, and the other one is still polled', async () => {
  await using it = await open()
  it.observer.start()
  await once(it.observer, 'change')
  await it.stop('bgpd')
  await eventually(() => assert.deepEqual([...it.observer.observed.silent.keys()], ['bgpd']))
  assert.deepEqual(states(it.observer), [])
  assert.equal(it.observer.observed.bfd.length, 1)
})

test('a daemon that hangs counts as silent, and gets no further questions', async () => {
  await using it = await open({ silenceMs: 50 })
  it.observer.start()
  // On a busy machine, a daemon that answers may also count as silent for a moment.
  await eventually(() => assert.deepEqual(states(it.observer), ['Idle']))
  delete it.answers['show bgp vrfs']
  await eventually(() => {
    assert.match(it.observer.observed.silent.get('bgpd')!, /does the daemon hang/)
  })
  const { sessions } = await it.observer.counters()
  assert.deepEqual(sessions, [])
  const place = { vrf: 'default', peer: '192.0.2.1', sent: { 4: 1, 6: 0 } }
  assert.equal(await it.observer.advertised(place), undefined)
  assert.ok(!it.asked.some((line) => /neighbors/.test(line)))
})

for (const garbage of ['% Unknown command', '{"default":', '[]', '{"default":{"ipv4Unicast":1}}']) {
  test(`an unreadable answer counts as silence: ${garbage}`, async () => {
    await using it = await open()
    it.answers['show bgp vrf all summary json'] = garbage
    it.observer.start()
    await once(it.observer, 'change')
    assert.deepEqual([...it.observer.observed.silent.keys()], ['bgpd'])
    Object.assign(it.answers, bgpd('Established'))
    await once(it.observer, 'change')
    assert.deepEqual(states(it.observer), ['Established'])
  })
}

test('counters and announced prefixes are read on demand', async () => {
  await using it = await open()
  const routes = { advertisedRoutes: { '192.0.2.9/32': {} } }
  const six = { advertisedRoutes: { '2001:db8::9/128': {} } }
  const at = 'unicast neighbors 192.0.2.1 advertised-routes json'
  it.answers['show bgp vrf all neighbors json'] = JSON.stringify({
    default: { vrfId: 0, '192.0.2.1': { bgpState: 'Idle', lastResetDueTo: 'why' } },
  })
  it.answers['show bfd peers counters json'] = '[{"peer":"192.0.2.1","session-up":2}]'
  it.answers[`show bgp ipv4 ${at}`] = JSON.stringify(routes)
  it.answers[`show bgp vrf red ipv4 ${at}`] = JSON.stringify(routes)
  it.answers[`show bgp vrf red ipv6 ${at}`] = JSON.stringify(six)
  const { sessions, bfd } = await it.observer.counters()
  assert.deepEqual([sessions[0]!.lastReset, bfd[0]!.ups], ['why', 2])
  const peer = '192.0.2.1'
  const main = await it.observer.advertised({ vrf: 'default', peer, sent: { 4: 1, 6: 0 } })
  assert.deepEqual([...main!.keys()], ['192.0.2.9/32'])
  const red = await it.observer.advertised({ vrf: 'red', peer, sent: { 4: 1, 6: 1 } })
  assert.deepEqual([...red!.keys()], ['192.0.2.9/32', '2001:db8::9/128'])
})

test('FRR 10 says in a second answer which of the announced prefixes it originates', async () => {
  await using it = await open()
  const advertisedRoutes = { '192.0.2.9/32': { weight: 0 }, '203.0.113.0/24': { weight: 0 } }
  it.answers['show bgp ipv4 unicast neighbors a advertised-routes json'] = JSON.stringify({
    advertisedRoutes,
  })
  it.answers['show bgp ipv4 unicast self-originate json'] = '{"routes":{"192.0.2.9/32":[]}}'
  const session = { vrf: 'default', peer: 'a', sent: { 4: 2, 6: 0 } }
  const sent = await it.observer.advertised(session, { withOrigins: true })
  assert.deepEqual([...sent!.values()], ['local', 'learned'])
})

test('a closed observer neither polls nor reports, even when closed during a poll', async () => {
  const it = await open()
  it.observer.start()
  await once(it.observer, 'change')
  let changes = 0
  it.observer.on('change', () => changes++)
  delete it.answers['show bgp vrfs']
  const before = it.asked.length
  await eventually(() => assert.ok(it.asked.length > before))
  await it.observer[Symbol.asyncDispose]()
  const { length } = it.asked
  it.observer.look()
  it.observer.start()
  await it[Symbol.asyncDispose]()
  assert.deepEqual([it.asked.length, changes], [length, 0])
  assert.ok(!it.messages().includes('cannot read the sessions of this daemon'))
})

for (const [state, readings] of [
  ['Established', 2],
  ['Idle', 10],
] as const) {
  test(`details of a session that stays ${state} are read ${readings} times in 10 s, and at once for a new plan`, async (t) => {
    let now = 0
    t.mock.method(performance, 'now', () => now)
    t.mock.method(Date, 'now', () => 2_000_000 + now)
    await using it = await open()
    const question = 'show bgp vrf all summary json'
    const count = (wanted: string) => it.asked.filter((line) => line === wanted).length
    const readingsIn = async (seconds: number) => {
      const before = count(question)
      for (let second = 0; second < seconds; second++) {
        now += 1000
        // FRR rounds the start now up, now down.
        if (state === 'Established') it.answers[question] = summary(state, 0, 1_000 + (second % 2))
        const polls = count('show bgp vrfs')
        await eventually(() => assert.ok(count('show bgp vrfs') > polls + 2))
      }
      return count(question) - before
    }
    Object.assign(it.answers, bgpd(state))
    it.observer.start()
    await once(it.observer, 'change')
    await readingsIn(7)
    assert.equal(await readingsIn(10), readings)
    it.observer.start()
    assert.ok((await readingsIn(3)) >= 3)
  })
}
