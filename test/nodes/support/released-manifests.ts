// The images and manifests for an upgrade from the last release, and for the rollback.
import { readFile } from 'node:fs/promises'
import { execa } from 'execa'
import { parseAllDocuments } from 'yaml'
import type { Images } from '../../../tools/images/images.ts'
import { temporaryFolder } from '../../support/harness/folder.ts'
import { LAST_RELEASE, unpackLastRelease } from '../../support/repository/release.ts'

const TAG = `release-${LAST_RELEASE}`
export const RELEASED_IMAGES: Images = { ferrule: `ferrule:${TAG}`, frr: `ferrule-frr:${TAG}` }

/** The release builds its own images, unless Docker has them. Returns its install.yaml, which names them. */
export async function buildLastRelease(): Promise<string> {
  using files = temporaryFolder()
  const main = await unpackLastRelease(files.path('release'))
  await execa(process.execPath, [main, 'images', `--tag=${TAG}`])
  const manifest = await readFile(files.path('release/manifests/install.yaml'), 'utf8')
  return manifest.replaceAll(/(image: ferrule(?:-frr)?):dev$/gm, `$1:${TAG}`)
}

/** The manifest of a user who has turned on the hand-over and the health gate. */
export function withHandover(
  manifest: string,
  updateType = 'RollingUpdate',
  ...flags: string[]
): string {
  const objects = parseAllDocuments(manifest).map((document) => document.toJS())
  const { spec } = objects.find((object) => object?.kind === 'DaemonSet')
  const [speaker] = spec.template.spec.containers
  speaker.args.push('--handover=10m', '--health-gate', ...flags)
  speaker.securityContext.capabilities.add.push('NET_ADMIN')
  spec.updateStrategy.type = updateType
  // A session is up within some seconds here.
  spec.minReadySeconds = 6
  return objects.map((object) => JSON.stringify(object)).join('\n---\n')
}
