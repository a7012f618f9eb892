// Unpacks Debian's user-mode Linux, a kernel that runs as a process. It has VLANs, bonds, VRFs, IPVS and netem, which the
// kernels of many test machines lack. test/guest/run.ts starts it.
import { mkdir, readdir, rename } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { execa } from 'execa'
import { cacheDir } from './cache-dir.ts'
import { anyExists } from './packages.ts'
import { unpackPackages, whyNoSuites } from './suite-packages.ts'

/** Linux 6.1. One suite for all machines, because later kernels take other options to mount the host's files. */
const SUITE = 'bookworm'
const NAMES = ['user-mode-linux', 'busybox-static']

export const guestDir = (env: Readonly<Record<string, string | undefined>>): string =>
  join(cacheDir(env), `guest-${SUITE}`)

export const guestFiles = (dir: string): Record<'kernel' | 'modules' | 'busybox', string> => ({
  kernel: join(dir, 'usr/bin/linux.uml'),
  modules: join(dir, 'lib/modules'),
  busybox: join(dir, 'bin/busybox'),
})

export const hasGuest = (dir: string): Promise<boolean> => anyExists([guestFiles(dir).kernel])

/** Why the kernel cannot be unpacked here; undefined when it can. */
export async function whyNoGuest(): Promise<string | undefined> {
  if (process.arch !== 'x64') return 'Debian builds it only for x86'
  return await whyNoSuites()
}

/** All or nothing. */
export async function installGuest(dir: string, say: (line: string) => void): Promise<void> {
  say('user-mode Linux: downloading and unpacking')
  await unpackPackages(dir, { suite: SUITE, names: NAMES }, async (fresh) => {
    const { modules } = guestFiles(fresh)
    await mkdir(dirname(modules), { recursive: true })
    await rename(join(fresh, 'usr/lib/uml/modules'), modules)
    await execa('/sbin/depmod', ['--basedir', fresh, ...(await readdir(modules))])
  })
}
