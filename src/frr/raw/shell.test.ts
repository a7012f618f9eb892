// Daemons that are slow or missing. The tests in test/net give raw text to a real FRR.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { VtyServer } from '../../../test/support/frr/vty-server.ts'
import { temporaryFolder } from '../../../test/support/harness/folder.ts'
import { Shell } from './shell.ts'

test('the shell waits longer for a busy bgpd than for a zebra that hangs', async () => {
  using run = temporaryFolder()
  const gaveUp = Promise.withResolvers<void>()
  await using _zebra = await VtyServer.open(run.path('zebra.vty'), {
    write: (socket) => socket.once('close', () => gaveUp.resolve()),
  })
  await using _bgpd = await VtyServer.open(run.path('bgpd.vty'), {
    write: (socket, bytes) => void gaveUp.promise.then(() => socket.write(bytes)),
  })
  await using shell = await Shell.open(run.dir)
  assert.equal(shell.textOf('zebra'), undefined)
  assert.notEqual(shell.textOf('bgpd'), undefined)
})

test('the error names a daemon that is missing', async () => {
  using run = temporaryFolder()
  await using shell = await Shell.open(run.dir)
  await assert.rejects(shell.read(['bgpd']), /^Error: bgpd does not answer$/)
})
