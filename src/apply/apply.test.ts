import assert from 'node:assert/strict'
import test from 'node:test'
import {
  type FakeObject,
  reject,
  startFakeApiServer,
} from '../../test/support/api-server/fake-api-server.ts'
import { openAccess } from '../../test/support/api-server/open-access.ts'
import * as build from '../../test/support/objects/build.ts'
import { ALLOCATED_FROM_POOL, ALLOW_SERVICE_LOSS } from '../api/annotations.ts'
import type { RawObject } from '../api/kinds.ts'
import { openClient } from '../kube/client/client.ts'
import { pathOf, RESOURCES, type ServedKind } from '../kube/client/resources.ts'
import { NO_FENCE } from '../kube/write/write.ts'
import { type ApplyOptions, applyObjects } from './apply.ts'
import type { AppliedObject } from './steps.ts'

async function fakeCluster() {
  const server = await startFakeApiServer()
  const client = openClient(openAccess(server.url))
  const said: string[] = []
  return {
    server,
    said,
    put(object: RawObject, namespace?: string) {
      const path = pathOf(RESOURCES[object.kind as ServedKind], { namespace })
      server.put(path, { ...object, metadata: { ...object.metadata, namespace } } as FakeObject)
    },
    apply: (given: RawObject[], options: Partial<ApplyOptions> = {}) =>
      applyObjects({
        client,
        namespace: build.NAMESPACE,
        fence: NO_FENCE,
        lbClass: '',
        given: given as AppliedObject[],
        prunes: false,
        allowsLosses: false,
        patienceMs: 60_000,
        say: (line) => said.push(line),
        signal: new AbortController().signal,
        ...options,
      }),
    async [Symbol.asyncDispose]() {
      client[Symbol.dispose]()
      await server[Symbol.asyncDispose]()
    },
  }
}

const pool = (name: string, addresses: string) =>
  build.raw('IPAddressPool', name, { spec: { addresses: [addresses] } })

test('a rejection says whether writes have begun', async () => {
  await using cluster = await fakeCluster()
  const given = [pool('a', '192.0.2.0/28'), pool('b', '198.51.100.0/28')]
  cluster.server.intercept = ({ method }, response) => {
    if (method !== 'POST' || cluster.said.length === 0) return false
    cluster.put(pool('other', '198.51.100.0/24'), build.NAMESPACE)
    reject(response, 503, 'ServiceUnavailable', 'later')
    return true
  }
  assert.equal((await cluster.apply(given))?.hasBegun, true)
  assert.match(cluster.said[0]!, /IPAddressPool .*a created/)
  assert.equal((await cluster.apply(given))?.hasBegun, false)
})

test('a peer must not contradict an FRRConfiguration in the namespace of frr-k8s', async () => {
  await using cluster = await fakeCluster()
  const routers = [{ asn: 64999, neighbors: [{ address: '192.0.2.1', asn: 64512 }] }]
  cluster.put({ apiVersion: 'v1', kind: 'Node', metadata: { name: 'n1' } })
  cluster.put(build.raw('FRRConfiguration', 'theirs', { spec: { bgp: { routers } } }), 'frr')
  const spec = { myASN: 64513, peerASN: 64512, peerAddress: '192.0.2.1' }
  const given = [build.raw('BGPPeer', 'router', { spec })]
  const rejection = await cluster.apply(given, { frrk8sNamespace: 'frr' })
  assert.match(rejection!.objections.join('\n'), /^FRRConfiguration frr\/theirs .*$/)
  assert.equal(await cluster.apply(given), undefined)
})

test('nothing changes while the API server rejects one object, or the Services are unreadable', async () => {
  await using cluster = await fakeCluster()
  const given = [pool('a', '192.0.2.0/28'), pool('b', '198.51.100.0/28')]
  for (const denied of [/198\.51/, /\/services/]) {
    cluster.server.intercept = ({ path, body }, response) => {
      if (!denied.test(JSON.stringify([path, body]))) return false
      reject(response, 403, 'Forbidden', 'denied')
      return true
    }
    await assert.rejects(cluster.apply(given, { patienceMs: 0 }), /denied/)
    assert.deepEqual(cluster.said, [])
  }
})

test('an account that may not read Secrets, endpoints and reports gets warnings', async () => {
  await using cluster = await fakeCluster()
  cluster.server.intercept = ({ path }, response) => {
    if (!/(?:secrets|endpointslices|pods|states)$/.test(path)) return false
    reject(response, 403, 'Forbidden', 'denied')
    return true
  }
  assert.equal(await cluster.apply([pool('a', '192.0.2.0/28')], { patienceMs: 0 }), undefined)
  assert.match(cluster.said.join(), /a created,warning: .*secrets.*warning: .*endpointslices/)
})

test('an object of an earlier run is deleted only with --prune', async () => {
  await using cluster = await fakeCluster()
  await cluster.apply([pool('a', '192.0.2.0/28')])
  await cluster.apply([pool('b', '198.51.100.0/28')])
  assert.doesNotMatch(cluster.said.join(), /deleted/)
  await cluster.apply([pool('b', '198.51.100.0/28')], { prunes: true })
  assert.match(cluster.said.at(-1)!, /a deleted/)
})

test('a pool can allow for good that its edits take addresses, but not its deletion', async () => {
  await using cluster = await fakeCluster()
  const spec = { type: 'LoadBalancer', clusterIPs: ['10.96.0.1'] }
  const status = { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } }
  const annotations = { [ALLOCATED_FROM_POOL]: 'a' }
  cluster.put(build.raw('Service', 'web', { spec, status }, { annotations }), 'default')
  const allowing = (name: string, range: string) => {
    const meta = { annotations: { [ALLOW_SERVICE_LOSS]: 'always' } }
    return build.raw('IPAddressPool', name, { spec: { addresses: [range] } }, meta)
  }
  await cluster.apply([allowing('a', '192.0.2.0/28')])
  const other = allowing('b', '203.0.113.0/28')
  assert.equal((await cluster.apply([other], { prunes: true }))?.isLoss, true)
  assert.equal((await cluster.apply([pool('a', '198.51.100.0/28'), other]))?.isLoss, true)
  assert.equal(await cluster.apply([allowing('a', '198.51.100.0/28')]), undefined)
})
