// Asks a real API server what each role may do after manifests/ are installed: every verb on every kind that Ferrule
// uses, and on some kinds that it must not touch. The API server must deny everything that is not in the table.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { before, test } from 'node:test'
import type { V1SubjectAccessReview } from '@kubernetes/client-node'
import { APPLY } from '../support/api-server.ts'
import type { SharedServer } from '../support/shared-server.ts'

const MANIFESTS = join(import.meta.dirname, '../../../manifests')
const NAMESPACE = 'metallb-system'
const OTHER = 'default'
const OF_FRR_K8S = 'frr-k8s-system'
const VERBS = ['get', 'list', 'watch', 'create', 'update', 'patch', 'delete', 'deletecollection']

const READ = 'list watch'
const KEEP = 'get list watch patch'
const MIRROR = 'get list watch create patch delete'

// Columns: resource.group; namespace/name, without a namespace for the whole cluster; verbs of the controller; verbs
// of the speaker.
const TABLE = [
  ['services', OTHER, READ, READ],
  ['services/status', OTHER, 'patch', ''],
  ['nodes', '', READ, READ],
  ['nodes/status', '', '', ''],
  ['namespaces', '', READ, READ],
  ['endpointslices.discovery.k8s.io', OTHER, READ, READ],
  ['endpoints', OTHER, '', ''],
  ['events', OTHER, 'create patch', 'create patch'],

  ['ipaddresspools.metallb.io', NAMESPACE, READ, READ],
  ['addresspools.metallb.io', NAMESPACE, READ, READ],
  ['bgppeers.metallb.io', NAMESPACE, READ, READ],
  ['bgpadvertisements.metallb.io', NAMESPACE, READ, READ],
  ['l2advertisements.metallb.io', NAMESPACE, READ, READ],
  ['bfdprofiles.metallb.io', NAMESPACE, READ, READ],
  ['communities.metallb.io', NAMESPACE, READ, READ],
  ['metallbs.metallb.io', `${NAMESPACE}/metallb`, READ, READ],
  ['metallbs.metallb.io', `${NAMESPACE}/another`, '', ''],
  ['bgppeers.metallb.io', OTHER, '', ''],
  ['ipaddresspools.metallb.io/status', NAMESPACE, 'patch', ''],

  ['configurationstates.metallb.io', NAMESPACE, MIRROR, MIRROR],
  ['configurationstates.metallb.io/status', NAMESPACE, 'patch', 'patch'],
  ['servicebgpstatuses.metallb.io', NAMESPACE, 'list watch delete', MIRROR],
  ['servicebgpstatuses.metallb.io/status', NAMESPACE, '', 'patch'],
  ['servicel2statuses.metallb.io', NAMESPACE, READ, MIRROR],
  ['servicel2statuses.metallb.io/status', NAMESPACE, '', 'patch'],
  ['servicel2statuses.metallb.io', OTHER, '', ''],
  ['bgpsessionstates.frrk8s.metallb.io', NAMESPACE, READ, MIRROR],
  ['bgpsessionstates.frrk8s.metallb.io/status', NAMESPACE, '', 'patch'],
  ['bgpsessionstates.frrk8s.metallb.io', OTHER, '', ''],

  ['frrconfigurations.frrk8s.metallb.io', NAMESPACE, READ, READ],
  ['frrconfigurations.frrk8s.metallb.io', OTHER, '', ''],
  ['frrconfigurations.frrk8s.metallb.io', OF_FRR_K8S, READ, READ],
  ['frrk8sconfigurations.frrk8s.metallb.io', `${NAMESPACE}/config`, '', READ],
  ['frrk8sconfigurations.frrk8s.metallb.io', `${OF_FRR_K8S}/config`, '', READ],
  ['frrk8sconfigurations.frrk8s.metallb.io', `${OF_FRR_K8S}/another`, '', ''],
  ['frrk8sconfigurations.frrk8s.metallb.io', `${NAMESPACE}/another`, '', ''],
  ['frrnodestates.frrk8s.metallb.io', '', '', MIRROR],
  ['frrnodestates.frrk8s.metallb.io/status', '', '', 'patch'],

  ['configmaps', `${NAMESPACE}/bgpextras`, READ, READ],
  ['configmaps', `${NAMESPACE}/frr-startup`, '', ''],
  ['secrets', `${NAMESPACE}/password`, READ, READ],
  ['secrets', `${NAMESPACE}/memberlist`, 'list watch create patch', READ],
  ['secrets', `${NAMESPACE}/ferrule-hide-names`, 'list watch create patch', READ],
  ['secrets', `${NAMESPACE}/metallb-webhook-cert`, 'get list watch create patch', READ],
  ['secrets', OTHER, '', ''],
  ['secrets', OF_FRR_K8S, READ, READ],
  ['configmaps', OF_FRR_K8S, '', ''],
  ['pods', NAMESPACE, 'get list watch', 'get list watch'],
  ['pods', OTHER, '', ''],
  ['pods/exec', NAMESPACE, '', ''],
  ['deployments.apps', `${NAMESPACE}/controller`, 'get', ''],
  ['deployments.apps', `${NAMESPACE}/another`, '', ''],
  ['daemonsets.apps', NAMESPACE, '', ''],
  ['leases.coordination.k8s.io', `${NAMESPACE}/controller`, 'get create update', ''],
  ['leases.coordination.k8s.io', `${NAMESPACE}/another`, 'create', ''],
  ['leases.coordination.k8s.io', 'kube-system', '', ''],

  [
    'validatingwebhookconfigurations.admissionregistration.k8s.io',
    '/metallb-webhook-configuration',
    KEEP,
    '',
  ],
  ['validatingwebhookconfigurations.admissionregistration.k8s.io', '/another', '', ''],
  ['mutatingwebhookconfigurations.admissionregistration.k8s.io', '', '', ''],
  ['customresourcedefinitions.apiextensions.k8s.io', '/bgppeers.metallb.io', KEEP, ''],
  ['customresourcedefinitions.apiextensions.k8s.io', '/addresspools.metallb.io', KEEP, ''],
  ['customresourcedefinitions.apiextensions.k8s.io', '/communities.metallb.io', '', ''],
  ['clusterroles.rbac.authorization.k8s.io', '', '', ''],
  ['roles.rbac.authorization.k8s.io', NAMESPACE, '', ''],
  ['serviceaccounts/token', NAMESPACE, '', ''],
  ['tokenreviews.authentication.k8s.io', '', 'create', 'create'],
  ['subjectaccessreviews.authorization.k8s.io', '', 'create', 'create'],
  ['localsubjectaccessreviews.authorization.k8s.io', NAMESPACE, '', ''],
] as const

