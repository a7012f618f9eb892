// Drill: layer2. BGP and BFD in real VRFs. The steps share one node, and each begins where the last one ended.

import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { after, before, test } from 'node:test'
import { story } from '../support/harness/story.ts'
import { objectOf, servedObjects, startServing } from './support/site.ts'
import { soon, VrfSite } from './support/vrf-site.ts'

const ALL = ['10.100.0.1', 'fd00:100::1']
const RED = [...ALL, '10.100.1.1']
const MORE = '10.100.0.2'

let lab: VrfSite

before(async () => {
  lab = await VrfSite.open()
  lab.site.put(
    'services',
    objectOf('IPAddressPool', 'all', { addresses: ['10.100.0.0/24', 'fd00:100::/120'] }),
    objectOf('IPAddressPool', 'red', { addresses: ['10.100.1.0/24'] }),
    objectOf('BGPAdvertisement', 'all', { ipAddressPools: ['all'] }),
    objectOf('BGPAdvertisement', 'red', { ipAddressPools: ['red'], peers: ['red'] }),
    ...servedObjects('all', ...ALL),
    ...servedObjects('red', '10.100.1.1'),
  )
  for (const vrf of ['default', 'red', 'blue'] as const) {
    await lab.addVrf(vrf)
    await lab.startRouterOf(vrf)
    lab.putPeer(vrf)
  }
  await lab.startSpeaker()
})
after(() => lab[Symbol.asyncDispose]())

const { step, runSteps } = story()
test('BGP and BFD in VRFs: all steps pass, in order', runSteps)

/** Fails at the end of the block if the session with one of these routers has restarted. */
function keepsUp(...routers: readonly string[]): Disposable {
  const starts = lab.starts(...routers)
  return {
    [Symbol.dispose]: () =>
      assert.deepEqual(lab.starts(...routers), starts, `starts at ${routers.join()}`),
  }
}

/** Adds a Service, waits until the router in red has its route, and deletes it again. */
async function announceOneMore(): Promise<void> {
  lab.site.put('more', ...servedObjects('more', MORE))
  await lab.hasRoutes('red', [...RED, MORE])
  lab.site.put('more')
  await lab.hasRoutes('red', RED)
}

const logLines = async (text: string) =>
  (await lab.speaker.log()).split('\n').filter((line) => line.includes(text))
const logs = (text: string) =>
  soon(async () => assert.ok((await logLines(text)).length > 0, `the log has ${text}`))

step('peers with the same address in two VRFs have their own routes and BFD sessions', async () => {
  await lab.isServed('default', ALL)
  await lab.isServed('red', RED)
  await lab.isServed('blue', ALL)
})

step('metrics have each session with its VRF', () =>
  soon(async () => {
    const lines = (await lab.speaker.page('/metrics')).split('\n')
    const expected = Object.entries({ red: RED, blue: ALL }).flatMap(([vrf, { length }]) => [
      `metallb_bgp_session_up{peer="10.1.0.254:179",vrf="${vrf}"} 1`,
      `metallb_bgp_announced_prefixes_total{peer="10.1.0.254:179",vrf="${vrf}"} ${length}`,
      `metallb_bfd_session_up{peer="10.1.0.254",vrf="${vrf}"} 1`,
    ])
    assert.deepEqual(
      expected.filter((line) => !lines.includes(line)),
      [],
    )
  }),
)

step('clear --vrf restarts only the session in that VRF', async () => {
  using _ = keepsUp('default', 'red')
  const [starts = 0] = lab.starts('blue')
  await lab.ferrule('clear', '10.1.0.254', '--vrf', 'blue', '--yes')
  await soon(() => assert.ok(lab.starts('blue')[0]! > starts))
  await lab.isServed('blue', ALL)
})

step('a new speaker leaves the sessions alone', async () => {
  using _ = keepsUp('default', 'red', 'blue')
  await lab.speaker.kill('SIGKILL')
  await startServing(lab.speaker)
  await announceOneMore()
})

