// A site in the guest: nodes, a client, switches that pass every VLAN, and speakers that read one folder of objects.

import { renameSync } from 'node:fs'
import { macOf, type Net, type Netns } from '../../../tools/lab/netns.ts'
import { until } from '../../../tools/lab/until.ts'
import { NAMESPACE, raw } from '../../support/objects/build.ts'
import type { Component, ComponentOptions } from '../../support/site/component-process.ts'
import type { FrrVersion } from '../../support/site/frr-versions.ts'
import { buildSite, gossipFlagsOf, type Site } from '../../support/site/site.ts'
import { PATIENCE, Wire } from './wire.ts'

/** Creates a namespace for each node. Node `n2` has the address 10.0.0.2 in its Node object. */
export const openGuestSite = (nodes: readonly string[], version?: FrrVersion) =>
  buildSite(version, async (base) => {
    for (const name of ['sw', 'client', ...nodes]) await base.net.addNetns(name)
    await base.net.netns('sw').sysctl({ 'ipv6/conf/default/disable_ipv6': 1 })
    const site = new GuestSite(base)
    site.put('nodes', ...nodes.map(nodeObject))
    return site
  })

export class GuestSite implements AsyncDisposable {
  readonly base: Site
  readonly net: Net
  /** Holds all switches. */
  readonly sw: Netns
  readonly client: Netns
  readonly wire: Wire

  constructor(base: Site) {
    this.base = base
    this.net = base.net
    this.sw = base.net.netns('sw')
    this.client = base.net.netns('client')
    this.wire = base.use(new Wire(this))
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.base.disposeAsync()
  }

  /** Runs commands of `ip` in a namespace. */
  ip(name: string, ...lines: string[]): Promise<void> {
    return this.net.netns(name).ip(...lines)
  }

  /**
   * Adds a bridge. The cable `n1-eth0` is the port of that name, and `eth0` on `n1` with the hardware address
   * `macOf('n1', 'eth0')`. That end stays down, so that it can join a bond.
   */
  async addSwitch(name: string, ...cables: readonly string[]): Promise<void> {
    const lines = cables.flatMap((cable) => {
      const [machine = '', device = ''] = cable.split('-')
      const end = `${device} address ${macOf(machine, device)} netns ${this.net.netns(machine).id}`
      return [`link add ${cable} type veth peer name ${end}`, `link set ${cable} master ${name} up`]
    })
    await this.sw.ip(`link add ${name} up type bridge mcast_snooping 0`, ...lines)
  }

  /** Replaces the objects of this file. */
  put(name: string, ...objects: readonly object[]): void {
    const { folder } = this.base
    folder.write('next', objects.map((object) => JSON.stringify(object)).join('\n---\n'))
    renameSync(folder.path('next'), folder.path(`objects/${name}.yaml`))
  }

  /** Resolves when the speaker serves its page. */
  async startSpeaker(
    node: string,
    flags: readonly string[] = [],
    options: Pick<ComponentOptions, 'program'> = {},
  ): Promise<Component> {
    const speaker = this.base.addSpeaker(this.net.netns(node), { flags, ...options })
    await startServing(speaker)
    return speaker
  }
}

export async function startServing(speaker: Component): Promise<void> {
  await speaker.start()
  await until(`${speaker.netns.name} serves its page`, () => speaker.status(), PATIENCE).catch(
    async (cause: unknown) => {
      throw new Error(`the speaker does not start: ${await speaker.log()}`, { cause })
    },
  )
}

/** The flags with which the speakers of these nodes find each other at 10.0.0.N. */
export const ringFlagsOf = (node: string, all: readonly string[]): string[] =>
  gossipFlagsOf(nodeAddressOf(node), all.map(nodeAddressOf))

export const nodeAddressOf = (node: string): string => `10.0.0.${node.slice(1)}`

/** Commands of `ip` for `PARENT.ID` with the addresses 10.ID.0.HOST/24 and fd00:ID::HOST/64. */
export const vlanLines = (parent: string, id: number, host = 1): string[] => [
  `link add link ${parent} name ${parent}.${id} up type vlan id ${id}`,
  `address add 10.${id}.0.${host}/24 dev ${parent}.${id}`,
  `address add fd00:${id}::${host}/64 dev ${parent}.${id}`,
]

/** An object of MetalLB's kinds. */
export const objectOf = (kind: Parameters<typeof raw>[0], name: string, spec: object = {}) =>
  raw(kind, name, { spec }, { namespace: NAMESPACE })

/** A pool in the subnets of VLAN 100. */
export const VLAN_POOL = objectOf('IPAddressPool', 'lan', {
  addresses: ['10.100.0.128/25', 'fd00:100::100/120'],
})

/** A Service that has its addresses already, so that no controller is needed, and its EndpointSlice. */
export function servedObjects(name: string, ...addresses: readonly string[]): object[] {
  const ipFamilies = addresses.map((ip) => (ip.includes(':') ? 'IPv6' : 'IPv4'))
  const ipFamilyPolicy = addresses.length > 1 ? 'RequireDualStack' : 'SingleStack'
  const spec = { type: 'LoadBalancer', ports: [{ port: 80 }], ipFamilies, ipFamilyPolicy }
  const status = { loadBalancer: { ingress: addresses.map((ip) => ({ ip })) } }
  const endpoints = [{ addresses: ['10.244.0.5'], nodeName: 'n1', conditions: { ready: true } }]
  const labels = { 'kubernetes.io/service-name': name }
  return [
    raw('Service', name, { spec, status }, { namespace: 'default' }),
    raw(
      'EndpointSlice',
      name,
      { addressType: 'IPv4', endpoints },
      { namespace: 'default', labels },
    ),
  ]
}

function nodeObject(name: string): object {
  const status = { addresses: [{ type: 'InternalIP', address: nodeAddressOf(name) }] }
  return raw('Node', name, { status }, { labels: { 'kubernetes.io/hostname': name } })
}
