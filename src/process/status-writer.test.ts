import assert from 'node:assert/strict'
import { test } from 'node:test'
import { eventually } from '../../test/support/eventually.ts'
import { openLog } from '../program/log.ts'
import { StatusWriter } from './status-writer.ts'

interface Wish {
  readonly kind: string
  readonly objects: readonly string[]
}

const FOREVER_MS = 3_600_000

function writing(everyMs: number, fails: (wish: Wish) => boolean = () => false, spreadMs = 0) {
  const written: string[] = []
  const writer = new StatusWriter<Wish>({
    write: async (wish) => {
      if (fails(wish)) throw new Error('the disk is full')
      written.push(`${wish.kind} ${wish.objects.join()}`)
    },
    log: openLog('none'),
    everyMs,
    spreadMs: () => spreadMs,
  })
  const wish = (...objects: string[]) => writer.wish({ kind: 'Pool', objects })
  return { written, writer, wish }
}

test('the first wish is written at once; of the later ones only the last is written, at the end', async () => {
  const { written, writer, wish } = writing(FOREVER_MS)
  wish('1')
  await eventually(() => assert.deepEqual(written, ['Pool 1']))
  for (const one of ['2', '3', '4']) wish(one)
  await writer.finish()
  assert.deepEqual(written, ['Pool 1', 'Pool 4'])
})

test('where many nodes write, the first wish waits, too', async () => {
  const { written, writer, wish } = writing(0, undefined, 100 * FOREVER_MS)
  wish('1')
  // The loop makes its first pass before that.
  await new Promise(setImmediate)
  assert.deepEqual(written, [])
  await writer.finish()
  assert.deepEqual(written, ['Pool 1'])
})

test('without a pause between writes, a later wish is written without waiting for the end', async () => {
  const { written, writer, wish } = writing(0)
  wish('1')
  await eventually(() => assert.deepEqual(written, ['Pool 1']))
  wish('2')
  await eventually(() => assert.deepEqual(written, ['Pool 1', 'Pool 2']))
  await writer.finish()
})

test('the same objects again cause no write', async () => {
  const { written, writer, wish } = writing(0)
  wish('1')
  await eventually(() => assert.equal(written.length, 1))
  wish('1')
  await writer.finish()
  // `finish` causes the second write.
  assert.deepEqual(written, ['Pool 1', 'Pool 1'])
})

test('a kind that cannot be written does not stop the next one', async () => {
  const { written, writer, wish } = writing(0, ({ kind }) => kind === 'Denied')
  writer.wish({ kind: 'Denied', objects: ['1'] })
  wish('1')
  await eventually(() => assert.deepEqual(written.slice(0, 1), ['Pool 1']))
  await assert.rejects(writer.finish(), /the disk is full/)
})

test('finish() fails when the last wish cannot be written', async () => {
  const { writer, wish } = writing(FOREVER_MS, ({ objects }) => objects[0] === '2')
  wish('1')
  wish('2')
  await assert.rejects(writer.finish(), /the disk is full/)
})
