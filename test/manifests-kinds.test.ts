// Compares the manifests with the table of kinds in src/api/kinds.ts, so that a new kind cannot miss one of them.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { V1PolicyRule, V1ValidatingWebhook } from '@kubernetes/client-node'
import { type KindDescriptor, type KindUser, parseApiVersion } from '../src/api/kind-descriptor.ts'
import { CONFIGURATION_KINDS, CUSTOM_KINDS, KINDS } from '../src/api/kinds.ts'
import { homeNamespacesOf } from '../src/config/objects.ts'
import { reviewPathOf } from '../src/webhook/server.ts'
import {
  installed,
  kustomizations,
  type Manifest,
  manifestsIn,
} from './support/installation/manifests.ts'

const groupOf = ({ apiVersion }: KindDescriptor): string => parseApiVersion(apiVersion).group

/** Fails with the names of the kinds. */
function assertNone(kinds: readonly KindDescriptor[], mistake: string): void {
  assert.ok(kinds.length === 0, `${mistake} ${kinds.map(({ kind }) => kind).join(', ')}`)
}

function allows(
  roles: readonly Manifest[],
  descriptor: KindDescriptor,
  verbs: readonly string[],
  resource = descriptor.plural,
): boolean {
  const { scope, onlyName = '' } = descriptor
  const rules = roles
    .filter(({ kind }) => kind === 'ClusterRole' || (kind === 'Role' && !scope))
    .flatMap(({ object }) => object.rules as V1PolicyRule[])
    .filter(
      (rule) => rule.apiGroups?.includes(groupOf(descriptor)) && rule.resources?.includes(resource),
    )
    .filter(({ resourceNames }) => resourceNames?.includes(onlyName) ?? true)
  return verbs.every((verb) => rules.some((rule) => rule.verbs.includes(verb)))
}

function assertReadsExactly(
  roles: readonly Manifest[],
  kinds: readonly KindDescriptor[],
  isRead: (descriptor: KindDescriptor) => boolean,
): void {
  const files = [...new Set(roles.map(({ path }) => path))].join(' or ')
  const mayRead = (descriptor: KindDescriptor) => allows(roles, descriptor, ['list', 'watch'])
  assertNone(
    kinds.filter((kind) => isRead(kind) && !mayRead(kind)),
    `${files} must allow list and watch for`,
  )
  assertNone(
    kinds.filter((kind) => !isRead(kind) && mayRead(kind)),
    `${files} needlessly allows list and watch for`,
  )
}

const rolesOf = (user: KindUser): Manifest[] =>
  manifestsIn(`manifests/${user}/*.yaml`).filter(({ kind }) => kind.endsWith('Role'))

/** The controller reads these kinds of the speaker only with `--service-conditions`. */
const FOR_CONDITIONS = ['EndpointSlice', 'ServiceBGPStatus', 'ServiceL2Status', 'BGPSessionState']

for (const component of ['controller', 'speaker'] as const) {
  const isRead = ({ readers }: KindDescriptor) => readers.includes(component)

  test(`the ${component} may list and watch the kinds that it reads, and no others`, () => {
    assertReadsExactly(
      rolesOf(component),
      KINDS,
      // A speaker finds the others by their Pods.
      (kind) => isRead(kind) || [...FOR_CONDITIONS, 'Pod'].includes(kind.kind),
    )
  })

  test(`the ${component} may write its status kinds`, () => {
    const roles = rolesOf(component)
    const mayWrite = (descriptor: KindDescriptor) =>
      allows(roles, descriptor, ['get', 'create', 'patch', 'delete']) &&
      allows(roles, descriptor, ['patch'], `${descriptor.plural}/status`)
    const written = KINDS.filter(isRead).filter(({ role }) => role === 'status')
    assertNone(
      written.filter((kind) => !mayWrite(kind)),
      `manifests/${component} must allow writing`,
    )
  })

  test(`the ${component} may read the kinds of frr-k8s in a namespace of their own`, () => {
    const roles = manifestsIn('manifests/frr-k8s-namespace/*.yaml').filter(
      ({ name }) => name === `ferrule-${component}`,
    )
    const isThere = ({ kind }: KindDescriptor) =>
      homeNamespacesOf(kind, { namespace: 'here', frrk8sNamespace: 'there' }).includes('there')
    assertReadsExactly(roles, KINDS, (kind) => isRead(kind) && isThere(kind))
  })
}

test('the operator may list and watch the custom kinds that it reads, and no others', () => {
  assertReadsExactly(rolesOf('operator'), CUSTOM_KINDS, ({ readers }) =>
    readers.includes('operator'),
  )
})

test('the installation has the CRD of every custom kind', () => {
  const { path, resources } = kustomizations().find(({ dir }) => dir === 'manifests')!
  const isListed = (kind: KindDescriptor) =>
    resources.includes(`crds/${groupOf(kind)}_${kind.plural}.yaml`)
  assertNone(
    CUSTOM_KINDS.filter((kind) => !isListed(kind)),
    `${path} must list the CRD of`,
  )
})

test('the API server sends every configuration kind to its path of the webhook', () => {
  const { path, object } = installed().find(
    ({ kind }) => kind === 'ValidatingWebhookConfiguration',
  )!
  const webhooks: V1ValidatingWebhook[] = object.webhooks
  for (const descriptor of CONFIGURATION_KINDS) {
    const reviewPath = reviewPathOf(descriptor)
    const webhook = webhooks.find(({ clientConfig }) => clientConfig.service?.path === reviewPath)
    assert.ok(webhook, `${path} must have a webhook with the path ${reviewPath}`)
    const { group, version } = parseApiVersion(descriptor.apiVersion)
    assert.partialDeepStrictEqual(webhook.rules, [
      {
        apiGroups: [group],
        apiVersions: [version],
        resources: [descriptor.plural],
        operations: ['CREATE', 'UPDATE'],
      },
    ])
  }
  assert.deepEqual(
    webhooks.slice(CONFIGURATION_KINDS.length).map(({ rules }) => rules?.[0]?.operations),
    [['DELETE']],
  )
})
