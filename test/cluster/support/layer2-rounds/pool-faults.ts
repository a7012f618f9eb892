// The faults of the drill `layer2` that aim at the optional fields of a pool: the provider's prefix changes or only seems
// to, and a user removes fields.
import assert from 'node:assert/strict'
import { eventually } from '../../../support/harness/eventually.ts'
import { NAMES, type NodeName } from '../objects.ts'
import { delegated, featurePoolsText, isSharer, POOL_FIELDS } from './features.ts'
import { LIMIT_MS, type Round, type RoundFault } from './round.ts'
import { servedAddresses } from './rules.ts'
import type { PrefixState, RoundSite } from './site.ts'

/** The default of `--grace-period-ms`. */
const GRACE_MS = 10_000
/** The next controller loads, and takes the Lease. */
const CONTROLLER_MS = 15_000

export const POOL_FAULTS: readonly RoundFault[] = [
  { name: 'the nodes get a new prefix', play: renumber },
  { name: 'the prefix has accidents', play: disturbPrefix },
  { name: 'the pools lose fields', play: removeFields },
]

async function renumber(round: Round): Promise<void> {
  const { site, random } = round
  const old = site.prefix
  const state = random.oneOf(['deprecated', 'gone'] as const)
  round.notes.push(`the old one is ${state}`)
  const mark = await round.settle()
  const withdrawn = await site.expectPrefix(old + 1)
  try {
    for (const node of NAMES) await site.setPrefix(node, old + 1, 'preferred')
    for (const node of NAMES) await site.setPrefix(node, old, state)
    await round.expect('afterwards', { withdrawn })
    const stays = (address: string) => !address.startsWith(delegated(old + 1))
    round.assertUndisturbed(site.addresses().filter(stays), mark)
  } finally {
    for (const node of NAMES) await site.setPrefix(node, old, 'gone')
  }
}

async function disturbPrefix(round: Round): Promise<void> {
  const { site, random } = round
  const [own, other] = [site.prefix, site.prefix + 1]
  const accidents: [string, readonly NodeName[], PrefixState, PrefixState][] = [
    ['one node is renumbered', [round.drawOwner()], 'gone', 'preferred'],
    ['a second prefix', NAMES, 'preferred', 'preferred'],
    ['only deprecated', NAMES, 'deprecated', 'gone'],
    ['gone', NAMES, 'gone', 'gone'],
  ]
  const withRestart = random.oneOf(accidents)
  const addresses = site.addresses()
  const mark = await round.settle()
  for (const accident of accidents) {
    const [name, nodes, ownState, otherState] = accident
    try {
      for (const node of nodes) {
        await site.setPrefix(node, own, ownState)
        await site.setPrefix(node, other, otherState)
      }
      await untilReported(site, nodes, { [own]: ownState, [other]: otherState })
      await round.expect(name)
      if (accident !== withRestart) continue
      round.notes.push('the controller restarts')
      await site.cluster.controller.kill('SIGTERM')
      await site.cluster.controller.start()
      await round.expectBack([nodes[0]!], { unnoticedMs: CONTROLLER_MS })
    } finally {
      for (const node of nodes) {
        await site.setPrefix(node, other, 'gone')
        await site.setPrefix(node, own, 'preferred')
      }
    }
  }
  await untilReported(site, NAMES, { [own]: 'preferred', [other]: 'gone' })
  round.assertUndisturbed(addresses, mark)
}

/** The speakers report the preferred prefixes, and none of the others. */
async function untilReported(
  site: RoundSite,
  nodes: readonly NodeName[],
  states: Readonly<Record<number, PrefixState>>,
): Promise<void> {
  await eventually(async () => {
    const reports = await site.states()
    for (const node of nodes) {
      const { networks } = reports.find((report) => report.node === node) ?? {}
      for (const [prefix, state] of Object.entries(states)) {
        const text = `${delegated(Number(prefix))}/64`
        const isReported = networks?.some(({ network }) => network === text)
        assert.equal(isReported, state === 'preferred', `${node} reports ${text}, ${state}`)
      }
    }
  }, LIMIT_MS)
}

async function removeFields(round: Round): Promise<void> {
  const { site, random } = round
  const staying = random.oneOf(POOL_FIELDS)
  const without = POOL_FIELDS.filter((field) => field !== staying)
  round.notes.push(`only ${staying} stays`)
  const services = [...site.services]
  const kept = services.flatMap((service) => servedAddresses(service, { without }))
  const withdrawn = site.addresses().filter((address) => !kept.includes(address))
  // The shared address goes to the Pod of the oldest Service.
  const shared = without.includes('localSharing') ? services.find(isSharer)!.addresses : []
  const undisturbed = kept.filter((address) => !shared.includes(address))
  const mark = await round.settle()
  try {
    await site.cluster.apply(featurePoolsText(without))
    // A Service loses an address only after the grace period.
    const times = { unnoticedMs: GRACE_MS, watchMs: GRACE_MS + 2_000 }
    await round.expect('meanwhile', { without, withdrawn, ...times })
    await site.mislead(withdrawn)
  } finally {
    await site.cluster.apply(featurePoolsText())
  }
  await round.expect('afterwards')
  round.assertUndisturbed(undisturbed, mark)
}
