// Drill: handover. Every change of the nodes that announce an address, on real kubelets in two racks, first with the hand-over and then without
// it. Without it the changes must break connections, or the first half would show nothing. That half comes last, because broken
// connections stay in conntrack, and disturb later ones with the same port.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { EXCLUDE_FROM_LB } from '../../src/api/annotations.ts'
import { eventually } from '../support/harness/eventually.ts'
import { SEED } from '../support/harness/seed.ts'
import { type StepContext, type Story, story } from '../support/harness/story.ts'
import { skipWithoutNodes } from './support/cluster.ts'
import { NODES, TWO_RACKS } from './support/network.ts'
import type { ProxyMode } from './support/node-files.ts'
import { judgeResets, losePower, resetsText } from './support/power-loss.ts'
import { LOCAL, OWN, speakersOf, without } from './support/speakers.ts'
import type { Connection, TalkResult } from './support/talker.ts'
import {
  openTalkingCluster,
  rowOf,
  type TalkingCluster,
  WITHOUT_POD,
} from './support/talking-cluster.ts'

/** Chooses changes by their title. The others do not run. */
const CHOSEN = new RegExp(process.env.STEPS ?? '')

/** The fixed seed takes nftables, because the drill of the upgrade has iptables. */
const proxyMode: ProxyMode = SEED % 2 === 0 ? 'iptables' : 'nftables'

