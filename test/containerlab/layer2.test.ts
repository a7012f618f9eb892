// Drill: topologies. Three nodes and a client on one LAN, without a router. The client can reach the addresses while
// the node that answers for them fails. The tests limit the time without an answer.

import assert from 'node:assert/strict'
import { after, before, suite, type TestContext, test } from 'node:test'
import { skipWithoutKubelets } from '../nodes/support/kubernetes.ts'
import { assertWithinLimit } from '../support/harness/limit.ts'
import { type Fleet, openFleet } from './support/fleet.ts'
import { type Layer2Client, openLayer2Client } from './support/layer2-client.ts'
import { now } from './support/route-trace.ts'

/** Half of the time that memberlist alone needs to notice a dead node. */
const SILENT_MS = 3_000

suite('a client on the LAN of three nodes', { skip: await skipWithoutKubelets() }, () => {
  let fleet: Fleet
  let client: Layer2Client
  /** The owner of each address while all nodes work. */
  const owners = new Map<string, string>()
  before(async () => {
    fleet = await openFleet({ name: 'layer2', say: (line) => console.log(line) })
    // An address moves while further nodes get their speaker and their endpoint.
    for (const { name } of fleet.network.nodes) await fleet.pod(name).ready()
    await fleet.server.kubectl('rollout', 'status', 'daemonset/web', '--timeout=180s')
    client = await openLayer2Client(fleet)
  })
  after(async () => {
    await client?.[Symbol.asyncDispose]()
    await fleet?.[Symbol.asyncDispose]()
  })

  test('each address has one owner, and the client reaches it', async () => {
    assert.deepEqual(client.addresses, ['192.0.2.200', '2001:db8:2::200'])
    for (const address of client.addresses) {
      owners.set(address, await client.owner(address))
      assert.equal(await neighborOf(address), await macOf(owners.get(address)!))
    }
  })

  for (const [what, goes, returns] of [
    [
      'the node of the owner is cut off',
      (node: string) => fleet.lab.cut(node),
      (node: string) => fleet.lab.heal(node),
    ],
    [
      'the Pod of the owner is deleted',
      (node: string) => removePod(node),
      (node: string) => fleet.pod(node).allow(),
    ],
    [
      'the Pod of the owner is killed',
      (node: string) => removePod(node, { isKilled: true }),
      (node: string) => fleet.pod(node).allow(),
    ],
  ] as const) {
    test(`${what}: another node answers, until the owner is back`, async (t) => {
      for (const [owner, addresses] of Map.groupBy(
        owners.keys(),
        (address) => owners.get(address)!,
      )) {
        const since = now()
        await goes(owner)
        for (const address of addresses) {
          const other = await client.otherThan(address, owner)
          assertShortGap(t, `until ${other} answered instead of ${owner}`, { address, since })
        }
        const later = now()
        await returns(owner)
        for (const address of addresses) {
          await client.owner(address, owner)
          assertShortGap(t, `until ${owner} answered again`, { address, since: later })
        }
      }
      for (const [address, owner] of owners) await client.owner(address, owner)
    })
  }

  test('the speaker of the owner is killed: the client still reaches the same node', async (t) => {
    const [address = '', owner = ''] = [...owners][0] ?? []
    const since = now()
    await fleet.pod(owner).kill('speaker')
    await client.owner(address, owner)
    assertShortGap(t, `while the speaker of ${owner} started again`, { address, since })
  })

  /** The node stays without a Pod until it may have one again. */
  async function removePod(node: string, how?: { isKilled: boolean }): Promise<void> {
    await fleet.pod(node).forbid()
    await fleet.pod(node).delete(how)
  }

  function assertShortGap(
    t: TestContext,
    what: string,
    { address, since }: { address: string; since: number },
  ): void {
    const value = client.longestGapMs(address, since)
    assertWithinLimit(t, {
      what: `${address} is silent ${what}`,
      value,
      limit: SILENT_MS,
      unit: 'ms',
    })
  }

  /** The MAC address that the client's kernel sends packets for this address to. */
  async function neighborOf(address: string): Promise<string | undefined> {
    const text = await fleet.lab.netns('client').exec(['ip', '-j', 'neigh', 'show', address])
    return (JSON.parse(text) as { lladdr?: string }[])[0]?.lladdr
  }

  async function macOf(node: string): Promise<string | undefined> {
    const text = await fleet.lab.netns(node).exec(['ip', '-j', 'link', 'show', 'eth0'])
    return (JSON.parse(text) as { address?: string }[])[0]?.address
  }
})
