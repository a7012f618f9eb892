// Restarts a session whose routes lead to an address that the node no longer has. FRR chooses the next hop for the other
// IP family when a session opens, and keeps it when the node's address changes. That family would stay a black hole.
import * as z from 'zod'
import { watchInterfaces } from '../../net/interfaces.ts'
import { addressesByInterface, type Machine, partInVrf } from '../../net/machine.ts'
import type { Log } from '../../program/log.ts'
import { DaemonLink } from '../daemons/daemon-links.ts'
import { bgpIn } from './agreements.ts'
import { readSessions } from './parse.ts'
import { endSession } from './session-restart.ts'
import { placeKey, type SessionPlace } from './sessions.ts'

/** An address must last this long: the kernel may still be checking it. */
const EVERY_MS = 2_000
/** The next session waits at most this long until the last one is up again. */
const BACK_MS = 30_000

const Neighbor = z.object({
  hostLocal: z.string().default(''),
  nexthop: z.string().default(''),
  nexthopGlobal: z.string().default(''),
})

export interface LostNextHop {
  /** The family that the neighbor cannot reach. */
  readonly family: 4 | 6
  readonly nextHop: string
  /** The node's addresses of that family on the interface of the session. */
  readonly offered: readonly string[]
}

/** Reads `show bgp neighbors PEER json`. Undefined when the next hop is right, or the node has none to offer. */
export function lostNextHop(
  text: string,
  { vrf, peer }: SessionPlace,
  machine: Machine,
): LostNextHop | undefined {
  const { data } = Neighbor.safeParse(JSON.parse(text)[peer])
  if (!data) return undefined
  const { hostLocal, nexthop, nexthopGlobal } = data
  // Several interfaces may have the same link-local address.
  if (hostLocal.startsWith('fe80:')) return undefined
  const [family, nextHop] = hostLocal.includes(':')
    ? ([4, nexthop] as const)
    : ([6, nexthopGlobal] as const)
  const offered = [...addressesByInterface(partInVrf(machine, vrf)).values()]
    .filter((all) => all.includes(hostLocal))
    .flat()
    .filter((address) => address.includes(':') === (family === 6) && !NEVER_SENT.test(address))
  if (offered.length === 0 || offered.includes(nextHop)) return undefined
  return { family, nextHop, offered }
}

const NEVER_SENT = /^(fe80:|::1$|127\.)/

/** Looks at FRR only after the addresses of the node have changed. */
export class NextHops implements AsyncDisposable {
  readonly #bgpd: DaemonLink
  readonly #log: Log
  readonly #watch: Disposable
  #addresses = ''
  /** The addresses with which all next hops were right. */
  #settled = ''
  /** By session: the cause of a restart that has not helped yet. The same one again would not help either. */
  readonly #restarted = new Map<string, string>()
  #last: { readonly key: string; readonly until: number } | undefined
  #look: Promise<void> | undefined

  constructor({ runDir, log }: { readonly runDir: string; readonly log: Log }) {
    this.#bgpd = new DaemonLink({ runDir, daemon: 'bgpd', onLost: () => {} })
    this.#log = log
    const onRead = (machine: Machine) => {
      // Without an answer of FRR the next look tries again.
      this.#look ??= this.#lookOnce(machine)
        .catch(() => {})
        .finally(() => {
          this.#look = undefined
        })
    }
    this.#watch = watchInterfaces({ everyMs: EVERY_MS, onRead })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#watch[Symbol.dispose]()
    await this.#bgpd[Symbol.asyncDispose]()
    await this.#look
  }

  async #lookOnce(machine: Machine): Promise<void> {
    // A node of Kubernetes gets a new interface for each Pod, mostly with a link-local address only.
    const all = [...addressesByInterface(machine).values()].flat()
    const addresses = all.filter((address) => !NEVER_SENT.test(address)).join()
    const isNew = addresses !== this.#addresses
    this.#addresses = addresses
    if (isNew || addresses === this.#settled) return
    const sessions = readSessions(await this.#bgpd.show('show bgp vrf all summary json'))
    // One after the other, so that the node keeps its routes at the other routers.
    const { key: last, until = 0 } = this.#last ?? {}
    const isBack = !sessions.some((session) => placeKey(session) === last && !session.isUp)
    if (!isBack && performance.now() < until) return
    for (const session of sessions) {
      const { peer, vrf, sent, isUp } = session
      if (!isUp) continue
      const text = await this.#bgpd.show(`show ${bgpIn(session)} neighbors ${peer} json`)
      const lost = lostNextHop(text, session, machine)
      const key = placeKey(session)
      const cause = JSON.stringify(lost)
      if (!lost) this.#restarted.delete(key)
      if (!lost || sent[lost.family] === 0 || this.#restarted.get(key) === cause) continue
      this.#restarted.set(key, cause)
      this.#last = { key, until: performance.now() + BACK_MS }
      const fields = { op: 'session', event: 'nextHopLost', peer, vrf, ...lost }
      this.#log.warn(
        fields,
        'routes lead to an address that the node no longer has; restarting the session',
      )
      return await endSession(this.#bgpd, session)
    }
    this.#settled = addresses
  }
}
