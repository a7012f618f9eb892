// Reads the settings that running sessions agreed on with their neighbors. Separate from observer.ts, because
// `ferrule status` asks FRR without an observer. The answer about one neighbor has 2 KiB and never changes while its session is up, so
// bgpd is asked once each time that a session comes up.

import { readAgreed } from './parse.ts'
import { type BgpSession, isSameStart, placeKey, type SessionPlace } from './sessions.ts'
import type { AgreedSettings } from './settings-in-use.ts'

interface Agreement {
  readonly start: BgpSession
  readonly agreed: AgreedSettings
}

export class SessionAgreements {
  #known: ReadonlyMap<string, Agreement> = new Map()

  /** Adds `agreed` to sessions that are up. `show` runs a command in bgpd. */
  async addTo(
    seen: readonly BgpSession[],
    show: (command: string) => Promise<string>,
  ): Promise<BgpSession[]> {
    const sessions = seen.map(withStart)
    const found = await Promise.all(
      sessions.map(async (session) => {
        const { isUp, peer } = session
        if (!isUp) return undefined
        const known = this.#known.get(placeKey(session))
        if (known && isSameStart(known.start, session)) return known
        // FRR may have lost the session, or the whole neighbor, since it listed them.
        const text = await show(neighborCommand(session)).catch(() => '{}')
        const agreed = readAgreed(text, peer)
        return agreed && { start: session, agreed }
      }),
    )
    const pairs = sessions.map((session, at) => [placeKey(session), found[at]] as const)
    this.#known = new Map(pairs.filter((pair): pair is [string, Agreement] => Boolean(pair[1])))
    return sessions.map((session, at) => {
      const known = found[at]
      return known ? withAgreement(session, known) : session
    })
  }
}

/** FRR computes the start for each answer, from two clocks in whole seconds. */
const ROUNDING_MS = 1_000

/** Keeps the first start, because equal sessions are no news. */
function withAgreement(session: BgpSession, { start, agreed }: Agreement): BgpSession {
  const isRounded = Math.abs((session.upAt ?? 0) - (start.upAt ?? 0)) <= ROUNDING_MS
  const { upAt } = isRounded ? start : session
  return { ...session, agreed, upAt, startedAt: start.startedAt }
}

/** FRR says the time of day, which changes when somebody sets the clock. */
const withStart = (session: BgpSession): BgpSession =>
  session.upAt === undefined
    ? session
    : { ...session, startedAt: Math.round(session.upAt - Date.now() + performance.now()) }

/** `show` and `clear` name a VRF other than the default one. */
export const bgpIn = ({ vrf }: SessionPlace): string =>
  vrf === 'default' ? 'bgp' : `bgp vrf ${vrf}`

const neighborCommand = (place: SessionPlace): string =>
  `show ${bgpIn(place)} neighbors ${place.peer} json`
