import assert from 'node:assert/strict'
import { test } from 'node:test'
import { QuietMemory } from './quiet-memory.ts'

const MB = 1024 * 1024

function memory(leftMb = 25) {
  const heap = { usedMb: 60, collected: 0, workMs: 0 }
  const collect = () => {
    heap.collected++
    heap.usedMb = leftMb
  }
  const quiet = new QuietMemory({
    collect,
    usedBytes: () => heap.usedMb * MB,
    workMs: () => heap.workMs,
  })
  quiet[Symbol.dispose]()
  return { heap, quiet }
}

/** The number of collections after each look, with so many MB in use before it. */
function collectedAfter({ heap, quiet }: ReturnType<typeof memory>, usedMbs: number[]) {
  return usedMbs.map((usedMb) => {
    heap.usedMb = usedMb
    quiet.look()
    return heap.collected
  })
}

test('garbage is collected twice when there was no work between two looks', () => {
  assert.deepEqual(collectedAfter(memory(), [60, 60, 25, 25, 25]), [0, 1, 2, 2, 2])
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
  assert.deepEqual(collectedAfter(memory(), [60, 60, 25, 25, 30, 34]), [0, 1, 2, 2, 2, 3])
})

test('a large heap is collected again only when it has doubled', () => {
  assert.deepEqual(collectedAfter(memory(50), [60, 60, 50, 50, 99, 100]), [0, 1, 2, 2, 2, 3])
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
