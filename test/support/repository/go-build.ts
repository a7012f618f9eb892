// Compiles one command of a Go module into the user's cache directory, which all checkouts share. A lock allows one
// build at a time, and a finished command appears in one step.
import { existsSync, readFileSync } from 'node:fs'
import { mkdir, mkdtemp, rename, rm } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { execa } from 'execa'
import { holdLock } from '../../../tools/lab/process.ts'

export interface GoCommand {
  /** Each project has its own go.mod, because their dependencies may conflict. */
  readonly modFile: string
  readonly package: string
  /** The place of the program. It contains the version, so that a new version never uses an old build. */
  readonly path: string
  /** String variables of Go packages that the linker sets. */
  readonly variables?: Readonly<Record<string, string>>
  readonly tags?: string
}

/** The version of `module` that a go.mod requires. */
export function versionIn(modFile: string, module: string): string {
  const required = new RegExp(`^(?:require |\\t)${module.replaceAll('.', '\\.')} (v\\S+)`, 'm')
  const version = required.exec(readFileSync(modFile, 'utf8'))?.[1]
  if (version === undefined) throw new Error(`${modFile} does not require ${module}`)
  return version
}

/** Resolves with the path of the program. */
export async function buildCommand(command: GoCommand): Promise<string> {
  const { modFile, path, variables = {}, tags = '' } = command
  if (existsSync(path)) return path
  await mkdir(dirname(path), { recursive: true })
  await using _ = await holdLock(join(dirname(path), 'lock'))
  // The previous owner of the lock may have built the command.
  if (existsSync(path)) return path

  console.error(`building ${path} with Go, once`)
  const work = await mkdtemp(`${path}.new-`)
  await using _work = { [Symbol.asyncDispose]: () => rm(work, { recursive: true, force: true }) }
  const fresh = join(work, basename(path))
  const set = Object.entries(variables).map(([name, value]) => `-X ${name}=${value}`)
  const flags = [`-modfile=${modFile}`, '-mod=readonly', '-trimpath', `-tags=${tags}`]
  const argv = ['build', ...flags, '-ldflags', ['-s', '-w', ...set].join(' '), '-o', fresh]
  await execa('go', [...argv, command.package], {
    cwd: dirname(modFile),
    env: { CGO_ENABLED: '0' },
  })
  await rename(fresh, path)
  return path
}
