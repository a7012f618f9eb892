// Drill: migration. Release 0.5.0 gives out addresses that this version would not give. They go through an upgrade and a
// rollback. A watch of the Services and a client's ARP are the judges.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { watchCollection } from '../../src/kube/watch/collection.ts'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { MAIN } from '../support/repository/program.ts'
import { unpackLastRelease } from '../support/repository/release.ts'
import { skipWithoutCluster } from './support/control-plane.ts'
import { openLayer2Cluster } from './support/layer2-cluster.ts'
import { addressOfNode, endpointsText, NAMESPACE, objectText, SHOP } from './support/objects.ts'

const PRINTER = '192.0.2.250'
const CLUSTER_IP = '10.96.0.77'
const LOCAL = { externalTrafficPolicy: 'Local', selector: { app: 'nginx' } }
const sharing = (key: string) => ({ 'metallb.io/allow-shared-ip': key })
const inPool = (pool: string) => ({ 'metallb.io/address-pool': pool })
const naming = (address: string) => ({ 'metallb.io/loadBalancerIPs': address })

function serviceText(key: string, annotations = {}, spec = {}): string {
  const [namespace, name] = key.split('/') as [string, string]
  const service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, namespace, annotations },
    spec: { type: 'LoadBalancer', ports: [{ port: 80 }], ...spec },
  }
  const endpoints = endpointsText(name, 'n2').replace(
    `namespace: ${SHOP}`,
    `namespace: ${namespace}`,
  )
  return `---\n${JSON.stringify(service)}\n${endpoints}`
}

const poolText = (name: string, addresses: string, more = {}) =>
  objectText('IPAddressPool', name, { addresses: [addresses], autoAssign: false, ...more })

const OBJECTS = [
  '---\n{apiVersion: v1, kind: Namespace, metadata: {name: lab}}\n',
  poolText('strict', '192.0.2.128/30', { retainFor: '24h' }),
  poolText('printer', '192.0.2.180-192.0.2.183'),
  poolText('lan', '192.0.2.0/27'),
  poolText('cluster', `${CLUSTER_IP}/32`),
  serviceText('shop/dns', {}, { type: 'ClusterIP', clusterIP: CLUSTER_IP }),
  // Two namespaces share an address that neither names, also with equal selectors and the policy Local.
  serviceText('shop/pair', sharing('a')),
  serviceText('lab/pair', sharing('a'), { ports: [{ port: 81 }] }),
  serviceText('shop/local', sharing('b'), LOCAL),
  serviceText('lab/local', sharing('b'), { ...LOCAL, ports: [{ port: 81 }] }),
  serviceText('shop/retained', inPool('strict')),
  // The network address and the router's.
  serviceText('shop/first', inPool('lan')),
  serviceText('shop/second', inPool('lan')),
  serviceText('shop/node', naming(addressOfNode('n1'))),
  serviceText('shop/cluster', inPool('cluster')),
  serviceText('shop/chosen', inPool('printer')),
  serviceText('shop/named', naming(PRINTER)),
].join('')

test('shared, retained and conflicting addresses of 0.5.0 stay through an upgrade and a rollback', {
  skip: await skipWithoutCluster(),
}, async () => {
  using files = temporaryFolder()
  const released = await unpackLastRelease(files.path('release'))
  await using cluster = await openLayer2Cluster({ entry: released })
  const { controller, nodes } = cluster
  await controller.kill('SIGTERM')
  await controller.start(released)
  await cluster.addMachine('printer', [`${PRINTER}/24`, '192.0.2.180/24'])
  for (const { netns } of nodes) await netns.addRoute('default', '192.0.2.1')

  /** By Service: every list of addresses that its status has had. */
  const seen = new Map<string, Set<string>>()
  const stop = new AbortController()
  const watching = watchCollection({
    client: cluster.client,
    selection: { path: '/api/v1/services' },
    signal: stop.signal,
    onRejected: assert.ifError,
    onChange: () => {},
    keep: ({
      metadata,
      status,
    }: {
      metadata: { namespace?: string; name: string }
      status?: unknown
    }) => {
      const { ingress = [] } = (status as { loadBalancer: { ingress?: { ip: string }[] } })
        .loadBalancer
      const key = `${metadata.namespace}/${metadata.name}`
      if (ingress.length > 0 || seen.has(key))
        seen.getOrInsert(key, new Set()).add(ingress.map(({ ip }) => ip).join())
      return undefined
    },
  })
  await using _ = {
    [Symbol.asyncDispose]: () => Promise.resolve(stop.abort()).then(() => watching),
  }
  const has = (key: string) =>
    eventually(() => [...(seen.get(key) ?? assert.fail(`${key} waits`))][0]!)

  await cluster.apply(OBJECTS)
  await eventually(() => assert.equal(seen.size, 11))
  assert.equal(await has('lab/pair'), await has('shop/pair'))
  assert.equal(await has('lab/local'), await has('shop/local'))
  assert.deepEqual(
    [await has('shop/first'), await has('shop/second'), await has('shop/chosen')],
    ['192.0.2.0', '192.0.2.1', '192.0.2.180'],
  )
  const retained = await has('shop/retained')
  await cluster.remove('Service', 'retained')
  const retainedInPool = async () =>
    (await cluster.find('IPAddressPool', 'strict', NAMESPACE))?.status?.retained
  const entries = await eventually(async () => (await retainedInPool()) ?? assert.fail('no entry'))

  for (const [round, entry] of [MAIN, released].entries()) {
    await controller.kill('SIGTERM')
    await controller.start(entry)
    for (const { speaker } of nodes) {
      await speaker.kill('SIGTERM')
      await speaker.start(entry)
      await cluster.answeredBy(await has('shop/local'), 'n2')
    }
    await eventually(async () =>
      assert.match(JSON.stringify(await cluster.list('ConfigurationState')), /"192.0.2.180"/),
    )
    // Its address shows that the new controller leads, and has planned with these reports.
    await cluster.apply(serviceText(`lab/fence-${round}`, inPool('strict')))
    assert.notEqual(await has(`lab/fence-${round}`), retained)
    assert.deepEqual(await retainedInPool(), entries)
    const { status } = (await cluster.find('IPAddressPool', 'all', NAMESPACE))!
    assert.deepEqual([status?.hosts?.length, status?.sharers?.length], [2, 4])
    const reasons = await cluster.server.kubectl(
      'get',
      'events',
      '-A',
      '-o',
      'custom-columns=:reason',
    )
    assert.doesNotMatch(reasons, /AddressKept|ClearAssignment/)
  }
  await cluster.apply(serviceText('shop/retained', inPool('strict')))
  assert.equal(await cluster.addressOf('retained'), retained)
  seen.delete('shop/retained')
  assert.deepEqual(
    [...seen].filter(([, lists]) => lists.size > 1),
    [],
  )
})
