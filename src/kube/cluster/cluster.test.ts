import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { type Intercept, reject, reply } from '../../../test/support/api-server/fake-api-server.ts'
import { type FakeCluster, fakeCluster } from '../../../test/support/api-server/fake-cluster.ts'
import {
  writeCounters,
  writeObjects,
  writeServices,
} from '../../../test/support/api-server/settled-writes.ts'
import { eventually } from '../../../test/support/harness/eventually.ts'
import { SIDE_BY_SIDE } from '../../../test/support/harness/side-by-side.ts'
import { NAMESPACE } from '../../../test/support/objects/build.ts'
import { ALLOCATED_FROM_POOL } from '../../api/annotations.ts'
import type { Service } from '../../api/core.ts'
import { printProblem } from '../../config/problem.ts'
import { RESOURCES } from '../client/resources.ts'
import type { ObjectChange, StatusObject } from '../source.ts'
import { LASTING_MS } from '../watch/outages.ts'

const LB = { spec: { type: 'LoadBalancer', clusterIPs: ['10.96.0.1'], ports: [{ port: 80 }] } }
const POOL = { spec: { addresses: ['192.0.2.0/24'] } }
const slice = (node: string) => ({
  endpoints: [{ addresses: ['10.1.0.1'], nodeName: node, conditions: { ready: true } }],
  ports: [{ port: 8080 }],
})
const SLICE_OF = (service: string) => ({ labels: { 'kubernetes.io/service-name': service } })
const print = ({ ref, object, problems }: ObjectChange): string =>
  `${object ? '' : problems ? '!' : '-'}${ref.kind}/${ref.name}`
const taken = ({ cluster }: FakeCluster): string[] => cluster.takeChanges().map(print).sort()

/** Waits for the next changes. */
const next = (fake: FakeCluster, ...expected: string[]): Promise<void> => {
  const found: string[] = []
  return eventually(() => {
    found.push(...taken(fake))
    assert.deepEqual(found.sort(), expected)
  })
}

const write = (ip: string, pool: string | null = 'a', key = 'default/web') => ({
  key,
  ingress: ip === '' ? [] : [{ ip }],
  annotation: pool,
})

const rejecting =
  (part: string, code: number, message: string): Intercept =>
  ({ method, path }, response) => {
    if (method === 'GET' || !path.includes(part)) return false
    reject(response, code, 'Forbidden', message)
    return true
  }

/** Fails every list and watch of one resource. */
const failing =
  (end: string, code: number, reason: string, message: string): Intercept =>
  ({ path }, response) => {
    if (!path.endsWith(end)) return false
    reject(response, code, reason, message)
    return true
  }

class FakeFence {
  #term = new AbortController()
  get signal(): AbortSignal {
    return this.#term.signal
  }
  leftMs = (): number => (this.signal.aborted ? 0 : 60_000)
  lose = (): void => this.#term.abort()
  lead(): void {
    this.#term = new AbortController()
  }
}

