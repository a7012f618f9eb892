// The files that speakers have stored about raw text. Never change these texts: later versions must read them.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { temporaryFolder } from '../../../test/support/harness/folder.ts'
import { openLog } from '../../program/log.ts'
import { readEffects } from './effects-file.ts'
import { FatalLines } from './fatal-lines.ts'

const FATAL_LINES = `{"format":1,"changes":[
{"version":"10.7","lines":[{"path":["router bgp 1"],"line":"a"},{"path":[],"line":"b"}]},
{"version":"10.7","lines":[{"path":[],"line":"c"}]}
]}`

test('a stored change with several fatal lines counts only for a text that has all of them', () => {
  using folder = temporaryFolder({ 'fatal-lines.json': FATAL_LINES })
  const fatal = new FatalLines(folder.dir, openLog('none'))
  const foundIn = (lines: string[]) => {
    const text = lines.map((line, at) => ({ at, line }))
    return fatal.find(text, '10.7')?.line
  }
  assert.deepEqual([['a'], ['a', 'b'], ['c']].map(foundIn), [undefined, 'a', 'c'])
})

const EFFECTS = `{"text":"a\\n","isWhole":true,"idle":[],"effects":[
{"key":"a","added":["b"],"removed":[],"needs":[]}
],"format":1}`

test('the stored effects of a raw text open', async () => {
  using folder = temporaryFolder({ 'raw-effects.json': EFFECTS })
  const stored = await readEffects(folder.dir)
  assert.deepEqual([stored?.text, stored?.effects[0]?.added], ['a\n', ['b']])
})
