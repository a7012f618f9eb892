import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import test from 'node:test'
import * as fc from 'fast-check'
import { elect } from '../../../../test/support/objects/hash-election.ts'
import { address } from '../../../net/address.ts'
import { Elections, headOf, withHighestScore } from './elect.ts'

const numbered = (prefix: string, count: number) =>
  Array.from({ length: count }, (_, at) => `${prefix}${at + 1}`)
const EDGES = ['edge-a', 'edge-b', 'worker-a', 'worker-b']

// The order that MetalLB's speaker computes. These lines must never change.
for (const [candidates, ip, scores, expected] of [
  [['node-a', 'node-b', 'node-c'], '10.0.0.1', {}, 'node-b node-a node-c'],
  [['node-a', 'node-b', 'node-c'], '10.0.0.2', {}, 'node-b node-c node-a'],
  [['iris1', 'iris2'], '10.20.30.1', {}, 'iris2 iris1'],
  [['iris1', 'iris2'], '10.20.30.2', {}, 'iris1 iris2'],
  [EDGES, '10.20.30.1', {}, 'edge-b worker-a edge-a worker-b'],
  [EDGES, '10.20.30.1', { 'edge-a': 100 }, 'edge-a edge-b worker-a worker-b'],
  [EDGES.slice(0, 3), '10.20.30.1', { 'edge-a': 100, 'edge-b': 100 }, 'edge-b edge-a worker-a'],
  [numbered('n', 3), '2001:db8::1', {}, 'n2 n3 n1'],
  [numbered('n', 3), '2001:0DB8:0::0:1', {}, 'n2 n3 n1'],
  [numbered('n', 5), 'fd00:1::a', {}, 'n1 n5 n3 n2 n4'],
  [numbered('n', 3), '192.168.1.240', {}, 'n1 n3 n2'],
  [numbered('n', 3), '::ffff:192.168.1.240', {}, 'n1 n3 n2'],
  [[], '10.0.0.1', {}, ''],
] as const) {
  test(`election for ${ip} among ${candidates.join(', ') || 'no node'}`, () => {
    const given = new Map(Object.entries(scores))
    assert.equal(elect(candidates, address(ip), given).join(' '), expected)
    const winner = new Elections().winner(withHighestScore(candidates, given), address(ip))
    assert.equal(winner ?? '', expected.split(' ')[0])
  })
}

test('two nodes get a similar number of 255 addresses: 134 and 121', () => {
  const elections = new Elections()
  const addresses = numbered('10.20.30.', 255).map(address)
  const won = addresses.filter((one) => elections.winner(['iris1', 'iris2'], one) === 'iris1')
  assert.equal(won.length, 134)
})

test('the remembered digests never change the winner', async () => {
  const names = fc.uniqueArray(fc.stringMatching(/^[a-z]{1,3}$/), { maxLength: 30 })
  const ips = fc.nat(3).map((at) => address(`192.0.2.${at}`))
  await fc.assert(
    fc.property(fc.array(fc.tuple(names, ips), { maxLength: 12 }), (rounds) => {
      const elections = new Elections()
      for (const [candidates, ip] of rounds) {
        assert.equal(elections.winner(candidates, ip), elect(candidates, ip)[0])
      }
    }),
  )
})

test('the winner is right while nodes come and go, also when many heads are equal', async () => {
  const ip = address('192.0.2.1')
  const firstDigit = (node: string) => Number.parseInt(hash('sha256', `${node}#192.0.2.1`)[0]!, 16)
  const all = numbered('n', 40)
  const rounds = fc.array(fc.tuple(fc.subarray(all, { maxLength: 12 }), fc.boolean()), {
    maxLength: 60,
    size: 'max',
  })
  await fc.assert(
    fc.property(fc.subarray(all), rounds, fc.boolean(), (first, changes, hasTies) => {
      const elections = hasTies ? new Elections(firstDigit) : new Elections()
      let alive = new Set(first)
      for (const [some, isAside] of changes) {
        if (!isAside) alive = alive.symmetricDifference(new Set(some))
        const candidates = isAside ? some : [...alive]
        assert.equal(elections.winner(candidates, ip), elect(candidates, ip)[0])
      }
    }),
    { numRuns: 300 },
  )
})

test('among 1,000 nodes, one that dies or returns needs no digest, and a new one needs one', () => {
  const ip = address('192.0.2.1')
  let digests = 0
  const elections = new Elections((node) => {
    digests++
    return headOf(node, ip)
  })
  const digestsFor = (candidates: readonly string[]) => {
    digests = 0
    assert.equal(elections.winner(candidates, ip), elect(candidates, ip)[0])
    return digests
  }
  const all = numbered('n', 1000)
  const preferred = numbered('edge', 3)
  const survivors = elect(all, ip).slice(1)
  const lists = [all, survivors, [...all], [...all, 'new'], preferred, [...all], [...preferred]]
  assert.deepEqual(lists.map(digestsFor), [1000, 0, 0, 1, 3, 0, 0])
})

test('the order of the candidates does not matter', () => {
  const ip = address('192.0.2.1')
  const names = numbered('n', 12)
  assert.equal(new Elections().winner(names.toReversed(), ip), elect(names, ip)[0])
})

test('the elections forget addresses that no Service has any more', () => {
  const elections = new Elections()
  const all = Array.from({ length: 200 }, (_, at) => address(`192.0.2.${at}`))
  for (const one of all) elections.winner(EDGES, one)
  elections.keepOnly(() => ['192.0.2.7'])
  const known = all.filter((one) => elections.knownWinner(EDGES, one))
  assert.deepEqual(known, [all[7]])
})
