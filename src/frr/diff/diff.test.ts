import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { config } from '../../../test/support/frr/arbitrary-config.ts'
import { SimulatedFrr } from '../../../test/support/frr/simulated-frr.ts'
import { runCount } from '../../../test/support/harness/seed.ts'
import { withoutSecrets } from '../../config/raw-text/masks.ts'
import type { PlacedLine } from '../syntax/placed-lines.ts'
import { type ConfigTree, equalTrees, parseTree } from '../syntax/tree.ts'
import type { ConfigStep } from './change.ts'
import { type ConfigDifference, diffTrees } from './diff.ts'
import type { SessionReset } from './resets.ts'

const WITH_VRF = { vrfs: ['red'], asns: [64512, 64999] }
const pair = fc.tuple(config(WITH_VRF), config(WITH_VRF))
const RUNS = { numRuns: runCount({ usual: 30, all: 120 }) }
// The simulated FRR is read after every single command.
const FEW_RUNS = { numRuns: runCount({ usual: 8, all: 30 }) }

const stepsOf = ({ groups }: ConfigDifference): ConfigStep[] =>
  groups.flatMap((group) => group.steps)
const difference = (a: string, b: string): ConfigDifference => diffTrees(parseTree(a), parseTree(b))
const send = (frr: SimulatedFrr, { path, line }: PlacedLine): void => frr.take(path, line)

function running(text: string): SimulatedFrr {
  const frr = new SimulatedFrr()
  for (const step of stepsOf(difference('', text))) send(frr, step)
  return frr
}

function assertRuns(frr: SimulatedFrr, wanted: string): void {
  if (equalTrees(parseTree(frr.text()), parseTree(wanted))) return
  assert.equal(frr.text(), wanted)
}

test('the commands turn the running configuration into the wanted one', async () => {
  await fc.assert(
    fc.property(pair, ([from, to]) => {
      const frr = running(from)
      for (const step of stepsOf(difference(frr.text(), to))) send(frr, step)
      assertRuns(frr, to)
      assert.deepEqual(difference(frr.text(), to), {
        groups: [],
        refresh: [],
        resets: [],
        late: [],
      })
    }),
    RUNS,
  )
})

test('undo commands, newest first, roll back from any step', async () => {
  await fc.assert(
    fc.property(pair, fc.nat(), ([from, to], at) => {
      const frr = running(from)
      const steps = stepsOf(difference(from, to))
      const done = steps.slice(0, steps.length === 0 ? 0 : (at % steps.length) + 1)
      for (const step of done) send(frr, step)
      for (const step of done.reverse()) for (const undo of step.undo) send(frr, undo)
      assertRuns(frr, from)
    }),
    RUNS,
  )
})

test('a network that stays is never absent and always has the route-map of its class', async () => {
  await fc.assert(
    fc.property(pair, ([from, to]) => {
      const stay = [...networksOf(parseTree(from))].filter((one) =>
        networksOf(parseTree(to)).has(one),
      )
      const frr = running(from)
      for (const step of stepsOf(difference(from, to))) {
        send(frr, step)
        const now = parseTree(frr.text())
        const there = networksOf(now)
        for (const network of stay) assert.ok(there.has(network), `${network} after ${step.line}`)
        for (const map of mapsOf(now, stay)) {
          const tag = now.contexts.get(`route-map ${map} 1`)?.lines.get('set tag')
          assert.equal(tag, `set tag ${map.slice(4)}`, `${map} after ${step.line}`)
        }
      }
    }),
    FEW_RUNS,
  )
})

test('commands that reset a session follow all changes of networks', async () => {
  const sameAsn = config({ vrfs: ['red'], asns: [64512] })
  await fc.assert(
    fc.property(sameAsn, sameAsn, (from, to) => {
      const change = difference(from, to)
      const steps = stepsOf(change)
      const first = steps.findIndex((step) => change.resets.some((reset) => ends(reset, step)))
      assert.equal(first < 0, change.resets.length === 0)
      const late = first < 0 ? [] : steps.slice(first).map((step) => step.line)
      assert.deepEqual(
        late.filter((line) => /^(no )?network /.test(line)),
        [],
      )
    }),
    RUNS,
  )
})

