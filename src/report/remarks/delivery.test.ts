import assert from 'node:assert/strict'
import { test } from 'node:test'
import { readStates } from '../reported-states.ts'
import { remarksOnDelivery } from './delivery.ts'

const announced = (service: string, address: string, ...bgp: string[]) =>
  [
    service,
    { service, addresses: [{ address, state: 'announced', isConfirmed: true, bgp, layer2: [] }] },
  ] as const

const verdicts = new Map([
  announced('a/four', '192.0.2.1', 'n1', 'n2'),
  announced('a/other', '192.0.2.2', 'n3'),
  announced('a/six', '2001:db8::1', 'n1'),
])

function remarksOn(...all: object[]): string[] {
  const states = readStates(
    all.map((status, at) => ({ metadata: { name: `speaker-n${at + 1}` }, status })),
  )
  return remarksOnDelivery({ states, verdicts, decisions: [] }).map(
    ({ severity, name, message, services }) =>
      `${severity} ${name} ${/the same for .*\)/.exec(message) ?? ''} ${services}`,
  )
}

const fault = (isProven: boolean) => ({ delivery: [{ reason: 'NoWayBack', family: 4, isProven }] })
const [WITH_PROXY, WITHOUT] = [{ version: '0.5.0', hasProxy: true }, { version: '0.5.0' }]

test('nodes with the same proven fault share a warning, for the Services of its IP family', () => {
  assert.deepEqual(remarksOn(fault(true), fault(true), fault(false)), [
    'warning n1 the same for n2) a/four',
  ])
})

test('a node without a proxy gets a note only beside one that has it, and not with a speaker of MetalLB', () => {
  assert.deepEqual(remarksOn(WITH_PROXY, {}, WITHOUT), ['note n3  a/other'])
  assert.deepEqual(remarksOn(WITHOUT, WITHOUT), [])
})
