// The package that `npm pack` and an installation from git create. It must run outside the
// repository, with only the dependencies in package.json.
import assert from 'node:assert/strict'
import { copyFileSync, symlinkSync } from 'node:fs'
import { test } from 'node:test'
import { execa } from 'execa'
import { temporaryFolder } from './support/harness/folder.ts'
import { ROOT } from './support/repository/source.ts'

test('the package renders a configuration with the pinned Node and with the Node of the machine, and has the tools', async () => {
  using folder = temporaryFolder()
  // `npm pack` builds dist/ anew. In a run of many tests it is built already, and others run from it.
  const isBuilt = process.env.FERRULE_TEST_MAIN !== undefined
  const options = ['--pack-destination', folder.dir, ...(isBuilt ? ['--ignore-scripts'] : [])]
  const { stdout } = await execa('npm', ['pack', '--json', ...options], { cwd: ROOT })
  const [{ filename, files }] = JSON.parse(stdout.slice(stdout.indexOf('[\n'))) as [
    { filename: string; files: { path: string }[] },
  ]
  const stray = files.filter(({ path }) => /^(?:src|tools|test|node_modules)\/|\.map$/.test(path))
  assert.deepEqual(stray, [])
  await execa('tar', ['-xzf', filename], { cwd: folder.dir })
  symlinkSync(`${ROOT}/node_modules`, folder.path('node_modules'))
  const objects = folder.path('package/manifests/samples/demo')
  const argv = ['render', '--objects', objects, '--node', 'n1']
  const paths = (process.env.PATH ?? '').split(':')
  const ofMachine = paths.filter((path) => !path.includes('node_modules'))
  for (const PATH of [paths, ofMachine].map((some) => some.join(':'))) {
    const run = await execa(folder.path('package/bin/ferrule.js'), argv, { env: { PATH } })
    assert.match(run.stdout, /^router bgp 64513$/m)
  }
  const ferrule = (...args: string[]) =>
    execa(folder.path('package/bin/ferrule.js'), args, { reject: false })
  for (const tool of ['lab', 'images', 'release', 'setup', 'generate']) {
    assert.match((await ferrule(tool, '--help')).stdout, new RegExp(`^Usage: ferrule ${tool}`))
  }
  assert.equal((await ferrule('images', '--no-such-flag')).exitCode, 2)
})

test('a build without dependencies, as in a global installation from git, names the way that works', async () => {
  using folder = temporaryFolder()
  copyFileSync(`${ROOT}/package.json`, folder.path('package.json'))
  const run = await execa('npm', ['run', 'prepare'], { cwd: folder.dir, reject: false })
  assert.equal(run.exitCode, 1)
  assert.match(run.stderr, /npm pack GIT-URL, then npm install --global/)
})
