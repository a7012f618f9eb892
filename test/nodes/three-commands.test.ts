// Drill: install. Follows the quick start, whose three commands the README has too, on an empty cluster, until a client on the LAN gets an answer.
// The nodes pull from a registry on loopback. Then it changes the release's values, and removes the release.

import assert from 'node:assert/strict'
import { homedir } from 'node:os'
import { after, before, suite, test } from 'node:test'
import { openDocker } from '../../tools/images/docker.ts'
import { ensureImages } from '../../tools/images/images.ts'
import { openRegistry, skipWithoutRegistry } from '../images/support/registry.ts'
import { openHelm } from '../kube/support/helm.ts'
import { skipWithoutHelm } from '../kube/support/programs.ts'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { assertWithinLimit } from '../support/harness/limit.ts'
import { type StepContext, story } from '../support/harness/story.ts'
import { type Cluster, openCluster, skipWithoutNodes } from './support/cluster.ts'
import { Customer } from './support/customer.ts'
import { FollowedPage } from './support/followed-page.ts'
import { ROUTER } from './support/network.ts'
import { type ContainerUse, containersOn } from './support/pod-processes.ts'

const PAGE = 'docs/quick-start.md'
const OWN = ['-n', 'metallb-system']
/** The page's pool contains the address of this cluster's control plane. */
const POOL = '192.0.2.210-192.0.2.240'
const ADDRESS = '192.0.2.210'
const UPGRADE = 'helm upgrade ferrule charts/ferrule -n metallb-system -f installation/values.yaml'
const PEER = `
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: { name: router, namespace: metallb-system }
spec: { myASN: 64513, peerASN: 64512, peerAddress: ${ROUTER.v4} }
`

/** Each command, and the limit for the time from its start to the first answer. The first may build for two architectures. */
const COMMANDS = [
  ['make images', 900_000],
  ['helm install', 180_000],
  ['kubectl apply', 60_000],
] as const

const skip =
  (await skipWithoutNodes()) || (await skipWithoutHelm()) || (await skipWithoutRegistry())

