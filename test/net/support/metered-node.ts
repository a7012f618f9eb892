import { join } from 'node:path'
import pino from 'pino'
import type { Metrics } from '../../../src/metrics/record.ts'
import { type LabFrr, startFrr } from '../../../tools/lab/frr.ts'
import type { Lan, Net, Netns } from '../../../tools/lab/netns.ts'
import {
  bfdProfile,
  bgpAd,
  build,
  node,
  peer,
  pool,
  service,
  slice,
  world,
} from '../../support/objects/build.ts'
import { openSpeakerOverFrr } from './frr-node.ts'

export const IPV4 = '192.0.2.1'
export const IPV6 = '2001:db8::1'
export const UNNUMBERED = 'eth1'
export const ABSENT = '192.0.2.99'
export const PEERS = [IPV4, IPV6, UNNUMBERED]

const OBJECTS = [
  ...[pool('p', ['198.51.100.0/24', '2001:db8:1::/120']), bgpAd('all'), node('n1')],
  bfdProfile('fast', { receiveInterval: 100, transmitInterval: 100, detectMultiplier: 3 }),
  peer('v4', { peerAddress: IPV4, bfdProfile: 'fast', connectTime: '1s' }),
  peer('v6', { peerAddress: IPV6, connectTime: '1s' }),
  peer('unnumbered', { interface: UNNUMBERED, bfdProfile: 'fast', connectTime: '1s' }),
  peer('absent', { peerAddress: ABSENT, bfdProfile: 'fast' }),
  // The router sends two prefixes.
  build('FRRConfiguration', 'learns-one', {
    spec: {
      bgp: {
        routers: [
          {
            asn: 64500,
            neighbors: [
              {
                address: IPV4,
                asn: 64501,
                toReceive: { allowed: { prefixes: [{ prefix: '203.0.113.0/24' }] } },
              },
            ],
          },
        ],
      },
    },
  }),
  ...['web', 'api'].flatMap((name, at) => [
    service(name, { clusterIP: '10.96.0.1' }, { ips: [`198.51.100.${at + 1}`] }),
    slice(name, [{ nodeName: 'n1', addresses: ['10.1.0.1'] }]),
  ]),
]

const ROUTER = `
router bgp 64501
 bgp router-id ${IPV4}
 no bgp ebgp-requires-policy
 no bgp default ipv4-unicast
 no bgp network import-check
 neighbor 192.0.2.11 remote-as 64500
 neighbor 192.0.2.11 timers connect 1
 neighbor 192.0.2.11 bfd
 neighbor 2001:db8::11 remote-as 64500
 neighbor 2001:db8::11 timers connect 1
 neighbor ${UNNUMBERED} interface remote-as 64500
 neighbor ${UNNUMBERED} timers connect 1
 neighbor ${UNNUMBERED} bfd
 address-family ipv4 unicast
  network 203.0.113.0/24
  network 203.0.113.64/26
  neighbor 192.0.2.11 activate
  neighbor ${UNNUMBERED} activate
 exit-address-family
 address-family ipv6 unicast
  neighbor 2001:db8::11 activate
 exit-address-family
exit
`

export interface MeteredOptions {
  readonly net: Net
  readonly dir: string
  readonly root?: string | undefined
}

export class MeteredNode implements AsyncDisposable {
  readonly frr: LabFrr
  readonly metrics: Metrics
  /** Runs one more pass of the speaker on the same objects. */
  readonly pass: () => Promise<void>
  readonly #cable: Parts['cable']
  readonly #stack: AsyncDisposableStack

  static async open({ net, dir, root }: MeteredOptions): Promise<MeteredNode> {
    await using stack = new AsyncDisposableStack()
    const [own, router] = [await net.addNetns('node'), await net.addNetns('router')]
    const lan = await net.addLan('lan')
    const near = ['192.0.2.11/24', '2001:db8::11/64']
    await net.attach(lan, own, { ifname: 'eth0', addresses: near })
    await net.attach(lan, router, { ifname: 'eth0', addresses: [`${IPV4}/24`, `${IPV6}/64`] })
    await net.link({ netns: own, ifname: UNNUMBERED }, { netns: router, ifname: UNNUMBERED })
    const place = root ? { root } : {}
    const far = { netns: router, dir: join(dir, 'router'), config: ROUTER, listen: true, ...place }
    stack.use(await startFrr(far))
    const frr = stack.use(await startFrr({ netns: own, dir: join(dir, 'node'), ...place }))
    const log = pino({ level: 'silent' })
    const { component, metrics } = stack.use(
      await openSpeakerOverFrr({ frr, dir, node: 'n1', log }),
    )
    // A new world each time: for the same one, the speaker asks FRR only when its check is due.
    const pass = () => component.pass(world(OBJECTS))
    // The observer sees changes of sessions without further passes.
    await pass()
    return new MeteredNode({ frr, metrics, pass, cable: { lan, router } }, stack.move())
  }

  private constructor({ frr, metrics, pass, cable }: Parts, stack: AsyncDisposableStack) {
    this.frr = frr
    this.metrics = metrics
    this.pass = pass
    this.#cable = cable
    this.#stack = stack
  }

  /** Drops all packets to the router. The carrier stays up, so both sides have to notice by themselves. */
  cut = () => this.#cable.lan.cut(this.#cable.router)
  heal = () => this.#cable.lan.heal(this.#cable.router)

  /** The value of each series, by its text, such as `metallb_bgp_session_up{peer="…",vrf="default"}`. */
  async scrape(): Promise<ReadonlyMap<string, number>> {
    const lines = (await this.metrics.text()).split('\n').filter((line) => /^\w/.test(line))
    return new Map(
      lines.map((line) => {
        const at = line.lastIndexOf(' ')
        return [line.slice(0, at), Number(line.slice(at + 1))]
      }),
    )
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync()
  }
}

interface Parts extends Pick<MeteredNode, 'frr' | 'metrics' | 'pass'> {
  readonly cable: { readonly lan: Lan; readonly router: Netns }
}
