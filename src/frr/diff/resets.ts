// Pure. What FRR does with a changed setting of a BGP session that is up: it resets the session, it keeps the
// setting for the next session, or it uses it at once. `test/net/setting-effects.test.ts` measures the table with each
// version of FRR. Separate from router-diff.ts, because the table grows with every version.

import { isOlderThan } from '../syntax/old-versions.ts'
import type { LineChange } from './change.ts'

export interface SessionReset {
  readonly neighbor: string
  readonly vrf?: string
  readonly line: string
  readonly why: string
}

/** A changed setting that a session uses only after its next start. */
export interface LateSetting {
  readonly neighbor: string
  readonly vrf?: string
  /** The words in front of the value, without `neighbor NAME`. */
  readonly setting: string
  /** The values; empty for a line without one, undefined where there is no line. */
  readonly before?: string
  readonly after?: string
}

/** `late`: a session that is up keeps the old value until it ends. */
export type SettingEffect = 'late' | { readonly resets: string }

/** `version` is FRR's, such as `10.3`; undefined means the newest. */
type EffectRule = (change: LineChange, version: string | undefined) => SettingEffect | undefined

const resets =
  (why: string): EffectRule =>
  () => ({ resets: why })
const late: EffectRule = () => 'late'
const atOnce: EffectRule = () => undefined

/** `since` also stands for versions between the measured ones. */
const until =
  (next: string, before: EffectRule, since: EffectRule): EffectRule =>
  (change, version) =>
    (isOlderThan(version, next) ? before : since)(change, version)
/** For settings where another value differs from the first value, or from none. */
const whenEdited =
  (edited: EffectRule, others: EffectRule): EffectRule =>
  (change, version) =>
    (change.before !== undefined && change.after !== undefined ? edited : others)(change, version)

const TCP = resets('the TCP connection must be opened again')
const OPEN = resets('a new session must agree on it (OPEN message)')
const ROLE = resets('the neighbor gets another BGP role')

const NEIGHBOR: ReadonlyMap<string, EffectRule> = new Map([
  ['remote-as', resets('the neighbor gets another AS')],
  ['interface', resets('the neighbor is reached another way')],
  ['peer-group', resets('the neighbor gets the settings of its group')],
  ['local-as', OPEN],
  ['password', TCP],
  ['update-source', TCP],
  ['ebgp-multihop', TCP],
  ['ttl-security', whenEdited(atOnce, TCP)],
  ['disable-connected-check', TCP],
  ['passive', TCP],
  // FRR compares nothing but whether there is a port other than 179.
  ['port', (change, version) => (change.before === undefined ? TCP : late)(change, version)],
  ['tcp-mss', late],
  ['shutdown', resets('shutdown closes or opens the session')],
  ['timers', late],
  ['capability extended-nexthop', OPEN],
  ['capability dynamic', until('9', OPEN, late)],
  ['capability', late],
  ['bfd strict', late],
  ['dont-capability-negotiate', late],
  ['override-capability', late],
  ['strict-capability-match', late],
  ['extended-optional-parameters', OPEN],
  ['graceful-restart', until('9', late, OPEN)],
  ['local-role', until('9', OPEN, late)],
  ['sender-as-path-loop-detection', until('10.4', atOnce, OPEN)],
])

/** Another number of best paths resets no session, another strategy does. */
const PATHS: EffectRule = (change, version) => {
  const strategyIn = (line = '') => line.replace(/ \d+$/, '')
  const isSame = strategyIn(change.before) === strategyIn(change.after)
  return (isSame ? atOnce : OPEN)(change, version)
}

const FAMILY: ReadonlyMap<string, EffectRule> = new Map([
  ['activate', resets('a new session must agree on its address families')],
  ['addpath-tx', PATHS],
  ['disable-addpath-rx', OPEN],
  ['capability', OPEN],
  ['route-reflector-client', ROLE],
  ['route-server-client', ROLE],
  ['soo', resets('the neighbor gets another site of origin')],
])

const ROUTER: readonly (readonly [RegExp, EffectRule])[] = [
  [/^bgp router-id$/, OPEN],
  [/^bgp suppress-fib-pending$/, resets('the router announces routes at another time')],
  [
    /^bgp (cluster-id|confederation)/,
    resets('the router gets another cluster ID or confederation'),
  ],
  [/^bgp graceful-restart(-disable)?$/, until('9', late, OPEN)],
  [/^bgp graceful-restart (restart-time|preserve-fw-state|notification)$/, late],
  [/^bgp (long-lived-graceful-restart|minimum-holdtime|tcp-keepalive)/, late],
]

/** The effect of a change under `router bgp` on the session of its neighbor, or on all sessions of the router. */
export function effectInRouter(
  change: LineChange,
  version: string | undefined,
): SettingEffect | undefined {
  const { slot } = change
  const rule = slot.startsWith('neighbor ')
    ? ruleOf(NEIGHBOR, slot)
    : ROUTER.find(([pattern]) => pattern.test(slot))?.[1]
  return rule?.(change, version)
}

/** The same for a change in an address family. */
export function effectInFamily(
  change: LineChange,
  version: string | undefined,
): SettingEffect | undefined {
  return change.slot.startsWith('neighbor ')
    ? ruleOf(FAMILY, change.slot)?.(change, version)
    : undefined
}

function ruleOf(table: ReadonlyMap<string, EffectRule>, slot: string): EffectRule | undefined {
  const [, , key = '', more] = slot.split(' ')
  // `timers connect` is about the time between sessions.
  if (key === 'timers' && more !== undefined) return undefined
  return table.get(`${key} ${more}`) ?? table.get(key)
}
