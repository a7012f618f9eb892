// Finds sessions that have displaced the session of another program on the node. A router accepts one session from each
// address, and with graceful restart the newer one wins. The other program's connection is open only before that.
import { setTimeout as delay } from 'node:timers/promises'
import { keepIdentity } from '../../config/incremental/same.ts'
import type { BgpConnection, ReadConnections } from '../../frr/sessions/connections.ts'
import { type PeerSession, placeKey } from '../../frr/sessions/sessions.ts'

/** The warning lasts this long, and again while the other program leaves closed connections behind. */
export const DISPLACED_MS = 900_000

/** A node with many connections needs seconds to list them, and its routes must not wait for a warning. */
const LOOK_MS_MAX = 250

/** `address` is that of the node, which both programs use. */
type DisplacedSession = Readonly<Record<'peer' | 'address', string>>

export class DisplacementWatch implements Disposable {
  readonly #read: ReadConnections
  /** This set and all maps are by `placeKey`. */
  #planned: ReadonlySet<string> = new Set()
  #last: ReadonlyMap<string, PeerSession> = new Map()
  /** The node's addresses that other programs used while FRR had no connection. */
  readonly #used = new Map<string, readonly string[]>()
  #found: ReadonlyMap<string, DisplacedSession> = new Map()
  #timer: NodeJS.Timeout | undefined
  #listener: () => void = () => {}

  constructor(read: ReadConnections) {
    this.#read = read
  }

  /** The same map until it changes. */
  get found(): ReadonlyMap<string, DisplacedSession> {
    return this.#found
  }

  onChange(listener: () => void): void {
    this.#listener = listener
  }

  /** Call it before FRR gets these sessions. */
  async lookBefore(planned: readonly PeerSession[]): Promise<void> {
    const known = this.#planned
    this.#planned = new Set(planned.map(placeKey))
    const fresh = planned.filter((session) => !known.has(placeKey(session)))
    if (fresh.length === 0) return
    await Promise.race([this.#look(fresh), delay(LOOK_MS_MAX, undefined, { ref: false })])
  }

  /** A session that has just gone down may have lost to the other program. One that has come up shows FRR's address. */
  follow(sessions: readonly PeerSession[]): void {
    const changed = sessions.filter((session) => {
      const key = placeKey(session)
      const wasUp = this.#last.get(key)?.isUp ?? false
      return session.isUp ? !wasUp && this.#used.has(key) : wasUp
    })
    this.#last = new Map(sessions.map((session) => [placeKey(session), session]))
    void this.#look(changed)
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer)
  }

  async #look(sessions: readonly PeerSession[], { countsClosed = false } = {}): Promise<void> {
    if (sessions.length === 0) return
    const connections = await this.#read(sessions)
    const found = new Map(this.#found.entries().filter(([key]) => this.#last.has(key)))
    for (const session of sessions) {
      const key = placeKey(session)
      const addressesOf = (owner: BgpConnection['owner']) =>
        connections.flatMap((some) =>
          some.peer === session.peer && some.owner === owner ? some.local : [],
        )
      const [own] = addressesOf('frr')
      const closed = own && countsClosed ? addressesOf('closed') : []
      const used = new Set([...(this.#used.get(key) ?? []), ...addressesOf('other'), ...closed])
      if (!own && used.size > 0) this.#used.set(key, [...used])
      else this.#used.delete(key)
      if (own && used.has(own)) found.set(key, { peer: session.peer, address: own })
      else found.delete(key)
    }
    const before = this.#found
    this.#found = keepIdentity(before, found)
    if (this.#found !== before) this.#listener()
    clearTimeout(this.#timer)
    if (found.size > 0) this.#timer = setTimeout(this.#lookAgain, DISPLACED_MS).unref()
  }

  readonly #lookAgain = (): void => {
    const sessions = [...this.#found.keys()].flatMap((key) => this.#last.get(key) ?? [])
    void this.#look(sessions, { countsClosed: true })
  }
}
