// The steps that each tool takes on one cluster: install, edit a pool, mistype a pool, upgrade, uninstall, install MetalLB,
// move, upgrade again, go back. After each step, every Service must answer at its first address.
import assert from 'node:assert/strict'
import type { TestContext } from 'node:test'
import type { KubernetesObject } from '@kubernetes/client-node'
import { stringify } from 'yaml'
import { eventually } from '../../../support/harness/eventually.ts'
import { assertWithinLimit } from '../../../support/harness/limit.ts'
import { story } from '../../../support/harness/story.ts'
import { LOST_AT_MOST } from '../../support/customer.ts'
import { provideMetallbImages } from '../../support/metallb.ts'
import { ROUTER } from '../../support/network.ts'
import { openToolSite, SERVED_CLASS, type ToolSite } from './site.ts'
import { type ChartRelease, type ChartTool, commandUnder, INSTALL_PAGE, NAMESPACE } from './tool.ts'

/** Node n2 has this taint, so the router loses a path if an upgrade drops the toleration. */
const TAINT = 'dedicated'
const settings = {
  loadBalancerClass: SERVED_CLASS,
  frrk8s: { enabled: false },
  speaker: { tolerations: [{ key: TAINT, operator: 'Exists' }] },
}

const ONE_ADDRESS = '192.0.2.210/32'
const RANGE = '192.0.2.210-192.0.2.220'
/** A valid range, which lacks the addresses in use. */
const MISTYPED = '192.0.3.210-192.0.3.220'
const V2 = { image: { tag: 'v2' } }
const NEW_IMAGES = { controller: V2, speaker: { ...V2, frr: V2 } }
const METALLB_IMAGE = /^quay\.io\/metallb\//

const objectsWith = (lan: string) => ({
  ipAddressPools: {
    lan: { addresses: [lan] },
    routed: { addresses: ['198.51.100.10-198.51.100.99'] },
  },
  l2Advertisements: { lan: { ipAddressPools: ['lan'] } },
  bgpAdvertisements: { routed: { ipAddressPools: ['routed'] } },
  bgpPeers: { router: { myASN: 64513, peerASN: 64512, peerAddress: ROUTER.v4 } },
})

const ferruleWith = (lan: string, images = {}): ChartRelease => ({
  name: 'ferrule',
  chart: 'ferrule',
  settings,
  values: { ...objectsWith(lan), ...images },
})
const METALLB: ChartRelease = { name: 'metallb', chart: 'metallb', settings, values: {} }

interface Run {
  readonly site: ToolSite
  readonly tool: ChartTool
  /** `lostMax` limits the connections that fail during the step. */
  readonly step: (name: string, lostMax: number, change: () => Promise<unknown>) => void
}

export async function takeAllSteps(
  t: TestContext,
  helmVersion: 3 | 4,
  toolAt: (site: ToolSite) => ChartTool,
): Promise<void> {
  await using stack = new AsyncDisposableStack()
  const site = await openToolSite(stack, helmVersion)
  await provideMetallbImages(site.cluster)
  await site.kubectl('taint', 'node', 'n2', `${TAINT}=edge:NoSchedule`)
  const steps = story()
  const step: Run['step'] = (name, limit, change) =>
    steps.step(name, async (context) => {
      const begin = Date.now()
      const { tried, failed } = await site.connectionsDuring(async () => {
        await change()
        await site.assertServes()
      })
      const what = `${name}, in ${Math.round((Date.now() - begin) / 1000)} s: failed of ${tried}`
      assertWithinLimit(context, { what, value: failed, limit, unit: 'connections' })
    })
  const run = { site, tool: toolAt(site), step }
  addStepsOfFerrule(run)
  addStepsOfMove(run)
  await steps.runSteps(t).catch(async (error: unknown) => {
    t.diagnostic(await site.kubectl('get', 'pods', '-o', 'wide'))
    throw error
  })
}

