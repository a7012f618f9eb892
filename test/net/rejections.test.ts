// A node gets every object that Ferrule rejects and every kind of object that FRR rejects, all at once. The other routes
// stay at the neighbor, and each problem names its object, the field, and what FRR said. FRR rejects little by itself,
// so a proxy turns some lines into commands that it does not know.

import assert from 'node:assert/strict'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { parseObject } from '../../src/config/parse.ts'
import type { Problem } from '../../src/config/problem.ts'
import { FileSet } from '../../src/folder/file-set.ts'
import { readYamlFile } from '../../src/folder/yaml-file.ts'
import { openFrr } from '../../src/frr/apply/apply.ts'
import { Metrics } from '../../src/metrics/record.ts'
import { openLog } from '../../src/program/log.ts'
import { planController, withAddressesGiven } from '../../src/reconciler/controller/plan.ts'
import { planSpeaker } from '../../src/reconciler/speaker/plan.ts'
import { FrrDriver } from '../../src/speaker/bgp/frr-driver.ts'
import {
  bfdProfile,
  bgpAd,
  community,
  extras,
  type Given,
  NAMESPACE,
  PLAN_FLAGS,
  peer,
  pool,
  service,
  slice,
  world,
} from '../support/objects/build.ts'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { openSite } from '../support/site/site.ts'
import { addFrrPair } from './support/frr-node.ts'
import { openRejectingProxy } from './support/rejecting-proxy.ts'

const numbers = (count: number) => Array.from({ length: count }, (_, at) => at + 1)

const MALFORMED = join(import.meta.dirname, '../malformed')
/** These need BFD at the neighbor, an object that is used below, and a second file with the good objects. */
const NOT_HERE = [
  'bfd-echo-with-ipv6.yaml',
  'configmap-extras-is-a-list.yaml',
  'object-twice-in-two-files.yaml',
]

const peerAt = (name: string, at: number, spec: Record<string, unknown>) =>
  peer(name, { myASN: 64513, peerASN: 64999, peerAddress: `192.168.1.${at}`, ...spec })

const web = (name: string, ip: string): Given[] => [
  service(name, {}, { ips: [ip] }),
  slice(name, [{ nodeName: 'n1', addresses: ['10.1.0.1'] }]),
]

/** An advertisement for a pool of its own with one Service. */
const announced = (name: string, at: number, spec: Record<string, unknown>): Given[] => [
  pool(`pool-${name}`, [`198.51.100.${at * 8}/29`]),
  bgpAd(name, { ipAddressPools: [`pool-${name}`], ...spec }),
  ...web(name, `198.51.100.${at * 8 + 1}`),
]

/** Objects, the line that the proxy makes unknown to FRR, and the expected problem. */
const REJECTED: readonly (readonly [Given[], RegExp | undefined, string])[] = [
  [[], /^coalesce-time /, 'FRR /bgpd '],
  [[peerAt('timers', 21, { holdTime: '33s' })], /21 timers 11 33/, 'BGPPeer timers spec.holdTime'],
  [[peerAt('connect', 22, {})], /22 timers connect/, 'BGPPeer connect spec.connectTime'],
  [[peerAt('password', 23, { password: 'hush' })], /23 password/, 'BGPPeer password spec.password'],
  [[peerAt('remote', 24, {})], /24 remote-as/, 'BGPPeer remote spec.peerASN'],
  [[peerAt('port', 25, { peerPort: 1179 })], /25 port/, 'BGPPeer port spec.peerPort'],
  [[peerAt('far', 26, { ebgpMultiHop: true })], /26 ebgp-multi/, 'BGPPeer far spec.ebgpMultiHop'],
  [
    [peerAt('source', 27, { sourceAddress: '192.168.1.10' })],
    /27 update-source/,
    'BGPPeer source spec.sourceAddress',
  ],
  [
    [peerAt('bfd', 28, { bfdProfile: 'fast' }), bfdProfile('fast')],
    /28 bfd/,
    'BGPPeer bfd spec.bfdProfile',
  ],
  [[peerAt('family', 29, {})], /29 activate/, 'BGPPeer family spec'],
  [[peerAt('inbound', 30, {})], /route-map 192\.168\.1\.30-in deny/, 'BGPPeer inbound spec'],
  [[peer('pipe', { myASN: 64513, interface: 'eth|' })], undefined, 'BGPPeer pipe spec.interface'],
  [
    [bfdProfile('slow', { receiveInterval: 777 })],
    /receive-interval 777/,
    'BFDProfile slow spec.receiveInterval',
  ],
  [[bfdProfile('unknown')], /^profile unknown/, 'BFDProfile unknown spec'],
  [
    announced('marked', 1, { communities: ['64513:666'] }),
    /64513:666/,
    'BGPAdvertisement marked spec.communities',
  ],
  [
    announced('large', 2, { communities: ['large:64513:6:6'] }),
    /64513:6:6/,
    'BGPAdvertisement large spec.communities',
  ],
  [announced('med', 3, { med: 666 }), /metric 666/, 'BGPAdvertisement med spec.med'],
  [
    announced('prepended', 4, { asPathPrepend: 6 }),
    /as-path prepend( 64513){6}$/,
    'BGPAdvertisement prepended spec.asPathPrepend',
  ],
  [
    announced('preferred', 5, { localPref: 666 }),
    /local-preference 666/,
    'BGPAdvertisement preferred spec.localPref',
  ],
  [
    announced('route', 6, {}),
    /network 198\.51\.100\.49/,
    'Service route status.loadBalancer.ingress',
  ],
  [
    [...announced('joined', 7, { aggregationLength: 29 }), ...web('beside', '198.51.100.58')],
    /network 198\.51\.100\.56/,
    'IPAddressPool pool-joined spec.addresses',
  ],
  [
    [extras('router bgp 64513\n neighbor 192.168.1.1 nonsense 5')],
    undefined,
    'ConfigMap bgpextras data.extras',
  ],
]

