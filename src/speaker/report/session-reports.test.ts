// Proves that the speaker reports the sessions that FRR shows in its log, in events and in status objects.
import assert from 'node:assert/strict'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import test from 'node:test'
import { parse } from 'yaml'
import { attempt } from '../../../test/support/frr/attempt.ts'
import { eventually } from '../../../test/support/harness/eventually.ts'
import { temporaryFolder } from '../../../test/support/harness/folder.ts'
import {
  bgpAd,
  build,
  NAMESPACE,
  node,
  peer,
  pool,
  service,
  slice,
  world,
} from '../../../test/support/objects/build.ts'
import { machine } from '../../../test/support/objects/machine.ts'
import { FakeObserver, startSpeaker } from '../../../test/support/processes/start-speaker.ts'
import type { BgpSession, SessionCounters } from '../../frr/sessions/sessions.ts'
import type { ObjectEvent } from '../../kube/write/event-book.ts'
import type { InterfaceWatchOptions } from '../../net/interfaces.ts'
import { CauseWatch } from '../bgp/cause-watch.ts'

const AT = '10.0.0.1'
const place = { vrf: 'default', peer: AT }
const up: BgpSession = {
  ...place,
  state: 'Established',
  isUp: true,
  upAt: 1_767_225_600_000,
  established: 1,
  dropped: 0,
  sent: { 4: 1, 6: 0 },
}
const down: BgpSession = { ...up, state: 'Idle', isUp: false, dropped: 1, sent: { 4: 0, 6: 0 } }
const web = [
  service('web', {}, { ips: ['192.0.2.1'] }),
  slice('web', [{ nodeName: 'n1', addresses: ['10.1.0.1'] }]),
]
const tor = (spec = {}) => peer('tor', spec, { uid: 'tor-uid' })
const BASE = [node('n1'), pool('p', ['192.0.2.0/24']), bgpAd('a'), ...web]
const given = (...more: Parameters<typeof world>[0]) => world([...BASE, ...more])

/** Starts a speaker whose session was up before. */
async function startWithSession(dir: string, { peer: other = tor() } = {}) {
  const observer = new FakeObserver()
  const speaker = startSpeaker(dir, { observer })
  await speaker.component.pass(given(other))
  observer.see({ sessions: [up] })
  await speaker.component.pass(given(other))
  return { ...speaker, observer }
}

/** `peers` and `receivedBy` of each ServiceBGPStatus. */
const bgpStatuses = (files: { path(name: string): string }): string[] => {
  const dir = files.path('.status/ServiceBGPStatus/m')
  if (!existsSync(dir)) return []
  const whole = readdirSync(dir).filter((name) => !name.startsWith('.'))
  return whole.map((name) => {
    const { peers, receivedBy } = parse(readFileSync(`${dir}/${name}`, 'utf8')).status
    return `${peers}:${receivedBy}`
  })
}

test('a speaker that ends does not report that the FRR of its Pod ends, too', async () => {
  using files = temporaryFolder()
  const { component, observer, sessionLog, newEvents } = await startWithSession(files.dir)
  newEvents()
  await component.finish()
  observer.see({ sessions: [down] })
  await component.finish()
  assert.deepEqual(sessionLog(), ['peerAdded tor 10.0.0.1:179', 'sessionUp tor 10.0.0.1:179'])
  assert.deepEqual(newEvents(), [])
})

test('a session that was up before is only logged; its later changes are logged and cause events', async () => {
  using files = temporaryFolder()
  const { component, observer, sessionLog, newEvents } = await startWithSession(files.dir)
  newEvents()
  observer.counted = {
    sessions: [{ ...place, lastReset: 'Hold Timer Expired' } as SessionCounters],
    bfd: [],
  }
  observer.see({ sessions: [down] })
  await component.pass(given(tor()))
  observer.see({ sessions: [{ ...up, established: 2, dropped: 1 }] })
  await component.pass(given(tor()))
  await component.pass(given(tor()))
  await component.finish()
  assert.deepEqual(sessionLog(), [
    'peerAdded tor 10.0.0.1:179',
    'sessionUp tor 10.0.0.1:179',
    'sessionDown tor 10.0.0.1:179 Hold Timer Expired',
    'sessionUp tor 10.0.0.1:179',
  ])
  assert.deepEqual(newEvents(), [
    'sessionDown tor: BGP session of node "n1" with 10.0.0.1:179 went down: Hold Timer Expired',
    'sessionUp tor: BGP session of node "n1" with 10.0.0.1:179 is up',
  ])
})

