// Runs today's benchmark with the sources of an earlier commit, so that one command shows before and after.
import { cp, mkdtemp, readFile, rm, symlink } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import { installPackagesOf, unpackCommit } from '../test/support/repository/release.ts'
import type { Measured } from './figures.ts'

const ROOT = join(import.meta.dirname, '..')
const PRODUCT = ['src', 'templates', 'bin', 'manifests', 'images', 'package.json']
const HARNESS = ['bench', 'test', 'tools', 'tsconfig.json']

/** `args` are those of `bench/main.ts`, with the name of one benchmark first. */
export async function measureCommit(
  commit: string,
  args: readonly string[],
): Promise<readonly Measured[]> {
  const dir = await mkdtemp(join(tmpdir(), 'ferrule-before-'))
  try {
    await unpackCommit(commit, dir, PRODUCT)
    await symlink(await installPackagesOf(commit), join(dir, 'src/node_modules'))
    for (const name of HARNESS) await cp(join(ROOT, name), join(dir, name), { recursive: true })
    await symlink(join(ROOT, 'node_modules'), join(dir, 'node_modules'))
    const json = join(dir, 'rows.json')
    const argv = ['bench/main.ts', ...args, '--no-baselines', '--json', json]
    await execa(process.execPath, argv, { cwd: dir, stdout: 'ignore', stderr: 'inherit' })
    return JSON.parse(await readFile(json, 'utf8'))[args[0]!]
  } finally {
    await rm(dir, { recursive: true, force: true })
  }
}
