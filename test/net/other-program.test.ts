// A network plugin has a session with the router from the node's address, and the speaker gets the same peer.
// other-program-more.test.ts has the other cases.

import { test } from 'node:test'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { assertDisplaces, IPV4 } from './support/plugged-node.ts'

for (const version of await frrVersions()) {
  test(
    `the speaker displaces the session of another program, and warns, with ${version.name}`,
    {
      skip: skipOf(version),
    },
    () => assertDisplaces(version, IPV4),
  )
}
