import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parse } from 'yaml'
import { NAMESPACE, raw } from '../../test/support/objects/build.ts'
import { EXAMPLES } from '../../tools/generate/examples.ts'
import type { RawObject } from '../api/kinds.ts'
import { retainedIn } from '../api/specs/ip-address-pool.ts'
import { isReadKind, parseObject, writtenSpec } from './parse.ts'
import { printPath } from './problem.ts'
import { parseStored } from './stored-objects.ts'
import { parseStoredObject } from './unknown-fields.ts'

/** Their keys are the user's own. */
const MAPS = /^(matchLabels|nodeSelector|annotations|limits|requests)$/

/** Adds the field `later` to every object within the value. Returns the paths of the new fields. */
function addEverywhere(value: unknown, path: readonly PropertyKey[]): string[] {
  if (Array.isArray(value)) return value.flatMap((item, at) => addEverywhere(item, [...path, at]))
  if (typeof value !== 'object' || value === null) return []
  const inner = Object.entries(value).flatMap(([key, item]) => addEverywhere(item, [...path, key]))
  if (inner.length === 0 && MAPS.test(String(path.at(-1)))) return []
  Object.assign(value, { later: 'x' })
  return [...inner, printPath([...path, 'later'])]
}

for (const [kind, text] of Object.entries(EXAMPLES)) {
  const example = parse(text) as RawObject & { spec: object }
  if (!isReadKind(example.apiVersion, kind)) continue
  test(`a stored ${kind} with unknown fields at every depth is the same object, with warnings`, () => {
    const later = structuredClone(example)
    const paths = addEverywhere(later.spec, ['spec'])
    const { warnings = [], ...parsed } = parseStoredObject(later, NAMESPACE)
    assert.ok('object' in parsed)
    assert.deepEqual(parsed, parseObject(example, NAMESPACE))
    assert.deepEqual(writtenSpec(parsed.object), example.spec)
    assert.deepEqual(
      warnings.map(({ path, severity }) => `${severity} ${path}`).sort(),
      paths.map((path) => `warning ${path}`).sort(),
    )
    assert.deepEqual(parseStored([later], NAMESPACE), parseStored([example], NAMESPACE))
    assert.ok('problems' in parseObject(later, NAMESPACE), 'in a file the fields are mistakes')
  })
}

for (const [title, spec, paths] of [
  ['an unknown value', { peerAddress: '10.0.0.1', dynamicASN: 'auto' }, ['spec.dynamicASN']],
  [
    'an unknown field instead of a required one',
    { peerASN: 2, peerName: 'tor' },
    ['spec.peerName', 'spec.peerAddress'],
  ],
] as const) {
  test(`${title} is a problem of a stored object`, () => {
    const peer = raw('BGPPeer', 'p', { spec: { myASN: 1, ...spec } })
    const parsed = parseStoredObject(peer, NAMESPACE)
    assert.deepEqual('problems' in parsed && parsed.problems.map(({ path }) => path), paths)
  })
}

test('a retained address with an unknown field stays retained', () => {
  const entry = { address: '::1', namespace: 'a', serviceName: 'b', since: '2030-01-01T00:00:00Z' }
  assert.deepEqual(retainedIn({ retained: [{ ...entry, later: 1 }] }), [entry])
})