suite('the quick start', { skip }, () => {
  const stack = new AsyncDisposableStack()
  let cluster: Cluster
  let page: FollowedPage
  let customer: Customer

  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    const folder = stack.use(temporaryFolder())
    const say = (line: string) => process.stderr.write(`images: ${line}\n`)
    const docker = stack.use(await openDocker(say))
    // The Pods' sandboxes need the layers of FRR's image. The nodes lack the other image.
    const { frr } = await ensureImages(docker, say)
    cluster = stack.use(await openCluster({ images: { ferrule: frr, frr } }))
    const registry = stack.use(await openRegistry(folder.path('registry')))
    for (const { netns } of Object.values(cluster.nodes)) await registry.serveIn(netns)
    const { program } = await openHelm(folder.path('helm'))
    // The build needs this machine's proxies and caches, but no command may find another cluster.
    const env = Object.fromEntries(
      Object.entries(process.env).filter(([name]) => !/^(?:KUBE|HELM)/.test(name)),
    )
    const names = [
      // The folder links to the checkout's packages, which `npm ci` would delete under the running tests.
      [/^make /g, `HOME='${homedir()}' make --assume-old=node_modules `],
      [/registry\.example\.com/g, registry.host],
      [/192\.0\.2\.100-192\.0\.2\.130/g, POOL],
      [/192\.0\.2\.100\b/g, ADDRESS],
    ] as const
    const options = { helm: program, names, env, timeoutMs: COMMANDS[0][1] }
    page = stack.use(await FollowedPage.open(PAGE, cluster, options))
    await page.run('rm -r installation')
  })
  after(() => stack.disposeAsync())

  /** Prints and limits the memory of the speaker's Pod on n1. Returns the capabilities by container. */
  async function speakerPod(t: StepContext, what: string, limit: number) {
    const { server, nodes } = cluster
    await server.kubectl('rollout', 'status', 'daemonset/speaker', ...OWN, '--timeout=300s')
    const select = ['-l', 'component=speaker', '--field-selector=spec.nodeName=n1', '-o', 'json']
    const [pod] = JSON.parse(await server.kubectl('get', 'pods', ...OWN, ...select)).items
    // A process may end between the list and its file.
    const containers = await eventually(() => containersOn(nodes.n1, pod))
    for (const container of containers) t.diagnostic(`${what}: ${describe(container)}`)
    const value = containers.reduce((sum, { residentMB }) => sum + residentMB, 0)
    assertWithinLimit(t, { what: `${what}: resident memory`, value, limit, unit: 'MB' })
    return {
      init: (pod.spec.initContainers ?? []).length,
      capabilities: Object.fromEntries(containers.map((one) => [one.name, one.capabilities])),
    }
  }

  async function assertPoolIsKept(): Promise<void> {
    const kinds = 'ipaddresspools,l2advertisements'
    const specs = 'jsonpath={.items[*].spec.addresses[*]} {.items[*].spec.ipAddressPools[*]}'
    assert.equal(await cluster.server.kubectl('get', kinds, ...OWN, '-o', specs), `${POOL} lan`)
  }

  /** Without its entry for the address, the client gets an answer only if a speaker still announces it. */
  async function assertAnswers(): Promise<void> {
    await cluster.neighbor.exec(['ip', 'neighbour', 'flush', 'to', ADDRESS])
    await customer.served()
  }

  step('after three commands a client on the LAN gets an answer', async (t) => {
    const starts: number[] = []
    for (const [command] of COMMANDS) {
      starts.push(Date.now())
      await page.followLine(command)
    }
    customer = stack.use(new Customer(cluster.neighbor, `http://${ADDRESS}/`, 100))
    await customer.served()
    const { endedAt } = customer.visits.find(({ answer }) => answer !== undefined)!
    for (const [at, [command, limit]] of COMMANDS.entries()) {
      const what = `from the start of ${command} to the first answer`
      assertWithinLimit(t, { what, value: endedAt - starts[at]!, limit, unit: 'ms' })
    }
  })

  step('the other commands print what the page shows', async () => {
    await page.followLine('kubectl get service')
    await page.follow('Connect', { on: cluster.neighbor })
    await page.follow('If it does not answer')
  })

  step('a speaker’s Pod has one container with one capability', async (t) => {
    const pod = await speakerPod(t, 'without FRR', 150)
    assert.deepEqual(pod, { init: 0, capabilities: { speaker: ['NET_RAW'] } })
  })

  step('all is well', async () => {
    await eventually(async () => {
      assert.match(await page.run('ferrule status --cluster'), /all is well/i)
    })
  })

  step('a BGPPeer gets an error that names the setting', async () => {
    await assert.rejects(cluster.server.apply(PEER), /layer2Only/)
  })

  step('an upgrade that drops a pool in use fails, and the address answers', async () => {
    const other = `--set 'ipAddressPools.other.addresses={192.0.2.250/32}'`
    await assert.rejects(page.run(`${UPGRADE} --set layer2Only=true ${other}`), /UPGRADE FAILED/)
    await assertPoolIsKept()
    await assertAnswers()
  })

  step('an upgrade without any pool in its values keeps the pool', async () => {
    await page.run(`${UPGRADE} --set layer2Only=true`)
    await assertPoolIsKept()
    await assertAnswers()
  })

  step('without layer2Only the Pod gets FRR, and the BGPPeer a session', async (t) => {
    await page.run(`${UPGRADE} --set layer2Only=false`)
    const { capabilities } = await speakerPod(t, 'with FRR', 268)
    assert.deepEqual(Object.keys(capabilities), ['frr', 'speaker'])
    assert.ok(capabilities.frr!.includes('SYS_ADMIN'))
    await eventually(() => cluster.server.apply(PEER))
    await eventually(async () => {
      assert.match(await cluster.router.vtysh('show bgp neighbors'), /BGP state = Established/)
    })
    await assertAnswers()
  })

  step('helm uninstall keeps the pool', async () => {
    await page.run('helm uninstall ferrule -n metallb-system --wait')
    await assertPoolIsKept()
  })
})

const describe = ({ name, capabilities, residentMB }: ContainerUse): string =>
  `container ${name} has ${Math.round(residentMB)} MB and ${capabilities.join(', ')}`
