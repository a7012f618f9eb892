// Builds the bundle and the catalogue of olm.ts as images, pushes them, and writes the file that installs from them.
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { execa } from 'execa'
import { parseAllDocuments } from 'yaml'
import type { KubeObject } from '../../src/operator/kube-object.ts'
import { installedFile, version } from '../../src/program/installed-file.ts'
import { type Architecture, HOST, localName, setArchitecture } from './architecture.ts'
import type { Docker } from './docker.ts'
import { BUILD_ENV } from './images.ts'
import { manifestWith } from './installation.ts'
import {
  type BundleSource,
  type FileImage,
  OLM_PACKAGE,
  renderBundle,
  renderCatalog,
  renderSubscription,
} from './olm.ts'
import { type PushedImage, type PushedImages, type PushTarget, pushImage } from './push.ts'

export interface OlmTarget extends PushTarget {
  /** The nodes pull both images, although they start no program of them. */
  readonly architectures: readonly Architecture[]
  /** Of the file to install from. */
  readonly path: string
}

export async function readBundleSource(images: PushedImages): Promise<BundleSource> {
  const documents = parseAllDocuments(await manifestWith('operator.yaml', images))
  return {
    objects: documents.map((document) => document.toJS() as KubeObject),
    images,
    version: version(),
    icon: await readFile(installedFile('src/status/page/icon.svg'), 'utf8'),
  }
}

/** Returns the bundle and the catalogue. */
export async function pushOlm(
  docker: Docker,
  images: PushedImages,
  target: OlmTarget,
  say: (line: string) => void,
): Promise<readonly PushedImage[]> {
  // After a failure, the file of an earlier push would install the earlier images.
  await rm(target.path, { force: true })
  const push = async (repository: string, content: FileImage): Promise<PushedImage> => {
    await using stack = new AsyncDisposableStack()
    const parts = new Map<Architecture, string>()
    for (const architecture of target.architectures) {
      const image = localName(repository, target.tag, architecture)
      await buildFileImage(docker, image, content)
      stack.defer(async () => void (await docker.run(['rmi', image])))
      if (architecture !== HOST) await setArchitecture(docker, image, architecture)
      parts.set(architecture, image)
    }
    return await pushImage(docker, { repository, parts }, target, say)
  }
  const source = await readBundleSource(images)
  const bundle = await push(`${OLM_PACKAGE}-bundle`, renderBundle(source))
  const catalog = await push(`${OLM_PACKAGE}-catalog`, renderCatalog(source, bundle))
  await writeFile(target.path, renderSubscription(source, catalog))
  return [bundle, catalog]
}

async function buildFileImage(docker: Docker, image: string, content: FileImage): Promise<void> {
  const dir = await mkdtemp(join(tmpdir(), 'ferrule-image-'))
  await using _ = { [Symbol.asyncDispose]: () => rm(dir, { recursive: true, force: true }) }
  await writeImageFiles(content, join(dir, 'root'))
  await writeFile(join(dir, 'Dockerfile'), 'FROM scratch\nCOPY root /\n')
  const labels = Object.entries(content.labels).map(([key, value]) => `--label=${key}=${value}`)
  await docker.run(['build', '--quiet', `--tag=${image}`, ...labels, dir], { env: BUILD_ENV })
}

export async function writeImageFiles({ files }: FileImage, dir: string): Promise<void> {
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(dir, name)), { recursive: true })
    await writeFile(join(dir, name), text)
  }
  // OLM reads the files as another user than root, whatever the umask is here.
  await execa('chmod', ['-R', 'a+rX', dir])
}
