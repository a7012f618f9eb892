// Drill: topologies. A router ignores the agreed hold time, and sends a keepalive every 60 s.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { until } from '../../tools/lab/until.ts'
import { imageFrr, skipOf } from '../support/site/frr-versions.ts'
import { defaultPeerText, shownNeighbor, warnsOf } from './support/default-peer.ts'
import { NEIGHBOR, openWholeNode } from './support/whole-node.ts'

const version = await imageFrr()

test('a router that lets 30 s expire without a keepalive gets 180 s', {
  skip: skipOf(version),
}, async () => {
  await using node = await openWholeNode(version, { habit: 'silent' })
  await node.write('peer.yaml', defaultPeerText('router', NEIGHBOR.address))
  await node.start()
  assert.equal((await shownNeighbor(node, NEIGHBOR.address)).bgpTimerHoldTimeMsecs, 30_000)
  const isLonger = async () => {
    const { bgpState, bgpTimerHoldTimeMsecs } = await shownNeighbor(node, NEIGHBOR.address)
    return bgpState === 'Established' && bgpTimerHoldTimeMsecs > 60_000
  }
  // FRR may start the second session before it has the longer time.
  await until('a session with a longer hold time', isLonger, { timeoutMs: 110_000, everyMs: 1000 })
  await warnsOf(node, /the router sent no keepalive/)
})
