// The program nft of other Debian releases, unpacked into the cache on first use.
import { existsSync } from 'node:fs'
import { mkdir, mkdtemp, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import { cacheDir } from '../../../tools/setup/cache-dir.ts'
import { downloadPackages } from '../../../tools/setup/suite-packages.ts'

/** The image has the last one. */
export const NFT_SUITES = { '0.9.8': 'bullseye', '1.0.6': 'bookworm', '1.1.3': 'trixie' } as const

const LAUNCHER = `#!/bin/sh
root=\${0%/*}
libraries=$(printf %s: "$root"/lib/*-linux-gnu "$root"/usr/lib/*-linux-gnu)
for loader in "$root"/lib/*/ld-linux-* "$root"/usr/lib/*/ld-linux-*; do
  [ -e "$loader" ] && exec "$loader" --library-path "\${libraries%:}" "$root/usr/sbin/nft" "$@"
done
`

/** Returns a folder with the program `nft`. */
export async function folderOfNft(suite: string): Promise<string> {
  const root = join(cacheDir(process.env), `nft-${suite}`)
  if (existsSync(root)) return root
  await mkdir(cacheDir(process.env), { recursive: true })
  const work = await mkdtemp(`${root}.new-`)
  await using _ = { [Symbol.asyncDispose]: () => rm(work, { recursive: true, force: true }) }
  const fresh = join(work, 'root')
  for (const deb of await downloadPackages(work, { suite, names: ['nftables'] })) {
    await execa('dpkg-deb', ['-x', deb, fresh])
  }
  await writeFile(join(fresh, 'nft'), LAUNCHER, { mode: 0o755 })
  await rename(fresh, root)
  return root
}
