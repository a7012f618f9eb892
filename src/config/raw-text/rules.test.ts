import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  build,
  configObjects,
  extras,
  type Given,
  NAMESPACE,
  node,
  peer,
  pool,
} from '../../../test/support/build.ts'
import { printProblem } from '../problem.ts'
import { type Accepted, acceptAll, readmit, resolveConfig } from '../resolve.ts'
import { problemsOfReferences } from './references.ts'

const TOR = peer('tor')
const resolve = (given: readonly Given[], before?: Accepted) =>
  resolveConfig(configObjects(given), before)
/** A semicolon stands for a line break. */
const lines = (text: string) => text.replaceAll(';', '\n')
const part = (name: string, text: string, spec: object = {}) =>
  build('FRRConfiguration', name, { spec: { ...spec, raw: { rawConfig: lines(text) } } })

const OUT = 'route-map 10.0.0.1-out'
const EVPN = `router bgp 64500; address-family l2vpn evpn;  neighbor 10.0.0.1 activate;  advertise-all-vni;  vni 100;   route-target import 64500:100;  exit-vni; exit-address-family;exit;vrf red; vni 300;exit-vrf;router bgp 64500 vrf red; address-family l2vpn evpn;  advertise ipv4 unicast`

for (const text of [
  EVPN,
  'ip route 10.9.0.0/16 10.0.0.1;ip route 0.0.0.0/0 10.0.0.1;ip route 10.9.0.0/16 blackhole',
  'ip route 0.0.0.0/0 blackhole vrf red;ipv6 route ::/0 reject table 7',
  'vrf red; vni 300; ip route 0.0.0.0/0 Null0',
  'route-map src permit 1; set src 10.0.0.7;ip protocol bgp route-map src',
  'interface lo; no shutdown;bfd; profile slow;  shutdown; peer 10.0.0.1;  shutdown',
  'router bgp;\r; bgp shutdown\r; neighbor 10.0.0.1 shutdown; write-quanta 5;! do not edit',
  `${OUT} permit 3; match ip address prefix-list mine;exit;${OUT} permit 3; set metric 5`,
  `${OUT} permit 1; set metric 5; on-match next;${OUT} permit 2; continue 10;${OUT} deny 3`,
  `${OUT} permit 4000; mat source-protocol connected`,
  'route-map 10.0.0.1-in permit 20;route-map 10.0.0.9-out permit 1;route-map isp-out permit 1',
]) {
  test(`accepted: ${JSON.stringify(text.slice(0, 70))}`, () => {
    const given = [TOR, extras(lines(text))]
    const { config, problems } = resolve(given)
    assert.deepEqual([...problems, ...problemsOfReferences(configObjects(given))], [])
    assert.equal(config.extras, lines(text))
  })
}

const REJECTED: Record<string, readonly (readonly [text: string, line: number])[]> = {
  'raw-cuts-node-off': [
    ['interface eth0;!; shutdown', 3],
    ['bfd; profile slow;int eth0; shut', 4],
    ['no ip forwarding', 1],
    ['n ipv forw', 1],
    ['interface eth0; no ip address 10.0.0.7/24', 2],
    ['no router bgp 64500', 1],
    ['ip route 0.0.0.0/0 blackhole', 1],
    ['ip ro 128.0.0.0 128.0.0.0 null0', 1],
    ['ipv6 route 8000::/1 rej vrf default', 1],
    ['vrf red;exit-vrf;ip route 0.0.0.0/1 Null0', 3],
    ['vrf red;log stdout;ip route 0.0.0.0/0 reject', 3],
  ],
  'raw-no-configuration': [
    ['router bgp; do clear bgp *', 2],
    ['out file /tmp/x', 1],
    ['exit;copy /etc/passwd running-config', 2],
    ['mgmt commit abort', 1],
    ['XFRR_end_configuration', 1],
    [`! ${'x'.repeat(4_094)}`, 1],
    ['neighbor 10.0.0.1 password hush\0', 1],
    ['neighbor 10.0.0.1 password hush\rno ip forwarding', 1],
  ],
  'raw-permits-all-routes': [
    [`${OUT} permit 1; set as-path prepend 64500`, 1],
    [`${OUT} permit 10; set metric 5`, 1],
    ['!;route-m 10.0.0.1-out p 2; match metric 0', 2],
    [`${OUT} permit 2; match source-protocol bgp`, 1],
    [`${OUT} permit 2; match ip address prefix-len 32`, 1],
    [`${OUT} permit 2; match tag 1; no match tag`, 1],
    [`${OUT} permit 2;route-map other permit 2; match tag 1`, 1],
    [`${OUT} permit 2; on-match goto 65001`, 1],
    [`${OUT} permit 65000; on-match next`, 1],
  ],
}

