// Objects and permissions for the tests of the operator: users' objects, leftovers of MetalLB, specs that the API
// server rejects, and requests that the operator's account may not make.
import { NAMESPACE, type OperatorRequest } from './operated-cluster.ts'

export const USER_OBJECTS = `
{apiVersion: metallb.io/v1beta1, kind: IPAddressPool, metadata: {name: pool, namespace: ${NAMESPACE}}, spec: {addresses: [192.0.2.0/24]}}
---
{apiVersion: metallb.io/v1beta2, kind: BGPPeer, metadata: {name: tor, namespace: ${NAMESPACE}}, spec: {myASN: 64512, peerASN: 64513, peerAddress: 198.51.100.1, passwordSecret: {name: tor}}}
---
{apiVersion: metallb.io/v1beta1, kind: BGPAdvertisement, metadata: {name: all, namespace: ${NAMESPACE}}}
---
{apiVersion: v1, kind: Secret, metadata: {name: tor, namespace: ${NAMESPACE}}, type: kubernetes.io/basic-auth, stringData: {password: hush}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: bgpextras, namespace: ${NAMESPACE}}, data: {extras: "! nothing"}}
`
export const CLASSES = `
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high-priority}, value: 1000}
---
{apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: {name: sandboxed}, handler: runc}
`

interface Rule {
  readonly apiGroups: string[]
  readonly resources: string[]
  readonly resourceNames?: string[]
  readonly verbs: string[]
}

export const permissionsIn = ({
  apiGroups,
  resources,
  resourceNames = [''],
  verbs,
}: Rule): OperatorRequest[] =>
  apiGroups.flatMap((group) =>
    resources.flatMap((resource) =>
      resourceNames.flatMap((name) => verbs.map((verb) => ({ verb, group, resource, name }))),
    ),
  )

export interface NamespacedObject {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: { readonly name: string; readonly namespace: string }
}

export const OWNER = {
  apiVersion: 'metallb.io/v1beta1',
  kind: 'MetalLB',
  name: 'metallb',
  controller: true,
  blockOwnerDeletion: true,
}
const placed = (
  apiVersion: string,
  kind: string,
  name: string,
  spec?: object,
): NamespacedObject => ({
  apiVersion,
  kind,
  metadata: { name, namespace: NAMESPACE },
  ...(spec ? { spec } : {}),
})
const pods = (app: string) => ({
  selector: { matchLabels: { app } },
  template: {
    metadata: { labels: { app } },
    spec: { containers: [{ name: app, image: 'frr-k8s' }] },
  },
})
/** Objects that MetalLB's operator creates and Ferrule's does not. */
export const LEFTOVERS = [
  placed('apps/v1', 'DaemonSet', 'frr-k8s', pods('frr-k8s')),
  placed('apps/v1', 'Deployment', 'frr-k8s-statuscleaner', pods('frr-k8s-statuscleaner')),
  placed('v1', 'ConfigMap', 'frr-k8s-frr-startup'),
  placed('v1', 'Service', 'frr-k8s-webhook-service', { ports: [{ port: 443 }] }),
  placed('networking.k8s.io/v1', 'NetworkPolicy', 'default-deny', {
    podSelector: {},
    policyTypes: ['Ingress'],
  }),
]
const webhookOf = (name: string, service: string, group: string, resource: string) => ({
  apiVersion: 'admissionregistration.k8s.io/v1',
  kind: 'ValidatingWebhookConfiguration',
  metadata: { name },
  webhooks: [
    {
      name: `${resource}.example.com`,
      admissionReviewVersions: ['v1'],
      sideEffects: 'None',
      failurePolicy: 'Fail',
      clientConfig: { service: { namespace: NAMESPACE, name: service } },
      rules: [
        {
          apiGroups: [group],
          apiVersions: ['*'],
          operations: ['CREATE', 'UPDATE'],
          resources: [resource],
        },
      ],
    },
  ],
})
const policy = (name: string, matchLabels: object) =>
  placed('networking.k8s.io/v1', 'NetworkPolicy', name, {
    podSelector: { matchLabels },
    policyTypes: ['Ingress', 'Egress'],
  })
export const FORMER_CONTROLLER_POLICY = policy('controller', { component: 'controller' })
/** Objects of MetalLB's operator that have no owner. */
export const UNOWNED_LEFTOVERS = [
  placed('apps/v1', 'Deployment', 'metallb-operator-webhook-server', pods('webhook-server')),
  placed('v1', 'Service', 'metallb-operator-webhook-service', { ports: [{ port: 443 }] }),
  policy('default-deny', {}),
  policy('webhook-service', { component: 'webhook-server' }),
  webhookOf(
    'metallb-operator-webhook-configuration',
    'metallb-operator-webhook-service',
    'metallb.io',
    'metallbs',
  ),
  webhookOf(
    'frr-k8s-validating-webhook-configuration',
    'frr-k8s-webhook-service',
    'frrk8s.metallb.io',
    'frrconfigurations',
  ),
]
/** Objects that belong to users, although their names resemble those of MetalLB or Ferrule. */
export const UNRELATED_OBJECTS = [
  placed('apps/v1', 'DaemonSet', 'frr-k8s-daemon', pods('frr-k8s-daemon')),
  placed('v1', 'ConfigMap', 'metallb-notes'),
  placed('networking.k8s.io/v1', 'NetworkPolicy', 'ours', { podSelector: {} }),
]

const preferred = (weight: number) => ({
  preferredDuringSchedulingIgnoredDuringExecution: [
    { weight, podAffinityTerm: { topologyKey: 'kubernetes.io/hostname' } },
  ],
})
/** Specs that the API server rejects. suites/admission.ts covers all CEL rules. */
export const REJECTED_SPECS = [
  [
    'a weight of 0',
    { speakerConfig: { affinity: { podAffinity: preferred(0) } } },
    /podAffinity.*weight: Invalid value: 0: .* should be greater than or equal to 1/,
  ],
  [
    'a weight of 101, also in a field that MetalLB does not check',
    { controllerConfig: { affinity: { podAntiAffinity: preferred(101) } } },
    /podAntiAffinity.*weight: Invalid value: 101: .* should be less than or equal to 100/,
  ],
  [
    'an unknown log level',
    { logLevel: 'trace' },
    /spec.logLevel: Unsupported value: "trace": supported values: "all", "debug", "info"/,
  ],
  [
    'an external frr-k8s without its namespace',
    { bgpBackend: 'frr-k8s-external' },
    /bgpBackend frr-k8s-external needs frrk8sConfig.namespace/,
  ],
] as const

export const FORBIDDEN = [
  ...['roles', 'rolebindings', 'serviceaccounts', 'secrets', 'pods', 'pods/exec'].map((what) => [
    'create',
    what,
  ]),
  ...['clusterroles', 'clusterrolebindings', 'customresourcedefinitions'].map((what) => [
    'patch',
    what,
  ]),
  ...[
    ['escalate', 'roles'],
    ['bind', 'clusterroles'],
    ['impersonate', 'users'],
  ],
  ...[
    ['get', 'secrets'],
    ['list', 'secrets'],
    ['delete', 'secrets'],
  ],
  ...[
    ['create', 'serviceaccounts/token'],
    ['create', 'deployments/other'],
    ['patch', 'daemonsets/other'],
  ],
  ...[
    ['delete', 'ipaddresspools'],
    ['delete', 'bgppeers'],
    ['delete', 'metallbs'],
  ],
]
