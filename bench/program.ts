// Builds the package as it ships, for one run. To run the sources instead would also measure the loader of
// TypeScript, which costs tens of megabytes and most of the start.
import { copyFile, mkdir, mkdtemp, rm, symlink } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import { LAST_RELEASE, unpackLastRelease } from '../test/support/repository/release.ts'
import { buildBundle } from '../tools/images/build.ts'

export interface Program extends AsyncDisposable {
  /** The file that Node runs. */
  readonly entry: string
  /** Creates an executable file. */
  command(): Promise<string>
}

const ROOT = join(import.meta.dirname, '..')

export { LAST_RELEASE }

/** A release is built by its own script. */
export async function buildProgram(release?: typeof LAST_RELEASE): Promise<Program> {
  const dir = await mkdtemp(join(tmpdir(), 'ferrule-program-'))
  const root = release ? join(dir, 'release') : ROOT
  if (release) {
    await unpackLastRelease(root)
    await execa(process.execPath, [join(root, 'tools/images/build.ts'), join(dir, 'dist')])
  } else await buildBundle(join(dir, 'dist'))
  // The bundle looks for its templates beside its folder, as in a package.
  for (const name of ['templates', 'package.json']) await symlink(join(root, name), join(dir, name))
  let commands = 0
  return {
    entry: join(dir, 'dist/main.js'),
    command: async () => {
      // The command looks for the bundle one level up. Through a link it would find the sources.
      const bin = join(dir, `bin-${commands++}`)
      await mkdir(bin)
      const path = join(bin, 'ferrule.js')
      await copyFile(join(root, 'bin/ferrule.js'), path)
      return path
    },
    [Symbol.asyncDispose]: () => rm(dir, { recursive: true, force: true }),
  }
}
