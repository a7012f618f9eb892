// Drill: kube. Changes of several objects pass the controller's webhook with kubectl, with Helm, and in the dry run
// with which Flux begins. The controller then serves the new state, and its Services keep their addresses.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import { stringify } from 'yaml'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { story } from '../support/harness/story.ts'
import { MAIN } from '../support/repository/program.ts'
import { ROOT } from '../support/repository/source.ts'
import { type ApiServer, startApiServer } from './support/api-server.ts'
import { CALLS_LOCALHOST, Controllers } from './support/controllers.ts'
import { type Helm, openHelm } from './support/helm.ts'
import { skipWithoutHelm, skipWithoutKube } from './support/programs.ts'

const NAMESPACE = 'metallb-system'
const CHANGE = 'ferrule.dev/change'
const THE_WAY = /give the annotation ferrule.dev\/change a new value/
const skip = (await skipWithoutKube()) || (await skipWithoutHelm())

interface State {
  readonly myASN: number
  readonly pools: Readonly<Record<string, string>>
  readonly change?: string
}

const FIRST: State = { myASN: 64500, pools: { lan: '198.51.100.1-198.51.100.99' } }
const SPLIT: State = {
  myASN: 64600,
  pools: { edge: '198.51.100.1/32', lan: '198.51.100.2-198.51.100.99' },
}
const RENAMED: State = { myASN: 64700, pools: { home: FIRST.pools.lan! } }

function objectText(kind: string, name: string, spec: object, change?: string): string {
  const apiVersion = `metallb.io/${kind === 'BGPPeer' ? 'v1beta2' : 'v1beta1'}`
  const metadata = { name, namespace: NAMESPACE, annotations: change && { [CHANGE]: change } }
  return `---\n${stringify({ apiVersion, kind, metadata, spec })}`
}

const peerText = (at: number, myASN: number, change?: string): string =>
  objectText('BGPPeer', `tor${at}`, { myASN, peerASN: 1, peerAddress: `192.0.2.${at}` }, change)

const textOf = ({ myASN, pools, change }: State): string =>
  [
    ...Object.entries(pools).map(([name, range]) =>
      objectText('IPAddressPool', name, { addresses: [range] }, change),
    ),
    ...[1, 2].map((at) => peerText(at, myASN, change)),
    ...[1, 2].map((at) => objectText('BGPAdvertisement', `ad${at}`, { localPref: myASN }, change)),
  ].join('')

const NODE_AND_SERVICE = `
apiVersion: v1
kind: Node
metadata: { name: n1 }
---
apiVersion: v1
kind: Service
metadata: { name: web, namespace: default }
spec: { type: LoadBalancer, ports: [{ port: 80 }] }
`

