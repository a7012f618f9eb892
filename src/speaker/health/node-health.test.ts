import assert from 'node:assert/strict'
import { test } from 'node:test'
import { nodeSchema } from '../../api/core.ts'
import { type NodeHealth, stepHealth } from './node-health.ts'

/** Second, boot of the Node, its Ready, failures of kube-proxy → causes. Then more news. */
type Step = [number, string, string, number, string, More?]
type More = { isBooting?: boolean; message?: string; lastTransitionTime?: string }

const AT_0 = { lastTransitionTime: '1970-01-02T00:00:00Z' }

for (const [what, steps] of Object.entries<Step[]>({
  'a healthy node is not avoided at the start': [[0, 'now', 'True', 0, '']],
  'a fast reboot leaves an old Ready': [
    [0, 'last', 'True', 0, 'notReadySinceBoot'],
    [1, 'now', 'Unknown', 0, 'notReadySinceBoot'],
    [2, 'now', 'True', 0, 'recovering'],
    [11, 'now', 'True', 0, 'recovering'],
    [12, 'now', 'True', 0, ''],
  ],
  'Unknown does not count, and False does after 15 s': [
    [0, 'now', 'Unknown', 0, ''],
    [20, 'now', 'False', 0, ''],
    [34, 'now', 'False', 0, ''],
    [35, 'now', 'False', 0, 'notReady'],
    [36, 'now', 'True', 0, 'recovering'],
    [37, 'now', 'False', 0, 'notReady'],
  ],
  'short times of False do not add up': [
    [0, 'now', 'True', 0, ''],
    [1, 'now', 'False', 0, ''],
    [11, 'now', 'True', 0, ''],
    [12, 'now', 'False', 0, ''],
    [26, 'now', 'False', 0, ''],
  ],
  'a shutdown counts at once': [
    [0, 'now', 'True', 0, ''],
    [1, 'now', 'False', 0, 'notReady', { message: '[PLEG is not healthy, node is shutting down]' }],
  ],
  'False counts at once after a boot': [
    [1, 'now', 'False', 0, 'notReady', { ...AT_0, isBooting: true }],
  ],
  'a restarted speaker waits for the rest of the time': [
    [5, 'now', 'False', 0, '', AT_0],
    [15, 'now', 'False', 0, 'notReady', AT_0],
  ],
  'a restarted speaker does not wait again': [[15, 'now', 'False', 0, 'notReady', AT_0]],
  'a restarted speaker does not wait without a date': [[0, 'now', 'False', 0, 'notReady']],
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
    let health: NodeHealth | undefined
    for (const [second, bootID, status, proxyFailures, causes, more] of steps) {
      const node = nodeSchema.parse({
        apiVersion: 'v1',
        kind: 'Node',
        metadata: { name: 'n1' },
        status: { nodeInfo: { bootID }, conditions: [{ type: 'Ready', status, ...more }] },
      })
      const dateMs = Date.parse(AT_0.lastTransitionTime) + second * 1000
      const news = {
        node,
        bootId: 'now',
        proxyFailures,
        isBooting: more?.isBooting ?? false,
        bootCauses: [],
        dateMs,
      }
      health = stepHealth(health, news, second * 1000)
      assert.equal(health.causes.map(({ because }) => because).join(), causes, `at ${second} s`)
    }
  })
}
