import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { type InstalledObject, installKey, type KubeObject, OPERATOR_LABEL } from './kube-object.ts'
import {
  type AppliedDigests,
  type InstallState,
  objectDigest,
  planInstall,
  withOwner,
} from './plan.ts'

const UID = 'uid-of-metallb'
const owners = {
  metallb: {
    apiVersion: 'metallb.io/v1beta1',
    kind: 'MetalLB',
    name: 'metallb',
    uid: UID,
    controller: true,
  },
  namespace: {
    apiVersion: 'v1',
    kind: 'Namespace',
    name: 'metallb-system',
    uid: 'uid-of-namespace',
  },
}
const built = (kind: string, name: string, data: object = {}): KubeObject => {
  const namespace = kind === 'ValidatingWebhookConfiguration' ? {} : { namespace: 'metallb-system' }
  return { apiVersion: 'v1', kind, metadata: { name, ...namespace }, data }
}
const wanted = (...objects: KubeObject[]) => objects.map((one) => withOwner(one, owners))
const keys = (objects: readonly InstalledObject[]) => objects.map(installKey)

/** A cluster that carries out each plan completely. */
class Cluster implements InstallState {
  readonly installed = new Map<string, InstalledObject>()
  readonly applied = new Map<string, AppliedDigests>()
  #version = 0

  put(object: InstalledObject): InstalledObject {
    const metadata = { ...object.metadata, resourceVersion: `${++this.#version}` }
    const stored = { ...object, metadata }
    this.installed.set(installKey(object), stored)
    return stored
  }

  pass(objects: readonly InstalledObject[], isInstalled = true) {
    const steps = planInstall(objects, this, isInstalled ? UID : undefined)
    for (const one of steps.apply) {
      const stored = objectDigest(this.put(one))
      this.applied.set(installKey(one), { sent: objectDigest(one), stored })
    }
    for (const one of steps.remove) this.installed.delete(installKey(one))
    return steps
  }
}

const CONFIG = built('ConfigMap', 'frr-startup', { daemons: 'bgpd=yes' })
const HOOKS = built('ValidatingWebhookConfiguration', 'metallb-webhook-configuration')

test('every object gets the label of the operator and an owner', () => {
  const [config, hooks] = wanted(CONFIG, HOOKS)
  assert.deepEqual(config?.metadata.labels, OPERATOR_LABEL)
  assert.deepEqual(config?.metadata.ownerReferences, [owners.metallb])
  assert.deepEqual(hooks?.metadata.ownerReferences, [owners.namespace])
})

test('after an apply there is nothing to do', () => {
  const server = new Cluster()
  assert.deepEqual(keys(server.pass(wanted(CONFIG, HOOKS)).apply), keys(wanted(CONFIG, HOOKS)))
  const again = server.pass(wanted(CONFIG, HOOKS))
  assert.deepEqual(again, { adopt: [], apply: [], remove: [] })
})

for (const [name, change, isRestored] of [
  ['a field is changed', { data: { daemons: 'bgpd=no' } }, true],
  ['a label is removed', { metadata: { ...CONFIG.metadata, labels: {} } }, true],
  ['a status is written', { status: { replicas: 1 } }, false],
] as const) {
  test(`${name}: ${isRestored ? 'applied again' : 'nothing to do'}`, () => {
    const server = new Cluster()
    server.pass(wanted(CONFIG))
    server.put({ ...server.installed.get(installKey(CONFIG))!, ...change })
    assert.deepEqual(
      keys(server.pass(wanted(CONFIG)).apply),
      isRestored ? [installKey(CONFIG)] : [],
    )
  })
}

test('the rollout counter of Kubernetes is no change', () => {
  const server = new Cluster()
  server.pass(wanted(CONFIG))
  const stored = server.installed.get(installKey(CONFIG))!
  const annotations = { 'deployment.kubernetes.io/revision': '2' }
  server.put({ ...stored, metadata: { ...stored.metadata, annotations, generation: 7 } })
  assert.deepEqual(server.pass(wanted(CONFIG)).apply, [])
})

