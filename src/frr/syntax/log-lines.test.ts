import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PLAN_FLAGS } from '../../../test/support/objects/build.ts'
import { worldOfFiles } from '../../../test/support/objects/world-of-files.ts'
import type { LogLevel } from '../../api/specs/metallb.ts'
import { planSpeaker } from '../../reconciler/speaker/plan.ts'
import { renderFrrConf } from '../../render/templates.ts'
import {
  DEBUG_LINES,
  debugLinesIn,
  LOGGING_DAEMONS,
  logCommands,
  type RunningLog,
} from './log-lines.ts'

function rendered(logLevel: LogLevel): string {
  const speaker = { node: 'n1', hostname: 'n1', ...PLAN_FLAGS, logLevel }
  return renderFrrConf(planSpeaker({ ...worldOfFiles(), ...speaker }).frr, new Map())
}

/** Output of `show logging`, the same from 8.4 to 10.7, and the lines of `show running-config` that count. */
const logging = (
  level: string,
): string => `Syslog logging: level informational, facility daemon, ident bgpd
Stdout logging: ${level}
File logging: disabled
From command line: "--log file:/run/frr/bgpd.log --log-level informational"
Protocol name: BGP
Record priority: disabled
Timestamp precision: 3
`
const QUIET: RunningLog = { logging: logging('level informational'), config: 'hostname n1\n' }
const TALKATIVE: RunningLog = {
  logging: logging('level debugging'),
  config: `hostname n1
debug bgp keepalives
debug bgp neighbor-events
debug bgp nht
debug bgp updates in
debug bgp updates out
debug bgp zebra
`,
}

test('DEBUG_LINES are the debug lines of the template', () => {
  const known = LOGGING_DAEMONS.flatMap((daemon) => DEBUG_LINES[daemon])
  assert.deepEqual([...debugLinesIn(rendered('debug'))].sort(), known.sort())
})

for (const [level, shown] of [
  ['all', 'debugging'],
  ['debug', 'debugging'],
  ['info', 'informational'],
  ['warn', 'warnings'],
  ['error', 'errors'],
  ['none', 'emergencies'],
] as const) {
  test(`level ${level} is ${shown}`, () => {
    const conf = rendered(level)
    const off = { ...QUIET, logging: logging('disabled') }
    assert.deepEqual(logCommands('staticd', conf, off), [`log stdout ${shown}`])
    assert.equal(debugLinesIn(conf).size > 0, shown === 'debugging')
  })
}

test('a daemon that logs as wanted gets no command', () => {
  assert.deepEqual(logCommands('bgpd', rendered('info'), QUIET), [])
  assert.deepEqual(logCommands('bgpd', rendered('debug'), TALKATIVE), [])
})

test('each daemon gets only its own lines, and only those that differ', () => {
  const debug = rendered('debug')
  assert.deepEqual(logCommands('bfdd', debug, QUIET), [
    'log stdout debugging',
    'debug bfd network',
    'debug bfd peer',
    'debug bfd zebra',
  ])
  assert.deepEqual(logCommands('staticd', debug, QUIET), ['log stdout debugging'])
  const config = 'debug bgp keepalives\ndebug bgp nht\ndebug bgp zebra\n'
  assert.deepEqual(logCommands('bgpd', debug, { ...TALKATIVE, config }), [
    'debug bgp neighbor-events',
    'debug bgp updates',
  ])
})

test('debug lines of the template are turned off, those of a user stay', () => {
  const config = `${TALKATIVE.config}debug bgp bestpath 198.51.100.0/24\n`
  assert.deepEqual(logCommands('bgpd', rendered('warn'), { ...TALKATIVE, config }), [
    'log stdout warnings',
    'no debug bgp neighbor-events',
    'no debug bgp updates',
    'no debug bgp keepalives',
    'no debug bgp nht',
    'no debug bgp zebra',
  ])
})

test("a user's own lines come last and win", () => {
  const own = `${rendered('info')}log stdout errors\nlog syslog\ndebug bgp nht\n`
  assert.deepEqual(logCommands('bgpd', own, QUIET), [
    'log stdout errors',
    'log syslog debugging',
    'debug bgp nht',
  ])
  const off = `${rendered('debug')} no log stdout\nno debug bfd network\n`
  assert.deepEqual(logCommands('bfdd', off, QUIET), [
    'no log stdout',
    'debug bfd peer',
    'debug bfd zebra',
  ])
})

test('a text without log lines leaves the level to the user', () => {
  assert.deepEqual(logCommands('bgpd', 'hostname n1\nbfd\n', TALKATIVE), [])
})
