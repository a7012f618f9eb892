import assert from 'node:assert/strict'
import test from 'node:test'
import {
  bgpAd,
  type Given,
  node,
  peer,
  pool,
  rejection,
  secret,
  world,
} from '../../test/support/objects/build.ts'
import { problemsOfController, problemsOfNode } from './concerned.ts'

const on = (rack: string) => ({ nodeSelectors: [{ matchLabels: { rack } }] })
const NODES = [node('a', { rack: 'a' }), node('b', { rack: 'b' })]

/** The reporters of the only problem among these objects. */
function reporters(...given: readonly Given[]): string {
  const whole = world([...NODES, ...given])
  assert.equal(whole.problems.length, 1)
  const ofNodes = ['a', 'b'].filter((name) => problemsOfNode(whole, name).length > 0)
  const isOfController = problemsOfController(whole).length > 0
  return [...ofNodes, ...(isOfController ? ['controller'] : [])].join()
}

const wrongProfile = rejection('BFDProfile', 'fast', { receiveInterval: 1 })
const wrongSecret = secret('key', {}, 'kubernetes.io/basic-auth')
const overlap = [pool('p', ['192.0.2.0/24']), pool('q', ['192.0.2.0/24'])]

const CASES: readonly [string, readonly Given[], string][] = [
  ['a peer without its profile', [peer('p', { bfdProfile: 'x' })], 'a,b'],
  ['a peer of one node without its profile', [peer('p', { bfdProfile: 'x', ...on('a') })], 'a'],
  [
    'a peer of one node with a wrong Secret',
    [peer('p', { passwordSecret: { name: 'key' }, ...on('b') }), wrongSecret],
    'b',
  ],
  [
    'a peer that its schema rejects',
    rejection('BGPPeer', 'p', { myASN: 'x', ...on('a') }).slice(0, 1),
    'a',
  ],
  ['a peer of no node', [peer('p', { bfdProfile: 'x', ...on('c') })], 'controller'],
  ['an advertisement of one node', [bgpAd('ad', { communities: ['blue'], ...on('a') })], 'a'],
  [
    'an advertisement on layer 2 of one node',
    rejection('L2Advertisement', 'ad', { interfaces: ['eth 0'], ...on('b') }),
    'b',
  ],
  ['a wrong profile that no peer uses', wrongProfile, 'a,b'],
  ['two pools with the same addresses', overlap, 'a,b,controller'],
]
for (const [title, given, expected] of CASES) {
  test(`${title}: reported by ${expected}`, () => assert.equal(reporters(...given), expected))
}

test('a wrong profile concerns only the nodes of its peers', () => {
  const whole = world([...NODES, ...wrongProfile, peer('p', { bfdProfile: 'fast', ...on('a') })])
  const kinds = (name: string) => problemsOfNode(whole, name).map(({ kind }) => kind)
  assert.deepEqual([kinds('a'), kinds('b')], [['BFDProfile', 'BGPPeer'], []])
  assert.deepEqual(problemsOfController(whole), [])
})
