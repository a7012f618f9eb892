// Drill: handover. Alone. What stray packets cost among 40 nodes in two racks. The nodes have the rules without their speakers.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { HandoverNode } from '../../src/handover/paths.ts'
import { planHandover } from '../../src/handover/plan.ts'
import { renderRuleset } from '../../src/handover/rules/ruleset.ts'
import { questionLimit } from '../../src/handover/rules/words.ts'
import { renderDevice, renderEnds } from '../../src/handover/tunnel.ts'
import { address } from '../../src/net/address.ts'
import { prefix } from '../../src/net/prefix.ts'
import { macOf, type Netns, openNet, uniquePrefix } from '../../tools/lab/netns.ts'
import { assertWithinLimit } from '../support/harness/limit.ts'
import { HANDOVER_WORLD, MACHINE } from '../support/objects/handover-world.ts'
import { nft, skip, timeout, withChain } from './support/handover-checks.ts'
import { CLIENT_PROGRAM, ROUTED } from './support/handover-site.ts'

const COUNT = 40
const SECONDS = 10

const rackOf = (number: number) => `198.18.${number % 2}`

const NODES = Array.from({ length: COUNT }, (_, at): HandoverNode => {
  const number = at + 1
  const name = `n${number}`
  return {
    name,
    number,
    address: address(`${rackOf(number)}.${10 + number}`),
    mac: macOf(name, 'eth0'),
    secret: number.toString(16).padStart(2, '0').repeat(12),
    second: undefined,
    isStrict: false,
    isUntracked: false,
    needsTunnel: true,
    isAbsent: false,
  }
})

test('10,000 stray ACKs a second cause a bounded number of packets', {
  skip,
  timeout,
}, async (t) => {
  await using net = await openNet(uniquePrefix('flood'))
  const router = await net.addNetns('router', { forwarding: true })
  const racks = [await net.addLan('rack0'), await net.addLan('rack1')]
  for (const [at, rack] of racks.entries()) {
    await net.attach(rack, router, { ifname: `eth${at}`, addresses: [`${rackOf(at)}.1/24`] })
  }
  for (const node of NODES) {
    const netns = await net.addNetns(node.name, { forwarding: true })
    const rack = rackOf(node.number)
    await net.attach(racks[node.number % 2]!, netns, {
      ifname: 'eth0',
      addresses: [`${node.address.text}/24`],
    })
    await netns.addRoute('default', `${rack}.1`)
    const link = { name: 'eth0', mac: node.mac, second: undefined, subnet: prefix(`${rack}.0/24`) }
    const indexOf = async (name: string) =>
      Number.parseInt(await netns.exec(['ip', 'link', 'show', name]), 10)
    const { rules } = planHandover({
      ...HANDOVER_WORLD,
      address: node.address,
      secret: node.secret,
      machine: { ...MACHINE, link, linkIndex: await indexOf('eth0'), families: [4] },
      prefixes: [prefix(`${ROUTED.v4}/32`)],
      nodes: NODES.filter((other) => other !== node),
    })
    const ends = renderEnds(rules.tunnel!, [])
    await netns.exec(['ip', '-batch', '-'], { input: renderDevice(rules.tunnel!) + ends.ip })
    await netns.exec(['bridge', '-batch', '-'], { input: ends.bridge })
    await nft(
      netns,
      `${renderRuleset(rules, { before: undefined, tunnelIndex: await indexOf('ferrule') }, () => [])}
      table ip trial {
        counter arrived { }
        chain in { type filter hook prerouting priority -450; iif != lo ip daddr ${ROUTED.v4} ip ttl < 16 counter name arrived; }
        chain stray { type filter hook forward priority 0; drop; }
      }`,
    )
  }

  const asker = net.netns('n2')
  const flood = (seconds: number) =>
    router.exec([...CLIENT_PROGRAM, 'strays', ROUTED.v4, macOf('n2', 'eth0'), String(seconds)])
  const countIn = async (netns: Netns, what: string) =>
    Number(/packets (\d+)/.exec(await nft(netns, `list ${what}`))![1])
  const arrivedAt = (name: string) => countIn(net.netns(name), 'counter ip trial arrived')

  // All nodes share two processors, which would slow the flood down. So the copies are counted where they leave, and end there.
  {
    await using _ = await withChain(
      asker,
      `postrouting priority 0; oif != lo ip daddr ${ROUTED.v4} counter drop`,
    )
    const start = performance.now()
    await flood(SECONDS)
    const seconds = Math.ceil((performance.now() - start) / 1000)
    const { perSecond, burst } = questionLimit(COUNT - 1)
    assertWithinLimit(t, {
      what: `to ${COUNT - 1} nodes, for 100,000 stray ACKs within ${seconds} s`,
      value: await countIn(asker, 'table inet trial'),
      limit: (COUNT - 1) * (burst + seconds * perSecond),
      unit: 'packets',
    })
  }

  // Each question reaches each node once, and causes no further packet.
  const before = await countIn(asker, 'counter ip ferrule held')
  await nft(asker, 'flush set ip ferrule questions')
  await flood(1)
  const questions = (await countIn(asker, 'counter ip ferrule held')) - before
  assert.ok(questions > 0)
  for (const { name } of NODES)
    assert.equal(await arrivedAt(name), name === 'n2' ? 0 : questions, name)
})