export function permissionsSuite(shared: () => SharedServer): void {
  before(async () => {
    const { server } = shared()
    await server.apply(`{apiVersion: v1, kind: Namespace, metadata: {name: ${OF_FRR_K8S}}}`)
    await server.kubectl(...APPLY, '-k', join(MANIFESTS, 'frr-k8s-namespace'))
  })

  for (const [resource, where, controller, speaker] of TABLE) {
    for (const [role, expected] of [
      ['controller', controller],
      ['speaker', speaker],
    ] as const) {
      test(`${role}: ${resource} in ${where || 'the cluster'}: ${expected || 'no permission'}`, async () => {
        const answers = await Promise.all(
          VERBS.map((verb) => mayDo({ role, verb, resource, where })),
        )
        const allowed = VERBS.filter((_, index) => answers[index])
        assert.equal(allowed.join(' '), expected)
      })
    }
  }

  interface AccessQuestion {
    readonly role: string
    readonly verb: string
    readonly resource: string
    readonly where: string
  }

  async function mayDo({ role, verb, resource: written, where }: AccessQuestion): Promise<boolean> {
    const [full = '', subresource] = written.split('/')
    const [resource, ...group] = full.split('.')
    const [namespace, name] = where.split('/')
    const { status } = await shared().admin.request<V1SubjectAccessReview>({
      method: 'POST',
      path: '/apis/authorization.k8s.io/v1/subjectaccessreviews',
      body: {
        apiVersion: 'authorization.k8s.io/v1',
        kind: 'SubjectAccessReview',
        spec: {
          user: `system:serviceaccount:${NAMESPACE}:${role}`,
          groups: [
            'system:authenticated',
            'system:serviceaccounts',
            `system:serviceaccounts:${NAMESPACE}`,
          ],
          resourceAttributes: {
            verb,
            group: group.join('.'),
            resource,
            subresource,
            namespace,
            name,
          },
        },
      },
    })
    assert.equal(status!.evaluationError, undefined)
    return status!.allowed
  }
}
