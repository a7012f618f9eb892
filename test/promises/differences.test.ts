// The comparison with a release finds each kind of break, and lets additions pass.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { excusedFor } from './accepted.ts'
import { differences } from './differences.ts'

const RELEASED = {
  offers: {
    'flag speaker --port': 'takes a value',
    'flag speaker --port default': '7472',
    field: 'string',
    Role: '',
    'Role may get secrets memberlist': '',
    chart: '',
    'chart value .speaker.port': '7472',
    'chart value .labels': '{}',
  },
  demands: { 'field | maxLength': '10', 'field | minLength': '2', 'Role | may list pods *': '' },
  answers: {
    web: { facts: { 'plan .routes[0]': '"a"' }, frrConf: ['router bgp 1 > network 192.0.2.1/32'] },
  },
}

function changed(path: readonly (string | number)[], value: unknown) {
  const now = structuredClone(RELEASED)
  const parent = path.slice(0, -1).reduce<object>((object, key) => Reflect.get(object, key), now)
  if (value === undefined) Reflect.deleteProperty(parent, path.at(-1)!)
  else Reflect.set(parent, path.at(-1)!, value)
  return now
}

for (const [what, path, value, expected] of [
  ['a removed flag', ['offers', 'flag speaker --port'], undefined, 'lost: flag speaker --port'],
  [
    'a changed default',
    ['offers', 'flag speaker --port default'],
    '1',
    'changed: flag speaker --port default: 7472 → 1',
  ],
  ['a new flag', ['offers', 'flag speaker --new'], 'switch'],
  ['a lower maximum', ['demands', 'field | maxLength'], '9', 'demanded: field: maxLength 9'],
  ['a higher maximum', ['demands', 'field | maxLength'], '11'],
  ['a higher minimum', ['demands', 'field | minLength'], '3', 'demanded: field: minLength 3'],
  ['a lower minimum', ['demands', 'field | minLength'], '1'],
  [
    'a newly required field',
    ['demands', 'field | required name'],
    '',
    'demanded: field: required name',
  ],
  ['a limit of a new field', ['demands', 'other | maxLength'], '1'],
  ['a new permission', ['demands', 'Role | may get pods *'], '', 'permissions: Role: get pods'],
  ['a narrower permission', ['demands', 'Role | may list pods web'], ''],
  [
    'a value that old defaults lack',
    ['demands', 'chart | value .speak'],
    '',
    'demanded: chart: value .speak',
  ],
  ['a value that old defaults have', ['demands', 'chart | value .speaker'], ''],
  [
    'another answer',
    ['answers', 'web', 'facts', 'plan .routes[0]'],
    '"b"',
    'changed: plan .routes[], in web: "a" → "b"',
  ],
  ['a lost route', ['answers', 'web', 'frrConf'], [], 'lost: frr.conf line "network X", in web'],
  [
    'a new line',
    ['answers', 'web', 'frrConf', 1],
    'log stdout',
    'changed: frr.conf has the new line "log stdout", in web',
  ],
] as const) {
  test(`${what} is ${expected ? 'a' : 'no'} difference`, () =>
    assert.deepEqual(differences(RELEASED, changed(path, value)), expected ? [expected] : []))
}

for (const [version, kind, line, isExcused] of [
  ['0.10.0', 'corrected', 'lost: a', true],
  ['0.5.0', 'corrected', 'lost: a', false],
  ['0.10.0', 'optionalPermissions', 'permissions: a', true],
  ['0.10.0', 'optionalPermissions', 'lost: a', false],
] as const) {
  test(`"${line}" as ${kind} in ${version} is ${isExcused ? '' : 'not '}excused for 0.5.0`, () => {
    const accepted = [{ version, kind, lines: [line] }]
    assert.deepEqual(excusedFor('0.5.0', accepted), isExcused ? [line] : [])
  })
}
