// Alone. A tenant may fill any list, map or text of a Service or an EndpointSlice, up to the 1.5 MB that etcd stores.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { getHeapStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { assertWithinLimit } from '../../test/support/harness/limit.ts'
import { endpointSliceSchema, serviceSchema } from './core.ts'

setFlagsFromString('--expose-gc')
const collectGarbage = runInNewContext('gc')

function heapMb(): number {
  collectGarbage()
  const { used_heap_size, external_memory } = getHeapStatistics()
  return (used_heap_size + external_memory) / 1e6
}

const many = <T>(length: number, make: (at: number) => T): T[] =>
  Array.from({ length }, (_, at) => make(at))
const labels = (own: string) => Object.fromEntries(many(40_000, (at) => [`${own}${at}`, '']))
const long = (start: string, length: number) => start.padEnd(length, 'x')

interface Largest {
  readonly what: string
  /** `own` differs for each object, so that no two share their texts. */
  readonly fields: (own: string) => object
  readonly limitKb: number
}

const SERVICES: readonly Largest[] = [
  { what: 'selector', limitKb: 100, fields: (own) => ({ spec: { selector: labels(own) } }) },
  {
    what: 'requested address',
    limitKb: 100,
    fields: (own) => ({ spec: { loadBalancerIP: long(own, 1_400_000) } }),
  },
  {
    what: 'annotation',
    limitKb: 100,
    fields: (own) => ({
      metadata: { annotations: { 'metallb.io/allow-shared-ip': long(own, 250_000) } },
    }),
  },
  // As much as their text.
  { what: 'labels', limitKb: 700, fields: (own) => ({ metadata: { labels: labels(own) } }) },
  {
    what: 'ports',
    limitKb: 500,
    fields: (own) => ({
      spec: { ports: many(40_000, (at) => ({ name: `${own}${at}`, port: at + 1 })) },
    }),
  },
  {
    what: 'source ranges',
    limitKb: 100,
    fields: (own) => ({
      spec: { loadBalancerSourceRanges: many(1_000, (at) => long(`${own}${at}`, 1_000)) },
    }),
  },
  {
    what: 'finalizers and managedFields',
    limitKb: 100,
    fields: (own) => ({
      metadata: {
        finalizers: many(2_000, (at) => long(`${own}${at}`, 300)),
        managedFields: [{ manager: own, fieldsV1: labels(own) }],
      },
    }),
  },
]

const SLICES: readonly Largest[] = [
  { what: 'labels', limitKb: 100, fields: (own) => ({ metadata: { labels: labels(own) } }) },
  {
    what: 'ports',
    limitKb: 100,
    fields: (own) => ({ ports: many(20_000, (at) => ({ name: long(`${own}${at}`, 63) })) }),
  },
  {
    what: 'nodes',
    limitKb: 800,
    fields: (own) => ({
      endpoints: many(1_000, (at) => ({
        nodeName: long(`${own}${at}`, 253),
        addresses: many(50, (other) => `10.${other}.${at >> 8}.${at & 255}`),
      })),
    }),
  },
]

/** Through JSON, as from the API server. */
function arrive(kind: string, fields: { readonly metadata?: object; readonly spec?: object }) {
  const metadata = { name: 'x', ...fields.metadata }
  const spec = { type: 'LoadBalancer', ...fields.spec }
  const text = JSON.stringify({ ...fields, apiVersion: 'v1', kind, metadata, spec, ownNode: 'n1' })
  return (kind === 'Service' ? serviceSchema : endpointSliceSchema).parse(JSON.parse(text))
}

const COUNT = 4

for (const [kind, cases] of Object.entries({ Service: SERVICES, EndpointSlice: SLICES })) {
  for (const { what, fields, limitKb } of cases) {
    test(`the largest ${what} of ${kind}s take little memory`, (t) => {
      // The first one fills the tables that all objects share.
      const kept = [arrive(kind, fields('first'))]
      const before = heapMb()
      for (let at = 0; at < COUNT; at++) kept.push(arrive(kind, fields(`s${at}k`)))
      const value = ((heapMb() - before) * 1_000) / COUNT
      assert.equal(kept.length, COUNT + 1)
      assertWithinLimit(t, { what: 'for each object', value, limit: limitKb, unit: 'kB' })
    })
  }
}
