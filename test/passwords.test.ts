// Drawn passwords in drawn wrong places of a folder: no command prints one. test/cluster/passwords.test.ts gives the
// same passwords to FRR, an API server and the running processes.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { temporaryFolder } from './support/harness/folder.ts'
import { runCommand } from './support/harness/run-command.ts'
import { runCount } from './support/harness/seed.ts'
import { filesOf, findLeaks, plantPasswords } from './support/objects/drawn-passwords.ts'

test('no command prints a password of a folder, unless render is asked to', async (t) => {
  const planted = await plantPasswords(runCount({ usual: 40, all: 200 }))
  using folder = temporaryFolder(filesOf(planted))
  // Without vtysh, which would run twice for each text.
  t.mock.property(process, 'env', { ...process.env, PATH: folder.dir })
  const outputOf = async (command: string): Promise<[string, string]> => {
    const [name = '', ...args] = command.split(' ')
    const { stdout, stderr } = await runCommand(name, ...args, '--objects', folder.dir)
    const all = `${stdout}\n${stderr}`
    assert.match(all, /drawn-\d+/, command)
    return [command, all]
  }
  const commands = ['check --json', 'plan --node n1 --json', 'render --node n1']
  assert.deepEqual(findLeaks(planted, await Promise.all(commands.map(outputOf))), [])
  const inLines = planted.filter(({ lines }) => lines)
  const shown = findLeaks(inLines, [await outputOf('render --node n1 --show-secrets')])
  assert.equal(shown.length, inLines.length)
})
