import assert from 'node:assert/strict'
import test from 'node:test'
import {
  basicAuth,
  build,
  NAMESPACE,
  namespace as namespaceObject,
  node,
  peer,
  pool,
} from '../../test/support/objects/build.ts'
import type { AnyObject } from '../api/kinds.ts'
import { refOf } from '../config/parse.ts'
import { RESOURCES, type ServedKind } from '../kube/client/resources.ts'
import type { ObjectChange } from '../kube/source.ts'
import { WorldSnapshot } from '../process/snapshot.ts'
import { isUnread, NOT_READABLE, placeholdersFor, problemOf, type UnreadKind } from './unread.ts'

const asChange = (object: AnyObject): ObjectChange => ({ ref: refOf(object, NAMESPACE), object })
const forbidden = (kind: ServedKind, readIn?: string): UnreadKind => ({
  kind,
  namespace: NAMESPACE,
  status: 403,
  message: 'GET /x: 403 Forbidden',
  ...(readIn === undefined ? {} : { readIn }),
})
const web = (namespace: string) =>
  build('Service', 'web', { spec: { type: 'LoadBalancer' } }, { namespace })

/** The world that a user sees who may not read this kind. */
function worldWithout(unread: UnreadKind, objects: readonly AnyObject[], asked = '') {
  const changes = objects.map(asChange)
  const snapshot = new WorldSnapshot({ namespace: NAMESPACE, lbClass: '' })
  snapshot.update([...changes, ...placeholdersFor([unread], changes, asked)])
  return snapshot.world(0)
}

test('a peer whose Secret may not be read stays valid and gets a placeholder as password', () => {
  const objects = [peer('r1', { passwordSecret: { name: 'r1-password' } }), peer('r2', FAR)]
  const { config, problems } = worldWithout(forbidden('Secret'), objects)
  assert.deepEqual(problems, [])
  const passwords = config.peers.map(({ password }) => password?.reveal())
  assert.deepEqual(passwords, [NOT_READABLE, undefined])
})

const FAR = { peerAddress: '10.0.0.2' }

test('without the Secrets of one namespace, passwords of the other one stay', () => {
  const place = { frrk8sNamespace: 'frr-k8s-system', namespace: NAMESPACE }
  const passwordSecret = { name: 'tor' }
  const neighbors = [{ address: '10.0.0.2', asn: 64501, passwordSecret }]
  const spec = { bgp: { routers: [{ asn: 64500, neighbors }] } }
  const changes = [
    peer('r1', { passwordSecret }),
    basicAuth('tor', 'right'),
    build('FRRConfiguration', 'a', { spec }, { namespace: 'frr-k8s-system' }),
  ].map(asChange)
  const snapshot = new WorldSnapshot({ ...place, lbClass: '' })
  const unread = { ...forbidden('Secret'), namespace: 'frr-k8s-system' }
  snapshot.update([...changes, ...placeholdersFor([unread], changes, '')])
  const { config, problems } = snapshot.world(0)
  assert.deepEqual(problems, [])
  assert.equal(config.peers[0]?.password?.reveal(), 'right')
  assert.equal(
    config.frrConfigurations[0]?.routers[0]?.sessions[0]?.peer.password?.reveal(),
    NOT_READABLE,
  )
})

test('a Service whose endpoints may not be read gets one on every node, also on the one asked about', () => {
  const { slices } = worldWithout(forbidden('EndpointSlice'), [web('shop'), node('n1')], 'n9')
  const nodes = slices.get('shop/web')?.flatMap(({ endpoints }) => endpoints)
  assert.deepEqual(
    nodes?.map(({ nodeName }) => nodeName),
    ['n1', 'n9'],
  )
})

test('no endpoints are added in a namespace where they could be read', () => {
  const { slices } = worldWithout(forbidden('EndpointSlice', 'shop'), [web('shop'), web('other')])
  assert.deepEqual([...slices.keys()], ['other/web'])
})

test('a namespace that contains a Service exists, with the label of its name', () => {
  const labels = { 'kubernetes.io/metadata.name': 'shop' }
  const { namespaces } = worldWithout(forbidden('Namespace'), [web('shop')])
  assert.deepEqual(namespaces.get('shop')?.metadata.labels, labels)
})

test('a pool that names the namespace still serves it', () => {
  const serviceAllocation = { namespaces: ['shop'] }
  const pinned = pool('a', { addresses: ['192.0.2.0/24'], serviceAllocation })
  const { config } = worldWithout(forbidden('Namespace'), [web('shop'), pinned])
  assert.deepEqual([...(config.pools[0]?.pinned?.namespaces ?? [])], ['shop'])
})

test('a kind that is not installed gets no placeholders', () => {
  const changes = [web('shop'), namespaceObject('shop')].map(asChange)
  const unread = { ...forbidden('EndpointSlice'), status: 404 }
  assert.deepEqual(placeholdersFor([unread], changes, ''), [])
})

for (const [kind, says] of [
  ['Secret', /passwords .* <not-readable> stands for each/],
  ['EndpointSlice', /endpoints are unknown/],
  ['Namespace', /labels of namespaces are unknown/],
  ['Node', /nodes and their labels are unknown/],
  ['ConfigMap', /bgpextras/],
  ['Service', /an address that seems free may be in use/],
  ['Community', /as if there were none/],
] as const) {
  test(`without the permission to read ${kind}, the problem says what is unknown and why`, () => {
    const problem = problemOf(forbidden(kind))
    assert.ok(isUnread(problem))
    assert.equal(problem.name, RESOURCES[kind].plural)
    assert.match(problem.message, says)
    assert.match(problem.message, /\(GET \/x: 403 Forbidden\)$/)
  })
}

test('the problem names the one namespace that could be read', () => {
  assert.match(problemOf(forbidden('Service', 'shop')).message, /^outside of namespace shop /)
})

test('a kind that is not installed is reported as such, and not as a missing permission', () => {
  const { code, message } = problemOf({ ...forbidden('BGPPeer'), status: 404 })
  assert.equal(code, 'not-served')
  assert.match(message, /not installed/)
})
