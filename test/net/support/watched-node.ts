// A node with two routers, one on a cable and one behind a switch, all with a real FRR. The speaker's role
// runs in the test's process, so that tests can read what it observes, logs and reports about its sessions,
// and when.

import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import type { World } from '../../../src/config/world.ts'
import type { ObjectEvent } from '../../../src/kube/write/event-book.ts'
import { openLog } from '../../../src/program/log.ts'
import type { LabFrr } from '../../../tools/lab/frr.ts'
import type { Netns } from '../../../tools/lab/netns.ts'
import type { FrrVersion } from '../../support/site/frr-versions.ts'
import { buildSite, INSTALLED } from '../../support/site/site.ts'
import { addSpeakerOverFrr } from './frr-node.ts'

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

export type WatchedNode = Awaited<ReturnType<typeof openWatchedNode>>

/** Starts the speaker's loop, which runs passes on this world until the node is disposed. */
export const openWatchedNode = (version: FrrVersion, world: World) =>
  buildSite(version, async (site) => {
    const netns = await site.net.addNetns('node')
    const routers: Router[] = []
    for (const [at, address] of ROUTERS.entries()) {
      const [ifname, own] = [`eth${at}`, address.replace(/1$/, '11')]
      const far = await site.net.addNetns(`router-${at}`)
      const near = { netns, ifname, addresses: [`${own}/24`] }
      const end = { netns: far, ifname, addresses: [`${address}/24`] }
      // Behind the switch, the node's link stays up when the router's link goes down.
      if (at === 0) await site.net.link(near, end)
      else for (const leg of [near, end]) await site.attach(leg.netns, leg.addresses, leg)
      const frr = await site.startRouter(far, routerConfig(address, own), INSTALLED)
      routers.push({ frr, netns: far, ifname })
    }
    const frr = await site.startFrr(netns)
    const logged: string[] = []
    const events: string[] = []
    const log = openLog('info', { write: (line) => note(logged, JSON.parse(line)) })
    const record = ({ reason, involved }: ObjectEvent) => events.push(`${reason} ${involved.name}`)
    const { component } = await addSpeakerOverFrr(site, { frr, log, record })
    component.follow(world)
    return {
      component,
      frr,
      routers,
      /** Session events of the log, such as `sessionUp tor-1`. */
      logged,
      /** Kubernetes events in the same form. */
      events,

      /** The current status of every object of this kind. */
      statuses<Status>(kind: string): Status[] {
        const dir = join(site.objectsDir, '.status', kind, 'm')
        if (!existsSync(dir)) return []
        // Files that are still being written have names with a leading dot.
        const files = readdirSync(dir).filter((name) => !name.startsWith('.'))
        return files.map((name) => parse(readFileSync(join(dir, name), 'utf8')).status as Status)
      },
    }
  })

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
