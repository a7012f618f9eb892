import assert from 'node:assert/strict'
import test from 'node:test'
import * as build from '../../test/support/objects/build.ts'
import { type Resolution, resolveConfig } from './resolve.ts'

const objects = build.configObjects([
  build.pool('lan', ['198.51.100.0/28']),
  build.l2Ad('lan'),
  build.peer('router'),
  build.build('FRRConfiguration', 'own', {
    spec: { bgp: { routers: [{ asn: 64513, vrf: 'red' }] } },
  }),
  build.extras('ip prefix-list OWN permit 10.0.0.0/8'),
])
const countsOf = ({ config }: Resolution) =>
  [config.peers, config.frrConfigurations, config.extras, config.pools[0]!.l2].map(({ length }) =>
    Math.min(length, 1),
  )

test('without FRR, each object that needs it is rejected, and layer 2 goes on', () => {
  const withFrr = resolveConfig(objects)
  assert.deepEqual(countsOf(withFrr), [1, 1, 1, 1])
  const without = resolveConfig({ ...objects, layer2Only: true }, withFrr.accepted)
  assert.deepEqual(countsOf(without), [0, 0, 0, 1])
  assert.deepEqual(
    without.problems.map(({ kind, code }) => `${kind} ${code}`),
    ['BGPPeer needs-frr', 'ConfigMap needs-frr', 'FRRConfiguration needs-frr'],
  )
  assert.deepEqual(resolveConfig(objects, without.accepted).config, withFrr.config)
})

test('without FRR, an invalid peer does not keep its last version', () => {
  const rejected = build.rejection('BGPPeer', 'router', { myASN: 'many' })
  const edited = { ...objects, BGPPeer: [], rejected }
  const { accepted } = resolveConfig(objects)
  assert.equal(resolveConfig(edited, accepted).config.peers.length, 1)
  assert.equal(resolveConfig({ ...edited, layer2Only: true }, accepted).config.peers.length, 0)
})
