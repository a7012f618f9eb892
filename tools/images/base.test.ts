// Asks the real apt, which has only an archive in a folder or on loopback.
import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { test } from 'node:test'
import { execa } from 'execa'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import { skipOutsideCi } from '../../test/support/harness/skip.ts'

const skip = skipOutsideCi(!existsSync('/usr/bin/apt-get') && 'there is no apt-get on this machine')
const PACKAGES = 'Package: example\nVersion: 1\nArchitecture: all\n'
const LIST = 'main/binary-amd64/Packages'
const PRINT = `
const { mirrorArgs } = await import('${import.meta.resolve('./base.ts')}')
console.log(JSON.stringify(await mirrorArgs()))`

for (const [name, origin, scheme, isMirror] of [
  ['a build on Debian uses the mirror of the machine', 'Debian', 'http', true],
  ['a build on Ubuntu uses no mirror', 'Ubuntu', 'http', false],
  ['a build uses no mirror that is a folder of the machine', 'Debian', 'file', false],
] as const) {
  test(name, { skip }, async () => {
    using folder = temporaryFolder({
      [`dists/suite/${LIST}`]: PACKAGES,
      'dists/suite/Release': [
        `Origin: ${origin}\nLabel: ${origin}\nCodename: suite\nDate: Thu, 01 Jan 2026 00:00:00 UTC`,
        `SHA256:\n ${hash('sha256', PACKAGES)} ${PACKAGES.length} ${LIST}\n`,
      ].join('\n'),
      'state/lists/partial/.keep': '',
      'cache/.keep': '',
    })
    await using server = createServer(({ url = '' }, answer) => {
      const path = folder.path(url)
      if (existsSync(path)) answer.end(readFileSync(path))
      else answer.writeHead(404).end()
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const { port } = server.address() as AddressInfo
    const archive = scheme === 'http' ? `http://127.0.0.1:${port}/` : `file:${folder.dir}`
    folder.write('etc/sources.list', `deb [trusted=yes arch=amd64] ${archive} suite main\n`)
    const dirs = ['Etc', 'State', 'Cache'].map(
      (dir) => `Dir::${dir} "${folder.path(dir.toLowerCase())}";\n`,
    )
    folder.write('apt.conf', `${dirs.join('')}Acquire::http::Proxy "DIRECT";\n`)
    const env = { APT_CONFIG: folder.path('apt.conf') }
    await execa('apt-get', ['update'], { env })
    const { stdout } = await execa(process.execPath, ['--input-type=module', '-e', PRINT], { env })
    assert.deepEqual(JSON.parse(stdout), isMirror ? [`--build-arg=MIRROR=${archive}`] : [])
  })
}
