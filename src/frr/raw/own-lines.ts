// Pure. How Ferrule's own lines make room for raw text while FRR gets it.
import type { ConfigDifference } from '../diff/diff.ts'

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

/**
 * With a delay, FRR notes the route-maps and lists that change. When the delay becomes 0 again, it applies them wherever they are
 * used. So no peer gets the policy of half a text. Not 5, the default: a user's line with that value must show an effect.
 */
export const ROUTE_MAP_DELAY = 'bgp route-map delay-timer 6'

export const withRouteMapDelay = (own: string): string =>
  own.replace('bgp route-map delay-timer 0', ROUTE_MAP_DELAY)
