// `ferrule vip` with both IP families on a real LAN, beside machines that want its address. Small servers stand in for the API servers.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Netns } from '../../tools/lab/netns.ts'
import { Daemon } from '../kube/support/daemon.ts'
import { ask } from '../nodes/support/ask.ts'
import { eventually } from '../support/harness/eventually.ts'
import { skipOutsideCi } from '../support/harness/skip.ts'
import { story } from '../support/harness/story.ts'
import { MAIN } from '../support/repository/program.ts'
import { everyAnswer, startResponding } from './support/responding.ts'
import { apiUrlOf, heldBy, openVipSite, type VipNode } from './support/vip-site.ts'

const skip = skipOutsideCi(process.getuid?.() !== 0 && 'network namespaces need root')

test('one healthy node has both addresses', { skip }, async (t) => {
  await using site = await openVipSite([4, 6])
  const { nodes, addresses, client } = site
  const [ipv4 = '', ipv6 = ''] = addresses
  const { step, runSteps } = story()
  let holder: VipNode

  step('the members wait while another machine has the addresses, and name it', async () => {
    const stranger = await site.addMachine('stranger', 10)
    for (const node of nodes) {
      node.vip.setFlags(`--join=${nodes[0]!.own}`)
      await Promise.all([node.startServer(), node.vip.start()])
    }
    await eventually(async () => {
      const all = await Promise.all(nodes.map((node) => node.status()))
      assert.match(all.map(({ message }) => message).join(), /02:\S+ answers for 192\.0\.2\.10/)
    })
    for (const { netns } of nodes) assert.deepEqual(await heldBy(netns, addresses), [])
    await site.lan.detach(stranger)
    holder = await site.settled()
  })

  step('the addresses expire, are no source of packets, and appear in the metrics', async () => {
    const [{ addr_info: all }] = JSON.parse(
      await holder.netns.exec(['ip', '-j', 'address', 'show', 'eth0']),
    )
    for (const address of addresses) {
      const found = all.find(({ local }: { local: string }) => local === address)
      assert.deepEqual(
        [found.prefixlen, found.preferred_life_time],
        [address === ipv4 ? 32 : 128, 0],
      )
      assert.ok(found.valid_life_time <= 3)
      const route = await holder.netns.exec(['ip', 'route', 'get', `${address}1`])
      assert.ok(!route.includes(`src ${address} `), route)
      for (const node of nodes) {
        assert.ok(
          (await node.metrics()).includes(
            `ferrule_vip_held_bool{ip="${address}"} ${Number(node === holder)}`,
          ),
        )
      }
    }
  })

  step(
    'the responder of a speaker on the same node does not keep the address from its next holder',
    async () => {
      const failed = holder
      await using _speaker = await startResponding(failed.netns, { addresses: [[ipv4]], rank: 1 })
      failed.setMode('fails')
      holder = await site.settled(site.without(failed))
      await eventually(async () => assert.deepEqual(await everyAnswer(client, ipv4), [holder.mac]))
      assert.match(await failed.vip.log(), /not healthy: status 500/)
      failed.setMode('ready')
      assert.equal((await site.settled()).name, holder.name)
    },
  )

  step('after a crash, the kernel removes the addresses, and the new process starts', async () => {
    await holder.vip.kill('SIGKILL')
    holder.vip.setFlags()
    await holder.vip.start()
    holder = await site.settled()
    const { status } = await ask(client, `https://[${ipv6}]:6443/`)
    assert.equal(status, 200)
  })

  step('while no server is ready, the addresses leave one that dies', async () => {
    for (const node of nodes) node.setMode('denies')
    await eventually(async () => assert.equal((await holder.status()).reason, 'noHealthyMember'))
    await holder.server.stop('SIGKILL')
    await eventually(() => site.holder(site.without(holder)))
    const shown = await holder.netns.exec([process.execPath, MAIN, 'vip', 'status'])
    assert.match(shown, /\(this node\) +standby +dead$/m)
    assert.match(shown, / holder +answering$/m)
    assert.match(shown, /warning: 192\.0\.2\.10 has no healthy standby/)
    assert.match(await holder.metrics(), /^ferrule_vip_standbys\{ip="192.0.2.10"\} 0$/m)
    for (const node of nodes) node.setMode('ready')
    await holder.startServer()
    holder = await site.settled()
  })

  step('SIGTERM leaves no address behind, and resets only the connections to it', async () => {
    const isOpen = async (netns: Netns, to: string) =>
      (await netns.exec([
        'ss',
        '-Htn',
        'state',
        'established',
        'dst',
        new URL(apiUrlOf(to)).host,
      ])) !== ''
    const ways = [client, holder.netns].flatMap((netns) =>
      [...addresses, holder.own].map((to) => ({ netns, to })),
    )
    for (const { netns, to } of ways) {
      const argv = ['bash', '-c', 'cat < "/dev/tcp/$0/6443"', to]
      const idle = new Daemon({ name: 'idle', dir: site.dir, netns, argv })
      await idle.start(() => isOpen(netns, to))
    }
    await holder.vip.kill('SIGTERM')
    assert.deepEqual(await heldBy(holder.netns, addresses), [])
    for (const { netns, to } of ways)
      assert.equal(await isOpen(netns, to), to === holder.own, `${netns.name} to ${to}`)
    const next = await site.settled(site.without(holder))
    assert.match(await next.metrics(), /^ferrule_vip_standbys\{ip="192.0.2.10"\} 1$/m)
  })

  await runSteps(t).catch(site.withLogs)
})
