// Drill: release. Pushes both images for both architectures to a registry on loopback that asks for a password, and
// compares the files to install from with what the registry has. The first run builds the images for the other
// architecture.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { cp, mkdir, mkdtemp, readdir, readFile, rm } from 'node:fs/promises'
import { createServer, request } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import { parse, parseAllDocuments } from 'yaml'
import { ARCHITECTURES, type Architecture, localName } from '../../tools/images/architecture.ts'
import { run } from '../../tools/images/command.ts'
import { type Docker, openDocker } from '../../tools/images/docker.ts'
import { eventually } from '../support/harness/eventually.ts'
import { freePort } from '../support/harness/free-port.ts'
import { type Program, readProgram } from './support/elf.ts'
import { openRegistry, skipWithoutRegistry, type TestRegistry } from './support/registry.ts'

/** Of its own, because other tests may build `dev` of other sources at the same time. */
const TAG = 'push-test'
const REPOSITORIES = ['ferrule', 'ferrule-frr'] as const
const MACHINES: Readonly<Record<Architecture, Program['machine']>> = { amd64: 62, arm64: 183 }

suite('ferrule images --push', { skip: await skipWithoutRegistry() }, () => {
  let dir: string
  let host: string
  let registry: TestRegistry
  let docker: Docker
  const digests = new Map<string, string>()
  const push = async (...args: string[]) => await run(args, new AbortController().signal)

  before(async () => {
    dir = await mkdtemp(join(tmpdir(), 'images-push-'))
    registry = await openRegistry(join(dir, 'registry'))
    host = registry.host
    docker = await openDocker((line) => console.log(line))
    const folders = ['--installation', join(dir, 'installation'), '--sbom', join(dir, 'sbom')]
    assert.equal(await push('--tag', TAG, '--push', `${host}/team`, ...folders), 0)
    for (const name of REPOSITORIES) digests.set(name, await registry.digestOf(`team/${name}`, TAG))
  })
  after(async () => {
    await registry?.[Symbol.asyncDispose]()
    await docker?.[Symbol.asyncDispose]()
    await rm(dir, { recursive: true, force: true })
  })

  const reference = (name: string) => `${host}/team/${name}:${TAG}@${digests.get(name)}`

  for (const name of REPOSITORIES) {
    test(`${name}: each architecture gets the image that was built for it`, async () => {
      for (const architecture of ARCHITECTURES) {
        const image = `${host}/team/${name}@${digests.get(name)}`
        await docker.run(['pull', '--quiet', `--platform=linux/${architecture}`, image])
        const format = ['--format', '{{.Architecture}} {{.Id}}']
        const pulled = await docker.run(['image', 'inspect', ...format, image])
        await docker.run(['rmi', image])
        const built = localName(name, TAG, architecture)
        assert.equal(pulled, await docker.run(['image', 'inspect', ...format, built]))
        assert.ok(pulled.startsWith(`${architecture} `))
      }
    })

    test(`${name}: all programs are for the image’s architecture, and find their libraries`, async () => {
      for (const architecture of ARCHITECTURES) {
        const built = localName(name, TAG, architecture)
        const programs = await programsIn(docker, built, join(dir, `${name}-${architecture}`))
        assert.ok(programs.size > 50, `${programs.size} programs and libraries`)
        const names = new Set([...programs.keys()].map((path) => path.replace(/.*\//, '')))
        for (const [path, { machine, libraries }] of programs) {
          assert.equal(machine, MACHINES[architecture], path)
          assert.deepEqual(
            libraries.filter((library) => !names.has(library)),
            [],
            `libraries that ${path} needs`,
          )
        }
      }
    })
  }

  test('install.yaml names the pushed images, and no others', async () => {
    const text = await readFile(join(dir, 'installation/install.yaml'), 'utf8')
    assert.deepEqual(imagesIn(text), REPOSITORIES.map(reference).sort())
    assert.doesNotMatch(text, /ferrule(-frr)?:dev/)
  })

  test('operator.yaml names them for the operator and for what it installs', async () => {
    const text = await readFile(join(dir, 'installation/operator.yaml'), 'utf8')
    assert.deepEqual(imagesIn(text), [reference('ferrule')])
    const variables = [...text.matchAll(/name: (\w+_IMAGE)\n +value: (.*)/g)]
    assert.deepEqual(Object.fromEntries(variables.map(([, name, value]) => [name, value])), {
      CONTROLLER_IMAGE: reference('ferrule'),
      SPEAKER_IMAGE: reference('ferrule'),
      FRR_IMAGE: reference('ferrule-frr'),
    })
  })

  test('values.yaml has them where the chart expects images', async () => {
    const values = parse(await readFile(join(dir, 'installation/values.yaml'), 'utf8'))
    const image = (name: string) => ({
      repository: `${host}/team/${name}`,
      tag: TAG,
      digest: digests.get(name),
    })
    assert.deepEqual(values, {
      controller: { image: image('ferrule') },
      speaker: { image: image('ferrule'), frr: { image: image('ferrule-frr') } },
    })
  })

  test('olm.yaml names the pushed catalogue', async () => {
    const digest = await registry.digestOf('team/ferrule-operator-catalog', TAG)
    const text = await readFile(join(dir, 'installation/olm.yaml'), 'utf8')
    assert.deepEqual(imagesIn(text), [`${host}/team/ferrule-operator-catalog@${digest}`])
  })

  test('the catalogue has both architectures, and serves as a restricted Pod', async () => {
    const image = `${host}/team/ferrule-operator-catalog:${TAG}`
    for (const architecture of ARCHITECTURES) {
      const part = `${image}-${architecture}`
      await docker.run(['pull', '--quiet', part])
      assert.equal(
        await docker.run(['inspect', '--format', '{{.Architecture}}', part]),
        architecture,
      )
      await docker.run(['rmi', part])
    }
    const restricted = ['--network=none', '--user=1001', '--read-only', '--cap-drop=ALL']
    const container = await docker.run(['run', '--detach', ...restricted, image])
    await using stack = new AsyncDisposableStack()
    stack.defer(async () => void (await docker.run(['rmi', image])))
    stack.defer(async () => void (await docker.run(['rm', '--force', container])))
    const probe = ['grpc_health_probe', '-addr=:50051']
    await eventually(() => docker.run(['exec', container, ...probe]))
    await assert.rejects(
      docker.run(['run', '--rm', ...restricted, `--entrypoint=${probe[0]}`, image]),
      /ECONNREFUSED/,
    )
    await docker.run(['stop', container])
    assert.equal(await docker.run(['inspect', '--format', '{{.State.ExitCode}}', container]), '0')
  })

  test('a registry that accepts only the two images is enough, and the old olm.yaml goes', async () => {
    await using guard = createServer((asked, answer) => {
      const { method, headers, url = '' } = asked
      if (url.includes('operator')) return void answer.writeHead(403).end()
      const passed = request(`http://${host}${url}`, { method, headers }, (response) => {
        response.pipe(answer.writeHead(response.statusCode!, response.headers))
      })
      asked.pipe(passed)
    })
    const port = await freePort()
    await once(guard.listen(port, '127.0.0.1'), 'listening')
    await registry.logIn(`127.0.0.1:${port}`)
    const installation = join(dir, 'earlier')
    await cp(join(dir, 'installation'), installation, { recursive: true })
    const folders = ['--installation', installation, '--sbom', join(dir, 'sbom')]
    assert.equal(await push('--tag', TAG, '--push', `127.0.0.1:${port}/team`, ...folders), 0)
    assert.deepEqual(await readdir(installation), [
      'hello.yaml',
      'install.yaml',
      'operator.yaml',
      'values.yaml',
    ])
  })

  test('without credentials the error says how to log in', async () => {
    const known = process.env.DOCKER_CONFIG
    process.env.DOCKER_CONFIG = join(dir, 'stranger')
    try {
      await assert.rejects(push('--tag', TAG, '--push', host, '--sbom', join(dir, 'sbom')), {
        message: new RegExp(`^${host} rejects the images\\. Log in with \`docker login ${host}\``),
      })
    } finally {
      process.env.DOCKER_CONFIG = known
    }
  })

  test('a registry that does not answer is an error before anything is built', async () => {
    const closed = `127.0.0.1:${await freePort()}`
    await assert.rejects(push('--push', closed, '--tag', 'never-built'), {
      message: new RegExp(`^${closed} cannot be reached: .*connection refused`),
    })
    assert.equal(await docker.run(['image', 'ls', '--quiet', 'ferrule:never-built']), '')
  })
})

function imagesIn(text: string): string[] {
  const found = parseAllDocuments(text)
    .map((one) => JSON.stringify(one))
    .flatMap((json) => [...json.matchAll(/"image":"([^"]+)"/g)].map(([, image]) => image!))
  return [...new Set(found)].sort()
}

/** Programs and libraries by their paths, also by those that are links. */
async function programsIn(
  docker: Docker,
  image: string,
  dir: string,
): Promise<ReadonlyMap<string, Program>> {
  await mkdir(dir)
  const container = await docker.run(['create', '--network=none', image])
  try {
    await docker.run(['export', '--output', `${dir}.tar`, container])
  } finally {
    await docker.run(['rm', container])
  }
  await execa('tar', ['-C', dir, '-xf', `${dir}.tar`])
  const programs = new Map<string, Program>()
  for (const entry of await readdir(dir, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile() && !entry.isSymbolicLink()) continue
    const path = join(entry.parentPath, entry.name)
    // Some links point at places of the container, such as /run.
    const program = readProgram(await readFile(path).catch(() => Buffer.alloc(0)))
    if (program) programs.set(path.slice(dir.length), program)
  }
  return programs
}
