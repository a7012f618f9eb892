// Drill: release. Long. Installs the package with npm in every way, outside the checkout and with the Node of the
// machine. Each installation checks objects, and runs a speaker that answers a client's ARP. Needs the npm registry.
import assert from 'node:assert/strict'
import { readdir } from 'node:fs/promises'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import { version } from '../../src/program/installed-file.ts'
import { openNet, uniquePrefix } from '../../tools/lab/netns.ts'
import { copyCheckout } from '../images/support/clean-clone.ts'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { Component } from '../support/site/component-process.ts'
import { installedFrr, skipOf } from '../support/site/frr-versions.ts'
import { macIn, whoHas } from './support/responding.ts'

const ADDRESS = '192.0.2.200'
const OBJECTS = `
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: lan}
spec: {addresses: [${ADDRESS}/32]}
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: lan}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {type: LoadBalancer, clusterIP: 10.96.0.1, ports: [{port: 80}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web, labels: {kubernetes.io/service-name: web}}
endpoints: [{addresses: [10.1.0.1]}]
`

/** `npm run` puts the checkout's programs into PATH, and its own settings into variables. A user has neither. */
const PATH = process.env
  .PATH!.split(':')
  .filter((path) => !path.includes('node_modules'))
  .join(':')
const outsideNpm = Object.entries(process.env).filter(([name]) => !name.startsWith('npm_'))
const env = { ...Object.fromEntries(outsideNpm), PATH }

const asUser = (cwd: string, program: string, ...args: string[]) =>
  execa(program, args, { cwd, env, extendEnv: false })
const npm = (cwd: string, ...args: string[]) =>
  asUser(cwd, 'npm', ...args, '--prefer-offline', '--no-audit')

async function assertWorks(ferrule: string): Promise<void> {
  using folder = temporaryFolder({ 'objects/all.yaml': OBJECTS })
  const { dir } = folder
  assert.match((await asUser(dir, ferrule, 'check', '--objects=objects')).stdout, /no problems/)
  await asUser(dir, ferrule, 'controller', '--objects=objects', '--once', '--port=0')

  await using net = await openNet(uniquePrefix('package'))
  const [netns, client] = [await net.addNetns('n1'), await net.addNetns('client')]
  await net.link(
    { netns, ifname: 'eth0', addresses: ['192.0.2.1/24'] },
    { netns: client, ifname: 'eth0', addresses: ['192.0.2.2/24'] },
  )
  const folders = [`--objects=${dir}/objects`, `--frr-run-dir=${dir}`, `--frr-config-dir=${dir}`]
  const args = ['speaker', '--node=n1', '--layer2-only', ...folders]
  const program = ['env', `--chdir=${dir}`, `PATH=${PATH}`, ferrule]
  await new Component({ netns, dir, name: 'speaker', args, program }).start()
  const mac = await macIn(netns, 'eth0')
  await eventually(async () => assert.equal(await whoHas(client, ADDRESS), mac))
}

suite('npm installs the package', { skip: skipOf(await installedFrr()) }, () => {
  const sources = temporaryFolder()
  const repository = sources.path('repository')
  const archive = sources.path(`ferrule-${version()}.tgz`)
  const SOURCES = { 'a .tgz': archive, 'a git URL': `git+file://${repository}` }
  before(async () => {
    await copyCheckout(repository)
    const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.com']
    for (const args of [['init'], ['add', '.'], ['commit', '--message=all']]) {
      await asUser(repository, 'git', ...author, ...args)
    }
    await npm(repository, 'pack', `--pack-destination=${sources.dir}`)
  })
  after(() => sources[Symbol.dispose]())

  for (const [name, source] of Object.entries(SOURCES)) {
    test(`from ${name} into a project`, async () => {
      using project = temporaryFolder({ 'package.json': '{}' })
      await npm(project.dir, 'install', source)
      await assertWorks(project.path('node_modules/.bin/ferrule'))
    })

    test(`from ${name} globally`, async () => {
      using prefix = temporaryFolder()
      const install = (from: string) =>
        npm(prefix.dir, 'install', '--global', `--prefix=${prefix.dir}`, from)
      // npm treats the folder of an earlier installation differently for a git URL (tools/images/prebuild).
      if (source !== archive) await install(archive)
      await install(source)
      assert.deepEqual(await readdir(prefix.path('lib/node_modules')), ['ferrule'])
      await assertWorks(prefix.path('bin/ferrule'))
    })
  }
})
