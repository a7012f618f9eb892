// Drill: frr. More rounds of the drawn configurations of frr-apply.test.ts.

import { test } from 'node:test'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { applyDrawnTexts, SEED } from './support/applying-node.ts'

const ROUNDS = 30

for (const version of await frrVersions()) {
  test(
    `${version.name} takes random changes, and rejected ones are rolled back (SEED=${SEED})`,
    {
      skip: skipOf(version),
    },
    () => applyDrawnTexts(version, ROUNDS),
  )
}
