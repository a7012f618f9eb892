// Runs the decisions of hold-times.ts at every look at FRR, and gives their result to the plan. A comment in frr.conf keeps it
// for the next speaker, because 180 s in FRR alone may also be a `holdTime` that a user has just removed.
import type { HoldFallback } from '../../api/specs/bgp-peer-rules.ts'
import type { Peer } from '../../config/config.ts'
import { keepIdentity } from '../../config/incremental/same.ts'
import { endpointOf, type PeerSession, placeKey } from '../../frr/sessions/sessions.ts'
import type { Log } from '../../program/log.ts'
import type { FrrEdge } from './conf-sender.ts'
import {
  FALLBACK_SENTENCES,
  type HoldOffers,
  stepEditedPeers,
  stepHoldOffers,
  TRIAL_MS,
} from './hold-times.ts'
import type { ObserverEdge, SessionMonitor } from './session-monitor.ts'

export interface HoldTimeWatchOptions {
  readonly frr: Pick<FrrEdge, 'storedSessions'>
  readonly observer?: Pick<ObserverEdge, 'on'> | undefined
  readonly sessions: Pick<SessionMonitor, 'sessions' | 'latestResets'>
  readonly log: Log
}

export class HoldTimeWatch {
  readonly #options: HoldTimeWatchOptions
  readonly #wake: () => void
  /** Undefined until frr.conf is read. */
  #offers: HoldOffers | undefined
  #fallbacks: ReadonlyMap<string, HoldFallback> | undefined
  /** Those of the last plan. */
  #peers: readonly Peer[] | undefined
  #isTaken = false
  /** Keeps the looks in order. */
  #last: Promise<void> = Promise.resolve()

  /** Calls `wake` when the plan has to change. */
  constructor(options: HoldTimeWatchOptions, wake: () => void) {
    this.#options = options
    this.#wake = wake
    options.observer?.on('change', () => this.#look())
  }

  /** For a plan with these peers, by `placeKey`. The same map until one changes. */
  async fallbacks(peers: readonly Peer[]): Promise<ReadonlyMap<string, HoldFallback>> {
    const edit = { before: this.#peers ?? peers, after: peers, now: performance.now() }
    this.#offers = stepEditedPeers(this.#offers ?? (await this.#storedOffers()), edit)
    this.#peers = peers
    const all = [...this.#offers].flatMap(([key, { fallback }]) =>
      fallback ? [[key, fallback] as const] : [],
    )
    this.#fallbacks = keepIdentity(this.#fallbacks, new Map(all))
    return this.#fallbacks
  }

  /** The sessions follow a new plan. `isTaken` is true when FRR runs it. */
  follow({ isTaken }: { readonly isTaken: boolean }): void {
    this.#isTaken = isTaken
    this.#look()
  }

  finish(): void {
    this.#isTaken = false
  }

  async #storedOffers(): Promise<HoldOffers> {
    const { frr, log } = this.#options
    const stored = await frr.storedSessions().catch((error: unknown) => {
      log.warn({ op: 'frr', error }, 'cannot read the hold times in frr.conf')
      return []
    })
    return new Map(
      stored.map(({ timers, fallback, ...place }) => [
        placeKey(place),
        { seconds: timers?.holdSeconds, fallback },
      ]),
    )
  }

  #look(): void {
    if (!this.#isTaken) return
    const { sessions: monitor } = this.#options
    const [sessions, now] = [monitor.sessions(), performance.now()]
    const isWatched = sessions.some(({ timers }) => timers?.origin)
    const asked = isWatched ? monitor.latestResets() : new Map()
    this.#last = this.#last.then(async () => {
      const resets = await asked
      const before = this.#offers!
      this.#offers = stepHoldOffers(before, { sessions, resets, now })
      for (const session of sessions) this.#act(session, before)
    })
  }

  #act(session: PeerSession, before: HoldOffers): void {
    const { log } = this.#options
    const { vrf, name, isUp } = session
    const was = before.get(placeKey(session))
    const { fallback, seconds } = this.#offers!.get(placeKey(session))!
    const fields = { op: 'session', peer: endpointOf(session), vrf, name }
    if (fallback !== was?.fallback) {
      if (fallback === 'trial') {
        log.info(fields, 'the router rejects the session; trying a hold time of 180s')
      } else if (fallback) {
        log.warn({ ...fields, event: 'longerHoldTime' }, FALLBACK_SENTENCES[fallback])
      }
      this.#wake()
    }
    const hasTrialBegun = fallback === 'trial' && seconds !== was?.seconds && !isUp
    if (hasTrialBegun) setTimeout(() => this.#look(), TRIAL_MS + 1).unref()
  }
}
