// A cluster as the source of objects, at a real API server: the contract of every source, and situations that only an
// API server can cause. It loses its history, becomes unreachable, or rejects a write; other clients write at the same
// time; or permissions are missing.
import assert from 'node:assert/strict'
import { before, test } from 'node:test'
import type { RawObject } from '../../../src/api/kinds.ts'
import { printProblem } from '../../../src/config/problem.ts'
import { kubeconfigAccess } from '../../../src/kube/client/access.ts'
import { isStatus } from '../../../src/kube/client/api-error.ts'
import { type Client, openClient } from '../../../src/kube/client/client.ts'
import { printExact } from '../../../src/kube/client/exact-json.ts'
import { pathOf, RESOURCES, type ServedKind } from '../../../src/kube/client/resources.ts'
import {
  type Cluster,
  type ClusterOptions,
  openCluster,
} from '../../../src/kube/cluster/cluster.ts'
import { openLease } from '../../../src/kube/lease/lease.ts'
import { openEvents } from '../../../src/kube/write/events.ts'
import { writeObjects, writeServices } from '../../support/api-server/settled-writes.ts'
import {
  poolOf,
  Reader,
  sourceContract,
  webService,
} from '../../support/api-server/source-contract.ts'
import { eventually } from '../../support/harness/eventually.ts'
import { NAMESPACE } from '../../support/objects/build.ts'
import type { ApiServer } from '../support/api-server.ts'
import { Gate } from '../support/gate.ts'
import type { SharedServer } from '../support/shared-server.ts'

export const CONTROLLER = 'system:serviceaccount:metallb-system:controller'
const SOON_MS = 60_000
const NODE_LABELS = { 'metallb.io/node': 'n1' }
const bgpStatus = {
  apiVersion: 'metallb.io/v1beta1',
  kind: 'ServiceBGPStatus',
  status: { node: 'n1', serviceName: 'web', serviceNamespace: 'default', peers: ['r1'] },
  metadata: { name: 'our-web', namespace: NAMESPACE, labels: NODE_LABELS },
}
/** The names that MetalLB uses. */
const REPORTERS = [
  {
    component: 'controller',
    name: 'controller',
    type: 'poolReconcilerValid',
    manager: 'poolReconciler',
  },
  {
    component: 'speaker',
    name: 'speaker-n1',
    type: 'configReconcilerValid',
    manager: 'configReconciler',
  },
] as const

