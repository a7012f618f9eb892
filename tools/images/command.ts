// `ferrule images`: builds the container images that manifests/ use and writes a list of their parts (SBOM). They get to
// nodes through a registry (--push), or as files (--save).
import { join } from 'node:path'
import { describe } from '../../src/net/describe.ts'
import { booleanFlag, onlyFlags, textFlag, UsageError } from '../../src/program/flags.ts'
import type { CommandHelp } from '../../src/program/help.ts'
import { installedFile, isCheckout } from '../../src/program/installed-file.ts'
import { ARCHITECTURES, HOST, parseArchitecture } from './architecture.ts'
import { type Docker, openDocker } from './docker.ts'
import { compressedBytes, saveImage, writeSbom } from './files.ts'
import { ensureImagesFor } from './images.ts'
import { writeInstallation } from './installation.ts'
import { type OlmTarget, pushOlm } from './olm-push.ts'
import { checkRegistry, type PushedImages, pushImages } from './push.ts'
import { parseRegistry } from './registry.ts'

const flags = {
  tag: textFlag('Tag of both images.', 'dev', { value: 'TAG' }),
  base: textFlag(
    'Base image with apt. By default Debian stable, from a registry or else built on this machine.',
    '',
    { value: 'IMAGE' },
  ),
  fresh: booleanFlag("Build again, with Debian's current packages."),
  save: textFlag('Folder to save both images in, as files that nodes can load.', '', {
    value: 'DIR',
  }),
  architecture: textFlag(
    'Architectures of the nodes, with commas: amd64, arm64. By default that of this machine, and both with --push.',
    '',
    { value: 'ARCH' },
  ),
  push: textFlag(
    'Registry to push both images, an OLM bundle and a catalogue to, with the credentials of your Docker client. For example registry.example/team.',
    '',
    { value: 'REGISTRY' },
  ),
  installation: textFlag(
    'With --push: folder for install.yaml, operator.yaml, olm.yaml, olm-catalog.yaml, values.yaml and hello.yaml, which name the pushed images.',
    'installation',
    { value: 'DIR' },
  ),
  sbom: textFlag(
    'Folder for the SBOMs, the lists of what is in the images. By default the folder of --save, or dist/sbom.',
    '',
    {
      value: 'DIR',
    },
  ),
}

export const help: CommandHelp = {
  usage:
    'images [--tag TAG] [--push REGISTRY] [--save DIR] [--architecture ARCH] [--base IMAGE] [--fresh]',
  about:
    'Builds the container images ferrule and ferrule-frr, if their sources have changed. Needs Linux and a checkout. Uses the Docker engine of this machine, or, as root, starts one of its own. docs/install.md has the steps.',
  flags,
}

const TAG = /^\w[\w.-]{0,127}$/
const say = (line: string) => process.stderr.write(`images: ${line}\n`)
const megabytes = (bytes: number) => `${(bytes / 1e6).toFixed(1)} MB`

export async function run(args: string[], signal: AbortSignal): Promise<number> {
  const { tag, base, fresh, save, push, installation, sbom, architecture } = onlyFlags(flags, args)
  if (!TAG.test(tag)) throw new UsageError(`--tag: "${tag}" is not a valid image tag`)
  if (base.startsWith('-')) throw new UsageError(`--base: "${base}" is not a valid image name`)
  const registry = push === '' ? undefined : parseRegistry(push)
  if (registry && 'rejection' in registry) {
    throw new UsageError(`--push: "${push}" ${registry.rejection}`)
  }
  const usual = registry ? ARCHITECTURES : [HOST]
  const architectures = architecture ? architecture.split(',').map(parseArchitecture) : usual
  if (!isCheckout) throw new Error('images are built in a checkout')
  await using docker = await openDocker(say)
  if (registry) await checkRegistry(docker, registry)
  const options = { tag, fresh, ...(base ? { base } : {}) }
  const built = await ensureImagesFor(architectures, docker, say, options)
  for (const [architecture, { frr, ferrule }] of built) {
    for (const image of [frr, ferrule]) {
      signal.throwIfAborted()
      const bytes = await docker.run(['image', 'inspect', '--format', '{{.Size}}', image])
      process.stdout.write(`${image}  ${megabytes(Number(bytes))}\n`)
      const list = await writeSbom(docker, image, sbom || save || installedFile('dist/sbom'))
      process.stdout.write(`  ${list}\n`)
      if (save === '') continue
      const archive = await saveImage(docker, image, save, architecture)
      const packed = megabytes(await compressedBytes(archive.path))
      process.stdout.write(`  ${archive.path}  ${megabytes(archive.bytes)}, ${packed} with gzip\n`)
    }
  }
  if (registry) {
    const pushed = await pushImages(docker, built, { registry, tag }, say)
    await reportInstallation(pushed, installation)
    const path = join(installation, 'olm.yaml')
    await reportOlm(docker, pushed, { registry, tag, built, path })
  }
  return 0
}

async function reportInstallation(pushed: PushedImages, dir: string): Promise<void> {
  for (const { name, digest } of Object.values(pushed)) {
    process.stdout.write(`${name}  ${digest}\n`)
  }
  const { install, operator, values, hello } = await writeInstallation(pushed, dir)
  process.stdout.write(`Install them in one of these ways:
  kubectl apply --server-side -f ${install}
  kubectl apply --server-side -f ${operator}
  helm install ferrule charts/ferrule -n metallb-system --create-namespace --values ${values}
This Service answers as soon as a pool is announced:
  kubectl apply -f ${hello}
`)
}

/** A failure is only a warning: a registry may accept no other repositories than those of the two images. */
async function reportOlm(docker: Docker, pushed: PushedImages, target: OlmTarget): Promise<void> {
  try {
    await pushOlm(docker, pushed, target, say)
    process.stdout.write(`Or with OLM:\n  kubectl apply --server-side -f ${target.path}\n`)
  } catch (error) {
    say(`warning: the images are pushed, but there is no ${target.path}: ${describe(error)}`)
  }
}
