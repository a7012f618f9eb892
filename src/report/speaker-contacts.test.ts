import assert from 'node:assert/strict'
import { test } from 'node:test'
import { speakerContacts } from './speaker-contacts.ts'

const member = (name: string) => ({ name, address: `10.0.0.${name.slice(1)}` })
const ALL = ['10.0.0.1', '10.0.0.2', '10.0.0.3']
const whole = speakerContacts(
  { members: ['n1', 'n2', 'n3'].map(member), expected: ALL, now: 10 },
  [],
)

test('a split ring: the speakers of the other part are missing, with name and time', () => {
  const half = speakerContacts({ members: [member('n1')], expected: ALL, now: 20 }, whole)
  assert.deepEqual(half, [
    { address: '10.0.0.1', node: 'n1', isHeard: true, since: 10 },
    { address: '10.0.0.2', node: 'n2', isHeard: false, since: 20 },
    { address: '10.0.0.3', node: 'n3', isHeard: false, since: 20 },
  ])
  const later = speakerContacts({ members: [member('n1')], expected: ALL, now: 30 }, half)
  assert.deepEqual(later, half)
})

test('a speaker that was never heard has only an address', () => {
  const [, second] = speakerContacts(
    { members: [member('n1')], expected: ALL.slice(0, 2), now: 5 },
    [],
  )
  assert.deepEqual(second, { address: '10.0.0.2', isHeard: false, since: 5 })
})

test('a speaker whose Pod is gone is not missing', () => {
  const rest = speakerContacts(
    { members: ['n1', 'n2'].map(member), expected: ALL.slice(0, 2), now: 20 },
    whole,
  )
  assert.deepEqual(rest, whole.slice(0, 2))
})
