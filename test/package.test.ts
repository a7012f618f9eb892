// The package that `npm pack` and an installation from git create. It must run outside the repository, with only
// the dependencies in package.json. net/package-installs.test.ts installs it with npm.
import assert from 'node:assert/strict'
import { readdirSync, readFileSync, symlinkSync } from 'node:fs'
import { after, before, test } from 'node:test'
import { execa } from 'execa'
import { temporaryFolder } from './support/harness/folder.ts'
import { find, ROOT, read } from './support/repository/source.ts'

const folder = temporaryFolder()
const COMMAND = folder.path('package/bin/ferrule.js')
const paths = (process.env.PATH ?? '').split(':')
/** With the pinned Node, and with the Node of the machine. */
const PATHS = [paths, paths.filter((path) => !path.includes('node_modules'))].map((some) =>
  some.join(':'),
)

before(async () => {
  // `npm pack` builds dist/ anew. In a run of many tests it is built already, and others run from it.
  const isBuilt = process.env.FERRULE_TEST_MAIN !== undefined
  const options = ['--pack-destination', folder.dir, ...(isBuilt ? ['--ignore-scripts'] : [])]
  await execa('npm', ['pack', ...options], { cwd: ROOT })
  await execa('tar', ['-xzf', readdirSync(folder.dir)[0]!], { cwd: folder.dir })
  symlinkSync(`${ROOT}/node_modules`, folder.path('node_modules'))
})
after(() => folder[Symbol.dispose]())

test('the package has no sources, tests or maps', () => {
  const files = readdirSync(folder.path('package'), { recursive: true, encoding: 'utf8' })
  const stray = /^(?:src|tools|test)\/|^node_modules\/(?!chokidar|readdirp)|\.map$/
  assert.deepEqual(
    files.filter((path) => stray.test(path)),
    [],
  )
})

test('the package renders a configuration with both Nodes, and has the tools', async () => {
  const objects = folder.path('package/manifests/samples/demo')
  const argv = ['render', '--objects', objects, '--node', 'n1']
  for (const PATH of PATHS) {
    assert.match((await execa(COMMAND, argv, { env: { PATH } })).stdout, /^router bgp 64513$/m)
  }
  const ferrule = (...args: string[]) => execa(COMMAND, args, { reject: false })
  for (const tool of ['lab', 'images', 'release', 'setup', 'generate']) {
    assert.match((await ferrule(tool, '--help')).stdout, new RegExp(`^Usage: ferrule ${tool}`))
  }
  assert.equal((await ferrule('images', '--no-such-flag')).exitCode, 2)
})

test('Linux before 5.1 reads the whole first line of the command', () => {
  assert.ok(readFileSync(COMMAND).indexOf('\n') <= 127)
})

test('a link to the command keeps its name, arguments and variables, and Node 26 gets the settings that save memory', async () => {
  folder.write(
    'spy.cjs',
    `const { versions, execArgv, env, argv } = process
    if (parseInt(versions.node) >= 26) console.error(JSON.stringify({ execArgv, env, args: argv.slice(2) }))`,
  )
  folder.write('a folder/empty', '')
  const link = folder.path('a folder/kubectl-ferrule')
  symlinkSync(COMMAND, link)
  const args = ['check', '--help', '--objects', `two words, '$HOME' "*"`]
  for (const PATH of PATHS) {
    const env = { PATH, 'a.b-c': 'kept', NODE_OPTIONS: `--require=${folder.path('spy.cjs')}` }
    const { stdout, stderr } = await execa(link, args, { env, extendEnv: false })
    assert.match(stdout, /^Usage: kubectl ferrule check/)
    const seen = JSON.parse(stderr)
    assert.deepEqual(seen.args, args)
    assert.ok(seen.execArgv.includes('--max-semi-space-size=2'), stderr)
    assert.equal(seen.env.MALLOC_ARENA_MAX, '1')
    assert.equal(seen.env['a.b-c'], 'kept')
  }
})

test('the package has the licence of every package that the source maps name, and of koffi', () => {
  const sources = find('dist/*.map').flatMap((map) => JSON.parse(read(map)).sources as string[])
  const folderOfPackage = /node_modules\/(?:.*node_modules\/)?(?:@[^/]+\/)?[^/]+/
  const mapped = sources.flatMap((path) => folderOfPackage.exec(path)?.[0] ?? [])
  const packages = new Set([...mapped, 'node_modules/koffi'])
  assert.ok(packages.size > 50, `only ${packages.size} packages`)
  const shipped = readFileSync(folder.path('package/dist/THIRD-PARTY-LICENSES.txt'), 'utf8')
  const lacking = [...packages].filter((path) => {
    const { name, version } = JSON.parse(read(`${path}/package.json`))
    const texts = find(`${path}/{LICEN,licen,NOTICE}*`).map(read)
    const parts = [` ${name} ${version}: `, ...texts]
    return texts.length === 0 || !parts.every((part) => shipped.includes(part))
  })
  assert.deepEqual(lacking, [])
})