suite(`open connections, kube-proxy with ${proxyMode}`, {
  skip: await skipWithoutNodes(),
}, () => {
  let site: TalkingCluster
  const { kubectl, patch, rolledOut, routes, ferrule, reports } = speakersOf(() => site.cluster)
  const { step, runSteps } = story()
  /** The verdicts come after all changes, so that a run that fails still prints the whole table. */
  const verdicts = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    const bfd = { intervalMs: 300, multiplier: 3 }
    site = await openTalkingCluster({
      proxyMode,
      bfd,
      racks: TWO_RACKS,
      hasFirewall: true,
      hasUdp: true,
    })
    // A session is up within some seconds here.
    await patch({ op: 'replace', path: '/spec/minReadySeconds', value: 6 })
    await routes(NODES)
  })
  after(() => site?.[Symbol.asyncDispose]())

  let hasFlags = false
  async function addFlags(): Promise<void> {
    const at = '/spec/template/spec/containers/0'
    await patch(
      { op: 'add', path: `${at}/args/-`, value: '--handover=10m' },
      { op: 'add', path: `${at}/args/-`, value: '--health-gate' },
      { op: 'add', path: `${at}/securityContext/capabilities/add/-`, value: 'NET_ADMIN' },
    )
    await rolledOut()
    for (const node of NODES) await reports('HandoverReady', node, 'Ready')
    // Each node is avoided while it learns the UDP flows.
    for (const node of NODES) await reports('TrafficDrained', node, '')
    // This machine's nft may be older than that of the image. The tables of kube-proxy crash such a version.
    if (proxyMode === 'iptables')
      assert.match(await site.cluster.nodes.n1.netns.exec(['nft', 'list', 'ruleset']), /dup to/)
  }

  async function removeFlags(): Promise<void> {
    await kubectl(...OWN, 'rollout', 'undo', 'daemonset/speaker', '--to-revision=1')
    await rolledOut()
    // The tables would go on matching for two minutes.
    for (const node of Object.values(site.cluster.nodes))
      await node.exec('nft', 'destroy table ip ferrule; destroy table ip6 ferrule')
  }

  for (const isOn of [true, false]) {
    const change: Story['step'] = (what, run) => {
      const title = `${isOn ? 'with' : 'without'} the hand-over: ${what}`
      if (!CHOSEN.test(title)) return
      step(title, async (t) => {
        if (hasFlags !== isOn) {
          await (isOn ? addFlags() : removeFlags())
          await routes(NODES)
          hasFlags = isOn
        }
        await run(t)
      })
    }

    /** `isLost` names the connections that nothing can save. New ones may fail only beside such a loss. */
    function judge(t: StepContext, seen: TalkResult, isLost?: (open: Connection) => boolean) {
      t.diagnostic(`${t.name}: ${rowOf(seen, isLost)}`)
      verdicts.step(t.name, () => {
        const protocols = new Set(seen.broken.map(({ protocol }) => protocol))
        if (!isOn) return assert.equal(protocols.size, 2, 'the change breaks TCP and UDP')
        assert.deepEqual(seen.broken.filter((open) => !isLost?.(open)).slice(0, 10), [])
        if (!isLost) assert.deepEqual(seen.failed.slice(0, 10), [])
      })
    }

    change('each node is drained and undrained', async (t) => {
      const seen = await site.during(async () => {
        for (const node of NODES) {
          const draining = ferrule('drain', node, `--timeout=${isOn ? '8s' : '2m'}`)
          await routes(without(node))
          // The clients never close their connections.
          if (isOn) await reports('TrafficDrained', node, 'ConnectionsOpen')
          const { exitCode, all } = await draining
          assert.equal(exitCode, isOn ? 1 : 0, all)
          assert.match((await ferrule('undrain', node)).all, /is no longer drained/)
          await routes(NODES)
        }
      })
      judge(t, seen)
    })

    change('all speakers restart', async (t) => {
      const seen = await site.during(async () => {
        await kubectl(...OWN, 'rollout', 'restart', 'daemonset/speaker')
        await rolledOut()
        await routes(NODES)
      })
      judge(t, seen)
    })

    change('a node is excluded', async (t) => {
      const seen = await site.during(async () => {
        await kubectl('label', 'node', 'n2', `${EXCLUDE_FROM_LB}=`)
        await routes(without('n2'))
      })
      await kubectl('label', 'node', 'n2', `${EXCLUDE_FROM_LB}-`)
      await routes(NODES)
      judge(t, seen)
    })

    change('the Pod of a node ends, and another one starts there', async (t) => {
      const seen = await site.during(async () => {
        await kubectl('label', 'node', 'n1', `${WITHOUT_POD}=`)
        await routes(without('n1'), LOCAL)
        await kubectl(
          'wait',
          '--for=delete',
          'pod',
          '--field-selector=spec.nodeName=n1',
          '--timeout=120s',
        )
        await kubectl('label', 'node', 'n1', `${WITHOUT_POD}-`)
        await routes(NODES)
      })
      judge(t, seen, ({ node }) => node === 'n1')
    })

    change('kube-proxy hangs while the first Pod of a node starts', async () => {
      const { n1 } = site.cluster.nodes
      const warnings = () =>
        kubectl('get', 'events', '--field-selector=reason=proxyNotReady', '-o', 'name')
      await kubectl('label', 'node', 'n1', `${WITHOUT_POD}=`)
      await kubectl(
        'wait',
        '--for=delete',
        'pod',
        '--field-selector=spec.nodeName=n1',
        '--timeout=120s',
      )
      await kubectl('delete', 'events', '--field-selector=reason=proxyNotReady')
      const pid = (await n1.exec('pidof', 'kube-proxy')).trim()
      await n1.exec('kill', '-STOP', pid)
      try {
        await kubectl('label', 'node', 'n1', `${WITHOUT_POD}-`)
        await routes(NODES)
        // The gate sends this event when it gives up, just before the route.
        await eventually(async () => assert.equal((await warnings()) !== '', isOn))
      } finally {
        await n1.exec('kill', '-CONT', pid)
      }
    })

    change('a node loses its power, and a node joins', async (t) => {
      const loss = await losePower(site, 'n3')
      const named = (what: string) => ({ ...t, name: t.name.replace(/: .*/, `: ${what}`) })
      const death = named('a node loses its power')
      judge(death, loss.seen, loss.isLost)
      t.diagnostic(`${death.name}: ${resetsText(loss)}`)
      if (isOn) verdicts.step(death.name, (t) => judgeResets(t, loss))
      const seen = await site.during(async () => {
        await site.cluster.nodes.n3.start()
        await routes(NODES)
        await rolledOut()
      })
      judge(named('a node joins'), seen)
    })

    change('all nodes are drained, and every address answers', async (t) => {
      const seen = await site.during(async () => {
        await kubectl('label', 'node', '--all', 'ferrule.dev/drain=')
        // conntrack keeps a connection whose reset got lost in an earlier change. Then the node waits for the duration.
        const settled = isOn ? 'LastNode|ConnectionsOpen' : 'LastNode'
        for (const node of NODES) await reports('TrafficDrained', node, settled)
        await routes(NODES)
      })
      // Opens 200 connections to each address.
      const { failed } = await site.during(async () => {})
      await kubectl('label', 'node', '--all', 'ferrule.dev/drain-')
      for (const node of NODES) await reports('TrafficDrained', node, '')
      if (isOn) assert.deepEqual(failed, [])
      if (isOn) judge(t, seen)
    })
  }

  step('the clients noticed what they should', verdicts.runSteps)
})
