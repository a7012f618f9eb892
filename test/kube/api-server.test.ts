// Ferrule's CRDs at a real API server. It stores one object of each kind without losing a field, adds the defaults of
// the schemas, and rejects invalid objects with the messages of the rules.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { parse, stringify } from 'yaml'
import { DEFINITIONS } from '../../tools/generate/definitions.ts'
import { EXAMPLES } from '../../tools/generate/examples.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { type ApiServer, startApiServer } from './support/api-server.ts'
import { skipWithoutKube } from './support/programs.ts'

const POOL = { addresses: ['192.0.2.0/24'] }
const PEER = { myASN: 64500, peerASN: 64501, peerAddress: '192.0.2.1' }

suite('a real API server', { skip: await skipWithoutKube() }, () => {
  const folder = temporaryFolder()
  let server: ApiServer
  before(async () => {
    server = await startApiServer({ dir: folder.dir })
    await server.installCrds('metallb-system')
  })
  after(async () => {
    await server?.[Symbol.asyncDispose]()
    folder[Symbol.dispose]()
  })

  for (const [kind, yaml] of Object.entries(EXAMPLES)) {
    test(`it keeps every field of the example of ${kind}`, async () => {
      const example = parse(yaml)
      await server.apply(yaml)
      // An apply ignores the status, which has a subresource of its own.
      if (example.status) await server.apply(yaml, '--subresource=status')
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
      await server.apply(objectOf(kind, 'plain', spec))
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
      await assert.rejects(server.apply(objectOf(kind, 'rejected', spec)), says)
      assert.equal(await find(kind, 'rejected', '--ignore-not-found'), '')
    })
  }

  test('it rejects a change of an immutable field', async () => {
    const peer = { ...PEER, enableGracefulRestart: true }
    await server.apply(objectOf('BGPPeer', 'fixed', peer))
    const other = objectOf('BGPPeer', 'fixed', { ...peer, enableGracefulRestart: false })
    await assert.rejects(
      server.apply(other),
      /EnableGracefulRestart cannot be changed after creation/,
    )
    assert.partialDeepStrictEqual((await read('BGPPeer', 'fixed')).spec, peer)
  })

  const find = (kind: string, name: string, ...how: string[]) => {
    const { group = 'metallb.io' } = DEFINITIONS.find((one) => one.kind === kind)!
    return server.kubectl('get', `${kind}.${group}`, name, '-n', 'metallb-system', ...how)
  }

  async function read(kind: string, name: string) {
    return JSON.parse(await find(kind, name, '-o', 'json'))
  }
})

function objectOf(kind: string, name: string, spec: object): string {
  const apiVersion = kind === 'BGPPeer' ? 'metallb.io/v1beta2' : 'metallb.io/v1beta1'
  return stringify({ apiVersion, kind, metadata: { name, namespace: 'metallb-system' }, spec })
}
