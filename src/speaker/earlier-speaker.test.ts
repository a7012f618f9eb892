import assert from 'node:assert/strict'
import test from 'node:test'
import { startFakeApiServer } from '../../test/support/fake-api-server.ts'
import { openClient } from '../kube/client/client.ts'
import { hadEarlierSpeaker } from './earlier-speaker.ts'

const JOINED = '2026-01-01T00:00:00Z'

for (const [name, generation, created, expected] of [
  ['an update', '2', '2026-02-01T00:00:00Z', true],
  ['a first installation', '1', '2026-02-01T00:00:00Z', false],
  ['a Node that has just joined', '2', '2026-01-01T00:01:00Z', false],
] as const) {
  test(`whether another speaker served on the node before: ${name}`, async () => {
    await using server = await startFakeApiServer()
    const labels = { 'pod-template-generation': generation }
    server.intercept = ({ path }, response) => {
      const isPod = path.endsWith('/pods')
      const metadata = isPod
        ? { creationTimestamp: created, labels }
        : { creationTimestamp: JOINED }
      response.end(JSON.stringify({ items: [{ metadata }] }))
      return true
    }
    using client = openClient(server.access)
    const own = { client, namespace: 'metallb-system', podName: 'speaker-x', nodeName: 'n1' }
    assert.equal(await hadEarlierSpeaker(own), expected)
    assert.equal(await hadEarlierSpeaker({ ...own, podName: '' }), false)
  })
}
