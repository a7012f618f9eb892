// Unpacks newer versions of FRR into directories of their own, for tests against several versions.

import { readFileSync } from 'node:fs'
import { mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { execa } from 'execa'
import { installedFile } from '../../src/program/installed-file.ts'
import { cacheDir } from './cache-dir.ts'
import { anyExists } from './packages.ts'
import { downloadPackages, whyNoSuites } from './suite-packages.ts'

/** Debian's suites whose FRR the tests run with: Debian 13 has 10.3, and testing the newest. */
export const FRR_SUITES = ['trixie', 'forky'] as const
export type FrrSuite = (typeof FRR_SUITES)[number]

/** The directory of an unpacked FRR, in the user's cache, so that all checkouts share it. */
export function frrRoot(
  env: Readonly<Record<string, string | undefined>>,
  suite: FrrSuite = 'trixie',
): string {
  return join(cacheDir(env), `frr-${suite}`)
}

/** The version that the images ask for, such as 10.7. Empty for that of Debian stable. */
export const wantedFrr = (): string =>
  /^ARG FRR_VERSION=(.*)$/m.exec(readFileSync(installedFile('images/frr/Dockerfile'), 'utf8'))![1]!

/** The images' rule (images/frr/newest): the FRR of testing if it is the wanted one, else that of stable. */
export const suiteOfImages = (wanted: string, testing: string | undefined): FrrSuite =>
  `${testing}.`.startsWith(`${wanted}.`) ? 'forky' : 'trixie'

/** The suite whose unpacked FRR equals that of the images. */
export async function imageSuite(
  env: Readonly<Record<string, string | undefined>>,
): Promise<FrrSuite> {
  return suiteOfImages(wantedFrr(), await frrRootVersion(frrRoot(env, 'forky')))
}

/** The version of the FRR under this root; undefined when there is none, or it does not run. */
export async function frrRootVersion(root: string): Promise<string | undefined> {
  const found = await tryBgpd(root)
  return 'version' in found ? found.version : undefined
}

async function tryBgpd(root: string): Promise<{ version: string } | { why: string }> {
  if (!(await anyExists([join(root, 'usr/lib/frr/bgpd')]))) return { why: 'there is no bgpd' }
  const argv = [root, '/usr/lib/frr/bgpd', '--version']
  const { stdout, stderr } = await execa('chroot', argv, { reject: false })
  const version = /version (\S+)/.exec(stdout)?.[1]
  return version ? { version } : { why: stderr || stdout }
}

/** Why FRR 10 cannot be unpacked here; undefined when it can. */
export async function whyNoFrrRoot(): Promise<string | undefined> {
  if (process.getuid?.() !== 0) return 'unpacking FRR 10 needs root (it runs in a chroot)'
  return await whyNoSuites()
}

/** All or nothing: `root` appears only after its bgpd has run once. */
export async function installFrrRoot(
  root: string,
  suite: FrrSuite,
  say: (line: string) => void,
): Promise<string> {
  await mkdir(dirname(root), { recursive: true })
  const work = await mkdtemp(`${root}.new-`)
  await using _ = { [Symbol.asyncDispose]: () => rm(work, { recursive: true, force: true }) }

  say(`FRR 10: resolving ${suite}'s frr and all it needs`)
  const debs = await download(work, suite)
  say(`FRR 10: unpacking ${debs.length} packages`)
  const fresh = join(work, 'root')
  await mkdir(fresh)
  for (const deb of debs) await execa('dpkg-deb', ['-x', deb, fresh])
  await addAccounts(fresh)

  const found = await tryBgpd(fresh)
  if ('why' in found) throw new Error(`the bgpd unpacked under ${fresh} does not run: ${found.why}`)
  await replace({ fresh, root, version: found.version })
  say(`FRR 10: ${found.version} is ready in ${root}`)
  return found.version
}

/** In the order of unpacking: base-files first, because it has the links /lib and /bin. */
async function download(work: string, suite: FrrSuite): Promise<string[]> {
  const debs = await downloadPackages(work, { suite, names: ['base-files', 'frr'] })
  const base = debs.filter((path) => basename(path).startsWith('base-files_'))
  return [...base, ...debs.filter((path) => !base.includes(path))]
}

/** FRR runs as the user frr. Takes the ids of this machine's user frr, if there is one. */
async function addAccounts(root: string): Promise<void> {
  const host = await readFile('/etc/group', 'utf8')
  const gid = (name: string, otherwise: number) =>
    Number(new RegExp(`^${name}:[^:]*:(\\d+):`, 'm').exec(host)?.[1] ?? otherwise)
  const uid = /^frr:[^:]*:(\d+):/m.exec(await readFile('/etc/passwd', 'utf8'))?.[1] ?? '92'
  const passwd = [
    'root:x:0:0:root:/root:/bin/sh',
    `frr:x:${uid}:${gid('frr', 92)}:FRR:/nonexistent:/usr/sbin/nologin`,
  ]
  const group = ['root:x:0:', `frr:x:${gid('frr', 92)}:`, `frrvty:x:${gid('frrvty', 85)}:frr`]
  await writeFile(join(root, 'etc/passwd'), `${passwd.join('\n')}\n`)
  await writeFile(join(root, 'etc/group'), `${group.join('\n')}\n`)
  // vtysh authenticates with PAM, whose files are made by the maintainer scripts that did not run.
  for (const service of ['frr', 'other']) {
    const rules = ['auth required pam_permit.so', 'account required pam_permit.so']
    await writeFile(join(root, 'etc/pam.d', service), `${rules.join('\n')}\n`)
  }
}

async function replace({
  fresh,
  root,
  version,
}: Record<'fresh' | 'root' | 'version', string>): Promise<void> {
  if ((await frrRootVersion(root)) !== version) {
    await rm(root, { recursive: true, force: true })
  }
  try {
    await rename(fresh, root)
  } catch (error) {
    // Another setup finished first, and its FRR works.
    if (!['ENOTEMPTY', 'EEXIST'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error
  }
}
