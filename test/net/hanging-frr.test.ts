// bgpd hangs. Layer 2 needs no FRR, so it must answer for new Services long before the speaker gives up on bgpd.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { POOL, serviceText } from '../support/objects/many-services.ts'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { NEIGHBOR, openWholeNode } from './support/whole-node.ts'

const LAYER2 = '{apiVersion: metallb.io/v1beta1, kind: L2Advertisement, metadata: {name: all}}'

for (const version of await frrVersions()) {
  test(`while bgpd of ${version.name} is stopped, layer 2 answers for new Services, and their routes follow later`, {
    skip: skipOf(version),
  }, async () => {
    await using node = await openWholeNode(version)
    const client = node.router
    await client.exec(['ip', 'route', 'add', POOL, 'dev', 'eth0'])
    await node.write('layer2.yaml', LAYER2)
    await node.start()

    await using stopped = new AsyncDisposableStack()
    await node.frr.kill('bgpd', 'SIGSTOP')
    stopped.defer(() => node.frr.kill('bgpd', 'SIGCONT'))
    const addresses: string[] = []
    // The first one makes the speaker wait for bgpd, and the second one comes meanwhile.
    for (const name of ['first', 'second']) {
      await node.write(`${name}.yaml`, serviceText(name, NEIGHBOR.node))
      const address = await node.addressOf(name)
      addresses.push(address)
      await eventually(async () => {
        await client.exec(['ip', 'neigh', 'replace', address, 'dev', 'eth0', 'use'])
        assert.match(await client.exec(['ip', 'neigh', 'show', address]), /lladdr/)
      })
    }
    assert.doesNotMatch(
      await node.speaker.log(),
      /the pass failed/,
      'layer 2 waited until FRR timed out',
    )

    await stopped.disposeAsync()
    for (const address of addresses) await node.hearing.hears(`${address}/32`)
  })
}
