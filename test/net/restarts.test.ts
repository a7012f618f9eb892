// Drill: random. Restarts of bgpd while Services and advertisements change, see support/restarts.ts.
import { suite, test } from 'node:test'
import { assertThere, frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { restartUnderChange } from './support/restarts.ts'

const RESTARTS = 12

for (const version of await frrVersions()) {
  suite(`restarts of bgpd under change, with ${version.name}`, { skip: skipOf(version) }, () => {
    test(`the neighbour hears what the objects say after each of ${RESTARTS} restarts`, async () => {
      assertThere(version)
      await restartUnderChange(version, RESTARTS)
    })
  })
}
