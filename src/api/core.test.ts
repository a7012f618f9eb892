import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isDeepStrictEqual } from 'node:util'
import * as fc from 'fast-check'
import { endpointSliceSchema, nodeSchema, secretSchema, serviceSchema } from './core.ts'
import { labelValue, selectorOfLabels } from './fields/selector.ts'

const typed = (kind: string, metadata: object, fields: object = {}) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name: 'x', ...metadata },
  ...fields,
})

const NOISE = {
  managedFields: [{ manager: 'kubectl' }],
  annotations: { 'kubectl.kubernetes.io/last-applied-configuration': '{…}', 'metallb.io/x': 'y' },
}
const LOAD_BALANCER = { spec: { type: 'LoadBalancer' } }

test('a Service keeps no history, and only the key of an annotation that looks like one of Ferrule', () => {
  const { metadata } = serviceSchema.parse(typed('Service', NOISE, LOAD_BALANCER))
  assert.deepEqual(metadata, { name: 'x', labels: {}, annotations: { 'metallb.io/x': '' } })
})

test('a Service keeps the annotations that Ferrule reads, with both prefixes', () => {
  const annotations = { 'metallb.io/address-pool': 'a', 'metallb.universe.tf/address-pool': 'b' }
  const { metadata } = serviceSchema.parse(typed('Service', { annotations }, LOAD_BALANCER))
  assert.deepEqual(metadata.annotations, annotations)
})

test('an endless annotation is shortened, and still equals only itself', () => {
  const keptOf = (value: string) => {
    const annotations = { 'metallb.io/allow-shared-ip': value }
    const { metadata } = serviceSchema.parse(typed('Service', { annotations }, LOAD_BALANCER))
    return metadata.annotations['metallb.io/allow-shared-ip']!
  }
  const endless = 'x'.repeat(250_000)
  assert.match(keptOf(endless), /^x{60}… \(250000 characters, at most 1024 are read; \w{64}\)$/)
  assert.equal(keptOf(endless), keptOf(endless))
  assert.notEqual(keptOf(`${endless}a`), keptOf(`${endless}b`))
})

const keptSpec = (spec: object) =>
  serviceSchema.parse(typed('Service', {}, { spec: { ...LOAD_BALANCER.spec, ...spec } })).spec

/** So few letters that keys and values contain each other. */
const word = fc.stringMatching(/^[ab]{1,8}$/)
const labelList = (maxLength: number) =>
  fc.uniqueArray(fc.tuple(word, fc.oneof(word, fc.constant(''))), {
    selector: ([key]) => key,
    maxLength,
    size: 'max',
  })

test('selectors of any length stay equal, or different', () => {
  const textOf = (selector: object) => selectorOfLabels(keptSpec({ selector }).selector).text
  fc.assert(
    fc.property(labelList(40), labelList(1), (common, more) => {
      const first = Object.fromEntries(common)
      const second = Object.fromEntries([...common.toReversed(), ...more])
      assert.equal(textOf(first) === textOf(second), isDeepStrictEqual(first, second))
      const digest = keptSpec({ selector: first }).selector
      assert.equal(textOf(first) === textOf(digest), isDeepStrictEqual(first, digest))
    }),
  )
})

test('a Service has each of its labels and no other, however many they are', () => {
  fc.assert(
    fc.property(labelList(200), fc.array(word, { minLength: 20 }), (list, keys) => {
      const labels = Object.fromEntries(list)
      const { metadata } = serviceSchema.parse(typed('Service', { labels }, LOAD_BALANCER))
      for (const key of keys) assert.equal(labelValue(metadata.labels, key), new Map(list).get(key))
    }),
  )
})

test('a Service keeps all ports, and the details of the first 100 of each protocol', () => {
  const ports = ['UDP', 'TCP'].flatMap((protocol) =>
    Array.from({ length: 101 }, (_, at) => ({ protocol, port: at + 1, targetPort: 'web' })),
  )
  const expected = ports.map((port) => (port.port > 100 ? { ...port, targetPort: 101 } : port))
  assert.deepEqual(keptSpec({ ports }).ports, expected)
})

