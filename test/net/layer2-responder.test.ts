// Layer 2 on real interfaces, each feature once. Programs and the kernel of a client on the same LAN ask for addresses.
// layer2-responder-more.test.ts has the other cases.

import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { suite, test } from 'node:test'
import { pathToFileURL } from 'node:url'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { SIDE_BY_SIDE } from '../support/harness/side-by-side.ts'
import { putBundle } from '../support/repository/bundle.ts'
import {
  linkIs,
  ONLY_NET_RAW,
  openCabledPair,
  skip,
  unseenBy,
  V4,
  V6,
} from './support/responder-pair.ts'
import { macIn, mislead, neighborOf, startResponding, whoHas } from './support/responding.ts'

const CRASHING_WORKER = pathToFileURL(join(import.meta.dirname, 'support/crashing-worker.ts')).href

suite('layer 2', { skip, ...SIDE_BY_SIDE }, () => {
  test('a client finds IPv4 and IPv6 addresses, and gets no answer for other addresses', async () => {
    await using pair = await openCabledPair()
    const { node, client, responder, answered } = pair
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

  test('an address limited to one interface is answered only there, and announced on an interface added later', async () => {
    await using pair = await openCabledPair()
    const { node, client, connect, responder, answered, learns } = pair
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
    await using pair = await openCabledPair()
    const { node, client, connect, responder, answered } = pair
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

  test('a new interface announces, answers, and receives solicitations', async () => {
    await using pair = await openCabledPair()
    const { node, client, connect, responder, answered, learns } = pair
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

  test('interfaces that answer are promiscuous where that is asked for, until the responder closes', async () => {
    await using pair = await openCabledPair()
    const { node, connect, responder, answered } = pair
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

  test('a node whose main thread hangs yields to another speaker, and answers again when it has applied its table', async () => {
    await using pair = await openCabledPair()
    const { node, client, responder, answered, learns } = pair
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
    await using pair = await openCabledPair()
    const { node, client, responder, answered } = pair
    const worse = await responder({ addresses: [[V4], [V6]], rank: 2 })
    await linkIs(worse, 'eth0')
    const mac = await macIn(node, 'eth0')
    await answered(V4, mac)
    await using better = await startResponding(client, { addresses: [[V4], [V6]], rank: 1 })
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

  test('a machine that announces one of the addresses once is queried and reported as a conflict', async () => {
    await using pair = await openCabledPair()
    const { client, responder, claim, reportsConflict } = pair
    const one = await responder({ addresses: [[V4]] })
    await linkIs(one, 'eth0')
    await client.ip(`address add ${V4}/32 dev eth0`)
    await claim(V4)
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

  test('the capability NET_RAW is enough, and the log mentions the smaller receive buffer once', async () => {
    await using pair = await openCabledPair()
    const { node, responder, answered } = pair
    const one = await responder({ addresses: [[V4]] }, ONLY_NET_RAW)
    await answered(V4, await macIn(node, 'eth0'))
    assert.deepEqual(
      one.logged.map(({ msg }) => msg.split(':')[0]),
      ['without the capability NET_ADMIN the receive buffer is limited to net.core.rmem_max'],
    )
  })

  test('a thread that fails is restarted twice; the third time the process ends', async () => {
    await using pair = await openCabledPair()
    const { node, responder, answered } = pair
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
    await using pair = await openCabledPair()
    const { node, responder, answered } = pair
    using folder = temporaryFolder()
    await putBundle(folder.path('dist'))
    const entry = pathToFileURL(folder.path('dist/layer2-worker.js')).href
    await responder({ entry, addresses: [[V4]] })
    await answered(V4, await macIn(node, 'eth0'))
  })
})
