// The machines of the differential drill: a node with FRR, and BIRD as the router of all lanes. BIRD starts a protocol again
// when its configuration changes, so the router has no history of its own.

import { readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { type Bird, startBird } from '../../../../tools/lab/bird.ts'
import { type LabFrr, startFrr } from '../../../../tools/lab/frr.ts'
import type { Net, Netns } from '../../../../tools/lab/netns.ts'
import { buildSite } from '../../../support/site/site.ts'
import {
  addressOf,
  CHOICES,
  type Lane,
  linkOf,
  NODE_ADDRESS,
  nameOf,
  type Session,
} from './lanes.ts'

export interface Machines {
  readonly node: Netns
  readonly router: Netns
}

export const openMachines = (lanes: readonly Lane[]) =>
  buildSite(undefined, async ({ net }) => {
    const [node, router] = [await net.addNetns('n1'), await net.addNetns('router')]
    await node.addAddresses('lo', [`${NODE_ADDRESS}/32`])
    await addLinks(net, node, router)
    await node.ip(...lanes.flatMap((lane) => nodeLines(lane, router)))
    await router.ip(...lanes.flatMap(routerLines))
    return { node, router }
  })

async function addLinks(net: Net, node: Netns, router: Netns): Promise<void> {
  const hop = await net.addNetns('hop', { forwarding: true })
  const end = (netns: Netns, ifname: string, link: number, host: number) => ({
    netns,
    ifname,
    addresses: [`10.${link}.0.${host}/16`, `fd00:${link}::${host}/32`],
  })
  await net.link(end(node, 'eth0', 1, 2), end(router, 'eth0', 1, 1))
  await net.link(end(node, 'eth1', 2, 2), end(hop, 'near', 2, 1))
  await net.link(end(router, 'eth1', 3, 2), end(hop, 'far', 3, 1))
  await router.ip('route add 10.2.0.0/16 via 10.3.0.1', 'route add fd00:2::/32 via fd00:3::1')
}

const deviceOf = ({ path }: Lane) => (path === 'near' ? 'eth0' : 'eth1')
const withLength = ({ family }: Lane, address: string) => `${address}/${family === 4 ? 24 : 64}`

const linkLocalLines = (link: string, address: string) => [
  `link set ${link} addrgenmode none`,
  `link set ${link} up`,
  `address add ${address}/64 dev ${link}`,
]
const linkLocalOf = ({ at }: Lane, choice: number, host: number) => `fe80::${at}:${choice}:${host}`

function nodeLines(lane: Lane, router: Netns): string[] {
  if (lane.path === 'unnumbered') {
    return CHOICES.flatMap((choice, at) => {
      const link = linkOf(lane, choice)
      const pair = `link add ${link} type veth peer name ${link} netns ${router.id}`
      return [pair, ...linkLocalLines(link, linkLocalOf(lane, at, 2))]
    })
  }
  const [first, second] = CHOICES.map((choice) => addressOf(lane, 'node', choice))
  const dev = `dev ${deviceOf(lane)}`
  const gateway = lane.family === 4 ? '10.2.0.1' : 'fd00:2::1'
  const far = CHOICES.map((choice) => addressOf(lane, 'router', choice))
  return [
    `address add ${withLength(lane, first!)} ${dev} ${lane.family === 6 ? 'nodad' : ''}`,
    // The kernel avoids a deprecated IPv6 address as a source.
    `address add ${withLength(lane, second!)} ${dev} ${lane.family === 6 ? 'preferred_lft 0' : ''}`,
    ...(lane.path === 'far' ? far.map((to) => `route add ${to} via ${gateway} src ${first}`) : []),
  ]
}

const routerLines = (lane: Lane): string[] =>
  CHOICES.flatMap((choice, at) =>
    lane.path === 'unnumbered'
      ? linkLocalLines(linkOf(lane, choice), linkLocalOf(lane, at, 1))
      : `address add ${withLength(lane, addressOf(lane, 'router', choice))} dev ${deviceOf(lane)}`,
  )

/** The two ends as the router sees them. */
function endsOf({ lane, neighbor, source, isMultihop }: Session) {
  const at = CHOICES.findIndex((choice) => linkOf(lane, choice) === neighbor)
  const [local, remote] =
    at < 0 ? [neighbor, source] : [1, 2].map((host) => linkLocalOf(lane, at, host))
  return {
    local,
    remote,
    link: at < 0 ? undefined : neighbor,
    isFar: isMultihop || lane.path === 'far',
  }
}

/** The router offers graceful restart and both families to all, so that most edits leave this text as it is. */
export function protocolOf(session: Session): string {
  const { lane, spec, password, shownAs, routerAs } = session
  const { local, remote, link, isFar } = endsOf(session)
  return `protocol bgp ${nameOf(lane)} {
  local ${local} port ${spec.peerPort ?? 179} as ${routerAs};
  neighbor ${remote} as ${shownAs};
  ${link ? `interface "${link}";` : ''}
  ${isFar ? 'multihop' : 'direct'};
  ${password ? `password "${password}";` : ''}
  passive; graceful restart aware; error wait time 1, 2;
  ipv4 { import all; export none; extended next hop; };
  ipv6 { import all; export none; };
}`
}

/** Independent of BGP. Otherwise BIRD would end BFD with each session, and FRR the next session because of that. */
function bfdOf(session: Session): string {
  const { local, remote, link = 'eth0', isFar } = endsOf(session)
  return `neighbor ${remote} ${isFar ? `local ${local} multihop` : `dev "${link}" local ${local}`};`
}

const routerConf = (sessions: readonly Session[]): string => `router id 10.0.0.1;
protocol device {}
protocol radv { interface "u*" { min ra interval 3; max ra interval 4; default lifetime 0; }; }
protocol bfd {
  interface "*" { interval 300 ms; multiplier 20; };
  multihop { interval 300 ms; multiplier 20; };
  ${sessions.map(bfdOf).join('\n')}
}
${sessions.map(protocolOf).join('\n')}
`

/** The output of a daemon that has crashed ends with its stack. */
const endOf = (log: string): string => log.split('\n').slice(-80).join('\n')

export class Site implements AsyncDisposable {
  readonly frr: LabFrr
  readonly bird: Bird
  readonly #dir: string

  /** `place.config` is the node's frr.conf. */
  static async start(
    { node, router }: Machines,
    sessions: readonly Session[],
    place: { readonly dir: string; readonly root?: string; readonly config?: string },
  ): Promise<Site> {
    const frr = await startFrr({ ...place, netns: node, dir: join(place.dir, 'node') })
    // The router starts last, so that FRR hears its first router advertisements.
    const config = routerConf(sessions)
    const bird = await startBird({ netns: router, dir: join(place.dir, 'router'), config })
    return new Site(frr, bird, place.dir)
  }

  private constructor(frr: LabFrr, bird: Bird, dir: string) {
    this.frr = frr
    this.bird = bird
    this.#dir = dir
  }

  async configureRouter(sessions: readonly Session[]): Promise<void> {
    await writeFile(join(this.bird.dir, 'bird.conf'), routerConf(sessions))
    const answer = await this.bird.birdc('configure')
    if (!/Reconfigur/.test(answer)) throw new Error(`BIRD rejects its configuration: ${answer}`)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.bird[Symbol.asyncDispose]()
    // An orderly end takes longer than the start.
    for (const daemon of this.frr.daemons) {
      if (await this.frr.pid(daemon)) await this.frr.kill(daemon, 'SIGKILL')
      else console.log(await readFile(join(this.frr.runDir, `${daemon}.out`), 'utf8').then(endOf))
    }
    await rm(this.#dir, { recursive: true })
  }
}
