// Earlier releases, from the history of this repository.
import { mkdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { ROOT } from './source.ts'

/** The commit of each release. */
export const RELEASES = { '0.2.0': 'c990f48', '0.3.0': 'bb729c00', '0.4.0': 'b3aee55f' } as const

/** Returns its entry point. It uses the packages of this checkout. */
export async function unpackRelease(commit: string, dir: string): Promise<string> {
  mkdirSync(dir)
  const archive = ['-C', ROOT, 'archive', commit]
  await execa('git', archive, { buffer: { stdout: false } }).pipe('tar', ['-x', '-C', dir])
  symlinkSync(join(ROOT, 'node_modules'), join(dir, 'node_modules'))
  return join(dir, 'src/main.ts')
}
