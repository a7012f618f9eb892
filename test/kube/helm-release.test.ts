// Drill: install. The decisions that the chart takes from the installed release: which settings and objects an upgrade keeps,
// which upgrades it rejects, and how its Job runs. No Pod runs here.
import assert from 'node:assert/strict'
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { after, afterEach, before, suite, test } from 'node:test'
import { execa } from 'execa'
import { stringify } from 'yaml'
import { releasedCharts } from '../promises/record.ts'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { metallbChart } from '../support/metallb/chart.ts'
import { MAIN } from '../support/repository/program.ts'
import { ROOT } from '../support/repository/source.ts'
import { type ApiServer, startApiServer } from './support/api-server.ts'
import { type Helm, installHelmChartCrd, openHelm } from './support/helm.ts'
import {
  helm4Program,
  skipWithoutConda,
  skipWithoutHelm,
  skipWithoutKube,
} from './support/programs.ts'

const CHART = join(ROOT, 'charts/ferrule')
const RELEASE = ['metallb', '-n', 'lb']
/** No webhook answers here. */
const NATIVE = { frrk8s: { enabled: false }, crds: { validationFailurePolicy: 'Ignore' } }
const POOLS = { ipAddressPools: { lan: { addresses: ['192.0.2.0/28'] } } }
const SETTINGS = {
  loadBalancerClass: 'edge',
  layer2Only: true,
  speaker: { extraArgs: ['--ml-key-bytes', '16'] },
}
const POOL =
  '{apiVersion: metallb.io/v1beta1, kind: IPAddressPool, metadata: {name: lan}, spec: {addresses: [192.0.2.0/28]}}'

const deploymentText = (name: string): string =>
  `{apiVersion: apps/v1, kind: Deployment, metadata: {name: ${name}}, spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: a, image: a}]}}}}`

/** The chart also has the objects of MetalLB's other modes that matter to Ferrule's chart. */
const METALLB_FILES = {
  ...metallbChart(),
  'templates/frr.yaml':
    'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: metallb-frr-startup}\ndata: {daemons: bgpd}',
  'templates/frr-k8s.yaml': deploymentText('metallb-frr-k8s-statuscleaner'),
}

const skip = (await skipWithoutKube()) || (await skipWithoutHelm())
const withHelm4 = { skip: await skipWithoutConda() }

