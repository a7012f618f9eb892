import assert from 'node:assert/strict'
import { test } from 'node:test'
import { build, PLAN_FLAGS, world } from '../../../test/support/objects/build.ts'
import { ownSubnets } from '../../net/machine.ts'
import { prefix } from '../../net/prefix.ts'
import { BgpPlanner } from '../../reconciler/speaker/plan-bgp.ts'

test('the subnets of a machine are those of its interfaces, without loopback and single addresses', () => {
  const at = (cidr: string, internal = false) => ({ cidr, internal }) as never
  const found = ownSubnets({
    lo: [at('127.0.0.1/8', true)],
    eth0: [at('192.0.2.11/24'), at('2001:db8::11/64')],
    'kube-ipvs0': [at('10.96.0.1/32')],
    eth1: [at('192.0.2.12/24')],
  })
  assert.deepEqual(
    found.map(({ text }) => text),
    ['192.0.2.0/24', '2001:db8::/64'],
  )
})

test('a new subnet of the node changes the filter of learned routes at once', () => {
  const neighbor = { address: '10.0.0.1', asn: 1, toReceive: { allowed: { mode: 'all' } } }
  const spec = { bgp: { routers: [{ asn: 2, neighbors: [neighbor] }] } }
  const given = { ...world([build('FRRConfiguration', 'all', { spec })]), ...PLAN_FLAGS }
  const planner = new BgpPlanner()
  const entriesWith = (...subnets: string[]) => {
    const own = { ...given, node: 'n1', hostname: 'n1', subnets: subnets.map(prefix) }
    const { routers } = planner.plan(own).frr
    return routers[0]?.neighbors[0]?.filters[0]?.entries.map(({ text }) => text)
  }
  assert.deepEqual(entriesWith(), ['deny 0.0.0.0/0 le 7', 'permit any'])
  assert.deepEqual(entriesWith('192.0.2.0/24'), [
    'deny 0.0.0.0/0 le 7',
    'deny 192.0.2.0/24 le 32',
    'permit any',
  ])
})