test('managedFields of any depth do not keep a Service from being read', () => {
  const deep = JSON.parse(`${'{"f:a":'.repeat(9_000)}{}${'}'.repeat(9_000)}`)
  const managedFields = [
    { manager: 'rival', fieldsV1: { 'f:status': { 'f:loadBalancer': { 'f:ingress': {} } } } },
    { manager: 'tenant', fieldsV1: deep },
  ]
  const { metadata } = serviceSchema.parse(typed('Service', { managedFields }, LOAD_BALANCER))
  assert.equal(metadata.statusWriter, 'rival')
})

test('a Service that is no load balancer keeps only what shows that it was one', () => {
  const metadata = { labels: { app: 'web' }, annotations: { 'metallb.io/address-pool': 'a' } }
  const status = { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } }
  const spec = { type: 'NodePort', selector: { app: 'web' }, ports: [{ port: 80 }] }
  const kept = serviceSchema.parse(typed('Service', metadata, { spec, status }))
  assert.deepEqual(kept.status, status)
  assert.deepEqual([kept.spec.type, kept.spec.selector, kept.spec.ports], ['NodePort', {}, []])
  assert.deepEqual(kept.metadata.labels, {})
})

for (const [type, password] of [
  ['kubernetes.io/basic-auth', 'pass'],
  ['Opaque', 'pass'],
  ['kubernetes.io/tls', undefined],
] as const) {
  test(`a Secret of type ${type} keeps ${password ? 'its password only' : 'no data'}`, () => {
    const data = { password: 'cGFzcw==', 'tls.key': 'c2VjcmV0' }
    const secret = secretSchema.parse(typed('Secret', {}, { type, data }))
    assert.equal(secret.password?.reveal(), password)
    assert.deepEqual(Object.keys(secret), ['apiVersion', 'kind', 'metadata', 'type', 'password'])
  })
}

test('an EndpointSlice keeps each node once, with the state of its endpoints', () => {
  const ready = { addresses: ['10.1.0.1'], conditions: { ready: true }, nodeName: 'n1' }
  const endpoints = [ready, { ...ready, addresses: ['10.1.0.2'], zone: 'z' }, { addresses: [] }]
  const labels = { 'kubernetes.io/service-name': 'web', app: 'web' }
  const slice = typed('EndpointSlice', { labels, ...NOISE }, { endpoints, ports: [{}] })
  const { metadata, endpoints: kept } = endpointSliceSchema.parse(slice)
  const state = { isReady: true, isServing: false, isTerminating: false }
  assert.deepEqual(kept, [
    { nodeName: 'n1', hasAddress: true, ...state },
    { nodeName: undefined, hasAddress: false, ...state },
  ])
  assert.deepEqual(metadata, {
    name: 'x',
    namespace: undefined,
    labels: { 'kubernetes.io/service-name': 'web' },
  })
})

test('an EndpointSlice keeps the addresses of two Pods, however many it has', () => {
  const endpoints = Array.from({ length: 100 }, (_, at) => ({
    addresses: [`10.1.0.${at}`],
    nodeName: `n${Math.floor(at / 10)}`,
  }))
  const { somePods } = endpointSliceSchema.parse(typed('EndpointSlice', {}, { endpoints }))
  assert.equal(somePods, 'n0=10.1.0.0 n1=10.1.0.10')
})

test('a Node keeps no times of its heartbeats', () => {
  const condition = { type: 'NetworkUnavailable', status: 'False' }
  const conditions = [{ ...condition, lastHeartbeatTime: '2026-01-01T00:00:00Z' }]
  const node = nodeSchema.parse(typed('Node', {}, { status: { conditions, images: [{}] } }))
  assert.deepEqual(node.status, { conditions: [condition], addresses: [] })
})
