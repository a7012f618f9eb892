import assert from 'node:assert/strict'
import test from 'node:test'
import type { RawObject } from '../api/kinds.ts'
import { asStored } from './as-stored.ts'

const object = (kind: string, rest: object = {}, metadata: object = {}): RawObject =>
  ({ apiVersion: 'v1', kind, metadata: { name: 'x', ...metadata }, ...rest }) as RawObject
const service = (spec: object, metadata?: object) =>
  object('Service', { spec: { type: 'LoadBalancer', ...spec } }, metadata)

test('removes fields without a value, and keeps an empty label or item, which is a mistake', () => {
  const metadata = { annotations: null, labels: { team: null } }
  const written = object(
    'ConfigMap',
    { spec: { a: null, list: [null, { b: null, c: 1 }] } },
    metadata,
  )
  assert.deepEqual(asStored(written).raw, {
    ...object('ConfigMap', { spec: { list: [null, { c: 1 }] } }),
    metadata: { name: 'x', labels: { team: null } },
  })
})

test('returns an object without such fields as it is', () => {
  const written = object('ConfigMap', { data: { a: 'b' } })
  assert.equal(asStored(written).raw, written)
})

for (const [kind, label] of [
  ['Namespace', 'kubernetes.io/metadata.name'],
  ['Node', 'kubernetes.io/hostname'],
] as const) {
  test(`a ${kind} gets the label of its name, unless it has one`, () => {
    const labelsOf = (labels?: object) => asStored(object(kind, {}, { labels })).raw.metadata
    assert.deepEqual(labelsOf({ a: 'b' }), { name: 'x', labels: { [label]: 'x', a: 'b' } })
    assert.deepEqual(labelsOf({ [label]: 'y' }), { name: 'x', labels: { [label]: 'y' } })
  })
}

test('reads a word in other letters as the API server’s word, and reports it', () => {
  const spec = {
    type: 'loadbalancer',
    externalTrafficPolicy: 'LOCAL',
    ports: [{ protocol: 'udp' }],
  }
  const { raw, remarks } = asStored(object('Service', { spec: { ...spec, ipFamilies: ['IPv4'] } }))
  assert.deepEqual((raw as { spec?: object }).spec, {
    type: 'LoadBalancer',
    externalTrafficPolicy: 'Local',
    ports: [{ protocol: 'UDP' }],
    ipFamilies: ['IPv4'],
  })
  assert.deepEqual(remarks, [
    'spec.type: must be one of ClusterIP, NodePort, LoadBalancer, ExternalName, not "loadbalancer"; it is read as LoadBalancer',
    'spec.externalTrafficPolicy: must be one of Cluster, Local, not "LOCAL"; it is read as Local',
    'spec.ports[0].protocol: must be one of TCP, UDP, SCTP, not "udp"; it is read as UDP',
  ])
})

test('reads an empty word or list as none', () => {
  const ports = [{ port: 53, protocol: '' }]
  const written = service({ externalTrafficPolicy: '', ipFamilies: [], clusterIPs: [], ports })
  const { raw, remarks } = asStored(written)
  assert.deepEqual(remarks, [])
  assert.deepEqual(JSON.parse(JSON.stringify(raw)).spec, {
    type: 'LoadBalancer',
    ipFamilies: ['IPv4'],
    clusterIPs: [],
    ports: [{ port: 53 }],
  })
})

test('leaves labels that are no map to the schema, which refuses them', () => {
  const written = object('Namespace', {}, { labels: 'text' })
  assert.equal(asStored(written).raw, written)
})

test('reports a word that the API server does not know', () => {
  const { remarks } = asStored(object('Service', { spec: { type: 'Balancer' } }))
  assert.match(remarks.join(), /^spec\.type: must be one of [^;]*, not "Balancer"$/)
})

const annotated = { annotations: { 'metallb.io/loadBalancerIPs': '2001:db8::1' } }
for (const [name, written, families] of [
  ['by default', service({}), ['IPv4']],
  ['with PreferDualStack', service({ ipFamilyPolicy: 'PreferDualStack' }), ['IPv4', 'IPv6']],
  [
    'with PreferDualStack and one address',
    service({ ipFamilyPolicy: 'PreferDualStack', loadBalancerIP: '192.0.2.1' }),
    ['IPv4'],
  ],
  [
    'with RequireDualStack and one address',
    service({ ipFamilyPolicy: 'RequireDualStack', loadBalancerIP: '192.0.2.1' }),
    ['IPv4', 'IPv6'],
  ],
  ['with an IPv6 address', service({}, annotated), ['IPv6']],
  ['as written', service({ ipFamilies: ['IPv6'], loadBalancerIP: '192.0.2.1' }), ['IPv6']],
  [
    'with PreferDualStack, as a cluster of one family stored it',
    service({
      ipFamilyPolicy: 'PreferDualStack',
      ipFamilies: ['IPv4'],
      clusterIP: '10.0.0.1',
      clusterIPs: ['10.0.0.1'],
    }),
    ['IPv4'],
  ],
] as const) {
  test(`the families of a Service ${name}`, () => {
    const { spec } = asStored(written).raw as { spec?: { ipFamilies?: unknown } }
    assert.deepEqual(spec?.ipFamilies, families)
  })
}

test('reports the ConfigMap that configured MetalLB before 0.13', () => {
  const remarksOf = (config: string) => asStored(object('ConfigMap', { data: { config } })).remarks
  assert.match(
    remarksOf('address-pools:\n- name: default\n').join(),
    /^data\.config: .*ferrule convert/,
  )
  assert.deepEqual(remarksOf('level: debug\n'), [])
})
