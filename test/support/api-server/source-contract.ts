// Behaviour that every source of objects must have. The tests run against a folder, an API server
// in memory and a real API server. They cover only what the controller and the speaker rely on.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ALLOCATED_FROM_POOL } from '../../../src/api/annotations.ts'
import { type Service, serviceSchema } from '../../../src/api/core.ts'
import type { RawObject } from '../../../src/api/kinds.ts'
import type { ObjectChange, ObjectSource, StatusObject } from '../../../src/kube/source.ts'
import { eventually } from '../harness/eventually.ts'
import { NAMESPACE } from '../objects/build.ts'
import { writeCounters, writeObjects, writeServices } from './settled-writes.ts'

export interface SourceUnderTest extends AsyncDisposable {
  readonly source: ObjectSource
  /** Creates or changes the object, as a user would. */
  put(object: RawObject): Promise<void> | void
  remove(kind: string, name: string): Promise<void> | void
  /** The stored status as text, or undefined if there is none. */
  status(kind: string, name: string): Promise<string | undefined> | string | undefined
}

/** `before` are the objects that exist before the source opens. */
export type OpenSource = (before: readonly RawObject[]) => Promise<SourceUnderTest>

export const webService = (name: string, port = 80): RawObject =>
  ({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, namespace: 'default' },
    spec: {
      type: 'LoadBalancer',
      selector: { app: name },
      ports: [{ name: 'http', port, protocol: 'TCP' }],
    },
  }) as RawObject

export const poolOf = (name: string, ...addresses: string[]): RawObject =>
  ({
    apiVersion: 'metallb.io/v1beta1',
    kind: 'IPAddressPool',
    metadata: { name, namespace: NAMESPACE },
    spec: { addresses },
  }) as RawObject

const LABELS = { 'metallb.io/node': 'n1' }
const bgpStatus = (name: string, peers: string[], labels = LABELS): StatusObject => ({
  apiVersion: 'metallb.io/v1beta1',
  kind: 'ServiceBGPStatus',
  metadata: { name, namespace: NAMESPACE, labels },
  status: { node: 'n1', serviceName: name, serviceNamespace: 'default', peers },
})
const address = (name: string, ...ips: string[]) => ({
  key: `default/${name}`,
  ingress: ips.map((ip) => ({ ip })),
  annotation: ips.length > 0 ? 'a' : null,
})

/** Collects the changes of objects whose name begins with `our`. A real cluster also has others. */
export class Reader {
  readonly #known = new Map<string, ObjectChange>()
  readonly #source: ObjectSource
  constructor(source: ObjectSource) {
    this.#source = source
  }

  /** Takes new changes and returns the sorted names of their objects. */
  take(): string[] {
    const changes = this.#source.takeChanges().filter(({ ref }) => ref.name.startsWith('our'))
    for (const change of changes) this.#known.set(change.ref.name, change)
    return changes.map(({ ref }) => ref.name).sort()
  }

