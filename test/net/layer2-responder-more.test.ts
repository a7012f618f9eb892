// Drill: layer2. Layer 2 on real interfaces. A client asks for addresses while interfaces appear, disappear and change,
// while other machines claim them, and while the process of the responder ends.

import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { suite, test } from 'node:test'
import type { Netns } from '../../tools/lab/netns.ts'
import { isRunning } from '../../tools/lab/process.ts'
import { eventually } from '../support/harness/eventually.ts'
import { SIDE_BY_SIDE } from '../support/harness/side-by-side.ts'
import {
  linkIs,
  ONLY_NET_RAW,
  openCabledPair,
  openNodeAndClient,
  skip,
  unseenBy,
  V4,
  V6,
} from './support/responder-pair.ts'
import {
  everyAnswer,
  flood,
  macIn,
  mislead,
  neighborOf,
  type Responding,
  whoHas,
} from './support/responding.ts'

const NO_CAPABILITIES = ['setpriv', '--bounding-set', '-all', '--inh-caps', '-all']

suite('layer 2 in rare cases', { skip, ...SIDE_BY_SIDE }, () => {
  test('duplicate address detection of a client finds an announced address in use', async () => {
    await using pair = await openCabledPair()
    const { client, responder } = pair
    const one = await responder({ addresses: [[V4], [V6]] })
    await linkIs(one, 'eth0')
    await assert.rejects(client.exec(['arping', '-D', '-c', '1', '-w', '2', '-I', 'eth0', V4]))
    const free = ['arping', '-D', '-c', '1', '-w', '1', '-I', 'eth0', '192.0.2.101']
    assert.match(await client.exec(free), /Received 0 response/)
    await client.sysctl({ 'ipv6/conf/eth0/accept_dad': 1, 'ipv6/conf/eth0/dad_transmits': 1 })
    await client.ip(`address add ${V6}/64 dev eth0`)
    await eventually(async () => {
      assert.match(await client.exec(['ip', '-6', 'address', 'show', 'dev', 'eth0']), /dadfailed/)
    })
  })

  for (const [family, target] of [
    ['IPv4', V4],
    ['IPv6', V6],
  ] as const) {
    test(`a unicast request that confirms a neighbour entry is answered: ${family}`, async () => {
      await using pair = await openCabledPair()
      const { node, client, responder } = pair
      const one = await responder({ addresses: [[target]] })
      await linkIs(one, 'eth0')
      const mac = await macIn(node, 'eth0')
      // The kernel sends three requests to that MAC address. Without an answer the entry fails.
      await client.ip(`neigh replace ${target} lladdr ${mac} dev eth0 nud probe`)
      await eventually(async () => {
        assert.deepEqual((await neighborOf(client, target))?.state, ['REACHABLE'])
      })
    })
  }

  test('addresses are announced again when an interface comes back up', async () => {
    await using pair = await openCabledPair()
    const { node, client, responder, answered, learns } = pair
    const one = await responder({ addresses: [[V4], [V6]], refreshEveryMs: 0 })
    await linkIs(one, 'eth0')
    await node.ip('link set eth0 down')
    await eventually(async () => {
      assert.equal((await one.linkNamed('eth0'))?.why, 'it is down')
    })
    await node.ip('link set eth0 up')
    // It answers at once, but counts for elections only when it has stood.
    await eventually(async () => {
      const { arp, why = '' } = (await one.linkNamed('eth0'))!
      assert.deepEqual([arp, /came back a short time ago/.test(why)], [false, true])
    })
    await mislead(client, V4)
    await mislead(client, V6)
    const mac = await macIn(node, 'eth0')
    await learns(V4, mac)
    await learns(V6, mac)
    await answered(V4, mac)
    await linkIs(one, 'eth0')
  })

  test('what an interface can do now is known: carrier, link-local address, name', async () => {
    await using pair = await openCabledPair()
    const { node, client, responder } = pair
    const one = await responder({ addresses: [[V4]] })
    await linkIs(one, 'eth0')
    const is = (name: string, expected: object) =>
      eventually(async () => {
        const { arp, ndp, why } = (await one.linkNamed(name)) ?? {}
        assert.deepEqual({ arp, ndp, why }, { why: undefined, ...expected })
      })
    await node.ip('address flush dev eth0')
    await is('eth0', { arp: true, ndp: false, why: 'no NDP: it has no IPv6 link-local address' })
    await client.ip('link set eth0 down')
    await is('eth0', { arp: false, ndp: false, why: 'it has no carrier' })
    await node.ip('link set eth0 down', 'link set eth0 name lan0')
    await is('lan0', { arp: false, ndp: false, why: 'it is down' })
    assert.equal(await one.linkNamed('eth0'), undefined)
  })

  test('a new MAC address of the interface is announced', async () => {
    await using pair = await openCabledPair()
    const { node, client, responder, answered, learns } = pair
    const one = await responder({ addresses: [[V4], [V6]], refreshEveryMs: 0 })
    await linkIs(one, 'eth0')
    await misleadAfterFirstBurst(one, client)
    await node.ip('link set eth0 address 02:00:00:00:00:42')
    for (const target of [V4, V6]) await learns(target, '02:00:00:00:00:42')
    await answered(V4, '02:00:00:00:00:42')
  })

  test('after announceAgain, clients with a wrong MAC address learn the right one', async () => {
    await using pair = await openCabledPair()
    const { node, client, responder, learns } = pair
    const one = await responder({ addresses: [[V4], [V6]], refreshEveryMs: 0 })
    await linkIs(one, 'eth0')
    await misleadAfterFirstBurst(one, client)
    await one.run('announce-again')
    for (const target of [V4, V6]) await learns(target, await macIn(node, 'eth0'))
  })
  test('of two cards in one LAN one answers, and the other one when its cable fails', async () => {
    await using pair = await openNodeAndClient()
    const { node, client, responder, learns } = pair
    const lan = await pair.net.addLan('lan')
    await pair.net.attach(lan, node, { ifname: 'eth0', addresses: ['192.0.2.10/24'] })
    await pair.net.attach(lan, node, { ifname: 'eth1', addresses: ['192.0.2.11/24'] })
    await pair.net.attach(lan, client, { ifname: 'eth0', addresses: ['192.0.2.2/24'] })
    await mislead(client, V4)
    const one = await responder({ addresses: [[V4]], refreshEveryMs: 0 })
    const [first, second] = [await macIn(node, 'eth0'), await macIn(node, 'eth1')]
    await leavesAnswersTo(one, 'eth1', 'eth0')
    assert.deepEqual(await everyAnswer(client, V4), [first])
    await learns(V4, first)
    await lan.unplug(node, 'eth0')
    await learns(V4, second)
    assert.deepEqual(await everyAnswer(client, V4), [second])
    await lan.plug(node, 'eth0')
    // It waits until it has stood for a while, so that a loose cable does not move the address all the time.
    await leavesAnswersTo(one, 'eth0', 'eth1')
    await leavesAnswersTo(one, 'eth1', 'eth0')
    await learns(V4, first)
    await one.apply([V4, 'eth1'])
    await learns(V4, second)
    assert.deepEqual(await everyAnswer(client, V4), [second])
  })

  test('a macvlan leaves the answers to its parent, and a virtual router never answers', async () => {
    await using pair = await openCabledPair()
    const { node, client, responder } = pair
    await node.ip(
      'link add link eth0 name shim type macvlan mode bridge',
      'link set shim up',
      'link add link eth0 name vrrp.51 address 00:00:5e:00:01:33 type macvlan mode bridge',
      'link set vrrp.51 up',
    )
    const one = await responder({ addresses: [[V4]] })
    await leavesAnswersTo(one, 'shim', 'eth0')
    assert.match((await one.linkNamed('vrrp.51'))?.why ?? '', /virtual router/)
    assert.deepEqual(await everyAnswer(client, V4), [await macIn(node, 'eth0')])
  })

  test('a bridge answers; its port answers only after it has left the bridge', async () => {
    await using pair = await openCabledPair()
    const { node, responder, answered } = pair
    await node.ip(
      'link add br0 type bridge forward_delay 0 mcast_snooping 0',
      'link set br0 address 02:00:00:00:00:b0 up',
      'link set eth0 master br0',
    )
    const one = await responder({ addresses: [[V4]] })
    await answered(V4, '02:00:00:00:00:b0')
    assert.equal((await one.linkNamed('eth0'))?.why, 'it is a port of bridge br0')
    await node.ip('link set eth0 nomaster')
    await answered(V4, await macIn(node, 'eth0'))
  })

  test('the log warns when kube-proxy in IPVS mode makes the kernel answer, too', async () => {
    await using pair = await openCabledPair()
    const { node, client, responder, answered } = pair
    // The kernel of the tests may lack kube-proxy's type of interface. The type makes no difference to ARP.
    await node.ip('link add kube-ipvs0 type bridge', `address add ${V4}/32 dev kube-ipvs0`)
    await answered(V4, await macIn(node, 'eth0'))
    const one = await responder({ excluded: ['^kube-ipvs.*'], addresses: [[V4]] })
    const warnings = () => one.logged.filter(({ event }) => event === 'noStrictArp').length
    await eventually(() => assert.equal(warnings(), 1))
    await node.sysctl({ 'ipv4/conf/all/arp_ignore': 1 })
    await one.apply()
    assert.equal(await whoHas(client, V4), undefined)
    assert.equal(warnings(), 1)
  })

  test('a new address that another machine has is not taken before the machine gives it up', async () => {
    await using pair = await openCabledPair()
    const { node, client, responder, answered } = pair
    await client.ip(`address add ${V4}/32 dev eth0`)
    const one = await responder({ addresses: [[V4]], lastOwner: 'none' })
    await eventually(async () => assert.equal((await one.state()).conflicts[0]?.isSilent, true))
    assert.deepEqual((await one.state()).counters[0]?.gratuitous, 0)
    await client.ip(`address delete ${V4}/32 dev eth0`)
    await answered(V4, await macIn(node, 'eth0'))
    await one.apply([V4], ['192.0.2.101'])
    await answered('192.0.2.101', await macIn(node, 'eth0'))
  })

  test('a machine that sends from one of the IPv6 addresses is reported as a conflict', async () => {
    await using pair = await openCabledPair()
    const { client, responder, reportsConflict } = pair
    const one = await responder({ addresses: [[V6]] })
    await linkIs(one, 'eth0')
    await client.ip(`address add ${V6}/128 dev eth0 nodad`)
    // No machine has the address that is pinged.
    await assert.rejects(client.exec(['ping', '-c', '1', '-W', '1', '-I', V6, '2001:db8:2::55']))
    await reportsConflict(one, V6)
  })

  test('a machine that announced an address and removed it is not reported', async () => {
    await using pair = await openCabledPair()
    const { client, responder, claim, reportsConflict } = pair
    const one = await responder({ addresses: [[V4], ['192.0.2.101']] })
    await linkIs(one, 'eth0')
    await client.ip(`address add ${V4}/32 dev eth0`, 'address add 192.0.2.101/32 dev eth0')
    await unseenBy(one, async () => {
      await claim(V4)
      await client.ip(`address delete ${V4}/32 dev eth0`)
    })
    const other = '192.0.2.101'
    await claim(other)
    // The responder checks claims in order, so the first one has been decided when this one is reported.
    await reportsConflict(one, other)
    assert.equal((await one.state()).conflicts.length, 1)
  })

  test('with thousands of IPv6 addresses the node joins every multicast group, also on new interfaces', async () => {
    await using pair = await openCabledPair()
    const { node, connect, responder } = pair
    const many = Array.from(
      { length: 3000 },
      (_, i) => [`2001:db8:2::1:${i.toString(16)}`] as const,
    )
    const one = await responder({ addresses: many })
    const groupsOn = async (device: string) => {
      const text = await node.exec(['ip', '-6', 'maddress', 'show', 'dev', device])
      return text.match(/ff02::1:ff01:/g)?.length ?? 0
    }
    const joined = (device: string, count: number) =>
      eventually(async () => assert.equal(await groupsOn(device), count))
    await joined('eth0', 3000)
    await connect('late', 2)
    await joined('late', 3000)
    await one.apply(...many.slice(0, 10))
    await joined('eth0', 10)
    await joined('late', 10)
  })

  test('without NET_RAW every attempt fails with the missing capability and where to add it', async () => {
    await using pair = await openCabledPair()
    const { responder } = pair
    const one = await responder({}, NO_CAPABILITIES)
    for (let i = 0; i < 2; i++) {
      await assert.rejects(
        one.apply([V4]),
        /needs the capability NET_RAW .* securityContext\.capabilities\.add of the container/,
      )
    }
    assert.deepEqual([one.logged, (await one.state()).restarts], [[], 0])
  })

  test('after lost netlink messages the state of all interfaces is read again', async () => {
    await using pair = await openCabledPair()
    const { node, connect, responder } = pair
    await connect('gone', 2)
    // Without NET_ADMIN the receive buffer is small enough to overflow.
    const one = await responder({ addresses: [[V4]] }, ONLY_NET_RAW)
    await linkIs(one, 'gone')
    await unseenBy(one, async () => {
      await eventually(async () => {
        await node.ip(...Array.from({ length: 1000 }, (_, i) => `link set lo alias n${i}`))
        const sockets = await readFile(`/proc/${one.pid}/net/netlink`, 'utf8')
        // The netlink socket for links and addresses. The last column but one counts dropped messages.
        const lost = /^\S+ +0 +\d+ +00000111 +\d+ +\d+ +\d+ +\d+ +(\d+)/m.exec(sockets)?.[1]
        assert.ok(Number(lost) > 0, sockets)
      })
      await node.ip('link delete gone')
    })
    await eventually(async () => assert.equal(await one.linkNamed('gone'), undefined))
    assert.equal((await one.state()).restarts, 0)
  })

  test('a closed responder does not answer', async () => {
    await using pair = await openCabledPair()
    const { client, responder } = pair
    const one = await responder({ addresses: [[V4]] })
    await one.run('close')
    assert.equal(await whoHas(client, V4), undefined)
    assert.ok(isRunning(one.pid))
  })

  for (const [how, end, expected] of [
    ['by process.exit', (one: Responding) => one.runLast('exit'), [3, null]],
    ['by an exception', (one: Responding) => one.runLast('throw'), [1, null]],
    ['by SIGTERM', (one: Responding) => one.signal('SIGTERM'), [null, 'SIGTERM']],
  ] as const) {
    test(`the process ends while requests arrive: ${how}`, async () => {
      await using pair = await openCabledPair()
      const { client, responder } = pair
      const one = await responder({ addresses: [[V4], [V6]] })
      await using flooding = await flood(client, V4)
      await eventually(async () => {
        const { responses } = (await one.state()).counters[0]!
        assert.ok(responses > 1000, `only ${responses} answers. ${flooding.complaint}`)
      })
      end(one)
      // The exit code shows that the native code neither crashed nor hung.
      assert.deepEqual(await one.ended, expected, one.complaint)
    })
  }
})

/**
 * Waits until the first announcements are over, so that later ones have another cause, and then gives the
 * client a wrong entry.
 */
async function misleadAfterFirstBurst(one: Responding, client: Netns): Promise<void> {
  await eventually(async () => {
    const sent = (await one.state()).counters.map(({ gratuitous }) => gratuitous)
    assert.deepEqual(sent, [10, 5])
  })
  for (const target of [V4, V6]) await mislead(client, target)
}

const leavesAnswersTo = (one: Responding, link: string, other: string) =>
  eventually(async () => {
    const { why = '' } = (await one.linkNamed(link))!
    assert.match(why, new RegExp(`^${other} is in the same LAN`))
  })
