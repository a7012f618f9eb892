// Checks manifests/operator: the Pod and the account have only permissions that they need, each
// with a comment that explains it, and both ways to install the operator create the same objects.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { V1Deployment, V1PolicyRule } from '@kubernetes/client-node'
import { parseAllDocuments } from 'yaml'
import { help } from '../src/cmd/operator.ts'
import { readBase } from '../src/operator/base.ts'
import { installKey, isOperated, type KubeObject } from '../src/operator/kube-object.ts'
import { buildObjects } from '../src/operator/objects.ts'
import { onlyFlags } from '../src/program/flags.ts'
import { silentRules } from './support/installation/manifests.ts'
import { find, read } from './support/repository/source.ts'

const objectsIn = (path: string) =>
  parseAllDocuments(read(path)).map((one) => one.toJS() as KubeObject)
const PATHS = find('manifests/operator/*.yaml').filter(
  (path) => !path.endsWith('kustomization.yaml'),
)
const OWN = PATHS.flatMap(objectsIn)
const INSTALLED = buildObjects(readBase(), {})
const deployment = OWN.find(({ kind }) => kind === 'Deployment') as unknown as V1Deployment
const pod = deployment.spec!.template.spec!
const [container] = pod.containers

test('every RBAC rule has a comment and no wildcard', () => {
  const roles = OWN.filter(({ kind }) => kind.endsWith('Role'))
  assert.equal(roles.length, 3)
  assert.deepEqual(PATHS.flatMap(silentRules), [])
  for (const rule of roles.flatMap(({ rules }) => rules as V1PolicyRule[])) {
    const { apiGroups = [], resources = [], verbs } = rule
    assert.doesNotMatch(
      [...apiGroups, ...resources, ...verbs].join(' '),
      /\*|escalate|bind|impersonate/,
    )
    assert.ok(
      !apiGroups.includes('rbac.authorization.k8s.io'),
      'the operator must not change permissions',
    )
  }
})

test('the operator may create and change only the objects that it installs', () => {
  const rules = OWN.flatMap(({ rules = [] }) => rules as V1PolicyRule[])
  const named = rules
    .filter(({ verbs }) => verbs.includes('create') && verbs.includes('patch'))
    .flatMap(({ resources = [], resourceNames = [] }) =>
      resources.flatMap((resource) => resourceNames.map((name) => `${resource}/${name}`)),
    )
  const made = INSTALLED.filter(isOperated).map(
    ({ kind, metadata }) => `${kind.toLowerCase()}s/${metadata.name}`,
  )
  const onOpenShift = 'securitycontextconstraints/ferrule-speaker'
  const inMove = ['networkpolicies/controller', 'secrets/memberlist']
  assert.deepEqual(named.toSorted(), [...made, onOpenShift, ...inMove].toSorted())
})

test('the operator runs as the user nobody and cannot change its image', () => {
  assert.partialDeepStrictEqual(pod, {
    securityContext: {
      runAsNonRoot: true,
      runAsUser: 65534,
      seccompProfile: { type: 'RuntimeDefault' },
    },
  })
  assert.deepEqual([pod.hostNetwork, pod.hostPID, pod.hostIPC], [undefined, undefined, undefined])
  assert.deepEqual(container!.securityContext, {
    allowPrivilegeEscalation: false,
    readOnlyRootFilesystem: true,
    capabilities: { drop: ['ALL'] },
  })
  assert.deepEqual(Object.keys(container!.resources!.requests!).toSorted(), ['cpu', 'memory'])
  assert.equal(container!.resources!.limits!.cpu, undefined)
})

test('the flags and variables of the operator are valid, and its probes use its port', () => {
  const [command, ...args] = container!.args!
  assert.equal(command, 'operator')
  const env = Object.fromEntries(container!.env!.map(({ name, value = 'a' }) => [name, value]))
  const flags = onlyFlags(help.flags, args, env)
  assert.partialDeepStrictEqual(flags, {
    namespace: 'a',
    controllerImage: 'ferrule:dev',
    speakerImage: 'ferrule:dev',
    frrImage: 'ferrule-frr:dev',
    port: 8080,
  })
  const [port] = container!.ports!
  assert.equal(port!.containerPort, flags.port)
  for (const { httpGet } of [container!.livenessProbe!, container!.readinessProbe!]) {
    assert.equal(httpGet!.port, port!.name)
  }
})

test('operator.yaml contains the namespace, the CRDs, all accounts and permissions, and the operator', () => {
  const beside = INSTALLED.filter((one) => !isOperated(one))
  assert.deepEqual(
    objectsIn('manifests/operator.yaml').map(installKey).toSorted(),
    [...beside, ...OWN].map(installKey).toSorted(),
  )
})
