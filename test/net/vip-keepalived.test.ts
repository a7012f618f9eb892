// Drill: vip. Alone. Two equal sites get the same drawn faults, one with `ferrule vip` and one with keepalived.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { seededRandom } from '../sim/random.ts'
import { eventually } from '../support/harness/eventually.ts'
import { assertWithinLimit } from '../support/harness/limit.ts'
import { SEED } from '../support/harness/seed.ts'
import { skipOutsideCi } from '../support/harness/skip.ts'
import { Component } from '../support/site/component-process.ts'
import { VIP_FAULTS, type VipFault } from './support/vip-faults.ts'
import { openVipSite, REQUEST_EVERY_MS, type VipSite } from './support/vip-site.ts'

const skip = skipOutsideCi(process.getuid?.() !== 0 && 'network namespaces need root')
const FAULTS = 50
/** Each move of either program may catch a request under way, and a fault with its repair may cause two moves. */
const RESOLUTION_MS = 2 * REQUEST_EVERY_MS

/** The same rules as Ferrule's check, as often as keepalived can. */
const configOf = ({ dir, addresses }: VipSite, priority: number) => `
global_defs {
  script_user root
}
vrrp_script api {
  script "/usr/bin/curl -sf --noproxy kubernetes --max-time 2 --cacert ${dir}/ca.crt --resolve kubernetes:6443:127.0.0.1 https://kubernetes:6443/readyz"
  interval 1
  timeout 2
  fall 3
  rise 2
}
vrrp_sync_group both {
  group {
    api0
    api1
  }
  track_script {
    api
  }
}
${addresses.map((address, at) => instanceOf(`api${at}`, address, priority)).join('')}`

const instanceOf = (name: string, address: string, priority: number) => `
vrrp_instance ${name} {
  interface eth0
  virtual_router_id 51
  priority ${priority}
  advert_int 1
  nopreempt
  virtual_ipaddress {
    ${address}
  }
}
`

function useKeepalived(site: VipSite) {
  const { dir } = site
  for (const node of site.nodes) {
    const { name, netns } = node
    site.folder.write(`${name}.conf`, configOf(site, 175 - 25 * node.host))
    const program = ['keepalived', '--dont-fork', '--vrrp', '--log-console', '--no-syslog']
    const args = [
      `--use-file=${dir}/${name}.conf`,
      `--pid=${dir}/${name}.pid`,
      `--vrrp_pid=${dir}/${name}-vrrp.pid`,
    ]
    node.vip = new Component({ netns, dir, name, program, args })
  }
}

async function start(site: VipSite) {
  for (const node of site.nodes) await Promise.all([node.startServer(), node.vip.start()])
  await site.startClient()
  await site.served(await eventually(() => site.holder())).catch(site.withLogs)
  // The first requests still run into their time limit.
  await site.askFor(1)
}

/** The time without an API server, during the fault and after its repair. */
async function costOf(fault: VipFault, site: VipSite) {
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

test(`no kind of fault costs more than with keepalived (SEED=${SEED})`, { skip }, async (t) => {
  await using ferrule = await openVipSite([4, 6])
  await using keepalived = await openVipSite([4, 6])
  const sites = [ferrule, keepalived]
  useKeepalived(keepalived)
  await Promise.all(sites.map(start))
  const random = seededRandom(SEED)
  const kinds = Object.entries(VIP_FAULTS)
  const drawn = [...kinds, ...kinds]
  while (drawn.length < FAULTS) drawn.push(random.oneOf(kinds))
  const results = []
  while (drawn.length > 0) {
    const [kind, fault] = drawn.splice(random.whole(0, drawn.length - 1), 1)[0]!
    await ferrule.settled().catch(ferrule.withLogs)
    // Each fault comes at another moment between two checks.
    await ferrule.askFor(random.next())
    results.push({ kind, costs: await Promise.all(sites.map((site) => costOf(fault, site))) })
  }
  const worse = []
  for (const [kind, alike] of Map.groupBy(results, ({ kind }) => kind)) {
    const mean = (site: number) =>
      Math.round(alike.reduce((sum, { costs }) => sum + costs[site]!, 0) / alike.length)
    t.diagnostic(`${kind}, ${alike.length} times: Ferrule ${mean(0)} ms, keepalived ${mean(1)} ms`)
    if (mean(0) > mean(1) + RESOLUTION_MS) worse.push(...alike)
  }
  assert.equal(worse.length, 0, JSON.stringify(worse))
})

test('Ferrule replaces keepalived node by node, the holder last', { skip }, async (t) => {
  await using site = await openVipSite([4, 6])
  const members = new Map(site.nodes.map((node) => [node, node.vip]))
  useKeepalived(site)
  await start(site)
  const [holder, since] = [await site.holder(), Date.now()]
  for (const node of site.without(holder)) {
    await node.vip.kill('SIGTERM')
    await members.get(node)!.start()
    await eventually(async () =>
      assert.match((await node.status()).message, new RegExp(`${holder.mac} answers`)),
    )
  }
  await site.askFor(10)
  assert.equal(site.lostSince(since), 0)
  await holder.vip.kill('SIGTERM')
  await members.get(holder)!.start()
  await site.served(await site.settled())
  const what = 'no answer when the last keepalived stops'
  assertWithinLimit(t, { what, value: site.lostSince(since), limit: 10_000, unit: 'ms' })
})
