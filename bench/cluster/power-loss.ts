// Measures how long a client on layer 2 sends to a node without power, with Ferrule and with MetalLB in equal clusters.
import { setTimeout as delay } from 'node:timers/promises'
import {
  addMachine,
  CONTROL_PLANE,
  skipWithoutCluster,
} from '../../test/cluster/support/control-plane.ts'
import {
  ElectedAddresses,
  layer2ServiceText,
  layer2Text,
  POOL4,
} from '../../test/cluster/support/layer2-objects.ts'
import { endpointsText, poolText } from '../../test/cluster/support/objects.ts'
import { openVisitor } from '../../test/cluster/support/visitor.ts'
import { macOf } from '../../tools/lab/netns.ts'
import { kill } from '../../tools/lab/process.ts'
import { until } from '../../tools/lab/until.ts'
import { type Bench, wallNow } from '../measure.ts'
import { buildProgram } from '../program.ts'
import { ferrule, type LoadBalancer, metallb, openBenchCluster } from './site.ts'

/** The gossip doubts a speaker for five seconds after its start, and a new owner repeats its announcements as long. */
const REST_MS = 6_000

export const bench: Bench = {
  about: 'a node on layer 2 loses its power, beside MetalLB',
  whyNot: async () => (await skipWithoutCluster()) || undefined,
  run: async ({ hasBaselines, quick }) => {
    await using program = await buildProgram()
    const rounds = quick ? 6 : 21
    const samples = await timeFailovers(ferrule(await program.command()), rounds)
    const row = { what: 'the node loses its power', unit: 'ms', samples } as const
    if (!hasBaselines) return [row]
    return [
      { ...row, baseline: { what: 'MetalLB', samples: await timeFailovers(metallb, rounds) } },
    ]
  },
}

/** The nodes fail in turn, and each returns before the next one fails. */
async function timeFailovers(balancer: LoadBalancer, rounds: number): Promise<number[]> {
  await using cluster = await openBenchCluster(balancer, { hasBgp: false })
  const { site, plane, nodes } = cluster
  await using client = await openVisitor({
    netns: await addMachine(site, 'client', ['192.0.2.3/24']),
  })
  await plane.apply(poolText('lan', `"${POOL4}"`) + layer2Text())
  const elected = new ElectedAddresses(nodes.map(({ name }) => name))
  const owners = nodes.map((node) => ({ ...node, address: elected.take(node.name) }))
  for (const { name, address } of owners) {
    await plane.apply(layer2ServiceText(name, { address }) + endpointsText(name, 'n1'))
    await client.reaches(address)
  }
  const times: number[] = []
  for (let round = 0; round < rounds; round++) {
    const { netns, speaker, address } = owners[round % owners.length]!
    const datagramTo = (to: 'its owner' | 'another node') =>
      client.capture.waitFor(
        `a datagram for ${address} to ${to}`,
        (frame) =>
          frame.kind === 'datagram' &&
          frame.address === address &&
          (frame.to === macOf(netns.name, 'eth0')) === (to === 'its owner'),
        { mark: client.capture.mark() },
      )
    await delay(REST_MS)
    await datagramTo('its owner')
    const moving = datagramTo('another node')
    const started = wallNow()
    await site.lan.unplug(netns)
    kill(speaker.pid, 'SIGKILL')
    times.push((await moving).at - started)
    await site.lan.plug(netns)
    // MetalLB's speaker exits if the link does not work yet.
    await until('the node reaches the API server', () =>
      netns.exec(['ping', '-c1', '-W1', CONTROL_PLANE]),
    )
    await speaker.start()
    await datagramTo('its owner')
  }
  return times
}