step(
  'with the same IPv4 address in two VRFs, only the session with a lost next hop restarts',
  async () => {
    await lab.site.ip(
      'n1',
      'address del fd00:1::1/64 dev to-red',
      'address add fd00:1::11/64 dev to-red',
    )
    await soon(async () => {
      const paths = await lab.router('red').paths()
      assert.ok(paths.some(({ nextHop }) => nextHop === 'fd00:1::11'))
    })
    await lab.isServed('red', RED)
    // The speaker looks at blue before red.
    assert.deepEqual(
      (await logLines('nextHopLost')).map((line) => JSON.parse(line).vrf),
      ['red'],
    )
  },
)

step('a peer in a missing VRF says so, and holds up no other peer', async () => {
  using _ = keepsUp('default', 'red', 'blue')
  const lack = 'this node has no VRF green'
  lab.putPeer('green')
  await logs(lack)
  assert.match(await lab.ferrule('status'), /vrf green\): \w+, this node has no VRF green/)
  await soon(async () => {
    assert.equal((await lab.speaker.status()).headline.because, lack)
    const dir = lab.site.base.folder.path('objects/.status/BGPSessionState/metallb-system')
    assert.ok(readdirSync(dir).some((file) => readFileSync(`${dir}/${file}`).includes(lack)))
  })
  await announceOneMore()
})

step('a VRF that appears late gets its session', async () => {
  using _ = keepsUp('default', 'red', 'blue')
  await lab.startRouterOf('green')
  await lab.addVrf('green')
  await lab.isServed('green', ALL)
})

step('a VRF that is deleted and made again gets a new session', async () => {
  using _ = keepsUp('default', 'red')
  const [starts = 0] = lab.starts('blue')
  await lab.site.ip('n1', 'link del blue')
  await logs('this node has no VRF blue')
  await lab.addVrf('blue')
  await soon(() => assert.ok(lab.starts('blue')[0]! > starts))
  await lab.isServed('blue', ALL)
})

step('a peer to which FRR has no route in its VRF says why', async () => {
  using _ = keepsUp('default', 'red', 'blue')
  // Only red and blue have this network.
  lab.putPeer('green', { peerAddress: '10.1.0.253' })
  await logs('10.1.0.253 is in no network of VRF green')
  // bgpd sees the same when zebra has lost the network.
  await lab.site.ip('n1', 'address add 10.1.0.2/24 dev to-green noprefixroute')
  await logs('FRR has no route to 10.1.0.253, although VRF green has an address in its network')
  assert.match(await lab.ferrule('status'), /FRR has no route to 10\.1\.0\.253/)
  await lab.site.ip('n1', 'address del 10.1.0.2/24 dev to-green')
})

step('a peer whose source address is in another VRF says so', async () => {
  const lack = 'this node has the source address 10.0.0.1 in the default VRF, not in VRF green'
  lab.putPeer('green', { sourceAddress: '10.0.0.1' })
  await logs(lack)
  assert.ok((await lab.ferrule('status')).includes(lack))
  lab.deletePeer('green')
})

step('an unnumbered session runs on a VLAN, once the VLAN is in its VRF', async () => {
  using _ = keepsUp('default', 'red', 'blue')
  const far = await lab.site.net.addNetns('far')
  await lab.site.ip('red', `link add link eth0 name vlan netns ${far.id} type vlan id 7`)
  await far.ip('link set vlan up')
  await lab.site.ip('n1', 'link add link to-red name to-far type vlan id 7')
  const protocols =
    'protocol radv { interface "vlan" { min ra interval 3; max ra interval 4; default lifetime 0; }; }'
  await lab.startRouter('far', { neighbor: 'fe80::1%vlan', protocols })
  const spec = { myASN: 64512, peerASN: 64513, interface: 'to-far', vrf: 'red', bfdProfile: 'slow' }
  lab.site.put('far', objectOf('BGPPeer', 'far', spec))
  await logs('this node has the interface to-far in the default VRF, not in VRF red')
  await lab.site.ip(
    'n1',
    'link set to-far master red addrgenmode none',
    'link set to-far up',
    'address add fe80::1/64 dev to-far',
  )
  await soon(async () =>
    assert.match(
      await lab.speaker.page('/metrics'),
      /^metallb_bfd_session_up\{peer="to-far",vrf="red"\} 1$/m,
    ),
  )
  await lab.isServed('far', ALL, 'red')
  lab.site.put('far')
  await lab.hasRoutes('far', [])
})

