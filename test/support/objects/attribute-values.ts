// The values of each attribute of routes that tests render, and give to a real FRR. The last one must not mean "not set".
import type { RouteAttribute } from '../../../src/api/fields/route-fields.ts'

export const ATTRIBUTE_VALUES: Readonly<Record<RouteAttribute, readonly unknown[]>> = {
  localPref: [0, 1, 100, 4294967295],
  asPathPrepend: [0, 1, 10],
  med: [0, 1, 4294967295],
}
