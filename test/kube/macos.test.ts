// Drill: kube. The commands for a user's own machine, in a simulation of macOS: Node names that platform, and there
// is no /proc, no /sys, no other program and no machine code for Linux. The kernel is still Linux.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { skipOutsideCi } from '../support/harness/skip.ts'
import { MAIN } from '../support/repository/program.ts'
import { ROOT } from '../support/repository/source.ts'
import { type ApiServer, startApiServer } from './support/api-server.ts'
import { skipWithoutKube } from './support/programs.ts'

const DARWIN = `
import { registerHooks } from 'node:module'
Object.defineProperty(process, 'platform', { value: 'darwin' })
process.env.PATH = '/nowhere'
registerHooks({
  resolve(name, context, next) {
    if (name === 'koffi') throw new Error('this machine has no koffi')
    return next(name, context)
  },
})`
const HIDE = 'mount -t tmpfs none /sys && mount -t tmpfs none /proc && exec "$@"'
const DEMO = join(ROOT, 'manifests/samples/demo')
const NODES = ['n1', 'n2'].map((name) => `{apiVersion: v1, kind: Node, metadata: {name: ${name}}}`)
const SERVICE = `
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {type: LoadBalancer, ports: [{port: 80}]}}`

const skip =
  (await skipWithoutKube()) || skipOutsideCi(process.getuid?.() !== 0 && 'hiding /proc needs root')

suite('on a simulated Mac', { skip }, () => {
  const folder = temporaryFolder({ 'darwin.mjs': DARWIN })
  let server: ApiServer
  let kubeconfig: string
  before(async () => {
    server = await startApiServer({ dir: folder.path('server') })
    await server.installCrds('metallb-system')
    await server.kubectl('apply', '-f', join(DEMO, '1-pool.yaml'))
    await server.apply([...NODES, SERVICE].join('\n---\n'))
    kubeconfig = (await server.access()).kubeconfig
  })
  after(async () => {
    await server?.[Symbol.asyncDispose]()
    folder[Symbol.dispose]()
  })

  function ferrule(...args: string[]) {
    // Only a checkout builds images.
    const main = args[0] === 'images' ? join(ROOT, 'src/main.ts') : MAIN
    const node = [process.execPath, `--import=${folder.path('darwin.mjs')}`, main]
    return execa('unshare', ['--mount', 'sh', '-c', HIDE, 'sh', ...node, ...args], {
      env: { KUBECONFIG: kubeconfig },
      all: true,
      reject: false,
    })
  }

  for (const [args, exitCode, answer] of [
    [['check'], 0, /no problems/i],
    [['check', '--objects', DEMO], 0, /no problems/i],
    [['explain', 'default/web'], 0, /198\.51\.100\.1 from pool demo/],
    [['explain', '--objects', DEMO, 'default/web'], 0, /198\.51\.100\.1, .* from pool demo/],
    [['status'], 1, /default\/web/],
    [['images'], 1, /needs Linux; use "docker build"/],
    [['lab', 'up'], 1, /a lab needs Linux/],
  ] as const) {
    test(`ferrule ${args.join(' ').replace(DEMO, 'DIR')} answers`, async () => {
      const result = await ferrule(...args)
      assert.match(result.all, answer)
      assert.equal(result.exitCode, exitCode, result.all)
    })
  }

  test('ferrule drain and undrain change the Node', async () => {
    const labels = () => server.kubectl('get', 'node', 'n2', '-o', 'jsonpath={.metadata.labels}')
    await ferrule('drain', 'n2', '--timeout=1s')
    assert.match(await labels(), /ferrule\.dev\/drain/)
    assert.equal((await ferrule('undrain', 'n2')).exitCode, 0)
    assert.doesNotMatch(await labels(), /drain/)
  })

  test('ferrule ui serves the cluster, and tries the browser of macOS', async (t) => {
    const ui = ferrule('ui')
    t.after(() => ui.kill())
    let warnings = ''
    ui.stderr.on('data', (chunk) => (warnings += chunk))
    const [url] = await once(ui.stdout, 'data')
    await eventually(() => assert.match(warnings, /^open did not open a browser/m))
    assert.match(await (await fetch(`${String(url).trim()}status.json`)).text(), /"n2"/)
  })
})