export function sourceSuite(shared: () => SharedServer): void {
  let server: ApiServer
  let admin: Client
  before(() => {
    ;({ server, admin } = shared())
  })

  const pathTo = (kind: ServedKind, name?: string) => {
    const namespace = kind === 'Service' || kind === 'EndpointSlice' ? 'default' : NAMESPACE
    return pathOf(RESOURCES[kind], { namespace, ...(name === undefined ? {} : { name }) })
  }
  const put = async (body: RawObject): Promise<void> => {
    const path = pathTo(body.kind as ServedKind, body.metadata.name)
    const query = { fieldManager: 'test', force: true }
    await admin.request({ method: 'PATCH', path, patch: 'apply', query, body })
  }
  const remove = async (kind: ServedKind, name: string): Promise<void> => {
    await admin.request({ method: 'DELETE', path: pathTo(kind, name) })
  }
  const read = async (kind: ServedKind, name: string): Promise<StoredObject | undefined> => {
    try {
      return await admin.request<StoredObject>({ path: pathTo(kind, name), exact: true })
    } catch (error) {
      if (isStatus(error, 404)) return undefined
      throw error
    }
  }
  const clean = async (): Promise<void> => {
    for (const kind of ['Service', 'IPAddressPool', 'ServiceBGPStatus'] as const) {
      const { items } = await admin.request<{ items: RawObject[] }>({ path: pathTo(kind) })
      const created = items.filter(({ metadata }) => metadata.name.startsWith('our'))
      for (const { metadata } of created) await remove(kind, metadata.name)
    }
  }

  async function open(
    options: Partial<ClusterOptions> = {},
    user?: string,
    gate?: Gate,
  ): Promise<Opened> {
    const { kubeconfig } = await server.access(user)
    const access = await kubeconfigAccess(kubeconfig)
    const place = gate ? new URL(`https://127.0.0.1:${gate.port}`) : access.server
    const client = openClient({ ...access, server: place })
    const errors: string[] = []
    const cluster = openCluster({
      client,
      component: 'controller',
      namespace: NAMESPACE,
      onError: ({ message }) => errors.push(message),
      ...options,
    })
    return {
      cluster,
      client,
      errors,
      [Symbol.asyncDispose]: async () => {
        await cluster[Symbol.asyncDispose]()
        client[Symbol.dispose]()
      },
    }
  }

  sourceContract('a real cluster', async (objects) => {
    await clean()
    for (const object of objects) await put(object)
    const opened = await open()
    return {
      source: opened.cluster,
      put,
      remove: (kind, name) => remove(kind as ServedKind, name),
      status: async (kind, name) => {
        const object = await read(kind as ServedKind, name)
        return object && printExact(object.status)
      },
      [Symbol.asyncDispose]: () => opened[Symbol.asyncDispose](),
    }
  })

  test('after etcd is compacted during a broken watch, the source reports changed objects and no others', async () => {
    await clean()
    for (const name of ['our-a', 'our-b', 'our-c']) await put(webService(name))
    await using gate = await new Gate(Number(new URL(server.url).port)).open()
    const sentences: string[] = []
    const onRecovered = (sentence: string) => sentences.push(sentence)
    await using opened = await open({ onRecovered }, undefined, gate)
    const { cluster, errors } = opened
    await cluster.ready
    const reader = new Reader(cluster)
    await reader.knows('our-a', 'our-b', 'our-c')
    await gate.shut()
    await eventually(() => assert.equal(errors.length, 1), SOON_MS)
    await remove('Service', 'our-a')
    await put(webService('our-b', 81))
    await put(webService('our-d'))
    await server.forget()
    assert.deepEqual(reader.take(), [], 'the source keeps the objects that it has')
    await gate.open()
    const changed: string[] = []
    await eventually(() => {
      changed.push(...reader.take())
      assert.deepEqual(changed.sort(), ['our-a', 'our-b', 'our-d'])
    }, SOON_MS)
    assert.deepEqual(reader.names, ['our-b', 'our-c', 'our-d'])
    assert.equal(reader.service('our-b')?.spec.ports[0]?.port, 81)
    await eventually(() => assert.deepEqual(sentences, ['the API server answers again']), SOON_MS)
    assert.deepEqual([errors.length, cluster.problems()], [1, []])
    await put(webService('our-e'))
    await eventually(() => assert.deepEqual(reader.take(), ['our-e']))
  })

  test('after etcd is restored from a backup, the source and its status objects follow the restored cluster', async () => {
    await clean()
    for (const name of ['our-a', 'our-b']) await put(webService(name))
    const restore = await server.backUp()
    await using opened = await open({ component: 'speaker' })
    const { cluster } = opened
    await cluster.ready
    const reader = new Reader(cluster)
    await writeObjects(cluster, 'ServiceBGPStatus', NODE_LABELS, [bgpStatus])
    // Versions must count further than the API server itself counts at its start.
    for (let port = 1; port <= 100; port++) await put(webService('our-b', port))
    await put(webService('our-later'))
    await eventually(() => {
      reader.take()
      assert.equal(reader.service('our-b')?.spec.ports[0]?.port, 100)
      assert.deepEqual(reader.names, ['our-a', 'our-b', 'our-later'])
    }, SOON_MS)

    await restore()
    await remove('Service', 'our-a')
    await put(webService('our-new'))
    await eventually(() => {
      reader.take()
      assert.deepEqual(reader.names, ['our-b', 'our-new'])
    }, SOON_MS)
    assert.equal(reader.service('our-b')?.spec.ports[0]?.port, 80)
    await eventually(async () => assert.ok(await read('ServiceBGPStatus', 'our-web')), SOON_MS)
  })

  test('a status that was planned for an older version of the Service is written only after a new plan', async () => {
    await clean()
    await put(webService('our-web'))
    await using opened = await open()
    const { cluster } = opened
    await cluster.ready
    const reader = new Reader(cluster)
    reader.take()
    const write = { key: 'default/our-web', ingress: [{ ip: '192.0.2.1' }], annotation: null }
    // The plan is older than this change, even if the source has not received the change yet.
    await put(webService('our-web', 81))
    await writeServices(cluster, [write])
    assert.deepEqual((await read('Service', 'our-web'))?.status, { loadBalancer: {} })
    await eventually(() => {
      reader.take()
      assert.equal(reader.service('our-web')?.spec.ports[0]?.port, 81)
    })
    await writeServices(cluster, [write])
    assert.match(printExact((await read('Service', 'our-web'))?.status), /192\.0\.2\.1/)
  })

  test('a default that the API server adds to a status does not cause another write', async () => {
    await clean()
    await put(webService('our-web'))
    await using opened = await open()
    const { cluster, client } = opened
    await cluster.ready
    const reader = new Reader(cluster)
    reader.take()
    await writeServices(cluster, [
      { key: 'default/our-web', ingress: [{ ip: '192.0.2.1' }], annotation: null },
    ])
    reader.take()
    const { ingress } = reader.service('our-web')!.status.loadBalancer
    // Kubernetes 1.30 and later add `ipMode`.
    assert.partialDeepStrictEqual(ingress, [{ ip: '192.0.2.1' }])
    const written = () => client.requests.get('PATCH services/status 200')
    const before = written()
    assert.ok(before)
    await writeServices(cluster, [{ key: 'default/our-web', ingress, annotation: null }])
    assert.equal(written(), before)
  })

  test('an address that the API server rejects is a problem of its Service', async () => {
    await clean()
    await put(webService('our-web'))
    await using opened = await open()
    const { cluster } = opened
    await cluster.ready
    cluster.takeChanges()
    const write = { key: 'default/our-web', ingress: [{ ip: 'nowhere' }], annotation: null }
    await writeServices(cluster, [write])
    const problems = cluster.problems().map(printProblem).join()
    assert.match(problems, /^Service default\/our-web: the API server rejects .*nowhere/)
  })

  test('status objects that a user deletes or edits are restored', async () => {
    await clean()
    await using opened = await open({ component: 'speaker' })
    await writeObjects(opened.cluster, 'ServiceBGPStatus', NODE_LABELS, [bgpStatus])
    const isRestored = async () =>
      assert.deepEqual((await read('ServiceBGPStatus', 'our-web'))?.status, bgpStatus.status)
    await isRestored()
    await remove('ServiceBGPStatus', 'our-web')
    await eventually(isRestored)
    const path = `${pathTo('ServiceBGPStatus', 'our-web')}/status`
    await admin.request({ method: 'PATCH', path, patch: 'merge', body: { status: { peers: [] } } })
    await eventually(isRestored)
  })

  for (const { component, name, type, manager } of REPORTERS) {
    test(`the ${component}'s condition belongs to ${manager} alone, also in an object of an earlier Ferrule`, async () => {
      const labels = { 'metallb.io/component-type': component }
      const stateOf = (problem: string) => ({
        apiVersion: 'metallb.io/v1beta1',
        kind: 'ConfigurationState',
        metadata: { name, namespace: NAMESPACE, labels },
        status: {
          result: problem === '' ? 'Valid' : 'Invalid',
          ...(problem === '' ? {} : { errorSummary: problem }),
          conditions: [
            {
              type,
              status: problem === '' ? 'True' : 'False',
              reason: problem === '' ? 'Reconciled' : 'ConfigurationError',
              message: problem,
              lastTransitionTime: '2026-01-02T03:04:05Z',
            },
          ],
        },
      })
      const old = stateOf('wrong')
      const path = pathTo('ConfigurationState')
      await admin.request({ method: 'POST', path, body: old })
      const body = { status: old.status }
      await admin.request({ method: 'PATCH', path: `${path}/${name}/status`, patch: 'merge', body })
      assert.deepEqual(await ownersOf(name), {
        'f:conditions': ['ferrule'],
        'f:result': ['ferrule'],
      })

      await using opened = await open({ component })
      const write = (state: typeof old) =>
        writeObjects(opened.cluster, 'ConfigurationState', labels, [state])
      for (const state of [old, stateOf('worse'), stateOf('')]) {
        await write(state)
        assert.deepEqual((await read('ConfigurationState', name))?.status, state.status)
        assert.deepEqual(await ownersOf(name), {
          'f:conditions': [manager],
          'f:result': ['ferrule'],
        })
      }
      await remove('ConfigurationState', name)
    })
  }

  /** The managers of two fields of a ConfigurationState's status. */
  async function ownersOf(name: string): Promise<Record<string, string[]>> {
    const { metadata } = (await read('ConfigurationState', name))!
    const { managedFields = [] } = metadata as { managedFields?: readonly FieldOwner[] }
    const owners = (field: string) =>
      managedFields
        .filter(({ fieldsV1 }) => field in (fieldsV1['f:status'] ?? {}))
        .map(({ manager }) => manager)
    return Object.fromEntries(['f:conditions', 'f:result'].map((one) => [one, owners(one)]))
  }

  test('the source names missing permissions, and becomes ready without a restart when it gets them', async () => {
    await clean()
    // The source reports a missing permission only after a while. This clock runs 100 times as fast.
    const clock = () => performance.now() * 100
    await using opened = await open({ clock }, CONTROLLER)
    const { cluster } = opened
    await eventually(() => assert.ok(cluster.problems().length > 0))
    const problems = () => cluster.problems().map(printProblem).join('\n')
    await eventually(() => assert.match(problems(), /API services: .*403 Forbidden: .*controller/))
    assert.doesNotMatch(problems() + opened.errors.join(), new RegExp(await tokenOf(CONTROLLER)))
    const binding = ['--clusterrole=cluster-admin', `--user=${CONTROLLER}`]
    await server.kubectl('create', 'clusterrolebinding', 'controller', ...binding)
    await cluster.ready
    assert.deepEqual(cluster.problems(), [])
  })

  test('kubectl describe shows the events of a Service', async () => {
    await put(webService('our-web'))
    const { metadata } = (await read('Service', 'our-web'))!
    await using events = openEvents({
      client: admin,
      component: 'metallb-controller',
      onError: assert.fail,
    })
    const involved = { kind: 'Service', namespace: 'default', name: 'our-web', uid: metadata.uid! }
    const message = 'address 192.0.2.1 from pool "a"'
    const event = { involved, type: 'Normal', reason: 'IPAllocated', message } as const
    for (let times = 0; times < 3; times++) events.record(event)
    await eventually(async () => {
      const shown = await server.kubectl('describe', 'service', 'our-web', '-n', 'default')
      assert.match(shown, /IPAllocated .*\(x3 over .*metallb-controller .*address 192\.0\.2\.1/)
    })
  })

  test('one of two controllers leads, and the other takes over when the first ends', async () => {
    const lease = (identity: string) =>
      openLease({
        client: admin,
        namespace: NAMESPACE,
        name: 'metallb-controller',
        identity,
        times: { leaseMs: 60_000, renewMs: 40_000, everyMs: 50, retryMs: 50 },
        onChange: () => {},
        onError: assert.fail,
      })
    const first = lease('a')
    await eventually(() => assert.ok(first.isLeading))
    await using second = lease('b')
    const path = `/apis/coordination.k8s.io/v1/namespaces/${NAMESPACE}/leases/metallb-controller`
    const readLease = () => admin.request<{ metadata: { resourceVersion: string } }>({ path })
    const { resourceVersion } = (await readLease()).metadata
    await eventually(async () => {
      assert.notEqual((await readLease()).metadata.resourceVersion, resourceVersion, 'renewed')
    })
    assert.equal(second.isLeading, false)
    await first[Symbol.asyncDispose]()
    await eventually(() => assert.ok(second.isLeading))
  })

  test('a long list is complete', async () => {
    await clean()
    const names = Array.from({ length: 30 }, (_, at) => `our-pool-${String(at).padStart(2, '0')}`)
    for (const [at, name] of names.entries()) await put(poolOf(name, `192.0.2.${at}/32`))
    await using opened = await open({ component: 'speaker' })
    await opened.cluster.ready
    assert.deepEqual(new Reader(opened.cluster).take(), names)
  })

  const tokenOf = async (user: string) => (await server.access(user)).token
}

interface FieldOwner {
  readonly manager: string
  readonly fieldsV1: { readonly 'f:status'?: object }
}

interface StoredObject extends RawObject {
  readonly metadata: RawObject['metadata'] & { readonly uid?: string }
  readonly status?: unknown
}

interface Opened extends AsyncDisposable {
  readonly cluster: Cluster
  readonly client: Client
  readonly errors: string[]
}
