// Long. Layer 2 on real interfaces. Programs and the kernel of a client on the same LAN ask for addresses while
// interfaces appear, disappear and change, and while threads and the process of the responder end.

import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, afterEach, before, suite, test } from 'node:test'
import { pathToFileURL } from 'node:url'
import { type Net, type Netns, openNet, uniquePrefix } from '../../tools/lab/netns.ts'
import { isRunning } from '../../tools/lab/process.ts'
import { anyExists } from '../../tools/setup/packages.ts'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { skipOutsideCi } from '../support/harness/skip.ts'
import { putBundle } from '../support/repository/bundle.ts'
import type { NodeOptions } from './support/layer2-node.ts'
import {
  everyAnswer,
  flood,
  macIn,
  mislead,
  neighborOf,
  type Responding,
  startResponding,
  whoHas,
} from './support/responding.ts'

const V4 = '192.0.2.100'
const V6 = '2001:db8:2::100'
const CRASHING_WORKER = pathToFileURL(join(import.meta.dirname, 'support/crashing-worker.ts')).href
const ONLY_NET_RAW = ['setpriv', '--bounding-set', '-all,+net_raw', '--inh-caps', '-all']
const NO_CAPABILITIES = ['setpriv', '--bounding-set', '-all', '--inh-caps', '-all']

async function reasonToSkip(): Promise<string | false> {
  if (process.getuid?.() !== 0) return 'network namespaces need root'
  if (await anyExists(['/usr/bin/arping', '/usr/sbin/arping'])) return false
  return 'there is no arping: run npm run setup'
}
const missing = await reasonToSkip()

