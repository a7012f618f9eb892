import assert from 'node:assert/strict'
import test from 'node:test'
import { Metrics } from './record.ts'

async function layer2Lines(metrics: Metrics): Promise<string[]> {
  const lines = (await metrics.text()).split('\n')
  return lines.filter((line) => /^(?:metallb|ferrule)_layer2_/.test(line))
}

test('layer 2: an address has series only while this node answers for it', async () => {
  const metrics = new Metrics({ speaker: true })
  const one = { address: '192.0.2.1', requests: 5, responses: 4, gratuitous: 10, conflicts: 1 }
  let counted = [one]
  metrics.observeLayer2({
    counters: () => counted,
    frames: () => ({ answered: 4, 'not-ours': 7 }),
    restarts: () => 1,
  })
  const ofAll = [
    'ferrule_layer2_frames_total{outcome="answered"} 4',
    'ferrule_layer2_frames_total{outcome="not-ours"} 7',
    'ferrule_layer2_restarts_total 1',
  ]
  assert.deepEqual(await layer2Lines(metrics), [
    'metallb_layer2_requests_received{ip="192.0.2.1"} 5',
    'metallb_layer2_responses_sent{ip="192.0.2.1"} 4',
    'metallb_layer2_gratuitous_sent{ip="192.0.2.1"} 10',
    'ferrule_layer2_conflicts_total{ip="192.0.2.1"} 1',
    ...ofAll,
  ])
  counted = []
  assert.deepEqual(await layer2Lines(metrics), ofAll)
})

async function gossipLines(metrics: Metrics): Promise<string[]> {
  const lines = (await metrics.text()).split('\n')
  return lines.filter((line) => line.startsWith('ferrule_gossip_'))
}

test('gossip: each scrape reads the present members and counters', async () => {
  const states = ['alive', 'alive', 'suspect', 'dead']
  const counted = {
    health: 2,
    lines: 1,
    packetsIn: 10,
    packetsOut: 11,
    streamsIn: 3,
    dropped: { 'no-key': 4 },
    happened: { joined: 2, notSent: 1 },
  }
  const metrics = new Metrics({ speaker: true })
  metrics.observeGossip({
    list: () => states.map((state) => ({ state })),
    counters: () => counted,
  })
  const before = [
    'ferrule_gossip_members{state="alive"} 2',
    'ferrule_gossip_members{state="suspect"} 1',
    'ferrule_gossip_members{state="dead"} 1',
    'ferrule_gossip_members{state="left"} 0',
    'ferrule_gossip_health_score 2',
    'ferrule_gossip_lines 1',
    'ferrule_gossip_packets_total{direction="received"} 10',
    'ferrule_gossip_packets_total{direction="sent"} 11',
    'ferrule_gossip_connections_total 3',
    'ferrule_gossip_dropped_total{reason="no-key"} 4',
    'ferrule_gossip_events_total{event="joined"} 2',
    'ferrule_gossip_events_total{event="notSent"} 1',
  ]
  assert.deepEqual(await gossipLines(metrics), before)
  counted.packetsIn = 12
  states.push('left')
  const after = await gossipLines(metrics)
  assert.ok(after.includes('ferrule_gossip_packets_total{direction="received"} 12'))
  assert.ok(after.includes('ferrule_gossip_members{state="left"} 1'))
})

test('gossip: without gossip there are no series', async () => {
  assert.deepEqual(await gossipLines(new Metrics({ speaker: true })), [])
})
