// Ferrule's CRDs at a real API server. It stores one object of each kind without losing a field, adds the defaults of
// the schemas, and rejects invalid objects with the messages of the rules.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parse } from 'yaml'
import { CLUSTER_SCOPED, type RawObject } from '../../../src/api/kinds.ts'
import { isStatus } from '../../../src/kube/client/api-error.ts'
import { pathOf, RESOURCES, type ServedKind } from '../../../src/kube/client/resources.ts'
import { EXAMPLES } from '../../../tools/generate/examples.ts'
import type { SharedServer } from '../support/shared-server.ts'

const POOL = { addresses: ['192.0.2.0/24'] }
const PEER = { myASN: 64500, peerASN: 64501, peerAddress: '192.0.2.1' }

export function crdSuite(shared: () => SharedServer): void {
  for (const [kind, yaml] of Object.entries(EXAMPLES)) {
    test(`it keeps every field of the example of ${kind}`, async () => {
      const example = parse(yaml)
      await apply(example)
      // An apply ignores the status, which has a subresource of its own.
      if (example.status) await apply(example, '/status')
      assert.partialDeepStrictEqual(await read(kind, example.metadata.name), example)
    })
  }

  for (const [kind, spec, filledIn] of [
    ['IPAddressPool', POOL, { ...POOL, autoAssign: true, avoidBuggyIPs: false }],
    ['BGPPeer', PEER, { ...PEER, peerPort: 179, disableMP: false, dualStackAddressFamily: false }],
    ['BGPAdvertisement', {}, { aggregationLength: 32, aggregationLengthV6: 128 }],
    ['L2Advertisement', {}, {}],
  ] as const) {
    test(`it adds the defaults of ${kind}`, async () => {
      await apply(objectOf(kind, 'plain', spec))
      assert.deepEqual((await read(kind, 'plain')).spec, filledIn)
    })
  }

  for (const [what, kind, spec, says] of [
    [
      'half a second',
      'BGPPeer',
      { ...PEER, connectTime: '1500ms' },
      /spec\.connectTime.*connect time should contain a whole number of seconds/,
    ],
    [
      'an aggregate of some Services',
      'BGPAdvertisement',
      { aggregationLength: 24, serviceSelectors: [{ matchLabels: { app: 'web' } }] },
      /serviceSelectors and aggregationLength are mutually exclusive/,
    ],
    ['a port out of range', 'BGPPeer', { ...PEER, peerPort: 0 }, /spec\.peerPort.*0.*greater than/],
    ['an unknown field', 'BGPPeer', { ...PEER, peerASNN: 1 }, /peerASNN.*not declared/],
  ] as const) {
    test(`it rejects ${what} in ${kind}`, async () => {
      await assert.rejects(apply(objectOf(kind, 'rejected', spec)), says)
      await assert.rejects(read(kind, 'rejected'), (error) => isStatus(error, 404))
    })
  }

  test('it rejects a change of an immutable field', async () => {
    const peer = { ...PEER, enableGracefulRestart: true }
    await apply(objectOf('BGPPeer', 'fixed', peer))
    const other = objectOf('BGPPeer', 'fixed', { ...peer, enableGracefulRestart: false })
    await assert.rejects(apply(other), /EnableGracefulRestart cannot be changed after creation/)
    assert.partialDeepStrictEqual((await read('BGPPeer', 'fixed')).spec, peer)
  })

  function apply(body: RawObject, subresource = ''): Promise<unknown> {
    const path = pathTo(body.kind, body.metadata.name) + subresource
    const query = { fieldManager: 'test' }
    return shared().admin.request({ method: 'PATCH', patch: 'apply', path, query, body })
  }

  const read = (kind: string, name: string): Promise<{ spec?: unknown }> =>
    shared().admin.request({ path: pathTo(kind, name) })
}

function pathTo(kind: string, name: string): string {
  const namespace = CLUSTER_SCOPED.has(kind) ? undefined : 'metallb-system'
  return pathOf(RESOURCES[kind as ServedKind], { namespace, name })
}

function objectOf(kind: ServedKind, name: string, spec: object): RawObject {
  const metadata = { name, namespace: 'metallb-system' }
  return { apiVersion: RESOURCES[kind].apiVersion, kind, metadata, spec } as RawObject
}
