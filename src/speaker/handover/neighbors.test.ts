import assert from 'node:assert/strict'
import { test } from 'node:test'
import { printOffer } from '../../handover/offer.ts'
import { HandoverNeighbors } from './neighbors.ts'

const speaker = (secret: string) => {
  const offer = {
    mac: '02:00:00:00:00:02',
    second: undefined,
    isStrict: false,
    isUntracked: false,
    needsTunnel: false,
  }
  return {
    name: 'n2',
    address: '10.0.0.2',
    offer: printOffer({ ...offer, secret: secret.repeat(24) }),
  }
}

function open(isUp = true) {
  const seen = { changes: 0 }
  const neighbors = new HandoverNeighbors({
    isReachable: async () => isUp,
    onChange: () => seen.changes++,
  })
  const follow = (now: number, ...speakers: ReturnType<typeof speaker>[]) =>
    neighbors
      .follow(speakers, now)
      .map(({ number, isAbsent }) => `${number}${isAbsent ? ' absent' : ''}`)
      .join()
  return { neighbors, follow, seen }
}

test('a node keeps its number while its speaker restarts, and gets a new one after a boot', () => {
  const { follow } = open()
  assert.deepEqual(
    [follow(0, speaker('a')), follow(1), follow(2, speaker('a')), follow(3, speaker('b'))],
    ['1', '1 absent', '1', '2'],
  )
})

test('a node counts for an hour without its speaker', () => {
  const { follow } = open()
  follow(0, speaker('a'))
  assert.deepEqual([follow(0), follow(3_599_999), follow(3_600_000)], ['1 absent', '1 absent', ''])
})

for (const [what, isUp, isAnswering, isBack, changes, after] of [
  ['a machine that is down', false, false, false, 1, ''],
  ['a machine without rules', true, false, false, 0, '1 absent'],
  ['a late answer to a test', false, true, false, 0, '1 absent'],
  ['a speaker that is back', false, false, true, 0, '1 absent'],
] as const) {
  test(`${what} is ${after ? 'no' : 'a'} death`, async () => {
    const { neighbors, follow, seen } = open(isUp)
    follow(0, speaker('a'))
    const probing = neighbors.probe(neighbors.follow([], 1)[0]!, () => isAnswering)
    if (isBack) follow(2, speaker('a'))
    await probing
    assert.deepEqual([seen.changes, follow(3)], [changes, after])
  })
}
