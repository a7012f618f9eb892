// Drill: kube. A policy of the cluster rejects what the controller writes to one Service. The others must not notice,
// and the users of that Service must learn which policy it is.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { suite, test } from 'node:test'
import { execa } from 'execa'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { freePort } from '../support/harness/free-port.ts'
import { MAIN } from '../support/repository/program.ts'
import { startApiServer } from './support/api-server.ts'
import { skipWithoutKube } from './support/programs.ts'

const ROOT = join(import.meta.dirname, '../..')

const POLICY = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: need-team }
spec:
  matchConstraints:
    resourceRules:
      - { apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [services/status] }
  validations:
    - expression: has(object.metadata.labels) && 'team' in object.metadata.labels
      message: every Service needs the label team
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: need-team }
spec: { policyName: need-team, validationActions: [Deny] }
`
const POOL = `
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: pool, namespace: metallb-system }
spec: { addresses: [192.0.2.0/28] }
`
const service = (name: string, labels: string) => `
apiVersion: v1
kind: Service
metadata: { name: ${name}, namespace: default, labels: ${labels} }
spec: { type: LoadBalancer, ports: [{ port: 80 }] }
`

suite('a policy refuses the status of one Service', { skip: await skipWithoutKube() }, () => {
  test('the other nine are served, the controller is ready, and an event names the policy', async () => {
    using folder = temporaryFolder()
    await using server = await startApiServer({ dir: folder.dir })
    const kubectl = (...args: string[]) => server.kubectl(...args)
    await server.installCrds()
    await kubectl('apply', '-f', join(ROOT, 'manifests/namespace.yaml'))
    const good = Array.from({ length: 9 }, (_, at) => service(`web-${at}`, '{ team: blue }'))
    await server.apply([POOL, POLICY, ...good, service('old', '{}')].join('---\n'))
    const status = ['--subresource=status', '--type=merge', '-p', '{"status":{"conditions":[]}}']
    await eventually(() =>
      assert.rejects(kubectl('patch', 'service', 'old', '--dry-run=server', ...status), /team/),
    )

    const port = await freePort()
    const health = ['--port=0', `--health-probe-port=${port}`, '--webhook-mode=disabled']
    const argv = [MAIN, 'controller', '--kubeconfig', server.kubeconfig, ...health]
    const controller = spawn(process.execPath, argv, { cwd: ROOT, stdio: 'ignore' })
    const ended = once(controller, 'exit')
    try {
      await eventually(async () => {
        assert.equal((await fetch(`http://127.0.0.1:${port}/readyz`)).status, 200)
      })
      const ip = '{range .items[*]}{.metadata.name}={.status.loadBalancer.ingress[*].ip} {end}'
      const served = async () => {
        const all = (
          await kubectl('get', 'services', '-n', 'default', '-o', `jsonpath=${ip}`)
        ).split(' ')
        return all
          .filter((one) => /=./.test(one))
          .map((one) => one.split('=')[0])
          .sort()
      }
      const nine = good.map((_, at) => `web-${at}`)
      await eventually(async () => assert.deepEqual(await served(), nine))
      await eventually(async () => {
        const described = await kubectl('describe', 'service', 'old')
        assert.match(
          described,
          /Warning +StatusRejected .*'need-team'.*every Service needs the label team/,
        )
      })
      const explain = ['explain', 'default/old', '--kubeconfig', server.kubeconfig]
      await eventually(async () => {
        const { stdout } = await execa(process.execPath, [MAIN, ...explain], { cwd: ROOT })
        assert.match(stdout, /cannot write to this Service:.*need-team/s)
      })
      await kubectl('label', 'service', 'old', 'team=red')
      await eventually(async () => assert.deepEqual(await served(), ['old', ...nine]))
    } finally {
      controller.kill('SIGTERM')
      await ended
    }
  })
})
