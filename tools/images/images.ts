// Builds the two container images when they are missing or their sources have changed. A lock makes sure that
// two processes that need them at the same time build them once.
import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { commit } from '../../src/program/commit.ts'
import { version } from '../../src/program/installed-file.ts'
import { holdLock } from '../lab/process.ts'
import { cacheDir } from '../setup/cache-dir.ts'
import { type Architecture, HOST, localName, setArchitecture } from './architecture.ts'
import { findBase, hasImage, mirrorArgs } from './base.ts'
import { dockerfile, fingerprint, type ImageName, stageContext } from './context.ts'
import type { Docker } from './docker.ts'

const SOURCES = 'ferrule.sources'
const VERSION = 'org.opencontainers.image.version'
const BASE_NAME = 'org.opencontainers.image.base.name'

/** BuildKit would wrap the image in a list with a description of the build, which `docker manifest` does not take. */
export const BUILD_ENV = { BUILDX_NO_DEFAULT_ATTESTATIONS: '1', BUILDKIT_PROGRESS: 'plain' }

export interface ImageOptions {
  readonly tag?: string
  /** An image with apt that provides the packages. Default: see base.ts. */
  readonly base?: string
  /** Builds without any cache, to get today's packages of Debian. */
  readonly fresh?: boolean
  /** Always builds, so that the image names the present commit, and accepts no other FRR than the tested one. */
  readonly isRelease?: boolean
}

export interface Images {
  readonly ferrule: string
  readonly frr: string
}

type Say = (line: string) => void

/** Builds the images for this machine's architecture. */
export async function ensureImages(
  docker: Docker,
  say: Say,
  options: ImageOptions = {},
): Promise<Images> {
  return (await ensureImagesFor([HOST], docker, say, options)).get(HOST)!
}

export async function ensureImagesFor(
  architectures: readonly Architecture[],
  docker: Docker,
  say: Say,
  { tag = 'dev', base, fresh = false, isRelease = false }: ImageOptions = {},
): Promise<ReadonlyMap<Architecture, Images>> {
  const built = new Map<Architecture, Images>()
  await using _ = await holdBuildLock(say)
  let found = base
  for (const architecture of architectures) {
    const images = {
      ferrule: localName('ferrule', tag, architecture),
      frr: localName('ferrule-frr', tag, architecture),
    }
    const builds: readonly (readonly [ImageName, string])[] = [
      ['ferrule-frr', images.frr],
      ['ferrule', images.ferrule],
    ]
    for (const [name, image] of builds) {
      const sources = await fingerprint(name, architecture)
      const asked = fresh || isRelease || base !== undefined
      const isSame = async (label: string, value: string) =>
        (await labelOf(docker, image, label)) === value
      if (!asked && (await isSame(SOURCES, sources)) && (await isSame(VERSION, version()))) continue
      found ??= await findBase(docker, { say, fresh })
      const wanted = { name, image, architecture, sources, base: found, fresh, isRelease }
      say(`building ${image}`)
      const start = performance.now()
      await build(docker, say, wanted)
      say(`${image} is ready, after ${((performance.now() - start) / 1000).toFixed(1)} s`)
    }
    built.set(architecture, images)
  }
  return built
}

/** Says so when another process builds, because that can take minutes. */
async function holdBuildLock(say: Say): Promise<AsyncDisposable> {
  const path = join(cacheDir(process.env), 'images.lock')
  await mkdir(dirname(path), { recursive: true })
  const waiting = setTimeout(() => say('waiting for another process that builds images'), 2000)
  try {
    return await holdLock(path)
  } finally {
    clearTimeout(waiting)
  }
}

/** Empty when there is no such image. */
export async function labelOf(docker: Docker, image: string, label: string): Promise<string> {
  if (!(await hasImage(docker, image))) return ''
  const format = `{{index .Config.Labels ${JSON.stringify(label)}}}`
  return await docker.run(['image', 'inspect', '--format', format, image])
}

interface Build {
  readonly name: ImageName
  readonly image: string
  readonly architecture: Architecture
  readonly sources: string
  readonly base: string
  readonly fresh: boolean
  readonly isRelease: boolean
}

async function build(
  docker: Docker,
  say: Say,
  { name, image, architecture, sources, base, fresh, isRelease }: Build,
): Promise<void> {
  const dir = await mkdtemp(join(tmpdir(), 'ferrule-image-'))
  await using _ = { [Symbol.asyncDispose]: () => rm(dir, { recursive: true, force: true }) }
  say('  collecting the sources')
  await stageContext(name, architecture, dir)
  const revision = commit()
  const labels = {
    [SOURCES]: sources,
    [BASE_NAME]: base,
    [VERSION]: version(),
    ...(revision === undefined ? {} : { 'org.opencontainers.image.revision': revision }),
  }
  const args = [
    'build',
    // Ferrule's own engine has no bridge, so only the host's network reaches the packages.
    '--network=host',
    `--file=${join(dir, dockerfile(name))}`,
    `--tag=${image}`,
    `--build-arg=BASE=${base}`,
    `--build-arg=ARCHITECTURE=${architecture}`,
    `--build-arg=FRR_REQUIRED=${isRelease ? 'yes' : ''}`,
    '--build-arg=PREBUILT=yes',
    ...(await mirrorArgs()),
    ...Object.entries(labels).map(([key, value]) => `--label=${key}=${value}`),
    ...(fresh ? ['--no-cache'] : []),
    dir,
  ]
  await docker.run(args, { env: BUILD_ENV, onLine: (line) => sayStep(say, line) })
  if (architecture !== HOST) await setArchitecture(docker, image, architecture)
  // Removes the earlier image, which has lost its name to the new one.
  await docker.run(['image', 'prune', '--force', `--filter=label=${SOURCES}`])
}

/** Passes on the lines that the scripts in images/debian print for people. BuildKit puts a number and a time before. */
function sayStep(say: Say, line: string): void {
  const step = /^(?:#\d+ [\d.]+ )?==> (.*)$/.exec(line)?.[1]
  if (step) say(`  ${step}`)
}
