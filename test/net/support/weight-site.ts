// Three nodes with FRR and a speaker each announce a dual-stack Service with weights, to an FRR router (r1) and to BIRD (r2).
// A client is behind r1, which hashes on ports. A Pod is a port of its node, which chooses one at random as kube-proxy does.

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { SERVICE_NAME_LABEL } from '../../../src/api/annotations.ts'
import { demoTopology } from '../../../tools/lab/topology.ts'
import { eventually } from '../../support/harness/eventually.ts'
import { raw } from '../../support/objects/build.ts'
import type { FrrVersion } from '../../support/site/frr-versions.ts'
import { buildSite, gossipFlagsOf, hashOnPorts } from '../../support/site/site.ts'

export const WEIGHTED = ['198.51.100.10', '2001:db8:64::10'] as const
export const WEIGHT_CLIENT = [process.execPath, join(import.meta.dirname, 'weight-client.ts')]
export const NODE_ASNS = { eBGP: 64513, iBGP: 64512 } as const

const range = (length: number) => Array.from({ length }, (_, at) => at)
const hostOf = (at: number) => [`192.0.2.${11 + at}`, `2001:db8:2::${11 + at}`] as const

const podServers = (node: string) => `
  for (let pod = 0; pod < 5; pod++) require('net').createServer((socket) => {
    socket.on('error', () => socket.destroy()).write('${node}-' + pod)
    socket.pipe(socket)
  }).listen(8000 + pod)`

const proxyRules = (pods: number) => `
  table inet proxy { chain in { type nat hook prerouting priority dstnat; }; }
  flush table inet proxy
  ${range(pods)
    .map(
      (pod) =>
        `add rule inet proxy in tcp dport 80 numgen random mod ${pods - pod} 0 redirect to ${8000 + pod}\n`,
    )
    .join('')}`

function objectsOf(myASN: number, pods: readonly number[], ad: object): object[] {
  const session = { myASN, peerASN: 64512, password: 'ferrule-demo', connectTime: '1s' }
  const sliceOf = (name: string, network: string) => {
    const endpoints = pods.flatMap((count, at) =>
      range(count).map((pod) => ({
        nodeName: `n${at + 1}`,
        addresses: [`${network}${at + 1}${pod}`],
      })),
    )
    return raw('EndpointSlice', name, { endpoints }, { labels: { [SERVICE_NAME_LABEL]: 'web' } })
  }
  return [
    raw('IPAddressPool', 'p', { spec: { addresses: ['198.51.100.0/24', '2001:db8:64::/64'] } }),
    raw('BGPAdvertisement', 'all', { spec: ad }),
    ...['192.0.2.1', '192.0.2.2', '2001:db8:2::1', '2001:db8:2::2'].map((peerAddress, at) =>
      raw('BGPPeer', `peer-${at}`, { spec: { ...session, peerAddress } }),
    ),
    raw('Service', 'web', {
      spec: {
        type: 'LoadBalancer',
        externalTrafficPolicy: 'Local',
        ipFamilies: ['IPv4', 'IPv6'],
        ipFamilyPolicy: 'RequireDualStack',
        ports: [{ port: 80 }],
      },
      status: { loadBalancer: { ingress: WEIGHTED.map((ip) => ({ ip })) } },
    }),
    sliceOf('web-4', '10.1.0.'),
    sliceOf('web-6', 'fd01::'),
  ]
}

export const openWeightSite = (version: FrrVersion, asn: number, flags: readonly string[] = []) =>
  buildSite(version, async (site) => {
    const { bfd: _, ...demo } = demoTopology()
    const topology = { ...demo, nodes: demo.nodes.map((spec) => ({ ...spec, asn })) }
    const lab = await site.addLab(topology)
    await lab.writeNodeObjects()
    const router = lab.net.netns('r1')
    const client = await site.addBehind(router, {
      name: 'client',
      addresses: ['203.0.113.2/24', '2001:db8:3::2/64'],
      ifname: 'eth1',
      gateways: ['203.0.113.1/24', '2001:db8:3::1/64'],
    })
    await hashOnPorts(router)
    for (const spec of topology.routers) await lab.startRouter(spec)

    const startNode = async (name: string, at: number) => {
      const netns = lab.net.netns(name)
      await netns.sysctl({ 'ipv4/ip_forward': 1, 'ipv6/conf/all/forwarding': 1 })
      for (const gateway of ['192.0.2.1', '2001:db8:2::1']) await netns.addRoute('default', gateway)
      await site.startProgram(netns, `pods-${name}`, [process.execPath, '-e', podServers(name)])
      const gossip = gossipFlagsOf(hostOf(at)[0], [hostOf(0)[0]])
      const { speaker } = await site.addNode(netns, { flags: [...flags, ...gossip] })
      await speaker.start()
      return { netns, speaker, get: (path: string) => speaker.page(path) }
    }
    const nodes: Awaited<ReturnType<typeof startNode>>[] = []
    for (const [at, { name }] of topology.nodes.entries()) nodes.push(await startNode(name, at))

    return {
      lab,
      nodes,
      client,
      /** `pods` has a number for each node. */
      async serve(pods: readonly number[], ad: object = { weightByEndpoints: true }) {
        for (const [at, { netns }] of nodes.entries())
          await netns.exec(['nft', '-f', '-'], { input: proxyRules(pods[at]!) })
        const texts = objectsOf(asn, pods, ad).map((object) => JSON.stringify(object))
        await lab.writeObjects('web.yaml', texts.join('\n---\n'))
      },
      /** Waits until the kernel's routes of both families have next hops in this ratio. Returns their weights. */
      splits: (name: 'r1' | 'r2', ratio: readonly number[]) =>
        eventually(async () => {
          const found: number[][] = []
          for (const [at, address] of WEIGHTED.entries()) {
            const route = await lab.net
              .netns(name)
              .exec(['ip', at ? '-6' : '-4', 'route', 'show', address])
            const weights = [...route.matchAll(/weight (\d+)/g)].map(([, weight]) => Number(weight))
            const [seen, wanted] = [sharesOf(weights), sharesOf(ratio)]
            assert.equal(seen.length, wanted.length, route)
            assert.ok(
              seen.every((share, hop) => Math.abs(share - wanted[hop]!) < 0.01),
              route,
            )
            found.push(weights)
          }
          return found
        }),
    }
  })

/** Sorted, because link-local next hops come in any order. */
function sharesOf(weights: readonly number[]): number[] {
  const total = weights.reduce((sum, weight) => sum + weight, 0)
  return weights.map((weight) => weight / total).sort((a, b) => a - b)
}
