// Drill: install. Helm at a real API server, after the steps of install.test.ts: an upgrade without a change, and further
// installations over what a removal has left.
import assert from 'node:assert/strict'
import { before, suite, test } from 'node:test'
import { installKey } from '../../src/operator/kube-object.ts'
import { story } from '../support/harness/story.ts'
import { ROOT } from '../support/repository/source.ts'
import { APPLY, type ApiServer } from './support/api-server.ts'
import {
  CHART,
  defaultObjectsIn,
  keysOf,
  OBJECTS,
  RELEASE,
  versionsOf,
  writeAsController,
} from './support/default-objects.ts'
import { type Helm, openHelm } from './support/helm.ts'
import { skipWithoutHelm, skipWithoutKube } from './support/programs.ts'
import { shareServer } from './support/shared-server.ts'

const skip = (await skipWithoutKube()) || (await skipWithoutHelm())

suite('installing again at a real API server', { skip }, () => {
  const shared = shareServer()
  let server: ApiServer
  let helm: Helm
  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    server = shared().server
    helm = await openHelm(shared().folder.path('helm'), server.kubeconfig)
    await server.kubectl(...APPLY, '-f', `${ROOT}/manifests/install.yaml`)
    await server.crdsEstablished()
    await helm.run(['install', ...RELEASE, CHART, '--take-ownership'])
    await writeAsController(shared())
  })

  const installedObjects = () => defaultObjectsIn(shared())

  step('an upgrade without a change writes nothing', async () => {
    const before = versionsOf(await installedObjects())
    await helm.run(['upgrade', ...RELEASE, CHART])
    assert.deepEqual(versionsOf(await installedObjects()), before)
  })

  step('Helm can install again over the remaining CRDs', async () => {
    await helm.run(['uninstall', ...RELEASE])
    await helm.run(['install', ...RELEASE, CHART])
    assert.deepEqual(keysOf(await installedObjects()), OBJECTS.map(installKey).toSorted())
    await helm.run(['uninstall', ...RELEASE])
  })

  step(
    'without the CRD of ServiceMonitor, Helm reports an error and installs nothing',
    async () => {
      const set = ['--set', 'prometheus.serviceMonitor.enabled=true']
      const failed = helm.run(['install', ...RELEASE, CHART, ...set])
      await assert.rejects(failed, /no matches for kind "ServiceMonitor"/)
      const left = (await installedObjects()).map(({ kind }) => kind)
      assert.deepEqual([...new Set(left)].toSorted(), ['CustomResourceDefinition', 'Namespace'])
    },
  )

  step(
    'in an empty cluster Helm creates the namespace, and its notes name the next step',
    async () => {
      await server.kubectl('delete', 'crd', '--all')
      const [name, , namespace] = ['other', '-n', 'load-balancer']
      const args = ['install', name!, CHART, '-n', namespace!, '--create-namespace']
      assert.match(
        await helm.run(args),
        /runs in load-balancer\. It needs a pool.*ipAddressPools: /s,
      )
      const show = ['-n', 'load-balancer', '-o', 'name']
      const made = await server.kubectl('get', 'deployments,daemonsets', ...show)
      assert.equal(made.trim(), 'deployment.apps/controller\ndaemonset.apps/speaker')
    },
  )
})
