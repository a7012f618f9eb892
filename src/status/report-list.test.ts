import assert from 'node:assert/strict'
import { test } from 'node:test'
import { listRows, parseReportQuery } from './report-list.ts'

const parsed = (query: string) => parseReportQuery(new URLSearchParams(query))

for (const [query, expected] of [
  ['', { terms: [], states: [], limit: 100 }],
  ['q=Web%20%20192.0.2', { terms: ['web', '192.0.2'], states: [], limit: 100 }],
  ['q=is:waiting+shop', { terms: ['shop'], states: ['waiting'], limit: 100 }],
  ['rows=300', { terms: [], states: [], limit: 300 }],
  ['rows=9999', { terms: [], states: [], limit: 1000 }],
  ['rows=-1', { terms: [], states: [], limit: 100 }],
  ['rows=99999999999', { terms: [], states: [], limit: 100 }],
  [`q=${'a'.repeat(9_000)}`, { terms: ['a'.repeat(200)], states: [], limit: 100 }],
] as const) {
  test(`parses the query: ${query.slice(0, 40)}`, () => assert.deepEqual(parsed(query), expected))
}

const ITEMS = ['good a', 'bad b', 'good c', 'bad d']
const SOURCE = {
  textOf: (item: string) => item,
  rowOf: (item: string) => item.toUpperCase(),
  states: { order: ['bad', 'good'], of: (item: string) => item.split(' ')[0]! },
}

for (const [query, matching, rows] of [
  ['', 4, ['BAD B', 'BAD D', 'GOOD A', 'GOOD C']],
  ['rows=3', 4, ['BAD B', 'BAD D', 'GOOD A']],
  ['q=GOOD+c', 1, ['GOOD C']],
  ['q=is:bad', 2, ['BAD B', 'BAD D']],
  ['q=is:bad+is:good&rows=1', 4, ['BAD B']],
  ['q=is:odd', 0, []],
  ['q=e', 0, []],
] as const) {
  test(`lists matching rows: ${query}`, () => {
    assert.deepEqual(listRows(ITEMS, parsed(query), SOURCE), { total: 4, matching, rows })
  })
}

test('ignores is: in a list without states', () => {
  const { states: _, ...plain } = SOURCE
  assert.equal(listRows(ITEMS, parsed('q=is:bad'), plain).matching, 4)
})

test('builds only the rows that are shown', () => {
  const made: string[] = []
  const rowOf = (item: string) => made.push(item)
  listRows(ITEMS, parsed('rows=1'), { ...SOURCE, rowOf })
  assert.deepEqual(made, ['bad b'])
})
