// Drill: frr. A mistake in an object, or the deletion of something that it names, changes nothing: not at once, and not
// when the speaker restarts later. The router is a real one, because a session needs its password and BFD.

import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { poolText, serviceText } from '../support/objects/many-services.ts'
import { imageFrr, skipOf } from '../support/site/frr-versions.ts'
import { openRoutedNode, type RoutedNode } from './support/routed-node.ts'

const peerText = (fields = ''): string => `apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: { name: router }
spec:
  myASN: 64513
  peerASN: 64512
  peerAddress: 192.0.2.1
  connectTime: 1s
  bfdProfile: fast
  passwordSecret: { name: router }
${fields}`

const advertisementText = (community: string): string => `apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata: { name: all }
spec: { communities: [${community}] }
`

const GOOD = {
  'secret.yaml': `apiVersion: v1
kind: Secret
metadata: { name: router, namespace: metallb-system }
type: kubernetes.io/basic-auth
stringData: { password: hush }
`,
  'profile.yaml': `apiVersion: metallb.io/v1beta1
kind: BFDProfile
metadata: { name: fast }
spec: { receiveInterval: 300, transmitInterval: 300 }
`,
  'community.yaml': `apiVersion: metallb.io/v1beta1
kind: Community
metadata: { name: network }
spec: { communities: [{ name: from-cluster, value: "64512:100" }] }
`,
  'pool.yaml': poolText(),
  'advertisement.yaml': advertisementText('from-cluster'),
  'peer.yaml': peerText(),
}

/** The file, and its text with the mistake; undefined: deleted. */
const MISTAKES: readonly (readonly [string, keyof typeof GOOD, string | undefined])[] = [
  ['the Secret is deleted', 'secret.yaml', undefined],
  ['the BFDProfile is deleted', 'profile.yaml', undefined],
  ['the Community is deleted', 'community.yaml', undefined],
  ['the peer has a hold time that no session may have', 'peer.yaml', peerText('  holdTime: 1s\n')],
  ['the file of the peer is no YAML', 'peer.yaml', `${peerText()}  [\n`],
  ['the advertisement names no Community', 'advertisement.yaml', advertisementText('from-clustr')],
  ['the pool has no valid range', 'pool.yaml', poolText('all', '198.18.0.0/99')],
]

const version = await imageFrr()

suite(`a mistake and then a restart, with ${version.name}`, { skip: skipOf(version) }, () => {
  const { step, runSteps } = story()
  let node: RoutedNode
  let marker = 0
  before(async () => {
    node = await openRoutedNode(version, ['password hush', 'bfd profile node'])
    for (const [file, text] of Object.entries(GOOD)) await node.write(file, text)
    await node.write('web.yaml', serviceText('web', 'n1'))
    await node.start()
    await eventually(async () => assert.equal(Object.keys(await node.routes()).length, 1))
  })
  after(() => node?.[Symbol.asyncDispose]())

  /** The route of a new Service proves that the new speaker has made its first pass. */
  async function passes(): Promise<void> {
    const before = await node.routes()
    const file = `marker-${++marker}.yaml`
    await node.write(file, serviceText(`marker-${marker}`, 'n1'))
    await eventually(async () => {
      const now = await node.routes()
      assert.deepEqual(
        Object.keys(before).filter((prefix) => !now[prefix]),
        [],
        'a route is lost',
      )
      assert.equal(Object.keys(now).length, Object.keys(before).length + 1)
    })
  }

  for (const [what, file, text] of MISTAKES) {
    step(`${what}: session and route stay`, async () => {
      const { connectionsEstablished } = (await node.sessions())['192.0.2.11']!
      await node.write(file, text)
      await node.speaker.kill('SIGTERM')
      await node.speaker.start()
      await passes()
      const session = (await node.sessions())['192.0.2.11']
      assert.equal(session?.connectionsEstablished, connectionsEstablished)
      await node.write(file, GOOD[file])
    })
  }

  step(
    'the file of a Service is no YAML: it keeps its address and its route when both roles restart',
    async () => {
      const problem = await node.controller.tells(/web\.yaml/)
      await node.write('web.yaml', `${serviceText('web', 'n1')}  [\n`)
      await problem.line()
      await node.speaker.kill('SIGTERM')
      await node.controller.kill('SIGTERM')
      await node.start()
      await passes()
      await node.write('web.yaml', serviceText('web', 'n1'))
    },
  )

  step(
    'a new FRR gets the session and the routes, although all of these are gone or wrong',
    async () => {
      const prefixes = Object.keys(await node.routes())
      await node.speaker.kill('SIGTERM')
      await node.frr.stop()
      await writeFile(join(node.frr.configDir, 'frr.conf'), '')
      for (const file of ['secret.yaml', 'profile.yaml', 'community.yaml'] as const) {
        await node.write(file)
      }
      await node.write('pool.yaml', poolText('all', '198.18.0.0/99'))
      await node.frr.startAll()
      await node.speaker.start()
      await eventually(async () => assert.deepEqual(Object.keys(await node.routes()), prefixes))
    },
  )

  test('one node keeps its routes through all mistakes', runSteps)
})
