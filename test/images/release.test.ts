// Drill: release. Alone. Tags a copy of this checkout, runs `make release` against a registry on loopback, and uses
// each file of the release as a user would.
import assert from 'node:assert/strict'
import { mkdir, readdir, readFile, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import { version } from '../../src/program/installed-file.ts'
import { ARCHITECTURES, localName } from '../../tools/images/architecture.ts'
import { type Docker, openDocker } from '../../tools/images/docker.ts'
import { labelOf } from '../../tools/images/images.ts'
import { openHelm } from '../kube/support/helm.ts'
import { runOlmTool, skipWithoutOlmTool } from '../kube/support/olm.ts'
import { skipWithoutHelm } from '../kube/support/programs.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { freePort } from '../support/harness/free-port.ts'
import { ROOT, read } from '../support/repository/source.ts'
import { copyCheckout } from './support/clean-clone.ts'
import { openRegistry, skipWithoutRegistry, type TestRegistry } from './support/registry.ts'

const VERSION = version()
const TAG = `v${VERSION}`
const REPOSITORIES = ['ferrule', 'ferrule-frr']

const skip =
  (await skipWithoutRegistry()) || (await skipWithoutHelm()) || (await skipWithoutOlmTool())

/** Commits a copy of this checkout, with a date in its changelog and with these files. */
async function commitCopy(dir: string, files: Readonly<Record<string, string>> = {}) {
  await copyCheckout(dir)
  await symlink(join(ROOT, 'node_modules'), join(dir, 'node_modules'))
  const dated = read('CHANGELOG.md').replace(/^## .*/m, `## ${VERSION} (2030-01-31)`)
  for (const [path, text] of Object.entries({ 'CHANGELOG.md': dated, ...files })) {
    await writeFile(join(dir, path), text)
  }
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.com']
  const git = (...args: string[]) => execa('git', [...author, ...args], { cwd: dir })
  await git('init')
  await git('add', '.')
  await git('commit', '--message=release')
  await git('tag', TAG)
  // Without the flag, make would install the packages again, into the folder that the link names.
  const make = ['--assume-old=node_modules', 'release']
  const release = (to: string) => execa('make', [...make, `REGISTRY=${to}`], { cwd: dir })
  return { git, release }
}

suite('make release', { skip }, () => {
  const folder = temporaryFolder()
  const released = (name = '') => folder.path(`checkout/build/release/${name}`)
  let registry: TestRegistry
  let docker: Docker
  let checkout: Awaited<ReturnType<typeof commitCopy>>

  before(async () => {
    registry = await openRegistry(folder.path('registry'))
    docker = await openDocker((line) => console.log(line))
    checkout = await commitCopy(folder.path('checkout'))
    await checkout.release(`${registry.host}/team`)
  })
  after(async () => {
    const built = REPOSITORIES.flatMap((name) => ARCHITECTURES.map((a) => localName(name, TAG, a)))
    await docker?.run(['rmi', '--force', ...built])
    await docker?.[Symbol.asyncDispose]()
    await registry?.[Symbol.asyncDispose]()
    folder[Symbol.dispose]()
  })

  const named = (repository: string) => `${registry.host}/team/${repository}`
  const digestOf = (repository: string) => registry.digestOf(`team/${repository}`, TAG)
  const byDigest = async (repository: string) =>
    `${named(repository)}@${await digestOf(repository)}`
  const imagesIn = (text: string) =>
    [...new Set(text.match(/[\w.:]+\/team\/ferrule[\w:.@-]+\w/g))].sort()

  /** Pulls an image as a node would, and returns the folder with its files. */
  async function pull(image: string, name: string, label: string): Promise<string> {
    const container = await docker.run(['create', '--network=none', image, 'no-program'])
    await docker.run(['cp', `${container}:/`, folder.path(name)])
    await docker.run(['rm', container])
    assert.notEqual(await labelOf(docker, image, `operators.operatorframework.io.${label}`), '')
    await docker.run(['rmi', image])
    return folder.path(name)
  }

  test('a commit without the tag is no release', async () => {
    const { git, release } = await commitCopy(folder.path('untagged'))
    await git('tag', '--delete', TAG)
    const stderr = /this is no release: the commit lacks the tag v\S+$/m
    await assert.rejects(release(registry.host), { stderr })
  })

  test('a release that fails leaves no files', async () => {
    const { release } = await commitCopy(folder.path('failed'))
    await assert.rejects(release(`127.0.0.1:${await freePort()}`), { stderr: /cannot be reached/ })
    assert.deepEqual(await readdir(folder.path('failed/build')), [])
  })

  test('a release stops if Debian does not have the tested FRR, and pushes nothing', async () => {
    const path = 'images/frr/Dockerfile'
    const text = read(path).replace(/^ARG FRR_VERSION=.*/m, 'ARG FRR_VERSION=99.9')
    const { release } = await commitCopy(folder.path('other-frr'), { [path]: text })
    const stderr = /error: Debian has no FRR 99\.9 any more, and the image would get 10\./
    await assert.rejects(release(`${registry.host}/other`), { stderr })
    for (const name of REPOSITORIES) await assert.rejects(registry.digestOf(`other/${name}`, TAG))
  })

  test('one command writes all files, and a checksum for each', async () => {
    const { stdout } = await execa('sha256sum', ['--check', 'SHA256SUMS'], { cwd: released() })
    const files = (await readdir(released())).filter((name) => name !== 'SHA256SUMS').sort()
    assert.equal(stdout, files.map((name) => `${name}: OK`).join('\n'))
    assert.equal(files.filter((name) => name.endsWith('.cdx.json')).length, 4)
  })

  test('a second run does not overwrite them', async () => {
    const stderr = /--output: "build\/release" is not empty/
    await assert.rejects(checkout.release(registry.host), { stderr })
  })

  test('the manifests name the images by digest', async () => {
    const wanted = REPOSITORIES.map(async (name) => `${named(name)}:${TAG}@${await digestOf(name)}`)
    for (const name of ['install.yaml', 'operator.yaml']) {
      const text = await readFile(released(name), 'utf8')
      assert.deepEqual(imagesIn(text), (await Promise.all(wanted)).sort())
    }
  })

  test('the chart names them by tag, with values.yaml by digest, and a user’s tag wins', async () => {
    const helm = await openHelm(folder.path('helm'))
    const chart = released(`ferrule-chart-${VERSION}.tgz`)
    const images = async (...args: string[]) =>
      imagesIn(await helm.run(['template', 'ferrule', chart, ...args]))
    assert.deepEqual(await images(), REPOSITORIES.map((name) => `${named(name)}:${TAG}`).sort())
    assert.deepEqual(
      await images('--values', released('values.yaml')),
      (await Promise.all(REPOSITORIES.map(byDigest))).sort(),
    )
    const own = await images('--set', 'speaker.image.tag=own')
    assert.ok(own.includes(`${named('ferrule')}:own`))
  })

  test('the image and the npm package name the version and the commit', async () => {
    const commit = (await checkout.git('rev-parse', 'HEAD')).stdout.slice(0, 12)
    const expected = new RegExp(`${VERSION} \\(commit ${commit}\\)`)
    const image = await byDigest('ferrule')
    assert.match(await docker.run(['run', '--rm', '--network=none', image, '--version']), expected)
    await docker.run(['rmi', image])
    await execa('tar', ['-C', folder.dir, '-xzf', released(`ferrule-${VERSION}.tgz`)])
    const { stdout } = await execa(process.execPath, [
      folder.path('package/bin/ferrule.js'),
      '--version',
    ])
    assert.match(stdout, expected)
  })

  test('olm.yaml leads to a catalogue, and that to a valid bundle, which equals the archive', async () => {
    const [catalog] = imagesIn(await readFile(released('olm.yaml'), 'utf8'))
    assert.equal(catalog, await byDigest('ferrule-operator-catalog'))
    const entries = join(
      await pull(catalog, 'catalog', 'index.configs.v1'),
      'configs/ferrule-operator/catalog.yaml',
    )
    const related = await Promise.all([...REPOSITORIES, 'ferrule-operator-bundle'].map(byDigest))
    assert.deepEqual(imagesIn(await readFile(entries, 'utf8')), related.toSorted())
    const pulled = await pull(related.at(-1)!, 'pulled', 'bundle.mediatype.v1')
    await mkdir(folder.path('archive'))
    await execa('tar', [
      '-C',
      folder.path('archive'),
      '-xzf',
      released(`ferrule-bundle-${VERSION}.tgz`),
    ])
    const bundle = folder.path('archive/bundle')
    for (const part of ['manifests', 'metadata']) {
      await execa('diff', ['-r', join(pulled, part), join(bundle, part)])
    }
    assert.doesNotMatch(await runOlmTool('validate', bundle), /^Error/m)
    const csv = join(bundle, `manifests/ferrule-operator.${TAG}.clusterserviceversion.yaml`)
    assert.doesNotMatch(await readFile(csv, 'utf8'), /ferrule(-frr)?:dev/)
  })
})
