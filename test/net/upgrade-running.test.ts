// Drill: migration. The last release announces a thousand routes. This version takes over its FRR and its files, and
// hands them back, without an update to the router. The release comes from the history of this repository.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { advertisementText, serviceName, serviceText } from '../support/objects/many-services.ts'
import { LAST_RELEASE, unpackLastRelease } from '../support/repository/release.ts'
import { assertThere, imageFrr, skipOf } from '../support/site/frr-versions.ts'
import { unnoticed } from './support/unnoticed.ts'
import { NEIGHBOR, openWholeNode } from './support/whole-node.ts'

const ROUTES = 1000
const version = await imageFrr()

test(`an upgrade from ${LAST_RELEASE} with ${ROUTES} routes, and its rollback, send the router nothing`, {
  skip: skipOf(version),
}, async () => {
  assertThere(version)
  using files = temporaryFolder()
  const released = await unpackLastRelease(files.path('release'))
  await using node = await openWholeNode(version)
  const names = Array.from({ length: ROUTES }, (_, at) => serviceName('web', at))
  await node.write('web.yaml', names.map((name) => serviceText(name, NEIGHBOR.node)).join(''))
  await node.start(released)
  await node.hearing.counts(ROUTES)
  const conf = await eventually(async () => {
    const text = await node.confText()
    assert.equal(text.match(/^ +network /gm)?.length, ROUTES)
    return text
  })

  for (const entry of [undefined, released]) {
    await unnoticed(node, async () => {
      await node.speaker.kill('SIGTERM')
      await node.controller.kill('SIGTERM')
      // Only the file of accepted objects has the last valid version now.
      await node.write('advertisement.yaml', advertisementText('no-such-community'))
      await node.start(entry)
    })
    await eventually(async () => assert.equal(await node.confText(), conf))
  }
})
