import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { factOf } from '../raw/effects.ts'
import { splitConf } from '../raw/split.ts'
import type { Daemon } from '../syntax/grammar.ts'
import { printLines } from '../syntax/placed-lines.ts'
import { ownedBy, parseTree } from '../syntax/tree.ts'
import { driftOf, sessionsOfConf } from './drift.ts'

const CASES = join(import.meta.dirname, '../../../test/cases')
const confOf = (name: string) => readFileSync(join(CASES, name, 'frr.conf'), 'utf8')
const GUIDE = confOf('guide-multi-router')
const EXTRAS = confOf('bgp-extras')

const runs = (text: string) =>
  new Map<Daemon, ReturnType<typeof parseTree>>([
    ['bgpd', ownedBy('bgpd', parseTree(text))],
    ['bfdd', ownedBy('bfdd', parseTree(text))],
  ])

test('there is no drift when FRR runs its frr.conf', () => {
  assert.deepEqual(driftOf(GUIDE, runs(GUIDE)), [])
})

test('a line that was removed by hand, and one that was added', () => {
  const running = GUIDE.replace(
    'neighbor 192.168.1.1 timers 30 90',
    'neighbor 192.168.1.1 shutdown',
  )
  assert.deepEqual(driftOf(GUIDE, runs(running)), [
    {
      daemon: 'bgpd',
      missing: ['router bgp 64513', ' neighbor 192.168.1.1 timers 30 90', 'exit'],
      extra: ['router bgp 64513', ' neighbor 192.168.1.1 shutdown', 'exit'],
    },
  ])
})

test('passwords are not shown, even when they differ', () => {
  const running = GUIDE.replace('password your-secure-password', 'password another')
  const text = JSON.stringify(driftOf(GUIDE, runs(running)))
  assert.match(text, /neighbor 192\.168\.1\.1 password \*\*\*/)
  assert.doesNotMatch(text, /secure|another/)
})

test('a daemon that does not answer has no drift', () => {
  assert.deepEqual(driftOf(GUIDE, new Map()), [])
})

test('the measured effect of raw text is no drift, and other changes are', () => {
  const { own } = splitConf(EXTRAS)
  const line = { path: [/^router bgp .*/m.exec(own)![0]], line: 'neighbor x passive' }
  const effects = [
    { key: 'neigh x passive', added: [factOf('bgpd', line)], removed: [], needs: [] },
  ]
  const running = own + printLines([line])
  assert.deepEqual(driftOf(EXTRAS, runs(running), effects), [])
  assert.match(driftOf(EXTRAS, runs(own), effects)[0]!.missing.join(), /neighbor x passive/)
  const without = running.replace(' neighbor 10.2.2.254 timers connect 5\n', '')
  assert.match(driftOf(EXTRAS, runs(without), effects)[0]!.missing.join(), /timers connect 5/)
})

test('the sessions of frr.conf have the names of their BGPPeers', () => {
  assert.deepEqual(sessionsOfConf(GUIDE)[0], {
    vrf: 'default',
    peer: '192.168.1.1',
    name: 'dc1-router-primary',
    profile: 'production-bfd',
    timers: { keepaliveSeconds: 30, holdSeconds: 90 },
  })
  assert.equal(sessionsOfConf(GUIDE).length, 4)
})

for (const [what, text, expected] of [
  [
    'in a VRF',
    'router bgp 1 vrf red\n neighbor 10.0.0.1 remote-as 2',
    ['red', '10.0.0.1', '10.0.0.1'],
  ],
  [
    'unnumbered',
    'router bgp 1\n neighbor eth0 interface remote-as external\n neighbor eth0 description tor',
    ['default', 'eth0', 'tor'],
  ],
] as const) {
  test(`a session ${what}`, () => {
    const [session] = sessionsOfConf(text)
    assert.deepEqual([session?.vrf, session?.peer, session?.name], expected)
  })
}
