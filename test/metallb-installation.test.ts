// The effect of Ferrule's manifests on a plain MetalLB installation: which objects they replace,
// and which remain. test/kube/suites/metallb-replacement.ts asks an API server.
import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { installed, type Manifest } from './support/installation/manifests.ts'
import { type MetallbObject, metallbInstallation } from './support/metallb/installation.ts'

const nameOf = ({ kind, metadata }: MetallbObject) =>
  [kind, metadata.namespace, metadata.name].filter(Boolean).join(' ')
const FERRULE = new Map(installed().map((one): [string, Manifest] => [nameOf(one.object), one]))
const METALLB = metallbInstallation()

suite('Ferrule installed over MetalLB', () => {
  test('Ferrule replaces every object of MetalLB except one Role and its binding', () => {
    assert.deepEqual(METALLB.filter((one) => !FERRULE.has(nameOf(one))).map(nameOf), [
      'Role metallb-system pod-lister',
      'RoleBinding metallb-system pod-lister',
    ])
  })

  test('Ferrule adds these objects, apart from CRDs', () => {
    const known = new Set(METALLB.map(nameOf))
    const added = [...FERRULE.keys()].filter((name) => !known.has(name))
    assert.deepEqual(
      added.filter((name) => !name.startsWith('CustomResourceDefinition')).toSorted(),
      [
        'PodDisruptionBudget metallb-system controller',
        'Role metallb-system speaker',
        'RoleBinding metallb-system speaker',
        'Service metallb-system controller-monitor-service',
        'Service metallb-system speaker-monitor-service',
      ],
    )
  })
})
