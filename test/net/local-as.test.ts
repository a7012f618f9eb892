// Drill: frr. With `localASN`, a session to a router of the same AS is an external one, and must still cross other routers.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { node, peer, world } from '../support/objects/build.ts'
import { imageFrr, skipOf } from '../support/site/frr-versions.ts'
import { openSite } from '../support/site/site.ts'
import { addPlannedNode, planOf } from './support/node.ts'

type Neighbors = Record<string, { readonly bgpState: string }>

const version = await imageFrr()
const FAMILIES = [
  (link: number, last: number) => `10.9.${link}.${last}`,
  (link: number, last: number) => `2001:db8:${link}::${last}`,
]

test(`localASN reaches a router of the same AS over two hops, with ${version.name}`, {
  skip: skipOf(version),
}, async () => {
  await using site = await openSite(version)
  const { net } = site
  const [netns, router] = [await net.addNetns('node'), await net.addNetns('router')]
  const hop = await net.addNetns('hop', { forwarding: true })
  for (const [link, near] of [netns, router].entries()) {
    const end = (last: number) => ({
      ifname: `eth${link}`,
      addresses: FAMILIES.map((of, at) => `${of(link, last)}/${at === 0 ? 24 : 64}`),
    })
    await net.link({ netns: near, ...end(2) }, { netns: hop, ...end(1) })
    await near.ip(...FAMILIES.map((of) => `route add default via ${of(link, 1)}`))
  }
  await site.startWitness({ netns: router, asn: 64500, listen: '::' })
  const own = await addPlannedNode(site, netns)
  const spec = { peerASN: 64500, localASN: 64520, connectTime: '1s' }
  const peers = FAMILIES.map((of, at) => peer(`r${at}`, { ...spec, peerAddress: of(1, 2) }))

  await own.apply(planOf(world([node('n1'), ...peers])))

  await eventually(async () => {
    const states = Object.values(await own.frr.show<Neighbors>('show bgp neighbors')).map(
      ({ bgpState }) => bgpState,
    )
    assert.deepEqual(states, ['Established', 'Established'])
  })
})
