// A node on which a network plugin, here BIRD, has a session with the router before the speaker gets the same peer.

import assert from 'node:assert/strict'
import { startBird } from '../../../tools/lab/bird.ts'
import { eventually } from '../../support/harness/eventually.ts'
import { runCommand } from '../../support/harness/run-command.ts'
import { nodeText, peerText } from '../../support/objects/many-services.ts'
import type { FrrVersion } from '../../support/site/frr-versions.ts'
import { INSTALLED, openSite } from '../../support/site/site.ts'

export const IPV4 = { router: '192.0.2.1', node: '192.0.2.11', second: '192.0.2.12', length: 24 }
export const IPV6 = {
  router: '2001:db8::1',
  node: '2001:db8::11',
  second: '2001:db8::12',
  length: 64,
}

interface Plugin {
  readonly addresses: typeof IPV4
  /** The plugin uses the node's second address. */
  readonly isApart?: boolean
  readonly restartsGracefully: boolean
}

export async function openPlugged(
  version: FrrVersion,
  plugin: Plugin,
  stack: AsyncDisposableStack,
) {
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
    const { stdout } = await runCommand('status', '--cluster', '--objects', site.objectsDir)
    return stdout.replaceAll(/\s+/g, ' ')
  }
  return { speaker, pluginState, status }
}

/** With graceful restart, the router accepts the speaker's session instead of the plugin's. */
export async function assertDisplaces(version: FrrVersion, addresses: typeof IPV4): Promise<void> {
  await using stack = new AsyncDisposableStack()
  const site = await openPlugged(version, { addresses, restartsGracefully: true }, stack)
  const warning = new RegExp(
    `displaced the session that another program had from ${addresses.node},`,
  )
  await eventually(async () => assert.match(await site.speaker.log(), warning))
  await eventually(async () => assert.match(await site.status(), warning))
  assert.doesNotMatch(await site.pluginState(), /Established/)
}
