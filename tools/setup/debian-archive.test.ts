import assert from 'node:assert/strict'
import { test } from 'node:test'
import { archivesIn } from './debian-archive.ts'

const MAIN = 'http://mirror.example/debian/'
const SECURITY = 'http://mirror.example/debian-security/'

for (const [name, lines, expected] of [
  ['main only', [`${MAIN} Debian Debian bookworm`], { main: MAIN }],
  [
    'updates and security',
    [
      `${SECURITY} Debian Debian-Security bookworm-security`,
      `${MAIN} Debian Debian bookworm-updates`,
      `${MAIN} Debian Debian bookworm`,
    ],
    { main: MAIN, security: SECURITY },
  ],
  ['no archive of Debian', ['http://apt.example/ Example Example stable'], undefined],
  ['Ubuntu', ['http://apt.example/ubuntu/ Ubuntu Ubuntu noble'], undefined],
  ['no package lists yet', [''], undefined],
] as const) {
  test(`the Debian archive among apt's sources: ${name}`, () => {
    assert.deepEqual(archivesIn(lines.join('\n')), expected)
  })
}
