// Ferrule for arm64, from the files that its image is built from, with qemu's user mode and Debian's C library for arm64.
// The guest has no network, so the runner first runs this file, which gets Node and koffi from npm and builds the bundle.
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { stageContext } from '../../../tools/images/context.ts'
import { ROOT } from '../../support/repository/source.ts'

const DIR = join(ROOT, '.cache/arm64')

export const ARM64_NODE: readonly string[] = [
  ...['qemu-aarch64', '-L', '/usr/aarch64-linux-gnu'],
  join(DIR, 'program/node'),
]
export const ARM64_ENTRY: string = join(DIR, 'program/app/bin/ferrule.js')

if (import.meta.main) {
  await rm(DIR, { recursive: true, force: true })
  await stageContext('ferrule', 'arm64', DIR)
}