const BASE = `bgp route-map delay-timer 0
route-map svc-1 permit 1
 set tag 1
route-map a-out permit 10
 match tag 1
 set community 65001:1 additive
route-map a-out deny 65000
route-map a-in deny 20
router bgp 64512
 no bgp default ipv4-unicast
 neighbor 10.0.0.2 remote-as 64513
 neighbor 10.0.0.2 password red
 address-family ipv4 unicast
  neighbor 10.0.0.2 activate
  neighbor 10.0.0.2 route-map a-in in
  neighbor 10.0.0.2 route-map a-out out
  network 198.18.0.1/32 route-map svc-1
  network 198.18.0.2/32 route-map svc-1
`
const shown = ({ groups, refresh }: ConfigDifference): string[] => [
  ...groups.flatMap(({ path, steps }) =>
    steps.map(({ line }) => [...path, line].filter((part) => part !== '').join(' > ')),
  ),
  ...refresh,
]
const FAMILY = 'router bgp 64512 > address-family ipv4 unicast'

test('equal configurations need no command', () => {
  assert.deepEqual(difference(BASE, BASE), { groups: [], refresh: [], resets: [], late: [] })
})

test('one more Service is one command', () => {
  const more = `${BASE}  network 198.18.0.3/32 route-map svc-1\n`
  assert.deepEqual(shown(difference(BASE, more)), [
    `${FAMILY} > network 198.18.0.3/32 route-map svc-1`,
  ])
  assert.deepEqual(shown(difference(more, BASE)), [`${FAMILY} > no network 198.18.0.3/32`])
})

test('a new class needs new maps, then its networks, then removal of the old maps, and no refresh', () => {
  const moved = BASE.replaceAll('svc-1', 'svc-2')
    .replaceAll('tag 1', 'tag 2')
    .replace('a-out permit 10', 'a-out permit 20')
    .replace('65001:1', '65001:2')
  assert.deepEqual(shown(difference(BASE, moved)), [
    'route-map svc-2 permit 1',
    'route-map svc-2 permit 1 > set tag 2',
    'route-map a-out permit 20',
    'route-map a-out permit 20 > match tag 2',
    'route-map a-out permit 20 > set community 65001:2 additive',
    `${FAMILY} > network 198.18.0.1/32 route-map svc-2`,
    `${FAMILY} > network 198.18.0.2/32 route-map svc-2`,
    'no route-map svc-1',
    'no route-map a-out permit 10',
  ])
})

test('a route-map edited under an unchanged route refreshes its peer', () => {
  const edited = BASE.replace('set community 65001:1 additive', 'set community 65001:9 additive')
  assert.deepEqual(shown(difference(BASE, edited)), [
    'route-map a-out permit 10 > set community 65001:9 additive',
    'clear bgp ipv4 unicast 10.0.0.2 soft out',
  ])
})

for (const [name, from, to, refresh] of [
  [
    'an entry removed under an unchanged route',
    BASE,
    BASE.replace('route-map a-out permit 10\n match tag 1\n set community 65001:1 additive\n', ''),
    ['clear bgp ipv4 unicast 10.0.0.2 soft out'],
  ],
  [
    'an entry for a class without routes',
    BASE,
    `route-map a-out permit 50\n match tag 5\n set local-preference 7\n${BASE}`,
    [],
  ],
  [
    "a user's inbound entry",
    BASE,
    `route-map a-in permit 5\n match ip address prefix-list mine\n${BASE}`,
    ['clear bgp ipv4 unicast 10.0.0.2 soft in'],
  ],
  [
    'a list that an inbound entry refers to',
    `ip prefix-list mine permit 10.0.0.0/8\nroute-map a-in permit 5\n match ip address prefix-list mine\n${BASE}`,
    `ip prefix-list mine permit 11.0.0.0/8\nroute-map a-in permit 5\n match ip address prefix-list mine\n${BASE}`,
    ['clear bgp ipv4 unicast 10.0.0.2 soft in'],
  ],
  [
    'in a VRF',
    BASE.replace('router bgp 64512', 'router bgp 64512 vrf red'),
    BASE.replace('router bgp 64512', 'router bgp 64512 vrf red').replace('65001:1', '65001:9'),
    ['clear bgp vrf red ipv4 unicast 10.0.0.2 soft out'],
  ],
  [
    'a session that is reset anyway',
    BASE,
    BASE.replace('65001:1', '65001:9').replace('password red', 'password blue'),
    [],
  ],
] as const) {
  test(`peers to refresh: ${name}`, () => assert.deepEqual(difference(from, to).refresh, refresh))
}

