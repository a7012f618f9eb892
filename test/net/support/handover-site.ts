// Three speakers over one folder, whose nodes translate four addresses to one server as kube-proxy does. A client is behind a
// router. The test sets the router's paths itself, so no FRR is needed. The nodes' firewalls let in only the gossip's port.

import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { execa } from 'execa'
import type { Netns } from '../../../tools/lab/netns.ts'
import * as plan from '../../nodes/support/network.ts'
import { echoServer } from '../../nodes/support/talker.ts'
import { eventually } from '../../support/harness/eventually.ts'
import { MAIN } from '../../support/repository/program.ts'
import type { Component } from '../../support/site/component-process.ts'
import { buildSite, gossipFlagsOf } from '../../support/site/site.ts'

export const ROUTED = { v4: '198.51.100.10', v6: '2001:db8:64::10' }
export const ON_LAN = { v4: '192.0.2.210', v6: '2001:db8:2::210' }
export const CLIENT_PROGRAM = [process.execPath, join(import.meta.dirname, 'handover-client.ts')]

const objectsOf = (name: string, kind: string, { v4, v6 }: plan.Dual, hasUdp = false) => `---
{ apiVersion: metallb.io/v1beta1, kind: IPAddressPool, metadata: { name: ${name} }, spec: { addresses: [${v4}/32, "${v6}/128"], udpHandover: ${hasUdp} } }
---
{ apiVersion: metallb.io/v1beta1, kind: ${kind}, metadata: { name: ${name} }, spec: { ipAddressPools: [${name}] } }
---
apiVersion: v1
kind: Service
metadata: { name: ${name}, namespace: default }
spec: { type: LoadBalancer, ipFamilies: [IPv4, IPv6] }
status: { loadBalancer: { ingress: [{ ip: ${v4} }, { ip: "${v6}" }] } }
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: ${name}, namespace: default, labels: { kubernetes.io/service-name: ${name} } }
endpoints: [{ addresses: [10.0.0.1] }]
`

const allObjects = (hasUdp: boolean) =>
  objectsOf('routed', 'BGPAdvertisement', ROUTED, hasUdp) +
  objectsOf('lan', 'L2Advertisement', ON_LAN) +
  plan.NODES.map((name) => `---\napiVersion: v1\nkind: Node\nmetadata:\n  name: ${name}\n`).join('')

export const PROXY = (['v4', 'v6'] as const)
  .map((family) => {
    const ip = family === 'v4' ? 'ip' : 'ip6'
    return `table ${ip} proxy {
      chain arrivals { type nat hook prerouting priority dstnat; ${ip} daddr { ${ROUTED[family]}, ${ON_LAN[family]} } meta l4proto { tcp, udp } th dport 80 dnat to ${plan.NEIGHBOR[family]}; }
      chain departures { type nat hook postrouting priority srcnat; ct status dnat masquerade; }
      chain strays { type filter hook forward priority 0; ct state invalid drop; }
    }\n`
  })
  .join('')

export const FIREWALL = `table inet firewall { chain arrivals { type filter hook input priority 0; policy drop;
  iif lo accept; ct state established,related accept; meta l4proto { icmp, icmpv6 } accept; meta l4proto { tcp, udp } th dport 7946 accept; }; }`

/** Answers a datagram with the address of the node through which it came. */
const UDP_SERVER = `
  const udp = require('dgram').createSocket('udp6').bind(80)
  udp.on('message', (_, from) => udp.send(from.address.replace('::ffff:', ''), from.port, from.address))`

const inSecondRack = (host: number): plan.Dual => ({
  v4: `198.18.0.${host}`,
  v6: `2001:db8:4::${host}`,
})

export interface SiteOptions {
  /** n3 is in another subnet. */
  readonly hasRacks?: boolean
  /** The pool of `ROUTED` keeps UDP flows. */
  readonly hasUdp?: boolean
  readonly gossip?: keyof plan.Dual
  /** The speakers start with this program. */
  readonly entry?: string
  /** Runs before the node's speaker starts. */
  readonly prepare?: (netns: Netns, name: plan.NodeName) => Promise<unknown>
}

