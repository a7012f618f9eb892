// Runs must-gather against a real API server, as users with different permissions. The test plants secrets where users
// tend to put them, and proves that no written file contains one.

import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { before, test } from 'node:test'
import { execa } from 'execa'
import { MAIN } from '../../support/repository/program.ts'
import type { SharedServer } from '../support/shared-server.ts'

const NAMESPACE = 'metallb-system'
const OF_FRR_K8S = 'frr-k8s-system'
/** A user who may read the configuration, but no Secret, no Pod and nothing outside of the namespace. */
export const ENGINEER = 'engineer'
const SECRET = {
  peer: 'planted-in-a-peer',
  secret: 'planted-in-a-secret',
  gossip: 'planted-in-memberlist',
  extras: 'planted-in-bgpextras',
  annotation: 'planted-in-an-annotation',
  variable: 'planted-in-a-variable',
  part: 'planted-in-a-frrconfiguration',
  other: 'planted-in-the-other-namespace',
  key: 'cGxhbnRlZC1pbi1hLXByaXZhdGUta2V5',
}
const OBJECTS = `
{apiVersion: v1, kind: Node, metadata: {name: n1, annotations: {note: "it is ${SECRET.secret}"}}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: ${OF_FRR_K8S}}}
---
apiVersion: v1
kind: Secret
metadata: {name: tor, namespace: ${OF_FRR_K8S}}
type: kubernetes.io/basic-auth
stringData: {password: ${SECRET.other}}
---
apiVersion: frrk8s.metallb.io/v1beta1
kind: FRRConfiguration
metadata: {name: tor, namespace: ${OF_FRR_K8S}}
spec:
  bgp: {routers: [{asn: 64512, neighbors: [{address: 10.0.0.3, asn: 64513, password: ${SECRET.part}}]}]}
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: blue, namespace: ${NAMESPACE}}
spec: {addresses: [192.0.2.0/24]}
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata:
  name: r1
  namespace: ${NAMESPACE}
  annotations: {example.org/hint: 'password: ${SECRET.annotation}', example.org/old: ${SECRET.peer}}
spec: {myASN: 64512, peerASN: 64513, peerAddress: 10.0.0.1, password: ${SECRET.peer}}
---
apiVersion: v1
kind: Secret
metadata: {name: r2, namespace: ${NAMESPACE}}
type: kubernetes.io/basic-auth
stringData: {username: bgp, password: ${SECRET.secret}}
---
apiVersion: v1
kind: Secret
metadata: {name: memberlist, namespace: ${NAMESPACE}}
stringData: {secretkey: ${SECRET.gossip}}
---
apiVersion: v1
kind: Secret
metadata: {name: metallb-webhook-cert, namespace: ${NAMESPACE}}
stringData:
  tls.key: "-----BEGIN PRIVATE KEY-----\\n${SECRET.key}\\n-----END PRIVATE KEY-----\\n"
---
apiVersion: v1
kind: ConfigMap
metadata: {name: bgpextras, namespace: ${NAMESPACE}}
data: {extras: "router bgp 64512\\n neighbor 10.0.0.1 password ${SECRET.extras}\\n neighbor 10.0.0.1 timers 3 9"}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: default}
spec: {type: LoadBalancer, ports: [{port: 80}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web, namespace: default, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
endpoints: [{addresses: [10.1.0.1], nodeName: n1, conditions: {ready: true}}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: other, namespace: default, labels: {kubernetes.io/service-name: other}}
addressType: IPv4
endpoints: []
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: default, namespace: ${NAMESPACE}}}
---
apiVersion: v1
kind: Pod
metadata: {name: speaker-x1, namespace: ${NAMESPACE}, labels: {app: metallb, component: speaker}}
spec:
  nodeName: n1
  automountServiceAccountToken: false
  containers:
    - {name: speaker, image: a, env: [{name: BGP_PASSWORD, value: ${SECRET.variable}}]}
    - {name: frr, image: b}
---
apiVersion: v1
kind: Event
metadata: {name: pulled, namespace: ${NAMESPACE}}
involvedObject: {kind: Pod, name: speaker-x1, namespace: ${NAMESPACE}}
reason: Failed
message: it said ${SECRET.gossip}
`
const READ = `
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: read-configuration, namespace: ${NAMESPACE}}
rules:
  - {apiGroups: [metallb.io], resources: ['*'], verbs: [list]}
  - {apiGroups: [''], resources: [configmaps], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: engineer, namespace: ${NAMESPACE}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: read-configuration}
subjects: [{kind: User, name: ${ENGINEER}, apiGroup: rbac.authorization.k8s.io}]
`

