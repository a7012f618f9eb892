// A node with two routers, one on a cable and one behind a switch, all with a real FRR. The speaker's role
// runs in the test's process, so that tests can read what it observes, logs and reports about its sessions,
// and when.

import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parse } from 'yaml'
import type { World } from '../../../src/config/world.ts'
import type { ObjectEvent } from '../../../src/kube/write/event-book.ts'
import { openLog } from '../../../src/program/log.ts'
import type { Speaker } from '../../../src/speaker/speaker.ts'
import { type LabFrr, startFrr } from '../../../tools/lab/frr.ts'
import {
  type InterfaceSpec,
  type Net,
  type Netns,
  openNet,
  uniquePrefix,
} from '../../../tools/lab/netns.ts'
import type { FrrVersion } from '../../support/site/frr-versions.ts'
import { openSpeakerOverFrr } from './frr-node.ts'

export const NODE = 'n1'
export const NODE_ASN = 64512
export const ROUTER_ASN = 64513
export const ROUTERS = ['10.9.1.1', '10.9.2.1'] as const

export interface Router {
  readonly frr: LabFrr
  readonly netns: Netns
  /** The interface on its link to the node. */
  readonly ifname: string
}

export class WatchedNode implements AsyncDisposable {
  readonly component: Speaker
  /** The node's FRR. */
  readonly frr: LabFrr
  readonly routers: readonly Router[]
  /** Session events of the log, such as `sessionUp tor-1`. */
  readonly logged: readonly string[]
  /** Kubernetes events in the same form. */
  readonly events: readonly string[]
  readonly #objects: string
  readonly #stack: AsyncDisposableStack

  /** Starts the speaker's loop, which runs passes on this world until the node is disposed. */
  static async open({ root }: FrrVersion, world: World): Promise<WatchedNode> {
    await using stack = new AsyncDisposableStack()
    const dir = await mkdtemp(join(tmpdir(), 'ferrule-sessions-'))
    stack.defer(() => rm(dir, { recursive: true, force: true }))
    const net = stack.use(await openNet(uniquePrefix('sess')))
    const netns = await net.addNetns('node')
    const routers: Router[] = []
    for (const [at, address] of ROUTERS.entries()) {
      const [ifname, own] = [`eth${at}`, address.replace(/1$/, '11')]
      const far = await net.addNetns(`router-${at}`)
      const near = { netns, ifname, addresses: [`${own}/24`] }
      const end = { netns: far, ifname, addresses: [`${address}/24`] }
      if (at === 0) await net.link(near, end)
      else await joinBySwitch(net, near, end)
      const config = routerConfig(address, own)
      const place = { netns: far, dir: join(dir, `router-${at}`), listen: true, config }
      routers.push({ frr: stack.use(await startFrr(place)), netns: far, ifname })
    }
    const place = { netns, dir: join(dir, 'node'), ...(root ? { root } : {}) }
    const frr = stack.use(await startFrr(place))
    const logged: string[] = []
    const events: string[] = []
    const log = openLog('info', { write: (line) => note(logged, JSON.parse(line)) })
    const record = ({ reason, involved }: ObjectEvent) => events.push(`${reason} ${involved.name}`)
    const speaker = await openSpeakerOverFrr({ frr, dir, node: NODE, log, record })
    const { component, objectsDir } = stack.use(speaker)
    component.follow(world)
    return new WatchedNode({ component, frr, routers, logged, events, objectsDir }, stack.move())
  }

  private constructor(parts: Parts, stack: AsyncDisposableStack) {
    this.component = parts.component
    this.frr = parts.frr
    this.routers = parts.routers
    this.logged = parts.logged
    this.events = parts.events
    this.#objects = parts.objectsDir
    this.#stack = stack
  }

  /** The current status of every object of this kind. */
  statuses<Status>(kind: string): Status[] {
    const dir = join(this.#objects, '.status', kind, 'm')
    if (!existsSync(dir)) return []
    // Files that are still being written have names with a leading dot.
    const files = readdirSync(dir).filter((name) => !name.startsWith('.'))
    return files.map((name) => parse(readFileSync(join(dir, name), 'utf8')).status as Status)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync()
  }
}

interface Parts extends Pick<WatchedNode, 'component' | 'frr' | 'routers' | 'logged' | 'events'> {
  readonly objectsDir: string
}

type End = InterfaceSpec & { readonly netns: Netns }

/** Connects the ends by a switch, so that the node's link stays up when the router's link goes down. */
async function joinBySwitch(net: Net, ...ends: readonly End[]): Promise<void> {
  const lan = await net.addLan('switch')
  for (const { netns, ...spec } of ends) await net.attach(lan, netns, spec)
}

const routerConfig = (own: string, node: string) => `\
router bgp ${ROUTER_ASN}
 bgp router-id ${own}
 no bgp ebgp-requires-policy
 neighbor ${node} remote-as ${NODE_ASN}
 neighbor ${node} passive
 neighbor ${node} bfd
exit
`

function note(logged: string[], { op, event, name }: Record<string, unknown>): void {
  if (op === 'session') logged.push(`${event} ${name}`)
}
