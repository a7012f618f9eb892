import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import type { FieldTree, InstalledObject, ManagedFields } from './kube-object.ts'
import { FIELD_MANAGER, formerManagers, takeOverFields } from './takeover.ts'

const wrote = (manager: string, fieldsV1: FieldTree, more: ManagedFields = {}): ManagedFields => ({
  manager,
  operation: 'Update',
  apiVersion: 'apps/v1',
  fieldsType: 'FieldsV1',
  fieldsV1,
  ...more,
})
const object = (managedFields: ManagedFields[], kind = 'DaemonSet'): InstalledObject => ({
  apiVersion: 'apps/v1',
  kind,
  metadata: { name: 'speaker', namespace: 'metallb-system', managedFields },
})
const container = (name: string) => ({ 'f:containers': { [`k:{"name":"${name}"}`]: { '.': {} } } })
const spec = (fields: FieldTree) => ({ 'f:spec': fields })
const own = (fieldsV1: FieldTree) => wrote(FIELD_MANAGER, fieldsV1, { operation: 'Apply' })

test('the operator takes over fields that a person applied', () => {
  const before = [own(spec(container('speaker'))), wrote('kubectl', spec(container('reloader')))]
  const both = { ...container('speaker')['f:containers'], ...container('reloader')['f:containers'] }
  assert.deepEqual(takeOverFields(object(before)), [own(spec({ 'f:containers': both }))])
})

test('labels and annotations of the object stay with their manager', () => {
  const metadata = { 'f:metadata': { 'f:annotations': { 'f:team': {} } } }
  const before = wrote('helm', { ...metadata, ...spec({ 'f:replicas': {} }) })
  assert.deepEqual(takeOverFields(object([before])), [
    { ...before, fieldsV1: metadata },
    own(spec({ 'f:replicas': {} })),
  ])
})

test('nobody owns the values that the controller fills in', () => {
  const secret = object([wrote('rotator', { 'f:data': { 'f:tls.key': {} } })], 'Secret')
  assert.equal(takeOverFields(secret), undefined)
  const hook = (fields: FieldTree) => ({
    'f:webhooks': { 'k:{"name":"a"}': { 'f:clientConfig': fields } },
  })
  const before = [wrote('controller', hook({ 'f:caBundle': {}, 'f:service': {} }))]
  assert.deepEqual(takeOverFields(object(before, 'ValidatingWebhookConfiguration')), [
    own(hook({ 'f:service': {} })),
  ])
})

for (const [name, entries] of [
  ['the operator is the only manager', [own(spec({ 'f:replicas': {} }))]],
  ['a status', [wrote('kubelet', { 'f:status': {} }, { subresource: 'status' })]],
  [
    'values that Kubernetes computes',
    [wrote('kube-controller-manager', spec({ 'f:replicas': {} }))],
  ],
  ['fields of an old API version', [wrote('a', spec({}), { apiVersion: 'apps/v1beta2' })]],
  ['no managedFields', []],
] as const) {
  test(`nothing to take over: ${name}`, () => {
    assert.equal(takeOverFields(object([...entries])), undefined)
  })
}

test('the log names the former managers', () => {
  const entries = [
    wrote('kubectl', {}),
    wrote('helm', {}),
    wrote('kubectl', {}, { operation: 'Apply' }),
  ]
  const status = wrote('kube-controller-manager', {}, { subresource: 'status' })
  assert.deepEqual(formerManagers(object([...entries, status])), ['helm', 'kubectl'])
})

const keys = fc.constantFrom(
  '.',
  'f:a',
  'f:metadata',
  'f:caBundle',
  'k:{"name":"a"}',
  'f:__proto__',
)
const treesOf = (depth: number): fc.Arbitrary<FieldTree> =>
  depth === 0 ? fc.constant({}) : fc.dictionary(keys, treesOf(depth - 1), { maxKeys: 3 })

/** All paths of a tree. */
const pathsIn = (tree: FieldTree, at = ''): string[] =>
  Object.entries(tree).flatMap(([key, one]) => [`${at}/${key}`, ...pathsIn(one, `${at}/${key}`)])

test('a takeover loses no field, leaves others only metadata, and is complete', async () => {
  await fc.assert(
    fc.property(fc.array(treesOf(4), { maxLength: 4 }), (written) => {
      const entries = written.map((fields, index) => wrote(`manager-${index}`, fields))
      const after = takeOverFields(object(entries))
      if (!after) return
      const paths = (list: readonly ManagedFields[]) =>
        new Set(list.flatMap(({ fieldsV1 = {} }) => pathsIn(fieldsV1)))
      const isOwn = ({ manager }: ManagedFields) => manager === FIELD_MANAGER
      const bundles = [...paths(entries)].filter((path) => path.includes('f:caBundle'))
      const kept = paths(entries).difference(new Set(bundles))
      assert.deepEqual([...kept.difference(paths(after))], [])
      for (const path of paths(after.filter((one) => !isOwn(one))))
        assert.match(path, /^\/f:metadata/)
      assert.equal(takeOverFields(object(after)), undefined)
    }),
  )
})
