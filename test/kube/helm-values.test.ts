// Drill: install. The parts of the chart that need a real API server: the objects in the values, and the guards of a move from
// MetalLB. No kubelet runs here, so the test starts the command of the Job itself, with the Job's permissions.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, afterEach, before, suite, test } from 'node:test'
import { execa } from 'execa'
import { parseAllDocuments, stringify } from 'yaml'
import type { MoveRemark } from '../../src/inspect/move/move-remarks.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { metallbController, metallbSpeaker } from '../support/metallb/workloads.ts'
import { MAIN } from '../support/repository/program.ts'
import { ROOT } from '../support/repository/source.ts'
import { type ApiServer, startApiServer } from './support/api-server.ts'
import { type Helm, openHelm } from './support/helm.ts'
import { skipWithoutHelm, skipWithoutKube } from './support/programs.ts'

const CHART = join(ROOT, 'charts/ferrule')
const NAMESPACE = 'lb'
const JOB_ACCOUNT = `system:serviceaccount:${NAMESPACE}:ferrule-apply`
const skip = (await skipWithoutKube()) || (await skipWithoutHelm())

const ipAddressPools = { lan: { addresses: ['192.0.2.100-192.0.2.130'] } }
const l2Advertisements = { lan: {} }
const WEB = `{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {type: LoadBalancer, ports: [{port: 80}]}}`

type Json = ReturnType<typeof JSON.parse>

const toleration = { key: 'example.org/edge', operator: 'Exists' }
const nodeSelectorTerms = [{ matchExpressions: [{ key: 'rack', operator: 'Exists' }] }]

const OTHER_SETTINGS: Record<string, (pod: Json, component: string) => void> = {
  'with everything set': (pod, component) => {
    Object.assign(pod, {
      tolerations: [...(pod.tolerations ?? []), toleration],
      nodeSelector: { rack: 'a' },
      affinity: {
        nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } },
      },
      priorityClassName: 'high',
      runtimeClassName: 'crun',
    })
    if (component !== 'speaker') return
    pod.containers[0].args.push('--ignore-exclude-lb')
    pod.containers[0].env.push({ name: 'METALLB_ML_BIND_PORT', value: '7947' })
    pod.volumes[0].secret.secretName = 'own-key'
  },
  'with everything turned off': (pod) => {
    const [container] = pod.containers
    const isKept = ({ name }: { name: string }) => !/_ML_|excludel2/.test(name)
    pod.tolerations = []
    container.env = container.env.filter(isKept)
    container.volumeMounts = container.volumeMounts.filter(isKept)
  },
}