/** `prefixes` has a command for a node that starts its speaker. */
export const openHandoverSite = (
  flags: readonly string[],
  prefixes: Record<string, string[]> = {},
  { hasRacks = false, hasUdp = false, gossip = 'v4', prepare, entry }: SiteOptions = {},
) =>
  buildSite(undefined, async (site) => {
    const isFar = (name: plan.NodeName) => hasRacks && name === 'n3'
    const addressesOf = (name: plan.NodeName) =>
      isFar(name) ? inSecondRack(13) : plan.addressesOf(name)
    const { net, objectsDir: objects } = site
    await site.write('all.yaml', allObjects(hasUdp))
    const router = await site.addMachine('router', plan.onLink(plan.ROUTER), { forwarding: true })
    await site.attach(router, plan.onLink(plan.ROUTER_OUTSIDE), { lan: 'outside', ifname: 'eth1' })
    await site.attach(router, plan.onLink(inSecondRack(1)), { lan: 'rack', ifname: 'eth2' })
    const outside = { lan: 'outside', gateways: plan.bothOf(plan.ROUTER_OUTSIDE) }
    const nearRack = { gateways: plan.bothOf(plan.ROUTER) }
    const farRack = { lan: 'rack', gateways: plan.bothOf(inSecondRack(1)) }
    const client = await site.addMachine('client', plan.onLink(plan.CLIENT), outside)
    const server = await site.addMachine('server', plan.onLink(plan.NEIGHBOR), nearRack)
    const start = (netns: Netns, argv: readonly string[]) => {
      const [file = '', ...args] = netns.command(argv)
      return spawn(file, args, { stdio: ['pipe', 'pipe', 'inherit'] })
    }
    const serve = (netns: Netns) =>
      start(netns, ['env', 'NODE=server', process.execPath, '-e', echoServer(80) + UDP_SERVER])
    serve(server)
    const nodes = {} as Record<plan.NodeName, { netns: Netns; speaker: Component }>
    for (const name of plan.NODES) {
      const place = { ...(isFar(name) ? farRack : nearRack), forwarding: true }
      const netns = await site.addMachine(name, plan.onLink(addressesOf(name)), place)
      await netns.exec(['nft', '-f', '-'], { input: PROXY + FIREWALL })
      await prepare?.(netns, name)
      const all = plan.NODES.map((some) => addressesOf(some)[gossip])
      const own = [...gossipFlagsOf(addressesOf(name)[gossip], all), ...flags]
      const speaker = site.addSpeaker(netns, { flags: own, entry, prefix: prefixes[name] })
      nodes[name] = { netns, speaker }
      await speaker.start()
    }
    const get = (name: plan.NodeName, path: string) => nodes[name].speaker.page(path)
    const report = async (name: plan.NodeName) =>
      JSON.parse(await get(name, '/status.json')).speaker
    /** `send` returns the megabytes per second, or the code of the error. */
    async function connectFrom(address: string, localPort: number) {
      const child = start(client, [...CLIENT_PROGRAM, 'echo', address, String(localPort)])
      const lines = createInterface(child.stdout)[Symbol.asyncIterator]()
      const port: string = (await lines.next()).value ?? assert.fail(`no connection to ${address}`)
      const send = async (bytes = 1): Promise<number | string> => {
        child.stdin.write(`${bytes}\n`)
        const { value } = await lines.next()
        return Number(value) || String(value)
      }
      return { port, send, close: () => void child.stdin.end() }
    }
    return {
      nodes,
      objects,
      router,
      client,
      server,
      serve,
      net,
      lan: await site.lan(),
      addressesOf,
      get,
      report,
      reports: (name: plan.NodeName, ...reasons: string[]) =>
        eventually(async () => {
          const { conditions = [] } = await report(name)
          assert.deepEqual(
            conditions.map(({ reason }: { reason: string }) => reason),
            reasons,
          )
        }, 60_000),
      ferrule: (...args: string[]) =>
        execa(process.execPath, [MAIN, ...args, '--objects', objects], {
          reject: false,
          all: true,
        }),
      async route(name: plan.NodeName) {
        const { v4, v6 } = addressesOf(name)
        await router.ip(
          `route replace ${ROUTED.v4} via ${v4}`,
          `route replace ${ROUTED.v6} via ${v6}`,
        )
      },
      connect: (address: string) => connectFrom(address, 0),
      connectFrom,
      /** `send` returns the node through which a datagram has reached the server, or `lost`. */
      flow(address: string, port: number) {
        const child = start(client, [...CLIENT_PROGRAM, 'flow', address, String(port)])
        const lines = createInterface(child.stdout)[Symbol.asyncIterator]()
        const send = async (bytes = 1): Promise<string> => {
          child.stdin.write(`${bytes}\n`)
          const value = String((await lines.next()).value)
          return plan.NODES.find((name) => plan.bothOf(addressesOf(name)).includes(value)) ?? value
        }
        return { send, close: () => void child.stdin.end() }
      },
    }
  })

export type HandoverSite = Awaited<ReturnType<typeof openHandoverSite>>
