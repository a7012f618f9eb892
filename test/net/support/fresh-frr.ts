// The measure for a running FRR: a new FRR that loads the same frr.conf. Reads only what vtysh prints, and uses none of
// Ferrule's parsers, so that a mistake in them cannot hide itself.

import { attachFrr, type LabFrr, startFrr } from '../../../tools/lab/frr.ts'
import type { FrrPlace } from '../../../tools/lab/frr-dirs.ts'
import type { FrrVersion } from '../../support/site/frr-versions.ts'
import { openSite } from '../../support/site/site.ts'

/** Adds all daemons of the image to the place. */
export async function withAllDaemons(place: FrrPlace): Promise<FrrPlace & { daemons: string[] }> {
  const { daemons } = await attachFrr(place)
  return { ...place, daemons: [...new Set([...daemons, 'staticd'])] }
}

/** The running configuration of a new FRR on a host like the node. Throws when FRR rejects a line of the file. */
export async function freshLines(version: FrrVersion, config: string): Promise<string[]> {
  await using site = await openSite(version)
  const netns = await site.net.addNetns('n1')
  await netns.ip(
    'link add eth0 up type veth peer name eth1',
    'link set eth1 up',
    'address add 192.0.2.11/24 dev eth0',
    'address add 2001:db8:2::11/64 dev eth0',
  )
  const place = { netns, dir: site.dir, config, root: version.root }
  return await runningLines(await startFrr(await withAllDaemons(place)))
}

/** Separators, and lines that close a context: the indentation says the same. */
const NO_SETTING = /^(?:!|end|exit|exit-[\w-]+|)$/

/** These contexts configure nothing while they are empty, and FRR goes on printing some of them after their last line. */
const FRAME = /^(?:bfd|interface \S+|vrf \S+|address-family .+|segment-routing|srv6|locators)$/

/**
 * Each line of the running configuration after its contexts, such as `bfd / profile fast / echo-mode`. The lines are
 * sorted: FRR prints some in the order of their arrival, and prints a number in each line whose order matters.
 */
export async function runningLines(frr: LabFrr): Promise<string[]> {
  const open: { readonly indent: number; readonly line: string }[] = []
  const lines: string[] = []
  for (const printed of (await frr.vtysh('show running-config')).split('\n')) {
    const line = printed.trim()
    if (NO_SETTING.test(line)) continue
    const indent = printed.search(/\S/)
    while ((open.at(-1)?.indent ?? -1) >= indent) open.pop()
    open.push({ indent, line })
    if (!FRAME.test(line)) lines.push(open.map((context) => context.line).join(' / '))
  }
  return lines.sort()
}
