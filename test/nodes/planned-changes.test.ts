// Drill: topologies. Follows docs/operations on a real cluster, while clients use six addresses all the time. They
// hardly notice. Then a node fails in two ways, and the others take over.

import { after, before, suite, test } from 'node:test'
import { assertWithinLimit } from '../support/harness/limit.ts'
import { type StepContext, story } from '../support/harness/story.ts'
import { type Cluster, skipWithoutNodes } from './support/cluster.ts'
import { type Experience, LOST_AT_MOST } from './support/customer.ts'
import { FollowedPage } from './support/followed-page.ts'
import { NODES } from './support/network.ts'
import { openServedCluster, type ServedCluster } from './support/served-cluster.ts'

/** BFD and the gossip both need a second to notice a dead node. A connection that was under way waits longer. */
const FAILOVER_MS = 5_000

/** An address with the policy Cluster. */
const ROUTED = '198.51.100.10'

function assertHardlyNoticed(t: StepContext, seen: ReadonlyMap<string, Experience>): void {
  for (const [name, { tried, failed: value, errors }] of seen) {
    const what = `${t.name}: ${name}, failed of ${tried}${value > 0 ? ` ${JSON.stringify(errors)}` : ''}`
    assertWithinLimit(t, { what, value, limit: LOST_AT_MOST, unit: 'connections' })
  }
}

suite('planned changes under traffic', { skip: await skipWithoutNodes() }, () => {
  let served: ServedCluster
  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    served = await openServedCluster({ bfd: { intervalMs: 300, multiplier: 3 } })
  })
  after(async () => {
    await served?.[Symbol.asyncDispose]()
  })

  async function hardlyNoticed(path: string, section: string, t: StepContext): Promise<void> {
    using page = await FollowedPage.open(path, served.cluster, { names: [[/\bworker-1\b/g, 'n1']] })
    assertHardlyNoticed(t, await served.during(() => page.follow(section)))
  }

  step('all speakers are replaced', (t) =>
    hardlyNoticed('docs/operations/rollouts.md', 'Restart', t),
  )

  step('a node is drained and put back', (t) =>
    hardlyNoticed('docs/operations/reboot.md', 'Reboot a node', t),
  )

  step('the Pods of a node are evicted before its traffic has moved', async (t) => {
    const drain = () => served.kubectl('drain', 'n2', '--ignore-daemonsets', '--timeout=120s')
    assertHardlyNoticed(t, await served.during(drain))
  })

  const FAILURES = {
    'the link of a node is cut': {
      fail: ({ lan, nodes }: Cluster) => lan.cut(nodes.n3.netns),
      repair: ({ lan, nodes }: Cluster) => lan.heal(nodes.n3.netns),
    },
    'a node loses its power': {
      fail: ({ nodes }: Cluster) => nodes.n3.kill(),
      repair: ({ nodes }: Cluster) => nodes.n3.start(),
    },
  }
  for (const [what, { fail, repair }] of Object.entries(FAILURES)) {
    step(`${what}: the others serve every address, and the node comes back`, async (t) => {
      const { cluster } = served
      const seen = await served.during(async () => {
        await fail(cluster)
        await cluster.router.routes(ROUTED, ['n1', 'n2'])
      })
      for (const [name, { longestGapMs: value }] of seen) {
        assertWithinLimit(t, {
          what: `${what}: no answer over ${name}`,
          value,
          limit: FAILOVER_MS,
          unit: 'ms',
        })
      }
      await repair(cluster)
      await cluster.router.routes(ROUTED, NODES)
    })
  }
})
