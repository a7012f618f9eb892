// Writes files to install from, with the images of a registry in them. The files are copies, so that the checkout
// stays as it is and can be updated.
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { stringify } from 'yaml'
import type { PushedImage, PushedImages } from './push.ts'

const ROOT = join(import.meta.dirname, '../..')

/** Returns the paths: for kubectl, for the operator, and values for Helm. */
export async function writeInstallation(
  images: PushedImages,
  dir: string,
): Promise<{ readonly install: string; readonly operator: string; readonly values: string }> {
  await mkdir(dir, { recursive: true })
  const write = async (name: string, text: string): Promise<string> => {
    await writeFile(join(dir, name), text)
    return join(dir, name)
  }
  const copy = async (name: string) =>
    await write(name, named(await readFile(join(ROOT, 'manifests', name), 'utf8'), images))
  return {
    install: await copy('install.yaml'),
    operator: await copy('operator.yaml'),
    values: await write('values.yaml', valuesFor(images)),
  }
}

/** The digest counts, and the tag is for people who read it. */
const referenceTo = ({ name, digest }: PushedImage): string => `${name}@${digest}`

/** Replaces the images everywhere: in containers, in variables of the operator and in the comment above. */
function named(text: string, { ferrule, frr }: PushedImages): string {
  return text
    .replace(/\. Replace them with your registry and version(.*\n# )*.*/, '.')
    .replace(/\bferrule(-frr)?:dev\b/g, (_, isFrr) => referenceTo(isFrr ? frr : ferrule))
}

function valuesFor({ ferrule, frr }: PushedImages): string {
  const image = ({ name, digest }: PushedImage) => ({
    repository: name.slice(0, name.lastIndexOf(':')),
    tag: name.slice(name.lastIndexOf(':') + 1),
    digest,
  })
  const values = {
    controller: { image: image(ferrule) },
    speaker: { image: image(ferrule), frr: { image: image(frr) } },
  }
  const options = { aliasDuplicateObjects: false, lineWidth: 0 }
  return `# The images for charts/ferrule. Add your own values, or give both files to Helm.\n${stringify(values, options)}`
}
