// The images and manifests for an upgrade from a release, and for the rollback.
import { readFile } from 'node:fs/promises'
import { execa } from 'execa'
import { parseAllDocuments } from 'yaml'
import { temporaryFolder } from '../../support/harness/folder.ts'
import { RELEASES, unpackRelease } from '../../support/repository/release.ts'

/** The release builds its own images, unless Docker has them. Returns its install.yaml, which names them. */
export async function buildRelease(release: keyof typeof RELEASES, tag: string): Promise<string> {
  using files = temporaryFolder()
  const main = await unpackRelease(RELEASES[release], files.path('release'))
  await execa(process.execPath, [main, 'images', `--tag=${tag}`])
  const manifest = await readFile(files.path('release/manifests/install.yaml'), 'utf8')
  return manifest.replaceAll(/(image: ferrule(?:-frr)?):dev$/gm, `$1:${tag}`)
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
