// Finds or unpacks the etcd of the tests' API servers. Debian 12 and conda-forge have only 3.4, and with that version an API
// server behaves as in no cluster: it sends lists to etcd, instead of answering 429 until it has filled its cache.
import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { execa } from 'execa'
import { cacheDir } from './cache-dir.ts'
import { unpackPackages } from './suite-packages.ts'

type Env = Readonly<Record<string, string | undefined>>

/** Debian 13. Its etcd needs only the C library, from version 2.34. */
const SUITE = 'trixie'

export const WANTED_ETCD = 'etcd 3.5.13 or a later 3.5'

/** Kubernetes trusts etcd's reports of progress from 3.5.13. The later minor versions rename flags. */
export function isWantedEtcd(version: string): boolean {
  const patch = /^3\.5\.(\d+)/.exec(version)?.[1]
  return Number(patch) >= 13
}

export const etcdDir = (env: Env): string => join(cacheDir(env), `etcd-${SUITE}`)

/** The path of this machine's own etcd if it has the wanted version, else that of the unpacked one, if there is one. */
export async function findEtcd(env: Env): Promise<string | undefined> {
  const own = [env.KUBEBUILDER_ASSETS, ...(env.PATH?.split(delimiter) ?? [])]
  for (const dir of [...own, join(etcdDir(env), 'usr/bin')]) {
    const path = dir && join(dir, 'etcd')
    if (path && existsSync(path) && isWantedEtcd(await versionOf(path))) return path
  }
  return undefined
}

export async function installEtcd(dir: string, say: (line: string) => void): Promise<void> {
  say('etcd: downloading and unpacking')
  await unpackPackages(dir, { suite: SUITE, names: ['etcd-server'] }, async (fresh) => {
    const version = await versionOf(join(fresh, 'usr/bin/etcd'))
    if (!isWantedEtcd(version)) throw new Error(`the etcd of ${SUITE} says: ${version}`)
  })
}

/** Such as `3.5.16`. For a program that does not run, this is its error. */
async function versionOf(path: string): Promise<string> {
  const { stdout = '', stderr = '' } = await execa(path, ['--version'], { reject: false })
  return /^etcd Version: (\S+)/.exec(stdout)?.[1] ?? stderr
}
