import assert from 'node:assert/strict'
import { chmodSync } from 'node:fs'
import { delimiter } from 'node:path'
import { test } from 'node:test'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import { findEtcd } from './etcd.ts'

const UNPACKED = 'ferrule/etcd-trixie/usr/bin/etcd'

for (const [own, unpacked, found] of [
  ['3.5.13', '3.5.16', 'own/etcd'],
  ['3.5.12', '3.5.16', UNPACKED],
  ['3.4.23', '3.5.16', UNPACKED],
  ['3.6.4', '3.5.16', UNPACKED],
  ['3.4.23', undefined, undefined],
] as const) {
  test(`with etcd ${own} in PATH and ${unpacked ?? 'none'} in the cache, the tests take ${found ?? 'none'}`, async () => {
    using folder = temporaryFolder()
    for (const [path, version] of Object.entries({ 'own/etcd': own, [UNPACKED]: unpacked })) {
      if (version === undefined) continue
      folder.write(path, `#!/bin/sh\necho etcd Version: ${version}\n`)
      chmodSync(folder.path(path), 0o755)
    }
    const PATH = [folder.path('empty'), folder.path('own')].join(delimiter)
    assert.equal(await findEtcd({ PATH, XDG_CACHE_HOME: folder.dir }), found && folder.path(found))
  })
}
