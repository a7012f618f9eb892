// Builds a member with hashicorp/memberlist, once for each version of memberlist. The file's name contains a hash of
// all sources, so a change of them leads to a new build.
import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { cacheDir } from '../../tools/setup/cache-dir.ts'
import { whyNoGo } from '../../tools/setup/packages.ts'
import { skipOutsideCi } from '../support/harness/skip.ts'
import { buildCommand } from '../support/repository/go-build.ts'

/** The newest version that MetalLB uses and the one of MetalLB v0.13, each with a go.mod of its own. */
const VERSIONS = { 'v0.5.1': 'go', 'v0.3.1': 'v0.3.1' } as const
export type MemberlistVersion = keyof typeof VERSIONS

export const skipWithoutGo = async (): Promise<string | false> => skipOutsideCi(await whyNoGo())

/** Returns the path of the program. */
export function buildGoMember(version: MemberlistVersion = 'v0.5.1'): Promise<string> {
  const here = (name: string) => join(import.meta.dirname, name)
  const mod = VERSIONS[version]
  const sources = ['main.go', `${mod}.mod`, `${mod}.sum`].map((name) => readFileSync(here(name)))
  const name = `${version}-${hash('sha256', Buffer.concat(sources)).slice(0, 16)}`
  const path = join(cacheDir(process.env), 'membership-go', name)
  return buildCommand({ modFile: here(`${mod}.mod`), package: '.', path })
}
