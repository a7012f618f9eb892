// Drill: frr. More cases of other-program.test.ts. The speaker names the other program, and raises no alarm about a session
// from another address.

import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { assertDisplaces, IPV4, IPV6, openPlugged } from './support/plugged-node.ts'

for (const version of await frrVersions()) {
  suite(`another program with BGP, beside ${version.name}`, { skip: skipOf(version) }, () => {
    test('with IPv6, the speaker displaces its session, and warns', () =>
      assertDisplaces(version, IPV6))

    test('without graceful restart, the other program is the cause of the session that stays down', async () => {
      await using stack = new AsyncDisposableStack()
      const site = await openPlugged(version, { addresses: IPV4, restartsGracefully: false }, stack)
      const cause = /another program on this node has a session with the router/
      await eventually(async () => assert.match(await site.speaker.log(), cause))
    })

    test('a session from another address is no fault, nor is that of FRR after a restart of the speaker', async () => {
      await using stack = new AsyncDisposableStack()
      const apart = { addresses: IPV4, isApart: true, restartsGracefully: true }
      const { speaker, status, pluginState } = await openPlugged(version, apart, stack)
      const isWell = (starts: number) =>
        eventually(async () => {
          assert.equal((await speaker.log()).match(/BGP session is up/g)?.length, starts)
          assert.match(await status(), /all is well Sessions: 1 of 1 up/)
        })
      await isWell(1)
      await speaker.kill('SIGKILL')
      await speaker.start()
      await isWell(2)
      assert.doesNotMatch(await speaker.log(), /another program/)
      assert.match(await pluginState(), /Established/)
    })
  })
}
