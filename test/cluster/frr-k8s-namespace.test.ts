// Drill: kube. FRRConfigurations and their Secrets in the namespace of frr-k8s. The speaker has only the permissions
// of manifests/, so the API server decides what it may read there, and whether it may write a FRRNodeState.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import { pageCommands } from '../kube/support/page-commands.ts'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { story } from '../support/harness/story.ts'
import { MAIN } from '../support/repository/program.ts'
import { ROOT } from '../support/repository/source.ts'
import { type BgpNode, type Cluster, openCluster, skipWithoutCluster } from './support/cluster.ts'
import { NAMES, NAMESPACE, namespaceText, webText } from './support/objects.ts'

const OTHER = 'frr-k8s-system'
const FLAG = `--frrk8s-namespace=${OTHER}`
const PAGE = 'docs/custom-frr.md'
const PASSWORD = 'only-for-this-session'
const OBJECTS = `${namespaceText(OTHER)}---
apiVersion: v1
kind: Secret
metadata: { name: storage, namespace: ${OTHER} }
type: kubernetes.io/basic-auth
stringData: { password: ${PASSWORD} }
---
apiVersion: frrk8s.metallb.io/v1beta1
kind: FRRConfiguration
metadata: { name: storage, namespace: ${OTHER} }
spec:
  bgp:
    routers:
      - asn: 64513
        neighbors: [{ address: 192.0.2.77, asn: 64777, passwordSecret: { name: storage } }]
`

suite('FRRConfigurations in the namespace of frr-k8s', {
  skip: await skipWithoutCluster(),
}, () => {
  let cluster: Cluster
  let node: BgpNode
  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    cluster = await openCluster()
    node = cluster.node('n1')
    await cluster.apply(OBJECTS)
  })
  after(() => cluster?.[Symbol.asyncDispose]())

  step('the command check says that they have no effect', async () => {
    const check = (...flags: string[]) =>
      execa(process.execPath, [MAIN, 'check', '--kubeconfig', cluster.server.kubeconfig, ...flags])
    const warning = /FRRConfiguration frr-k8s-system\/storage\n +warning: has no effect: .*--frrk8s/
    assert.match((await check()).stderr, warning)
    assert.doesNotMatch((await check(FLAG)).stderr, /warning/)
  })

  step(
    'without the Role there, the speaker warns of that, and serves everything else',
    async () => {
      node.speaker.setFlags(FLAG)
      await restart()
      await reports(
        'Valid',
        /^warning: .*frrconfigurations in frr-k8s-system: .*cannot list resource "frrconfigurations"/,
      )
      await cluster.apply(webText('web', 'n1'))
      await cluster.announcedBy(`${await cluster.addressOf('web')}/32`, NAMES)
    },
  )

  step(
    'with the commands of the page, the session has its password, and a FRRNodeState shows it',
    async () => {
      using folder = temporaryFolder()
      const page = await pageCommands(PAGE, cluster.server, { dir: folder.dir })
      await page.run(page.blocks('Objects in another namespace').flat())
      const env =
        "jsonpath={..containers[?(@.name=='speaker')].env[?(@.name=='FRRK8S_NAMESPACE')].value}"
      const daemonSet = ['daemonset', 'speaker', '-n', NAMESPACE]
      assert.equal(await cluster.server.kubectl('get', ...daemonSet, '-o', env), OTHER)
      await eventually(async () =>
        assert.match(await node.frr.vtysh('show running-config'), SESSION),
      )
      await reports('Valid', /^$/)
      await eventually(async () => {
        const state = await cluster.server.kubectl('get', 'frrnodestate', 'n1', '-o', 'json')
        const { metadata, status } = JSON.parse(state)
        assert.deepEqual(
          [status.lastConversionResult, status.lastReloadResult, metadata.ownerReferences[0].kind],
          ['success', 'success', 'Node'],
        )
        assert.match(status.runningConfig, /neighbor 192\.0\.2\.77 remote-as 64777/)
        assert.doesNotMatch(status.runningConfig, new RegExp(PASSWORD))
      })
    },
  )

  step('when the Role is gone, a restarted speaker keeps the session', async () => {
    await cluster.server.kubectl('delete', '-k', join(ROOT, 'manifests/frr-k8s-namespace'))
    await restart()
    await reports('Invalid', /cannot list resource "secrets"/)
    assert.match(await node.frr.vtysh('show running-config'), SESSION)
  })

  const SESSION = new RegExp(`neighbor 192\\.0\\.2\\.77 password ${PASSWORD}`)

  async function restart(): Promise<void> {
    await node.speaker.kill('SIGTERM')
    await node.speaker.start()
  }

  async function reports(result: string, what: RegExp): Promise<void> {
    await eventually(async () => {
      const state = await cluster.find('ConfigurationState', 'speaker-n1', NAMESPACE)
      const { conditions = [] } = (state?.status ?? {}) as { conditions?: { message: string }[] }
      assert.match(conditions[0]?.message ?? '', what)
      assert.equal(state?.status?.result, result)
    })
  }
})
