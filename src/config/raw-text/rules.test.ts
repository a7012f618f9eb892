import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  bgpAd,
  build,
  configObjects,
  extras,
  type Given,
  NAMESPACE,
  node,
  peer,
  pool,
} from '../../../test/support/objects/build.ts'
import { printProblem } from '../problem.ts'
import { type Accepted, acceptAll, readmit, resolveConfig } from '../resolve.ts'
import { warningsOnTexts } from './admission.ts'
import { problemsOfReferences } from './references.ts'
import { repairText } from './repairs.ts'
import { splitLines } from './texts.ts'

const TOR = peer('tor')
const resolve = (given: readonly Given[], before?: Accepted) =>
  resolveConfig(configObjects(given), before)
/** A semicolon stands for a line break. */
const lines = (text: string) => text.replaceAll(';', '\n')
const part = (name: string, text: string, spec: object = {}) =>
  build('FRRConfiguration', name, { spec: { ...spec, raw: { rawConfig: lines(text) } } })

/** The lines that FRR gets. */
const settings = (text: string) =>
  splitLines(text)
    .map(({ words }) => words.join(' '))
    .join(';')

const POOL = pool('p', ['192.0.2.0/24'])
const OTHER = peer('other', { peerAddress: '10.0.0.5' })
/** TOR must not get the routes of the pool. */
const FOR_OTHER = [POOL, OTHER, bgpAd('theirs', { peers: ['other'] })]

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
  `bgp as-path access-list far permit _64600$;${OUT} permit 5; match as-path far`,
  'route-map 10.0.0.1-in permit 20;route-map 10.0.0.9-out permit 1;route-map isp-out permit 1',
]) {
  test(`accepted: ${JSON.stringify(text.slice(0, 70))}`, () => {
    const given = [TOR, ...FOR_OTHER, extras(lines(text))]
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
    ['out file /tmp/x', 1],
    ['exit;cop /etc/passwd running-config', 2],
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
    [`${OUT} permit 2; match as-path unknown`, 1],
    [`bgp as-path access-list odd permit (;${OUT} permit 2; match as-path odd`, 2],
  ],
}

for (const [code, texts] of Object.entries(REJECTED)) {
  for (const [text, line] of texts) {
    test(`${code}: ${JSON.stringify(text.slice(0, 70))}`, () => {
      const { config, problems } = resolve([TOR, ...FOR_OTHER, extras(lines(text))])
      assert.deepEqual(
        problems.map(({ path, code }) => [path, code]),
        [[`data.extras line ${line}`, code]],
      )
      assert.doesNotMatch(problems[0]!.message, /hush/)
      assert.notEqual(config.extras.split('\n')[line - 1], lines(text).split('\n')[line - 1])
    })
  }
}

for (const [text, expected, warnings] of [
  ['configure terminal;router bgp; do clear bgp *;exit;write memory', 'router bgp;exit', 3],
  [
    'enable;conf t;log stdout;sh run;wr;copy a b;mgmt commit;XFRR_end_configuration',
    'log stdout',
    7,
  ],
  ['Building configuration...;Current configuration:;log\u00a0stdout', 'log stdout', 2],
  [
    'route-map a permit 1; m tag 1; s tag 2; con 5',
    'route-map a permit 1;match tag 1;set tag 2;continue 5',
    0,
  ],
  [
    'router bgp; wr 5; wr mem;bfd; profile a;  sh',
    'router bgp;write-quanta 5;bfd;profile a;shutdown',
    1,
  ],
] as const) {
  test(`FRR gets the settings of ${JSON.stringify(text)}`, () => {
    const given = [extras(lines(text)), part('own', text)]
    const { config, problems } = resolve(given)
    assert.deepEqual(problems, [])
    const texts = [config.extras, config.frrConfigurations[0]!.raw.text]
    assert.deepEqual(texts.map(settings), [expected, expected])
    assert.equal(warningsOnTexts(configObjects(given)).length, 2 * warnings)
  })
}

const inRack = (rack: string) => ({ nodeSelectors: [{ matchLabels: { rack } }] })
const APART = [peer('tor', inRack('a')), peer('other', { peerAddress: '10.0.0.5', ...inRack('b') })]
const NODES = [node('n1', { rack: 'a' }), node('n2', { rack: 'b' })]
const MARKED = [TOR, POOL, bgpAd('all', { communities: ['65535:65281'] })]
const ORIGINATES = part('own', '', {
  bgp: { routers: [{ asn: 64500, prefixes: ['10.9.0.0/16'] }] },
})

for (const [title, given, text, leak] of [
  ['routes for all peers', [TOR, OTHER, POOL, bgpAd('all')], '1', /^$/],
  ['routes for another peer', [TOR, ...FOR_OTHER], '4000', /"theirs", which are for other peers/],
  ['the same routes for each peer', [TOR, ...FOR_OTHER, bgpAd('a', { peers: ['tor'] })], '1', /^$/],
  [
    'shorter routes for this peer',
    [TOR, ...FOR_OTHER, bgpAd('a', { aggregationLength: 24 })],
    '1',
    /"theirs"/,
  ],
  ['routes for a peer of other nodes', [...APART, ...NODES, POOL, FOR_OTHER[2]!], '1', /^$/],
  ['communities behind it', MARKED, '1', /"all" without their communities/],
  ['communities before it', MARKED, '4000', /^$/],
  ['prefixes of a FRRConfiguration', [TOR, ORIGINATES], '1', /FRRConfigurations/],
  ['routes that its peer sends', [TOR], '1;route-map 10.0.0.1-in permit 1', /^$/],
  ['routes that another peer sends', [TOR], '1;route-map 10.0.0.5-in permit 1', /learn/],
] as const) {
  test(`an open entry beside ${title}`, () => {
    const { problems } = resolve([...given, extras(lines(`${OUT} permit ${text}`))])
    assert.match(problems.map(printProblem).join(), leak)
  })
}

test('an open entry that takes the place of the classes has a warning', () => {
  const text = extras(lines(`${OUT} permit 1;${OUT} permit 4000;route-map isp-out permit 1`))
  const found = warningsOnTexts(configObjects([TOR, text])).map(({ path, code }) => [path, code])
  assert.deepEqual(found, [['data.extras line 1', 'raw-open-entry']])
})

for (const [text, line, expected] of [
  ['router bgp;router ospf; redistribute kernel;exit;log stdout', 2, 'router bgp;exit;log stdout'],
  [
    'router bgp; addr ipv4;ip route x;redistribute kernel',
    3,
    'router bgp;addr ipv4;exit;exit;redistribute kernel',
  ],
  ['router ospf; network x;ip prefix-list a permit any', 1, 'ip prefix-list a permit any'],
  ['vrf red; ip route x;exit-vrf;ip route y', 1, 'ip route y'],
  ['interface a; ip ospf cost 5; description b', 2, 'interface a;description b'],
  ['router bgp; addr ipv4; exit;exit;nonsense', 5, 'router bgp;addr ipv4;exit;exit'],
  ['router bgp; addr ipv4; exit; nonsense', 4, undefined],
  ['route-map a permit 1; neighbor a solo', 2, 'route-map a permit 1;exit'],
  ['router bgp; nei a solo; nei a remote-as 1', 2, 'router bgp;nei a remote-as 1;nei a solo'],
  [
    'router bgp; nei a peer-group g; nei g peer-group',
    2,
    'router bgp;nei g peer-group;nei a peer-group g',
  ],
  ['router bgp; nei a solo;router bgp 1 vrf red; nei a remote-as 1', 2, undefined],
  [
    'router bgp; nei a soo 1:1',
    2,
    'router bgp;address-family ipv4 unicast;nei a soo 1:1;exit-address-family',
  ],
  ['router bgp; addr ipv6; nei a soo 1:1', 3, undefined],
  ['route-map a permit 1; mtach tag 1', 2, undefined],
  ['ip prefix-lst a deny any', 1, undefined],
  ['neighbor a route-map b out', 1, undefined],
] as const) {
  test(`FRR rejects line ${line} of ${JSON.stringify(text)}`, () => {
    const rest = repairText(lines(text), line)
    assert.equal(rest && settings(rest), expected)
  })
}

test('a text that breaks a rule keeps its last version, and the rest of its object counts', () => {
  const objects = (text: string, address: string) => {
    const routers = [{ asn: 64500, vrf: 'red', neighbors: [{ address, asn: 64501 }] }]
    return [extras(text), part('own', text, { bgp: { routers } })]
  }
  const inForce = ({ config }: Accepted) => {
    const { raw, routers } = config.frrConfigurations[0]!
    return [
      settings(config.extras),
      settings(raw.text),
      routers[0]!.sessions[0]!.peer.peerAddress!.text,
    ]
  }
  const edited = objects(
    'route-map 10.0.0.2-red-out permit 1\nrouter bgp\n redistribute kernel',
    '10.0.0.2',
  )
  const first = resolve(edited, resolve(objects('log stdout', '10.0.0.1')).accepted)
  assert.deepEqual(inForce(first.accepted), ['log stdout', 'log stdout', '10.0.0.2'])
  const again = resolve(edited, first.accepted)
  assert.equal(again.config, first.config)
  assert.deepEqual(
    again.problems.map(({ path }) => path),
    ['data.extras line 1', 'spec.raw.rawConfig line 1'],
  )
  // An earlier version of Ferrule accepted and stored such objects.
  const rest = 'router bgp;redistribute kernel'
  assert.deepEqual(inForce(acceptAll(configObjects(edited))), [rest, rest, '10.0.0.2'])
})

test('a new peer ends an entry that would leak routes to it, and no other line', () => {
  const given = [...FOR_OTHER, extras(lines(`${OUT} permit 1; set metric 5;exit;log stdout`))]
  const { config } = resolve([TOR, ...given], resolve(given).accepted)
  assert.equal(settings(config.extras), 'log stdout')
})

test('a text from frr.conf that replaces a rejected one obeys the rules, too', () => {
  const { accepted } = resolve([TOR, ...FOR_OTHER])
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
