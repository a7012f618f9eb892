// A line of ConfigMap bgpextras makes bgpd end. It happens once: not again after a restart of FRR or of the speaker.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { serviceText } from '../support/objects/many-services.ts'
import { installedFrr, skipOf } from '../support/site/frr-versions.ts'
import { NEIGHBOR, openWholeNode } from './support/whole-node.ts'

/** FRR before 10.7 ends when it shows this line. Ferrule knows the usual spelling of it, without the second zero. */
const extras = (sequence: number): string => `---
apiVersion: v1
kind: ConfigMap
metadata: { name: bgpextras, namespace: metallb-system }
data:
  extras: |
    route-map mine permit ${sequence}
     match metric 00
    exit
`

const version = await installedFrr()

test(`a line that ends bgpd is named, left out and never sent again, with ${version.name}`, {
  skip: skipOf(version),
}, async () => {
  await using node = await openWholeNode(version)
  const serves = async (name: string) => {
    await node.write(`${name}.yaml`, serviceText(name, NEIGHBOR.node))
    await node.hearing.hears(`${await node.addressOf(name)}/32`)
  }
  await node.start()
  await serves('before')

  await node.write('extras.yaml', extras(10))
  await eventually(async () => assert.equal(await node.frr.pid('bgpd'), undefined))
  await node.frr.start('bgpd')
  const pid = await node.frr.pid('bgpd')
  await serves('after')
  assert.match(await node.speaker.log(), /stopped answering when it got this line/)

  await node.speaker.kill('SIGTERM')
  await node.speaker.start()
  await serves('later')
  assert.equal(await node.frr.pid('bgpd'), pid)
  assert.doesNotMatch(await node.confText(), /metric 00/)
})