test('an event names the BGPPeer with its uid, so that kubectl describe shows it', async () => {
  using files = temporaryFolder()
  const { component, observer, involved } = await startWithSession(files.dir)
  observer.see({ sessions: [down] })
  await component.pass(given(tor()))
  await component.finish()
  const expected: ObjectEvent['involved'] = {
    apiVersion: 'metallb.io/v1beta2',
    kind: 'BGPPeer',
    namespace: NAMESPACE,
    name: 'tor',
    uid: 'tor-uid',
  }
  assert.deepEqual(involved().at(-1), expected)
})

test('the log names a bgpd that has ended as the reason why a session is down', async () => {
  using files = temporaryFolder()
  const { component, observer, sessionLog } = await startWithSession(files.dir)
  observer.see({ sessions: [], silent: new Map([['bgpd', 'cannot reach FRR']]) })
  await component.pass(given(tor()))
  assert.deepEqual([...component.silent()], [['bgpd', 'cannot reach FRR']])
  assert.equal(component.sessions()[0]!.isUp, false)
  await component.finish()
  assert.equal(sessionLog().at(-1), 'sessionDown tor 10.0.0.1:179 cannot reach FRR')
})

test('while FRR hangs, a pass waits, but the log and the events report that at once', async () => {
  using files = temporaryFolder()
  const { component, observer, frr, sessionLog, newEvents } = await startWithSession(files.dir)
  const hanging = Promise.withResolvers<void>()
  frr.stuck = hanging.promise
  const pass = component.pass(given(tor()))
  const lastSeen = { sessions: [up], bfd: [] }
  observer.see({ sessions: [], lastSeen, silent: new Map([['bgpd', 'does the daemon hang?']]) })
  await eventually(() => {
    assert.equal(sessionLog().at(-1), 'sessionUnknown tor 10.0.0.1:179 does the daemon hang?')
    assert.match(newEvents().at(-1) ?? '', /^sessionUnknown tor.* FRR does not answer/)
  })
  hanging.resolve()
  await pass
  await component.finish()
})

test('the log says whether a peer was deleted or no longer selects this node', async () => {
  using files = temporaryFolder()
  const { component, sessionLog } = await startWithSession(files.dir)
  const elsewhere = { nodeSelectors: [{ matchLabels: { rack: '2' } }] }
  await component.pass(given(tor(elsewhere)))
  await component.pass(given(tor()))
  await component.pass(given())
  await component.finish()
  assert.deepEqual(sessionLog().slice(2), [
    'peerRemoved tor 10.0.0.1:179 filteredByNodeSelector',
    'peerAdded tor 10.0.0.1:179',
    'sessionUp tor 10.0.0.1:179',
    'peerRemoved tor 10.0.0.1:179 removedFromConfig',
  ])
})

test('the log reports when BFD loses the neighbour', async () => {
  using files = temporaryFolder()
  const fast = build('BFDProfile', 'fast', { spec: {} })
  const observer = new FakeObserver()
  const { component, sessionLog } = startSpeaker(files.dir, { observer })
  const watched = given(fast, tor({ bfdProfile: 'fast' }))
  const bfd = { ...place, multihop: false, status: 'up' }
  const timers = { receiveInterval: 300, transmitInterval: 300, detectMultiplier: 3 }
  await component.pass(watched)
  observer.see({ sessions: [up], bfd: [{ ...bfd, ...timers }] })
  await component.pass(watched)
  observer.see({ bfd: [{ ...bfd, ...timers, status: 'down' }] })
  await component.pass(watched)
  await component.finish()
  assert.equal(sessionLog().at(-1), 'bfdDown tor 10.0.0.1:179')
})

test('a ServiceBGPStatus is written after the first look at FRR, and names the peers that FRR sent the Service', async () => {
  using files = temporaryFolder()
  const observer = new FakeObserver()
  const { component } = startSpeaker(files.dir, { observer })
  await component.pass(given(tor()))
  assert.deepEqual(bgpStatuses(files), [])
  observer.see({ sessions: [up] })
  await eventually(() => assert.deepEqual(bgpStatuses(files), ['tor:tor']))
  await component.finish()
})