  get names(): string[] {
    return [...this.#known]
      .filter(([, { object }]) => object)
      .map(([name]) => name)
      .sort()
  }

  service(name: string): Service | undefined {
    return this.#known.get(name)?.object as Service | undefined
  }

  addresses(name: string): (string | undefined)[] | undefined {
    return this.service(name)?.status.loadBalancer.ingress.map(({ ip }) => ip)
  }

  knows(...names: string[]): Promise<void> {
    return eventually(() => {
      this.take()
      assert.deepEqual(this.names, names)
    })
  }
}

export function sourceContract(what: string, open: OpenSource): void {
  test(`${what}: reports every object that exists, then every change once`, async () => {
    await using it = await open([webService('our-web'), poolOf('our-pool', '192.0.2.0/24')])
    await it.source.ready
    const reader = new Reader(it.source)
    assert.deepEqual(reader.take(), ['our-pool', 'our-web'])
    assert.deepEqual(reader.take(), [])
    let calls = 0
    it.source.onChange(() => calls++)
    await it.put(webService('our-web-2'))
    await reader.knows('our-pool', 'our-web', 'our-web-2')
    assert.ok(calls > 0, 'the source must call its listener')
    await it.put(webService('our-web-2', 81))
    await eventually(() => {
      reader.take()
      assert.equal(reader.service('our-web-2')?.spec.ports[0]?.port, 81)
    })
    await it.remove('Service', 'our-web-2')
    await reader.knows('our-pool', 'our-web')
  })

  test(`${what}: returns only the fields of the schema`, async () => {
    const { spec, ...web } = webService('our-web') as RawObject & { spec: object }
    await using it = await open([
      { ...web, spec: { ...spec, sessionAffinity: 'ClientIP' } } as RawObject,
    ])
    await it.source.ready
    const reader = new Reader(it.source)
    reader.take()
    const service = reader.service('our-web')
    assert.deepEqual(service, serviceSchema.parse(service))
  })

  test(`${what}: shows a written address at once, and writes it only once`, async () => {
    await using it = await open([webService('our-web')])
    const { source } = it
    await source.ready
    const reader = new Reader(source)
    reader.take()
    await writeServices(source, [address('our-web', '192.0.2.1')])
    reader.take()
    assert.deepEqual(reader.addresses('our-web'), ['192.0.2.1'])
    assert.equal(reader.service('our-web')?.metadata.annotations[ALLOCATED_FROM_POOL], 'a')
    const stored = await it.status('Service', 'our-web')
    assert.match(stored ?? '', /192\.0\.2\.1/)

    const { ingress } = reader.service('our-web')!.status.loadBalancer
    await writeServices(source, [{ ...address('our-web', '192.0.2.1'), ingress }])
    // Changes arrive in order. A change that an echo or a second write caused would arrive before
    // this one.
    await it.put(webService('our-last'))
    await reader.knows('our-last', 'our-web')
    assert.equal(await it.status('Service', 'our-web'), stored)

    await writeServices(source, [address('our-web')])
    reader.take()
    assert.deepEqual(reader.addresses('our-web'), [])
    assert.equal(reader.service('our-web')?.metadata.annotations[ALLOCATED_FROM_POOL], undefined)
  })

  test(`${what}: keeps the assigned address when a user changes the Service`, async () => {
    await using it = await open([webService('our-web')])
    await it.source.ready
    const reader = new Reader(it.source)
    reader.take()
    await writeServices(it.source, [address('our-web', '192.0.2.1')])
    await it.put(webService('our-web', 81))
    await eventually(() => {
      reader.take()
      assert.equal(reader.service('our-web')?.spec.ports[0]?.port, 81)
    })
    assert.deepEqual(reader.addresses('our-web'), ['192.0.2.1'])
  })

  test(`${what}: ignores the status of a deleted object`, async () => {
    await using it = await open([webService('our-web')])
    await it.source.ready
    const reader = new Reader(it.source)
    await reader.knows('our-web')
    await it.remove('Service', 'our-web')
    await writeServices(it.source, [address('our-web', '192.0.2.1'), address('our-none')])
    await writeCounters(it.source, 'our-none', countersOf(1n))
    await reader.knows()
  })

  test(`${what}: writes the exact counters of a pool beyond the limit of a JavaScript number`, async () => {
    await using it = await open([poolOf('our-pool', 'fd00::/64')])
    await it.source.ready
    it.source.takeChanges()
    const large = 2n ** 63n - 1n
    await writeCounters(it.source, 'our-pool', countersOf(large))
    assert.match((await it.status('IPAddressPool', 'our-pool')) ?? '', new RegExp(`${large}\\b`))
    assert.deepEqual(new Reader(it.source).take(), [], 'a new status must cause no change')
  })

  test(`${what}: keeps exactly the wanted status objects of a node`, async () => {
    await using it = await open([])
    const { source } = it
    const write = (...wanted: StatusObject[]) =>
      writeObjects(source, 'ServiceBGPStatus', LABELS, wanted)
    const other = { 'metallb.io/node': 'n2' }
    await writeObjects(source, 'ServiceBGPStatus', other, [bgpStatus('our-n2', [], other)])
    const [a, b] = [bgpStatus('our-a', ['r1']), bgpStatus('our-b', ['r1'])]
    await write(a, b)
    assert.match((await it.status('ServiceBGPStatus', 'our-a')) ?? '', /r1/)
    await write(bgpStatus('our-a', ['r2']))
    const stored = await it.status('ServiceBGPStatus', 'our-a')
    assert.match(stored ?? '', /r2/)
    assert.doesNotMatch(stored ?? '', /r1/)
    assert.equal(await it.status('ServiceBGPStatus', 'our-b'), undefined)
    assert.notEqual(await it.status('ServiceBGPStatus', 'our-n2'), undefined)
  })
}

const countersOf = (availableIPv6: bigint) => ({
  assignedIPv4: 0n,
  assignedIPv6: 1n,
  availableIPv4: 0n,
  availableIPv6,
})
