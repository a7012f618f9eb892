// Upgrades a node: FRR runs the configuration of a release, and the folder contains the statuses that it wrote.
// This version takes over, and the router keeps every route.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { imageFrr, skipOf } from '../support/site/frr-versions.ts'
import { openOldNode } from './support/old-node.ts'
import { markerOf, unnoticed } from './support/unnoticed.ts'

const version = await imageFrr()
const skip = skipOf(version)

test(`an upgrade from 0.5.0 sends routers no update, with ${version.name}`, { skip }, async () => {
  await using old = await openOldNode(version, { release: '0.5.0' })
  await old.addRoutes()
  await unnoticed(old.node, () => old.node.start())
})

test(`the files of 0.1.0 give the same routes, which bgpd loaded before its identifier, with ${version.name}`, {
  skip,
}, async () => {
  await using old = await openOldNode(version, { release: '0.1.0' })
  const { node } = old
  const { frr, hearing } = node
  await old.addRoutes()
  await frr.kill('bgpd', 'SIGKILL')
  await hearing.closed()
  await frr.kill('zebra', 'SIGSTOP')
  await frr.start('bgpd').finally(() => frr.kill('zebra', 'SIGCONT'))
  await hearing.counts(6)
  const before = new Map(hearing.table)
  const mark = hearing.mark()

  await node.start()
  const { comes, goes } = markerOf(node)
  const marker = await comes()
  await goes(marker)

  // FRR 10.7 repeats these routes once.
  for (const event of hearing.since(mark).filter(({ event }) => event !== 'end-of-rib')) {
    assert.ok(event.event === 'update', `the session stays, but the router saw ${event.event}`)
    assert.deepEqual(
      event.withdrawn.filter((prefix) => prefix !== marker),
      [],
    )
    for (const route of event.announced.filter(({ prefix }) => prefix !== marker)) {
      assert.deepEqual(route, before.get(route.prefix)?.route)
    }
  }
  assert.doesNotMatch(await node.confText(), /svc-\d /, 'route classes have their current names')
})
