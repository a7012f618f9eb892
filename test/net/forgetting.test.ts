// Drill: frr. When do routers stop using a node? BIRD is the router, because it keeps the routes of a session that
// ends without a NOTIFICATION, if the node lets it.

import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { execa } from 'execa'
import { isOlderThan } from '../../src/frr/syntax/old-versions.ts'
import type { LabFrr } from '../../tools/lab/frr.ts'
import { eventually } from '../support/harness/eventually.ts'
import {
  bgpAd,
  extras,
  type Given,
  node,
  peer,
  pool,
  service,
  slice,
  world,
} from '../support/objects/build.ts'
import { read } from '../support/repository/source.ts'
import { type FrrVersion, frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { openSite } from '../support/site/site.ts'
import { addPlannedNode, planOf } from './support/node.ts'

const ROUTERS = [1, 2]
const SERVED = [
  node('n1'),
  pool('pool', ['192.0.2.0/24']),
  bgpAd('all'),
  service('web'),
  slice('web', [{ addresses: ['10.244.0.5'], nodeName: 'n1', conditions: { ready: true } }]),
]

const peerOf = (at: number, spec = {}) =>
  peer(`r${at}`, { peerAddress: `10.9.${at}.1`, connectTime: '1s', ...spec })

const birdConfig = `router id 10.9.1.1;
protocol device {}
${ROUTERS.map(
  (at) => `protocol bgp r${at} {
  local 10.9.${at}.1 as 64501;
  neighbor 10.9.${at}.11 as 64500;
  passive on;
  error wait time 1, 2;
  debug { events };
  ipv4 { import all; export none; };
}`,
).join('\n')}`

/** One BIRD plays all routers. Resolves when it has the route of the Service from each session in `up`. */
async function openNode(version: FrrVersion, objects: readonly Given[], up = ROUTERS) {
  await using stack = new AsyncDisposableStack()
  const site = stack.use(await openSite(version))
  const on = (last: number) => ROUTERS.map((at) => `10.9.${at}.${last}/24`)
  const { netns, router } = await site.addPair({ node: on(11), router: on(1) })
  const bird = await site.startBird(router, birdConfig)
  const own = await addPlannedNode(site, netns)
  const apply = (given: readonly Given[]) => own.apply(planOf(world([...SERVED, ...given])))
  const uses = (routers: readonly number[]) =>
    eventually(async () => {
      const hops = (await bird.paths()).map(({ nextHop }) => nextHop).sort()
      assert.deepEqual(
        hops,
        routers.map((at) => `10.9.${at}.11`),
      )
    })
  const logs = (pattern: RegExp) =>
    eventually(async () =>
      assert.match(await readFile(join(bird.dir, 'bird.log'), 'utf8'), pattern),
    )
  await apply(objects)
  await uses(up)
  const open = stack.move()
  return { frr: own.frr, bird, apply, uses, logs, [Symbol.asyncDispose]: () => open.disposeAsync() }
}

/** Ends FRR as its container does. `meanwhile` runs in place of the pause between the two steps of the farewell. */
async function endContainer(frr: LabFrr, meanwhile: () => Promise<void>): Promise<void> {
  const script = read('images/frr/start')
  const functions = script
    .slice(script.indexOf('configure() {'), script.indexOf('daemon_list'))
    .replace('sleep 2', 'read -r')
  // An unpacked FRR has no bash, so only vtysh runs inside.
  const stubs = `inside=("$@"); vtysh() { "\${inside[@]}" "$@"; }`
  const args = ['-c', `${stubs}\n${functions}leave`, 'start', ...frr.command(['/usr/bin/vtysh'])]
  const leaving = execa('bash', args, { env: { VTYSH_HISTFILE: '/dev/null' } })
  await meanwhile().finally(() => leaving.stdin.end())
  await leaving
}

for (const version of await frrVersions()) {
  const check = (name: string, run: () => Promise<void>) =>
    test(`${name}, with ${version.name}`, { skip: skipOf(version) }, run)

  check('a router forgets the node when its last peer is deleted', async () => {
    await using it = await openNode(version, [peerOf(1)], [1])
    await it.apply([])
    await it.logs(/r1: Received: Peer de-configured/)
    await it.uses([])
  })

  check('a router forgets a dead node after the hold time', async () => {
    await using it = await openNode(version, [peerOf(1, { holdTime: '3s' })], [1])
    await it.frr.kill('bgpd', 'SIGSTOP')
    // With FRR's own restart time this takes longer than `uses` waits.
    await it.uses([]).finally(() => it.frr.kill('bgpd', 'SIGKILL'))
  })

  const restarting = (line: string) => extras(`router bgp 64500\n ${line}\nexit\n`)
  const inVrf = peerOf(3, { vrf: 'red' })
  for (const [name, objects, kept] of [
    ['no graceful restart', [peerOf(1), peerOf(2)], []],
    ['enableGracefulRestart for one', [peerOf(1), peerOf(2, { enableGracefulRestart: true })], [2]],
    [
      'graceful restart for one in raw text',
      [peerOf(1), peerOf(2), restarting('neighbor 10.9.1.1 graceful-restart')],
      [1],
    ],
    [
      'graceful restart for all in raw text',
      [peerOf(1), peerOf(2), restarting('bgp graceful-restart')],
      [1, 2],
    ],
  ] as const) {
    check(`each neighbor gets the farewell that its setting asks for: ${name}`, async () => {
      await using it = await openNode(version, [...objects, inVrf])
      const left = ROUTERS.filter((at) => !kept.some((other) => other === at))
      // FRR 8.4 and 10.3 can send the community only to all neighbors of a router.
      const warned = kept.length > 0 && isOlderThan(it.frr.version, '10.4') ? [] : left
      await endContainer(it.frr, () =>
        eventually(async () => {
          const paths = (await it.bird.paths()).filter(({ communities }) => communities.length > 0)
          assert.deepEqual(
            paths.map(({ nextHop, communities }) => `${nextHop} ${communities}`).sort(),
            warned.map((at) => `10.9.${at}.11 65535:0`),
          )
        }),
      )
      assert.match(await it.frr.vtysh('show running-config'), /vrf red\n( .*\n)* bgp shutdown/)
      await it.frr.kill('bgpd', 'SIGKILL')
      for (const at of left) await it.logs(RegExp(`r${at}: Received: Administrative shutdown`))
      for (const at of kept) await it.logs(RegExp(`r${at}: Neighbor graceful restart detected`))
      await it.uses(kept)
    })
  }
}
