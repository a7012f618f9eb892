// The cluster of the benchmark `election`: many Services of one pool, for which every node may answer.
import type { World } from '../../src/config/world.ts'
import { l2Ad, node, pool, service, slice, world } from '../../test/support/objects/build.ts'
import { POOL, serviceName } from '../../test/support/objects/many-services.ts'

export const nodeNames = (count: number): string[] =>
  Array.from({ length: count }, (_, at) => `node-${at}.example.internal`)

/** The same cluster before and after its first L2Advertisement. */
export function worldsOf(
  names: readonly string[],
  services: number,
  addressesEach = 1,
): { readonly before: World; readonly after: World } {
  const each = Array.from({ length: services }, (_, at) => {
    const name = serviceName('web', at)
    const ips = Array.from({ length: addressesEach }, (_, slot) => at * addressesEach + slot).map(
      (number) => `198.18.${number >> 8}.${number & 255}`,
    )
    const endpoints = [{ nodeName: names[0], addresses: ['10.244.1.5'] }]
    return [service(name, {}, { ips }), slice(name, endpoints)]
  })
  const rest = [pool('all', [POOL]), ...names.map((name) => node(name))]
  const before = world([...rest, ...each.flat()])
  const { config, accepted } = world([...rest, l2Ad('all')])
  return { before, after: { ...before, config, accepted } }
}
