// The CPU architectures that images are built for. Machines of either build both, because a build runs no program of
// the image. Docker's builder gives an image the architecture of the machine, so a built image is corrected here.
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import { UsageError } from '../../src/program/flags.ts'
import type { Docker } from './docker.ts'

/** Each by Debian's and Docker's name, with the name that Node and npm have for it. */
export const NODE_NAMES = { amd64: 'x64', arm64: 'arm64' } as const
export type Architecture = keyof typeof NODE_NAMES

export const ARCHITECTURES = Object.keys(NODE_NAMES) as readonly Architecture[]

/** Of this machine. */
export const HOST: Architecture = process.arch === 'arm64' ? 'arm64' : 'amd64'

export function parseArchitecture(name: string): Architecture {
  const found = ARCHITECTURES.find((architecture) => architecture === name)
  if (found) return found
  throw new UsageError(`--architecture: "${name}" is not one of ${ARCHITECTURES.join(', ')}`)
}

/** Images of this machine's architecture have the plain name, because they can run here. */
export const localName = (repository: string, tag: string, architecture: Architecture): string =>
  `${repository}:${tag}${architecture === HOST ? '' : `-${architecture}`}`

interface SavedImage {
  readonly Config: string
  readonly Layers: readonly string[]
}

/** Changes what the image says of itself, and keeps its name. */
export async function setArchitecture(
  docker: Docker,
  image: string,
  architecture: Architecture,
): Promise<void> {
  const dir = await mkdtemp(join(tmpdir(), 'ferrule-image-'))
  await using _ = { [Symbol.asyncDispose]: () => rm(dir, { recursive: true, force: true }) }
  const path = join(dir, 'changed.tar')
  await saveAs(docker, image, { path, name: image, architecture })
  await docker.run(['load', '--quiet', '--input', path])
}

export interface ChangedImage {
  /** Of the archive. */
  readonly path: string
  readonly name: string
  readonly architecture: Architecture
}

/** Writes an archive in which the image has another name or architecture than here. */
export async function saveAs(
  docker: Docker,
  image: string,
  { path, name, architecture }: ChangedImage,
): Promise<void> {
  const dir = await mkdtemp(join(tmpdir(), 'ferrule-image-'))
  await using _ = { [Symbol.asyncDispose]: () => rm(dir, { recursive: true, force: true }) }
  const archive = join(dir, 'image.tar')
  await docker.run(['save', '--output', archive, image])
  await execa('tar', ['-C', dir, '-xf', archive])
  const [saved] = JSON.parse(await readFile(join(dir, 'manifest.json'), 'utf8')) as [SavedImage]
  const config = JSON.parse(await readFile(join(dir, saved.Config), 'utf8'))
  const changed = { Config: 'config.json', RepoTags: [name], Layers: saved.Layers }
  await writeFile(join(dir, changed.Config), JSON.stringify({ ...config, architecture }))
  await writeFile(join(dir, 'manifest.json'), JSON.stringify([changed]))
  await execa('tar', ['-C', dir, '-cf', path, 'manifest.json', changed.Config, ...saved.Layers])
}
