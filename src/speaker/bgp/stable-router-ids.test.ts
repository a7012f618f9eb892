import assert from 'node:assert/strict'
import test from 'node:test'
import { pino } from 'pino'
import { build, node, PLAN_FLAGS, peer, world } from '../../../test/support/objects/build.ts'
import { machine } from '../../../test/support/objects/machine.ts'
import { routerIdsInUse } from '../../frr/apply/router-ids.ts'
import { parseTree } from '../../frr/syntax/tree.ts'
import { planSpeaker } from '../../reconciler/speaker/plan.ts'
import { StableRouterIds } from './stable-router-ids.ts'

const OWN = '192.0.2.11'
const INTERFACES = machine({
  eth0: [OWN],
  storage0: ['203.0.113.5'],
  'kube-ipvs0': ['203.0.113.250'],
  'eth1@red': ['172.17.0.1'],
  docker0: ['172.17.0.1'],
})

const modelOf = (addresses: readonly string[], fields = {}) => {
  const status = { addresses: addresses.map((address) => ({ type: 'InternalIP', address })) }
  const objects = world([node('n1', {}, status), peer('tor', fields)])
  return planSpeaker({ ...objects, node: 'n1', hostname: 'n1', ...PLAN_FLAGS }).frr
}

/** `running` is what FRR uses, `stored` what frr.conf has. */
const idsInUse = ({ running = '', stored = '' }) => {
  const summary = { default: { ipv4Unicast: { routerId: running } } }
  const conf = stored && `router bgp 64512\n bgp router-id ${stored}\n`
  return routerIdsInUse(parseTree(conf), running ? JSON.stringify(summary) : '{}', INTERFACES)
}

const from = (inUse: Parameters<typeof idsInUse>[0]) => ({
  inUse: async () => idsInUse(inUse),
  isTaken: (id: string) => id === '192.0.2.12',
})
const UNASKED = { inUse: assert.fail, isTaken: assert.fail }

const DERIVED = modelOf(['2001:db8::1']).routers[0]!.routerId!

for (const [what, addresses, inUse, expected] of [
  ['a new node gets its own address', [OWN], {}, OWN],
  ['FRR chose another address of the node', [OWN], { running: '203.0.113.5' }, '203.0.113.5'],
  ['FRR chose an address of kube-proxy', [OWN], { running: '203.0.113.250' }, OWN],
  ['FRR chose an address of Docker that a VRF has, too', [OWN], { running: '172.17.0.1' }, OWN],
  ['the node has lost the address', [OWN], { running: '192.0.2.99' }, OWN],
  ['bgpd has not read frr.conf yet', [OWN], { running: OWN, stored: '203.0.113.5' }, '203.0.113.5'],
  ['the status of the node has another address now', ['192.0.2.12'], { stored: OWN }, OWN],
  ['the node has another address altogether', [OWN], { stored: '192.0.2.99' }, '192.0.2.99'],
  ['another node has the former address', [OWN], { stored: '192.0.2.12' }, OWN],
  ['the Node is gone for a moment', [], { stored: OWN }, OWN],
  ['the node has no known address', [], { running: OWN }, undefined],
  ['the node has IPv6 only', ['2001:db8::1'], { running: DERIVED, stored: DERIVED }, DERIVED],
] as const) {
  test(`BGP identifier: ${what}`, async () => {
    const ids = new StableRouterIds(pino({ level: 'silent' }))
    const model = modelOf(addresses)
    const given = await ids.giveTo(model, from(inUse))
    assert.equal(given.routers[0]!.routerId, expected)
    assert.equal(await ids.giveTo(model, UNASKED), given)
  })
}

test('BGP identifier: that of a BGPPeer counts, and FRR is not asked', async () => {
  const ids = new StableRouterIds(pino({ level: 'silent' }))
  const model = modelOf([OWN], { routerID: '192.0.2.200' })
  assert.equal((await ids.giveTo(model, UNASKED)).routers[0]!.routerId, '192.0.2.200')
})

test('BGP identifier: that of a router without neighbors counts', async () => {
  const spec = { bgp: { routers: [{ asn: 64500, id: '192.0.2.200' }] } }
  const objects = world([node('n1'), build('FRRConfiguration', 'a', { spec })])
  const { frr } = planSpeaker({ ...objects, node: 'n1', hostname: 'n1', ...PLAN_FLAGS })
  const ids = new StableRouterIds(pino({ level: 'silent' }))
  assert.equal((await ids.giveTo(frr, from({ running: OWN }))).routers[0]!.routerId, '192.0.2.200')
})

test('BGP identifier: that of a BGPPeer does not stay when its field is removed', async () => {
  const ids = new StableRouterIds(pino({ level: 'silent' }))
  await ids.giveTo(modelOf([OWN], { routerID: '192.0.2.200' }), UNASKED)
  const given = await ids.giveTo(modelOf([OWN]), from({ stored: '192.0.2.200' }))
  assert.equal(given.routers[0]!.routerId, OWN)
})
