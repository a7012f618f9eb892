// Writes files to install from, with the images of a registry in them. The files are copies, so that the checkout
// stays as it is and can be updated.

import { isUtf8 } from 'node:buffer'
import { existsSync } from 'node:fs'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { withValueAt } from '../../src/folder/yaml-splices.ts'
import type { PushedImage, PushedImages } from './push.ts'

const ROOT = join(import.meta.dirname, '../..')

/** Returns the paths: for kubectl, for the operator, values for Helm, and a Service to try. */
export async function writeInstallation(
  images: PushedImages,
  dir: string,
): Promise<Readonly<Record<'install' | 'operator' | 'values' | 'hello', string>>> {
  const values = await valuesAt(join(dir, 'values.yaml'), images)
  await mkdir(dir, { recursive: true })
  const write = async (name: string, text: string): Promise<string> => {
    await writeFile(join(dir, name), text)
    return join(dir, name)
  }
  const copy = async (name: string) => await write(name, await manifestWith(name, images))
  return {
    install: await copy('install.yaml'),
    operator: await copy('operator.yaml'),
    hello: await write('hello.yaml', await manifestWith('samples/hello/hello.yaml', images)),
    values: await write('values.yaml', values),
  }
}

/** The text of a file in manifests/, with the pushed images. */
export const manifestWith = async (name: string, images: PushedImages): Promise<string> =>
  named(await readFile(join(ROOT, 'manifests', name), 'utf8'), images)

/** The digest counts, and the tag is for people who read it. */
const referenceTo = ({ name, digest }: PushedImage): string => `${name}@${digest}`

/** Replaces the images everywhere: in containers, in variables of the operator and in the comment above. */
function named(text: string, { ferrule, frr }: PushedImages): string {
  return text
    .replace(
      /^.*/,
      '# `ferrule images --push` replaces this file. Put your changes into a kustomization that names it.',
    )
    .replace(/\. Replace them with your registry and version(.*\n# )*.*/, '.')
    .replace(/\bferrule(-frr)?:dev\b/g, (_, isFrr) => referenceTo(isFrr ? frr : ferrule))
}

const NEW_VALUES =
  '# Values for charts/ferrule. Add your own: `ferrule images --push` changes only the images.\n'

/** The places of the images in the chart's values. */
export const imageValues = ({ ferrule, frr }: PushedImages): [string[], PushedImage][] => [
  [['controller', 'image'], ferrule],
  [['speaker', 'image'], ferrule],
  [['speaker', 'frr', 'image'], frr],
]

/** Sets the three images. The user's other values, comments and layout stay as they are. */
function withImages(written: string, images: PushedImages): string {
  let text = written
  for (const [path, { name, digest }] of imageValues(images)) {
    const colon = name.lastIndexOf(':')
    const image = { repository: name.slice(0, colon), tag: name.slice(colon + 1), digest }
    for (const [field, value] of Object.entries(image)) {
      text = withValueAt(text, [...path, field], value)
    }
  }
  return text
}

async function valuesAt(path: string, images: PushedImages): Promise<string> {
  try {
    const bytes = existsSync(path) ? await readFile(path) : Buffer.from(NEW_VALUES)
    // Only then does the string give the same bytes back.
    if (!isUtf8(bytes)) throw new Error('the file is not UTF-8')
    return withImages(bytes.toString(), images)
  } catch (cause) {
    throw new Error(
      `${path} cannot take the images; correct it, or choose another --installation`,
      { cause },
    )
  }
}
