// The demo's layer 2 failover: cuts off the node that answers for an address, and watches a neighbor's ARP table.
import { execa } from 'execa'
import type { Lab } from './lab.ts'
import { macOf } from './netns.ts'
import type { Progress } from './output.ts'
import { legOf } from './topology.ts'
import { until } from './until.ts'

/** The folder below manifests/samples, and the address of its Service. */
export const LAYER2_SAMPLES = 'layer2'
const ADDRESS = '192.0.2.64'

export interface FailoverOptions {
  readonly lab: Lab
  readonly progress: Progress
  readonly signal: AbortSignal
}

/** Needs the samples. Returns a sentence with the result, after the node is connected again. */
export async function showFailover({ lab, progress, signal }: FailoverOptions): Promise<string> {
  const { name: router, lan } = lab.topology.routers[0]!
  const client = lab.net.netns(router)
  const owner = async (): Promise<string | undefined> => {
    const entry = await client.exec(['ip', 'neighbor', 'show', 'to', ADDRESS])
    return lab.topology.nodes.find((node) =>
      entry.includes(macOf(node.name, legOf(node, lan).ifname)),
    )?.name
  }
  const askForOwner = async (): Promise<string | undefined> => {
    // No Pod answers the ping, but the kernel sends an ARP request for it.
    const [ping = '', ...args] = client.command(['ping', '-c', '1', '-W', '0.1', ADDRESS])
    await execa(ping, args, { reject: false })
    return await owner()
  }
  const step = (what: string, check: () => Promise<string | undefined | false>) =>
    progress.step(
      what,
      () => until(what, check, { timeoutMs: 180_000, everyMs: 5, signal }),
      String,
    )

  const first = await step(`Router ${router} asks who has ${ADDRESS}`, askForOwner)
  await lab.net.lan(lan).cut(lab.net.netns(first))
  const cutAt = performance.now()
  const next = await step(`Node ${first} falls silent, and another node takes over`, async () => {
    const now = await owner()
    return now !== first && now
  })
  const tookMs = (performance.now() - cutAt).toFixed(0)
  await lab.net.lan(lan).heal(lab.net.netns(first))
  return `${tookMs} ms after ${first} fell silent, ${router} sends the packets for ${ADDRESS} to ${next}.`
}
