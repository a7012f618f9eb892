// Measures how long a new Service takes to reach frr.conf in the largest cluster of `main.ts`, while it keeps changing. The API
// servers share the machine's cores and at times need seconds for a request, so their time has rows of its own.
import { setTimeout as delay } from 'node:timers/promises'
import { skipWithoutCluster } from '../../test/cluster/support/cluster.ts'
import type { Bench, Row } from '../measure.ts'
import { grow, sizeOf } from './growth.ts'
import { begin, changing, LOOK_MS, ROLES } from './phases.ts'
import { openSite, type Site } from './site.ts'

/** So that a delay of more than two seconds meets a Service. */
const SERVICES_PER_SECOND = 0.5

export const bench: Bench = {
  about: 'from a new Service to frr.conf, among 5,000 nodes and 15,000 Services',
  whyNot: async () => (await skipWithoutCluster()) || undefined,
  run: async ({ quick, say }) => {
    const size = sizeOf(quick ? 100 : 5000)
    await using site = await openSite()
    say(`creating ${size.nodes} nodes and ${size.services} Services`)
    await grow(site, size)
    say('starting the components')
    await begin(site, size)
    await site.useBothServers()
    say('measuring')
    const rows: Row[] = []
    await changing(
      site,
      { size, servicesPerSecond: SERVICES_PER_SECOND, say },
      async (journeys) => {
        const usage = ROLES.map((role) => measureUsage(site, role, quick ? 20_000 : 180_000))
        rows.push(...(await Promise.all(usage)).flat())
        await journeys.finish()
        rows.push(
          { what: 'a new Service, until frr.conf', unit: 'ms', samples: journeys.toFile },
          {
            what: 'of that: until the API server has answered',
            unit: 'ms',
            samples: journeys.toAnswer,
          },
          {
            what: 'of that: from its answer to frr.conf',
            unit: 'ms',
            samples: journeys.afterAnswer,
          },
        )
      },
    )
    return rows
  },
}

async function measureUsage(site: Site, role: (typeof ROLES)[number], ms: number): Promise<Row[]> {
  const { component } = site.machines[role]
  const started = performance.now()
  const cpuMsBefore = await component.cpuMs()
  const memory: number[] = []
  while (performance.now() - started < ms) {
    await delay(LOOK_MS)
    memory.push(await component.memoryMb())
  }
  const share = ((await component.cpuMs()) - cpuMsBefore) / (performance.now() - started)
  return [
    { what: `${role}, resident memory`, unit: 'MB', samples: memory },
    { what: `${role}, share of a core`, unit: '%', samples: [share * 100] },
  ]
}
