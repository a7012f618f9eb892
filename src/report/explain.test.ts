import assert from 'node:assert/strict'
import test from 'node:test'
import {
  bgpAd,
  type Given,
  l2Ad,
  node,
  PLAN_FLAGS,
  peer,
  pool,
  service,
  slice,
  world,
} from '../../test/support/objects/build.ts'
import { explainService } from './explain.ts'
import { NO_EVIDENCE } from './verdict/evidence.ts'

const OBJECTS: Given[] = [
  ...[pool('p', ['192.0.2.0/24']), node('n1'), node('n2'), node('n3')],
  service('web', {}, { ips: ['192.0.2.1'] }),
  slice('web', [{ nodeName: 'n1', addresses: ['10.1.0.1'] }]),
]
const options = { ...PLAN_FLAGS }
const ask = {
  decisions: [],
  service: 'default/web',
  nodes: ['n1', 'n2', 'n3'],
  evidence: NO_EVIDENCE,
  verdicts: [],
}

test('without an L2Advertisement the explanation has no part about layer 2', () => {
  const given = { ...world(OBJECTS), ...options }
  assert.equal(explainService({ ...ask, world: given }).layer2, undefined)
})

test('the explanation names the owner, and for every other node the reason why it does not answer', () => {
  const given = { ...world([...OBJECTS, l2Ad('a', { interfaces: ['eth0'] })]), ...options }
  const { layer2 } = explainService({ ...ask, world: given })
  assert.ok(layer2?.isAssumed)
  assert.equal(layer2.owner, 'n2')
  assert.deepEqual(
    layer2.nodes.map((one) => [one.node, one.because ?? one.interfaces.join()]),
    [
      ['n1', 'otherOwner'],
      ['n2', 'eth0'],
      ['n3', 'otherOwner'],
    ],
  )
})

test('a Service of type ClusterIP has no owner', () => {
  const inside = service('inside', { type: 'ClusterIP' })
  const given = { ...world([...OBJECTS, inside, l2Ad('a')]), ...options }
  const { layer2 } = explainService({ ...ask, world: given, service: 'default/inside' })
  assert.equal(layer2?.owner, undefined)
  assert.deepEqual(
    new Set(layer2?.nodes.map(({ because }) => because)),
    new Set(['notLoadBalancer']),
  )
})

test('a node without a peer for the routes names the cause', () => {
  const sentenceWith = (...peers: Given[]) => {
    const given = { ...world([...OBJECTS, bgpAd('a'), ...peers]), ...options }
    return explainService({ ...ask, world: given }).nodes[0]?.sentence ?? ''
  }
  assert.match(sentenceWith(), /\(there is no BGPPeer\)$/)
  assert.match(
    sentenceWith(peer('tor', { peerAddress: '2001:db8::1' })),
    /\(tor: its session does not carry this IP family\)$/,
  )
})
