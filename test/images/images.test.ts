// Drill: release. Tests the files and labels of each image: it contains nothing that it does not need.
// images-pods.test.ts runs the images in Pods.
import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import { version } from '../../src/program/installed-file.ts'
import { type Docker, openDocker } from '../../tools/images/docker.ts'
import { compressedBytes, saveImage } from '../../tools/images/files.ts'
import { ensureImages, type Images, labelOf } from '../../tools/images/images.ts'
import { anyExists } from '../../tools/setup/packages.ts'
import { IMAGE_PROGRAMS } from '../support/docs/image-programs.ts'
import { skipWithoutDocker } from './support/container-images.ts'

suite('the container images', { skip: await skipWithoutDocker() }, () => {
  let docker: Docker
  let images: Images
  before(async () => {
    docker = await openDocker((line) => console.log(line))
    images = await ensureImages(docker, (line) => console.log(line))
  })
  after(() => docker?.[Symbol.asyncDispose]())

  test('the arguments of a container become the arguments of ferrule', async () => {
    const said = await docker.run(['run', '--rm', '--network=none', images.ferrule, '--version'])
    assert.match(said, /^ferrule \d+\.\d+\.\d+ \(commit [0-9a-f]{12}\)$/)
  })

  test('the image leaves out the tools, and says where they are', async () => {
    const run = docker.run(['run', '--rm', '--network=none', images.ferrule, 'setup', '--help'])
    await assert.rejects(run, /the container image has no command "setup"/)
  })

  for (const which of ['ferrule', 'frr'] as const) {
    test(`${which}: no setuid file, no world-writable file, no package manager`, async () => {
      const files = await filesOf(docker, images[which])
      assert.ok(files.length > 200)
      const bad = files.filter(({ mode }) => /[st]/i.test(mode.slice(1)) || mode[8] === 'w')
      assert.deepEqual(
        bad.filter(({ mode }) => !mode.startsWith('l')),
        [],
      )
      const programs = files.map(({ path }) => path).filter((path) => /^usr\/s?bin\//.test(path))
      const unwanted = /\/(apt|apt-get|dpkg|perl|python3?|su|passwd|mount|systemctl|curl|wget)$/
      assert.deepEqual(
        programs.filter((path) => unwanted.test(path)),
        [],
      )
      const rest = /^(var\/lib\/apt|var\/cache\/apt|usr\/share\/(man|locale|info))\/./
      assert.deepEqual(
        files.filter(({ path }) => rest.test(path)),
        [],
      )
    })
  }

  for (const [container, which] of Object.entries({ speaker: 'ferrule', frr: 'frr' } as const)) {
    test(`${which}: the programs that the documentation starts are there`, async () => {
      const paths = new Set((await filesOf(docker, images[which])).map(({ path }) => path))
      const folders = ['usr/local/bin', 'usr/bin', 'usr/sbin']
      const missing = IMAGE_PROGRAMS[container]!.filter(
        (name) => !folders.some((folder) => paths.has(`${folder}/${name}`)),
      )
      assert.deepEqual(missing, [])
    })
  }

  test('each image has the licence of every Debian package', async () => {
    const script = `while read -r field name; do
      [ "$field" != Package: ] || [ -s "/usr/share/doc/$name/copyright" ] || echo "$name"
    done < /var/lib/dpkg/status`
    for (const image of [images.ferrule, images.frr]) {
      const shell = ['run', '--rm', '--network=none', '--entrypoint=sh', image, '-c']
      assert.equal(await docker.run([...shell, script]), '', image)
    }
  })

  test('ferrule has the licences of Node.js and of the bundled packages', async () => {
    const cat = [
      'run',
      '--rm',
      '--network=none',
      '--user=65534',
      '--entrypoint=cat',
      images.ferrule,
    ]
    assert.match(await docker.run([...cat, '/usr/share/doc/node/LICENSE']), /^Node.js is licensed/)
    assert.match(await docker.run([...cat, '/app/dist/THIRD-PARTY-LICENSES.txt']), /^=+ zod /m)
  })

  test('ferrule has the vtysh of the image of FRR, and none of its daemons', async () => {
    const versionIn = async (image: string) => {
      const help = await docker.run([
        'run',
        '--rm',
        '--network=none',
        '--entrypoint=vtysh',
        image,
        '--help',
      ])
      return /version [\d.]+/.exec(help)![0]
    }
    assert.equal(await versionIn(images.ferrule), await versionIn(images.frr))
    const files = await filesOf(docker, images.ferrule)
    assert.deepEqual(
      files.filter(({ path }) => /^(usr\/lib|etc)\/frr\//.test(path)),
      [],
    )
  })

  test('FRR’s folders have the owners that the DaemonSet relies on', async () => {
    const files = new Map((await filesOf(docker, images.frr)).map((one) => [one.path, one.owner]))
    assert.equal(files.get('etc/frr/'), '0/101')
    assert.equal(files.get('etc/frr/frr.conf'), '0/101')
    for (const path of ['run/frr/', 'var/lib/frr/', 'var/tmp/frr/']) {
      assert.equal(files.get(path), '100/101', path)
    }
    const id = ['run', '--rm', '--network=none', '--entrypoint=id', images.frr, 'frr']
    assert.equal(await docker.run(id), 'uid=100(frr) gid=101(frr) groups=101(frr),102(frrvty)')
  })

  test('an image saved as a file can be loaded, and its label has Ferrule’s version', async () => {
    const dir = await mkdtemp(join(tmpdir(), 'image-archive-'))
    await using _ = { [Symbol.asyncDispose]: () => rm(dir, { recursive: true, force: true }) }
    const { path, bytes } = await saveImage(docker, images.frr, dir)
    assert.ok((await compressedBytes(path)) < bytes / 2)
    const loaded = await docker.run(['load', '--input', path])
    assert.equal(loaded, `Loaded image: ${images.frr}`)
    await importIntoContainerd(docker, path, images.frr)
    const label = 'org.opencontainers.image.version'
    assert.equal(await labelOf(docker, images.frr, label), version())
  })

  test('the image has koffi only for this architecture, and its history has no address of a package mirror', async () => {
    const files = await filesOf(docker, images.ferrule)
    const binaries = files.filter(({ path }) => path.endsWith('.node'))
    assert.ok(binaries.length > 0)
    assert.deepEqual(
      binaries.filter(({ path }) => !path.includes(`linux-${process.arch}`)),
      [],
    )
    for (const image of [images.ferrule, images.frr]) {
      const history = await docker.run([
        'history',
        '--no-trunc',
        '--format',
        '{{.CreatedBy}}',
        image,
      ])
      assert.doesNotMatch(history, /MIRROR|https?:/)
    }
  })
})

/** Does what docs/images.md says for nodes, in a namespace that no engine and no kubelet uses. */
async function importIntoContainerd(docker: Docker, path: string, image: string): Promise<void> {
  const own = docker.host.replace(
    /^unix:\/\/(.*)\/docker\.sock$/,
    '$1/exec/containerd/containerd.sock',
  )
  const address = (await anyExists([own])) ? own : '/run/containerd/containerd.sock'
  const namespace = `ferrule-test-${process.pid}`
  const images = ['--address', address, '--namespace', namespace, 'images']
  const name = `docker.io/library/${image}`
  try {
    await execa('ctr', [...images, 'import', path])
    const { stdout } = await execa('ctr', [...images, 'list', '--quiet'])
    assert.equal(stdout, name)
  } finally {
    await execa('ctr', [...images, 'remove', '--sync', name], { reject: false })
    await execa('ctr', ['--address', address, 'namespaces', 'remove', namespace], { reject: false })
  }
}

interface File {
  readonly mode: string
  readonly owner: string
  readonly path: string
}

async function filesOf(docker: Docker, image: string): Promise<File[]> {
  const dir = await mkdtemp(join(tmpdir(), 'image-files-'))
  await using _ = { [Symbol.asyncDispose]: () => rm(dir, { recursive: true, force: true }) }
  const id = await docker.run(['create', '--network=none', image])
  try {
    await docker.run(['export', '--output', join(dir, 'image.tar'), id])
  } finally {
    await docker.run(['rm', id])
  }
  const argv = ['--numeric-owner', '-tvf', join(dir, 'image.tar')]
  const { stdout } = await execa('tar', argv)
  return stdout.split('\n').map((line) => {
    const [mode = '', owner = '', , , , ...path] = line.split(/ +/)
    return { mode, owner, path: path.join(' ').replace(/ -> .*/, '') }
  })
}
