// Every change of the nodes that announce an address, on real kubelets, first with the hand-over and then without it. Without
// it the changes must break connections, or the first half would show nothing. That half comes last, because broken connections
// stay in conntrack, and disturb later ones with the same port.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import { EXCLUDE_FROM_LB } from '../../../src/api/annotations.ts'
import { eventually } from '../../support/eventually.ts'
import { ROOT } from '../../support/source.ts'
import { type StepContext, story } from '../../support/story.ts'
import { skipWithoutNodes } from './cluster.ts'
import { NODES, type NodeName } from './network.ts'
import type { ProxyMode } from './node-files.ts'
import { isOnLan, TARGETS } from './served-cluster.ts'
import type { Connection, TalkResult } from './talker.ts'
import { openTalkingCluster, type TalkingCluster, WITHOUT_POD } from './talking-cluster.ts'

const OWN = ['-n', 'metallb-system']
const ROUTED = TARGETS.filter((target) => !isOnLan(target))
const LOCAL = ROUTED.filter(({ name }) => name.includes('Local'))
const PATIENCE_MS = 120_000

export async function openConnectionsSuite(proxyMode: ProxyMode): Promise<void> {
  suite(`open connections, kube-proxy with ${proxyMode}`, {
    skip: await skipWithoutNodes(),
  }, () => {
    let site: TalkingCluster
    const kubectl = (...args: string[]) => site.cluster.server.kubectl(...args)
    const rolledOut = () =>
      kubectl(...OWN, 'rollout', 'status', 'daemonset/speaker', '--timeout=300s')
    const patch = (...edits: object[]) =>
      kubectl(...OWN, 'patch', 'daemonset/speaker', '--type=json', '-p', JSON.stringify(edits))
    const without = (node: NodeName) => NODES.filter((other) => other !== node)

    async function routes(nodes: readonly NodeName[], targets = ROUTED): Promise<void> {
      for (const { address } of targets) await site.cluster.router.routes(address, nodes)
    }

    async function ferrule(...args: string[]) {
      const { kubeconfig } = await site.cluster.server.access()
      const argv = [join(ROOT, 'src/main.ts'), ...args, '--kubeconfig', kubeconfig]
      return await execa(process.execPath, argv, { reject: false, all: true })
    }

    const reasonOf = (type: string, node: NodeName) => {
      const path = `jsonpath={.status.conditions[?(@.type=="${type}")].reason}`
      return kubectl(...OWN, 'get', `configurationstate/speaker-${node}`, '-o', path)
    }
    const reports = (type: string, node: NodeName, reason: string) =>
      eventually(
        async () => assert.match(await reasonOf(type, node), new RegExp(`^(${reason})$`)),
        PATIENCE_MS,
      )

    const { step, runSteps } = story()
    test('all steps pass, in order', runSteps)

    before(async () => {
      site = await openTalkingCluster({ proxyMode, bfd: { intervalMs: 300, multiplier: 3 } })
      // A session is up within some seconds here.
      await patch({ op: 'replace', path: '/spec/minReadySeconds', value: 6 })
      await routes(NODES)
    })
    after(() => site?.[Symbol.asyncDispose]())

    for (const isOn of [true, false]) {
      const title = (what: string) => `${isOn ? 'with' : 'without'} the hand-over: ${what}`

      /** `isLost` names the connections that nothing can save. New ones may fail only beside such a loss. */
      function judge(t: StepContext, seen: TalkResult, isLost?: (open: Connection) => boolean) {
        const broken = seen.broken.filter((open) => !isLost?.(open))
        const counts = TARGETS.map(
          ({ address }) => broken.filter((open) => open.address === address).length,
        )
        t.diagnostic(
          `${t.name}: ${counts.join(' ')} broken, ${seen.broken.length - broken.length} lost anyway, ${seen.failed.length} of ${seen.tried} new ones failed, longest wait ${seen.longestWaitMs} ms`,
        )
        if (!isOn) return assert.ok(seen.broken.length > 0, 'the change breaks connections')
        assert.deepEqual(broken.slice(0, 10), [])
        if (!isLost) assert.deepEqual(seen.failed.slice(0, 10), [])
      }

      if (isOn) {
        step('the speakers get the flags and the capability', async () => {
          const at = '/spec/template/spec/containers/0'
          await patch(
            { op: 'add', path: `${at}/args/-`, value: '--handover=10m' },
            { op: 'add', path: `${at}/args/-`, value: '--health-gate' },
            { op: 'add', path: `${at}/securityContext/capabilities/add/-`, value: 'NET_ADMIN' },
          )
          await rolledOut()
          for (const node of NODES) await reports('HandoverReady', node, 'Ready')
          await routes(NODES)
          // This machine's nft may be older than that of the image. The tables of kube-proxy crash such a version.
          if (proxyMode === 'iptables')
            assert.match(
              await site.cluster.nodes.n1.netns.exec(['nft', 'list', 'ruleset']),
              /dup to/,
            )
        })
      } else {
        step('the speakers lose the flags', async () => {
          await kubectl(...OWN, 'rollout', 'undo', 'daemonset/speaker', '--to-revision=1')
          await rolledOut()
          // The tables would go on matching for two minutes.
          for (const node of Object.values(site.cluster.nodes))
            await node.exec('nft', 'delete table ip ferrule; delete table ip6 ferrule')
          await routes(NODES)
        })
      }

      step(title('each node is drained and undrained'), async (t) => {
        const seen = await site.during(async () => {
          for (const node of NODES) {
            const draining = ferrule('drain', node, `--timeout=${isOn ? '8s' : '2m'}`)
            await routes(without(node))
            // The clients never close their connections.
            if (isOn) await reports('TrafficDrained', node, 'ConnectionsOpen')
            const { exitCode, all } = await draining
            assert.equal(exitCode, isOn ? 1 : 0, all)
            assert.match((await ferrule('undrain', node)).all, /is no longer avoided/)
            await routes(NODES)
          }
        })
        judge(t, seen)
      })

      step(title('all speakers restart'), async (t) => {
        const seen = await site.during(async () => {
          await kubectl(...OWN, 'rollout', 'restart', 'daemonset/speaker')
          await rolledOut()
          await routes(NODES)
        })
        judge(t, seen)
      })

      step(title('a node is excluded'), async (t) => {
        const seen = await site.during(async () => {
          await kubectl('label', 'node', 'n2', `${EXCLUDE_FROM_LB}=`)
          await routes(without('n2'))
        })
        await kubectl('label', 'node', 'n2', `${EXCLUDE_FROM_LB}-`)
        await routes(NODES)
        judge(t, seen)
      })

      step(title('the Pod of a node ends, and another one starts there'), async (t) => {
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

      step(title('kube-proxy hangs while the first Pod of a node starts'), async () => {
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

      step(title('a node loses its power'), async (t) => {
        const { n3 } = site.cluster.nodes
        const through = new Set<string>()
        const podAddresses = await kubectl(
          'get',
          'pod',
          '--field-selector=spec.nodeName=n3',
          '-o',
          'jsonpath={..podIPs[*].ip}',
        )
        const seen = await site.during(async () => {
          const table = await n3.exec(
            'sh',
            '-c',
            'conntrack -L -f ipv4 -p tcp --state ESTABLISHED; conntrack -L -f ipv6 -p tcp --state ESTABLISHED',
          )
          for (const [, flow] of table.matchAll(/ESTABLISHED src=\S+ dst=(\S+ sport=\d+)/g))
            through.add(flow!)
          await n3.kill()
          await routes(without('n3'))
          // Kubernetes would need 40 seconds to give up the Pods. The node is to come back as a new one.
          await kubectl('delete', 'node', 'n3')
          await kubectl('delete', 'pod', '-A', '--field-selector=spec.nodeName=n3', '--force')
        })
        // kube-proxy keeps the connections to a dead Pod. A client that uses such a port again would fail in a later test.
        for (const name of without('n3')) {
          for (const address of podAddresses.split(' ')) {
            await site.cluster.nodes[name].exec('conntrack', '--delete', '--reply-src', address)
          }
        }
        judge(
          t,
          seen,
          ({ node, address, port }) => node === 'n3' || through.has(`${address} sport=${port}`),
        )
      })

      step(title('a node joins'), async (t) => {
        const seen = await site.during(async () => {
          await site.cluster.nodes.n3.start()
          await routes(NODES)
          await rolledOut()
        })
        judge(t, seen)
      })

      step(title('all nodes are drained, and every address answers'), async (t) => {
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
  })
}