test('the networks of an edited class map are sent again', () => {
  const edited = BASE.replace('set tag 1', 'set tag 4')
  assert.deepEqual(shown(difference(BASE, edited)).slice(0, 3), [
    'route-map svc-1 permit 1 > set tag 4',
    `${FAMILY} > network 198.18.0.1/32 route-map svc-1`,
    `${FAMILY} > network 198.18.0.2/32 route-map svc-1`,
  ])
})

test('resets are reported with their reason and without passwords', () => {
  const { resets, groups } = difference(BASE, BASE.replace('password red', 'password blue'))
  assert.deepEqual(resets, [
    {
      neighbor: '10.0.0.2',
      line: 'neighbor 10.0.0.2 password ***',
      why: 'the TCP connection must be opened again',
    },
  ])
  assert.equal(groups.at(-1)?.steps.at(-1)?.line, 'neighbor 10.0.0.2 password blue')
})

test('a router loses its neighbors first, so that FRR notifies them', () => {
  assert.deepEqual(
    shown(difference(BASE, '')).filter((step) => step.includes('router bgp')),
    ['router bgp 64512 > no neighbor 10.0.0.2', 'no router bgp 64512'],
  )
})

test('a new AS number replaces the router as the last step', () => {
  const change = difference(BASE, BASE.replace('router bgp 64512', 'router bgp 64999'))
  assert.deepEqual(shown(change).slice(0, 2), [
    'router bgp 64512 > no neighbor 10.0.0.2',
    'no router bgp 64512',
  ])
  assert.equal(change.resets[0]?.line, 'router bgp 64999')
})

test('a router gets all its networks before its first neighbor', () => {
  for (const from of ['', 'router bgp 64512', BASE.replace('bgp 64512', 'bgp 64999')]) {
    const lines = stepsOf(difference(from, BASE)).map(({ line }) => line.split(' ')[0])
    assert.ok(lines.lastIndexOf('network') < lines.indexOf('neighbor'), lines.join())
  }
})

test('a family is deactivated before its route-maps are removed', () => {
  const closed = BASE.replace(/ {2}neighbor 10.0.0.2 (activate|route-map).*\n/g, '')
  assert.deepEqual(shown(difference(BASE, closed)), [
    `${FAMILY} > no neighbor 10.0.0.2 activate`,
    `${FAMILY} > no neighbor 10.0.0.2 route-map a-in in`,
    `${FAMILY} > no neighbor 10.0.0.2 route-map a-out out`,
  ])
})

test('a new neighbor gets its AS, its maps and its families before its session starts', () => {
  const router = 'router bgp 64512\n'
  const full = `${router} neighbor 10.0.0.2 timers connect 5
 neighbor 10.0.0.2 bfd profile fast
 neighbor 10.0.0.2 bfd
 neighbor 10.0.0.2 remote-as 64513
 address-family ipv4 unicast
  neighbor 10.0.0.2 activate
  neighbor 10.0.0.2 route-map a-out out
`
  assert.deepEqual(shown(difference(router, full)), [
    'router bgp 64512 > neighbor 10.0.0.2 remote-as 64513',
    'router bgp 64512 > neighbor 10.0.0.2 bfd',
    'router bgp 64512 > neighbor 10.0.0.2 bfd profile fast',
    `${FAMILY} > neighbor 10.0.0.2 route-map a-out out`,
    `${FAMILY} > neighbor 10.0.0.2 activate`,
    'router bgp 64512 > neighbor 10.0.0.2 timers connect 5',
  ])
})

