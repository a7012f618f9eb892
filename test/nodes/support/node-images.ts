// The images that the nodes' container runtimes get: both of Ferrule, and the one that holds a Pod's namespaces. They are
// saved once into a file that every node reads.
import { join } from 'node:path'
import type { Docker } from '../../../tools/images/docker.ts'
import { ensureImages, type Images } from '../../../tools/images/images.ts'
import { holdLock } from '../../../tools/lab/process.ts'
import { cacheDir } from '../../../tools/setup/cache-dir.ts'
import { ensureTestImage } from '../../support/lab/test-image.ts'
import { PAUSE_IMAGE } from './node-files.ts'

export const NODE_IMAGE = 'ferrule-node:test'

/** Adds no layer: the nodes have the image of FRR anyway. */
const PAUSE = (image: string) =>
  `FROM ${image}\nENTRYPOINT ["/usr/bin/tini", "--", "sleep", "infinity"]\n`

export interface NodeImages extends Images {
  /** Name of the file in the folder that `saveNodeImages` got. */
  readonly archive: string
}

export interface ImageChoice {
  /** Images that the test has built, instead of those of `ferrule images`. */
  readonly images?: Images
  /** More names for Ferrule's images, as if every node had pulled them from a registry. */
  readonly tags?: readonly Images[]
  /** Images of another version, which the nodes get too. */
  readonly earlier?: Images
}

export async function saveNodeImages(
  docker: Docker,
  {
    dir,
    say,
    tags = [],
    images: own,
    earlier,
  }: ImageChoice & { dir: string; say: (line: string) => void },
): Promise<NodeImages> {
  await ensureTestImage(docker, {
    image: NODE_IMAGE,
    dockerfile: 'test/nodes/node/Dockerfile',
    say,
  })
  const images = own ?? (await ensureImages(docker, say))
  await docker.run(['build', '--quiet', `--tag=${PAUSE_IMAGE}`, '-'], { input: PAUSE(images.frr) })
  // Tests at the same time use the same tags, and each removes its own.
  await using _ = await holdLock(join(cacheDir(process.env), 'tags.lock'))
  for (const { ferrule, frr } of tags) {
    await docker.run(['tag', images.ferrule, ferrule])
    await docker.run(['tag', images.frr, frr])
  }
  const names = [images, ...tags, ...(earlier ? [earlier] : [])].flatMap(({ ferrule, frr }) => [
    ferrule,
    frr,
  ])
  const archive = 'images.tar'
  await docker.run(['save', `--output=${join(dir, archive)}`, PAUSE_IMAGE, ...names])
  const more = tags.flatMap(({ ferrule, frr }) => [ferrule, frr])
  if (more.length > 0) await docker.run(['rmi', ...more])
  return { ...images, archive }
}