test('when FRR keeps sending other prefixes, the speaker asks for them, and reports the answer', async () => {
  using files = temporaryFolder()
  const { component, observer, sessionLog } = await startWithSession(files.dir)
  await eventually(() => assert.deepEqual(bgpStatuses(files), ['tor:tor']))
  observer.sent.set(
    'tor',
    new Map([
      ['192.0.2.98/32', 'local'],
      ['192.0.2.99/32', 'local'],
    ]),
  )
  observer.see({ sessions: [{ ...up, sent: { 4: 2, 6: 0 } }] })
  await eventually(() => assert.deepEqual(bgpStatuses(files), ['tor:']))
  const problems = () =>
    component
      .plan()
      ?.problems.map(({ message }) => message)
      .join() ?? ''
  await eventually(() => assert.match(problems(), /more prefixes than planned: 192.0.2.98.32, 192/))
  assert.ok(sessionLog().some((line) => line.startsWith('sessionFault')))
  await component.finish()
})

test('each session has a BGPSessionState, which is deleted with the session', async () => {
  using files = temporaryFolder()
  const { component } = await startWithSession(files.dir)
  const dir = files.path('.status/BGPSessionState/m')
  const states = () => readdirSync(dir).filter((name) => !name.startsWith('.'))
  await eventually(async () => {
    const [file = ''] = states()
    const { status } = parse(readFileSync(`${dir}/${file}`, 'utf8'))
    assert.deepEqual([status.peer, status.bgpStatus, status.bfdStatus], [AT, 'Established', 'N/A'])
  })
  await component.pass(given())
  await component.finish()
  assert.deepEqual(states(), [])
})

const routers = [{ asn: 64500, vrf: 'green', neighbors: [{ asn: 64501, address: AT }] }]
for (const [object, session] of [
  [tor({ vrf: 'green' }), 'tor'],
  [
    build('FRRConfiguration', 'tor', { spec: { bgp: { routers } } }, { uid: 'tor-uid' }),
    `tor/${AT}`,
  ],
] as const) {
  test(`log, event and statuses say once that the node lacks the VRF of a ${object.kind}`, async () => {
    using files = temporaryFolder()
    let watch: InterfaceWatchOptions | undefined
    let now = 0
    const causes = new CauseWatch({
      clock: () => now,
      attempt: async (place) => attempt(place),
      watchMachine: (options) => {
        watch = options
        return { [Symbol.dispose]: () => (watch = undefined) }
      },
    })
    const observer = new FakeObserver()
    const speaker = startSpeaker(files.dir, { observer, causes })
    const { component } = speaker
    observer.see({ sessions: [{ ...down, vrf: 'green', established: 0, dropped: 0 }] })
    await component.pass(given(object))
    speaker.newEvents()
    for (let look = 0; look < 2; look++) {
      now += 10_000
      watch?.onRead(machine({}))
      await new Promise(setImmediate)
      await component.pass(given(object))
    }
    const lack = 'this node has no VRF green'
    assert.equal(component.status().sessions[0]?.cause?.text, lack)
    await eventually(() => {
      const dir = files.path('.status/BGPSessionState/m')
      assert.equal(parse(readFileSync(`${dir}/${readdirSync(dir)[0]}`, 'utf8')).status.cause, lack)
    })
    observer.see({ sessions: [{ ...up, vrf: 'green' }] })
    assert.equal(watch, undefined, 'the watch ends when all sessions are up')
    await component.finish()
    assert.equal(speaker.sessionLog()[1], `sessionFault ${session} ${AT}:179 ${lack}`)
    assert.deepEqual(
      speaker.newEvents().filter((event) => event.startsWith('sessionFault')),
      [
        `sessionFault tor: BGP session of node "n1" with ${AT}:179 in VRF "green" cannot start: ${lack}. To fix: correct vrf, interface or sourceAddress of the peer, set up the node, or leave the node out with nodeSelectors`,
      ],
    )
    assert.partialDeepStrictEqual(speaker.involved().at(-1), { kind: object.kind, uid: 'tor-uid' })
  })
}
