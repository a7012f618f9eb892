// A network plugin, here BIRD, has a session with the router from the node's address, and the speaker gets the same peer.
// The speaker names the other program, and raises no alarm about a session from another address.
import assert from 'node:assert/strict'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { suite, test } from 'node:test'
import { execa } from 'execa'
import { startBird } from '../../tools/lab/bird.ts'
import { startFrr } from '../../tools/lab/frr.ts'
import { openNet, uniquePrefix } from '../../tools/lab/netns.ts'
import { eventually } from '../support/harness/eventually.ts'
import { nodeText, peerText } from '../support/objects/many-services.ts'
import { MAIN } from '../support/repository/program.ts'
import { Component } from '../support/site/component-process.ts'
import { assertThere, type FrrVersion, frrVersions, skipOf } from '../support/site/frr-versions.ts'

const IPV4 = { router: '192.0.2.1', node: '192.0.2.11', second: '192.0.2.12', length: 24 }
const IPV6 = { router: '2001:db8::1', node: '2001:db8::11', second: '2001:db8::12', length: 64 }

interface Site {
  readonly addresses: typeof IPV4
  /** The plugin uses the node's second address. */
  readonly isApart?: boolean
  readonly restartsGracefully: boolean
}

async function openSite({ root }: FrrVersion, site: Site, stack: AsyncDisposableStack) {
  const { router, node, second, length } = site.addresses
  const dir = await mkdtemp(join(tmpdir(), 'ferrule-plugin-'))
  stack.defer(() => rm(dir, { recursive: true, force: true }))
  const net = stack.use(await openNet(uniquePrefix('plug')))
  const [netns, far] = [await net.addNetns('node'), await net.addNetns('router')]
  const own = site.isApart ? [node, second] : [node]
  await net.link(
    { netns, ifname: 'eth0', addresses: own.map((address) => `${address}/${length}`) },
    { netns: far, ifname: 'eth0', addresses: [`${router}/${length}`] },
  )
  const family = router.includes(':') ? 'ipv6' : 'ipv4'
  const config = [
    'router bgp 64512',
    ' bgp router-id 192.0.2.1',
    ' no bgp ebgp-requires-policy',
    ...(site.restartsGracefully ? [' bgp graceful-restart'] : []),
    ...own.map((address) => ` neighbor ${address} remote-as 64513`),
    ` address-family ${family} unicast`,
    ...own.map((address) => `  neighbor ${address} activate`),
    '',
  ].join('\n')
  stack.use(await startFrr({ netns: far, dir: join(dir, 'router'), listen: true, config }))
  const plugin = stack.use(
    await startBird({
      netns,
      dir: join(dir, 'plugin'),
      config: `router id 192.0.2.12; protocol device {}
        protocol bgp uplink {
          local ${own.at(-1)} as 64513; neighbor ${router} as 64512;
          graceful restart ${site.restartsGracefully ? 'on' : 'off'};
          connect delay time 1; connect retry time 5; error wait time 5, 30;
          ${family} { import all; export none; };
        }`,
    }),
  )
  const pluginState = () => plugin.birdc('show protocols uplink')
  await eventually(async () => assert.match(await pluginState(), /Established/))

  const frr = stack.use(await startFrr({ netns, dir: join(dir, 'frr'), ...(root && { root }) }))
  const objects = join(dir, 'objects')
  await mkdir(objects)
  const neighbor = {
    node: 'n1',
    nodeAddress: IPV4.node,
    nodeAsn: 64513,
    address: router,
    asn: 64512,
  }
  await writeFile(join(objects, 'all.yaml'), nodeText(neighbor) + peerText(neighbor))
  const paths = ['--frr-run-dir', frr.runDir, '--frr-config-dir', frr.configDir]
  const args = ['speaker', '--objects', objects, '--node-name', 'n1', ...paths]
  const speaker = new Component({ netns, dir, name: 'speaker', args })
  stack.defer(() => speaker.end())
  await speaker.start()
  const status = async (): Promise<string> => {
    const argv = [MAIN, 'status', '--cluster', '--objects', objects]
    return (await execa(process.execPath, argv, { reject: false })).stdout.replaceAll(/\s+/g, ' ')
  }
  return { speaker, pluginState, status }
}

for (const version of await frrVersions()) {
  suite(`another program with BGP, beside ${version.name}`, { skip: skipOf(version) }, () => {
    for (const addresses of [IPV4, IPV6]) {
      test(`with graceful restart, the speaker displaces its session with ${addresses.router}, and warns`, async () => {
        assertThere(version)
        await using stack = new AsyncDisposableStack()
        const site = await openSite(version, { addresses, restartsGracefully: true }, stack)
        const warning = new RegExp(
          `displaced the session that another program had from ${addresses.node},`,
        )
        await eventually(async () => assert.match(await site.speaker.log(), warning))
        await eventually(async () => assert.match(await site.status(), warning))
        assert.doesNotMatch(await site.pluginState(), /Established/)
      })
    }

    test('without it, the other program is the cause of the session that stays down', async () => {
      assertThere(version)
      await using stack = new AsyncDisposableStack()
      const site = await openSite(version, { addresses: IPV4, restartsGracefully: false }, stack)
      const cause = /another program on this node has a session with the router/
      await eventually(async () => assert.match(await site.speaker.log(), cause))
    })

    test('a session from another address is no fault, nor is that of FRR after a restart of the speaker', async () => {
      assertThere(version)
      await using stack = new AsyncDisposableStack()
      const apart = { addresses: IPV4, isApart: true, restartsGracefully: true }
      const { speaker, status, pluginState } = await openSite(version, apart, stack)
      const isWell = (starts: number) =>
        eventually(async () => {
          assert.equal((await speaker.log()).match(/BGP session is up/g)?.length, starts)
          assert.match(await status(), /all is well Sessions: 1 of 1 up/)
        })
      await isWell(1)
      await speaker.kill('SIGKILL')
      await speaker.start()
      await isWell(2)
      assert.doesNotMatch(await speaker.log(), /another program/)
      assert.match(await pluginState(), /Established/)
    })
  })
}
