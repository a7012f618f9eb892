// Drill: topologies. Alone. Runs the production guide: its router configurations and its objects as the page shows
// them, and then every drill it describes. The tests limit how long each change takes; the guide's figures come from here.
import assert from 'node:assert/strict'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, beforeEach, suite, test } from 'node:test'
import type { LabFrr } from '../../tools/lab/frr.ts'
import { frrState } from '../../tools/lab/router-state.ts'
import { eventually } from '../support/harness/eventually.ts'
import { assertThere, imageFrr, skipOf } from '../support/site/frr-versions.ts'
import {
  ALL,
  becomes,
  PATIENCE_MS,
  ROUTERS,
  routersUse,
  routesAt,
  sessionsOf,
  settled,
  spreadAt,
  summaryOf,
  timed,
  WEB,
  watchedAt,
  withoutNode,
} from './support/production-checks.ts'
import { FOREIGN, flood, serviceText } from './support/production-objects.ts'
import {
  openProductionSite,
  type ProductionSite,
  writeGuide,
  writeNodes,
} from './support/production-site.ts'

const LOCAL = '10.100.0.20'
/** The local preference and the community that a route has at each of the guide's routers. */
const ATTRIBUTES = { r1: '200 64512:1100', r2: '190 64512:1200' } as const

const version = await imageFrr()

suite(`the production guide on ${version.name}`, { skip: skipOf(version) }, () => {
  let site: ProductionSite
  before(async () => {
    assertThere(version)
    site = await openProductionSite({ version })
  })
  after(() => site?.[Symbol.asyncDispose]())
  // BFD may reset a session that has just begun when it comes up, so each test waits until all sessions are
  // stable.
  beforeEach(() => settled(site))

  test('six sessions are up, with TCP MD5 and with BFD over one hop at the guide’s intervals', async () => {
    for (const router of ROUTERS) await becomes(() => watchedAt(site, router), ALL)
    for (const frr of site.nodes.values()) await signedAndWatched(frr)
  })

  test('each router has the route from every node, with community and preference, and distributes packets over them', async () => {
    for (const router of ROUTERS) {
      await becomes(() => routesAt(site, router), routesBy(router, WEB, ALL))
      await becomes(() => spreadAt(site, router), ALL)
    }
  })

  test('the routers send the nodes no route', async () => {
    await site.lab.writeObjects('told.yaml', serviceText('told', ALL))
    await becomes(() => routesAt(site, 'r1').then((all) => all.length), 6)
    for (const frr of site.nodes.values()) {
      const received = Object.values((await summaryOf(frr)).peers).map(({ pfxRcd }) => pfxRcd)
      assert.deepEqual(received, [0, 0])
    }
    const sent = Object.values((await summaryOf(site.r1)).peers).map(({ pfxSnt }) => pfxSnt)
    assert.deepEqual(sent, [0, 0, 0])
    await remove(site, 'told.yaml')
  })

  test('externalTrafficPolicy Local: only the node with an endpoint is a next hop', async () => {
    await site.lab.writeObjects(
      'local.yaml',
      serviceText('local', ['n2'], { local: true, address: LOCAL }),
    )
    for (const router of ROUTERS) {
      await becomes(
        () => routesAt(site, router),
        [...routesBy(router, WEB, ALL), ...routesBy(router, `${LOCAL}/32`, ['n2'])].sort(),
      )
    }
    await remove(site, 'local.yaml')
  })

  test('the routers reject the addresses of a pool that their filters do not allow', async () => {
    await site.lab.writeObjects('foreign.yaml', FOREIGN)
    await eventually(async () => {
      const text = await site.r1.vtysh('show ip bgp neighbors 192.168.1.10 received-routes')
      assert.match(text, /172\.16\.0\.1\/32/)
    }, PATIENCE_MS)
    for (const router of ROUTERS) {
      await becomes(() => routesAt(site, router), routesBy(router, WEB, ALL))
    }
    await remove(site, 'foreign.yaml')
  })

  test('a router rejects routes without its community', async () => {
    await writeGuide(site, '  communities:\n    - via-r1\n')
    await becomes(() => routesAt(site, 'r1'), [])
    assert.deepEqual(await spreadAt(site, 'r2'), ALL)
    await writeGuide(site)
    await routersUse(site, ALL)
  })

  test('both routers prefer other nodes to one that is about to stop', async () => {
    const frr = site.nodes.get('n2')!
    // The speaker reverts the line after some seconds.
    await eventually(async () => {
      await frr.vtysh('configure terminal', 'bgp graceful-shutdown')
      for (const router of ROUTERS) assert.deepEqual(await spreadAt(site, router), ['n1', 'n3'])
    }, PATIENCE_MS)
    await frr.vtysh('configure terminal', 'no bgp graceful-shutdown')
  })

  test('a node falls silent: BFD removes its routes at both routers, and they come back', (t) =>
    withoutNode(t, site, 'n2'))

  test('a router falls silent: the other router keeps all routes', async (t) => {
    const lan = site.lab.net.lan('rack')
    await lan.cut(site.netns('r1'))
    await timed(t, 'out', 'the nodes end their sessions with it', () =>
      becomes(() => sessionsOf(site, '192.168.1.1'), 0),
    )
    assert.deepEqual(await spreadAt(site, 'r2'), ALL)
    await lan.heal(site.netns('r1'))
    await timed(t, 'back', 'all routes are back', () => routersUse(site, ALL))
  })

  test('a node’s FRR is killed and started: its routes are removed at once, and come back', async (t) => {
    const frr = site.nodes.get('n3')!
    const kill = () => Promise.all(frr.daemons.map((daemon) => frr.kill(daemon, 'SIGKILL')))
    await timed(t, 'out', 'both routers stop using the node', async () => {
      await kill()
      await routersUse(site, ['n1', 'n2'])
    })
    await frr.startAll()
    await timed(t, 'back', 'both routers use it again', () => routersUse(site, ALL))
  })

  test('a router restarts: the other one serves meanwhile, and all its routes come back', async (t) => {
    await site.r1.stop()
    assert.deepEqual(await spreadAt(site, 'r2'), ALL)
    await site.r1.startAll()
    await timed(t, 'back', 'all routes are back after the start of its daemons', () =>
      routersUse(site, ALL),
    )
  })

  test('a node is drained: its routes are withdrawn, its sessions stay up', async (t) => {
    await writeNodes(site.lab, 'n1')
    await timed(t, 'out', 'both routers stop using the node', () => routersUse(site, ['n2', 'n3']))
    for (const router of ROUTERS) assert.deepEqual(await watchedAt(site, router), ALL)
    await writeNodes(site.lab)
    await timed(t, 'back', 'both routers use it again', () => routersUse(site, ALL))
  })

  test('the password of r1 changes, on the nodes first: r2 serves meanwhile', async (t) => {
    await writeGuide(site, 'r1-bgp-password', 'another-one')
    await becomes(() => spreadAt(site, 'r1'), [])
    assert.deepEqual(await spreadAt(site, 'r2'), ALL)
    await inRouter(site.r1, 'neighbor NODES password another-one')
    await timed(t, 'back', 'all routes are back after the change on the router', () =>
      routersUse(site, ALL),
    )
    await inRouter(site.r1, 'neighbor NODES password r1-bgp-password')
    await becomes(() => spreadAt(site, 'r1'), [])
    await writeGuide(site)
    await timed(t, 'back', 'router first: all routes are back after the change of the Secret', () =>
      routersUse(site, ALL),
    )
  })

  test('the nodes’ AS number changes, one router after the other', async (t) => {
    await inRouter(site.r1, 'neighbor NODES remote-as 64514')
    await becomes(() => spreadAt(site, 'r1'), [])
    await writeGuide(site, 'peerAddress: 192.168.1.1\n', '$&  localASN: 64514\n')
    await timed(t, 'back', 'all routes are back after the change of the BGPPeer', () =>
      routersUse(site, ALL),
    )
    const paths = (await frrState(site.r1).paths()).map(({ asPath }) => asPath)
    assert.deepEqual(paths, [[64514], [64514], [64514]])
    await inRouter(site.r1, 'neighbor NODES remote-as 64513')
    await writeGuide(site)
    await routersUse(site, ALL)
  })

  test('r1 with a filter that is too wide receives more prefixes than its limit, and ends its sessions', async (t) => {
    await site.r1.vtysh('configure terminal', `${WIDE} permit 10.101.0.0/22 ge 32`)
    await site.lab.writeObjects('flood.yaml', flood(600))
    await becomes(() => spreadAt(site, 'r1'), [])
    assert.deepEqual(await spreadAt(site, 'r2'), ALL)
    await eventually(async () => {
      const text = await site.nodes.get('n1')!.vtysh('show bgp neighbor 192.168.1.1')
      assert.match(text, LIMIT)
      assert.match(await site.r1.vtysh('show bgp summary'), /Idle \(PfxCt\)/)
    }, PATIENCE_MS)
    await site.r1.vtysh('configure terminal', `no ${WIDE}`)
    await site.r1.vtysh('clear bgp *')
    await timed(t, 'back', 'all routes are back after "clear bgp *"', () => routersUse(site, ALL))
    await timed(t, 'back', 'rejected prefixes do not count: the sessions stay up', async () => {
      await eventually(async () => {
        const text = await site.r1.vtysh('show ip bgp neighbors 192.168.1.10 received-routes')
        assert.match(text, /Total number of prefixes 601/)
      }, PATIENCE_MS)
      await routersUse(site, ALL)
    })
    await remove(site, 'flood.yaml')
  })
})

