// Drill: frr. A session carries both IP families, and the node's address of the other family changes. The routes must lead
// to the new one.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { poolText } from '../support/objects/many-services.ts'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { dualServiceText, openRoutedNode } from './support/routed-node.ts'

const objects = (
  router: string,
): string => `${poolText('all', '198.18.0.0/24, "2001:db8:64::/120"')}---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata: { name: all }
spec: {}
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: { name: router }
spec:
  myASN: 64513
  peerASN: 64512
  peerAddress: "${router}"
  connectTime: 1s
  dualStackAddressFamily: true
`

for (const version of await frrVersions()) {
  for (const [family, router, before, now] of [
    [6, '192.0.2.1', '2001:db8:2::11/64', '2001:db8:2::111/64'],
    [4, '2001:db8:2::1', '192.0.2.11/24', '192.0.2.111/24'],
  ] as const) {
    test(`IPv${family} routes get the node's new address, with ${version.name}`, {
      skip: skipOf(version),
    }, async () => {
      await using node = await openRoutedNode(version)
      const leadTo = async (address: string) => {
        const [hops = []] = Object.values(await node.routes(family))
        assert.ok(hops.includes(address.split('/')[0]!), `the route leads to ${hops.join()}`)
      }
      await node.write('objects.yaml', objects(router))
      await node.write('web.yaml', dualServiceText('web'))
      await node.start()
      await eventually(() => leadTo(before))
      // An address may leave a node again and again, as that of `ferrule vip` does.
      for (const [from, to] of [
        [before, now],
        [now, before],
        [before, now],
      ] as const) {
        await node.netns.ip(`address del ${from} dev eth0`, `address add ${to} dev eth0 nodad`)
        await eventually(() => leadTo(to))
      }
    })
  }
}
