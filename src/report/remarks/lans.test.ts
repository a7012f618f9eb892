import assert from 'node:assert/strict'
import { test } from 'node:test'
import { l2Ad, node, pool, service, world } from '../../../test/support/objects/build.ts'
import { planController } from '../../reconciler/controller/plan.ts'
import { remarksOnNetwork } from './network.ts'

const LAN = { subnets: ['192.0.2.0/24', '2001:db8::/64', '10.8.0.0/24'] }
const FAR = { subnets: ['10.8.0.0/24'] }
const routing = (subnet: string) => ({
  ...LAN,
  routedInterfaces: [{ name: 'eth1', insteadOf: 'eth0', subnets: [subnet] }],
})
const NAMED = { interfaces: ['eth0'] }
const ONLY_N1 = { nodeSelectors: [{ matchLabels: { site: 'home' } }] }

for (const [name, ofSecond, ad, expected] of [
  ['a node at another site', FAR, {}, /^default\/web node-outside-subnet: .* n2 has no address/],
  ['a node whose interface is named', FAR, NAMED, /^$/],
  ['a node that is not selected', FAR, ONLY_N1, /^$/],
  ['a node that reports no subnets', {}, {}, /^$/],
  ['a node in the LAN with one IP family', { subnets: ['192.0.2.0/24'] }, {}, /^$/],
  [
    'a second port with the route',
    routing('192.0.2.0/24'),
    {},
    /^default\/web two-interfaces: on n2, eth0 and eth1 are in one LAN. Only eth1 answers/,
  ],
  ['a second port with another route', routing('10.8.0.0/24'), {}, /^$/],
  ['a second port beside a named one', routing('192.0.2.0/24'), NAMED, /^$/],
] as const) {
  test(`the notes on ${name}`, () => {
    const made = world([
      node('n1', { site: 'home' }),
      node('n2'),
      pool('p', ['192.0.2.64/28', '2001:db8::100/124']),
      l2Ad('all', ad),
      service('web'),
    ])
    const states = [
      { node: 'n1', ...LAN },
      { node: 'n2', ...(ofSecond as object) },
    ]
    const notes = remarksOnNetwork(made, states, planController(made).decisions).map(
      ({ services, code, message }) => `${services} ${code}: ${message}`,
    )
    assert.match(notes.join('\n'), expected)
  })
}
