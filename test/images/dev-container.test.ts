// Drill: release. Builds the development container, and runs the README's first command there in a clean clone.
// The container is also a stranger's machine: it has Debian's own Node.js 20 and npm 9.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { openDocker } from '../../tools/images/docker.ts'
import { NEARLY_PRIVILEGED } from '../nodes/support/node.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { copyCheckout, trustingBase } from './support/clean-clone.ts'
import { skipWithoutDocker } from './support/container-images.ts'

const IMAGE = 'ferrule-development:test'

test('make demo runs in the development container', {
  skip: await skipWithoutDocker(),
}, async () => {
  using folder = temporaryFolder()
  await using docker = await openDocker((line) => console.log(line))
  await copyCheckout(folder.path('clone'))
  const base = `--build-arg=BASE=${await trustingBase(docker, folder.path('base'))}`
  // An engine without a bridge reaches the registries only over the host's network.
  const build = ['build', '--quiet', '--network=host', base, `--tag=${IMAGE}`]
  await docker.run([...build, folder.path('clone/.devcontainer')])
  const output = await docker.run([
    ...['run', '--rm', '--network=host', '--init', ...NEARLY_PRIVILEGED],
    ...[`--volume=${folder.path('clone')}:/clone`, '--workdir=/clone', IMAGE, 'make', 'demo'],
  ])
  assert.match(output, /198\.51\.100\.1\/32/)
  assert.match(output, /^Announced over BGP by n1, n2, n3$/m)
  assert.match(output, /192\.0\.2\.64/)
})
