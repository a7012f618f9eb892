// Drill: kube. One patch of the MetalLB object changes the log level of the controller, of every speaker and of every
// daemon of FRR. FRRK8sConfiguration does so for speakers and FRR. Nothing restarts, and the router receives no update.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { Vty } from '../../src/frr/daemons/vty.ts'
import { eventually } from '../support/harness/eventually.ts'
import { type BgpNode, type Cluster, openCluster, skipWithoutCluster } from './support/cluster.ts'
import { webText } from './support/objects.ts'

suite('the log level of a cluster', { skip: await skipWithoutCluster() }, () => {
  let cluster: Cluster
  before(async () => {
    cluster = await openCluster({ sharedArgs: ['--grace-period-ms=100'] })
  })
  after(() => cluster?.[Symbol.asyncDispose]())

  test('follows the MetalLB object and FRRK8sConfiguration, and returns to the flag when they are deleted', async () => {
    const marks = cluster.nodes.map((node) => ({ node, mark: node.hearing.mark() }))
    const components = [cluster.controller, ...cluster.nodes.map(({ speaker }) => speaker)]
    const pids = components.map(({ pid }) => pid)
    for (const [level, frrLevel] of [
      ['debug', 'debugging'],
      ['error', 'errors'],
    ] as const) {
      const changes = await Promise.all(
        components.map((component) => component.tells(new RegExp(`"logLevel":"${level}"`))),
      )
      await cluster.apply(metalLb(level))
      for (const one of changes) await one.line()
      for (const node of cluster.nodes) await logsAt(node, frrLevel)
    }
    await cluster.remove('MetalLB', 'metallb', 'metallb-system')
    for (const node of cluster.nodes) await logsAt(node, 'informational')
    assert.deepEqual(
      components.map(({ pid }) => pid),
      pids,
    )
    await cluster.apply(frrK8sConfiguration('debug'))
    for (const node of cluster.nodes) await logsAt(node, 'debugging')
    await cluster.remove('FRRK8sConfiguration', 'config', 'metallb-system')
    for (const node of cluster.nodes) await logsAt(node, 'informational')
    for (const { node, mark } of marks) assert.deepEqual(node.hearing.told(mark), [], node.name)
    // The next route proves that the sessions still work.
    await cluster.apply(webText('web', 'n1'))
    await cluster.announcedBy(`${await cluster.addressOf('web')}/32`, ['n1', 'n2', 'n3'])
  })
})

const metalLb = (logLevel: string): string =>
  `{apiVersion: metallb.io/v1beta1, kind: MetalLB, metadata: {name: metallb, namespace: metallb-system}, spec: {logLevel: ${logLevel}}}\n`

const frrK8sConfiguration = (logLevel: string): string =>
  `{apiVersion: frrk8s.metallb.io/v1beta1, kind: FRRK8sConfiguration, metadata: {name: config, namespace: metallb-system}, spec: {logLevel: ${logLevel}}}\n`

async function logsAt({ frr }: BgpNode, level: string): Promise<void> {
  for (const daemon of ['zebra', 'bgpd', 'bfdd']) {
    await using vty = await Vty.open(join(frr.runDir, `${daemon}.vty`))
    await eventually(async () => {
      const { text } = await vty.request('show logging')
      assert.match(text, new RegExp(`^Stdout logging: level ${level}$`, 'm'), daemon)
    })
  }
}
