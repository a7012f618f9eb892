// Changes each setting of a session that is up, with every version of FRR, and compares the effect with the table in
// src/frr/diff/resets.ts: FRR resets the session, or the session uses the new value only after its next start.

import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import pino from 'pino'
import { openFrr } from '../../src/frr/apply/apply.ts'
import { Observer } from '../../src/frr/sessions/observer.ts'
import { peerSessions } from '../../src/frr/sessions/sessions.ts'
import { eventually } from '../support/harness/eventually.ts'
import { node, peer, world } from '../support/objects/build.ts'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { openSite } from '../support/site/site.ts'
import { addPlannedNode, Node, planOf } from './support/node.ts'

/** Lines of one neighbor before and after the change. `af` marks lines of the address family. */
type Edit = readonly [before: string, after: string]
const EDITS: readonly Edit[] = [
  ['', 'description x'],
  ['', 'advertisement-interval 3'],
  ['', 'port 1179'],
  ['port 1179', 'port 1180'],
  ['port 1179', ''],
  ['timers 3 9', 'timers 10 30'],
  ['timers connect 1', 'timers connect 2'],
  ['', 'ttl-security hops 1'],
  ['ttl-security hops 1', 'ttl-security hops 2'],
  ['ttl-security hops 1', ''],
  ['', 'ebgp-multihop 255'],
  ['ebgp-multihop 255', 'ebgp-multihop 3'],
  ['', 'disable-connected-check'],
  ['', 'graceful-restart'],
  ['graceful-restart', ''],
  ['', 'graceful-restart-disable'],
  ['', 'capability dynamic'],
  ['', 'capability extended-nexthop'],
  ['', 'dont-capability-negotiate'],
  ['', 'override-capability'],
  ['', 'extended-optional-parameters'],
  ['', 'password red'],
  ['', 'passive'],
  ['', 'update-source 10.9.0.1'],
  ['update-source 10.9.0.1', 'update-source eth0'],
  ['', 'local-as 64600 no-prepend replace-as'],
  ['', 'local-role provider'],
  ['', 'sender-as-path-loop-detection'],
  ['', 'tcp-mss 1000'],
  ['tcp-mss 1000', 'tcp-mss 1100'],
  ['', 'af addpath-tx-all-paths'],
  ['', 'af disable-addpath-rx'],
  ['', 'af route-server-client'],
  ['', 'af soo 1:1'],
  ['', 'af next-hop-self'],
  ['', 'af weight 100'],
]
const addressOf = (at: number): string => `10.9.1.${at + 1}`

function configWith(lineOf: (edit: Edit) => string, networks: readonly string[]): string {
  const linesIn = (isFamily: boolean) =>
    EDITS.map(lineOf).flatMap((line, at) =>
      line !== '' && line.startsWith('af ') === isFamily
        ? [`${isFamily ? '  ' : ' '}neighbor ${addressOf(at)} ${line.replace(/^af /, '')}`]
        : [],
    )
  return [
    'bgp route-map delay-timer 0',
    'router bgp 64512',
    ' no bgp ebgp-requires-policy',
    ' no bgp default ipv4-unicast',
    ' no bgp network import-check',
    ...EDITS.flatMap(([before], at) => [
      ` neighbor ${addressOf(at)} remote-as 64513`,
      ...(before.startsWith('timers connect')
        ? []
        : [` neighbor ${addressOf(at)} timers connect 1`]),
    ]),
    ...linesIn(false),
    ' address-family ipv4 unicast',
    ...networks.map((prefix) => `  network ${prefix}`),
    ...EDITS.map((_, at) => `  neighbor ${addressOf(at)} activate`),
    ...linesIn(true),
    ' exit-address-family',
    'exit',
    '',
  ].join('\n')
}

interface NeighborSeen {
  readonly bgpState: string
  /** Names the connection. FRR's counters begin again after a reset. */
  readonly portLocal?: number
  readonly addressFamilyInfo?: { ipv4Unicast?: { sentPrefixCounter?: number } }
}

