// Images and tests get their FRR on different days, and Debian may have moved on in between.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { openDocker, whyNoDocker } from '../../tools/images/docker.ts'
import { ensureImages } from '../../tools/images/images.ts'
import { frrRoot, frrRootVersion, imageSuite } from '../../tools/setup/frr-root.ts'
import { skipOutsideCi } from '../support/harness/skip.ts'

const root = frrRoot(process.env, await imageSuite(process.env))
const tested = await frrRootVersion(root)
const skip =
  skipOutsideCi(await whyNoDocker()) ||
  skipOutsideCi(!tested && "the images' FRR is missing, so the tests ran with that of this machine")

test('both images have the FRR that the tests run with', { skip }, async () => {
  const say = (line: string) => console.log(line)
  await using docker = await openDocker(say)
  for (const image of Object.values(await ensureImages(docker, say))) {
    const vtysh = ['run', '--rm', '--network=none', '--entrypoint=vtysh', image, '--help']
    const [, found] = /version ([\d.]*\d)/.exec(await docker.run(vtysh)) ?? []
    const remedy = `remove ${root}, and run "npm run setup" and "npx ferrule images --fresh"`
    assert.equal(found, tested, `${image} has FRR ${found}, and the tests ${tested}: ${remedy}`)
  }
})