function addStepsOfFerrule({ site, tool, step }: Run): void {
  const pool = () => site.kubectl('get', 'ipaddresspool/lan', '-o', 'jsonpath={.spec.addresses[*]}')

  step('install', 0, async () => {
    await site.kubectl('create', 'namespace', NAMESPACE)
    await tool.install(ferruleWith(ONE_ADDRESS))
    await site.serve('lan', 'lan')
    await site.serve('routed', 'routed')
    await site.runs(/:dev$/)
  })

  step('edit a pool', 0, async () => {
    // Without a hook, an edit that repeats earlier values starts no new Job.
    const edits = tool.reportsRejection ? [RANGE] : [RANGE, ONE_ADDRESS, RANGE]
    for (const addresses of edits) {
      await tool.upgrade(ferruleWith(addresses))
      await eventually(async () => assert.equal(await pool(), addresses))
    }
    await site.serve('second', 'lan')
  })

  step('mistype a pool', 0, async () => {
    const upgrade = tool.upgrade(ferruleWith(MISTYPED))
    await (tool.reportsRejection ? assert.rejects(upgrade, /192\.0\.2\.210/) : upgrade)
    await eventually(async () =>
      assert.match(await site.invalidStates(), /^controller: .*192\.0\.2\.210/s),
    )
    assert.equal(await pool(), RANGE)
  })

  step('upgrade', LOST_AT_MOST, async () => {
    await tool.upgrade(ferruleWith(RANGE, NEW_IMAGES))
    await site.runs(/:v2$/)
    await eventually(async () => assert.equal(await site.invalidStates(), ''))
  })

  step('uninstall', 0, async () => {
    await site.stopClients()
    await tool.uninstall(ferruleWith(RANGE, NEW_IMAGES))
    await eventually(async () => assert.deepEqual(await site.list('pods', '-l', 'component'), []))
    assert.equal(await pool(), RANGE)
    await site.shell.run('kubectl delete service lan routed second')
    for (const start of ['kubectl delete -f', 'kubectl delete namespace']) {
      await site.shell.run(commandUnder(INSTALL_PAGE, 'Remove', start))
    }
  })
}

function addStepsOfMove({ site, tool, step }: Run): void {
  /** A workload that is created again has stopped all its Pods at once. */
  async function inPlace(change: () => Promise<unknown>, image: RegExp): Promise<void> {
    const kinds = 'daemonsets,deployments,ipaddresspools'
    const uids = () => site.kubectl('get', kinds, '-o', 'jsonpath={.items[*].metadata.uid}')
    const before = await uids()
    await change()
    await site.runs(image)
    assert.equal(await uids(), before)
  }

  step('install MetalLB', 0, async () => {
    await site.kubectl('create', 'namespace', NAMESPACE)
    await tool.install(METALLB)
    await site.runs(METALLB_IMAGE)
    const text = metallbObjectsText()
    // The webhook answers only when the kubelet has mounted its new certificate, which can take over a minute.
    await eventually(
      () => tool.addObjects?.(METALLB, text) ?? site.cluster.server.apply(text),
      180_000,
    )
    await site.serve('lan', 'lan')
    await site.serve('routed', 'routed')
  })

  step('move', LOST_AT_MOST, () =>
    inPlace(() => tool.move({ ...METALLB, chart: 'ferrule' }), /:dev$/),
  )

  step('upgrade again', LOST_AT_MOST, async () => {
    await inPlace(() => tool.upgrade({ ...METALLB, chart: 'ferrule', values: NEW_IMAGES }), /:v2$/)
    const paths = await site.kubectl('get', 'daemonsets', '-o', 'jsonpath={..hostPath.path}')
    assert.match(paths, /\/var\/lib\/ferrule/, 'the rollout gate needs this volume')
  })

  step('go back', LOST_AT_MOST, async () => {
    await inPlace(() => tool.goBack(METALLB), METALLB_IMAGE)
    await eventually(() => assertNoFalseStatus(site))
    await site.serve('second', 'lan')
  })
}

async function assertNoFalseStatus(site: ToolSite): Promise<void> {
  assert.equal(await site.invalidStates(), '')
  const crds = await site.kubectl('get', 'crds', '-o', 'name')
  const kinds = crds.match(/service\w+statuses|bgpsessionstates|frrnodestates/g)!.join()
  const pods = (await site.list<KubernetesObject>('pods')).map(({ metadata }) => metadata!.uid)
  const left = (await site.list<KubernetesObject>(kinds)).filter(
    ({ metadata }) => !metadata!.ownerReferences?.some(({ uid }) => pods.includes(uid)),
  )
  assert.deepEqual(left, [], 'each status belongs to a running speaker')
}

function metallbObjectsText(): string {
  const objects = objectsWith(RANGE)
  const kinds = [
    ['v1beta1', 'IPAddressPool', objects.ipAddressPools],
    ['v1beta1', 'L2Advertisement', objects.l2Advertisements],
    ['v1beta1', 'BGPAdvertisement', objects.bgpAdvertisements],
    ['v1beta2', 'BGPPeer', objects.bgpPeers],
  ] as const
  return kinds
    .flatMap(([version, kind, specs]) =>
      Object.entries(specs).map(([name, spec]) =>
        stringify({
          apiVersion: `metallb.io/${version}`,
          kind,
          metadata: { name, namespace: NAMESPACE },
          spec,
        }),
      ),
    )
    .join('---\n')
}
