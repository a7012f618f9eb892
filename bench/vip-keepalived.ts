// Gives two equal sites the same drawn faults, one with `ferrule vip` and one with keepalived.
import { startSite, useKeepalived } from '../test/net/support/keepalived.ts'
import { VIP_FAULTS, type VipFault } from '../test/net/support/vip-faults.ts'
import { openVipSite, REQUEST_EVERY_MS, type VipSite } from '../test/net/support/vip-site.ts'
import { seededRandom } from '../test/sim/random.ts'
import { eventually } from '../test/support/harness/eventually.ts'
import { SEED } from '../test/support/harness/seed.ts'
import { type Bench, median, type Row } from './measure.ts'

const FAULTS = 50
/** Each move of either program may catch a request under way, and a fault with its repair may cause two moves. */
const RESOLUTION_MS = 2 * REQUEST_EVERY_MS

interface FaultCost {
  readonly kind: string
  readonly ferruleMs: number
  readonly keepalivedMs: number
}

export const bench: Bench = {
  about: 'ferrule vip beside keepalived: the time without an API server for each kind of fault',
  whyNot: async () => (process.getuid?.() === 0 ? undefined : 'network namespaces need root'),
  run: async ({ quick, wants }) => {
    await using ferrule = await openVipSite([4, 6])
    await using keepalived = await openVipSite([4, 6])
    useKeepalived(keepalived)
    await Promise.all([ferrule, keepalived].map(startSite))
    const random = seededRandom(SEED)
    const kinds = Object.entries(VIP_FAULTS).filter(([kind]) => wants(kind))
    const drawn = quick ? [...kinds] : [...kinds, ...kinds]
    while (!quick && drawn.length < FAULTS) drawn.push(random.oneOf(kinds))
    const costs: FaultCost[] = []
    while (drawn.length > 0) {
      const [kind, fault] = drawn.splice(random.whole(0, drawn.length - 1), 1)[0]!
      await ferrule.settled().catch(ferrule.withLogs)
      // Each fault comes at another moment between two checks.
      await ferrule.askFor(random.next())
      const [ferruleMs, keepalivedMs] = await Promise.all([
        costOf(fault, ferrule),
        costOf(fault, keepalived),
      ])
      costs.push({ kind, ferruleMs, keepalivedMs })
    }
    return [...Map.groupBy(costs, ({ kind }) => kind)].map(([kind, alike]) => rowOf(kind, alike))
  },
}

/** No kind of fault may cost more than with keepalived. */
function rowOf(what: string, costs: readonly FaultCost[]): Row {
  const baseline = { what: 'keepalived', samples: costs.map(({ keepalivedMs }) => keepalivedMs) }
  const samples = costs.map(({ ferruleMs }) => ferruleMs)
  return { what, unit: 'ms', samples, baseline, budget: median(baseline.samples) + RESOLUTION_MS }
}

/** The time without an API server, during the fault and after its repair. */
async function costOf(fault: VipFault, site: VipSite): Promise<number> {
  const holder = await eventually(() => site.holder()).catch(site.withLogs)
  // No fault pays for the one before.
  await site.client.ip('neigh flush all')
  await site.served(holder).catch(site.withLogs)
  const since = Date.now()
  const repair = await fault(site, holder)
  await site.askFor(7)
  const beforeRepair = site.lostSince(since)
  await repair()
  // The way back from a bridge only cleans up. keepalived 2.2 then takes the port for deleted, and needs a restart.
  const isCleanUp = fault === VIP_FAULTS['the addresses move to a bridge']
  if (isCleanUp) {
    await holder.vip.kill('SIGTERM')
    await holder.vip.start()
  }
  await site.askFor(5)
  return isCleanUp ? beforeRepair : site.lostSince(since)
}
