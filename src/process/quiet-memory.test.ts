import assert from 'node:assert/strict'
import { test } from 'node:test'
import { QuietMemory } from './quiet-memory.ts'

const MB = 1024 * 1024

function memory(leftMb = 25) {
  const heap = { usedMb: 60, collected: 0, workMs: 0, ended: 0 }
  const collect = () => {
    heap.collected++
    heap.usedMb = leftMb
    return { [Symbol.dispose]: () => void heap.ended++ }
  }
  const quiet = new QuietMemory({
    collect,
    usedBytes: () => heap.usedMb * MB,
    workMs: () => heap.workMs,
  })
  quiet[Symbol.dispose]()
  return { heap, quiet }
}

test('garbage is collected once when there was no work between two looks', () => {
  const { heap, quiet } = memory()
  quiet.look()
  assert.equal(heap.collected, 0)
  quiet.look()
  assert.equal(heap.collected, 1)
  quiet.look()
  assert.equal(heap.collected, 1)
})

test('nothing is collected while there is work', () => {
  const { heap, quiet } = memory()
  for (let looks = 0; looks < 5; looks++) {
    quiet.busy()
    quiet.look()
  }
  assert.equal(heap.collected, 0)
})

test('nothing is collected again before another 8 MiB are in use', () => {
  const { heap, quiet } = memory()
  for (let looks = 0; looks < 5; looks++) quiet.look()
  assert.equal(heap.ended, 1)
  heap.usedMb = 30
  quiet.look()
  assert.equal(heap.collected, 1)
  heap.usedMb = 34
  quiet.look()
  assert.equal(heap.collected, 2)
})

test('a large heap is collected again only when it has doubled', () => {
  const { heap, quiet } = memory(50)
  const collected = [60, 60, 50, 50, 50, 99, 100].map((usedMb) => {
    heap.usedMb = usedMb
    quiet.look()
    return heap.collected
  })
  assert.deepEqual(collected, [0, 1, 1, 1, 1, 1, 2])
})

test('the collection waits for the end of work in the background', () => {
  const { heap, quiet } = memory()
  for (const ms of [1000, 1000, 1000, 20]) {
    assert.equal(heap.collected, 0)
    heap.workMs += ms
    quiet.look()
  }
  assert.equal(heap.collected, 1)
})

test('new work ends a collection at once, because it makes passes slow', () => {
  const { heap, quiet } = memory()
  quiet.look()
  quiet.look()
  assert.equal(heap.ended, 0)
  quiet.busy()
  assert.equal(heap.ended, 1)
})
