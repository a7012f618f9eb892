// Checks the CRDs with the code of the oldest and of the newest API server that Ferrule supports. An API server rejects a
// whole CRD when one CEL rule calls a function that it does not know, or may cost too much.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { suite, test } from 'node:test'
import { execa } from 'execa'
import { skipWithoutGo } from '../membership-go/build.ts'
import { temporaryFolder } from '../support/folder.ts'
import { find, ROOT, read } from '../support/source.ts'
import { builtPath } from './support/go-build.ts'

const CRDS = find('manifests/crds/*.yaml')

test('the oldest API server has the oldest version that the chart accepts', () => {
  const [, oldest] = /^kubeVersion: ">= (\d+\.\d+\.)/m.exec(read('charts/ferrule/Chart.yaml')) ?? []
  assert.ok(oldest)
  const path = builtPath('kube-apiserver', { TEST_KUBE: 'oldest' })
  assert.ok(path.includes(`/kube-v${oldest}`), path)
})

suite('the code of other API servers', { skip: await skipWithoutGo() }, () => {
  for (const version of ['oldest', 'newest'] as const) {
    test(`the ${version} accepts every CRD`, async () => {
      assert.ok(CRDS.length > 0)
      assert.equal(await problemsOf(version, ...CRDS.map((path) => join(ROOT, path))), '')
    })
  }

  test('the oldest rejects a CRD with a rule that only newer ones know', async () => {
    using folder = temporaryFolder()
    const crd = read('manifests/crds/metallb.io_ipaddresspools.yaml')
    folder.write('crd.yaml', crd.replace(/^( *(?:- )?rule: ).*$/m, '$1isIP(self)'))
    assert.match(
      await problemsOf('oldest', folder.path('crd.yaml')),
      /undeclared reference to 'isIP'/,
    )
  })
})

async function problemsOf(version: string, ...files: string[]): Promise<string> {
  const flags = [`-modfile=${version}.mod`, '-mod=readonly', '-trimpath']
  const argv = ['run', ...flags, './check-crds', ...files]
  const options = { cwd: join(ROOT, 'test/kube/apiserver'), env: { CGO_ENABLED: '0' } }
  const { stdout, stderr, failed } = await execa('go', argv, { ...options, reject: false })
  assert.equal(failed, stdout !== '', stderr)
  return stdout
}
