import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { FakeCluster } from '../../test/support/api-server/fake-cluster.ts'
import { servingCluster } from '../../test/support/api-server/serving-cluster.ts'
import { eventually } from '../../test/support/harness/eventually.ts'
import { NAMESPACE, raw } from '../../test/support/objects/build.ts'
import { NO_FENCE } from '../kube/write/write.ts'
import { openLog } from '../program/log.ts'
import { APPLIED_LABEL } from './steps.ts'
import { ValuesLoop } from './values-loop.ts'

const NAME = 'ferrule-objects'
const [USED, SMALLER, OTHER] = ['198.51.100.0/24', '198.51.100.0/25', '203.0.113.0/24']

function start({ client }: FakeCluster) {
  const fence = { ...NO_FENCE, isLeading: true, onChange: () => {} }
  return new ValuesLoop({
    client,
    fence,
    name: NAME,
    namespace: NAMESPACE,
    lbClass: '',
    log: openLog('none'),
  })
}

const annotationsIn = ({ server, path }: FakeCluster) =>
  (server.get(path('Secret', NAME))?.metadata as { annotations?: Record<string, string> })
    ?.annotations

/** Resolves when the controller has judged the values. */
async function setValues(fake: FakeCluster, addresses: string, allowsLoss = false) {
  const items = [raw('IPAddressPool', 'lan', { spec: { addresses: [addresses] } })]
  const objects = btoa(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }))
  const annotations = annotationsIn(fake)
  const data = { 'objects.json': objects, allowServiceLoss: btoa(String(allowsLoss)) }
  fake.put('Secret', NAME, { data }, { annotations })
  await eventually(() => assert.notDeepEqual(annotationsIn(fake), annotations))
}

const assertPool = ({ server, path }: FakeCluster, addresses: string) =>
  assert.deepEqual(server.get(path('IPAddressPool', 'lan'))?.spec, { addresses: [addresses] })

const reports = (loop: ValuesLoop, text: RegExp) =>
  eventually(() => assert.match(loop.problems()[0]?.message ?? '', text))

test('the controller applies an edit and its revert, and reports a rejected one until it is allowed', async () => {
  await using fake = await servingCluster()
  await using loop = start(fake)
  for (const addresses of [USED, SMALLER, USED]) {
    await setValues(fake, addresses)
    assertPool(fake, addresses)
  }
  await setValues(fake, 'nonsense')
  await reports(loop, /not applied: IPAddressPool \S+lan spec\.addresses\[0\]/)
  await setValues(fake, OTHER)
  await reports(loop, /Service default\/web: would change an address.*Nothing was changed/)
  assertPool(fake, USED)
  await setValues(fake, OTHER, true)
  assertPool(fake, OTHER)
  await reports(loop, /^$/)
})

test('a rejected edit stays rejected when its cause is gone, until the cluster has its objects', async () => {
  await using fake = await servingCluster()
  {
    await using _first = start(fake)
    await setValues(fake, OTHER)
  }
  fake.server.remove(fake.path('Service', 'web'))
  {
    await using second = start(fake)
    await reports(second, /would change an address/)
    assertPool(fake, USED)
  }
  fake.put(
    'IPAddressPool',
    'lan',
    { spec: { addresses: [OTHER] } },
    { labels: { [APPLIED_LABEL]: 'true' } },
  )
  await using _third = start(fake)
  await eventually(() =>
    assert.deepEqual(Object.keys(annotationsIn(fake)!), ['ferrule.dev/judged']),
  )
})
