// Drill: release. Builds both images with the manual's plain `docker build`, in a clean clone, and with no other
// program in PATH than Docker's client. Then a kubelet runs them.
import assert from 'node:assert/strict'
import { mkdir, readFile, symlink } from 'node:fs/promises'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import { HOST } from '../../tools/images/architecture.ts'
import { mirrorArgs } from '../../tools/images/base.ts'
import { type Docker, openDocker } from '../../tools/images/docker.ts'
import { copyCheckout, trustingBase } from '../images/support/clean-clone.ts'
import { readProgram } from '../images/support/elf.ts'
import { condaProgram, skipWithoutConda } from '../kube/support/programs.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { read } from '../support/repository/source.ts'
import { openCluster, skipWithoutNodes } from './support/cluster.ts'
import { Customer } from './support/customer.ts'
import { ADDRESS, FIRST_ROUTE } from './support/first-route.ts'
import { webText } from './support/web.ts'

const PAGE = 'docs/images.md'
const [FERRULE = '', FRR = ''] = read(PAGE).match(/(?<=^\$ docker )build .*/gm) ?? []
const OTHER = HOST === 'amd64' ? 'arm64' : 'amd64'
const ELF_MACHINES = { amd64: 62, arm64: 183 }

const skip = (await skipWithoutNodes()) || (await skipWithoutConda())

suite('plain docker build', { skip }, () => {
  const folder = temporaryFolder()
  const built = new Set<string>()
  let docker: Docker
  let forThisMachine: string[]

  before(async () => {
    docker = await openDocker((line) => console.log(line))
    await copyCheckout(folder.path('clone'))
    // Some people clone with the umask 077, and the controller does not run as root.
    await execa('chmod', ['-R', 'go=', folder.path('clone')])
    await mkdir(folder.path('client/cli-plugins'), { recursive: true })
    const buildx = await condaProgram('docker-buildx', '0.34')
    await symlink(buildx, folder.path('client/cli-plugins/docker-buildx'))
    await symlink((await execa('which', ['docker'])).stdout, folder.path('client/docker'))
    const base = await trustingBase(docker, folder.path('base'))
    // An engine without a bridge reaches the registries only over the host's network.
    forThisMachine = ['--network=host', `--build-arg=BASE=${base}`, ...(await mirrorArgs())]
  })
  after(async () => {
    if (built.size > 0) await docker.run(['rmi', '--force', ...built])
    await docker?.[Symbol.asyncDispose]()
    folder[Symbol.dispose]()
  })

  /** Runs a command of the page with a tag of its own. Returns the image, and the output of the build. */
  async function build(command: string, architecture: string, ...more: string[]) {
    const edited = command.replace(/linux\/\w+/, `linux/${architecture}`)
    const args = edited.replace(':dev', `:plain-${architecture}`).split(' ')
    const image = args[args.indexOf('--tag') + 1]!
    const client = folder.path('client')
    const { all } = await execa('docker', [...args, ...forThisMachine, ...more], {
      cwd: folder.path('clone'),
      extendEnv: false,
      env: { PATH: client, DOCKER_CONFIG: client, DOCKER_HOST: docker.host, DOCKER_BUILDKIT: '1' },
      all: true,
    })
    built.add(image)
    return { image, output: all }
  }

  test('the images carry the traffic of a Service on a kubelet', async () => {
    const [ferrule, frr] = [await build(FERRULE, HOST), await build(FRR, HOST)]
    assert.doesNotMatch(ferrule.output + frr.output, /==> warning/)
    const images = { ferrule: ferrule.image, frr: frr.image }
    await using cluster = await openCluster({ nodes: ['n1'], images })
    const { server, router, client } = cluster
    await server.apply(read('manifests/install.yaml').replaceAll(':dev', `:plain-${HOST}`))
    await server.apply(webText(images.ferrule, 1))
    for (const workload of ['daemonset/speaker', 'deployment/controller']) {
      await server.kubectl('-n', 'metallb-system', 'rollout', 'status', workload, '--timeout=300s')
    }
    await server.apply(FIRST_ROUTE)
    await router.routes(`${ADDRESS}/32`, ['n1'])
    await using customer = new Customer(client, `http://${ADDRESS}/`, 100)
    assert.match(await customer.served(), /^web-/)
  })

  for (const [command, programs] of [
    [FERRULE, ['usr/local/bin/node', 'usr/bin/vtysh', 'app/dist/node_modules/@koromix/*/*/*.node']],
    [FRR, ['usr/lib/frr/bgpd']],
  ] as const) {
    test(`--platform gives ${programs[0]} the other architecture, without emulation`, async () => {
      const { image, output } = await build(command, OTHER)
      assert.doesNotMatch(output, /==> warning/)
      const format = '--format={{.Architecture}}'
      assert.equal(await docker.run(['image', 'inspect', format, image]), OTHER)
      const container = await docker.run(['create', '--network=none', image])
      await docker.run(['export', `--output=${folder.path('image.tar')}`, container])
      await docker.run(['rm', container])
      for (const path of programs) {
        const tar = ['-xOf', folder.path('image.tar'), '--wildcards', path]
        await execa('tar', tar, { stdout: { file: folder.path('program') }, buffer: false })
        const program = readProgram(await readFile(folder.path('program')))
        assert.equal(program?.machine, ELF_MACHINES[OTHER], path)
      }
    })
  }

  test('the build warns if Debian does not have the wanted FRR', async () => {
    // BuildKit prints nothing for a step from its cache, so each run asks for another version.
    const wanted = `99.${Date.now()}`
    const { output } = await build(FRR, HOST, `--build-arg=FRR_VERSION=${wanted}`)
    assert.match(output, RegExp(`warning: Debian has no FRR ${wanted} .*the image has 10\\.`))
  })
})
