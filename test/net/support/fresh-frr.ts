// The measure for a running FRR: a new FRR that loads the same frr.conf. Reads only what vtysh prints, and uses none of
// Ferrule's parsers, so that a mistake in them cannot hide itself.
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { attachFrr, type LabFrr, startFrr } from '../../../tools/lab/frr.ts'
import type { FrrPlace } from '../../../tools/lab/frr-dirs.ts'
import { openNet, uniquePrefix } from '../../../tools/lab/netns.ts'
import type { FrrVersion } from '../../support/site/frr-versions.ts'

/** Adds all daemons of the image to the place. */
export async function withAllDaemons(place: FrrPlace): Promise<FrrPlace & { daemons: string[] }> {
  const { daemons } = await attachFrr(place)
  return { ...place, daemons: [...new Set([...daemons, 'staticd'])] }
}

/** The running configuration of a new FRR on a host like the node. Throws when FRR rejects a line of the file. */
export async function freshLines({ root }: FrrVersion, config: string): Promise<string[]> {
  await using stack = new AsyncDisposableStack()
  const dir = await mkdtemp(join(tmpdir(), 'ferrule-fresh-'))
  stack.defer(() => rm(dir, { recursive: true, force: true }))
  const net = stack.use(await openNet(uniquePrefix('fresh')))
  const netns = await net.addNetns('n1')
  await netns.ip(
    'link add eth0 up type veth peer name eth1',
    'link set eth1 up',
    'address add 192.0.2.11/24 dev eth0',
    'address add 2001:db8:2::11/64 dev eth0',
  )
  const frr = await startFrr(await withAllDaemons({ netns, dir, config, ...(root && { root }) }))
  const lines = await runningLines(frr)
  // An orderly end takes longer than the start.
  await Promise.all(frr.daemons.map((daemon) => frr.kill(daemon, 'SIGKILL')))
  return lines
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
