// A ring of processes that run only the gossip of a speaker, each in a network namespace of its own. All own addresses.

import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'esbuild'
import type { MemberReport } from '../../../bench/gossip-member.ts'
import { deriveKey } from '../../../src/membership/wire/seal.ts'
import { BUNDLE_OPTIONS } from '../../../tools/images/build.ts'
import type { Netns } from '../../../tools/lab/netns.ts'
import { until } from '../../../tools/lab/until.ts'
import { buildGoMember } from '../../membership-go/build.ts'
import { type LAST_RELEASE, unpackLastRelease } from '../../support/repository/release.ts'
import { ROOT } from '../../support/repository/source.ts'
import { nodeAsShipped } from '../../support/site/component-process.ts'
import { buildSite } from '../../support/site/site.ts'

/** `memberlist` is the library that MetalLB's speakers use. */
export type MemberKind = 'today' | typeof LAST_RELEASE | 'memberlist'

const SECRET = 'AAECAwQFBgcICQoLDA0ODw'

/** Returns the path of bench/gossip-member.ts as a bundle. */
export async function buildGossipMember(dir: string, kind: 'today' | typeof LAST_RELEASE) {
  const root = kind === 'today' ? ROOT : join(dir, kind)
  if (kind !== 'today') await unpackLastRelease(root)
  const outfile = join(dir, `built-${kind}/member.mjs`)
  const entryPoints = [join(root, 'bench/gossip-member.ts')]
  await build({ ...BUNDLE_OPTIONS, entryPoints, outfile, external: ['koffi'] })
  symlinkSync(join(ROOT, 'node_modules'), join(outfile, '../node_modules'))
  return outfile
}

export class RingMember {
  readonly netns: Netns
  readonly child: ChildProcess

  constructor(netns: Netns, argv: readonly string[]) {
    this.netns = netns
    // With a session of its own, it gets its own share of busy cores, as a Pod does.
    this.child = spawn('env', netns.command(argv), {
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
      detached: true,
    })
  }

  async ask(order: 'owner' | 'report' = 'report'): Promise<MemberReport> {
    this.child.send(order)
    return (await once(this.child, 'message', { signal: AbortSignal.timeout(120_000) }))[0]
  }

  /** Applies a rule of nftables to the packets that arrive. */
  async filter(rule: string) {
    await this.netns.exec([
      'nft',
      `table inet fault { chain in { type filter hook input priority 0; ${rule}; }; }`,
    ])
  }
}

export type ProcessRing = Awaited<ReturnType<typeof openProcessRing>>

export const openProcessRing = (kinds: readonly MemberKind[], family = 4) =>
  buildSite(undefined, async (site) => {
    const { folder } = site
    folder.write('secretkey', SECRET)
    const addresses = kinds.map((_, at) => `${family === 4 ? '192.0.2.' : '2001:db8::'}${at + 1}`)
    const flags = [
      `--ml-join=${addresses}`,
      `--ml-secret-key-path=${folder.dir}`,
      '--ml-config-file=',
    ]
    const programs: Record<string, string> = {}
    const members: RingMember[] = []
    for (const [at, kind] of kinds.entries()) {
      const [name, address] = [`n${at + 1}`, addresses[at]!]
      const netns = await site.addMachine(name, [`${address}/${family === 4 ? 24 : 64}`])
      if (kind === 'memberlist') {
        const key = Buffer.from(deriveKey(Buffer.from(SECRET), 32)).toString('hex')
        const argv = [
          await buildGoMember(),
          '-name',
          name,
          '-bind',
          address,
          '-port',
          '7946',
          '-key',
          key,
        ]
        spawn('env', netns.command(argv), { stdio: ['pipe', 'ignore', 'ignore'] })
        continue
      }
      programs[kind] ??= await buildGossipMember(folder.dir, kind)
      const program = [...(await nodeAsShipped()), programs[kind]]
      members.push(new RingMember(netns, [...program, name, `--ml-bindaddr=${address}`, ...flags]))
    }
    const reports = (among = members) => Promise.all(among.map((member) => member.ask()))
    const allSay = (what: string, holds: (report: MemberReport) => boolean, among = members) =>
      until(what, async () => (await reports(among)).every(holds), {
        timeoutMs: 120_000,
        everyMs: 500,
      })
    const whole = () => allSay('the ring is whole', ({ alive }) => alive.length === kinds.length)
    // No member joins before all have started, because the starts take all cores.
    await reports()
    await Promise.all(members.map((member) => member.ask('owner')))
    await whole()
    return { lan: await site.lan(), members, reports, allSay, whole }
  })
