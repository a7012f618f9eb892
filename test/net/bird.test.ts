// One case of each feature that needs a real router, with BIRD. bird-more.test.ts has the other cases.
import { after, before, suite, test } from 'node:test'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { runBirdCase, TELLING_CASES } from './support/bird-cases.ts'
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
    for (const [network, cases] of Map.groupBy(TELLING_CASES, ({ network }) => network)) {
      suite(network, { concurrency: 1 }, () => {
        for (const one of cases) {
          test(one.name, async () => runBirdCase(one, await testbeds.on(network)))
        }
      })
    }
  })
}
