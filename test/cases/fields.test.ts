// Each field of an L2Advertisement needs a case whose plan changes without it. So no field is accepted and then ignored, and the
// checks of `agreements.ts` see each one. The tests of FRR's configuration ask for the fields of the kinds of BGP.
import assert from 'node:assert/strict'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { parseAllDocuments } from 'yaml'
import { L2AdvertisementSpec } from '../../src/api/specs/l2-advertisement.ts'
import { planController, withAddressesGiven } from '../../src/reconciler/controller/plan.ts'
import { planSpeaker } from '../../src/reconciler/speaker/plan.ts'
import { printPlan } from '../../src/render/print.ts'
import { world } from '../support/objects/build.ts'
import { nodeOfCase } from '../support/objects/case-options.ts'
import { givenIn } from '../support/objects/world-of-files.ts'
import { find, ROOT, read } from '../support/repository/source.ts'

/** Undefined without several Nodes, because only they have an election. */
function planOf(path: string, text: string): string | undefined {
  const given = { ...world(givenIn(text, path)), ...nodeOfCase(join(ROOT, dirname(path))) }
  if (given.nodes.size < 2) return undefined
  return printPlan(planSpeaker(withAddressesGiven(given, planController(given))).services)
}

function dependsOn(path: string, field: string): boolean {
  const text = read(path)
  if (!text.includes('L2Advertisement') || !text.includes(field)) return false
  const objects = parseAllDocuments(text).map((document) => document.toJS())
  for (const object of objects) if (object?.kind === 'L2Advertisement') delete object.spec?.[field]
  const without = objects.map((object) => JSON.stringify(object)).join('\n---\n')
  return planOf(path, without) !== planOf(path, text)
}

for (const field of Object.keys(L2AdvertisementSpec.shape)) {
  test(`${field} of an L2Advertisement changes the plan of a case`, () => {
    assert.ok(
      find('test/cases/*/input.yaml').some((path) => dependsOn(path, field)),
      `test/cases needs a case with several Nodes whose plan depends on ${field}; src/reconciler/speaker/election/candidates.ts reads the advertisements`,
    )
  })
}
