// The steps that the tests of the hand-over share.
import assert from 'node:assert/strict'
import type { Netns } from '../../../tools/lab/netns.ts'
import { bothOf, NODES, type NodeName } from '../../nodes/support/network.ts'
import { eventually } from '../../support/harness/eventually.ts'
import { skipOutsideCi } from '../../support/harness/skip.ts'
import { type HandoverSite, ROUTED } from './handover-site.ts'

export const skip = skipOutsideCi(process.getuid?.() !== 0 && 'network namespaces need root')
export const timeout = 180_000

export type Talk = Awaited<ReturnType<HandoverSite['connect']>>

export async function assertAlive(talks: readonly Talk[], bytes = 1): Promise<void> {
  for (const { send } of talks) assert.match(String(await send(bytes)), /^\d/)
}

export async function assertReset(talks: readonly Talk[], bytes = 1): Promise<void> {
  const ends = await Promise.all(talks.map(({ send }) => send(bytes)))
  assert.deepEqual(ends, Array(talks.length).fill('ECONNRESET'))
}

/** One connection for each IP family. */
export async function movedTalks(
  site: HandoverSite,
  from: NodeName,
  to: NodeName,
): Promise<Talk[]> {
  await site.route(from)
  const talks = await Promise.all(bothOf(ROUTED).map(site.connect))
  await site.route(to)
  return talks
}

/** A UDP flow that its node has claimed. conntrack takes it for a stream after 2 s. */
export async function streamThrough(
  site: HandoverSite,
  name: NodeName,
  address: string,
  port: number,
) {
  await site.route(name)
  const flow = site.flow(address, port)
  const claims = `list set ${address.includes(':') ? 'ip6' : 'ip'} ferrule told`
  await eventually(async () => {
    assert.equal(await flow.send(), name)
    assert.match(await nft(site.nodes[name].netns, claims), new RegExp(` ${port} `))
  })
  return flow
}

export async function allReport(
  site: HandoverSite,
  reason: string,
  nodes: readonly NodeName[] = NODES,
): Promise<void> {
  for (const name of nodes) await site.reports(name, reason)
}

/** A node that joins leaves the condition of the others as it is, so this also waits until all know each other. */
export async function allReady(site: HandoverSite): Promise<void> {
  await eventually(async () => {
    for (const name of NODES) {
      const { passesTo, conditions } = await site.report(name)
      assert.deepEqual([conditions.at(-1).reason, passesTo.length], ['Ready', NODES.length - 1])
    }
  }, 60_000)
}

export const nft = (netns: Netns, input: string): Promise<string> =>
  netns.exec(['nft', '-f', '-'], { input })

/** `set` is the type and the name of a set or a map in Ferrule's tables, such as `map owners`. */
export async function assertEmpty(netns: Netns, set: string): Promise<void> {
  for (const ip of ['ip', 'ip6']) {
    assert.doesNotMatch(await nft(netns, `list ${set.replace(' ', ` ${ip} ferrule `)}`), /elements/)
  }
}

/** Adds a chain to the machine's firewall for a while. */
export async function withChain(netns: Netns, chain: string): Promise<AsyncDisposable> {
  await nft(netns, `table inet trial { chain trial { type filter hook ${chain}; }; }`)
  return { [Symbol.asyncDispose]: async () => void (await nft(netns, 'delete table inet trial')) }
}

export async function ownerIn(
  site: HandoverSite,
  among: readonly NodeName[] = NODES,
): Promise<NodeName> {
  return await eventually(async () => {
    const reports = await Promise.all(among.map(site.report))
    const owners = among.filter((_, at) =>
      reports[at].services.rows.some(
        (row: { layer2: { announced: boolean } }) => row.layer2.announced,
      ),
    )
    assert.equal(owners.length, 1)
    return owners[0]!
  })
}
