// Measures how long a node keeps a session after its link has gone silent: from the cut until bgpd ends the
// session, with BFDProfile objects on the node and the same timers on the router. It polls bgpd's socket every few
// milliseconds. The time that the cut itself takes is included.

import { join } from 'node:path'
import { Vty } from '../src/frr/daemons/vty.ts'
import { openBfdSite } from '../test/net/support/bfd-site.ts'
import { imageFrr } from '../test/support/site/frr-versions.ts'
import { until } from '../tools/lab/until.ts'
import type { Bench, BenchOptions, Row } from './measure.ts'

export const bench: Bench = {
  about: 'from a silent link to the end of the session, with BFD',
  whyNot: async () => (await imageFrr()).missing,
  run: async (options) => {
    const rows: Row[] = []
    for (const intervalMs of [300, 50]) {
      options.say(`BFD with ${intervalMs} ms × 3`)
      const samples = await measureWith(intervalMs, options)
      rows.push({ what: `BFD with ${intervalMs} ms × 3`, unit: 'ms', samples })
    }
    return rows
  },
}

const PATIENCE = { timeoutMs: 30_000, everyMs: 3 }

async function measureWith(ms: number, { quick }: BenchOptions): Promise<number[]> {
  await using site = await openBfdSite(await imageFrr())
  await site.apply({ receiveInterval: ms, transmitInterval: ms, detectMultiplier: 3 }, [
    ...[`transmit-interval ${ms}`, `receive-interval ${ms}`, 'detect-multiplier 3'],
  ])
  await using vty = await Vty.open(join(site.node.frr.runDir, 'bgpd.vty'))
  await vty.request('enable')
  const isEstablished = async () =>
    /"bgpState":"Established"/.test((await vty.request('show bgp neighbors json')).text)
  const samples: number[] = []
  for (let round = 0; round < (quick ? 5 : 20); round++) {
    await until('the sessions of BGP and BFD are up', () => site.isWatched(), PATIENCE)
    const start = performance.now()
    await site.cut()
    await until('bgpd has ended the session', async () => !(await isEstablished()), PATIENCE)
    samples.push(performance.now() - start)
    await site.heal()
  }
  return samples
}
