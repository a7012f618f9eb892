// Drill: migration. Starts Ferrule's controller in a cluster whose Services have addresses from MetalLB. Every Service
// keeps its address, even if Ferrule would have chosen another one, and a new Service gets an address that is free.

import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { freePort } from '../support/harness/free-port.ts'
import { story } from '../support/harness/story.ts'
import { metallbMemberlist } from '../support/metallb/installation.ts'
import { MAIN } from '../support/repository/program.ts'
import { ROOT } from '../support/repository/source.ts'
import { type ApiServer, startApiServer } from './support/api-server.ts'
import { skipWithoutKube } from './support/programs.ts'

const OBJECTS = `
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: shop, namespace: metallb-system }
spec: { addresses: [192.0.2.0/29, 2001:db8::/125] }
`
/** Name, annotation, more fields of the spec, and the addresses from MetalLB. */
const GIVEN: readonly [string, string, string, readonly string[]][] = [
  ['last', 'metallb.io/ip-allocated-from-pool: shop', '', ['192.0.2.7']],
  ['old-words', 'metallb.universe.tf/ip-allocated-from-pool: shop', '', ['192.0.2.3']],
  [
    'both-families',
    'metallb.io/ip-allocated-from-pool: shop',
    'ipFamilyPolicy: RequireDualStack',
    ['192.0.2.5', '2001:db8::4'],
  ],
  ['shared-one', 'metallb.universe.tf/allow-shared-ip: a', '', ['192.0.2.1']],
  ['shared-two', 'metallb.io/allow-shared-ip: a', '', ['192.0.2.1']],
]
const service = (name: string, annotation: string, spec: string, port: number) => `---
apiVersion: v1
kind: Service
metadata: { name: ${name}, namespace: default, annotations: { ${annotation} } }
spec:
  type: LoadBalancer
  ports: [{ port: ${port} }]
  ${spec}
`

suite('Services with addresses from MetalLB', { skip: await skipWithoutKube() }, () => {
  const folder = temporaryFolder()
  let server: ApiServer
  let controller: ChildProcess

  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    server = await startApiServer({ dir: folder.dir })
    await server.installCrds()
    await server.kubectl('apply', '-f', join(ROOT, 'manifests/namespace.yaml'))
    await server.apply(JSON.stringify(metallbMemberlist()))
    await server.apply(OBJECTS)
    for (const [at, [name, annotation, spec, addresses]] of GIVEN.entries()) {
      await server.apply(service(name, annotation, spec, 8000 + at))
      const status = { loadBalancer: { ingress: addresses.map((ip) => ({ ip })) } }
      const patch = ['--subresource=status', '--type=merge', '-p', JSON.stringify({ status })]
      await server.kubectl('patch', 'service', name, ...patch)
    }
    await server.apply(service('next', '', '', 80))
  })
  after(async () => {
    if (controller?.kill('SIGTERM')) await once(controller, 'exit')
    await server?.[Symbol.asyncDispose]()
    folder[Symbol.dispose]()
  })

  const addressesOf = async (name: string): Promise<string> => {
    const ips = 'jsonpath={.status.loadBalancer.ingress[*].ip}'
    return await server.kubectl('get', 'service', name, '-o', ips)
  }

  step('each Service keeps its addresses, and a new one gets a free address', async () => {
    const health = ['--port', '0', '--health-probe-port', `${await freePort()}`]
    const mode = ['--webhook-mode', 'disabled', '--ml-secret-name', 'memberlist']
    const args = ['--kubeconfig', server.kubeconfig, ...health, ...mode]
    controller = spawn(process.execPath, [MAIN, 'controller', ...args], {
      cwd: ROOT,
      stdio: 'ignore',
    })
    const free = /^192\.0\.2\.[0246]$/
    await eventually(async () => assert.match(await addressesOf('next'), free))
    for (const [name, , , addresses] of GIVEN) {
      assert.equal(await addressesOf(name), addresses.join(' '), name)
    }
  })

  step('the gossip key from MetalLB is kept', async () => {
    const secret = ['get', 'secret', 'memberlist', '-n', 'metallb-system']
    const key = await server.kubectl(...secret, '-o', 'jsonpath={.data.secretkey}')
    assert.equal(key, metallbMemberlist().data.secretkey)
  })
})
