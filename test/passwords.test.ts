// Drawn passwords in drawn wrong places of a folder: no command prints one. test/cluster/passwords.test.ts gives the
// same passwords to FRR, an API server and the running processes.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { execa } from 'execa'
import { temporaryFolder } from './support/harness/folder.ts'
import { runCount } from './support/harness/seed.ts'
import { filesOf, findLeaks, plantPasswords } from './support/objects/drawn-passwords.ts'
import { MAIN } from './support/repository/program.ts'

test('no command prints a password of a folder, unless render is asked to', async () => {
  const planted = await plantPasswords(runCount({ usual: 40, all: 200 }))
  using folder = temporaryFolder(filesOf(planted))
  const outputOf = async (command: string): Promise<[string, string]> => {
    const argv = [MAIN, ...command.split(' '), '--objects', folder.dir]
    // Without vtysh, which would run twice for each text.
    const options = { all: true, reject: false, env: { PATH: folder.dir } } as const
    const { all } = await execa(process.execPath, argv, options)
    assert.match(all, /drawn-\d+/, command)
    return [command, all]
  }
  const commands = ['check --json', 'plan --node n1 --json', 'render --node n1']
  assert.deepEqual(findLeaks(planted, await Promise.all(commands.map(outputOf))), [])
  const inLines = planted.filter(({ lines }) => lines)
  const shown = findLeaks(inLines, [await outputOf('render --node n1 --show-secrets')])
  assert.equal(shown.length, inLines.length)
})
