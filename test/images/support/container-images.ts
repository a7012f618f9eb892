// Opens Docker with all images that a topology needs: Ferrule's own, and BIRD's if one of its routers runs
// BIRD.

import { type Docker, openDocker, whyNoDocker } from '../../../tools/images/docker.ts'
import { ensureImages } from '../../../tools/images/images.ts'
import { LAB_IMAGES } from '../../../tools/lab/containerlab.ts'
import type { LabNetwork } from '../../../tools/lab/topology.ts'
import { skipOutsideCi } from '../../support/harness/skip.ts'
import { ensureTestImage } from '../../support/lab/test-image.ts'

const BIRD = 'test/containerlab/bird/Dockerfile'

/**
 * For the `skip` option: the reason why these tests cannot run here, or false. With CI=true they run and fail
 * instead.
 */
export async function skipWithoutDocker(): Promise<string | false> {
  const why = process.getuid?.() === 0 ? await whyNoDocker() : 'creating the cables needs root'
  return skipOutsideCi(why)
}

export async function openDockerWithImages(
  network: LabNetwork,
  say: (line: string) => void,
): Promise<Docker> {
  const docker = await openDocker(say)
  try {
    await ensureImages(docker, say)
    const hasBird = network.routers.some(({ implementation }) => implementation === 'bird')
    if (hasBird) await ensureTestImage(docker, { image: LAB_IMAGES.bird, dockerfile: BIRD, say })
    return docker
  } catch (error) {
    await docker[Symbol.asyncDispose]()
    throw error
  }
}
