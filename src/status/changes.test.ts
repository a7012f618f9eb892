import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  BAD_POOL,
  controllerIn,
  crowdedWorld,
  speakerIn,
  worldOf,
} from '../../test/support/monitoring/status-scenes.ts'
import { service, world } from '../../test/support/objects/build.ts'
import type { ProcessStatus } from '../report/process-status.ts'
import { statusChanges } from './changes.ts'
import { remember, startMemory } from './memory.ts'

const linesOf = (before: ProcessStatus, after: ProcessStatus) =>
  statusChanges(before, after).map(({ tone, subject, text }) => `${tone}: ${subject} ${text}`)

const base = worldOf()
const well = speakerIn({ world: base })
const down = { ...well, sessions: speakerIn({ down: { 'tor-b': '' } }).sessions }
const flapped = { ...well.sessions[0]!, dropped: well.sessions[0]!.dropped + 1 }
const applied = { commands: 12, resets: 0, ms: 8.4, isDrift: false }
const bad = speakerIn({ world: worldOf(BAD_POOL) })
const silent = new Map([['bgpd', 'refused']])
const controller = controllerIn(base)

for (const [name, before, after, expected] of [
  ['nothing', { speaker: well }, { speaker: well }, []],
  ['a session goes down', { speaker: well }, { speaker: down }, ['bad: tor-b down']],
  ['a session comes up', { speaker: down }, { speaker: well }, ['good: tor-b up']],
  [
    'a session goes down and comes up between two looks',
    { speaker: well },
    { speaker: { ...well, sessions: well.sessions.with(0, flapped) } },
    ['bad: tor-a down', 'good: tor-a up'],
  ],
  [
    "FRR's first answer shows a session that was up before the speaker started",
    { speaker: { ...down, hasPolled: false } },
    { speaker: well },
    [],
  ],
  [
    'a session is removed',
    { speaker: well },
    { speaker: { ...well, sessions: well.sessions.slice(1) } },
    ['plain: tor-a removed'],
  ],
  [
    'FRR takes a new configuration',
    { speaker: well },
    { speaker: { ...well, applied } },
    ['plain: FRR took 12 commands in 8 ms, no session reset'],
  ],
  [
    'FRR takes a setting that a session uses only after its next start',
    { speaker: well },
    { speaker: { ...well, applied: { ...applied, late: [{ neighbor: '', setting: 'timers' }] } } },
    ['plain: FRR took 12 commands in 8 ms, no session reset, 1 setting waits for a new session'],
  ],
  [
    'another client had changed FRR',
    { speaker: well },
    { speaker: { ...well, applied: { ...applied, commands: 1, resets: 1, isDrift: true } } },
    ['bad: FRR had lost or changed lines, now restored: took 1 command in 8 ms, 1 session reset'],
  ],
  [
    'a problem appears',
    { controller: { ...controller, plan: { ...controller.plan!, problems: [] } } },
    { controller: { ...controller, plan: { ...controller.plan!, problems: BAD_POOL } } },
    [
      'bad: IPAddressPool metallb-system/guests spec.addresses[0] invalid CIDR "203.0.113.0/33": write a prefix like 192.0.2.0/24 or a range like 192.0.2.1-192.0.2.9',
    ],
  ],
  [
    'a daemon stops answering',
    { speaker: well },
    { speaker: { ...well, silent } },
    ["bad: FRR's bgpd does not answer: refused"],
  ],
  [
    'a daemon answers again',
    { speaker: { ...well, silent } },
    { speaker: well },
    ["good: FRR's bgpd answers again"],
  ],
  [
    'the API server stops answering',
    {},
    { outage: 'gone' },
    ['bad: The API server does not answer, so Ferrule continues with the last known objects: gone'],
  ],
  [
    'another controller leads',
    { controller },
    { controller: { ...controller, isLeading: false } },
    ['plain: This controller is now on standby; another controller leads'],
  ],
] as const) {
  test(`reports: ${name}`, () => assert.deepEqual(linesOf(before, after), expected))
}

test('reports a solved problem', () => {
  const [first] = linesOf({ speaker: bad }, { speaker: { ...bad, plan: well.plan } })
  assert.match(first!, /^good: IPAddressPool metallb-system\/guests solved: spec.addresses\[0\]/)
})