// The tests mostly wait for the next attempt of a request, so they run side by side.
suite('a cluster as a source', SIDE_BY_SIDE, () => {
  test('calls for a pass of a speaker also for a Service that never gets an address', async () => {
    await using fake = await fakeCluster({ component: 'speaker', node: 'n1' })
    await fake.cluster.ready
    let calls = 0
    fake.cluster.onChange(() => calls++)
    fake.put('Service', 'web', LB)
    await eventually(() => assert.equal(calls, 1))
    assert.deepEqual(taken(fake), ['Service/web'])
  })

  test('says which kind cannot be read', async () => {
    await using fake = await fakeCluster({}, ({ server }) => {
      server.intercept = failing('/bgppeers', 500, 'InternalError', 'etcd is down')
    })
    await eventually(() => assert.match(fake.cluster.outage('BGPPeer') ?? '', /etcd is down/))
    assert.equal(fake.cluster.outage('IPAddressPool'), undefined)
  })

  test('takes no changes before every kind is listed', async () => {
    await using fake = await fakeCluster({}, ({ server, put }) => {
      put('Service', 'web', LB)
      put('IPAddressPool', 'a', POOL)
      let left = 3
      server.intercept = ({ path }, response) => {
        if (!path.endsWith('/ipaddresspools') || left === 0) return false
        left--
        reject(response, 503, 'ServiceUnavailable', 'not yet')
        return true
      }
    })
    assert.throws(() => fake.cluster.takeChanges(), /without all objects/)
    await fake.cluster.ready
    assert.deepEqual(taken(fake), ['IPAddressPool/a', 'Service/web'])
    assert.deepEqual(taken(fake), [])
  })

  test('reports created, changed and deleted objects, but no version without a difference', async () => {
    await using fake = await fakeCluster({}, ({ put }) => {
      put('IPAddressPool', 'a', POOL)
      put('Node', 'n1', { status: { conditions: [{ type: 'Ready', status: 'True' }] } })
    })
    await fake.cluster.ready
    assert.deepEqual(taken(fake), ['IPAddressPool/a', 'Node/n1'])
    // A heartbeat and a foreign status come first. They must not appear among the next changes.
    const heartbeat = { type: 'Ready', status: 'True', lastHeartbeatTime: 'now' }
    fake.put('Node', 'n1', { status: { conditions: [heartbeat] } })
    fake.put('IPAddressPool', 'a', { ...POOL, status: { assignedIPv4: 3 } })
    fake.put('IPAddressPool', 'b', { spec: { addresses: ['198.51.100.0/33'] } })
    await next(fake, '!IPAddressPool/b')
    fake.server.remove(fake.path('IPAddressPool', 'b'))
    await next(fake, '-IPAddressPool/b')
  })

  test('requests ConfigMaps and Secrets only in its own namespace, and only those it needs', async () => {
    await using fake = await fakeCluster()
    await fake.cluster.ready
    const asked = fake.server.asked.map(
      ({ path, query }) => `${path} ${query.get('fieldSelector')}`,
    )
    assert.ok(
      asked.includes('/api/v1/namespaces/metallb-system/configmaps metadata.name=bgpextras'),
    )
    assert.ok(asked.includes('/api/v1/namespaces/metallb-system/secrets type!=helm.sh/release.v1'))
    assert.ok(
      !asked.some((one) => one.includes('endpointslices')),
      'a controller needs no endpoints',
    )
  })

  test('reports only Services that get an address, and only their endpoints', async () => {
    await using fake = await fakeCluster({ component: 'speaker' }, ({ put }) => {
      put('Service', 'web', LB)
      put('Service', 'inner', { spec: { type: 'ClusterIP', ports: [{ port: 80 }] } })
      put('EndpointSlice', 'web-1', slice('n1'), SLICE_OF('web'))
      put('EndpointSlice', 'inner-1', slice('n1'), SLICE_OF('inner'))
    })
    await fake.cluster.ready
    await next(fake, 'EndpointSlice/web-1', 'Service/web')
    let dirty = 0
    fake.cluster.onChange(() => dirty++)
    fake.put('Service', 'inner', { spec: { type: 'NodePort', ports: [{ port: 80 }] } })
    fake.put('EndpointSlice', 'inner-1', { endpoints: [] }, SLICE_OF('inner'))
    fake.put('EndpointSlice', 'web-1', { endpoints: [] }, SLICE_OF('web'))
    await next(fake, 'EndpointSlice/web-1')
    assert.equal(dirty, 1, 'the other Service and its endpoints cause no pass')
    fake.put('Service', 'inner', LB)
    await next(fake, 'EndpointSlice/inner-1', 'Service/inner')
    fake.server.remove(fake.path('Service', 'inner'))
    fake.server.remove(fake.path('EndpointSlice', 'inner-1'))
    await next(fake, '-EndpointSlice/inner-1', '-Service/inner')
  })

  const LOCAL = { spec: { ...LB.spec, externalTrafficPolicy: 'Local' } }
  for (const [service, kind, fields] of [
    [LB, 'Service', LOCAL],
    [LOCAL, 'L2Advertisement', { spec: {} }],
    [LOCAL, 'AddressPool', { spec: { ...POOL.spec, protocol: 'layer2' } }],
  ] as const) {
    test(`reports that a Pod has moved only when a change of kind ${kind} makes its node matter`, async () => {
      await using fake = await fakeCluster({ component: 'speaker', node: 'n1' }, ({ put }) => {
        put('Service', 'web', service)
        put('EndpointSlice', 'web-1', slice('n2'), SLICE_OF('web'))
      })
      await fake.cluster.ready
      await next(fake, 'EndpointSlice/web-1', 'Service/web')
      for (const name of ['web-1', 'web-2'])
        fake.put('EndpointSlice', name, slice('n3'), SLICE_OF('web'))
      await next(fake, 'EndpointSlice/web-2')
      fake.put(kind, 'web', fields)
      await next(fake, ...['EndpointSlice/web-1', 'EndpointSlice/web-2', `${kind}/web`].sort())
    })
  }

  test('writes an address once, and shows it to the next pass at once', async () => {
    await using fake = await fakeCluster({}, ({ put }) => {
      put('Service', 'web', LB, { annotations: { other: 'kept' } })
    })
    const { cluster, server } = fake
    await cluster.ready
    cluster.takeChanges()
    await writeServices(cluster, [write('192.0.2.1')])
    const [change] = cluster.takeChanges()
    const service = change?.object as Service
    assert.deepEqual(service.status.loadBalancer.ingress, [{ ip: '192.0.2.1' }])
    assert.equal(service.metadata.annotations[ALLOCATED_FROM_POOL], 'a')
    await writeServices(cluster, [write('192.0.2.1')])
    // The watch delivers Ferrule's own write before this change, and it must not appear.
    fake.put('IPAddressPool', 'a', POOL)
    await next(fake, 'IPAddressPool/a')
    await writeServices(cluster, [write('', null)])
    assert.deepEqual(server.get(fake.path('Service', 'web'))?.metadata.annotations, {
      other: 'kept',
    })
    assert.deepEqual(fake.writes(), { 'PATCH services/status': 2 })
  })

  test('does not write to a Service that has changed since the plan', async () => {
    await using fake = await fakeCluster({}, ({ put }) => put('Service', 'web', LB))
    const { cluster, server } = fake
    await cluster.ready
    cluster.takeChanges()
    // The cluster copy has this change, but no pass has taken it.
    const known = new Promise<void>((resolve) => cluster.onChange(resolve))
    fake.put('Service', 'web', LB, { labels: { new: 'yes' } })
    await known
    await writeServices(cluster, [write('192.0.2.1')])
    assert.deepEqual(fake.writes(), {})
    // The cluster copy does not have this change yet. The server rejects the write by its version.
    cluster.takeChanges()
    server.intercept = ({ method }) => {
      if (method === 'PATCH') fake.put('Service', 'web', LB, { labels: { new: 'again' } })
      return false
    }
    await writeServices(cluster, [write('192.0.2.1')])
    assert.equal(server.get(fake.path('Service', 'web'))?.status, undefined)
    await next(fake, 'Service/web')
  })

  test('a deleted Service and a refused one do not stop the others, and the refused one is a problem', async () => {
    await using fake = await fakeCluster({}, ({ put, server }) => {
      for (const name of ['bad', 'gone', 'good']) put('Service', name, LB)
      server.intercept = rejecting('/bad/', 403, 'a policy says no')
    })
    const { cluster, server } = fake
    await cluster.ready
    cluster.takeChanges()
    server.remove(fake.path('Service', 'gone'))
    const writes = ['bad', 'gone', 'good'].map((one) => write('192.0.2.1', 'a', `default/${one}`))
    let dirty = 0
    cluster.onChange(() => dirty++)
    await writeServices(cluster, writes)
    assert.ok(server.get(fake.path('Service', 'good'))?.status)
    assert.ok(dirty > 0, 'the next pass reports the problem')
    const problem =
      'Service default/bad: the API server rejects the write of its address: a policy says no'
    assert.deepEqual(cluster.problems().map(printProblem), [problem])
    await writeServices(cluster, [])
    assert.deepEqual(cluster.problems(), [], 'the Service needs no address any more')
  })

  test('an address goes to another Service only when the first one has given it up', async () => {
    let now = 0
    const ingress = [{ ip: '192.0.2.1' }]
    await using fake = await fakeCluster({ clock: () => now }, ({ put, server }) => {
      put('Service', 'old', { ...LB, status: { loadBalancer: { ingress } } })
      put('Service', 'new', LB)
      server.intercept = rejecting('/old/', 403, 'a policy says no')
    })
    const { cluster, server } = fake
    await cluster.ready
    cluster.takeChanges()
    const writes = [write('192.0.2.1', 'a', 'default/new'), write('', null, 'default/old')]
    await writeServices(cluster, writes)
    assert.equal(server.get(fake.path('Service', 'new'))?.status, undefined)
    server.intercept = () => false
    now = 1_000
    await writeServices(cluster, writes)
    assert.ok(cluster.writes.controller.hasHeldBack)
    assert.deepEqual(taken(fake), ['Service/old'])
    await writeServices(cluster, writes.slice(0, 1))
    const ingresses = ['old', 'new'].map((name) => {
      const { status } = server.get(fake.path('Service', name)) as unknown as Service
      return status.loadBalancer.ingress
    })
    assert.deepEqual(ingresses, [[], ingress])
  })

  test('no other Service gets an address that is under way, also not after the answer', async () => {
    const asked = Promise.withResolvers<() => void>()
    await using fake = await fakeCluster({}, ({ put, server }) => {
      for (const name of ['late', 'other', 'third']) put('Service', name, LB)
      server.intercept = ({ method, path, body }, response) => {
        if (method !== 'PATCH' || !path.includes('/late/')) return false
        const { status } = body as Service
        asked.resolve(() => reply(response, 200, put('Service', 'late', { ...LB, status })))
        return true
      }
    })
    const { cluster, server } = fake
    await cluster.ready
    cluster.takeChanges()
    cluster.writes.setServices([write('192.0.2.1', 'a', 'default/late')])
    const answer = await asked.promise
    const third = write('192.0.2.3', 'a', 'default/third')
    cluster.writes.setServices([write('192.0.2.1', 'a', 'default/other'), third])
    await eventually(() => assert.ok(server.get(fake.path('Service', 'third'))?.status))
    answer()
    await cluster.writes.flush()
    assert.equal(server.get(fake.path('Service', 'other'))?.status, undefined)
    assert.deepEqual(taken(fake), ['Service/late', 'Service/third'])
  })

  test('a write that waits for an address gets a pass when the write under way has failed', async () => {
    const asked = Promise.withResolvers<() => void>()
    await using fake = await fakeCluster({}, ({ put, server }) => {
      for (const name of ['late', 'other']) put('Service', name, LB)
      server.intercept = ({ method, path }, response) => {
        if (method !== 'PATCH' || !path.includes('/late/')) return false
        asked.resolve(() => reject(response, 403, 'Forbidden', 'a policy says no'))
        return true
      }
    })
    const { cluster, server } = fake
    await cluster.ready
    cluster.takeChanges()
    cluster.writes.setServices([write('192.0.2.1', 'a', 'default/late')])
    const answer = await asked.promise
    const pass = () => cluster.writes.setServices([write('192.0.2.1', 'a', 'default/other')])
    pass()
    cluster.onChange(pass)
    assert.deepEqual(fake.writes(), { 'PATCH services/status': 1 })
    answer()
    await eventually(() => assert.ok(server.get(fake.path('Service', 'other'))?.status))
  })

  for (const [title, code, isOver] of [
    ['that got no answer, for a minute', 504, true],
    ['that met a conflict, until the watch shows the Service', 409, false],
  ] as const) {
    test(`no other Service gets the address of a write ${title}`, async () => {
      let now = 0
      await using fake = await fakeCluster({ clock: () => now }, ({ put, server }) => {
        for (const name of ['late', 'other']) put('Service', name, LB)
        server.intercept = rejecting('/late/', code, 'unknown')
      })
      const { cluster, server } = fake
      await cluster.ready
      cluster.takeChanges()
      await Promise.allSettled([writeServices(cluster, [write('192.0.2.1', 'a', 'default/late')])])
      const isGiven = async () => {
        await writeServices(cluster, [write('192.0.2.1', 'a', 'default/other')])
        return server.get(fake.path('Service', 'other'))?.status !== undefined
      }
      assert.equal(await isGiven(), false)
      now = 60_000
      assert.equal(await isGiven(), isOver)
      if (isOver) return
      fake.put('Service', 'late', LB, { labels: { edited: 'yes' } })
      await next(fake, 'Service/late')
      assert.equal(await isGiven(), true)
    })
  }

  test('a controller catches up with Services and pools although its watches are silent', async () => {
    await using fake = await fakeCluster({}, ({ server }) => {
      server.intercept = ({ query }) => query.has('watch')
    })
    await fake.cluster.ready
    fake.put('Service', 'web', LB)
    fake.put('IPAddressPool', 'a', POOL)
    await fake.cluster.catchUp()
    assert.deepEqual(taken(fake), ['IPAddressPool/a', 'Service/web'])
  })

  test('the writes of many Services cause no pass before the last one is sent', async () => {
    const names = Array.from({ length: 200 }, (_, at) => `web-${at}`)
    await using fake = await fakeCluster({}, ({ put }) => {
      for (const name of names) put('Service', name, LB)
    })
    const { cluster } = fake
    await cluster.ready
    cluster.takeChanges()
    const firstPass = Promise.withResolvers<number>()
    cluster.onChange(() => firstPass.resolve(fake.writes()['PATCH services/status'] ?? 0))
    cluster.writes.setServices(
      names.map((name, at) => write(`192.0.2.${at}`, 'a', `default/${name}`)),
    )
    assert.ok((await firstPass.promise) > 200 - 64, 'only the writes under way are missing')
  })

  test('a controller that leads again sends no write that it planned before', async () => {
    let now = 0
    const fence = new FakeFence()
    await using fake = await fakeCluster({ fence, clock: () => now }, ({ put, server }) => {
      put('Service', 'web', LB)
      put('IPAddressPool', 'a', POOL)
      server.intercept = rejecting('/status', 403, 'a policy says no')
    })
    const { cluster, server } = fake
    await cluster.ready
    cluster.takeChanges()
    await writeServices(cluster, [write('192.0.2.1')])
    await writeCounters(cluster, 'a', counters(1n))
    const before = fake.writes()
    fence.lose()
    fence.lead()
    server.intercept = () => false
    now = 600_000
    await cluster.writes.flush()
    assert.deepEqual([fake.writes(), cluster.problems()], [before, []])
    await writeServices(cluster, [write('192.0.2.2')])
    assert.ok(server.get(fake.path('Service', 'web'))?.status)
  })

  test('other changes do not repeat a refused write, and a change of its Service does after a second', async () => {
    let now = 0
    await using fake = await fakeCluster({ clock: () => now }, ({ put, server }) => {
      put('Service', 'web', LB)
      server.intercept = rejecting('/web/', 422, 'add the label team')
    })
    const { cluster, server } = fake
    await cluster.ready
    cluster.takeChanges()
    const pass = () => writeServices(cluster, [write('192.0.2.1')])
    for (let change = 0; change < 10; change++) await pass()
    assert.deepEqual(fake.writes(), { 'PATCH services/status': 1 })
    now = 1_000
    await pass()
    now = 2_500
    await pass()
    assert.deepEqual(fake.writes(), { 'PATCH services/status': 2 }, 'the delay grows')
    server.intercept = () => false
    fake.put('Service', 'web', LB, { labels: { team: 'blue' } })
    await next(fake, 'Service/web')
    await pass()
    assert.ok(server.get(fake.path('Service', 'web'))?.status)
    assert.deepEqual(cluster.problems(), [])
  })

  test('an overloaded API server gets no write before the pause that it demands is over', async () => {
    await using fake = await fakeCluster({}, ({ put, server }) => {
      for (const name of ['a', 'b']) put('Service', name, LB)
      server.intercept = ({ method }, response) => {
        if (method !== 'PATCH') return false
        reject(response, 429, 'TooManyRequests', 'too many requests', { 'retry-after': '30' })
        return true
      }
    })
    const { cluster } = fake
    await cluster.ready
    cluster.takeChanges()
    const pass = (name: string) =>
      assert.rejects(writeServices(cluster, [write('192.0.2.1', 'a', `default/${name}`)]))
    for (const name of ['a', 'a', 'b', 'b']) await pass(name)
    assert.deepEqual(fake.writes(), { 'PATCH services/status': 1 })
    assert.deepEqual(cluster.problems(), [])
  })

  test('a pause that the API server demands for one kind delays no write of another kind', async () => {
    await using fake = await fakeCluster({}, ({ put }) => put('Service', 'web', LB))
    const { cluster, server } = fake
    await cluster.ready
    cluster.takeChanges()
    const asked = () => server.asked.filter(({ path }) => path.endsWith('/bgppeers')).length
    await eventually(() => assert.equal(asked(), 2, 'the list and the watch'))
    server.intercept = ({ path }, response) => {
      if (!path.endsWith('/bgppeers')) return false
      reject(response, 429, 'TooManyRequests', 'storage is initializing', { 'retry-after': '30' })
      return true
    }
    server.endWatches(fake.path('BGPPeer'), 'close')
    await eventually(() => assert.equal(fake.client.requests.get('GET bgppeers 429'), 1))
    fake.put('Node', 'n1', {})
    await next(fake, 'Node/n1')
    await writeServices(cluster, [write('192.0.2.1')])
    assert.ok(server.get(fake.path('Service', 'web'))?.status)
  })

  test('a refused status of a pool is a problem until the API server accepts it', async () => {
    await using fake = await fakeCluster({}, ({ put, server }) => {
      put('IPAddressPool', 'a', POOL)
      server.intercept = rejecting('/a/status', 403, 'no')
    })
    const { cluster, server } = fake
    await cluster.ready
    await writeCounters(cluster, 'a', counters(1n))
    const problem =
      'IPAddressPool metallb-system/a: the API server rejects the write of its status: no'
    assert.deepEqual(cluster.problems().map(printProblem), [problem])
    server.intercept = () => false
    await eventually(() => assert.deepEqual(cluster.problems(), []))
    assert.ok(server.get(fake.path('IPAddressPool', 'a'))?.status)
  })

  test('writes nothing without the Lease', async () => {
    await using fake = await fakeCluster({ fence: { leftMs: () => 0 } }, ({ put }) => {
      put('Service', 'web', LB)
      put('IPAddressPool', 'a', POOL)
    })
    const { cluster } = fake
    await cluster.ready
    cluster.takeChanges()
    await writeServices(cluster, [write('192.0.2.1')])
    await writeCounters(cluster, 'a', counters(1n))
    assert.deepEqual(fake.writes(), {})
  })

  const counters = (assignedIPv4: bigint, availableIPv6 = 0n) => ({
    assignedIPv4,
    assignedIPv6: 0n,
    availableIPv4: 255n,
    availableIPv6,
  })

  test('writes counters beyond 2^53 exactly', async () => {
    const all = counters(1n, 2n ** 63n - 1n)
    await using fake = await fakeCluster({}, ({ put }) => {
      put('IPAddressPool', 'a', POOL)
      put('IPAddressPool', 'same', { ...POOL, status: all })
    })
    const { cluster, server } = fake
    await cluster.ready
    await writeCounters(cluster, 'same', all)
    await writeCounters(cluster, 'none', all)
    assert.deepEqual(fake.writes(), {})
    await writeCounters(cluster, 'a', all)
    const { status } = server.get(fake.path('IPAddressPool', 'a')) as { status?: object }
    assert.deepEqual(status, {
      ...counters(1n),
      assignedIPv4: 1,
      assignedIPv6: 0,
      availableIPv4: 255,
      availableIPv6: 2n ** 63n - 1n,
    })
  })

  test('corrects the status of a pool that another writer has changed', async () => {
    await using fake = await fakeCluster({}, ({ put }) => put('IPAddressPool', 'a', POOL))
    const { cluster, server } = fake
    await cluster.ready
    await writeCounters(cluster, 'a', counters(1n))
    fake.put('IPAddressPool', 'a', { ...POOL, status: { assignedIPv4: 77 } })
    await eventually(() => {
      const { status } = server.get(fake.path('IPAddressPool', 'a')) as { status?: object }
      assert.partialDeepStrictEqual(status, { assignedIPv4: 1 })
    })
  })

  test('answers another writer of a status ever later, and names it', async () => {
    let now = 0
    const other = { manager: 'k3s', fieldsV1: { 'f:status': { 'f:loadBalancer': {} } } }
    await using fake = await fakeCluster({ clock: () => now }, ({ put }) =>
      put('Service', 'web', LB),
    )
    const { cluster, server } = fake
    await cluster.ready
    const written: number[] = []
    const addressNow = () => {
      const { status } = server.get(fake.path('Service', 'web')) as unknown as Service
      return status.loadBalancer?.ingress?.[0]?.ip
    }
    for (; now < 60_000; now += 500) {
      cluster.takeChanges()
      await writeServices(cluster, [write('192.0.2.1')])
      if (addressNow() !== '192.0.2.1') continue
      written.push(now)
      const status = { loadBalancer: { ingress: [{ ip: '10.0.0.1' }] } }
      fake.put('Service', 'web', { ...LB, status }, { managedFields: [other] })
      await eventually(() => {
        const seen = cluster.takeChanges().map(({ object }) => object as Service)
        assert.equal(seen.at(-1)?.status.loadBalancer.ingress[0]?.ip, '10.0.0.1')
      })
    }
    assert.deepEqual(written, [0, 500, 1000, 1500, 2000, 2500, 3500, 7500, 23_500])
    assert.match(
      cluster.problems().map(printProblem).join(),
      /web.*"k3s" keeps replacing the address in its status; turn off/,
    )
  })

  test('names the annotation, and no load balancer, when another program removes only that', async () => {
    await using fake = await fakeCluster({ clock: () => 0 }, ({ put }) => put('Service', 'web', LB))
    const { cluster } = fake
    await cluster.ready
    const status = { loadBalancer: { ingress: write('192.0.2.1').ingress } }
    for (let round = 0; round < 10; round++) {
      const { metadata } = fake.put('Service', 'web', { ...LB, status })
      await eventually(() => {
        const seen = cluster.takeChanges().at(-1)?.object as Service | undefined
        assert.equal(seen?.metadata.resourceVersion, metadata.resourceVersion)
      })
      await writeServices(cluster, [write('192.0.2.1')])
    }
    assert.equal(fake.writes()['PATCH services/status'], 6)
    assert.match(
      cluster.problems().map(printProblem).join(),
      /web: another program keeps removing or changing the annotation metallb.io\/ip-allocated-from-pool; the address stays/,
    )
  })

  const OURS = { 'metallb.io/node': 'n1' }
  const bgpStatus = (name: string, peers: string[]): StatusObject => ({
    apiVersion: 'metallb.io/v1beta1',
    kind: 'ServiceBGPStatus',
    metadata: { name, namespace: 'metallb-system', labels: OURS },
    status: { node: 'n1', peers },
  })

  test('names another writer of a pool status and of a status object, and answers it ever later', async () => {
    const managedFields = [{ manager: 'backup', fieldsV1: { 'f:status': {} } }]
    await using fake = await fakeCluster({}, ({ put }) => put('IPAddressPool', 'a', POOL))
    const { cluster, server } = fake
    await cluster.ready
    await writeCounters(cluster, 'a', counters(1n))
    await writeObjects(cluster, 'ServiceBGPStatus', OURS, [bgpStatus('b', ['r1'])])
    const outsider = {
      IPAddressPool: () =>
        fake.put('IPAddressPool', 'a', { ...POOL, status: {} }, { managedFields }),
      ServiceBGPStatus: () =>
        fake.put('ServiceBGPStatus', 'b', { status: {} }, { labels: OURS, managedFields }),
    }
    for (const [kind, undo] of Object.entries(outsider)) {
      const path = fake.path(kind as keyof typeof outsider, kind === 'IPAddressPool' ? 'a' : 'b')
      const isWritten = () => Object.keys(server.get(path)?.status ?? {}).length > 0
      await eventually(() => {
        if (isWritten()) undo()
        assert.match(
          cluster.problems().map(printProblem).join(),
          new RegExp(`${kind} .*"backup" keeps changing its status, which Ferrule writes; exclude`),
        )
      })
    }
  })

  test('writes the status again for a pool that was deleted and created between two passes', async () => {
    await using fake = await fakeCluster({}, ({ put }) => put('IPAddressPool', 'a', POOL))
    const { cluster, server } = fake
    await cluster.ready
    cluster.takeChanges()
    await writeCounters(cluster, 'a', counters(1n))
    server.remove(fake.path('IPAddressPool', 'a'))
    fake.put('IPAddressPool', 'a', POOL)
    await eventually(() => {
      const { status } = server.get(fake.path('IPAddressPool', 'a')) as { status?: object }
      assert.partialDeepStrictEqual(status, { assignedIPv4: 1 })
    })
  })

  test('creates, corrects and removes status objects, and writes no equal one', async () => {
    await using fake = await fakeCluster({ component: 'speaker' }, ({ put }) => {
      put('ServiceBGPStatus', 'stale', { status: {} }, { labels: OURS })
      put(
        'ServiceBGPStatus',
        'another-node',
        { status: {} },
        { labels: { 'metallb.io/node': 'n2' } },
      )
    })
    const { cluster, server } = fake
    const stored = (name: string) => server.get(fake.path('ServiceBGPStatus', name))
    const wanted = [bgpStatus('a', ['r1']), bgpStatus('b', ['r1', 'r2'])]
    const writeAll = () => writeObjects(cluster, 'ServiceBGPStatus', OURS, wanted)
    await writeAll()
    assert.deepEqual(
      server.paths().map((path) => path.slice(path.lastIndexOf('/') + 1)),
      ['a', 'another-node', 'b'],
    )
    assert.deepEqual(stored('b')?.status, wanted[1]!.status)
    assert.deepEqual(stored('b')?.metadata.labels, OURS)
    const before = fake.writes()
    await writeAll()
    assert.deepEqual(fake.writes(), before)

    server.remove(fake.path('ServiceBGPStatus', 'a'))
    await eventually(() => assert.deepEqual(stored('a')?.status, wanted[0]!.status))
    fake.put(
      'ServiceBGPStatus',
      'b',
      { status: { node: 'n1', peers: [], more: 1 } },
      { labels: OURS },
    )
    await eventually(() => assert.deepEqual(stored('b')?.status, wanted[1]!.status))
    fake.put('ServiceBGPStatus', 'b', { status: wanted[1]!.status })
    await eventually(() => assert.deepEqual(stored('b')?.metadata.labels, OURS))
  })

  test('a refused status object does not stop the others', async () => {
    await using fake = await fakeCluster({ component: 'speaker' }, ({ put, server }) => {
      put('ServiceBGPStatus', 'stale', { status: {} }, { labels: OURS })
      server.intercept = (asked, response) =>
        rejecting('/stale', 403, 'keep it')(asked, response) ||
        ((asked.body as StatusObject | undefined)?.metadata?.name === 'bad' &&
          rejecting('/', 403, 'exceeded quota')(asked, response))
    })
    const { cluster, server } = fake
    const wanted = ['bad', 'good'].map((name) => bgpStatus(name, ['r1']))
    await writeObjects(cluster, 'ServiceBGPStatus', OURS, wanted)
    assert.ok(server.get(fake.path('ServiceBGPStatus', 'good'))?.status)
    server.intercept = () => false
    await eventually(() => assert.ok(server.get(fake.path('ServiceBGPStatus', 'bad'))?.status))
  })

  test('leaves the status objects of the next leader alone', async () => {
    const fence = new FakeFence()
    await using fake = await fakeCluster({ fence })
    const { cluster } = fake
    await writeObjects(cluster, 'ServiceBGPStatus', OURS, [bgpStatus('a', ['r1'])])
    fence.lose()
    const before = fake.writes()
    const status = { node: 'n1', peers: ['theirs'] }
    fake.put('ServiceBGPStatus', 'a', { status }, { labels: OURS })
    await writeObjects(cluster, 'ServiceBGPStatus', OURS, [bgpStatus('b', [])])
    fence.lead()
    await writeObjects(cluster, 'ServiceBGPStatus', OURS, [bgpStatus('a', ['theirs'])])
    assert.deepEqual(fake.writes(), before)
    assert.deepEqual(fake.errors, [])
  })

  test('keeps the transition time of a condition through a restart', async () => {
    const labels = { 'metallb.io/component-type': 'controller' }
    const state = (lastTransitionTime: string, status = 'True'): StatusObject => ({
      apiVersion: 'metallb.io/v1beta1',
      kind: 'ConfigurationState',
      metadata: { name: 'controller', namespace: 'metallb-system', labels },
      status: { result: 'Valid', conditions: [{ type: 'x', status, lastTransitionTime }] },
    })
    await using fake = await fakeCluster({}, ({ put }) => {
      put('ConfigurationState', 'controller', state('then'), { labels })
    })
    const { cluster } = fake
    await writeObjects(cluster, 'ConfigurationState', labels, [state('now')])
    assert.deepEqual(fake.writes(), {})
    await writeObjects(cluster, 'ConfigurationState', labels, [state('now', 'False')])
    assert.deepEqual(fake.writes(), { 'PATCH configurationstates/status': 1 })
  })

  test('makes its Pod the owner of the statuses', async () => {
    await using fake = await fakeCluster(
      { component: 'speaker', podName: 'speaker-1' },
      ({ server }) => {
        const metadata = { name: 'speaker-1', uid: 'u-1' }
        server.put('/api/v1/namespaces/metallb-system/pods', {
          apiVersion: 'v1',
          kind: 'Pod',
          metadata,
        })
      },
    )
    const { cluster, server } = fake
    await writeObjects(cluster, 'ServiceBGPStatus', OURS, [bgpStatus('a', [])])
    assert.deepEqual(server.get(fake.path('ServiceBGPStatus', 'a'))?.metadata.ownerReferences, [
      { apiVersion: 'v1', kind: 'Pod', name: 'speaker-1', uid: 'u-1' },
    ])
  })

  test('makes the DaemonSet the owner of each ServiceBGPStatus, so that a restart writes nothing', async () => {
    const speakers = { apiVersion: 'apps/v1', kind: 'DaemonSet', name: 'speaker', uid: 'u-2' }
    const wanted = [bgpStatus('a', ['r1'])]
    await using fake = await fakeCluster(
      { component: 'speaker', podName: 'speaker-2' },
      ({ server, put }) => {
        const ownerReferences = [{ ...speakers, controller: true, blockOwnerDeletion: true }]
        const metadata = { name: 'speaker-2', ownerReferences }
        const pod = { apiVersion: 'v1', kind: 'Pod', metadata }
        server.put('/api/v1/namespaces/metallb-system/pods', pod)
        // The speaker's last Pod has written this one.
        const { status } = wanted[0]!
        const meta = { labels: OURS, ownerReferences: [speakers] }
        put('ServiceBGPStatus', 'a', { status }, meta)
      },
    )
    const { cluster, server } = fake
    await writeObjects(cluster, 'ServiceBGPStatus', OURS, wanted)
    assert.deepEqual(fake.writes(), {})
    await writeObjects(cluster, 'ServiceBGPStatus', OURS, [...wanted, bgpStatus('b', [])])
    const owners = server.get(fake.path('ServiceBGPStatus', 'b'))?.metadata.ownerReferences
    assert.deepEqual(owners, [speakers])
  })

  test('reports a missing permission once with its kind, and as a problem while it lasts', async () => {
    let isForbidden = true
    let now = 0
    await using fake = await fakeCluster({ clock: () => now }, ({ server }) => {
      server.intercept = ({ path }, response) => {
        if (!isForbidden || !path.endsWith('/bgppeers')) return false
        reject(response, 403, 'Forbidden', 'bgppeers is forbidden')
        return true
      }
    })
    const { cluster } = fake
    const asked = () => fake.server.asked.filter(({ path }) => path.endsWith('/bgppeers')).length
    await eventually(() => assert.ok(asked() >= 2, 'several attempts'))
    assert.deepEqual(
      [fake.errors, cluster.problems()],
      [[], []],
      'the server may have just started',
    )
    now = LASTING_MS
    const before = asked()
    await eventually(() => assert.ok(asked() >= before + 2, 'several attempts'))
    assert.equal(fake.errors.length, 1)
    assert.match(cluster.problems().map(printProblem).join(), /^API bgppeers: GET .*403 Forbidden/)
    isForbidden = false
    await cluster.ready
    assert.deepEqual(cluster.problems(), [])
  })

  test('works without the kind AddressPool of old MetalLB versions', async () => {
    await using fake = await fakeCluster({}, ({ server }) => {
      server.intercept = failing(
        '/addresspools',
        404,
        'NotFound',
        'the server could not find the requested resource',
      )
    })
    await fake.cluster.ready
    assert.deepEqual(fake.cluster.problems(), [])
    assert.deepEqual(fake.errors, [])
  })

  for (const [status, reason] of [
    [404, 'NotFound'],
    [403, 'Forbidden'],
  ] as const) {
    test(`treats ${reason} for MetalLB objects as an empty list, without a report`, async () => {
      let asked = 0
      let isRejecting = true
      let now = 0
      const setUp = ({
        server,
        put,
      }: Parameters<NonNullable<Parameters<typeof fakeCluster>[1]>>[0]) => {
        put('MetalLB', 'metallb', { spec: { logLevel: 'debug' } })
        server.intercept = ({ path }, response) => {
          if (!isRejecting || !path.endsWith('/metallbs')) return false
          asked++
          reject(response, status, reason, 'no')
          return true
        }
      }
      await using fake = await fakeCluster({ clock: () => now }, setUp)
      await fake.cluster.ready
      now = LASTING_MS
      await eventually(() => assert.ok(asked >= 2, 'another attempt'))
      assert.deepEqual(fake.cluster.problems(), [])
      assert.deepEqual(fake.errors, [])
      fake.cluster.takeChanges()
      isRejecting = false
      await eventually(() => {
        const [change] = fake.cluster.takeChanges()
        assert.equal(change?.ref.kind, 'MetalLB')
      })
    })
  }

  for (const [status, reason] of [
    [404, 'NotFound'],
    [403, 'Forbidden'],
  ] as const) {
    test(`after ${reason} for session states: reports once, does not wait, and writes them as soon as it can`, async () => {
      let isRejecting = true
      let now = 0
      await using fake = await fakeCluster({ clock: () => now }, ({ server }) => {
        server.intercept = ({ path }, response) => {
          if (!isRejecting || !path.endsWith('/bgpsessionstates')) return false
          reject(response, status, reason, 'no')
          return true
        }
      })
      await fake.cluster.ready
      const labels = { 'metallb.io/node': 'n1' }
      const state = {
        apiVersion: 'frrk8s.metallb.io/v1beta1',
        kind: 'BGPSessionState',
        metadata: { name: 'n1-a', namespace: NAMESPACE, labels },
        status: { bgpStatus: 'Established' },
      }
      await writeObjects(fake.cluster, 'BGPSessionState', labels, [state])
      now = LASTING_MS
      await eventually(() => assert.equal(fake.errors.length, 1))
      assert.match(fake.errors.join(), /bgpsessionstates/)
      assert.deepEqual(fake.cluster.problems(), [])
      isRejecting = false
      const path = fake.path('BGPSessionState', 'n1-a')
      await eventually(() => assert.ok(fake.server.get(path)?.status, 'the status is written'))
    })
  }

  test('a speaker keeps only the FRRConfigurations that select its node, also after its labels have changed', async () => {
    const part = (labels: object) => ({
      spec: { bgp: { routers: [] }, nodeSelector: { matchLabels: labels } },
    })
    await using fake = await fakeCluster({ component: 'speaker', node: 'n1' }, ({ put }) => {
      put('Node', 'n1', {}, { labels: { rack: 'a' } })
      put('FRRConfiguration', 'all', { spec: { bgp: { routers: [] } } })
      put('FRRConfiguration', 'rack-a', part({ rack: 'a' }))
      put('FRRConfiguration', 'rack-b', part({ rack: 'b' }))
    })
    const { cluster } = fake
    await cluster.ready
    const parts = () =>
      cluster
        .takeChanges()
        .filter(({ ref }) => ref.kind === 'FRRConfiguration')
        .map(({ ref, object }) => `${ref.name}${object ? '' : ' removed'}`)
    assert.deepEqual(parts(), ['all', 'rack-a'])
    // Known objects stay known, so that the pass sees the edit itself.
    fake.put('FRRConfiguration', 'rack-a', part({ rack: 'c' }))
    await eventually(() => assert.deepEqual(parts(), ['rack-a']))
    fake.put('Node', 'n1', {}, { labels: { rack: 'b' } })
    await eventually(() => assert.deepEqual(parts(), ['rack-b']))
  })

  for (const isAllowed of [true, false]) {
    test(`reads FRRConfigurations and their Secrets in another namespace${isAllowed ? '' : ', or reports that it may not'}`, async () => {
      const frrk8sNamespace = 'frr-k8s-system'
      const there = `/namespaces/${frrk8sNamespace}/`
      let now = 0
      await using fake = await fakeCluster({ frrk8sNamespace, clock: () => now }, (given) => {
        const { server, put, path } = given
        put('BGPPeer', 'here', { spec: { myASN: 1, peerASN: 2, peerAddress: '192.0.2.1' } })
        put('FRRConfiguration', 'here', {})
        for (const kind of ['FRRConfiguration', 'Secret'] as const) {
          const { apiVersion } = RESOURCES[kind]
          const metadata = { name: 'there', namespace: frrk8sNamespace }
          const at = path(kind).replace(`/namespaces/${NAMESPACE}/`, there)
          server.put(at, { apiVersion, kind, metadata })
        }
        server.intercept = (asked, response) => {
          if (isAllowed || !asked.path.includes(there)) return false
          reject(response, 403, 'Forbidden', 'no')
          return true
        }
      })
      const { cluster, server } = fake
      await cluster.ready
      const read = ['FRRConfiguration/there', 'Secret/there']
      assert.deepEqual(taken(fake), ['BGPPeer/here', ...(isAllowed ? read : [])])
      const mayExist = (namespace: string) =>
        cluster.isUnread({ kind: 'Secret', namespace, name: 'there' })
      assert.deepEqual([mayExist(frrk8sNamespace), mayExist(NAMESPACE)], [!isAllowed, false])
      now = LASTING_MS
      const forbidden = ['frrconfigurations', 'secrets'].map(
        (one) => `${one} in ${frrk8sNamespace}`,
      )
      const problems = () => cluster.problems().map(({ name, severity }) => [name, severity])
      const warnings = forbidden.map((name) => [name, 'warning'])
      await eventually(() => assert.deepEqual(problems(), isAllowed ? [] : warnings))
      server.intercept = () => false
      if (!isAllowed) await next(fake, ...read)
      assert.equal(mayExist(frrk8sNamespace), false)
      await eventually(() => assert.deepEqual(problems(), []))
    })
  }

  const nodeState = (lastConversionResult: string): StatusObject => ({
    apiVersion: 'frrk8s.metallb.io/v1beta1',
    kind: 'FRRNodeState',
    metadata: { name: 'n1', labels: OURS },
    status: { lastConversionResult },
  })

  test('a FRRNodeState belongs to its node, and is not created again while another program deletes it', async () => {
    await using fake = await fakeCluster({ component: 'speaker' }, ({ put }) =>
      put('Node', 'n1', {}, { uid: 'of-n1' }),
    )
    const { cluster, server } = fake
    await cluster.ready
    const path = fake.path('FRRNodeState', 'n1')
    assert.equal(path, '/apis/frrk8s.metallb.io/v1beta1/frrnodestates/n1')
    await writeObjects(cluster, 'FRRNodeState', OURS, [nodeState('success')])
    const { status, metadata } = server.get(path)!
    assert.deepEqual(status, { lastConversionResult: 'success' })
    const [owner] = metadata.ownerReferences as object[]
    assert.deepEqual(owner, { apiVersion: 'v1', kind: 'Node', name: 'n1', uid: 'of-n1' })
    const before = fake.writes()
    await writeObjects(cluster, 'FRRNodeState', OURS, [nodeState('success')])
    assert.deepEqual(fake.writes(), before, 'an equal state is not written')
    server.remove(path)
    await writeObjects(cluster, 'FRRNodeState', OURS, [nodeState('failed: a')])
    await writeObjects(cluster, 'FRRNodeState', OURS, [nodeState('failed: b')])
    assert.equal(fake.writes()['POST frrnodestates'], 1)
    assert.equal(server.get(path), undefined)
    assert.deepEqual([cluster.problems(), fake.errors], [[], []])
  })

  test('a FRRNodeState that is deleted before its status is written is no failure', async () => {
    await using fake = await fakeCluster({ component: 'speaker' }, ({ server }) => {
      server.intercept = ({ method, path }) => {
        if (method === 'PATCH') server.remove(path.replace('/status', ''))
        return false
      }
    })
    await fake.cluster.ready
    await writeObjects(fake.cluster, 'FRRNodeState', OURS, [nodeState('success')])
    assert.deepEqual([fake.cluster.problems(), fake.errors], [[], []])
  })

  test('a speaker without FRRConfigurations asks once for its FRRNodeState, and removes an old one', async () => {
    await using fake = await fakeCluster({ component: 'speaker' })
    const { cluster, server } = fake
    await cluster.ready
    const asked = () => server.asked.filter(({ path }) => path.includes('frrnodestates')).length
    await writeObjects(cluster, 'FRRNodeState', OURS, [])
    assert.equal(asked(), 1)
    fake.put('FRRNodeState', 'n1', { status: {} }, { labels: OURS })
    await writeObjects(cluster, 'FRRNodeState', OURS, [])
    assert.equal(server.get(fake.path('FRRNodeState', 'n1')), undefined)
  })

  test('does not report the 403 of a server that has just started', async () => {
    let isStarting = false
    const sentences: string[] = []
    const onRecovered = (sentence: string) => sentences.push(sentence)
    await using fake = await fakeCluster({ onRecovered }, ({ put }) => put('Service', 'web', LB))
    const { cluster, server } = fake
    await cluster.ready
    cluster.takeChanges()
    let dirty = 0
    cluster.onChange(() => dirty++)
    isStarting = true
    await server.stop()
    await server.start()
    const asked = new Set<string>()
    server.intercept = ({ path }, response) => {
      if (isStarting) reject(response, 403, 'Forbidden', `${path} is forbidden`)
      asked.add(path)
      return isStarting
    }
    await eventually(() => assert.ok(asked.size >= 5, 'the server has rejected most kinds'))
    isStarting = false
    fake.put('Service', 'new', LB)
    await next(fake, 'Service/new')
    assert.deepEqual([cluster.problems(), fake.errors, sentences, dirty], [[], [], [], 1])
  })

  test('reports a failing write at the second attempt, and its recovery', async () => {
    let isRejected = false
    let now = 0
    const sentences: string[] = []
    const options = {
      ...({ component: 'speaker', clock: () => now } as const),
      onRecovered: (sentence: string) => sentences.push(sentence),
    }
    await using fake = await fakeCluster(options, ({ server }) => {
      server.intercept = ({ method }, response) => {
        if (!isRejected || method === 'GET') return false
        now += LASTING_MS
        reject(response, 403, 'Forbidden', 'no')
        return true
      }
    })
    const { cluster, server } = fake
    await cluster.ready
    const wanted = bgpStatus('a', ['r1'])
    await writeObjects(cluster, 'ServiceBGPStatus', OURS, [wanted])
    isRejected = true
    server.remove(fake.path('ServiceBGPStatus', 'a'))
    await eventually(() => assert.equal(fake.errors.length, 1))
    assert.match(fake.errors[0]!, /cannot write a ServiceBGPStatus: POST .*403 Forbidden/)
    assert.equal(cluster.problems()[0]?.name, 'servicebgpstatuses/status')
    isRejected = false
    await eventually(() =>
      assert.deepEqual(sentences, ['servicebgpstatuses/status (403) answers again']),
    )
    assert.deepEqual([fake.errors.length, cluster.problems()], [1, []])
  })

  test('reports an outage once, keeps all objects, and counts it as no problem', async () => {
    const sentences: string[] = []
    const onRecovered = (sentence: string) => sentences.push(sentence)
    await using fake = await fakeCluster({ onRecovered, component: 'speaker' }, ({ put }) =>
      put('Service', 'web', LB),
    )
    const { cluster, server } = fake
    await cluster.ready
    await writeObjects(cluster, 'ServiceBGPStatus', OURS, [])
    cluster.takeChanges()
    await server.stop()
    await eventually(() => assert.equal(fake.errors.length, 1))
    assert.match(fake.errors[0]!, /ECONN.*; what was known stays in force/)
    assert.deepEqual(cluster.takeChanges(), [])
    assert.deepEqual(cluster.problems(), [])
    server.remove(fake.path('Service', 'web'))
    fake.put('Service', 'new', LB)
    await server.start()
    await next(fake, '-Service/web', 'Service/new')
    await eventually(() => assert.deepEqual(sentences, ['the API server answers again']))
    assert.equal(fake.errors.length, 1)
  })

  test('reports an expired version as a note, not as an error', async () => {
    const notes: string[] = []
    await using fake = await fakeCluster({ onNote: (note) => notes.push(note) }, ({ put }) =>
      put('Service', 'web', LB),
    )
    const { cluster, server } = fake
    await cluster.ready
    taken(fake)
    fake.put('Node', 'n1', {})
    await next(fake, 'Node/n1')
    server.forget()
    server.endWatches('/api/v1/services', 'close')
    fake.put('Service', 'new', LB)
    await next(fake, 'Service/new')
    assert.match(notes.join(), /^services are listed again: Expired: too old$/)
    assert.deepEqual([fake.errors, cluster.problems()], [[], []])
  })
})
