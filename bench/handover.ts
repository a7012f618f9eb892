// Measures the throughput of a connection that the hand-over passes to its former node, beside that of a direct one.
import assert from 'node:assert/strict'
import { allReady, allReport } from '../test/net/support/handover-checks.ts'
import { type HandoverSite, openHandoverSite, ROUTED } from '../test/net/support/handover-site.ts'
import type { NodeName } from '../test/nodes/support/network.ts'
import type { Bench, Row } from './measure.ts'

const TRANSFER_BYTES = 100e6

export const bench: Bench = {
  about: 'a passed connection beside a direct one, over veth',
  whyNot: async () => (process.getuid?.() === 0 ? undefined : 'network namespaces need root'),
  run: async ({ quick }) => {
    const racks = { hasRacks: true, hasUdp: true }
    await using site = await openHandoverSite(['--handover=10m'], {}, racks)
    await allReport(site, 'Ready')
    await allReady(site)
    const pairs = quick ? 5 : 45
    return [
      { what: 'passed on the link', ...(await measure(site, 'n2', pairs)) },
      { what: 'passed through the tunnel', ...(await measure(site, 'n3', pairs)) },
    ]
  },
}

/** The connection ends at n1. The machine's speed drifts, so direct and passed transfers take turns. */
async function measure(
  site: HandoverSite,
  heir: NodeName,
  pairs: number,
): Promise<Omit<Row, 'what'>> {
  await site.route('n1')
  const talk = await site.connect(ROUTED.v4)
  async function speedThrough(first: NodeName): Promise<number> {
    await site.route(first)
    const megabytesPerSecond = Number(await talk.send(TRANSFER_BYTES))
    assert.ok(Number.isFinite(megabytesPerSecond), 'the connection broke')
    return 8 * megabytesPerSecond
  }
  const direct: number[] = []
  const passed: number[] = []
  for (let pair = 0; pair < pairs; pair++) {
    direct.push(await speedThrough('n1'))
    passed.push(await speedThrough(heir))
  }
  talk.close()
  return { unit: 'Mbit/s', samples: passed, baseline: { what: 'direct', samples: direct } }
}