suite('the chart and the installed release', { skip }, () => {
  const folder = temporaryFolder()
  const metallb = temporaryFolder(METALLB_FILES)
  let server: ApiServer
  let helm: Helm
  before(async () => {
    server = await startApiServer({ dir: folder.path('server') })
    helm = await openHelm(folder.path('helm'), server.kubeconfig)
    await server.kubectl('create', 'namespace', 'lb')
  })
  afterEach(async () => {
    await helm.run(['uninstall', ...RELEASE, '--ignore-not-found'])
    await server.kubectl('delete', 'crd', '--all')
  })
  after(async () => {
    await server?.[Symbol.asyncDispose]()
    folder[Symbol.dispose]()
    metallb[Symbol.dispose]()
  })

  const kubectl = (...args: string[]) => server.kubectl(...args, '-n', 'lb')
  const upgrade = (values: object, chart = CHART, program = helm) =>
    program.run(
      ['upgrade', ...RELEASE, chart, '--install', '--no-hooks', '--reset-values', '-f', '-'],
      stringify(values),
    )

  async function flagsOf(kind: string): Promise<string> {
    const args = await kubectl('get', kind, '-o', 'jsonpath={..containers[0].args[*]}')
    return args.match(/--(?:lb-class|layer2-only|ml-key-bytes)\S*/g)?.join(' ') ?? ''
  }

  test('class, layer2Only and key length stay until the values change them', async () => {
    await upgrade(SETTINGS)
    assert.match(
      await upgrade(POOLS),
      /keeps these.*layer2Only: true.*Class: "edge".*key-bytes=16/s,
    )
    assert.equal(await flagsOf('daemonsets'), '--lb-class=edge --layer2-only --ml-key-bytes=16')
    assert.equal(await flagsOf('deployments'), '--lb-class=edge --layer2-only')
    assert.match(await helm.run(['get', 'hooks', ...RELEASE]), /--lb-class=edge/)
    const speaker = { extraArgs: ['--ml-key-bytes=32'] }
    assert.doesNotMatch(
      await upgrade({ loadBalancerClass: '', layer2Only: false, speaker }),
      /keeps these/,
    )
    assert.equal(await flagsOf('daemonsets'), '--ml-key-bytes=32')
  })

  test('a setting goes if it stands against a peer, or if a speaker reports it', async () => {
    await upgrade(SETTINGS)
    assert.match(await upgrade({ bgpPeers: { router: { myASN: 64513 } } }), /drops layer2Only/)
    assert.equal(await flagsOf('deployments'), '--lb-class=edge')
    await server.apply(
      'apiVersion: metallb.io/v1beta1\nkind: ConfigurationState\nmetadata: {name: speaker-n1, namespace: lb}',
    )
    const status = JSON.stringify({ status: { errorSummary: 'another --lb-class' } })
    await kubectl(
      'patch',
      'configurationstate/speaker-n1',
      '--subresource=status',
      '--type=merge',
      '-p',
      status,
    )
    assert.match(await upgrade({}), /drops loadBalancerClass/)
    assert.equal(await flagsOf('deployments'), '')
  })

  test('the documented upgrade deletes an object that is null, and keeps the others', async () => {
    await upgrade({ ipAddressPools: { ...POOLS.ipAddressPools, old: {} } })
    for (const value of ['ipAddressPools.old=null', 'speaker.logLevel=debug']) {
      await helm.run([
        'upgrade',
        ...RELEASE,
        CHART,
        '--no-hooks',
        '--reset-then-reuse-values',
        `--set=${value}`,
      ])
      const data = await kubectl(
        'get',
        'secret/ferrule-objects',
        '-o',
        'jsonpath={.data.objects\\.json}',
      )
      assert.deepEqual(atob(data).match(/(?<="name":")\w+/g), ['lan'])
    }
  })

  test('only allowServiceLoss lets an upgrade rename the speakers', async () => {
    await upgrade({ fullnameOverride: 'edge' })
    await assert.rejects(upgrade({}), /the DaemonSet edge-speaker would become speaker/)
    assert.match(await upgrade({ allowServiceLoss: true }), /allowServiceLoss confirms/)
    const again = { fullnameOverride: 'edge', allowServiceLoss: true }
    const [, allowServiceLoss] = /allowServiceLoss=([\w-]+)/.exec(
      await upgrade(again).catch(String),
    )!
    assert.match(await upgrade({ ...again, allowServiceLoss }), /allowServiceLoss confirms/)
  })

  test('allowServiceLoss confirms only the upgrade that sets it', async () => {
    const stored = async (key: string) =>
      atob(await kubectl('get', 'secret/ferrule-objects', '-o', `jsonpath={.data.${key}}`))
    async function isConfirmed(...args: string[]): Promise<boolean> {
      await helm.run(['upgrade', ...RELEASE, CHART, '--no-hooks', ...args])
      const hooks = await helm.run(['get', 'hooks', ...RELEASE])
      assert.equal(await stored('allowServiceLoss'), `${hooks.includes('--allow-service-loss')}`)
      return hooks.includes('--allow-service-loss')
    }
    const { chart } = releasedCharts().find(({ version }) => version === '0.5.0')!
    await upgrade({ ...POOLS, allowServiceLoss: true }, chart)
    assert.equal(await isConfirmed('--reuse-values'), false)
    for (const reuse of ['--reuse-values', '--reset-then-reuse-values']) {
      const name = await stored('confirmation')
      for (const value of [name, 'true']) {
        assert.equal(await isConfirmed(reuse, `--set=allowServiceLoss=${value}`), true)
        assert.equal(await isConfirmed(reuse), false)
      }
    }
    // No kubelet runs the hook, so this upgrade fails, and Helm reuses the values of the one before.
    const failing = ['--reuse-values', '--set=allowServiceLoss=false', '--timeout=1s']
    await assert.rejects(helm.run(['upgrade', ...RELEASE, CHART, ...failing]), /hooks failed/)
    assert.equal(await isConfirmed('--reuse-values'), false)
  })

  test('a rendered chart takes only a confirmation that names its objects', async () => {
    const render = (values: object) =>
      helm.run(['template', ...RELEASE, CHART, '-f', '-'], stringify(values))
    const withPassword = (password: string) => ({ ...POOLS, bgpPeers: { router: { password } } })
    const [allowServiceLoss] = /change-\w{8}/.exec(await render(withPassword('a"b')))!
    const other = { ipAddressPools: { lan: { addresses: ['192.0.3.0/28'] } } }
    const confirmed = { ...withPassword('c'), allowServiceLoss }
    assert.match(await render(confirmed), /- --prune\n +- --allow-service-loss/)
    for (const edit of [other, { allowServiceLoss: true }]) {
      assert.doesNotMatch(await render({ ...confirmed, ...edit }), /--allow-service-loss/)
    }
    // That version would not start with the flag.
    const old = { ...POOLS, controller: { image: { tag: '0.5.0' } } }
    assert.doesNotMatch(await render(old), /--prune/)
  })

  test('MetalLB’s speakers keep their permissions and files until the last one is gone', async () => {
    const mayList = () =>
      kubectl(
        'auth',
        'can-i',
        'list',
        'configmaps',
        '--as=system:serviceaccount:lb:metallb-speaker',
      )
    const names = [
      'configmap/metallb-frr-startup',
      'clusterrole/metallb:speaker',
      'clusterrolebinding/metallb:speaker',
    ]
    const content = () =>
      kubectl('get', ...names, '--ignore-not-found', '-o', 'jsonpath={..data}{..rules}{..subjects}')
    await upgrade(NATIVE, metallb.dir)
    const original = await content()
    await assert.rejects(
      helm.run(['upgrade', ...RELEASE, CHART, '--reuse-values', '--set-json=crds.global={}']),
      /use --reset-then-reuse-values/,
    )
    assert.match(await upgrade({}), /no rollout gate/)
    const metadata = { name: 'old', generateName: 'metallb-speaker-', namespace: 'lb' }
    const spec = {
      serviceAccountName: 'metallb-speaker',
      containers: [{ name: 'speaker', image: 'old' }],
    }
    await server.apply(stringify({ apiVersion: 'v1', kind: 'Pod', metadata, spec }))
    assert.doesNotMatch(await upgrade({ speaker: { stateVolume: 'hostPath' } }), /no rollout gate/)
    assert.equal(await mayList(), 'yes')
    assert.equal(await content(), original)

    await kubectl('delete', 'pod/old')
    await upgrade({})
    await eventually(() => assert.rejects(mayList()))
    assert.equal(await content(), '')
  })

  test('the bare chart cannot replace a parent chart, before or after the move', async () => {
    const chartWith = (dependency: object) =>
      stringify({
        apiVersion: 'v2',
        name: 'own',
        version: '1.0.0',
        dependencies: [{ ...dependency, version: '*' }],
      })
    using own = temporaryFolder({ 'Chart.yaml': chartWith({ name: 'metallb' }) })
    cpSync(metallb.dir, own.path('charts/metallb'), { recursive: true })
    await upgrade({ metallb: NATIVE }, own.dir)
    await kubectl('wait', '--for=condition=Established', 'crd', '--all')
    own.write('templates/own.yaml', `${POOL}\n---\n${deploymentText('ingress')}`)
    await upgrade({ metallb: NATIVE }, own.dir)
    const checked = await execa(process.execPath, [
      MAIN,
      'check',
      '--kubeconfig',
      server.kubeconfig,
    ])
    assert.match(checked.stderr, /also has your pools \(lan\)/)
    await assert.rejects(
      upgrade({}),
      /would delete IPAddressPool lan, Deployment ingress; .*alias: metallb/,
    )

    own.remove('charts')
    cpSync(CHART, own.path('charts/ferrule'), { recursive: true })
    own.write('Chart.yaml', chartWith({ name: 'ferrule', alias: 'metallb' }))
    const setPolicy = (value: string) =>
      kubectl(
        'patch',
        'validatingwebhookconfiguration/metallb-webhook-configuration',
        '--type=json',
        '-p',
        JSON.stringify([{ op: 'replace', path: '/webhooks/0/failurePolicy', value }]),
      )
    await setPolicy('Fail')
    await assert.rejects(upgrade({}, own.dir), /first upgrade MetalLB with the value Ignore/)
    await setPolicy('Ignore')
    await upgrade({ metallb: NATIVE }, own.dir)
    await assert.rejects(upgrade({}), /a dependency of your chart own/)
    await kubectl('get', 'ipaddresspool/lan', 'deployment/ingress', 'daemonset/metallb-speaker')
    await kubectl('annotate', 'deployment/metallb-controller', 'ferrule.dev/parent-chart-')
    await upgrade({})
  })

  test(
    'Helm 4 rolls back to a chart with a fixed caBundle only with --force-conflicts',
    withHelm4,
    async () => {
      const helm4 = await openHelm(folder.path('helm4'), server.kubeconfig, await helm4Program())
      const { authority } = await server.access()
      const objects = metallbChart()['templates/objects.yaml']!.replace(
        /^ {6}clientConfig:\n/m,
        `$&        caBundle: ${btoa(authority)}\n`,
      )
      using old = temporaryFolder({ ...METALLB_FILES, 'templates/objects.yaml': objects })
      await upgrade(NATIVE, old.dir, helm4)
      const kinds =
        'service,configmap,role,rolebinding,poddisruptionbudget,clusterrole,clusterrolebinding'
      const original = await kubectl('get', kinds, '-o', 'name')
      await upgrade({}, CHART, helm4)
      const webhook = { clientConfig: { caBundle: btoa(authority + authority) } }
      await kubectl(
        'patch',
        'crd/bgppeers.metallb.io',
        '-p',
        JSON.stringify({ spec: { conversion: { webhook } } }),
      )
      await assert.rejects(helm4.run(['rollback', ...RELEASE]), /conflict.*caBundle/s)
      await helm4.run(['rollback', ...RELEASE, '1', '--force-conflicts'])
      await kubectl('delete', kinds, '-l', 'app=metallb,!helm.sh/chart')
      assert.equal(await kubectl('get', kinds, '-o', 'name'), original)
    },
  )

  const jobIn = (text: string) => /^kind: Job\nmetadata:\n {2}name: (\S+)/m.exec(text)?.[1]
  const render = (...args: string[]) =>
    helm.run(['template', ...RELEASE, CHART, '-f', '-', ...args], stringify(POOLS))

  test('a rendered Job has a new name for other objects or another image', async () => {
    const changes = [
      'speaker.logLevel=debug',
      'controller.image.tag=v2',
      'ipAddressPools.lan.autoAssign=false',
    ]
    const names = (await Promise.all(changes.map((change) => render('--set', change)))).map(jobIn)
    assert.equal(new Set(names).size, 3)
    assert.equal(jobIn(await render()), names[0])
    assert.equal(jobIn(await render('--is-upgrade')), 'ferrule-apply')
  })

  test('the controller applies the objects only if the chart gives it the permissions', async () => {
    assert.match(await render(), /FERRULE_OBJECTS_SECRET/)
    assert.doesNotMatch(await render('--set=rbac.create=false'), /FERRULE_OBJECTS_SECRET/)
  })

  test('the Job is no hook under a HelmChart of k3s', async () => {
    const helmChartFor = (namespace: string) =>
      `apiVersion: helm.cattle.io/v1\nkind: HelmChart\nmetadata: {name: metallb, namespace: kube-system}\nspec: {targetNamespace: ${namespace}}`
    await installHelmChartCrd(server)
    await server.apply(helmChartFor('other'))
    await upgrade(POOLS)
    assert.equal(jobIn(await helm.run(['get', 'hooks', ...RELEASE])), 'ferrule-apply')
    // A hook that fails leaves its objects.
    await server.apply(await helm.run(['get', 'hooks', ...RELEASE]))
    await server.apply(helmChartFor('lb'))
    await upgrade(POOLS)
    assert.equal(await helm.run(['get', 'hooks', ...RELEASE]), '')
    assert.match(await kubectl('get', 'jobs', '-o', 'name'), /^job.batch\/ferrule-apply-\w+$/m)
  })
})
