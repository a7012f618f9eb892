// Writes the archives of a release, and the checksums of all its files.
import { hash } from 'node:crypto'
import { cp, readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import { type Document, parseDocument } from 'yaml'
import { parseImage } from '../../src/operator/image.ts'
import { installedFile, version } from '../../src/program/installed-file.ts'
import { imageValues } from '../images/installation.ts'
import { renderBundle } from '../images/olm.ts'
import { readBundleSource, writeImageFiles } from '../images/olm-push.ts'
import type { PushedImages } from '../images/push.ts'

export interface ReleaseFolders {
  /** For the content of the archives. */
  readonly work: string
  readonly dir: string
}

export async function packNpm(dir: string): Promise<void> {
  await execa('npm', ['pack', '--pack-destination', dir], { cwd: installedFile() })
}

/**
 * The chart names the pushed images by their tag. A digest among its defaults would win over the tag in a user's
 * values, so only values.yaml beside the archive has the digests.
 */
export async function packChart(images: PushedImages, folders: ReleaseFolders): Promise<void> {
  const chart = join(folders.work, 'ferrule')
  await cp(installedFile('charts/ferrule'), chart, { recursive: true })
  const edit = async (name: string, change: (document: Document) => void) => {
    const document = parseDocument(await readFile(join(chart, name), 'utf8'))
    change(document)
    await writeFile(join(chart, name), document.toString({ lineWidth: 0 }))
  }
  await edit('Chart.yaml', (head) => head.set('appVersion', parseImage(images.ferrule.name).tag))
  await edit('values.yaml', (values) => {
    for (const [path, { name }] of imageValues(images)) {
      values.setIn([...path, 'repository'], parseImage(name).repository)
    }
  })
  await pack('ferrule', `ferrule-chart-${version()}.tgz`, folders)
}

/** Catalogues of others, such as OperatorHub.io, take a bundle as files. */
export async function packBundle(images: PushedImages, folders: ReleaseFolders): Promise<void> {
  await writeImageFiles(renderBundle(await readBundleSource(images)), join(folders.work, 'bundle'))
  await pack('bundle', `ferrule-bundle-${version()}.tgz`, folders)
}

async function pack(folder: string, name: string, { work, dir }: ReleaseFolders): Promise<void> {
  await execa('tar', ['-C', work, '--owner=0', '--group=0', '-czf', join(dir, name), folder])
}

/** In the format that `sha256sum --check` reads. */
export async function writeChecksums(dir: string): Promise<void> {
  const lines = (await readdir(dir))
    .sort()
    .map(async (name) => `${hash('sha256', await readFile(join(dir, name)))}  ${name}\n`)
  await writeFile(join(dir, 'SHA256SUMS'), await Promise.all(lines))
}
