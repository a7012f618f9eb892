// Runs the plan of each case folder in a real FRR, with BGP receivers as the neighbors. Each receiver must
// get exactly the routes that the case's `peers.yaml` lists.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { worldOfCase } from '../support/objects/case-options.ts'
import { worldOfFiles } from '../support/objects/world-of-files.ts'
import { type FrrVersion, frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { type CaseReceiver, CaseReceivers } from './support/case-receivers.ts'
import { type CaseRouter, caseRoutersOf } from './support/case-routers.ts'
import { type Case, casesWithPeers } from './support/expectation.ts'
import { planOf } from './support/node.ts'
import { oneMoreOn, planAfterwards } from './support/one-more.ts'
import { type Testbed, Testbeds } from './support/testbeds.ts'

// Consecutive cases with the same routers keep their sessions.
const CASES = casesWithPeers()
  .filter(({ witness }) => witness === 'receiver')
  .sort((a, b) => (routersOf(a) < routersOf(b) ? -1 : 1))

function routersOf({ network, routers }: Case): string {
  const asns = Object.entries(routers).map(([name, { asn, sees }]) => [name, asn, sees.asn])
  return JSON.stringify([network, asns])
}

/** A case mostly waits for its sessions, so several nodes share the cases. */
const NODES = 3
const SHARES = Map.groupBy(CASES, (_, at) => Math.floor((at * NODES) / CASES.length))

for (const version of await frrVersions()) {
  const options = { skip: skipOf(version), concurrency: NODES }
  suite(`routes that neighbours receive from ${version.name}`, options, () => {
    for (const [at, cases] of SHARES) {
      suite(`node ${at + 1}`, { concurrency: 1 }, () => addTests(version, cases))
    }
  })
}

function addTests(version: FrrVersion, cases: readonly Case[]): void {
  let testbeds: Testbeds
  const receivers = new Map<Testbed, CaseReceivers>()
  before(async () => {
    testbeds = await Testbeds.open(version)
  })
  after(async () => {
    for (const one of receivers.values()) await one[Symbol.asyncDispose]()
    await testbeds?.[Symbol.asyncDispose]()
  })
  for (const one of cases) {
    test(one.name, async () => {
      const testbed = await testbeds.on(one.network)
      const present = receivers.get(testbed) ?? new CaseReceivers()
      receivers.set(testbed, present)
      await runCase(one, testbed, present)
    })
  }
}

async function runCase(
  one: Case,
  { network, node }: Testbed,
  receivers: CaseReceivers,
): Promise<void> {
  const plan = planOf(worldOfCase(...one.dirs))
  const routers = caseRoutersOf(one, plan, network)
  // If a router is replaced while its session is up, the node waits before it connects to the new one.
  // Removing all peers first avoids that wait.
  if (receivers.mustReplace(routers)) await node.apply(planOf(worldOfFiles()))
  const listening: [CaseReceiver, CaseRouter][] = []
  for (const router of routers) listening.push([await receivers.open(router), router])

  await node.apply(plan)
  for (const [receiver] of listening) await receiver.hasExpectedRoutes()
  assert.equal((await node.apply(plan)).kind, 'unchanged', 'FRR already runs this plan')

  await node.apply(planAfterwards(one))
  for (const [receiver, { session }] of listening) {
    const rest = oneMoreOn(session.families)
    await receiver.hasOnly(rest)
    receiver.assertNoWrongUpdate(rest)
  }
}
