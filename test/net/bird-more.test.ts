// Drill: frr. Long. The cases for BIRD that bird.test.ts leaves out.
import { after, before, suite, test } from 'node:test'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { OTHER_CASES, runBirdCase } from './support/bird-cases.ts'
import { Testbeds } from './support/testbeds.ts'

for (const version of await frrVersions()) {
  // Each network has its own node, and a case mostly waits for its sessions.
  const options = { skip: skipOf(version), concurrency: true }
  suite(`routes that BIRD receives from ${version.name}`, options, () => {
    let testbeds: Testbeds
    before(async () => {
      testbeds = await Testbeds.open(version)
    })
    after(() => testbeds?.[Symbol.asyncDispose]())
    for (const [network, cases] of Map.groupBy(OTHER_CASES, ({ network }) => network)) {
      suite(network, { concurrency: 1 }, () => {
        for (const one of cases) {
          test(one.name, async () => runBirdCase(one, await testbeds.on(network)))
        }
      })
    }
  })
}
