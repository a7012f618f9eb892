import assert from 'node:assert/strict'
import { test } from 'node:test'
import { execa } from 'execa'
import { serviceYaml, temporaryFolder } from '../../test/support/harness/folder.ts'
import { poolText } from '../../test/support/objects/many-services.ts'
import { MAIN } from '../../test/support/repository/program.ts'

/** Clears the screen and forges a line, and is longer than any terminal. */
const POOL = `x\u001b[2J\u009b1m\u202e\nno problems; 1 object read\n${'a '.repeat(50_000)}`

for (const argv of [
  ['explain', 'default/web'],
  ['explain', 'default/web', '--json'],
  ['plan'],
  ['plan', '--json'],
  ['check'],
  ['check', '--json'],
]) {
  test(`an object sends no command to the terminal of ferrule ${argv.join(' ')}`, async () => {
    const annotation = `name: web\n  annotations: {metallb.io/address-pool: ${JSON.stringify(POOL)}}`
    using files = temporaryFolder({
      'web.yaml': serviceYaml('web').replace('name: web', annotation),
      'pool.yaml': JSON.stringify({
        apiVersion: 'metallb.io/v1beta1',
        kind: 'IPAddressPool',
        metadata: { name: 'a' },
        spec: { addresses: [POOL.slice(0, 60)] },
      }),
    })
    files.write('good.yaml', poolText('good', '198.18.0.0/24'))
    const all = [MAIN, ...argv, '--objects', files.dir]
    const options = argv[0] === 'check' ? [] : ['--node', 'n1']
    const { stdout, stderr } = await execa(process.execPath, [...all, ...options], {
      reject: false,
    })
    // `check` prints warnings there, and `plan` the objects that it leaves out.
    if (argv[0] === 'explain') assert.equal(stderr, '')
    assert.match(stdout, /x\\u001b\[2J\\u009b1m\\u202e/)
    // biome-ignore lint/suspicious/noControlCharactersInRegex: they must not be there
    assert.doesNotMatch(stdout + stderr, /[\u001b\u009b\u202e]|^no problems/m)
    if (!argv.includes('--json')) assert.ok(stdout.length < 20_000, `${stdout.length} characters`)
    assert.ok(stderr.length < 20_000, `${stderr.length} characters`)
  })
}