for (const version of await frrVersions()) {
  suite(`changed settings of sessions, with ${version.name}`, { skip: skipOf(version) }, () => {
    test('the table of effects is what FRR does', async () => {
      await using site = await openSite(version)
      const addresses = EDITS.map((_, at) => `${addressOf(at)}/16`)
      const { netns, router } = await site.addPair({ node: ['10.9.0.1/16'], router: addresses })
      // For `ttl-security`.
      await router.sysctl({ 'ipv4/ip_default_ttl': 255 })
      for (const port of [179, 1179, 1180]) {
        await site.startWitness({ netns: router, asn: 64513, port })
      }
      const frr = await site.startFrr(netns)
      const { runDir, configDir } = frr
      const log = pino({ level: 'silent' })
      const client = site.use(await openFrr({ runDir, configDir, log }))
      const seen = () => frr.show<Record<string, NeighborSeen>>('show bgp neighbors')
      const has = (one: NeighborSeen | undefined, count: number) =>
        one?.bgpState === 'Established' &&
        one.addressFamilyInfo?.ipv4Unicast?.sentPrefixCounter === count

      const first = configWith(([before]) => before, ['192.0.2.1/32'])
      assert.equal((await client.apply(first)).kind, 'applied')
      const before = await eventually(async () => {
        const now = await seen()
        const down = EDITS.filter((_, at) => !has(now[addressOf(at)], 1))
        assert.deepEqual(down, [])
        return now
      })
      const result = await client.apply(
        configWith(([, after]) => after, ['192.0.2.1/32', '192.0.2.2/32']),
      )
      assert.ok(result.kind === 'applied', JSON.stringify(result))
      const predicted = new Set(result.resets.map(({ neighbor }) => neighbor))
      const late = new Set(result.late?.map(({ neighbor }) => neighbor))
      // The second route tells that FRR has handled the change, where the session has not ended.
      const wasReset = await eventually(async () => {
        const now = await seen()
        return EDITS.map((edit, at) => {
          const [old, one] = [before[addressOf(at)]!, now[addressOf(at)]]
          const isReset = one?.bgpState !== 'Established' || one.portLocal !== old.portLocal
          assert.ok(isReset || has(one, 2), `${edit}: ${JSON.stringify(one)?.slice(0, 200)}`)
          return isReset
        })
      })
      const found = EDITS.map((edit, at) => [edit.join(' → '), wasReset[at]])
      const expected = EDITS.map((edit, at) => [edit.join(' → '), predicted.has(addressOf(at))])
      assert.deepEqual(found, expected)
      const isLate = (edit: Edit) => late.has(addressOf(EDITS.indexOf(edit)))
      const kept = EDITS.filter(isLate).map(([, after]) => after.split(' ')[0])
      assert.ok(
        ['timers', 'port', 'tcp-mss'].every((one) => kept.includes(one)),
        kept.join(),
      )
    })

    test('FRR runs the timers of frr.conf: a restarted speaker sends nothing, and no setting waits', async () => {
      await using site = await openSite(version)
      // holdTime and keepaliveTime. The router proposes a hold time of 90 s.
      const times = [
        '30 15',
        '31 15',
        '32 32',
        '3 2',
        '30 5',
        '180 10',
        '65535 30000',
        '30 0',
        '0 0',
      ]
      const addresses = times.map((_, at) => `10.9.0.${at + 2}`)
      const far = addresses.map((one) => `${one}/24`)
      const { netns, router } = await site.addPair({ node: ['10.9.0.1/24'], router: far })
      await site.startWitness({ netns: router, asn: 64513 })
      const peers = times.map((text, at) => {
        const [holdTime, keepaliveTime] = text.split(' ').map((one) => `${one}s`)
        const spec = { myASN: 64512, peerASN: 64513, connectTime: '1s', holdTime, keepaliveTime }
        return peer(text.replace(' ', '-'), { ...spec, peerAddress: addresses[at] })
      })
      const plan = planOf(world([node('n1'), ...peers]))
      const first = await addPlannedNode(site, netns)
      assert.equal((await first.apply(plan)).kind, 'applied')
      const second = site.use(await Node.attach(first.frr))
      assert.equal((await second.apply(plan)).kind, 'unchanged')

      const log = pino({ level: 'silent' })
      const observer = site.use(new Observer({ runDir: first.frr.runDir, log }))
      observer.start()
      await eventually(() => {
        const up = observer.observed.sessions.filter(({ isUp }) => isUp)
        assert.equal(up.length, times.length)
      })
      const sessions = peerSessions(plan.frr, observer.observed)
      const holding = (name: string) => Math.min(90, Number(name.split('-')[0]))
      for (const { name, holdTime, pending } of sessions) {
        assert.deepEqual([name, holdTime?.seconds, pending], [name, holding(name), undefined])
      }
    })
  })
}