/** The files of `test/malformed`, with a name of its own for each object. */
async function malformed(): Promise<{ given: Given[]; expected: string[] }> {
  const set = new FileSet()
  const expected: string[] = []
  const inputs = (await readdir(join(MALFORMED, 'inputs'))).filter((one) => !NOT_HERE.includes(one))
  for (const [at, file] of inputs.entries()) {
    const text = await readFile(join(MALFORMED, 'inputs', file), 'utf8')
    const named = text.replaceAll(
      /(?<!-)\b(wrong(?!-(type|secret|namespace|indent))|router(?!-))\b/g,
      `$1-${at}`,
    )
    set.set(`inputs/${file}`, readYamlFile(named, NAMESPACE))
    for (const [, one = ''] of named.matchAll(/^# expect: (.+)$/gm)) expected.push(one)
  }
  return { given: objectsIn(set), expected }
}

function objectsIn(set: FileSet): Given[] {
  const objects = [...set.keys()].flatMap((key): Given[] => {
    const parsed = parseObject(set.entry(key)!.raw, NAMESPACE)
    return 'object' in parsed ? [parsed.object] : parsed.problems
  })
  return [...set.problems(), ...objects]
}

async function good(): Promise<Given[]> {
  const set = new FileSet()
  for (const file of ['network.yaml', 'service.yaml']) {
    const text = await readFile(join(MALFORMED, 'good', file), 'utf8')
    set.set(
      file,
      readYamlFile(text.replace('bfdProfile: good', 'dualStackAddressFamily: true'), NAMESPACE),
    )
  }
  return objectsIn(set)
}

/** A route with as many communities as fit, and with every other attribute: it must not be too large for a BGP message. */
const FULL: readonly Given[] = [
  pool('full', ['2001:db8::/64']),
  community('many', Object.fromEntries(numbers(200).map((at) => [`c${at}`, `64513:${at}`]))),
  bgpAd('full', {
    ipAddressPools: ['full'],
    communities: ['many', ...numbers(250).map((at) => `large:1:1:${at}`)],
    asPathPrepend: 10,
    med: 4294967295,
  }),
  service('full', { clusterIPs: ['fd00:96::1'], ipFamilies: ['IPv6'] }, { ips: ['2001:db8::1'] }),
  slice('full', [{ nodeName: 'n1', addresses: ['fd00:244::1'] }]),
]

const printed = ({ kind, namespace, name, path, code }: Problem) =>
  `${kind} ${namespace}/${name} ${path || '-'} ${code}`

for (const version of await frrVersions()) {
  test(`rejected objects cost no other route on ${version.name}`, {
    skip: skipOf(version),
  }, async () => {
    await using site = await openSite(version)
    const neighbor = { nodeAddress: '192.168.1.10', address: '192.168.1.1', asn: 64512 }
    const { frr, hearing } = await addFrrPair(site, { neighbor })
    const runDir = site.folder.path('proxy')
    const isRejected = (line: string) => REJECTED.some(([, rejected]) => rejected?.test(line))
    site.use(await openRejectingProxy({ runDir, frrRunDir: frr.runDir, isRejected }))
    const log = openLog('none', { write: () => {} })
    const edge = site.use(await openFrr({ runDir, configDir: frr.configDir, log }))
    const component = new FrrDriver({ frr: edge, log, metrics: new Metrics({ speaker: true }) })
    const apply = async (given: readonly Given[]) => {
      const own = { ...world(given), ...PLAN_FLAGS, node: 'n1', hostname: 'n1' }
      const after = withAddressesGiven(own, planController(own))
      const outcome = await component.apply(after, planSpeaker(after))
      assert.deepEqual([outcome.isTaken, outcome.error], [true, undefined])
      return [...own.problems, ...component.problems()]
    }

    const services = numbers(20).flatMap((at) => web(`s${at}`, `192.0.2.${at}`))
    const before = [...(await good()), ...services, ...FULL]
    await apply(before)
    await hearing.established()
    await hearing.counts(22)
    const full = hearing.table.get('2001:db8::1/128')?.route
    assert.deepEqual([full?.communities.length, full?.largeCommunities.length], [200, 250])
    const mark = hearing.mark()
    const established = new Set(hearing.table.keys())

    const wrong = await malformed()
    const rejected = REJECTED.flatMap(([objects]) => objects)
    const problems = await apply([
      ...before,
      ...wrong.given,
      ...rejected,
      ...web('new', '192.0.2.99'),
    ])

    await hearing.hears('192.0.2.99/32')
    // A new route may come and go with an attempt that the speaker rolls back, if bgpd sends its updates in between.
    assert.deepEqual(
      hearing
        .told(mark)
        .filter((update) => update.startsWith('-') && established.has(update.slice(1))),
      [],
      'the neighbor loses nothing',
    )
    assert.equal(hearing.sessions, 1)
    const found = new Set(problems.map(printed))
    assert.deepEqual(
      wrong.expected.filter((one) => !found.has(one)),
      [],
    )
    for (const [, , expected] of REJECTED) {
      const [kind, name, path] = expected.split(' ')
      const problem = problems.find(
        (one) =>
          one.code === 'refused-by-frr' &&
          one.kind === kind &&
          `${kind === 'FRR' ? '/' : ''}${one.name}` === name &&
          one.path === path,
      )
      assert.match(problem?.message ?? '', /^FRR refused ".+": .*[Uu]nknown/s, expected)
    }
  })
}
