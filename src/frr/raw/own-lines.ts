// Pure. How Ferrule's own lines make room for raw text while FRR gets it.
import type { ConfigDifference } from '../diff/diff.ts'
import { NO_ROUTE_MAP_DELAY, ROUTE_MAP_DELAY } from '../diff/map-removal.ts'

/** Raw text may depend on every line of a router but its routes. */
export const changesSessions = ({ groups }: ConfigDifference): boolean =>
  groups.some(({ path, steps }) =>
    steps.some(
      ({ line }) =>
        /^(no )?(router bgp|bfd)\b/.test(path[0] ?? line) && !/^(no )?network /.test(line),
    ),
  )

/** `timers connect` starts a session, which should have the settings and filters of the raw text first. */
export const withoutStarts = (difference: ConfigDifference): ConfigDifference => ({
  ...difference,
  groups: difference.groups.map((group) => ({
    ...group,
    steps: group.steps.filter(({ line }) => !/^neighbor \S+ timers connect /.test(line)),
  })),
})

/** So no peer gets the policy of half a text. */
export const withRouteMapDelay = (own: string): string =>
  own.replace(NO_ROUTE_MAP_DELAY, ROUTE_MAP_DELAY)
