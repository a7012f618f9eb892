// Three speakers over one folder, whose nodes translate four addresses to one server as kube-proxy does. A client is behind a
// router. The test sets the router's paths itself, so no FRR is needed. The nodes' firewalls let in only the gossip's port.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { execa } from 'execa'
import { type Netns, openNet, uniquePrefix } from '../../../tools/lab/netns.ts'
import { addMachine } from '../../nodes/support/machines.ts'
import * as plan from '../../nodes/support/network.ts'
import { echoServer } from '../../nodes/support/talker.ts'
import { eventually } from '../../support/harness/eventually.ts'
import { MAIN } from '../../support/repository/program.ts'
import { Component } from '../../support/site/component-process.ts'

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
export async function openHandoverSite(
  flags: readonly string[],
  prefixes: Record<string, string[]> = {},
  { hasRacks = false, hasUdp = false, gossip = 'v4', prepare, entry }: SiteOptions = {},
) {
  const isFar = (name: plan.NodeName) => hasRacks && name === 'n3'
  const addressesOf = (name: plan.NodeName) =>
    isFar(name) ? inSecondRack(13) : plan.addressesOf(name)
  await using stack = new AsyncDisposableStack()
  const net = stack.use(await openNet(uniquePrefix('pass')))
  const dir = await mkdtemp(join(tmpdir(), 'ferrule-handover-'))
  stack.defer(() => rm(dir, { recursive: true, force: true }))
  const objects = join(dir, 'objects')
  await mkdir(objects)
  await writeFile(join(objects, 'all.yaml'), allObjects(hasUdp))
  const [lan, outside] = [await net.addLan('lan'), await net.addLan('outside')]
  const attached = async (name: string, address: plan.Dual, to = lan) => {
    const netns = await net.addNetns(name, { forwarding: true })
    await net.attach(to, netns, {
      ifname: 'eth0',
      addresses: plan.bothOf(plan.withLength(address)),
    })
    return netns
  }
  const router = await attached('router', plan.ROUTER)
  await net.attach(outside, router, {
    ifname: 'eth1',
    addresses: plan.bothOf(plan.withLength(plan.ROUTER_OUTSIDE)),
  })
  const rack = await net.addLan('rack')
  await net.attach(rack, router, {
    ifname: 'eth2',
    addresses: plan.bothOf(plan.withLength(inSecondRack(1))),
  })
  const client = await addMachine({ net, lan: outside, name: 'client', address: plan.CLIENT })
  for (const gateway of plan.bothOf(plan.ROUTER_OUTSIDE)) await client.addRoute('default', gateway)
  const server = await addMachine({ net, lan, name: 'server', address: plan.NEIGHBOR })
  for (const gateway of plan.bothOf(plan.ROUTER)) await server.addRoute('default', gateway)
  const ours = stack.adopt([] as ReturnType<typeof spawn>[], (all) => {
    for (const child of all) child.kill('SIGKILL')
  })
  const start = (netns: Netns, argv: readonly string[]) => {
    const [file = '', ...args] = netns.command(argv)
    const child = spawn(file, args, { stdio: ['pipe', 'pipe', 'inherit'] })
    ours.push(child)
    return child
  }
  const serve = (netns: Netns) =>
    start(netns, ['env', 'NODE=server', process.execPath, '-e', echoServer(80) + UDP_SERVER])
  serve(server)
  const nodes = {} as Record<plan.NodeName, { netns: Netns; speaker: Component }>
  for (const name of plan.NODES) {
    const netns = await attached(name, addressesOf(name), isFar(name) ? rack : lan)
    for (const gateway of plan.bothOf(isFar(name) ? inSecondRack(1) : plan.ROUTER)) {
      await netns.addRoute('default', gateway)
    }
    await netns.exec(['nft', '-f', '-'], { input: PROXY + FIREWALL })
    await prepare?.(netns, name)
    const own = join(dir, name)
    await mkdir(own)
    const args = [
      ...[
        'speaker',
        '--objects',
        objects,
        '--node-name',
        name,
        '--frr-run-dir',
        own,
        '--frr-config-dir',
        own,
      ],
      ...[
        '--ml-bindaddr',
        addressesOf(name)[gossip],
        '--ml-join',
        plan.NODES.map((some) => addressesOf(some)[gossip]).join(),
      ],
      ...flags,
    ]
    nodes[name] = {
      netns,
      speaker: new Component({ netns, dir, name, args, entry, prefix: prefixes[name] }),
    }
    stack.defer(() => nodes[name].speaker.end())
    await nodes[name].speaker.start()
  }
  const get = (name: plan.NodeName, path: string) =>
    nodes[name].netns.exec([
      process.execPath,
      '-e',
      `fetch('http://127.0.0.1:9120${path}').then((r) => r.text()).then(console.log)`,
    ])
  const report = async (name: plan.NodeName) => JSON.parse(await get(name, '/status.json')).speaker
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
  const opened = stack.move()
  return {
    nodes,
    objects,
    router,
    client,
    server,
    serve,
    net,
    lan,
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
      execa(process.execPath, [MAIN, ...args, '--objects', objects], { reject: false, all: true }),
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
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  }
}

export type HandoverSite = Awaited<ReturnType<typeof openHandoverSite>>