suite('layer 2', { skip: skipOutsideCi(missing) }, () => {
  const stack = new AsyncDisposableStack()
  let net: Net
  let node: Netns
  let client: Netns
  let round = 0
  before(async () => {
    assert.equal(missing, false)
    net = stack.use(await openNet(uniquePrefix('ltwo')))
  })
  after(() => stack.disposeAsync())

  /** Connects a new node and client by a cable, so that a test's changes affect no other test. */
  async function pair(): Promise<void> {
    round += 1
    node = await net.addNetns(`n${round}`)
    client = await net.addNetns(`c${round}`)
    await connect('eth0', 1)
  }
  const connect = (ifname: string, third: number) =>
    net.link(
      { netns: node, ifname },
      {
        netns: client,
        ifname,
        addresses: [`192.0.${1 + third}.2/24`, `2001:db8:${1 + third}::2/64`],
      },
    )

  const running: Responding[] = []
  afterEach(async () => {
    for (const one of running.splice(0)) await one[Symbol.asyncDispose]()
  })
  async function responder(options: NodeOptions = {}, before: readonly string[] = []) {
    const one = await startResponding(node, options, before)
    running.push(one)
    return one
  }
  /** Stops the responder during `change`, so that none of its timers can end before the change is complete. */
  async function unseenBy(one: Responding, change: () => Promise<void>): Promise<void> {
    one.signal('SIGSTOP')
    await change().finally(() => one.signal('SIGCONT'))
  }
  const linkIs = (one: Responding, name: string, ndp = true) =>
    eventually(async () => assert.equal((await one.linkNamed(name))?.ndp, ndp))
  const answered = (target: string, mac: string | undefined, device = 'eth0') =>
    eventually(async () => assert.equal(await whoHas(client, target, device), mac))
  /** Waits until the client's kernel has this MAC address, which it learns without asking. */
  const learns = (target: string, mac: string, device = 'eth0') =>
    eventually(async () => assert.equal((await neighborOf(client, target, device))?.lladdr, mac))

  test('a client finds IPv4 and IPv6 addresses, and gets no answer for other addresses', async () => {
    await pair()
    const one = await responder({ addresses: [[V4], [V6]] })
    const mac = await macIn(node, 'eth0')
    await answered(V4, mac)
    assert.equal(await whoHas(client, '192.0.2.101'), undefined)
    await linkIs(one, 'eth0')
    // The ping makes the client's kernel send a solicitation. No ping is answered, because the node's kernel
    // does not have the address.
    await assert.rejects(client.exec(['ping', '-c', '1', '-W', '1', V6]))
    await eventually(async () => {
      const { lladdr, state } = (await neighborOf(client, V6))!
      assert.deepEqual([lladdr, state], [mac, ['REACHABLE']])
    })
    const found = await client.exec(['ndisc6', '-1', '-q', V6, 'eth0'])
    assert.equal(found.trim().toLowerCase(), mac)
    // The thread counts a response after the kernel took it, so the client can be faster.
    await eventually(async () => {
      for (const { address, requests, responses } of (await one.state()).counters) {
        assert.ok(requests > 0 && requests === responses, `${address}: ${requests}, ${responses}`)
      }
    })
    await one.apply([V6])
    assert.equal(await whoHas(client, V4), undefined)
  })

  test('duplicate address detection of a client finds an announced address in use', async () => {
    await pair()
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
      await pair()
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

  test('an address limited to one interface is answered only there, and announced on an interface added later', async () => {
    await pair()
    await connect('eth1', 2)
    const one = await responder({ addresses: [[V4, 'eth1']] })
    await answered(V4, await macIn(node, 'eth1'), 'eth1')
    assert.equal(await whoHas(client, V4), undefined)
    await eventually(async () => assert.ok((await one.state()).frames['other-interface'] > 0))
    await mislead(client, V4)
    await one.apply([V4, 'eth0', 'eth1'])
    await learns(V4, await macIn(node, 'eth0'))
  })

  test('an excluded interface is not listed and does not answer', async () => {
    await pair()
    await connect('eth1', 2)
    const one = await responder({ addresses: [[V4]], excluded: ['^eth1$', '^lo$'] })
    assert.deepEqual(
      (await one.state()).links.map(({ name }) => name),
      ['eth0'],
    )
    assert.equal(await whoHas(client, V4, 'eth1'), undefined)
    await answered(V4, await macIn(node, 'eth0'))
    await one.exclude('^eth0$', '^lo$')
    await answered(V4, await macIn(node, 'eth1'), 'eth1')
    assert.equal(await whoHas(client, V4), undefined)
  })

  test('addresses are announced again when an interface comes back up', async () => {
    await pair()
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
    await pair()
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

  test('a new interface announces, answers, and receives solicitations', async () => {
    await pair()
    const one = await responder({ addresses: [[V4], [V6]], refreshEveryMs: 0 })
    await unseenBy(one, async () => {
      await connect('late', 2)
      for (const target of [V4, V6]) await mislead(client, target, 'late')
    })
    const mac = await macIn(node, 'late')
    await learns(V4, mac, 'late')
    await learns(V6, mac, 'late')
    await answered(V4, mac, 'late')
    await eventually(async () => {
      assert.match(await node.exec(['ip', 'maddress', 'show', 'dev', 'late']), /ff02::1:ff00:100/)
    })
    await node.ip('link delete late')
    await eventually(async () => assert.equal(await one.linkNamed('late'), undefined))
  })

  test('a new MAC address of the interface is announced', async () => {
    await pair()
    const one = await responder({ addresses: [[V4], [V6]], refreshEveryMs: 0 })
    await linkIs(one, 'eth0')
    await misleadAfterFirstBurst(one)
    await node.ip('link set eth0 address 02:00:00:00:00:42')
    for (const target of [V4, V6]) await learns(target, '02:00:00:00:00:42')
    await answered(V4, '02:00:00:00:00:42')
  })

  test('after announceAgain, clients with a wrong MAC address learn the right one', async () => {
    await pair()
    const one = await responder({ addresses: [[V4], [V6]], refreshEveryMs: 0 })
    await linkIs(one, 'eth0')
    await misleadAfterFirstBurst(one)
    await one.run('announce-again')
    for (const target of [V4, V6]) await learns(target, await macIn(node, 'eth0'))
  })
  /**
   * Waits until the first announcements are over, so that later ones have another cause, and then gives the
   * client a wrong entry.
   */
  async function misleadAfterFirstBurst(one: Responding): Promise<void> {
    await eventually(async () => {
      const sent = (await one.state()).counters.map(({ gratuitous }) => gratuitous)
      assert.deepEqual(sent, [10, 5])
    })
    for (const target of [V4, V6]) await mislead(client, target)
  }

  /** A node whose two cards are in one LAN, and a client there. */
  async function twoCards() {
    round += 1
    node = await net.addNetns(`n${round}`)
    client = await net.addNetns(`c${round}`)
    const lan = await net.addLan(`${round}`)
    await net.attach(lan, node, { ifname: 'eth0', addresses: ['192.0.2.10/24'] })
    await net.attach(lan, node, { ifname: 'eth1', addresses: ['192.0.2.11/24'] })
    await net.attach(lan, client, { ifname: 'eth0', addresses: ['192.0.2.2/24'] })
    return lan
  }
  const leavesAnswersTo = (one: Responding, link: string, other: string) =>
    eventually(async () => {
      const { why = '' } = (await one.linkNamed(link))!
      assert.match(why, new RegExp(`^${other} is in the same LAN`))
    })

  test('of two cards in one LAN one answers, and the other one when its cable fails', async () => {
    const lan = await twoCards()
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
    await pair()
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

  test('interfaces that answer are promiscuous where that is asked for, until the responder closes', async () => {
    await pair()
    await connect('eth1', 2)
    const promiscuityOf = async (device: string) =>
      /promiscuity (\d)/.exec(await node.exec(['ip', '-d', 'link', 'show', device]))?.[1]
    const one = await responder({ addresses: [[V4]], promiscuous: 'all', excluded: ['^eth1$'] })
    await eventually(async () => assert.equal(await promiscuityOf('eth0'), '1'))
    assert.equal(await promiscuityOf('eth1'), '0')
    await answered(V4, await macIn(node, 'eth0'))
    await one.run('close')
    assert.equal(await promiscuityOf('eth0'), '0')
    await responder({ addresses: [[V4]], promiscuous: 'wireless' })
    assert.equal(await promiscuityOf('eth0'), '0', 'it is not for Wi-Fi')
  })

  test('a bridge answers; its port answers only after it has left the bridge', async () => {
    await pair()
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
    await pair()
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

  test('a node whose main thread hangs yields to another speaker, and answers again when it has applied its table', async () => {
    await pair()
    using folder = temporaryFolder()
    const one = await responder({ addresses: [[V4]], hasOtherCandidates: true, rank: 1 })
    const mac = await macIn(node, 'eth0')
    await answered(V4, mac)
    const until = folder.path('enough')
    const hung = one.hang(until)
    // Its rank is worse, so it takes the address only when this node does not answer it.
    const heir = await startResponding(client, { addresses: [[V4]], lastOwner: 'dead', rank: 2 })
    await answered(V4, undefined)
    await heir.run('close')
    folder.write('enough', '')
    await hung
    await eventually(() => assert.equal(one.logged.at(-1)?.event, 'mainThreadHung'))
    assert.equal(await whoHas(client, V4), undefined)
    await mislead(client, V4)
    await one.apply([V4])
    await learns(V4, mac)
    await answered(V4, mac)
  })

  test('of two speakers that own one address, the worse falls silent until the better is gone', async () => {
    await pair()
    const worse = await responder({ addresses: [[V4], [V6]], rank: 2 })
    await linkIs(worse, 'eth0')
    const mac = await macIn(node, 'eth0')
    await answered(V4, mac)
    const better = await startResponding(client, { addresses: [[V4], [V6]], rank: 1 })
    running.push(better)
    await answered(V4, undefined)
    const at = { interface: 'eth0', mac: await macIn(client, 'eth0') }
    await eventually(async () => {
      const found = (await worse.state()).conflicts.map(({ at: _, ...conflict }) => conflict)
      const expected = [V4, V6].map((address) => {
        return { address, ...at, isSpeaker: true, isSilent: true }
      })
      // The speaker lists conflicts in the order in which it saw them.
      assert.deepEqual(new Set(found), new Set(expected))
    })
    await better.run('close')
    await answered(V4, mac)
    await eventually(async () => assert.deepEqual((await worse.state()).conflicts, []))
  })

  test('a new address that another machine has is not taken before the machine gives it up', async () => {
    await pair()
    await client.ip(`address add ${V4}/32 dev eth0`)
    const one = await responder({ addresses: [[V4]], lastOwner: 'none' })
    await eventually(async () => assert.equal((await one.state()).conflicts[0]?.isSilent, true))
    assert.deepEqual((await one.state()).counters[0]?.gratuitous, 0)
    await client.ip(`address delete ${V4}/32 dev eth0`)
    await answered(V4, await macIn(node, 'eth0'))
    await one.apply([V4], ['192.0.2.101'])
    await answered('192.0.2.101', await macIn(node, 'eth0'))
  })

  /** Makes the client send one gratuitous ARP for an address that its kernel has. */
  const claim = () => client.exec(['arping', '-U', '-c', '1', '-I', 'eth0', '-s', V4, V4])
  const reportsConflict = async (one: Responding, address: string) => {
    const mac = await macIn(client, 'eth0')
    await eventually(async () => {
      const [{ at, ...conflict } = { at: 0 }] = (await one.state()).conflicts
      assert.deepEqual(conflict, { address, interface: 'eth0', mac })
    })
  }

  test('a machine that announces one of the addresses once is queried and reported as a conflict', async () => {
    await pair()
    const one = await responder({ addresses: [[V4]] })
    await linkIs(one, 'eth0')
    await client.ip(`address add ${V4}/32 dev eth0`)
    await claim()
    await reportsConflict(one, V4)
    assert.equal(one.logged.filter(({ event }) => event === 'conflict').length, 1)
    assert.ok((await one.state()).counters[0]!.conflicts > 0)
    await one.apply()
    assert.deepEqual(
      (await one.state()).conflicts,
      [],
      'the conflict ends when the address is no longer announced',
    )
  })

  test('a machine that sends from one of the IPv6 addresses is reported as a conflict', async () => {
    await pair()
    const one = await responder({ addresses: [[V6]] })
    await linkIs(one, 'eth0')
    await client.ip(`address add ${V6}/128 dev eth0 nodad`)
    // No machine has the address that is pinged.
    await assert.rejects(client.exec(['ping', '-c', '1', '-W', '1', '-I', V6, '2001:db8:2::55']))
    await reportsConflict(one, V6)
  })

  test('a machine that announced an address and removed it is not reported', async () => {
    await pair()
    const one = await responder({ addresses: [[V4], ['192.0.2.101']] })
    await linkIs(one, 'eth0')
    await client.ip(`address add ${V4}/32 dev eth0`, 'address add 192.0.2.101/32 dev eth0')
    await unseenBy(one, async () => {
      await claim()
      await client.ip(`address delete ${V4}/32 dev eth0`)
    })
    const other = '192.0.2.101'
    await client.exec(['arping', '-U', '-c', '1', '-I', 'eth0', '-s', other, other])
    // The responder checks claims in order, so the first one has been decided when this one is reported.
    await reportsConflict(one, other)
    assert.equal((await one.state()).conflicts.length, 1)
  })

  test('with thousands of IPv6 addresses the node joins every multicast group, also on new interfaces', async () => {
    await pair()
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

  test('the capability NET_RAW is enough, and the log mentions the smaller receive buffer once', async () => {
    await pair()
    const one = await responder({ addresses: [[V4]] }, ONLY_NET_RAW)
    await answered(V4, await macIn(node, 'eth0'))
    assert.deepEqual(
      one.logged.map(({ msg }) => msg.split(':')[0]),
      ['without the capability NET_ADMIN the receive buffer is limited to net.core.rmem_max'],
    )
  })

  test('without NET_RAW every attempt fails with the missing capability and where to add it', async () => {
    await pair()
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
    await pair()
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
    await pair()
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
      await pair()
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

  test('a thread that fails is restarted twice; the third time the process ends', async () => {
    await pair()
    const one = await responder({ entry: CRASHING_WORKER, addresses: [[V4]] })
    const mac = await macIn(node, 'eth0')
    for (const times of [1, 2]) {
      await one.run('crash-worker')
      await eventually(async () => assert.equal((await one.state()).restarts, times))
      await answered(V4, mac)
      const open = await readFile(`/proc/${one.pid}/net/packet`, 'utf8')
      assert.equal(
        open.trim().split('\n').length - 1,
        2,
        'the sockets of the previous thread are closed',
      )
    }
    one.runLast('crash-worker')
    assert.deepEqual(await one.ended, [1, null])
    assert.match(
      one.complaint,
      /layer 2 does not stay alive: its thread ended 3 times within a minute/,
    )
    assert.match(one.complaint, /a bug in the worker/)
  })

  test('the worker of the bundle answers too', async () => {
    await pair()
    using folder = temporaryFolder()
    await putBundle(folder.path('dist'))
    const entry = pathToFileURL(folder.path('dist/layer2-worker.js')).href
    await responder({ entry, addresses: [[V4]] })
    await answered(V4, await macIn(node, 'eth0'))
  })
})
