// Drill: topologies. Kubernetes forwards what arrives at a Service's address in one of three ways: kube-proxy with
// iptables, nftables or IPVS. In each of them Services over BGP and on layer 2 answer clients outside of the cluster.
// Not every kernel has IPVS, so test/guest/ipvs.test.ts checks that mode.
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { ROOT } from '../support/repository/source.ts'
import { type Cluster, openCluster, skipWithoutNodes } from './support/cluster.ts'
import { assertAnswers, CONFIGURATION, SERVICES, serviceText } from './support/proxied-services.ts'
import { webText } from './support/web.ts'

const PATIENCE_MS = 180_000

suite('modes of kube-proxy', { skip: await skipWithoutNodes() }, () => {
  let cluster: Cluster

  before(async () => {
    cluster = await openCluster()
    const { server, images } = cluster
    await server.kubectl('apply', '--server-side', '-f', join(ROOT, 'manifests/install.yaml'))
    await server.crdsEstablished()
    const objects = [webText(images.ferrule), CONFIGURATION, ...SERVICES.map(serviceText)]
    // While a controller starts, the API server cannot convert the peers.
    await eventually(() => server.apply(objects.join('---')), PATIENCE_MS)
  })
  after(() => cluster?.[Symbol.asyncDispose]())

  for (const mode of ['iptables', 'nftables'] as const) {
    test(`${mode}: every Service answers over IPv4 and IPv6, and Local keeps the client's address`, async () => {
      await Promise.all(Object.values(cluster.nodes).map((node) => node.useProxyMode(mode)))
      await eventually(() => assertAnswers(cluster), PATIENCE_MS)
    })
  }
})
