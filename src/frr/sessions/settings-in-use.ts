// Pure. Compares what a running session uses with what is configured. FRR keeps some settings for the next session:
// an edited hold time has no effect until the session restarts (`ferrule clear`).
import { isFallback, type SessionTimers } from '../../api/specs/bgp-peer-rules.ts'
import type { LateSetting } from '../diff/resets.ts'

/** The settings with which a session came up. They stay until it ends, whatever the configuration says since. */
export interface AgreedSettings {
  /** 0 means that neither side sends KEEPALIVE messages. */
  readonly holdSeconds: number
  readonly keepaliveSeconds: number
  /** The TCP port of the neighbor. Undefined when the neighbor opened the connection. */
  readonly peerPort?: number
}

/** A setting that takes effect when the session restarts. */
export interface PendingSetting {
  /** The field of the BGPPeer, or the words of a line that a user added to FRR's configuration. */
  readonly setting: string
  readonly inUse: string
  readonly configured: string
}

/** Both sides propose a hold time, and the smaller one counts (RFC 4271 §4.2). */
export interface HoldTimeInUse {
  /** 0: neither side sends KEEPALIVE messages. */
  readonly seconds: number
  readonly configuredSeconds: number
  /** True when the neighbor proposed it. Absent when that is unknown. */
  readonly isOfNeighbor?: boolean
  /** The speaker offers a longer time than the default, because that did not work with this neighbor. */
  readonly isFallback?: true
}

/** The settings of a peer that Ferrule can compare with a running session. */
export interface ConfiguredSettings {
  readonly timers: SessionTimers
  readonly peerPort: number
}

export interface SettingsInUse {
  readonly holdTime: HoldTimeInUse
  /** Absent when the session uses all that is configured. */
  readonly pending?: readonly PendingSetting[]
}

/** `late` has the late settings of this session. Undefined when there may be others. */
export function settingsInUse(
  agreed: AgreedSettings,
  { timers, peerPort }: ConfiguredSettings,
  late: readonly LateSetting[] | undefined,
): SettingsInUse {
  const { holdSeconds: seconds, keepaliveSeconds } = agreed
  const { holdSeconds: configuredSeconds } = timers
  const timersBefore = late?.find(({ setting }) => setting === TIMERS)?.before
  const proposed = timersBefore === undefined ? configuredSeconds : holdSecondsIn(timersBefore)
  // The next session gets at most the configured time, and more than now only if this side asked for the present one.
  const isHoldPending =
    seconds > configuredSeconds || (seconds === proposed && seconds < configuredSeconds)
  const nextHold = isHoldPending ? configuredSeconds : seconds
  // FRR takes a keepalive time of 0 for a third of the hold time, too.
  const nextKeepalive = Math.min(timers.keepaliveSeconds || nextHold, Math.trunc(nextHold / 3))
  const inSeconds = (value: number): string => `${value}s`
  const pending = [
    ...pendingIf(isHoldPending, 'holdTime', [seconds, configuredSeconds].map(inSeconds)),
    ...pendingIf(
      keepaliveSeconds !== nextKeepalive,
      'keepaliveTime',
      [keepaliveSeconds, nextKeepalive].map(inSeconds),
    ),
    ...pendingIf(
      agreed.peerPort !== undefined && agreed.peerPort !== peerPort,
      'peerPort',
      [agreed.peerPort, peerPort].map(String),
    ),
    ...(late ?? []).filter(({ setting }) => !COMPARED.has(setting)).map(pendingOf),
  ]
  const isKnown = late !== undefined || seconds === configuredSeconds
  return {
    holdTime: {
      seconds,
      configuredSeconds,
      ...(isKnown ? { isOfNeighbor: seconds < proposed } : {}),
      ...(isFallback(timers.origin) ? { isFallback: true } : {}),
    },
    ...(pending.length > 0 ? { pending } : {}),
  }
}

/** True if a session with this hold time shows that it has the new value. */
export const isAgreed = ({ setting, after = '' }: LateSetting, holdTime?: HoldTimeInUse): boolean =>
  setting === TIMERS && holdSecondsIn(after) === holdTime?.seconds

const holdSecondsIn = (timers: string): number => Number(timers.split(' ')[1])

const TIMERS = 'timers'
/** FRR says which values of these are in use. */
const COMPARED: ReadonlySet<string> = new Set([TIMERS, 'port'])

const pendingIf = (
  isPending: boolean,
  setting: string,
  [inUse = '', configured = '']: readonly string[],
): PendingSetting[] => (isPending ? [{ setting, inUse, configured }] : [])

function pendingOf({ setting, before, after }: LateSetting): PendingSetting {
  if (setting === 'graceful-restart' && [before, after].every((value) => !value)) {
    const [inUse, configured] = [before, after].map((value) => String(value !== undefined))
    return { setting: 'enableGracefulRestart', inUse: inUse!, configured: configured! }
  }
  const textOf = (value: string | undefined) => (value === undefined ? 'not set' : value || 'set')
  return { setting, inUse: textOf(before), configured: textOf(after) }
}
