// A real FRR to which a test applies configurations as text.

import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { pino } from 'pino'
import { type ApplyResult, type FrrClient, openFrr } from '../../../src/frr/apply/apply.ts'
import {
  type ConfigTree,
  mergeOwned,
  ownedBy,
  parseTree,
  renderTree,
} from '../../../src/frr/syntax/tree.ts'
import { config } from '../../support/frr/arbitrary-config.ts'
import type { FrrVersion } from '../../support/site/frr-versions.ts'
import { buildSite } from '../../support/site/site.ts'

export const SEED = Number(process.env.SEED ?? 20260401)
const log = pino({ level: 'silent' })

/** One node with FRR on a LAN (192.0.2.11) where a router (192.0.2.1) may listen. */
export const openApplyingNode = (version: FrrVersion) =>
  buildSite(version, async (site) => {
    await site.addMachine('r1', ['192.0.2.1/24'])
    const frr = await site.startFrr(await site.addMachine('n1', ['192.0.2.11/24']))
    const { runDir, configDir } = frr
    /** Opens another client, as after a restart of the speaker. */
    const open = async () => site.use(await openFrr({ runDir, configDir, log }))
    return { net: site.net, frr, edge: await open(), configDir, root: version.root, open }
  })

const owned = (tree: ConfigTree): ConfigTree =>
  mergeOwned([ownedBy('bgpd', tree), ownedBy('bfdd', tree)])

/** FRR orders its lines itself, so equal trees are compared with their lines sorted. */
const sorted = (tree: ConfigTree): string => {
  const path: string[] = []
  const flat: string[] = []
  for (const line of renderTree(owned(tree)).split('\n')) {
    const depth = line.length - line.trimStart().length
    path.length = depth
    path[depth] = line.trim()
    if (!line.trim().startsWith('exit')) flat.push(path.join(' > '))
  }
  return flat.sort().join('\n')
}

export async function assertRuns(edge: FrrClient, text: string): Promise<void> {
  assert.equal(sorted(await edge.running()), sorted(parseTree(text)))
}

export const kindOf = (result: ApplyResult): string =>
  result.kind === 'rejected' ? `${result.line}: ${result.text}` : result.kind

/** Adds a neighbor without an AS number. FRR's grammar accepts it as a peer group, and bgpd rejects it. */
export function breakInTheMiddle(text: string): string {
  const asn = /^router bgp (\d+)$/m.exec(text)?.[1] ?? '64512'
  return `${text}
router bgp ${asn}
 address-family ipv4 unicast
  neighbor 192.0.2.300 activate
`
}

/** Each text is first applied with a line that FRR rejects, and then without it. */
export async function applyDrawnTexts(version: FrrVersion, rounds: number): Promise<void> {
  await using site = await openApplyingNode(version)
  const texts = await fc.sample(config({ vrfs: ['red'], asns: [64512, 64999] }), {
    seed: SEED,
    numRuns: rounds,
  })
  for (const [round, text] of texts.entries()) {
    const before = sorted(await site.edge.running())
    const broken = await site.edge.apply(breakInTheMiddle(text))
    assert.equal(broken.kind, 'rejected', `round ${round}`)
    assert.equal(sorted(await site.edge.running()), before, `round ${round}: not restored`)
    assert.equal(broken.kind === 'rejected' && broken.restored, true)
    assert.match(kindOf(await site.edge.apply(text)), /^(applied|unchanged)$/, `round ${round}`)
    await assertRuns(site.edge, text)
    assert.deepEqual(await site.edge.apply(text), { kind: 'unchanged' }, `round ${round}`)
  }
}