suite('the chart at an API server', { skip }, () => {
  const folder = temporaryFolder()
  let server: ApiServer
  let helm: Helm
  before(async () => {
    server = await startApiServer({ dir: folder.path('server'), users: [JOB_ACCOUNT] })
    helm = await openHelm(folder.path('helm'), server.kubeconfig)
    await server.kubectl('create', 'namespace', NAMESPACE)
  })
  afterEach(async () => {
    for (const release of ['ferrule', 'metallb']) {
      await helm.run(['uninstall', release, '--ignore-not-found', '-n', NAMESPACE])
    }
    await server.kubectl('delete', 'crd', '--all')
  })
  after(async () => {
    await server?.[Symbol.asyncDispose]()
    folder[Symbol.dispose]()
  })

  const kubectl = (...args: string[]) => server.kubectl(...args, '-n', NAMESPACE)
  const upgrade = (release: string, values: object, chart = CHART) =>
    helm.run(
      ['upgrade', '--install', '--no-hooks', release, chart, '-n', NAMESPACE, '-f', '-'],
      stringify(values),
    )

  /** Resolves with the exit code and the output of the Job. */
  async function upgradeWithJob(values: object): Promise<string> {
    await upgrade('ferrule', values)
    const hooks = await helm.run(['get', 'hooks', 'ferrule', '-n', NAMESPACE])
    await server.apply(hooks)
    const job = parseAllDocuments(hooks)
      .map((one) => one.toJS())
      .find(({ kind }) => kind === 'Job')
    await kubectl('delete', 'job', job.metadata.name)
    const { data } = JSON.parse(await kubectl('get', 'secret', 'ferrule-objects', '-o', 'json'))
    folder.write('objects.json', Buffer.from(data['objects.json'], 'base64').toString())
    const [container] = job.spec.template.spec.containers
    const args = container.args.map((arg: string) => arg.replace('/etc/ferrule', folder.dir))
    const env = Object.fromEntries(container.env.map(({ name, value }: Json) => [name, value]))
    const { kubeconfig } = await server.access(JOB_ACCOUNT)
    const options = { env, all: true, reject: false } as const
    const ran = await execa(process.execPath, [MAIN, ...args, '--kubeconfig', kubeconfig], options)
    return `${ran.exitCode}: ${ran.all.replace(/^cluster .*\n?/m, '')}`
  }

  test('the values create, change and delete objects, but take no address by surprise', async () => {
    const objects = () => kubectl('get', 'ipaddresspools,l2advertisements,bgppeers', '-o', 'name')
    const router = { myASN: 64513, peerASN: 64512, peerAddress: '192.0.2.1', bfdProfile: 'fast' }
    const ofBgp = { bgpPeers: { router }, bfdProfiles: { fast: {} } }
    await server.kubectl('create', 'namespace', 'frr')
    const first = { ipAddressPools, l2Advertisements, ...ofBgp, frrk8s: { namespace: 'frr' } }
    assert.match(await upgradeWithJob(first), /^0: .*BGPPeer lb\/router created/s)
    assert.equal(await upgradeWithJob(first), '0: ')
    await server.apply(WEB)
    const status = { loadBalancer: { ingress: [{ ip: '192.0.2.100' }] } }
    await server.kubectl(
      'patch',
      'service/web',
      '--subresource=status',
      '-p',
      JSON.stringify({ status }),
    )
    const all = await objects()

    assert.match(
      await upgradeWithJob({ l2Advertisements }),
      /^1: Service default\/web: would lose an address \(192.0.2.100\)/,
    )
    assert.match(
      await upgradeWithJob({ ipAddressPools }),
      /^1: Service default\/web: would lose the answer on layer 2/,
    )
    const misspelt = { ipAddressPools: { lan: { ...ipAddressPools.lan, autoassign: false } } }
    assert.match(await upgradeWithJob(misspelt), /^1: IPAddressPool lb\/lan spec.autoassign: /)
    await assert.rejects(upgrade('ferrule', { layer2Only: true }), /BGPPeer router needs FRR/)
    // Without any value, Helm would use the last ones.
    await upgrade('ferrule', { gracePeriodMs: 0 })
    assert.equal(await helm.run(['get', 'hooks', 'ferrule', '-n', NAMESPACE]), '')
    assert.equal(await objects(), all)

    const moved = { ipAddressPools: { lan: { addresses: ['198.51.100.0/28'] } }, l2Advertisements }
    const [, allowServiceLoss] = /allowServiceLoss=(\S+)/.exec(await upgradeWithJob(moved))!
    assert.equal(
      await upgradeWithJob({ ...moved, bgpPeers: { router: null }, allowServiceLoss }),
      '0: IPAddressPool lb/lan updated\nBGPPeer lb/router deleted\nBFDProfile lb/fast deleted',
    )
    await helm.run(['uninstall', 'ferrule', '-n', NAMESPACE])
    assert.equal(await objects(), 'ipaddresspool.metallb.io/lan\nl2advertisement.metallb.io/lan')
  })

  /** Installs a release `metallb` with the class `edge`. `edit` changes the spec of each Pod. */
  async function installMetallb(edit: (pod: Json, component: string) => void) {
    const workloads = { controller: metallbController, speaker: metallbSpeaker }
    for (const [component, make] of Object.entries(workloads)) {
      const object: Json = structuredClone(make(NAMESPACE))
      const labels = {
        'app.kubernetes.io/name': 'metallb',
        'app.kubernetes.io/instance': 'metallb',
        'app.kubernetes.io/component': component,
      }
      object.metadata = { name: `metallb-${component}` }
      object.spec.selector = { matchLabels: labels }
      object.spec.template.metadata = { labels }
      object.spec.template.spec.containers[0].args.push('--lb-class=edge')
      edit(object.spec.template.spec, component)
      folder.write(
        `old/templates/${component}.yaml`,
        JSON.stringify(object).replace(
          '"secretName":"memberlist"',
          '"secretName":"metallb-memberlist"',
        ),
      )
    }
    folder.write(
      'old/Chart.yaml',
      stringify({ apiVersion: 'v2', name: 'metallb', version: '1.0.0' }),
    )
    await upgrade('metallb', {}, folder.path('old'))
  }

  test('an upgrade of MetalLB’s release keeps its names, and loses no setting', async () => {
    await installMetallb((pod, component) => {
      if (component === 'speaker') pod.tolerations.push(toleration)
    })
    const workloads = () =>
      kubectl('get', 'daemonsets,deployments', '-o', 'jsonpath={.items[*].metadata.uid}')
    const uids = await workloads()

    await assert.rejects(
      upgrade('metallb', {}),
      /loadBalancerClass: MetalLB runs with "edge".*speaker\.tolerations: MetalLB runs with .*example\.org\/edge/s,
    )
    const values = {
      loadBalancerClass: 'edge',
      speaker: { tolerations: [toleration], frr: { enabled: false } },
    }
    const notes = await upgrade('metallb', values)
    assert.match(notes, /daemonset\/metallb-speaker\n.*no effect:\n\n {2}speaker\.frr\.enabled: /s)
    const surge = () =>
      kubectl('get', 'deployment/metallb-controller', '-o', 'jsonpath={.spec.strategy..maxSurge}')
    assert.equal(await surge(), '0')
    // After the move, the settings may change, and the names stay.
    await upgrade('metallb', { loadBalancerClass: 'other' })
    assert.equal(await surge(), '1')
    assert.equal(await workloads(), uids)
  })

  for (const [name, edit] of Object.entries(OTHER_SETTINGS)) {
    test(`the chart and check find the same settings in a MetalLB ${name}`, async () => {
      await installMetallb(edit)
      const args = [MAIN, 'check', '--kubeconfig', server.kubeconfig, '--json', '--notes']
      const { stdout } = await execa(process.execPath, args, { reject: false })
      const carried = (JSON.parse(stdout) as MoveRemark[])
        .flatMap(({ setting }) => (setting && 'chart' in setting && setting.chart) || [])
        // The chart itself finds these two in a release of MetalLB.
        .filter(({ value }) => !/metallb-memberlist|component=speaker/.test(String(value)))
      const rejection = await upgrade('metallb', {}).catch(String)
      assert.deepEqual(
        new Set(rejection.match(/[\w.]+(?=: MetalLB runs with)/g)),
        new Set(carried.map(({ path }) => path)),
      )
      const values = carried.map(({ path, value }) => `--set-json=${path}=${JSON.stringify(value)}`)
      await helm.run(['upgrade', 'metallb', CHART, '-n', NAMESPACE, ...values])
    })
  }
})
