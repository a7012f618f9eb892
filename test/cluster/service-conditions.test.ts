// Drill: reports. The conditions of Services and the plugin, with kubectl, a real API server and a router that records routes.
import assert from 'node:assert/strict'
import { chmodSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import { programPath } from '../kube/support/programs.ts'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { story } from '../support/harness/story.ts'
import { ROOT } from '../support/repository/source.ts'
import { type Cluster, openCluster, skipWithoutCluster } from './support/cluster.ts'
import type { ControlPlane } from './support/control-plane.ts'
import { type Layer2Cluster, openLayer2Cluster } from './support/layer2-cluster.ts'
import { podText } from './support/layer2-objects.ts'
import {
  endpointsText,
  NAMES,
  NAMESPACE,
  peerText,
  SHOP,
  serviceText,
  webText,
} from './support/objects.ts'

const FLAG = '--service-conditions'
const READY_PODS = NAMES.map((name) => podText(name)).join('')
const skip = await skipWithoutCluster()

const conditionsOf = async (cluster: ControlPlane, name: string): Promise<string[]> =>
  ((await cluster.find('Service', name))?.status.conditions ?? [])
    .map(({ type, status, reason }: Record<string, string>) => `${type} ${status} ${reason}`)
    .sort()

const has = (cluster: ControlPlane, name: string, announced: string) =>
  eventually(async () =>
    assert.ok((await conditionsOf(cluster, name)).includes(`ferrule.dev/Announced ${announced}`)),
  )

const waitFor = ({ server }: ControlPlane, name: string) =>
  server.kubectl(
    'wait',
    '--for=condition=ferrule.dev/Announced',
    // It runs beside several other waits of a step, and must outlast them.
    '--timeout=5m',
    '-n',
    SHOP,
    `svc/${name}`,
  )

async function restart({ controller }: ControlPlane, ...flags: string[]): Promise<void> {
  await controller.kill('SIGTERM')
  controller.setFlags(...flags)
  await controller.start()
}

suite('conditions of Services, over BGP', { skip }, () => {
  let cluster: Cluster
  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    cluster = await openCluster()
    await cluster.applyWithStatus(READY_PODS)
    await restart(cluster, FLAG)
  })
  after(() => cluster?.[Symbol.asyncDispose]())

  /** Looks at the router in the moment in which kubectl returns. */
  async function returnsWithRoute(name: string): Promise<void> {
    await waitFor(cluster, name)
    const routes = cluster.nodes.flatMap(({ hearing }) => [...hearing.table.keys()])
    assert.ok(routes.includes(`${await cluster.addressOf(name)}/32`), `${name}: ${routes}`)
  }

  step('kubectl wait returns only when the router has the route, for twenty Services', async () => {
    for (let at = 0; at < 20; at++) {
      await cluster.apply(serviceText(`web-${at}`))
      await Promise.all([
        returnsWithRoute(`web-${at}`),
        cluster.apply(endpointsText(`web-${at}`, 'n2')),
      ])
    }
  })

  step('the same after the Service has asked for another address', async () => {
    const address = (await cluster.addressOf('web-0')).replace(/\d+$/, '200')
    await cluster.apply(
      serviceText('web-0', { annotations: { 'metallb.io/loadBalancerIPs': address } }),
    )
    await eventually(async () => assert.equal(await cluster.addressOf('web-0'), address))
    await returnsWithRoute('web-0')
  })

  step('without an endpoint it goes on waiting, and the condition says why', async () => {
    await cluster.apply(serviceText('late'))
    const returned = returnsWithRoute('late')
    await has(cluster, 'late', 'False NoEndpoints')
    await cluster.apply(endpointsText('late', 'n1'))
    await returned
  })

  step(
    'the same while nobody listens at the port of the router; status, event and plugin agree on the cause',
    async () => {
      await cluster.apply(peerText().replace('spec:\n', 'spec:\n  peerPort: 1790\n'))
      await has(cluster, 'late', 'False SessionsDown')
      const returned = returnsWithRoute('late')
      const cause = /no program listens on TCP port 1790/
      await eventually(async () =>
        assert.match(await cluster.server.kubectl('get', 'bgpsession', '-n', NAMESPACE), cause),
      )
      await eventually(async () =>
        assert.match(await cluster.server.kubectl('get', 'events', '-n', NAMESPACE), cause),
      )
      assert.match(await plugin('explain', 'svc/late'), cause)
      assert.match(
        await plugin('status', '-o', 'wide'),
        /3 BGP sessions are down.*1790.*\nn2 +ready +\S* +0 of 1/s,
      )
      await cluster.apply(peerText())
      await returned
    },
  )

  /** Runs `kubectl ferrule` with a context whose namespace is that of the Services. */
  async function plugin(...args: string[]): Promise<string> {
    using files = temporaryFolder({
      config: await cluster.server.kubectl('config', 'view', '--raw'),
    })
    chmodSync(files.path('config'), 0o600)
    symlinkSync(join(ROOT, 'bin/ferrule.js'), files.path('kubectl-ferrule'))
    const env = { PATH: `${files.dir}:${process.env.PATH}`, KUBECONFIG: files.path('config') }
    const kubectl = execa({ env, reject: false })
    const program = await programPath('kubectl')
    await kubectl(program, ['config', 'set-context', '--current', '--namespace', SHOP])
    return (await kubectl(program, ['ferrule', ...args])).stdout
  }

  step('kubectl get ferrule lists the configuration and the reports of the nodes', async () => {
    const names = await cluster.server.kubectl('get', 'ferrule', '-n', NAMESPACE, '-o', 'name')
    const kinds = new Set(names.split('\n').map((name) => name.split('.')[0]))
    assert.deepEqual([...kinds].sort(), [
      'bgpadvertisement',
      'bgppeer',
      'bgpsessionstate',
      'configurationstate',
      'ipaddresspool',
    ])
  })

  step(
    'conditions of others stay, when the controller writes its own and when it removes them',
    async () => {
      const other = {
        type: 'example.com/Other',
        status: 'True',
        reason: 'Kept',
        message: '',
        lastTransitionTime: '2026-01-01T00:00:00Z',
      }
      const patch = JSON.stringify({ status: { conditions: [other] } })
      await cluster.server.kubectl(
        'patch',
        'svc/late',
        '-n',
        SHOP,
        '--subresource=status',
        '-p',
        patch,
      )
      await cluster.server.kubectl(
        'patch',
        'svc/web-1',
        '-n',
        SHOP,
        '-p',
        '{"spec":{"type":"ClusterIP"}}',
      )
      await eventually(async () => assert.deepEqual(await conditionsOf(cluster, 'web-1'), []))
      await restart(cluster)
      await eventually(async () =>
        assert.deepEqual(await conditionsOf(cluster, 'late'), ['example.com/Other True Kept']),
      )
    },
  )

  step(
    'without the permission for the reports, Services get addresses, and nothing is claimed',
    async () => {
      const role = JSON.parse(
        await cluster.server.kubectl('get', 'role/controller', '-n', NAMESPACE, '-o', 'json'),
      )
      const rules = role.rules.filter(
        ({ resources }: { resources: string[] }) => !resources.includes('servicel2statuses'),
      )
      await cluster.server.kubectl(
        'patch',
        'role/controller',
        '-n',
        NAMESPACE,
        '--type=merge',
        '-p',
        JSON.stringify({ rules }),
      )
      await restart(cluster, FLAG)
      await cluster.apply(webText('blind', 'n1'))
      await cluster.announcedBy(`${await cluster.addressOf('blind')}/32`, NAMES)
      await has(cluster, 'blind', 'Unknown NotConfirmed')
      await eventually(async () =>
        assert.match(await cluster.controller.log(), /cannot read the reports/),
      )
    },
  )
})

suite('conditions of Services, on layer 2', { skip }, () => {
  let cluster: Layer2Cluster
  before(async () => {
    cluster = await openLayer2Cluster()
    await cluster.applyWithStatus(READY_PODS)
    await restart(cluster, FLAG)
  })
  after(() => cluster?.[Symbol.asyncDispose]())

  test('a failover causes no write to the Service', async () => {
    await cluster.apply(webText('web', 'n2'))
    await waitFor(cluster, 'web')
    await eventually(async () => assert.equal((await cluster.list('ServiceL2Status')).length, 1))
    const ownersOf = async () =>
      (await cluster.list('ServiceL2Status')).map(({ status }) => status?.node)
    const [owner] = await ownersOf()
    const before = (await cluster.find('Service', 'web'))!.metadata.resourceVersion
    await cluster.unplug(owner)
    await eventually(async () => assert.ok(!(await ownersOf()).includes(owner)))
    // Bad news of this Service is written as late as that of the first one would be.
    await cluster.apply(serviceText('fence'))
    await has(cluster, 'fence', 'False NoEndpoints')
    assert.equal((await cluster.find('Service', 'web'))!.metadata.resourceVersion, before)
  })
})
