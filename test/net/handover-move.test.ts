// The hand-over and `--answer-ping` once, with real speakers in two racks and the kernel's rules. The drill `handover` has
// the other cases.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { bothOf } from '../nodes/support/network.ts'
import { eventually } from '../support/harness/eventually.ts'
import {
  allReady,
  assertAlive,
  assertEmpty,
  assertReset,
  movedTalks,
  skip,
  streamThrough,
  timeout,
} from './support/handover-checks.ts'
import { type HandoverSite, openHandoverSite, ROUTED } from './support/handover-site.ts'
import { assertClean } from './support/ping-checks.ts'

suite('the rules in the kernel', { skip }, () => {
  let site: HandoverSite
  before(async () => {
    const flags = ['--handover=10m', '--answer-ping']
    site = await openHandoverSite(flags, {}, { hasRacks: true, hasUdp: true })
    await allReady(site)
    // Without offloads, veth carries real checksums.
    await site.client.exec(['ethtool', '--offload', 'eth0', 'tx', 'off'])
  })
  after(() => site?.[Symbol.asyncDispose]())

  test('a short UDP flow has no owner, and a stream keeps its node', { timeout }, async () => {
    await site.route('n1')
    for (const [at, address] of bothOf(ROUTED).entries()) {
      const { send } = site.flow(address, 20_000 + at)
      for (const _ of [1, 2]) assert.equal(await send(), 'n1')
    }
    await assertEmpty(site.nodes.n2.netns, 'map owners')
    const streams = await Promise.all(
      bothOf(ROUTED).map((address, at) => streamThrough(site, 'n1', address, 20_002 + at)),
    )
    for (const heir of ['n2', 'n3'] as const) {
      await site.route(heir)
      for (const { send } of streams) assert.equal(await send(), 'n1')
    }
  })

  test('open connections survive a move, on the link and through the tunnel', {
    timeout,
  }, async () => {
    for (const heir of ['n2', 'n3'] as const) {
      const talks = await movedTalks(site, 'n1', heir)
      await assertAlive(talks, 100_000)
      // Only n1 knew them, so they lived through the hand-over.
      await site.nodes.n1.netns.exec(['conntrack', '--flush'])
      await assertReset(talks)
    }
  })

  test('a routed address answers each ping once', { timeout }, async () => {
    await site.route('n1')
    await eventually(() => assertClean(site.client, bothOf(ROUTED)))
  })
})