step('peers with the same address in two VRFs have their own passwords', async () => {
  using _ = keepsUp('default')
  for (const vrf of ['red', 'blue'] as const) {
    await lab.startRouterOf(vrf, `password "${vrf}-word";`)
    lab.putPeer(vrf, { password: `${vrf}-word` })
  }
  await lab.isServed('red', RED)
  await lab.isServed('blue', ALL)
})

step('one of two peers with the same address is deleted', async () => {
  using _ = keepsUp('default', 'red')
  lab.deletePeer('blue')
  await lab.hasRoutes('blue', [])
  await soon(async () => assert.ok(!('blue' in (await lab.frr.show('show bgp vrf all summary')))))
  await lab.isServed('red', RED)
})

step('a multihop session takes the default route of its VRF', async () => {
  using _ = keepsUp('default', 'red')
  await lab.site.ip('blue', 'address add 10.9.9.9/32 dev lo')
  await lab.site.ip('n1', 'route add default via 10.1.0.254 vrf blue')
  await lab.startRouterOf('blue', 'multihop; local 10.9.9.9;')
  lab.putPeer('blue', { peerAddress: '10.9.9.9', ebgpMultiHop: true, sourceAddress: '10.1.0.1' })
  await lab.isServed('blue', ALL)
})

step(
  'the default VRF gets another AS number, loses its peer and gets it back, beside VRFs',
  async () => {
    using _ = keepsUp('red', 'blue')
    lab.putPeer('default', { myASN: 64600 })
    await soon(async () =>
      assert.deepEqual((await lab.router('default').paths())[0]?.asPath, [64600]),
    )
    lab.deletePeer('default')
    await lab.hasRoutes('default', [])
    await announceOneMore()
    lab.putPeer('default')
    await lab.isServed('default', ALL)
  },
)

step('all VRFs have their sessions again after a restart of FRR', async () => {
  for (const daemon of lab.frr.daemons) await lab.frr.kill(daemon, 'SIGKILL')
  await lab.frr.startAll()
  await lab.isServed('default', ALL)
  await lab.isServed('red', RED)
  await lab.isServed('blue', ALL)
})

step('the router learns that the last BGPPeer of a VRF is deleted, without BFD', async () => {
  await lab.startRouterOf('green', 'bfd off;')
  lab.putPeer('green', { bfdProfile: undefined })
  await lab.hasRoutes('green', ALL)
  const { length } = lab.routerLog('green')
  lab.deletePeer('green')
  await lab.hasRoutes('green', [])
  assert.match(lab.routerLog('green').slice(length), /Received: Peer de-configured/)
})

step('a peer takes the default gateway of its own VRF', async () => {
  using _ = keepsUp('default', 'red')
  await lab.site.ip(
    'n1',
    'route add default via 10.0.0.254',
    'route add default via 10.1.0.9 vrf red',
  )
  await lab.startRouterOf('blue')
  const fromNode = { peerAddress: { defaultGateway: { family: 'IPv4' } } }
  lab.putPeer('blue', { peerAddress: undefined, fromNode })
  await lab.isServed('blue', ALL)
})

step(
  'all is well in the end, and the speaker has logged no error but the restart of FRR',
  async () => {
    await soon(async () => assert.match(await lab.ferrule('status'), /all is well/))
    const errors = await logLines('"level":"error"')
    assert.deepEqual(
      errors.filter((line) => !/cannot reach FRR|\.vty (closed the connection|broke)/.test(line)),
      [],
    )
  },
)
