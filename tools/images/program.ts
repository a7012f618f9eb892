// Writes the parts of the image ferrule that are not Debian's: DIR/node, its licence in DIR/doc, and DIR/app with the
// bundle. The Dockerfile runs it as `program.ts DIR [ARCHITECTURE]`, and `ferrule images` runs it before the build.
import { globSync } from 'node:fs'
import { cp, rm } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { execa } from 'execa'
import { installedFile } from '../../src/program/installed-file.ts'
import { type Architecture, HOST, parseArchitecture } from './architecture.ts'
import { buildBundle } from './build.ts'
import { copyWithoutSymbols, findMachineCode, nodePackage } from './machine-code.ts'

/** The commands of `tools/`, maps for debuggers, and koffi for other C libraries than Debian's. */
const LEFT_OUT = ['tools*.js', '**/*.map', 'node_modules/@koromix/*/musl_*']

async function writeProgram(dir: string, architecture: Architecture): Promise<void> {
  for (const path of ['LICENSE', 'package.json', 'bin', 'templates', 'manifests']) {
    await cp(installedFile(path), join(dir, 'app', path), { recursive: true })
  }
  const [download, dist] = [join(dir, 'download'), join(dir, 'app/dist')]
  const packages = await findMachineCode(architecture, download)
  const node = join(packages, nodePackage(architecture))
  await copyWithoutSymbols(join(node, 'bin/node'), join(dir, 'node'))
  await cp(join(node, 'LICENSE'), join(dir, 'doc/node/LICENSE'))
  await buildBundle(dist, join(packages, '@koromix'))
  await rm(download, { recursive: true, force: true })
  for (const path of globSync(LEFT_OUT, { cwd: dist }))
    await rm(join(dist, path), { recursive: true })
  // The controller does not run as root, whatever the umask of the clone was.
  await execa('chmod', ['-R', 'a+rX,go-w', dir])
}

const [dir = 'program', architecture] = process.argv.slice(2)
await writeProgram(resolve(dir), architecture ? parseArchitecture(architecture) : HOST)
