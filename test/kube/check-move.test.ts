// Drill: migration. `ferrule check` at a real API server that has a MetalLB in a namespace of its own, before and during a move.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { execa } from 'execa'
import type { MoveRemark } from '../../src/inspect/move/move-remarks.ts'
import { readBaseWithoutCrds } from '../../src/operator/base.ts'
import { buildObjects } from '../../src/operator/objects.ts'
import type { InstallSettings } from '../../src/operator/settings.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { metallbController, metallbSpeaker } from '../support/metallb/workloads.ts'
import { MAIN } from '../support/repository/program.ts'
import { startApiServer } from './support/api-server.ts'
import { skipWithoutKube } from './support/programs.ts'

const READER = 'reader'
const OBJECTS = `
{apiVersion: metallb.io/v1beta1, kind: IPAddressPool, metadata: {name: p, namespace: lb}, spec: {addresses: [192.0.2.1/32], autoAssign: false}}
---
{apiVersion: metallb.io/v1beta1, kind: L2Advertisement, metadata: {name: p, namespace: lb}}
---
{apiVersion: v1, kind: Service, metadata: {name: web, namespace: default}, spec: {type: LoadBalancer, loadBalancerClass: edge, ports: [{port: 80}]}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: reader}
rules: [{apiGroups: ['', metallb.io, frrk8s.metallb.io, discovery.k8s.io], resources: ['*'], verbs: [list]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: workloads, namespace: lb}
rules: [{apiGroups: [apps], resources: ['*'], verbs: [list]}]
`
const secret = (name: string, secretkey: string): string =>
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name, namespace: 'lb' },
    stringData: { secretkey },
  })

/** With a class, and with the names of a release `old`. */
const asRelease = (workload: object): string =>
  JSON.stringify(workload)
    .replace(/"name":"(\w+)","namespace"/, '"name":"old-$1","namespace"')
    .replace('"--log-level=info"', '"--lb-class=edge"')
    .replace('"secretName":"memberlist"', '"secretName":"old-memberlist"')

test('check names the settings of a MetalLB until Ferrule has them', {
  skip: await skipWithoutKube(),
}, async () => {
  using folder = temporaryFolder()
  await using server = await startApiServer({ dir: folder.dir, users: [READER] })
  await server.installCrds('lb')
  const metallb = [metallbController('lb'), metallbSpeaker('lb')].map(asRelease)
  await server.apply([OBJECTS, ...metallb, secret('old-memberlist', 'a')].join('\n---\n'))
  await server.kubectl(
    'create',
    'clusterrolebinding',
    READER,
    '--clusterrole=reader',
    `--user=${READER}`,
  )
  const check = async (user?: string, ...flags: string[]): Promise<string[]> => {
    const { kubeconfig } = await server.access(user)
    const args = [MAIN, 'check', '--kubeconfig', kubeconfig, '--json', '--notes', ...flags]
    const found: MoveRemark[] = JSON.parse((await execa(process.execPath, args)).stdout)
    return found
      .filter(({ code }) => code !== 'metallb')
      .map(({ severity, name, code, setting }) => `${severity} ${name} ${setting?.name ?? code}`)
  }
  const install = (settings: InstallSettings) =>
    server.apply(
      buildObjects(readBaseWithoutCrds(), { namespace: 'lb', ...settings })
        .filter(({ kind }) => kind === 'Deployment' || kind === 'DaemonSet')
        .map((object) => JSON.stringify(object))
        .join('\n---\n'),
    )
  // Only a check with MetalLB's class and namespace finds this.
  const WAITS = 'warning web no-address'
  const FOLLOWS = 'note old-controller metallb-namespace'
  const settings = [
    'note old-speaker --lb-class',
    'note old-speaker memberlist key',
    'note old-speaker namespace',
    FOLLOWS,
    'note old-controller --lb-class',
    'note old-controller namespace',
    WAITS,
  ]
  assert.deepEqual(await check(), settings)
  const plan = [MAIN, 'plan', '--node', 'n1', '--json', '--kubeconfig', server.kubeconfig]
  await server.apply('{apiVersion: v1, kind: Node, metadata: {name: n1}}')
  assert.match((await execa(process.execPath, plan)).stdout, /"default\/web".*"notAutomatic"/s)
  await server.kubectl('delete', 'node', 'n1')

  assert.deepEqual(await check(READER, '-n', 'lb'), [
    'note deployments and daemonsets workloads-unread',
  ])
  await server.kubectl(
    'create',
    'rolebinding',
    READER,
    '-n',
    'lb',
    '--role=workloads',
    `--user=${READER}`,
  )
  assert.deepEqual(
    await check(READER, '-n', 'lb'),
    settings.filter((line) => line !== FOLLOWS),
  )

  await install({})
  await server.apply(secret('memberlist', 'b'))
  assert.deepEqual(await check(), [
    'warning old-speaker --lb-class',
    'warning old-speaker memberlist key',
    FOLLOWS,
    'warning old-controller --lb-class',
    WAITS,
  ])

  await install({ loadBalancerClass: 'edge' })
  await server.apply(secret('memberlist', 'a'))
  assert.deepEqual(await check(), [FOLLOWS, WAITS])
  // This user may not get the Secrets.
  assert.deepEqual(await check(READER, '-n', 'lb'), ['note old-speaker memberlist key', WAITS])
})
