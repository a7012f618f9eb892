// Pure. Records in which order the namespaces came to an address that they share. The speakers let the first one, the host, choose
// the nodes and the routes. The Services cannot show that order: a guest may edit an old one, or stop naming the address.
import type { AddressHosts } from '../api/specs/ip-address-pool.ts'
import { compareText } from '../config/problem.ts'
import { type Address, compareAddresses, parseAddress } from '../net/address.ts'
import { decisionAt, type ServiceDecision } from './decision.ts'
import type { ServiceOutcomes } from './holders.ts'
import { userOfOtherNamespace, usersOf } from './ledger.ts'
import type { AddressRequest } from './request.ts'
import { fairShareOf } from './retained-entries.ts'
import { type ServiceCase, textsOfAddresses } from './service-case.ts'
import type { ServiceTable } from './service-table.ts'

/** For each host in the status of one pool. */
const ADDRESSES_MAX = 1_000
/** For each address. Later guests come last, in the order of `seniorityOf`. */
const NAMESPACES_MAX = 10

/**
 * Where no record exists, the Service with the lowest text was probably there first. A Service joins another namespace only by
 * naming the address, so one that names none comes before the others.
 */
export function seniorityOf({
  service,
  request,
}: Pick<ServiceCase, 'service' | 'request'>): string {
  return `${claimOf(request)} ${service.metadata.creationTimestamp ?? '~'}`
}

function claimOf({ wanted, statusWriter }: AddressRequest): number {
  if (statusWriter) return 2
  return 'because' in wanted || wanted.length > 0 ? 1 : 0
}

export interface HostHistory {
  /** The decisions of the last plan. */
  readonly previous: readonly ServiceDecision[]
  /** The record of the last plan, or else that in the status of the pool. */
  readonly hostsOf: (pool: string) => readonly AddressHosts[]
}

/** By pool, sorted by address. Call it when the ledger has all claims of the pass. */
export function recordHosts(
  table: Pick<ServiceTable, 'ledger' | 'caseOf'>,
  outcomes: ServiceOutcomes,
  { previous, hostsOf }: HostHistory,
): Map<string, AddressHosts[]> {
  const shared = new Map<string, Map<string, Address>>()
  for (const [{ request }, { decision }] of outcomes) {
    for (const at of decision.addresses.flatMap((text) => parseAddress(text) ?? [])) {
      if (decision.pool && userOfOtherNamespace(table.ledger, at, request))
        shared.getOrInsert(decision.pool, new Map()).set(at.text, at)
    }
  }
  let lastUses: ReadonlySet<string> | undefined
  const orderOf = (serviceCase: ServiceCase, { text }: Address): string => {
    const { key, namespace } = serviceCase.request
    const { state } = serviceCase
    const held = state.kind === 'holder' ? textsOfAddresses(state.addresses) : []
    const had = decisionAt(previous, key)?.addresses ?? held
    if (had.includes(text)) return `0 ${seniorityOf(serviceCase)} ${key}`
    // A namespace may replace its Service by another one, and keeps its place then. All other newcomers stay in the order of
    // their claims, in which a Service that gets its lost address back comes before an older stranger who has waited for it.
    lastUses ??= usesIn(previous)
    return lastUses.has(`${namespace} ${text}`) ? '1' : '2'
  }
  const record = (at: Address, known: readonly string[] = []): AddressHosts => {
    const users = usersOf(table.ledger, at).map(({ key }) => {
      const serviceCase = table.caseOf(key)!
      return { order: orderOf(serviceCase, at), namespace: serviceCase.request.namespace }
    })
    users.sort((a, b) => compareText(a.order, b.order))
    const present = new Set(users.map(({ namespace }) => namespace))
    const ordered = new Set(known.filter((namespace) => present.has(namespace))).union(present)
    return { address: at.text, namespaces: [...ordered].slice(0, NAMESPACES_MAX) }
  }
  const hosts = new Map<string, AddressHosts[]>()
  for (const [pool, addresses] of shared) {
    const known = new Map(hostsOf(pool).map(({ address, namespaces }) => [address, namespaces]))
    const all = [...addresses.values()].sort(compareAddresses).map((at) => {
      const entry = record(at, known.get(at.text))
      return { entry, namespace: entry.namespaces[0]! }
    })
    hosts.set(
      pool,
      fairShareOf(all, ADDRESSES_MAX).map(({ entry }) => entry),
    )
  }
  return hosts
}

/** `NAMESPACE ADDRESS` for each address of each Service. */
const usesIn = (decisions: readonly ServiceDecision[]): ReadonlySet<string> =>
  new Set(
    decisions.flatMap(({ key, addresses }) => addresses.map((at) => `${key.split('/')[0]} ${at}`)),
  )
