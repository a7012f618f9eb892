import assert from 'node:assert/strict'
import { test } from 'node:test'
import { find, read } from '../../test/support/repository/source.ts'

/** A call whose arguments are the whole chart and fixed words, so that its result is the same anywhere in a template. */
const FIXED_INCLUDE = /include "[\w.]+" (?:\.(?![\w])|\(list \. (?:"[\w.]+"|\.Values[\w.]+)\))/g

test('no template computes a value twice', () => {
  const templates = find('charts/ferrule/templates/**/*.{yaml,txt}')
  assert.notEqual(templates.length, 0)
  const repeated = templates.flatMap((path) => {
    const calls: string[] = read(path).match(FIXED_INCLUDE) ?? []
    return calls.filter((call, at) => calls.indexOf(call) < at).map((call) => `${path}: ${call}`)
  })
  assert.deepEqual(
    repeated,
    [],
    `give each a variable in tools/generate/chart-context.ts:\n${repeated.join('\n')}`,
  )
})
