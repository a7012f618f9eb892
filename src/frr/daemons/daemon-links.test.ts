import assert from 'node:assert/strict'
import { test } from 'node:test'
import { VtyServer } from '../../../test/support/frr/vty-server.ts'
import { eventually } from '../../../test/support/harness/eventually.ts'
import { temporaryFolder } from '../../../test/support/harness/folder.ts'
import { DaemonLink } from './daemon-links.ts'

const show = 'show running-config'
const onLost = () => assert.fail('the daemon did not close the connection')

test('callers at the same time share one connection, which closes with the link', async () => {
  using folder = temporaryFolder()
  await using bgpd = await VtyServer.open(folder.path('bgpd.vty'))
  const link = new DaemonLink({ runDir: folder.path('.'), daemon: 'bgpd', onLost })
  await Promise.all([link.show(show), link.show(show), link.show(show)])
  assert.equal(bgpd.connections, 1)
  await link[Symbol.asyncDispose]()
  await eventually(() => assert.equal(bgpd.connections, 0))
})

test('a link that closes while it connects leaves no connection, and opens none later', async () => {
  using folder = temporaryFolder()
  await using bgpd = await VtyServer.open(folder.path('bgpd.vty'))
  const link = new DaemonLink({ runDir: folder.path('.'), daemon: 'bgpd', onLost })
  const asked = assert.rejects(link.show(show), /closed the connection/)
  await link[Symbol.asyncDispose]()
  await asked
  await assert.rejects(link.show(show), /the connections to bgpd are closed/)
  await eventually(() => assert.equal(bgpd.connections, 0))
})
