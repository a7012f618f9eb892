import assert from 'node:assert/strict'
import { test } from 'node:test'
import { nodeSchema } from '../../api/core.ts'
import { HEALTHY, stepHealth } from './node-health.ts'

/** Second, boot of the Node, its Ready, failures of kube-proxy → causes. */
type Step = [number, string, string, number, string]

for (const [what, steps] of Object.entries<Step[]>({
  'a healthy node is not avoided at the start': [[0, 'now', 'True', 0, '']],
  'a fast reboot leaves an old Ready': [
    [0, 'last', 'True', 0, 'notReadySinceBoot'],
    [1, 'now', 'Unknown', 0, 'notReadySinceBoot'],
    [2, 'now', 'True', 0, 'recovering'],
    [11, 'now', 'True', 0, 'recovering'],
    [12, 'now', 'True', 0, ''],
  ],
  'Unknown does not count, and False does': [
    [0, 'now', 'Unknown', 0, ''],
    [1, 'now', 'False', 0, 'notReady'],
  ],
  'the third failure counts, and a relapse starts the wait again': [
    [0, 'now', 'True', 2, ''],
    [2, 'now', 'True', 3, 'proxyUnhealthy'],
    [4, 'now', 'True', 0, 'recovering'],
    [10, 'now', 'True', 3, 'proxyUnhealthy'],
    [12, 'now', 'True', 0, 'recovering'],
    [21, 'now', 'True', 0, 'recovering'],
  ],
  'a Node in a folder has no boot': [[0, '', 'True', 0, '']],
})) {
  test(what, () => {
    let health = HEALTHY
    for (const [second, bootID, status, proxyFailures, causes] of steps) {
      const node = nodeSchema.parse({
        apiVersion: 'v1',
        kind: 'Node',
        metadata: { name: 'n1' },
        status: { nodeInfo: { bootID }, conditions: [{ type: 'Ready', status }] },
      })
      health = stepHealth(health, { node, bootId: 'now', proxyFailures }, second * 1000)
      assert.equal(health.causes.map(({ because }) => because).join(), causes, `at ${second} s`)
    }
  })
}