/** Start of the line that allows prefixes outside the pool. */
const WIDE = 'ip prefix-list SERVICES seq 20'
const LIMIT = /Cease\/Maximum Number of Prefixes Reached/

const routesBy = (router: 'r1' | 'r2', prefix: string, nodes: readonly string[]): string[] =>
  nodes.map((node) => `${prefix} ${node} ${ATTRIBUTES[router]}`)

async function signedAndWatched(frr: LabFrr): Promise<void> {
  interface Neighbor {
    readonly authenticationEnabled?: number
    readonly bgpState: string
  }
  const neighbors = await frr.show<Record<string, Neighbor>>('show bgp neighbors')
  const signed = Object.values(neighbors).map((one) => [one.bgpState, one.authenticationEnabled])
  assert.deepEqual(signed, Array(2).fill(['Established', 1]))
  interface BfdPeer {
    readonly multihop: boolean
    readonly 'remote-detect-multiplier': number
    readonly 'remote-transmit-interval': number
  }
  const watched = await frr.show<BfdPeer[]>('show bfd peers')
  const agreed = watched.map((peer) => [
    ...[peer.multihop, peer['remote-detect-multiplier'], peer['remote-transmit-interval']],
  ])
  assert.deepEqual(agreed, Array(2).fill([false, 3, 300]))
}

const remove = (site: ProductionSite, file: string) => rm(join(site.lab.objectsDir, file))

const inRouter = (frr: LabFrr, line: string) =>
  frr.vtysh('configure terminal', 'router bgp 64512', line)
