// Drill: layer2. kube-proxy in IPVS mode gives the address of every Service to the kernel of every node. With strictARP
// only the owner answers for it; without, the owner warns.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { macOf } from '../../tools/lab/netns.ts'
import { until } from '../../tools/lab/until.ts'
import {
  type CapturedFrame,
  captureFrames,
  type FrameCapture,
} from '../cluster/support/frame-capture.ts'
import { NEIGHBOR } from '../nodes/support/network.ts'
import {
  assertAnswers,
  onLan,
  type ProxiedService,
  wrongAnswers,
} from '../nodes/support/proxied-services.ts'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { type IpvsCluster, openIpvsCluster } from './support/ipvs-cluster.ts'
import { PATIENCE } from './support/wire.ts'

const STRICT: ProxiedService = { name: 'strict', policy: 'Cluster', address: onLan(220) }
const LOOSE: ProxiedService = { name: 'loose', policy: 'Cluster', address: onLan(221) }
const WARNING = '"event":"noStrictArp"'
const CONFLICT = '"event":"conflict"'

suite('kube-proxy in IPVS mode', () => {
  const stack = new AsyncDisposableStack()
  let cluster: IpvsCluster
  let capture: FrameCapture

  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    cluster = await openIpvsCluster(stack, [STRICT, LOOSE])
    capture = stack.use(await captureFrames(cluster.neighbor))
    await Promise.all(cluster.nodes.map((node) => node.startProxy({ strictARP: true })))
    for (const { speaker } of cluster.nodes) await speaker.start()
    await until(
      'the speakers gossip',
      async () => (await logging('"members":2')).length === 2,
      PATIENCE,
    )
  })
  after(() => stack.disposeAsync())

  step(
    "every Service answers over IPv4 and IPv6, and Local keeps the client's address",
    async () => {
      await eventually(() => assertAnswers(cluster), PATIENCE.timeoutMs)
    },
  )

  step(
    'with strictARP one node announces and answers for an address that every kernel has already',
    async () => {
      const { v4, v6, owner } = await announceNew(STRICT)
      assert.deepEqual([senders('answer', v4), senders('answer', v6)], [[owner], [owner]])
      assert.deepEqual(await logging(WARNING), [])
      assert.deepEqual(await logging(CONFLICT), [])
    },
  )

  step(
    'without strictARP every node answers ARP, and the owner warns and reports no conflict',
    async () => {
      for (const { netns, startProxy } of cluster.nodes) {
        // As after a reboot: kube-proxy sets these values, and never resets them.
        await netns.sysctl({ 'ipv4/conf/all/arp_ignore': 0, 'ipv4/conf/all/arp_announce': 0 })
        await startProxy({ strictARP: false })
      }
      const { v4, v6, owner } = await announceNew(LOOSE)
      assert.deepEqual([senders('answer', v4), senders('answer', v6)], [['n1', 'n2'], [owner]])
      assert.ok((await logging(WARNING)).includes(owner))
      assert.deepEqual(await logging(CONFLICT), [])
    },
  )

  /** Advertises a Service whose addresses every kernel has. Resolves when it has served the neighbor. */
  async function announceNew(service: ProxiedService) {
    const { v4, v6 } = service.address
    for (const { netns } of cluster.nodes) {
      const taken = await netns.exec(['ip', 'address', 'show', 'kube-ipvs0'])
      assert.ok(taken.includes(` ${v4}/32`) && taken.includes(` ${v6}/128`), taken)
    }
    cluster.advertise(service)
    const announcers = () => [...senders('claim', v4), ...senders('claim', v6)]
    await until('the announcements', () => announcers().length >= 2, PATIENCE)
    await eventually(
      async () => assert.deepEqual(await wrongAnswers(cluster.neighbor, NEIGHBOR, [service]), []),
      PATIENCE.timeoutMs,
    )
    const [owner = ''] = announcers()
    assert.deepEqual(announcers(), [owner, owner])
    return { v4, v6, owner }
  }

  /** The nodes that have sent such a frame to the neighbor. */
  function senders(kind: CapturedFrame['kind'], address: string): string[] {
    const frames = capture.frames.filter(
      (frame) => frame.kind === kind && frame.address === address,
    )
    const names = cluster.nodes.map(({ name }) => name)
    return names.filter((name) => frames.some(({ from }) => from === macOf(name, 'eth0')))
  }

  /** The nodes whose speaker has logged this text. */
  async function logging(text: string): Promise<string[]> {
    const logs = await Promise.all(cluster.nodes.map(({ speaker }) => speaker.log()))
    return cluster.nodes.filter((_, index) => logs[index]!.includes(text)).map(({ name }) => name)
  }
})
