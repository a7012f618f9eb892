// Measures three idle members of `ferrule vip`, and then a flood of ARP requests, beside the last release.
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { address } from '../src/net/address.ts'
import { openVipSite, type VipSite } from '../test/net/support/vip-site.ts'
import { Component } from '../test/support/site/component-process.ts'
import { macOf } from '../tools/lab/netns.ts'
import type { TaskOptions } from './layer2-client.ts'
import { type Bench, besideOthers, type Row } from './measure.ts'
import { buildProgram, LAST_RELEASE } from './program.ts'

const SETTLE_MS = 40_000
const IDLE_MS = 40_000
const FLOOD_MS = 10_000

interface RunningSite {
  readonly site: VipSite
  readonly members: readonly Component[]
}

export const bench: Bench = {
  about: `ferrule vip beside ${LAST_RELEASE}: idle cost, and a flood`,
  whyNot: async () => (process.getuid?.() === 0 ? undefined : 'network namespaces need root'),
  run: async () => {
    await using stack = new AsyncDisposableStack()
    const sites = [await startSite(stack), await startSite(stack, LAST_RELEASE)]
    await delay(SETTLE_MS)
    const rows = await Promise.all(sites.map(measureIdle))
    for (const [at, site] of sites.entries()) rows[at]!.push(...(await measureFlood(site)))
    return besideOthers(rows, [LAST_RELEASE])
  },
}

async function startSite(
  stack: AsyncDisposableStack,
  release?: typeof LAST_RELEASE,
): Promise<RunningSite> {
  const program = [await stack.use(await buildProgram(release)).command()]
  const site = stack.use(await openVipSite([4]))
  const members = site.nodes.map((node) => new Component({ ...node, dir: site.dir, program }))
  for (const node of site.nodes) await node.startServer()
  for (const member of members) await member.start()
  await site.settled()
  return { site, members }
}

async function measureIdle({ members }: RunningSite): Promise<Row[]> {
  const shares = members.map(async (member) => {
    const before = await member.cpuMs()
    await delay(IDLE_MS)
    return (100 * ((await member.cpuMs()) - before)) / IDLE_MS
  })
  const samples = await Promise.all(shares)
  const memory = await Promise.all(members.map((member) => member.memoryMb()))
  return [
    { what: 'idle member, share of a core', unit: '%', samples },
    { what: 'resident memory', unit: 'MB', samples: memory },
  ]
}

async function measureFlood({ site, members }: RunningSite): Promise<Row[]> {
  await site.startClient()
  await site.served(await site.holder())
  const options: TaskOptions = {
    task: { kind: 'flood', targets: [Number(address(site.addresses[0]!).bits)], forMs: FLOOD_MS },
    index: Number(await site.client.exec(['cat', '/sys/class/net/eth0/ifindex'])),
    mac: macOf('client', 'eth0'),
  }
  const since = Date.now()
  const client = join(import.meta.dirname, 'layer2-client.ts')
  const printed = await site.client.exec([process.execPath, client, JSON.stringify(options)])
  const gapMs = site.gapSince(since)
  const logs = await Promise.all(members.map((member) => member.log()))
  const deaths = logs.filter((log) => log.includes('"event":"revived"')).length
  return [
    {
      what: 'a flood of ARP requests: answers',
      unit: '/s',
      samples: [Number(printed.split('\n')[1])],
    },
    { what: 'a flood: longest time without the API server', unit: 'ms', samples: [gapMs] },
    { what: 'a flood: called dead by mistake', unit: 'members', samples: [deaths] },
  ]
}
