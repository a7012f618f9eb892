// A session with a real router is lost and comes back. Checks the speaker's state, its log, the event, the BGPSessionState,
// and the statuses of the Services. sessions-more.test.ts has the other losses.

import { test } from 'node:test'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { linkLossOf, openSessionSite } from './support/lost-sessions.ts'

for (const version of await frrVersions()) {
  test(`the loss of a router behind a switch is reported once, with ${version.name}`, {
    skip: skipOf(version),
  }, async () => {
    await using node = await openSessionSite(version)
    await node.assertLoss('tor-1', linkLossOf(node.routers[1]!))
  })
}