function ends(reset: SessionReset, { path, line }: ConfigStep): boolean {
  const vrf = / vrf (\S+)/.exec(path[0] ?? '')?.[1]
  const text = path.length > 1 ? `${path[1]}: ${line}` : withoutSecrets(line)
  return reset.vrf === vrf && reset.line === text
}

/** Router and network, where the router keeps its ASN. */
function networksOf(tree: ConfigTree): Set<string> {
  return new Set(
    [...tree.contexts.values()].flatMap((router) =>
      [...router.contexts.values()].flatMap((family) =>
        [...family.lines.keys()]
          .filter((slot) => slot.startsWith('network '))
          .map((slot) => `${router.opener} ${slot}`),
      ),
    ),
  )
}

function mapsOf(tree: ConfigTree, networks: readonly string[]): Set<string> {
  const maps = new Set<string>()
  for (const router of tree.contexts.values()) {
    for (const family of router.contexts.values()) {
      for (const [slot, line] of family.lines) {
        if (networks.includes(`${router.opener} ${slot}`)) maps.add(line.split(' ')[3]!)
      }
    }
  }
  return maps
}

test('FRR keeps bgp deterministic-med as long as a neighbor gets the best path of each AS', () => {
  const router =
    'router bgp 1\n neighbor a remote-as 2\n address-family ipv4 unicast\n  neighbor a activate\n'
  const lines = stepsOf(
    difference(`${router}  neighbor a addpath-tx-bestpath-per-AS\n bgp deterministic-med`, router),
  )
  assert.deepEqual(
    lines.map(({ line }) => line),
    ['no neighbor a addpath-tx-bestpath-per-AS', 'no bgp deterministic-med'],
  )
})

test('no command clears bgp deterministic-med under its second name in FRR 10.7', () => {
  const router = 'router bgp 1\n'
  const running = `${router} bgp deterministic-med\n use-underlays-nexthop-weight\n`
  assert.deepEqual(
    new Set(stepsOf(difference(running, router)).map(({ line }) => line)),
    new Set(['no bgp deterministic-med']),
  )
})

test('a view goes by a command that FRR 10.3 accepts, too', () => {
  assert.deepEqual(
    stepsOf(difference('router bgp 1 view mirror\n', '')).map(({ line }) => line),
    ['no router bgp 1 vrf mirror'],
  )
})

test('of two lines that begin alike, only the unwanted one goes', () => {
  const family = (...lines: string[]) =>
    ['router bgp 1\n address-family ipv4 unicast', ...lines].join('\n  neighbor a ')
  const [plain, force] = ['next-hop-self', 'next-hop-self force']
  for (const running of [family(plain, force), family(force, plain)]) {
    const lines = stepsOf(difference(running, family(plain))).map(({ line }) => line)
    assert.deepEqual(lines, [`no neighbor a ${force}`])
  }
})

test('a link-local neighbor on another interface is removed and created again', () => {
  const lines = (link: string) =>
    ['remote-as 2', `interface ${link}`, 'bfd'].map((rest) => `neighbor fe80::1 ${rest}`)
  const router = (link: string) => ['router bgp 1', ...lines(link)].join('\n ')
  const found = difference(router('eth0'), router('eth1'))
  const steps = stepsOf(found)
  assert.deepEqual(
    steps.map(({ line }) => line),
    ['no neighbor fe80::1', ...lines('eth1')],
  )
  assert.deepEqual(
    steps.toReversed().flatMap(({ undo }) => undo.map(({ line }) => line)),
    ['no neighbor fe80::1', ...lines('eth0')],
  )
  assert.deepEqual(
    found.resets.map(({ line }) => line),
    ['neighbor fe80::1 interface eth1'],
  )
})
