import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { VtyServer } from '../../../test/support/frr/vty-server.ts'
import { DaemonWatch, socketOf } from './daemons.ts'

async function scratch() {
  const dir = await mkdtemp(join(tmpdir(), 'daemons-'))
  return { dir, [Symbol.asyncDispose]: () => rm(dir, { recursive: true }) }
}

test('a socket that appears, goes and comes back is a change each time', async () => {
  await using at = await scratch()
  // The slow check never runs here, so the test sees only the events of the file system.
  using watch = await DaemonWatch.open({
    runDir: at.dir,
    daemons: ['bgpd'],
    checkEveryMs: 3_600_000,
  })
  for (const _ of ['first', 'second']) {
    const appeared = once(watch, 'change')
    const server = await VtyServer.open(socketOf(at.dir, 'bgpd'))
    assert.deepEqual(await appeared, ['bgpd'])
    const gone = once(watch, 'change')
    await server[Symbol.asyncDispose]()
    assert.deepEqual(await gone, ['bgpd'])
  }
})

test('a directory that is not there yet is found by the slow check', async () => {
  await using at = await scratch()
  const runDir = join(at.dir, 'run')
  using watch = await DaemonWatch.open({ runDir, daemons: ['bfdd'], checkEveryMs: 5 })
  const changed = once(watch, 'change')
  await mkdir(runDir)
  await using _ = await VtyServer.open(socketOf(runDir, 'bfdd'))
  assert.deepEqual(await changed, ['bfdd'])
})

test('a socket that exists at the start is not reported as a change', async () => {
  await using at = await scratch()
  await using _ = await VtyServer.open(socketOf(at.dir, 'bgpd'))
  using watch = await DaemonWatch.open({
    runDir: at.dir,
    daemons: ['bgpd', 'bfdd'],
    checkEveryMs: 5,
  })
  const first = once(watch, 'change')
  await using __ = await VtyServer.open(socketOf(at.dir, 'bfdd'))
  assert.deepEqual(await first, ['bfdd'])
})