test('a deleted object is created again', () => {
  const server = new Cluster()
  server.pass(wanted(CONFIG))
  server.installed.clear()
  assert.deepEqual(keys(server.pass(wanted(CONFIG)).apply), [installKey(CONFIG)])
})

test('without a MetalLB object the operator removes cluster-scoped objects; Kubernetes removes the rest', () => {
  const server = new Cluster()
  server.pass(wanted(CONFIG, HOOKS))
  assert.deepEqual(keys(server.pass([], false).remove), [installKey(HOOKS)])
  assert.deepEqual(server.pass([], false).remove, [])
})

const foreign = (
  owner: object | undefined,
  labels: Record<string, string> = {},
): InstalledObject => {
  const ownerReferences = owner ? [owner as (typeof owners)['metallb']] : []
  const metadata = { name: 'frr-k8s', namespace: 'metallb-system', labels, ownerReferences }
  return { apiVersion: 'apps/v1', kind: 'DaemonSet', metadata }
}
for (const [name, object, isRemoved] of [
  ['installed by MetalLB’s operator for the same object', foreign(owners.metallb), true],
  ['installed for a deleted MetalLB object', foreign({ ...owners.metallb, uid: 'another' }), false],
  [
    'owned by the MetalLB object, but not controlled',
    foreign({ ...owners.metallb, controller: false }),
    false,
  ],
  ['of a user', foreign(undefined), false],
  ['of a user, with the label of the operator', foreign(undefined, OPERATOR_LABEL), false],
] as const) {
  test(`an unwanted object ${isRemoved ? 'is removed' : 'stays'}: ${name}`, () => {
    const server = new Cluster()
    server.put(object)
    assert.deepEqual(
      keys(server.pass(wanted(CONFIG)).remove),
      isRemoved ? [installKey(object)] : [],
    )
  })
}

test('an object that another client installed is taken over once, before the first apply', () => {
  const server = new Cluster()
  const fieldsV1 = { 'f:data': { 'f:daemons': {} } }
  const managedFields = [{ manager: 'kubectl', operation: 'Update', apiVersion: 'v1', fieldsV1 }]
  server.put({ ...CONFIG, metadata: { ...CONFIG.metadata, managedFields } })
  const first = server.pass(wanted(CONFIG))
  assert.deepEqual(
    [keys(first.adopt), keys(first.apply)],
    [[installKey(CONFIG)], [installKey(CONFIG)]],
  )
  const edited = server.installed.get(installKey(CONFIG))!
  server.put({ ...edited, metadata: { ...edited.metadata, managedFields }, data: {} })
  const second = server.pass(wanted(CONFIG))
  assert.deepEqual([keys(second.adopt), keys(second.apply)], [[], [installKey(CONFIG)]])
})

const names = fc.constantFrom('a', 'b', 'c', 'd')
const kinds = fc.constantFrom('ConfigMap', 'Service', 'ValidatingWebhookConfiguration')
const objects = fc.uniqueArray(
  fc.tuple(kinds, names, fc.dictionary(names, fc.string(), { maxKeys: 2 })),
  { selector: ([kind, name]) => `${kind}/${name}` },
)

test('from any state one pass completes the installation, a second finds nothing to do, and users’ objects stay', async () => {
  await fc.assert(
    fc.property(fc.array(objects, { minLength: 1, maxLength: 4 }), objects, (story, users) => {
      const server = new Cluster()
      const own = users.map(([kind, name, data]) => built(kind, `users-${name}`, data))
      for (const one of own) server.put(one)
      for (const chapter of story) {
        const all = wanted(...chapter.map(([kind, name, data]) => built(kind, name, data)))
        server.pass(all)
        assert.deepEqual(server.pass(all), { adopt: [], apply: [], remove: [] })
        const left = new Set([...all, ...own].map(installKey))
        assert.deepEqual(new Set(server.installed.keys()), left)
      }
    }),
  )
})
