// Drill: vip. Alone. Three real API servers on one etcd share an address, and a client asks every 50 ms during each failure.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { kill } from '../../tools/lab/process.ts'
import { ADMIN, makeUser, writeKubeconfig } from '../kube/support/access.ts'
import { serverFlags, writeSecrets } from '../kube/support/api-server-flags.ts'
import { Etcd } from '../kube/support/etcd.ts'
import { programPath } from '../kube/support/programs.ts'
import { apiUrlOf, openVipSite, type VipNode } from '../net/support/vip-site.ts'
import { eventually } from '../support/harness/eventually.ts'
import { assertWithinLimit } from '../support/harness/limit.ts'
import { story } from '../support/harness/story.ts'
import { skipWithoutCluster } from './support/cluster.ts'

const skip = await skipWithoutCluster()
const TLS = [
  '--tls-cert-file=server.crt',
  '--tls-private-key-file=server.key',
  '--client-ca-file=ca.crt',
]

for (const family of [4, 6]) {
  test(`the API answers at one IPv${family} address in every failure`, { skip }, async (t) => {
    const program = await programPath('kube-apiserver')
    await using site = await openVipSite([family], (name, address) => [
      program,
      ...serverFlags({ address, port: 6443 }, 'unix://etcd.sock:1'),
      ...TLS,
      `--anonymous-auth=${name !== 'n3'}`,
    ])
    const { dir, nodes, lan } = site
    const admin = makeUser(ADMIN)
    await writeSecrets(dir, [admin])
    const etcd = new Etcd({ dir, program: await programPath('etcd'), netns: site.client })
    const { step, runSteps } = story()
    let holder: VipNode
    const limit = (what: string, value: number, ms: number) =>
      assertWithinLimit(t, { what: `IPv${family}: ${what}`, value, limit: ms, unit: 'ms' })
    const takeovers = () =>
      Promise.all(
        nodes.map(
          async (node) => /^ferrule_vip_takeovers_total (\d+)/m.exec(await node.metrics())![1],
        ),
      )

    step('the cluster starts from nothing, with the address in every kubeconfig', async () => {
      for (const { vip } of nodes) await vip.start()
      await etcd.start()
      for (const node of nodes) await node.startServer()
      await site.settled(nodes.slice(0, 2))
      const authority = readFileSync(join(dir, 'ca.crt'), 'utf8')
      const kubeconfig = join(dir, 'kubeconfig')
      await writeKubeconfig(kubeconfig, {
        url: apiUrlOf(site.addresses[0]!),
        authority,
        token: admin.token,
      })
      const kubectl = [
        'env',
        '-i',
        `HOME=${dir}`,
        await programPath('kubectl'),
        `--kubeconfig=${kubeconfig}`,
      ]
      for (const { name, netns } of nodes)
        await netns.exec([...kubectl, 'create', 'namespace', name])
    })

    step('a server that rejects anonymous requests needs the certificate', async () => {
      const { vip } = nodes[2]!
      await eventually(async () =>
        assert.match(await vip.log(), /status 401.*--health-cert and --health-key/),
      )
      await vip.kill('SIGTERM')
      vip.setFlags(`--health-cert=${dir}/client.crt`, `--health-key=${dir}/client.key`)
      await vip.start()
      holder = await site.settled()
      await site.startClient(admin.token)
      await site.served(holder)
    })

    step('a minute without etcd moves nothing', async () => {
      const before = await takeovers()
      await etcd.stop('SIGKILL')
      await site.askFor(60)
      assert.equal((await holder.status()).reason, 'noHealthyMember')
      assert.equal(await site.holder(), holder)
      assert.deepEqual(await takeovers(), before)
    })

    step('without etcd, the address leaves a server that hangs', async () => {
      holder.server.signal('SIGSTOP')
      await eventually(() => site.holder(site.without(holder)))
      holder.server.signal('SIGCONT')
    })

    // An API server has one connection to etcd for /readyz, and one for each resource. Each has its own growing pause.
    step('when etcd is back, a server may be ready long before it serves', async () => {
      await etcd.start()
      const answeredAt = async ({ own }: VipNode, path: string) => {
        const curl = ['curl', '-skf', '--noproxy', '*', '-m', '1', '--oauth2-bearer', admin.token]
        await eventually(() => site.client.exec([...curl, apiUrlOf(own) + path]), 180_000)
        return Date.now()
      }
      const lags = nodes.map(async (node) => {
        const readyAt = await answeredAt(node, '/readyz')
        return (await answeredAt(node, '/api/v1/namespaces/default')) - readyAt
      })
      t.diagnostic(
        `from ready to serving, at the nodes' own addresses: ${await Promise.all(lags)} ms`,
      )
      holder = await site.settled()
      await site.served(holder)
    })

    type Act = (node: VipNode) => unknown
    const failures: Record<string, [fail: Act, repair: Act]> = {
      'the API server is killed': [
        ({ server }) => server.stop('SIGKILL'),
        (node) => node.startServer(),
      ],
      'ferrule vip is killed': [({ vip }) => vip.kill('SIGKILL'), ({ vip }) => vip.start()],
      'ferrule vip gets SIGTERM': [({ vip }) => vip.kill('SIGTERM'), ({ vip }) => vip.start()],
      'the link loses its carrier': [
        ({ netns }) => lan.unplug(netns),
        ({ netns }) => lan.plug(netns),
      ],
      'the link drops everything': [({ netns }) => lan.cut(netns), ({ netns }) => lan.heal(netns)],
      'ferrule vip hangs': [
        ({ vip }) => kill(vip.pid, 'SIGSTOP'),
        ({ vip }) => kill(vip.pid, 'SIGCONT'),
      ],
    }
    for (const [failure, [fail, repair]] of Object.entries(failures)) {
      step(`${failure}, and the node takes nothing back`, async () => {
        const [failed, since] = [holder, Date.now()]
        await fail(failed)
        holder = await site.settled(site.without(failed))
        if (!failure.includes('drops')) await eventually(() => site.holder())
        await site.served(holder)
        limit(`no answer when ${failure}`, site.gapSince(since), 2_000)
        await repair(failed)
        assert.equal((await site.settled()).name, holder.name)
        await site.served(holder)
      })
    }

    step('without gossip, the holder stays, and two holders become one', async () => {
      await using _blocked = await site.blockGossip()
      const since = Date.now()
      for (const node of site.without(holder)) {
        await eventually(async () =>
          assert.match((await node.status()).message, new RegExp(`${holder.mac} answers`)),
        )
      }
      assert.equal((await site.holder()).name, holder.name)
      limit('no answer when the gossip is blocked', site.gapSince(since), 2_000)
      await lan.cut(holder.netns)
      await eventually(() => site.holder(site.without(holder)))
      await lan.heal(holder.netns)
      const healedAt = Date.now()
      holder = await eventually(() => site.holder())
      limit('two holders without gossip', Date.now() - healedAt, 5_000)
      await site.served(holder)
    })

    step('the members find each other again', async () => {
      assert.equal((await site.settled()).name, holder.name)
    })

    await runSteps(t).catch(site.withLogs)
  })
}