export function mustGatherSuite(shared: () => SharedServer): void {
  before(async () => {
    const { server, folder } = shared()
    folder.write('objects.yaml', `${OBJECTS}---${READ}`)
    // A client-side apply, as users do it, stores the applied text in an annotation.
    await server.kubectl('apply', '--validate=false', '-f', folder.path('objects.yaml'))
  })

  async function gather(kubeconfig: string, name: string): Promise<Map<string, string>> {
    const dir = shared().folder.path(name)
    const flags = ['--kubeconfig', kubeconfig, '--frrk8s-namespace', OF_FRR_K8S, '--dir', dir]
    await execa(process.execPath, [MAIN, 'must-gather', ...flags])
    const found = readdirSync(dir, { recursive: true, withFileTypes: true })
    const files = found.filter((one) => one.isFile()).map((one) => join(one.parentPath, one.name))
    return new Map(files.map((path) => [path.slice(dir.length + 1), readFileSync(path, 'utf8')]))
  }

  test('a user who may read everything gets all objects, with every secret replaced', async () => {
    const files = await gather((await shared().server.access()).kubeconfig, 'admin')
    const own = `cluster/namespaces/${NAMESPACE}`
    for (const [path, what] of [
      [`${own}/bgppeers.yaml`, /password: "\*\*\*"/],
      [`${own}/bgppeers.yaml`, /last-applied-configuration: "\*\*\*"/],
      [`${own}/secrets.yaml`, /data:\n {2}password: "\*\*\*"\n {2}username: "\*\*\*"/],
      [`${own}/configmaps.yaml`, /neighbor 10\.0\.0\.1 password \*\*\*/],
      [`${own}/configmaps.yaml`, /neighbor 10\.0\.0\.1 timers 3 9/],
      [`${own}/ipaddresspools.yaml`, /192\.0\.2\.0\/24/],
      [`${own}/pods.yaml`, /name: BGP_PASSWORD\n +value: "\*\*\*"/],
      [`${own}/events.yaml`, /message: it said \*\*\*/],
      [`cluster/namespaces/${OF_FRR_K8S}/frrconfigurations.yaml`, /password: "\*\*\*"/],
      [`cluster/namespaces/${OF_FRR_K8S}/secrets.yaml`, /password: "\*\*\*"/],
      ['cluster/everywhere/customresourcedefinitions.yaml', /name: bgppeers\.metallb\.io/],
      ['cluster/everywhere/nodes.yaml', /note: it is \*\*\*/],
      ['cluster/everywhere/services.yaml', /name: web/],
      ['cluster/everywhere/endpointslices.yaml', /10\.1\.0\.1/],
      ['cluster/version.txt', /gitVersion: v1/],
    ] as const) {
      assert.match(files.get(path) ?? `there is no ${path}`, what, path)
    }
    assert.doesNotMatch(files.get('cluster/everywhere/endpointslices.yaml')!, /name: other/)
    const index = files.get('index.txt')!
    // Without a kubelet, no Pod has logs or runs programs.
    assert.match(index, /^pods\/speaker-x1\/speaker\.log: \S/m)
    assert.match(index, /^pods\/speaker-x1\/frr\/frr\.conf: \S/m)
    assertNoSecrets(files)
  })

  test('the index says which permissions are missing', async () => {
    const files = await gather((await shared().server.access(ENGINEER)).kubeconfig, ENGINEER)
    const own = `cluster/namespaces/${NAMESPACE}`
    assert.match(files.get(`${own}/bgppeers.yaml`)!, /password: "\*\*\*"/)
    const index = files.get('index.txt')!
    for (const kind of [`${own}/secrets`, `${own}/pods`, 'cluster/everywhere/nodes']) {
      assert.match(index, new RegExp(`^${kind}\\.yaml: no permission to read it: .*forbidden`, 'm'))
    }
    // This user cannot read Secrets, so must-gather cannot recognize their values in other objects. It still replaces
    // passwords in peers, in bgpextras and in annotations.
    assertNoSecrets(files, ['peer', 'extras', 'annotation'])
  })
}

function assertNoSecrets(
  files: ReadonlyMap<string, string>,
  planted = Object.keys(SECRET) as (keyof typeof SECRET)[],
): void {
  for (const [path, text] of files) {
    for (const where of planted) {
      const secret = SECRET[where]
      assert.equal(text.includes(secret), false, `${path} contains a secret: ${where}`)
      const base64 = Buffer.from(secret).toString('base64').replace(/=+$/, '')
      assert.equal(text.includes(base64), false, `${path} contains a secret in base64: ${where}`)
    }
  }
}
