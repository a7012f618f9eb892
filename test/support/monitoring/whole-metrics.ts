// The metrics of each process with at least one sample in every series, as if every
// feature were in use.
import { readBfdCounters, readCounters } from '../../../src/frr/sessions/parse.ts'
import type { PeerSession } from '../../../src/frr/sessions/sessions.ts'
import { Metrics } from '../../../src/metrics/record.ts'
import { openVipMetrics } from '../../../src/metrics/record-vip.ts'
import { planController } from '../../../src/reconciler/controller/plan.ts'
import { planSpeaker } from '../../../src/reconciler/speaker/plan.ts'
import {
  bgpAd,
  l2Ad,
  node,
  PLAN_FLAGS,
  peer,
  pool,
  service,
  slice,
  world,
} from '../objects/build.ts'

const POOL = pool('p', { addresses: ['192.0.2.1/32', '2001:db8::/126'], retainFor: '1h' })
const PROBLEM = { kind: 'BGPPeer', namespace: '', name: '', path: '', code: '', message: '' }
const layer2 = {
  counters: () => [
    { address: '192.0.2.1', requests: 1, responses: 1, gratuitous: 1, conflicts: 1 },
  ],
  frames: () => ({ answered: 1 }),
  restarts: () => 1,
}
const members = {
  list: () => [{ state: 'alive' }],
  counters: () => ({
    health: 1,
    lines: 2,
    packetsIn: 1,
    packetsOut: 1,
    streamsIn: 1,
    dropped: { badKey: 1 },
    happened: { joined: 1 },
  }),
}

export async function wholeMetrics() {
  const [controller, speaker] = [controllerMetrics(), speakerMetrics()]
  const figures = {
    held: { '192.0.2.1': 1 },
    standbys: { '192.0.2.1': 1 },
    checks: { passed: 1 },
    takeovers: 1,
    isHealthy: true,
    healthyOthers: 1,
  }
  const vip = await openVipMetrics(() => figures, { layer2, gossip: { members } }).metrics()
  return { controller: await controller.text(), speaker: await speaker.text(), vip }
}

function controllerMetrics(): Metrics {
  const metrics = new Metrics({ controller: true })
  const waiting = ['a', 'b'].map((name) => service(name, { clusterIP: '10.96.0.1' }))
  metrics.recordController(planController(world([POOL, ...waiting])))
  recordShared(metrics)
  return metrics
}

function speakerMetrics(): Metrics {
  const metrics = new Metrics({ speaker: true })
  const served = service(
    'web',
    { clusterIP: '10.96.0.1', externalTrafficPolicy: 'Local' },
    { ips: ['192.0.2.1'] },
  )
  const endpoints = slice('web', [{ nodeName: 'n1', addresses: ['10.1.0.1'] }])
  const objects = [
    POOL,
    bgpAd('a', { weightByEndpoints: true }),
    l2Ad('b'),
    peer('tor'),
    node('n1'),
    served,
    endpoints,
  ]
  const own = { node: 'n1', hostname: 'n1', ...PLAN_FLAGS }
  const conflicts = [
    { node: 'n1', address: '192.0.2.1', interface: 'eth0', mac: '', isSilent: true },
  ]
  const plan = { ...planSpeaker({ ...world(objects), ...own }), conflicts }
  metrics.recordSpeaker(plan, { isRejected: true, isConfirmed: true })
  metrics.recordReload({ ms: 10, commands: 3, resets: 1, isDrift: true })
  metrics.observeLayer2(layer2)
  metrics.recordConditions([
    { type: 'HandoverReady', status: 'True', reason: 'Ready', message: '' },
  ])
  metrics.observeHandover({ counters: () => ({ passed: 1 }) })
  metrics.observeGossip(members)
  metrics.observeSessions({
    sessions: () => [SESSION],
    silent: () => new Map(),
    counters: async () => ({ sessions: readCounters(NEIGHBORS), bfd: readBfdCounters(PACKETS) }),
  })
  recordShared(metrics)
  return metrics
}

function recordShared(metrics: Metrics): void {
  metrics.recordChanges(3)
  metrics.recordProblems([PROBLEM])
  metrics.recordFailure()
  metrics.observeApi({
    requests: new Map([['GET nodes 200', 1]]),
    events: () => ({ sent: 1, dropped: 1, lost: 1 }),
  })
}

const SESSION: PeerSession = {
  vrf: 'default',
  peer: '10.0.0.1',
  name: 'tor',
  port: 179,
  families: [4],
  connectSeconds: 5,
  isUp: true,
  state: 'Established',
  established: 2,
  dropped: 1,
  sent: { 4: 1, 6: 0 },
  wanted: { 4: 1, 6: 0 },
  bfd: { profile: 'fast', status: 'up' },
}
const NEIGHBORS = JSON.stringify({
  default: { '10.0.0.1': { bgpState: 'Established', messageStats: { totalSent: 9 } } },
})
const PACKETS = JSON.stringify([{ peer: '10.0.0.1', 'session-up': 1 }])
