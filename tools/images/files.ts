// Writes the files that go with an image: its archive, for nodes that reach no registry, and the list of its
// parts (sbom.ts), read from the image itself.
import { createReadStream } from 'node:fs'
import { mkdir, mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Writable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { createGzip } from 'node:zlib'
import { type Architecture, HOST, saveAs } from './architecture.ts'
import type { Docker } from './docker.ts'
import { nodePackage } from './machine-code.ts'
import {
  cycloneDx,
  type DebianPackage,
  type ImageFacts,
  licensesIn,
  type NpmPackage,
  parseDpkgStatus,
} from './sbom.ts'

export interface ImageArchive {
  readonly path: string
  readonly bytes: number
}

/**
 * `docker load` and `ctr images import` read the archive. On its nodes an image of another architecture has the plain
 * name too, which manifests use.
 */
export async function saveImage(
  docker: Docker,
  image: string,
  dir: string,
  architecture: Architecture = HOST,
): Promise<ImageArchive> {
  await mkdir(dir, { recursive: true })
  const path = join(dir, `${fileName(image, architecture)}.tar`)
  if (architecture === HOST) {
    await docker.run(['save', '--output', path, image])
  } else {
    const name = image.slice(0, -`-${architecture}`.length)
    await saveAs(docker, image, { path, name, architecture })
  }
  return { path, bytes: (await stat(path)).size }
}

/** The size of an archive as a registry sends it. */
export async function compressedBytes(path: string): Promise<number> {
  let bytes = 0
  const count = new Writable({
    write(chunk: Buffer, _encoding, done) {
      bytes += chunk.length
      done()
    },
  })
  await pipeline(createReadStream(path), createGzip(), count)
  return bytes
}

export async function writeSbom(docker: Docker, image: string, dir: string): Promise<string> {
  const { architecture, ...facts } = await imageFacts(docker, image)
  await mkdir(dir, { recursive: true })
  const path = join(dir, `${fileName(image, architecture)}.cdx.json`)
  await writeFile(path, `${JSON.stringify(cycloneDx(facts), null, 2)}\n`)
  return path
}

/** The image's name without its tag: files of another tag go to another folder. */
const fileName = (image: string, architecture: Architecture): string =>
  image.replace(/:.*/, architecture === HOST ? '' : `-${architecture}`)

/** Reads everything from files, so it can describe an image of another architecture. */
async function imageFacts(
  docker: Docker,
  image: string,
): Promise<ImageFacts & { readonly architecture: Architecture }> {
  const [{ Id: id, Created: created, Config: config, Architecture: architecture }] = JSON.parse(
    await docker.run(['image', 'inspect', image]),
  )
  const isFerrule = String(config.Entrypoint).includes('ferrule.js')
  const dir = await mkdtemp(join(tmpdir(), 'ferrule-parts-'))
  await using _ = { [Symbol.asyncDispose]: () => rm(dir, { recursive: true, force: true }) }
  await copyOut(docker, image, dir, [
    ...['/etc/debian_version', '/var/lib/dpkg/status', '/usr/share/doc'],
    ...(isFerrule ? ['/app/package.json', '/app/dist/packages.json'] : []),
  ])
  const read = (name: string) => readFile(join(dir, name), 'utf8')
  return {
    architecture,
    image,
    id,
    created,
    version: config.Labels['org.opencontainers.image.version'],
    base: config.Labels['org.opencontainers.image.base.name'],
    debian: (await read('debian_version')).trim().replace(/\..*/, ''),
    debianPackages: await debianPackages(read),
    // `npm run build` writes the list beside the bundle (bundled-packages.ts).
    npmPackages: isFerrule ? (JSON.parse(await read('packages.json')) as NpmPackage[]) : [],
    ...(isFerrule ? { node: nodeVersion(await read('package.json'), architecture) } : {}),
  }
}

async function copyOut(
  docker: Docker,
  image: string,
  dir: string,
  paths: readonly string[],
): Promise<void> {
  // A container that never starts.
  const container = await docker.run(['create', '--network=none', image])
  try {
    for (const path of paths) await docker.run(['cp', `${container}:${path}`, dir])
  } finally {
    await docker.run(['rm', container])
  }
}

/** package.json names the exact version that the image was built with. */
function nodeVersion(packageJson: string, architecture: Architecture): string {
  const { optionalDependencies } = JSON.parse(packageJson) as {
    readonly optionalDependencies: Readonly<Record<string, string>>
  }
  return optionalDependencies[nodePackage(architecture)]!
}

async function debianPackages(read: (name: string) => Promise<string>): Promise<DebianPackage[]> {
  const status = parseDpkgStatus(await read('status'))
  return await Promise.all(
    status.map(async (entry) => {
      const copyright = await read(`doc/${entry.name}/copyright`)
      return { ...entry, licenses: licensesIn(copyright) }
    }),
  )
}
