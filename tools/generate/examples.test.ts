import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parse } from 'yaml'
import { OWN_KINDS } from '../../src/config/objects.ts'
import { parseObject } from '../../src/config/parse.ts'
import { resolveConfig } from '../../src/config/resolve.ts'
import { configObjects, NAMESPACE } from '../../test/support/objects/build.ts'
import { EXAMPLES } from './examples.ts'

// No compiler notices a kind that `resolveConfig` never admits.
for (const kind of OWN_KINDS) {
  test(`resolveConfig accepts or rejects the example of ${kind}`, () => {
    const parsed = parseObject(parse(EXAMPLES[kind]), NAMESPACE)
    assert.ok('object' in parsed)
    const { accepted, problems } = resolveConfig(configObjects([parsed.object]))
    const isJudged = accepted.objects[kind].size > 0 || problems.length > 0
    assert.ok(isJudged, `src/config/resolve.ts must admit the objects of kind ${kind}`)
  })
}
