// Alone. The owner of an address fails in four ways. Another node answers for the address in time, and the owner answers
// again when it returns.

import { after, before, suite, test } from 'node:test'
import { kill } from '../../tools/lab/process.ts'
import { assertWithinLimit } from '../support/harness/limit.ts'
import { story } from '../support/harness/story.ts'
import { skipWithoutCluster } from './support/control-plane.ts'
import { allAnswered, moving, openFailoverCluster } from './support/failover-cluster.ts'
import type { CapturedFrame } from './support/frame-capture.ts'
import type { Layer2Cluster } from './support/layer2-cluster.ts'

/** Half of the time that memberlist alone needs to notice a dead node. `npm run bench` has the usual times. */
const FAILOVER_MS = 3_000

suite('the owner of an address fails', { skip: await skipWithoutCluster() }, () => {
  let cluster: Layer2Cluster
  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    cluster = await openFailoverCluster()
  })
  after(() => cluster?.[Symbol.asyncDispose]())

  const answered = (owner: 'n1' | 'n2') => allAnswered(cluster, owner)
  const home = () => answered('n1')

  /** All speakers end at once, and start again. Their ring has no history. */
  async function restartAll(): Promise<void> {
    await Promise.all(cluster.nodes.map(({ speaker }) => speaker.kill('SIGKILL')))
    await Promise.all(cluster.nodes.map(({ speaker }) => speaker.start()))
    await home()
  }

  let hasFailed = false
  const speaker = () => cluster.node('n1').speaker
  for (const [what, fail, repair] of [
    ['its speaker is told to end', () => speaker().kill('SIGTERM'), () => speaker().start()],
    ['its speaker is killed', () => speaker().kill('SIGKILL'), () => speaker().start()],
    [
      'its speaker hangs',
      () => kill(speaker().pid, 'SIGSTOP'),
      () => kill(speaker().pid, 'SIGCONT'),
    ],
    ['its cable is unplugged', () => cluster.unplug('n1'), () => cluster.plug('n1')],
  ] as const) {
    step(`${what}: another node gets the traffic in time, until the owner is back`, async (t) => {
      // After a quick return, only memberlist's slow detection may accuse the node for a minute.
      if (hasFailed) await restartAll()
      hasFailed = true
      await cluster.heardByAll()
      const { capture } = cluster.visitor
      const [mark, since] = [capture.mark(), Date.now()]
      await fail()
      const isMoved = (frame: CapturedFrame) =>
        frame.at >= since &&
        frame.kind === 'datagram' &&
        frame.address === moving &&
        cluster.nameOf(frame.to) === 'n2'
      const { at } = await capture.waitFor(`a datagram to ${moving} at n2`, isMoved, { mark })
      await answered('n2')
      await repair()
      await home()
      assertWithinLimit(t, { what, value: at - since, limit: FAILOVER_MS, unit: 'ms' })
    })
  }
})
