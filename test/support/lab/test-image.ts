// Builds an image that only tests use, when it is missing or its files have changed.
import { createHash } from 'node:crypto'
import { cp, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { findBase, mirrorArgs } from '../../../tools/images/base.ts'
import type { Docker } from '../../../tools/images/docker.ts'
import { labelOf } from '../../../tools/images/images.ts'
import { find, ROOT, read } from '../repository/source.ts'

const SOURCES = 'ferrule.sources'

export interface TestImage {
  readonly image: string
  /** The build gets the other files of its folder, and images/debian. */
  readonly dockerfile: string
  readonly say: (line: string) => void
}

export async function ensureTestImage(
  docker: Docker,
  { image, dockerfile, say }: TestImage,
): Promise<void> {
  const folder = dirname(dockerfile)
  const hash = createHash('sha256')
  for (const path of find(`${folder}/*`, 'images/debian/*')) hash.update(`${path}\n${read(path)}`)
  const sources = hash.digest('hex').slice(0, 32)
  if ((await labelOf(docker, image, SOURCES)) === sources) return
  say(`building ${image}`)
  const dir = await mkdtemp(join(tmpdir(), 'ferrule-image-'))
  await using _ = { [Symbol.asyncDispose]: () => rm(dir, { recursive: true, force: true }) }
  for (const path of ['images/debian', folder]) {
    await cp(join(ROOT, path), join(dir, path), { recursive: true })
  }
  await docker.run([
    // An engine without a bridge reaches the package mirror only over the host's network.
    ...['build', '--quiet', '--network=host', `--file=${join(dir, dockerfile)}`],
    ...[`--tag=${image}`, `--label=${SOURCES}=${sources}`],
    `--build-arg=BASE=${await findBase(docker, { say, fresh: false })}`,
    ...(await mirrorArgs()),
    dir,
  ])
}
