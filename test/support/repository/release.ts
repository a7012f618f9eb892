// The last release and other earlier commits, from the history of this repository.
import { existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { holdLock } from '../../../tools/lab/process.ts'
import { cacheDir } from '../../../tools/setup/cache-dir.ts'
import { ROOT } from './source.ts'

/** The only release whose programs must run beside those of this checkout. */
export const LAST_RELEASE = '0.5.0'
const LAST_RELEASE_COMMIT = 'b80f22fb'

/** Returns its entry point. */
export async function unpackLastRelease(dir: string): Promise<string> {
  mkdirSync(dir)
  await unpackCommit(LAST_RELEASE_COMMIT, dir)
  symlinkSync(await installPackagesOf(LAST_RELEASE_COMMIT), join(dir, 'node_modules'))
  return join(dir, 'src/main.ts')
}

/** Returns a `node_modules` with the packages of that commit: its code may not work with those of this checkout. */
export async function installPackagesOf(commit: string): Promise<string> {
  const lockFile = ['rev-parse', '--verify', '--end-of-options', `${commit}:package-lock.json`]
  const { stdout: hash } = await execa('git', lockFile, { cwd: ROOT })
  const dir = join(cacheDir(process.env), 'npm', hash)
  mkdirSync(dir, { recursive: true })
  await using _ = await holdLock(join(dir, 'lock'))
  if (!existsSync(join(dir, 'complete'))) {
    await unpackCommit(commit, dir, ['package.json', 'package-lock.json'])
    const flags = ['--ignore-scripts', '--prefer-offline', '--no-audit', '--no-fund']
    await execa('npm', ['ci', ...flags], { cwd: dir })
    writeFileSync(join(dir, 'complete'), '')
  }
  return join(dir, 'node_modules')
}

export async function unpackCommit(
  commit: string,
  dir: string,
  paths: readonly string[] = [],
): Promise<void> {
  const archive = ['-C', ROOT, 'archive', '--end-of-options', commit, ...paths]
  await execa('git', archive, { buffer: { stdout: false } }).pipe('tar', ['-x', '-C', dir])
}
