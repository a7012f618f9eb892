// Drill: install. Upgrades the chart of each release at a real API server, and rolls it back. With `--reuse-values` Helm
// renders the new templates with the defaults of the old chart.

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, afterEach, before, suite, test } from 'node:test'
import { stringify } from 'yaml'
import { releasedCharts } from '../promises/record.ts'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { LAST_RELEASE } from '../support/repository/release.ts'
import { ROOT } from '../support/repository/source.ts'
import { type ApiServer, startApiServer } from './support/api-server.ts'
import { type Helm, openHelm } from './support/helm.ts'
import { differences, installationIn } from './support/installation.ts'
import { skipWithoutHelm, skipWithoutKube } from './support/programs.ts'

const CHART = join(ROOT, 'charts/ferrule')
const NAMESPACE = 'metallb-system'
const RELEASE = ['ferrule', '-n', NAMESPACE]
const LAST_CHART = releasedCharts().find(({ version }) => version === LAST_RELEASE)!.chart
const skip = (await skipWithoutKube()) || (await skipWithoutHelm())

const VALUES = {
  loadBalancerClass: 'example.org/edge',
  prometheus: { plainMetricsPort: 0 },
  controller: { replicas: 3, image: { tag: 'v1' } },
  speaker: { image: { tag: 'v1' }, tolerateMaster: false, memberlist: { mlBindPort: 7000 } },
}

const policy = { apiVersion: 'admissionregistration.k8s.io/v1', metadata: { name: 'no-host-path' } }
const NO_HOST_PATH = [
  {
    ...policy,
    kind: 'ValidatingAdmissionPolicy',
    spec: {
      matchConstraints: {
        resourceRules: [
          {
            apiGroups: ['apps'],
            apiVersions: ['v1'],
            operations: ['*'],
            resources: ['daemonsets'],
          },
        ],
      },
      validations: [
        {
          expression:
            'object == null || !object.spec.template.spec.volumes.exists(v, has(v.hostPath))',
          message: 'hostPath is forbidden',
        },
      ],
    },
  },
  {
    ...policy,
    kind: 'ValidatingAdmissionPolicyBinding',
    spec: { policyName: 'no-host-path', validationActions: ['Deny'] },
  },
]

suite('helm upgrade from a release', { skip }, () => {
  const folder = temporaryFolder()
  let server: ApiServer
  let helm: Helm
  before(async () => {
    server = await startApiServer({ dir: folder.path('server') })
    helm = await openHelm(folder.path('helm'), server.kubeconfig)
    await server.kubectl('create', 'namespace', NAMESPACE)
    folder.write('values.yaml', stringify(VALUES))
  })
  afterEach(async () => {
    await helm.run(['uninstall', ...RELEASE])
    await server.kubectl('delete', 'crd', '--all')
  })
  after(async () => {
    await server?.[Symbol.asyncDispose]()
    folder[Symbol.dispose]()
  })

  const get = async (name: string) =>
    JSON.parse(await server.kubectl('get', name, '-n', NAMESPACE, '-o', 'json'))
  const upgrade = (...args: string[]) => helm.run(['upgrade', ...RELEASE, CHART, ...args])
  const hostPaths = () =>
    server.kubectl('get', 'daemonset/speaker', '-n', NAMESPACE, '-o', 'jsonpath={..hostPath.path}')
  const commandLines = async () =>
    [await get('deployment/controller'), await get('daemonset/speaker')].map(({ spec }) => {
      const [{ image, args }] = spec.template.spec.containers
      return [image, ...args]
    })

  for (const { version, chart } of releasedCharts()) {
    test(`--reuse-values keeps the values of ${version}, and a rollback restores its objects`, async () => {
      const values = ['-f', folder.path('values.yaml')]
      await helm.run(['install', ...RELEASE, chart, ...values])
      const installed = await installationIn(server, NAMESPACE)
      const [linesBefore, pathsBefore] = [await commandLines(), await hostPaths()]

      await upgrade('--reuse-values')
      // The old image stays, and would not start with a new flag.
      assert.deepEqual(await commandLines(), linesBefore)
      assert.equal(await hostPaths(), pathsBefore)
      assert.equal((await get('deployment/controller')).spec.replicas, 3)
      const reused = await helm.run(['get', 'manifest', ...RELEASE])
      assert.match(reused, /containerPort: 7000/)

      await helm.run(['rollback', ...RELEASE, '1'])
      const left = differences(await installationIn(server, NAMESPACE), installed)
      // Helm keeps its records, and the CRDs that the upgrade has added.
      const isKept =
        /^\/Secret sh\.helm\.|^\/CustomResourceDefinition [^/]+: .* instead of undefined$/
      assert.deepEqual(
        left.filter((line) => !isKept.test(line)),
        [],
      )

      // A value that the old chart lacks must act as its default does, so a new value needs an empty default.
      folder.write('defaults.yaml', await helm.run(['show', 'values', chart]))
      await upgrade('-f', folder.path('defaults.yaml'), ...values)
      assert.equal(reused, await helm.run(['get', 'manifest', ...RELEASE]))
    })
  }

  test('the chart leaves a CRD of frr-k8s to its owner', async () => {
    const crd = 'crd/frrconfigurations.frrk8s.metallb.io'
    const file = join(ROOT, 'manifests/crds/frrk8s.metallb.io_frrconfigurations.yaml')
    await server.kubectl('apply', '--server-side', '-f', file)
    await helm.run(['install', ...RELEASE, LAST_CHART])
    await upgrade()
    await helm.run(['uninstall', ...RELEASE])
    await helm.run(['install', ...RELEASE, CHART])
    assert.equal((await get(crd)).metadata.labels, undefined)
    assert.match(await helm.run(['get', 'manifest', ...RELEASE]), /name: frrnodestates\./)
  })

  test('a policy against hostPath does not stop the upgrade of a release that has none', async (t) => {
    const rules = NO_HOST_PATH.map((object) => stringify(object)).join('---\n')
    await server.apply(rules)
    t.after(() => server.delete(rules))
    const daemonSet = join(ROOT, 'manifests/speaker/daemon-set.yaml')
    const create = () => server.kubectl('create', '--dry-run=server', '-f', daemonSet)
    await eventually(() => assert.rejects(create(), /hostPath is forbidden/), 60_000)
    await helm.run(['install', ...RELEASE, LAST_CHART, '--set=speaker.stateVolume=emptyDir'])
    await upgrade('--reset-values')
    await assert.rejects(upgrade('--set=speaker.stateVolume=hostPath'), /hostPath is forbidden/)
  })
})
