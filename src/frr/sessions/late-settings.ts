// Pure. Remembers the settings that FRR took while sessions were up and keeps for the next one. FRR does not show which
// of them a session uses. Separate from settings-in-use.ts, because only a running speaker can know them.
import type { LateSetting } from '../diff/resets.ts'
import { type BgpSession, isSameStart, placeKey, type SessionStart } from './sessions.ts'
import { isAgreed, type SettingsInUse } from './settings-in-use.ts'

interface LateSession {
  readonly start: SessionStart
  readonly settings: readonly LateSetting[]
}

/** By place of the session. */
export type LateSettings = ReadonlyMap<string, LateSession>

export const NO_LATE_SETTINGS: LateSettings = new Map()

type CountedSession = Pick<BgpSession, 'vrf' | 'peer' | 'isUp' | 'established' | 'startedAt'> &
  Partial<SettingsInUse>

/** Adds what FRR took last, and forgets sessions that have ended since. `earlier` has the sessions before that change. */
export function addLateSettings(
  known: LateSettings,
  taken: readonly LateSetting[],
  sessions: readonly CountedSession[],
  earlier: readonly CountedSession[] = [],
): LateSettings {
  const starts = new Map(earlier.map((session) => [placeKey(session), session]))
  const next = new Map<string, LateSession>()
  for (const session of sessions) {
    const { vrf, peer, isUp } = session
    if (!isUp) continue
    const own = taken.filter(
      (setting) => setting.neighbor === peer && (setting.vrf ?? 'default') === vrf,
    )
    const start = starts.get(placeKey(session))
    const wasUp = start !== undefined && isSameStart(start, session)
    // A change can take seconds, and a session that came up meanwhile may have the new value.
    const all = own
      .reduce(withSetting, lateSettingsOf(known, session))
      .filter((setting) => wasUp || !isAgreed(setting, session.holdTime))
    if (all.length > 0) next.set(placeKey(session), { start: session, settings: all })
  }
  return next
}

/** Of several changes of one setting, the session uses the value before the first. */
function withSetting(all: readonly LateSetting[], taken: LateSetting): readonly LateSetting[] {
  const known = all.find(({ setting }) => setting === taken.setting)
  const others = all.filter((setting) => setting !== known)
  const { before: _, ...rest } = taken
  const before = known ? known.before : taken.before
  if (before === taken.after) return others
  return [...others, { ...rest, ...(before === undefined ? {} : { before }) }]
}

export function lateSettingsOf(
  known: LateSettings,
  session: CountedSession,
): readonly LateSetting[] {
  const found = known.get(placeKey(session))
  return found && isSameStart(found.start, session) ? found.settings : []
}