suite('a change of several objects', { skip }, () => {
  const folder = temporaryFolder()
  let server: ApiServer
  let controllers: Controllers
  let helm: Helm

  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    server = await startApiServer({ dir: folder.path('server'), flags: CALLS_LOCALHOST })
    helm = await openHelm(folder.path('helm'), server.kubeconfig)
    await server.installCrds()
    for (const file of [
      'namespace',
      'webhook/certificate',
      'webhook/service',
      'webhook/validation',
    ]) {
      await server.kubectl('apply', '-f', join(ROOT, `manifests/${file}.yaml`))
    }
    controllers = new Controllers(server)
    await controllers.callAt(await controllers.start('one'))
  })
  after(async () => {
    await controllers?.[Symbol.asyncDispose]()
    await server?.[Symbol.asyncDispose]()
    folder[Symbol.dispose]()
  })

  const kubectl = (...args: string[]) => server.kubectl('-n', NAMESPACE, ...args)

  function apply(state: State, ...flags: string[]): Promise<string> {
    folder.write('objects.yaml', textOf(state))
    return kubectl('apply', '-f', folder.path('objects.yaml'), ...flags)
  }

  function release(command: string, state: State): Promise<string> {
    folder.write('chart/Chart.yaml', 'apiVersion: v2\nname: network\nversion: 1.0.0\n')
    folder.write('chart/templates/objects.yaml', textOf(state))
    return helm.run([command, 'network', folder.path('chart'), '-n', NAMESPACE])
  }
  const rollBack = () => helm.run(['rollback', 'network', '-n', NAMESPACE])

  /** The rejection of one more peer and advertisement shows the versions in force. */
  const isInForce = ({ myASN, pools }: State) =>
    eventually(async () => {
      const probes = peerText(3, 1) + objectText('BGPAdvertisement', 'ad3', {})
      const values = `differs from ${myASN} of.*${myASN} of "ad1".*${myASN} of "ad2"`
      await assert.rejects(server.apply(probes, '--dry-run=server'), new RegExp(values, 's'))
      const { metadata, status } = JSON.parse(await server.kubectl('get', 'service/web', '-ojson'))
      assert.equal(status.loadBalancer.ingress?.[0].ip, '198.51.100.1')
      assert.equal(metadata.annotations['metallb.io/ip-allocated-from-pool'], Object.keys(pools)[0])
    })

  step(
    'a dry run of each object passes with the annotation only, and changes nothing',
    async () => {
      await apply(FIRST)
      await server.apply(NODE_AND_SERVICE)
      await isInForce(FIRST)
      const asFlux = ['--server-side', '--force-conflicts', '--dry-run=server']
      for (const state of [SPLIT, RENAMED]) {
        await assert.rejects(apply(state, ...asFlux), THE_WAY)
        await apply({ ...state, change: 'one' }, ...asFlux)
      }
      await isInForce(FIRST)
    },
  )

  step('a client-side apply splits a pool, and changes both peers and advertisements', async () => {
    await apply({ ...SPLIT, change: 'one' })
    await isInForce(SPLIT)
  })

  step('the annotation of that change lets no later mistake pass', async () => {
    await assert.rejects(apply({ ...SPLIT, myASN: 64999, change: 'one' }), THE_WAY)
  })

  step('a server-side apply replaces the pools, which are pruned last', async () => {
    await apply({ ...RENAMED, change: 'two' }, '--server-side', '--force-conflicts')
    await kubectl('delete', 'ipaddresspools', 'lan', 'edge')
    await isInForce(RENAMED)
  })

  step('Helm installs a pool in the place of another one', async () => {
    await kubectl('delete', 'bgppeers,bgpadvertisements', '--all')
    await release('install', { ...FIRST, change: 'three' })
    await kubectl('delete', 'ipaddresspool', 'home')
    await isInForce(FIRST)
  })

  step('Helm upgrades a release without the annotation, and rolls it back', async () => {
    await release('upgrade', FIRST)
    await release('upgrade', { ...SPLIT, change: 'four' })
    await isInForce(SPLIT)
    await rollBack()
    await isInForce(FIRST)
  })

  step(
    'a rollback creates a pool without the annotation when its successor is pending',
    async () => {
      await release('upgrade', { ...RENAMED, change: 'five' })
      await isInForce(RENAMED)
      await kubectl('annotate', 'ipaddresspool', 'home', `${CHANGE}=pending`, '--overwrite')
      await rollBack()
      await isInForce(FIRST)
    },
  )

  step(
    'after a restart, a rejection hides names, and the dry run that it names shows them',
    async () => {
      await controllers.end('one', 'SIGTERM')
      await controllers.callAt(await controllers.start('two'))
      folder.write(
        'guest.yaml',
        objectText('IPAddressPool', 'guest', { addresses: ['198.51.100.7/32'] }),
      )
      const file = ['-f', folder.path('guest.yaml')]
      await assert.rejects(kubectl('apply', ...file), ({ message }: Error) => {
        assert.match(message, /ferrule apply --dry-run -f FILE/)
        assert.doesNotMatch(message, /"lan"/)
        return true
      })
      const args = [MAIN, 'apply', '--dry-run', ...file, '--kubeconfig', server.kubeconfig]
      const preview = await execa(process.execPath, args, { reject: false })
      assert.equal(preview.exitCode, 1)
      assert.match(preview.stdout, /"lan"/)
      await kubectl('label', 'ipaddresspool', 'lan', 'site=one')
      await assert.rejects(kubectl('apply', ...file), /"lan"/)
    },
  )

  step('the Service has never lost its address', async () => {
    const reasons = await server.kubectl('get', 'events', '-o', 'jsonpath={.items[*].reason}')
    assert.match(reasons, /IPAllocated/)
    assert.doesNotMatch(reasons, /ClearAssignment/)
  })
})
