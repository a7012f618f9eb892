// Measures what a client downloads from one Service on layer 2, with one address and with three. The link of each of the
// three nodes has the same limited rate. The client opens the same number of connections both times.
import { skipWithoutCluster } from '../test/cluster/support/cluster.ts'
import { type Layer2Cluster, openLayer2Cluster } from '../test/cluster/support/layer2-cluster.ts'
import { layer2ServiceText, widePoolText } from '../test/cluster/support/layer2-objects.ts'
import { endpointsText } from '../test/cluster/support/objects.ts'
import type { Bench } from './measure.ts'

const LIMIT = ['tbf', 'rate', '100mbit', 'burst', '128kb', 'latency', '20ms']
const CONNECTIONS = 6

const SERVER = `
  const chunk = Buffer.alloc(65536)
  require('net').createServer((socket) => {
    const send = () => { while (socket.write(chunk)); }
    socket.on('drain', send).on('error', () => socket.destroy())
    send()
  }).listen(80)`

/** Prints the Mbit/s of three seconds, after one second in which TCP speeds up. */
const CLIENT = `
  const sockets = process.argv.slice(1).map((host) => require('net').connect(80, host).resume())
  const now = () => [performance.now(), sockets.reduce((sum, { bytesRead }) => sum + bytesRead, 0)]
  const report = ([from, before]) => {
    const [until, after] = now()
    console.log(String((after - before) * 8 / (until - from) / 1000))
    process.exit()
  }
  setTimeout(() => setTimeout(report, 3000, now()), 1000)`

export const bench: Bench = {
  about: 'the throughput of one Service with several addresses, on layer 2',
  whyNot: async () => (await skipWithoutCluster()) || undefined,
  run: async ({ quick }) => {
    await using cluster = await openLayer2Cluster()
    await cluster.serveOnNodes(SERVER)
    for (const { netns } of cluster.nodes)
      await netns.exec(['tc', 'qdisc', 'add', 'dev', 'eth0', 'root', ...LIMIT])
    await cluster.apply(widePoolText(3))
    const rounds = quick ? 1 : 5
    const baseline = { what: '1 address', samples: await downloads(cluster, { count: 1, rounds }) }
    const samples = await downloads(cluster, { count: 3, rounds })
    return [{ what: '3 addresses, links of 100 Mbit/s', unit: 'Mbit/s', samples, baseline }]
  },
}

async function downloads(
  cluster: Layer2Cluster,
  { count, rounds }: { readonly count: number; readonly rounds: number },
): Promise<number[]> {
  const name = `video-${count}`
  await cluster.apply(layer2ServiceText(name, { count }) + endpointsText(name, 'n1'))
  const addresses = await cluster.addressesOf(name)
  for (const address of addresses) await cluster.visitor.reaches(address)
  const hosts = Array.from({ length: CONNECTIONS }, (_, at) => addresses[at % count]!)
  const samples: number[] = []
  while (samples.length < rounds) {
    samples.push(
      Number(await cluster.visitor.netns.exec([process.execPath, '-e', CLIENT, ...hosts])),
    )
  }
  return samples
}
