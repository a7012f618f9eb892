// Pure. Finds the Services that a user names on the command line: by name, in the spellings of kubectl, or by address.
import { nearest } from '../config/nearest.ts'
import type { World } from '../config/world.ts'
import { indexPools, poolHoldingAll } from '../ipam/pool-index.ts'
import { type Address, parseAddress } from '../net/address.ts'
import { UsageError } from '../program/flags.ts'
import { allocatedAddresses } from '../reconciler/speaker/announce.ts'

export interface ServiceQuestion {
  readonly name: string
  readonly namespace?: string | undefined
  /** Of `svc/web`. A namespace of this name counts first, as it did before the kind could stand there. */
  readonly kind?: string | undefined
  readonly address?: Address | undefined
}

const KIND = /^(?:svc|services?)$/i

export function parseServiceName(
  words: readonly string[],
  flag: string,
  verb = 'explain',
): ServiceQuestion {
  const [text, ...more] = words.length > 1 && KIND.test(words[0]!) ? words.slice(1) : words
  if (text === undefined || more.length > 0 || text === 'service') {
    throw new UsageError(`say what to ${verb}: NAMESPACE/NAME, svc/NAME or an address`)
  }
  const at = text.indexOf('/')
  const [first, name] = [text.slice(0, Math.max(at, 0)), text.slice(at + 1)]
  const namespace = flag || undefined
  if (at < 0) return { name, namespace, address: parseAddress(text) }
  if (KIND.test(first)) return { name, namespace, kind: flag ? undefined : first }
  if (flag && flag !== first)
    throw new UsageError(`"${text}" is not in the namespace ${flag} that -n names`)
  return { name, namespace: first }
}

/** At least one. Several Services may share an address. `within` is the namespace of a bare name. */
export function findServices(
  { name, kind, address }: ServiceQuestion,
  within: string,
  world: Pick<World, 'services' | 'config'>,
): string[] {
  if (address) return holdersOf(address, world)
  const key = `${within}/${name}`
  const found = [`${kind ?? within}/${name}`, key].find((some) => world.services.has(some))
  if (found) return [found]
  throw new UsageError(noSuch(key, world.services))
}

function holdersOf(
  address: Address,
  { services, config }: Pick<World, 'services' | 'config'>,
): string[] {
  const found = [...services].filter(([, service]) =>
    allocatedAddresses(service)?.some(({ text }) => text === address.text),
  )
  if (found.length > 0) return found.map(([key]) => key)
  const pool = poolHoldingAll(indexPools(config.pools), [address])
  const where = pool ? `it is in the pool ${pool.name}` : 'no pool contains it'
  throw new UsageError(`no Service has the address ${address.text}; ${where}`)
}

function noSuch(service: string, services: World['services']): string {
  const known = [...services.keys()]
  const name = service.slice(service.indexOf('/') + 1)
  const same = known.filter((key) => key.endsWith(`/${name}`))
  const guess = nearest(service, known)
  const asMeant = guess ? `; did you mean "${guess}"?` : ''
  const hint = same.length > 0 ? `; there is ${same.join(', ')}` : asMeant
  return `no Service "${service}" among the objects${hint}`
}
