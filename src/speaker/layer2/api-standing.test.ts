import assert from 'node:assert/strict'
import { type TestContext, test } from 'node:test'
import { ApiStanding } from './api-standing.ts'

function ringOf(t: TestContext, size: number) {
  let now = 0
  t.mock.method(performance, 'now', () => now)
  const nodes = Array.from({ length: size }, () => ({ isLost: false, answers: true, asked: 0 }))
  const standings = nodes.map((node) => {
    const answers = async () => {
      node.asked += 1
      return node.answers
    }
    return new ApiStanding({ isLost: () => node.isLost, answers })
  })
  const wordsAfter = async (seconds: number) => {
    for (const end = now + seconds * 1000; now < end; now += 1000) {
      const members = new Map(standings.map(({ word }, at) => [`n${at}`, { api: word }]))
      await Promise.all(standings.map((standing, at) => standing.update(`n${at}`, members)))
    }
    return standings.map(({ word = '-' }) => word).join(' ')
  }
  return { nodes, wordsAfter }
}

test('a node that alone has lost the API server is behind until its watches work, and few others ask', async (t) => {
  const { nodes, wordsAfter } = ringOf(t, 5)
  Object.assign(nodes[0]!, { isLost: true, answers: false })
  assert.equal(await wordsAfter(5), 'lost reached reached reached -')
  assert.equal(await wordsAfter(4), 'behind - - - -')
  for (const node of nodes) node.asked = 0
  assert.equal(await wordsAfter(60), 'behind - - - -')
  assert.ok(nodes.every(({ asked }) => asked === 0))
  nodes[0]!.isLost = false
  assert.equal(await wordsAfter(1), '- - - - -')
})

test('no node is behind if all notice a common outage, and its end, at different times', async (t) => {
  const { nodes, wordsAfter } = ringOf(t, 2)
  for (const node of nodes) node.answers = false
  nodes[0]!.isLost = true
  assert.equal(await wordsAfter(30), 'lost -')
  nodes[1]!.isLost = true
  assert.equal(await wordsAfter(30), 'lost lost')
  for (const node of nodes) node.answers = true
  nodes[0]!.isLost = false
  assert.equal(await wordsAfter(30), 'reached lost')
})
