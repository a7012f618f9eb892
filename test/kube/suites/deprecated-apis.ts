// Administrators read the API server's metric about deprecated APIs before they upgrade Kubernetes. Ferrule must not appear
// there, although it reads AddressPools.
import assert from 'node:assert/strict'
import { execa } from 'execa'
import { eventually } from '../../support/harness/eventually.ts'
import { MAIN } from '../../support/repository/program.ts'
import type { SharedServer } from '../support/shared-server.ts'

const OBJECTS = `
{apiVersion: v1, kind: Node, metadata: {name: n1}}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: default}
spec: {type: LoadBalancer, ports: [{port: 80}]}
`
const OLD_POOL = `
apiVersion: metallb.io/v1beta1
kind: AddressPool
metadata: {name: old, namespace: metallb-system}
spec: {protocol: bgp, addresses: [192.0.2.8/32]}
`
/** The speaker reports the subnets of this machine, and the controller gives out neither end of them. */
const REPORT = `
apiVersion: metallb.io/v1beta1
kind: ConfigurationState
metadata: {name: speaker-n1, namespace: metallb-system}
`

/** A controller must run, and the cluster must have no pool. Deletes the objects that it creates. */
export async function assertNoDeprecatedApi({ server, folder }: SharedServer): Promise<void> {
  await server.apply(OBJECTS)
  const ferrule = async (...args: string[]): Promise<string> => {
    const argv = [MAIN, ...args, '--kubeconfig', server.kubeconfig]
    const { all, exitCode } = await execa(process.execPath, argv, { all: true, reject: false })
    // A Service without an address gives 1.
    assert.ok(exitCode === 0 || exitCode === 1, all)
    return all
  }

  const folders = ['--frr-run-dir', '--frr-config-dir', '--state-dir'].flatMap((flag) => [
    flag,
    folder.dir,
  ])
  assert.match(
    await ferrule('speaker', '--once', '--layer2-only', '--node-name', 'n1', ...folders),
    /"level":"info"/,
  )
  assert.match(await ferrule('check'), /objects read/)
  assert.match(await ferrule('explain', 'default/web'), /no address pool/)
  assert.match(await ferrule('status', '--cluster'), /default\/web/)
  await ferrule('must-gather', '--dir', folder.path('gathered'))
  const metrics = await server.kubectl('get', '--raw', '/metrics')
  assert.match(metrics, /^apiserver_request_total\{.*resource="addresspools"/m)
  assert.deepEqual(metrics.match(/^apiserver_requested_deprecated_apis\{.*/gm), null)

  await server.apply(OLD_POOL)
  await eventually(async () =>
    assert.match(await server.kubectl('get', 'service', 'web'), /192\.0\.2\.8/),
  )
  assert.match(
    await ferrule('check'),
    /AddressPool metallb-system\/old\s+note: this kind is deprecated/,
  )
  await server.delete([OBJECTS, OLD_POOL, REPORT].join('---'))
}