for (const [code, texts] of Object.entries(REJECTED)) {
  for (const [text, line] of texts) {
    test(`${code}: ${JSON.stringify(text.slice(0, 70))}`, () => {
      const { config, problems } = resolve([TOR, extras(lines(text))])
      assert.deepEqual(
        problems.map(({ path, code }) => [path, code]),
        [[`data.extras line ${line}`, code]],
      )
      assert.doesNotMatch(problems[0]!.message, /hush/)
      assert.equal(config.extras, '')
    })
  }
}

test('a text that breaks a rule keeps its last version, and the rest of its object counts', () => {
  const objects = (text: string, address: string) => {
    const routers = [{ asn: 64500, vrf: 'red', neighbors: [{ address, asn: 64501 }] }]
    return [extras(text), part('own', text, { bgp: { routers } })]
  }
  const inForce = ({ config }: Accepted) => {
    const { raw, routers } = config.frrConfigurations[0]!
    return [config.extras, raw.text, routers[0]!.sessions[0]!.peer.peerAddress!.text]
  }
  const edited = objects('route-map 10.0.0.2-red-out permit 1', '10.0.0.2')
  const first = resolve(edited, resolve(objects('! good', '10.0.0.1')).accepted)
  assert.deepEqual(inForce(first.accepted), ['! good', '! good', '10.0.0.2'])
  const again = resolve(edited, first.accepted)
  assert.equal(again.config, first.config)
  assert.deepEqual(
    again.problems.map(({ path }) => path),
    ['data.extras line 1', 'spec.raw.rawConfig line 1'],
  )
  // An earlier version of Ferrule accepted and stored such objects.
  assert.deepEqual(inForce(acceptAll(configObjects(edited))), ['', '', '10.0.0.2'])
})

test('a new peer ends a text that would send it every route', () => {
  const text = extras(`${OUT} permit 1`)
  assert.equal(resolve([TOR, text], resolve([text]).accepted).config.extras, '')
})

test('a text from frr.conf that replaces a rejected one obeys the rules, too', () => {
  const { accepted } = resolve([TOR])
  const world = { accepted, namespace: NAMESPACE, nodes: new Map(), node: 'n1' }
  assert.equal(readmit(world, new Map(), `${OUT} permit 1`).config.extras, '')
})

const rack = (name: string) => ({ matchLabels: { rack: name } })
const PEERS = [
  peer('a', { nodeSelectors: [rack('a')] }),
  peer('b', { nodeSelectors: [rack('b')], myASN: 64510, peerAddress: '2001:db8::1' }),
]
const RACKS = [...PEERS, node('n1', { rack: 'a' }), node('n2', { rack: 'b' })]
const inRackA = (text: string) => part('own', text, { nodeSelector: rack('a') })
const PASSWORD = 'router bgp; neighbor 10.0.0.9 password hush'

for (const [name, given, expected] of [
  ['another AS', [TOR, extras('router bgp 64513')], /^problem .* line 1: .*AS 64500 .*not 64513/],
  ['the AS of another rack', [...PEERS, inRackA('router bgp 64510')], /^problem .*AS 64500 /],
  ['the AS of some racks', [...RACKS, extras('router bgp 64510')], /^warning .*without a number/],
  ['the AS of its rack', [...RACKS, inRackA('router bgp 0.64500;router bgp 1 vrf red')], /^$/],
  ['an unknown neighbor', [TOR, part('own', PASSWORD)], /^problem .* line 2: no BGPPeer/],
  ['a deleted neighbor', [pool('p', ['192.0.2.0/24']), part('own', PASSWORD)], /^problem /],
  ['a neighbor that may be elsewhere', [part('own', PASSWORD)], /^warning /],
  ['a neighbor of another rack', [...RACKS, inRackA('nei 2001:DB8::1 solo')], /^problem /],
  ['a neighbor of some racks', [...RACKS, extras('neighbor 10.0.0.1 solo')], /^warning .*some/],
  [
    'a neighbor of another text',
    [TOR, part('own', PASSWORD), extras('router bgp\n neighbor 10.0.0.9 remote-as 1')],
    /^$/,
  ],
] as const) {
  test(`a text that names ${name}`, () => {
    const found = problemsOfReferences(configObjects(given))
    const printed = found.map(
      (problem) => `${problem.severity ?? 'problem'} ${printProblem(problem)}`,
    )
    assert.match(printed.join('\n'), expected)
    assert.doesNotMatch(printed.join('\n'), /hush|\n/)
  })
}
