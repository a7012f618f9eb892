// A network plugin, here BIRD, has a session with the router from the node's address, and the speaker gets the same peer.
// The speaker names the other program, and raises no alarm about a session from another address.

import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { execa } from 'execa'
import { startBird } from '../../tools/lab/bird.ts'
import { eventually } from '../support/harness/eventually.ts'
import { nodeText, peerText } from '../support/objects/many-services.ts'
import { MAIN } from '../support/repository/program.ts'
import { type FrrVersion, frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { INSTALLED, openSite } from '../support/site/site.ts'

const IPV4 = { router: '192.0.2.1', node: '192.0.2.11', second: '192.0.2.12', length: 24 }
const IPV6 = { router: '2001:db8::1', node: '2001:db8::11', second: '2001:db8::12', length: 64 }

interface Plugin {
  readonly addresses: typeof IPV4
  /** The plugin uses the node's second address. */
  readonly isApart?: boolean
  readonly restartsGracefully: boolean
}

async function openPlugged(version: FrrVersion, plugin: Plugin, stack: AsyncDisposableStack) {
  const { router, node, second, length } = plugin.addresses
  const site = stack.use(await openSite(version))
  const own = plugin.isApart ? [node, second] : [node]
  const { netns, router: far } = await site.addPair({
    node: own.map((address) => `${address}/${length}`),
    router: [`${router}/${length}`],
  })
  const family = router.includes(':') ? 'ipv6' : 'ipv4'
  const config = [
    'router bgp 64512',
    ' bgp router-id 192.0.2.1',
    ' no bgp ebgp-requires-policy',
    ...(plugin.restartsGracefully ? [' bgp graceful-restart'] : []),
    ...own.map((address) => ` neighbor ${address} remote-as 64513`),
    ` address-family ${family} unicast`,
    ...own.map((address) => `  neighbor ${address} activate`),
    '',
  ].join('\n')
  await site.startRouter(far, config, INSTALLED)
  const bird = await startBird({
    netns,
    dir: site.folder.path('plugin'),
    config: `router id 192.0.2.12; protocol device {}
        protocol bgp uplink {
          local ${own.at(-1)} as 64513; neighbor ${router} as 64512;
          graceful restart ${plugin.restartsGracefully ? 'on' : 'off'};
          connect delay time 1; connect retry time 5; error wait time 5, 30;
          ${family} { import all; export none; };
        }`,
  })
  const pluginState = () => bird.birdc('show protocols uplink')
  await eventually(async () => assert.match(await pluginState(), /Established/))

  const { speaker } = await site.addNode(netns)
  const neighbor = {
    node: 'n1',
    nodeAddress: IPV4.node,
    nodeAsn: 64513,
    address: router,
    asn: 64512,
  }
  await site.write('all.yaml', nodeText(neighbor) + peerText(neighbor))
  await speaker.start()
  const status = async (): Promise<string> => {
    const argv = [MAIN, 'status', '--cluster', '--objects', site.objectsDir]
    return (await execa(process.execPath, argv, { reject: false })).stdout.replaceAll(/\s+/g, ' ')
  }
  return { speaker, pluginState, status }
}

for (const version of await frrVersions()) {
  suite(`another program with BGP, beside ${version.name}`, { skip: skipOf(version) }, () => {
    for (const addresses of [IPV4, IPV6]) {
      test(`with graceful restart, the speaker displaces its session with ${addresses.router}, and warns`, async () => {
        await using stack = new AsyncDisposableStack()
        const site = await openPlugged(version, { addresses, restartsGracefully: true }, stack)
        const warning = new RegExp(
          `displaced the session that another program had from ${addresses.node},`,
        )
        await eventually(async () => assert.match(await site.speaker.log(), warning))
        await eventually(async () => assert.match(await site.status(), warning))
        assert.doesNotMatch(await site.pluginState(), /Established/)
      })
    }

    test('without it, the other program is the cause of the session that stays down', async () => {
      await using stack = new AsyncDisposableStack()
      const site = await openPlugged(version, { addresses: IPV4, restartsGracefully: false }, stack)
      const cause = /another program on this node has a session with the router/
      await eventually(async () => assert.match(await site.speaker.log(), cause))
    })

    test('a session from another address is no fault, nor is that of FRR after a restart of the speaker', async () => {
      await using stack = new AsyncDisposableStack()
      const apart = { addresses: IPV4, isApart: true, restartsGracefully: true }
      const { speaker, status, pluginState } = await openPlugged(version, apart, stack)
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
