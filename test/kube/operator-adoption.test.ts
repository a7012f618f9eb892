// Drill: migration. Starts Ferrule's operator in a cluster where MetalLB runs, installed by MetalLB's operator or from
// its manifests. The operator takes the objects over in place, and leaves no field of MetalLB in them.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { story } from '../support/harness/story.ts'
import {
  type MetallbObject,
  metallbInstallation,
  metallbMemberlist,
} from '../support/metallb/installation.ts'
import {
  INSTALLATION,
  NAMESPACE,
  type OperatedCluster,
  startOperatedCluster,
} from './support/operated-cluster.ts'
import {
  FORMER_CONTROLLER_POLICY,
  LEFTOVERS,
  UNOWNED_LEFTOVERS,
} from './support/operator-objects.ts'
import { skipWithoutControllers } from './support/programs.ts'

/** Kinds that exist already, because the operator's own manifests contain the permissions and the namespace. */
const INSTALLED_BEFORE = /^(?:Namespace|ServiceAccount|(?:Cluster)?Role(?:Binding)?)$/
const HOOKS = 'metallb-webhook-configuration'
const KEYS = { 'tls.key': btoa('a key'), 'tls.crt': btoa('a certificate') }

const workloads = () => metallbInstallation().filter(({ kind }) => !INSTALLED_BEFORE.test(kind))
suite('the operator in a cluster with MetalLB', { skip: await skipWithoutControllers() }, () => {
  const folder = temporaryFolder()
  let cluster: OperatedCluster

  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    cluster = await startOperatedCluster(folder.dir)
  })
  after(async () => {
    await cluster?.[Symbol.asyncDispose]()
    folder[Symbol.dispose]()
  })

  const apply = async (objects: readonly object[], ...how: string[]) => {
    folder.write('objects.json', JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects }))
    await cluster.server.kubectl('apply', ...how, '-f', folder.path('objects.json'))
  }
  /** Writes a certificate, as MetalLB's controller does while it runs. */
  const writeCertificate = async () => {
    const keys = [
      'secret',
      'metallb-webhook-cert',
      '-n',
      NAMESPACE,
      '-p',
      JSON.stringify({ data: KEYS }),
    ]
    await cluster.server.kubectl('patch', ...keys, '--field-manager=cert-rotator')
  }
  const untilReady = async (kind: string, name: string, count: number) =>
    await eventually(async () => {
      const { status } = await cluster.get(kind, name)
      assert.equal(status.numberReady ?? status.readyReplicas, count)
    })
  const untilAdopted = async () =>
    await eventually(async () => {
      const { status } = await cluster.get('metallb', 'metallb')
      const progressing = status?.conditions?.find(
        ({ type }: { type: string }) => type === 'Progressing',
      )
      // The rollout may end between two requests.
      assert.match(progressing?.reason ?? '', /^(?:RollingOut|AllReady)$/)
      const { metadata } = await cluster.get('daemonset', 'speaker')
      assert.equal(metadata.labels['app.kubernetes.io/managed-by'], 'ferrule-operator')
    })

  /** Checks that the same objects still exist, with only the fields that Ferrule sets. */
  async function assertAdopted(before: Record<string, { uid: string }>): Promise<void> {
    const daemons = await cluster.get('daemonset', 'speaker')
    const controller = await cluster.get('deployment', 'controller')
    assert.equal(daemons.metadata.uid, before.speaker?.uid)
    assert.equal(controller.metadata.uid, before.controller?.uid)
    const { initContainers, containers, volumes, shareProcessNamespace } =
      daemons.spec.template.spec
    assert.deepEqual(namesIn(initContainers), ['cp-frr-files'])
    assert.deepEqual(namesIn(containers), ['frr', 'speaker'])
    assert.ok(!namesIn(volumes).includes('reloader'), 'no volume of MetalLB is left')
    assert.equal(shareProcessNamespace, undefined)
    const [{ env, image }] = controller.spec.template.spec.containers
    assert.ok(!namesIn(env).includes('METALLB_BGP_TYPE'))
    assert.equal(image, 'registry.example:5000/ferrule:v1')
    assert.deepEqual(
      daemons.metadata.ownerReferences.map(({ kind }: { kind: string }) => kind),
      ['MetalLB'],
    )
    const { webhooks } = await cluster.get('validatingwebhookconfiguration', HOOKS)
    assert.equal(webhooks.length, 9)
    for (const { failurePolicy } of webhooks) assert.equal(failurePolicy, 'Ignore')
    const service = await cluster.get('service', 'metallb-webhook-service')
    assert.deepEqual(service.spec.selector, { app: 'metallb', component: 'controller' })
    assert.deepEqual((await cluster.get('secret', 'metallb-webhook-cert')).data, KEYS)
  }

  const uids = async () => ({
    speaker: (await cluster.get('daemonset', 'speaker')).metadata,
    controller: (await cluster.get('deployment', 'controller')).metadata,
  })
  const eventsOf = async (reason: string): Promise<string> => {
    const { items } = await cluster.get('events', `--field-selector=reason=${reason}`)
    return items.map(({ message }: { message: string }) => message).join('\n')
  }

  step('adopts an installation of MetalLB’s operator', async () => {
    await cluster.server.apply(JSON.stringify(INSTALLATION))
    const { metadata } = await cluster.get('metallb', 'metallb')
    const owner = {
      apiVersion: 'metallb.io/v1beta1',
      kind: 'MetalLB',
      name: 'metallb',
      uid: metadata.uid,
      controller: true,
      blockOwnerDeletion: true,
    }
    const owned = (object: MetallbObject) =>
      object.metadata.namespace
        ? { ...object, metadata: { ...object.metadata, ownerReferences: [owner] } }
        : object
    const byOperator = ['--server-side', '--field-manager=metallb-operator']
    const frrK8s = LEFTOVERS.filter(({ metadata }) => metadata.name.startsWith('frr-k8s'))
    const objects = JSON.stringify([...workloads(), ...frrK8s, FORMER_CONTROLLER_POLICY])
    const named = objects.replace('"secretName":"memberlist"', '"secretName":"metallb-memberlist"')
    await apply(JSON.parse(named).map(owned), ...byOperator)
    const key = metallbMemberlist()
    // An earlier version of that operator has left a key that no speaker uses.
    const unused = { ...key, data: { secretkey: btoa('another key') } }
    const used = { ...key, metadata: { ...key.metadata, name: 'metallb-memberlist' } }
    await apply([unused, used, ...UNOWNED_LEFTOVERS])
    const edit = [
      '-n',
      NAMESPACE,
      'label',
      '--overwrite',
      '--dry-run=server',
      'metallb/metallb',
      'a=b',
    ]
    await eventually(() =>
      assert.rejects(cluster.server.kubectl(...edit), /failed calling webhook/),
    )
    await writeCertificate()
    await untilReady('daemonset', 'speaker', 3)
    const before = await uids()

    await cluster.start('operator-1')
    await untilAdopted()
    await assertAdopted(before)
    await eventually(async () => {
      assert.match(await eventsOf('Adopted'), /DaemonSet speaker/)
      for (const { kind, metadata } of UNOWNED_LEFTOVERS) {
        await assert.rejects(cluster.get(kind, metadata.name), /NotFound/, metadata.name)
      }
      await cluster.server.kubectl(...edit)
    })
    assert.deepEqual((await cluster.get('secret', 'memberlist')).data, key.data)
    const { spec } = await cluster.get('networkpolicy', 'controller')
    assert.deepEqual(spec.egress[0].ports, [{ port: 6443, protocol: 'TCP' }])
    await cluster.server.kubectl('delete', 'metallb', 'metallb', '-n', NAMESPACE)
    await eventually(async () => {
      await assert.rejects(cluster.get('daemonset', 'speaker'), /NotFound/)
      await assert.rejects(cluster.get('deployment', 'controller'), /NotFound/)
      await assert.rejects(cluster.get('secret', 'memberlist'), /NotFound/)
    })
    await cluster.stop('operator-1')
  })

  step('adopts an installation that a user applied from MetalLB’s manifests', async () => {
    await apply([...workloads(), metallbMemberlist()])
    // An annotation that users add must survive.
    await cluster.server.kubectl(
      'annotate',
      'daemonset',
      'speaker',
      '-n',
      NAMESPACE,
      'team=network',
    )
    await writeCertificate()
    await untilReady('daemonset', 'speaker', 3)
    const before = await uids()
    const key = (await cluster.get('secret', 'memberlist')).data

    await cluster.start('operator-2')
    await cluster.server.apply(JSON.stringify(INSTALLATION))
    await untilAdopted()
    await assertAdopted(before)
    const { metadata } = await cluster.get('daemonset', 'speaker')
    assert.equal(metadata.annotations.team, 'network')
    assert.deepEqual((await cluster.get('secret', 'memberlist')).data, key)
    await eventually(async () => {
      assert.match(await eventsOf('Adopted'), /Deployment controller/)
      const [line] = cluster.log.filter((one) =>
        /"op":"adopt".*DaemonSet\/speaker.*kubectl/.test(one),
      )
      assert.ok(line, 'the log names the previous owner')
    })
  })
})

const namesIn = (list: readonly { readonly name: string }[]): string[] =>
  list.map(({ name }) => name).sort()
