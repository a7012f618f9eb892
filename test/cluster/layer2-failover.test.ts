// Drill: layer2. The owner of an address fails in four ways. Another node takes the address over by the fast way for that fault, and the
// owner answers again when it returns. The order of events shows the way; bench/layer2-failover.ts measures its time.

import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { kill } from '../../tools/lab/process.ts'
import { until } from '../../tools/lab/until.ts'
import { story } from '../support/harness/story.ts'
import { skipWithoutCluster } from './support/control-plane.ts'
import { allAnswered, moving, openFailoverCluster } from './support/failover-cluster.ts'
import type { CapturedFrame } from './support/frame-capture.ts'
import type { Layer2Cluster } from './support/layer2-cluster.ts'
import type { NodeName } from './support/objects.ts'

interface OwnerFault {
  readonly what: string
  fail(): unknown
  repair(): unknown
  /** `left`: n1 said goodbye. `accused`: the fast detector of another node called it dead. */
  readonly othersHear: 'left' | 'accused'
  /** The speaker outlives the fault, so it must learn that the others have replaced it. */
  readonly isSameProcess?: true
}

interface LogLine {
  readonly event?: string
  readonly member?: string
  readonly from?: NodeName
}

suite('the owner of an address fails', { skip: await skipWithoutCluster() }, () => {
  let cluster: Layer2Cluster
  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    // Only this level shows who accuses a node.
    cluster = await openFailoverCluster({ speakerFlags: ['--log-level=debug'] })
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

  /** Returns a function that reads what a speaker has logged since this call. */
  async function followLogs(): Promise<(node: NodeName) => Promise<LogLine[]>> {
    const starts = new Map<NodeName, number>()
    for (const { name, speaker } of cluster.nodes)
      starts.set(name, (await speaker.log()).lastIndexOf('\n') + 1)
    return async (node) => {
      const text = (await cluster.node(node).speaker.log()).slice(starts.get(node))
      // The last line may be incomplete.
      const lines = text.split('\n').slice(0, -1)
      return lines.filter((line) => line.startsWith('{')).map((line) => JSON.parse(line))
    }
  }

  /** Waits until the node has dropped n1 from its members, and says why it did. */
  async function heardBy(
    node: NodeName,
    logOf: (node: NodeName) => Promise<LogLine[]>,
  ): Promise<string> {
    const aboutOwner = async (at: NodeName, wanted: string) =>
      (await logOf(at)).find(({ event, member }) => event === wanted && member === 'n1')
    await until(`${node} drops n1`, () => aboutOwner(node, 'memberLeft'))
    const death = await aboutOwner(node, 'memberDead')
    if (!death) return 'left'
    return (await aboutOwner(death.from!, 'accused')) ? 'accused' : "dead by memberlist's probes"
  }

  /** Waits until the client sends to n2, and returns the kind of the frame of n2 that has led it there. */
  async function leadsClientToHeir(mark: number): Promise<CapturedFrame['kind'] | undefined> {
    const { capture } = cluster.visitor
    const heir = cluster.node('n2').mac
    const isMoved = ({ kind, address, to }: CapturedFrame) =>
      kind === 'datagram' && address === moving && to === heir
    await capture.waitFor(`a datagram to ${moving} at n2`, isMoved, { mark })
    // n2 may first ask whether another machine has the address.
    const isOfHeir = ({ kind, address, from }: CapturedFrame) =>
      kind !== 'question' && address === moving && from === heir
    return capture.since(mark).find(isOfHeir)?.kind
  }

  const speaker = () => cluster.node('n1').speaker
  const FAULTS: readonly OwnerFault[] = [
    {
      what: 'its speaker is told to end',
      fail: () => speaker().kill('SIGTERM'),
      repair: () => speaker().start(),
      othersHear: 'left',
    },
    {
      what: 'its speaker is killed',
      fail: () => speaker().kill('SIGKILL'),
      repair: () => speaker().start(),
      othersHear: 'accused',
    },
    {
      what: 'its speaker hangs',
      fail: () => kill(speaker().pid, 'SIGSTOP'),
      repair: () => kill(speaker().pid, 'SIGCONT'),
      othersHear: 'accused',
      isSameProcess: true,
    },
    {
      what: 'its cable is unplugged',
      fail: () => cluster.unplug('n1'),
      repair: () => cluster.plug('n1'),
      othersHear: 'accused',
      isSameProcess: true,
    },
  ]

  for (const [index, { what, fail, repair, othersHear, isSameProcess }] of FAULTS.entries()) {
    step(`${what}: the others hear "${othersHear}", and n2 stands in`, async () => {
      // After a quick return, only memberlist's slow detection may accuse the node for a minute.
      if (index > 0) await restartAll()
      await cluster.heardByAll()
      const [logOf, mark] = [await followLogs(), cluster.visitor.capture.mark()]
      await fail()
      // Without a claim, the client would keep the old entry of its ARP cache for half a minute.
      assert.equal(await leadsClientToHeir(mark), 'claim', 'how n2 has told the client')
      await answered('n2')
      const heard = { n2: await heardBy('n2', logOf), n3: await heardBy('n3', logOf) }
      assert.deepEqual(heard, { n2: othersHear, n3: othersHear })
      await repair()
      await home()
      if (isSameProcess) {
        const isRevived = async () => (await logOf('n1')).some(({ event }) => event === 'revived')
        await until('n1 hears that it was called dead', isRevived)
      }
    })
  }
})
