// Upgrades a node: FRR runs the configuration of an earlier version of Ferrule, and the folder contains the
// statuses it wrote. The new version takes over without sending the router an update.
import assert from 'node:assert/strict'
import { cp, mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { openNet, uniquePrefix } from '../../src/lab/netns.ts'
import { assertThere, imageFrr, skipOf } from './support/frr-versions.ts'
import { unnoticed } from './support/unnoticed.ts'
import { WholeNode } from './support/whole-node.ts'

/**
 * Six Services in two route classes, as version 0.1.0 left them. Never regenerate these files, because users
 * have such files too.
 */
const STORED = join(import.meta.dirname, 'fixtures/stored-by-0.1.0')

const version = await imageFrr()

test(`an upgrade from 0.1.0 sends routers no update, with ${version.name}`, {
  skip: skipOf(version),
}, async () => {
  assertThere(version)
  await using stack = new AsyncDisposableStack()
  const net = stack.use(await openNet(uniquePrefix('upgrade')))
  const dir = await mkdtemp(join(tmpdir(), 'ferrule-upgrade-'))
  stack.defer(() => rm(dir, { recursive: true, force: true }))
  const config = await readFile(join(STORED, 'frr.conf'), 'utf8')
  const options = { net, name: 'n1', dir, root: version.root, config }
  const node = stack.use(await WholeNode.open(options))
  await cp(join(STORED, 'objects'), node.objectsDir, { recursive: true })
  await node.hearing.established()
  await node.hearing.counts(6)

  await unnoticed(node, () => node.start())
  assert.doesNotMatch(await node.confText(), /svc-\d /, 'route classes have their current names')
})