test('reports when a Service is announced and withdrawn, with the reason', () => {
  const of = (services: typeof all) => ({ speaker: { ...well, plan: { ...well.plan!, services } } })
  const all = well.plan!.services
  const web = all.find(({ key }) => key === 'shop/web')!
  const at = '(198.51.100.10, 2001:db8:100::10)'
  assert.deepEqual(linesOf(of([]), of([web])), [
    `good: shop/web announced by BGP from pool public ${at}`,
  ])
  assert.deepEqual(linesOf(of([web]), of([])), [
    `bad: shop/web no longer announced by BGP: the Service was deleted ${at}`,
  ])
  const idle = { ...web, bgp: { announce: false, because: 'noEndpoints' } as const }
  assert.deepEqual(linesOf(of([web]), of([idle])), [
    `bad: shop/web no longer announced by BGP: no usable endpoint anywhere ${at}`,
  ])
})

test('reports one move when an address moves between nodes', () => {
  const before = well.plan!
  const services = before.services.map((one) =>
    one.key === 'office/printer'
      ? {
          ...one,
          l2: { announce: false as const, because: 'otherOwner' as const, owner: 'node-c' },
        }
      : one,
  )
  assert.deepEqual(
    linesOf({ speaker: well }, { speaker: { ...well, plan: { ...before, services } } }),
    ['plain: office/printer moved on layer 2 from node-b to node-c (192.0.2.17)'],
  )
})

test('reports a thousand new Services in one line', () => {
  const empty = speakerIn({ world: world([]) })
  const limits = speakerIn({ world: crowdedWorld(1_000) })
  const changes = linesOf({ speaker: empty }, { speaker: { ...limits, sessions: [] } })
  assert.deepEqual(changes, [
    'good: 1,000 Services announced by BGP from pool public: team-0/app-00000, team-0/app-00020, team-0/app-00040, …',
  ])
})

test('reports many new addresses in one line', () => {
  const empty = controllerIn(world([]))
  const plan = controller.plan!
  const decisions = plan.decisions.map((one) => ({ ...one, fresh: one.addresses }))
  const changes = linesOf(
    { controller: empty },
    { controller: { ...controller, plan: { ...plan, decisions } } },
  )
  assert.deepEqual(changes, [
    'good: 8 Services address from pool "public": build/registry, ingress/gateway, office/mail, …',
    ...['camera', 'printer', 'wiki'].map(
      (name, at) => `good: office/${name} address 192.0.2.${[20, 17, 18][at]} from pool "office"`,
    ),
  ])
})

test('reports many Services that wait for the same reason in one line', () => {
  const waiting = controllerIn(world(['a', 'b', 'c', 'd', 'e'].map((name) => service(name))))
  assert.match(
    linesOf({ controller: controllerIn(world([])) }, { controller: waiting }).join('\n'),
    /^bad: 5 Services [^"\n]*pool[^"\n]*: default\/a, default\/b, default\/c, …$/,
  )
})

test('the first look after a start reports no changes of sessions', () => {
  assert.deepEqual(
    linesOf({}, { speaker: down }).filter((one) => one.includes('tor-b')),
    [],
  )
})

test('keeps the newest 50 changes', () => {
  let memory = startMemory(0)
  for (let at = 1; at <= 80; at++) {
    memory = remember(memory, { speaker: at % 2 === 0 ? down : well }, at)
  }
  const { changes } = memory
  assert.equal(changes.length, 50)
  assert.deepEqual([changes[0]!.at, changes[0]!.text, changes.at(-1)!.at], [80, 'down', 31])
})

test('adds the reason that FRR gives a moment later to the last change', () => {
  const late = {
    ...down,
    resets: new Map([['default 10.0.0.2', { because: 'Hold Timer Expired' }]]),
  }
  const states = [well, down, well, down, late]
  const last = states.reduce(
    (all, one, at) => remember(all, { speaker: one }, at + 1),
    startMemory(0),
  )
  const words = last.changes.filter(({ subject }) => subject === 'tor-b').map(({ text }) => text)
  assert.deepEqual(words, ['down (Hold Timer Expired)', 'up', 'down'])
})

test('reports many equal problems in one line, and keeps what differs in the brackets of others', () => {
  const linesFor = (detail: (name: string) => string) => {
    const problems = ['a', 'b', 'c', 'd', 'e'].map((name) => ({
      ...bad.plan!.problems[0]!,
      name,
      message: `is wrong (${detail(name)})`,
    }))
    return linesOf({ speaker: well }, { speaker: { ...well, plan: { ...well.plan!, problems } } })
  }
  assert.match(linesFor(() => 'the same').join('\n'), /^bad: 5 problems .*\(the same\): .*, …$/)
  assert.deepEqual(
    linesFor((name) => name).map((line) => line.slice(-3)),
    ['(a)', '(b)', '(c)', '(d)', '(e)'],
  )
})
