// Pure. Notes on where the speakers answer for a layer 2 pool, if the network decides that and no object shows it: on which
// nodes, and on which of two interfaces in one LAN. A user who names `interfaces` has decided both, and gets no note.
import { includesNode, type Pool } from '../../config/config.ts'
import type { Problem, Severity } from '../../config/problem.ts'
import type { Address } from '../../net/address.ts'
import { contains, overlaps, type Prefix, parseCidr } from '../../net/prefix.ts'
import { someNames } from '../../program/words.ts'
import { interfacesOf } from '../../reconciler/speaker/election/unable-links.ts'
import type { ReportedState } from '../reported-states.ts'

export type NodeNetwork = Pick<ReportedState, 'node' | 'subnets' | 'gateways' | 'routedInterfaces'>

export interface PoolRemark extends Pick<Problem, 'code' | 'message'> {
  readonly severity: Severity
  readonly concerns: (address: Address) => boolean
}

/** `subnets` has those of each node that has reported them. */
export function nodesOutsideSubnet(
  pool: Pool,
  subnets: ReadonlyMap<string, readonly Prefix[]>,
): PoolRemark[] {
  const rows = [...subnets]
    .filter(([node]) => pool.l2.some((ad) => includesNode(ad, node)))
    .map(([node, own]) => ({ node, around: own.filter((subnet) => touchesPool(subnet, pool)) }))
  const around = rows.flatMap((row) => row.around)
  const outside = rows
    .filter((row) => row.around.length === 0 && mayUseAnyInterface(pool, row.node))
    .map(({ node }) => node)
  if (around.length === 0 || outside.length === 0) return []
  const has = outside.length === 1 ? 'has' : 'have'
  const message = `is in the subnet ${printSubnets(around)}, in which ${someNames(outside, 3)} ${has} no address. Such a node may be at another site, so the speakers may pass it over. If it is in that LAN, name its interface in the L2Advertisement; if not, leave it out with nodeSelectors`
  return [noteOn(around, 'node-outside-subnet', message)]
}

export function routedInterfaces(pool: Pool, states: readonly NodeNetwork[]): PoolRemark[] {
  const rows = states.flatMap(({ node = '', routedInterfaces = [] }) =>
    routedInterfaces.flatMap(({ name, insteadOf, subnets }) => {
      const around = subnets
        .flatMap((text) => parseCidr(text) ?? [])
        .filter((subnet) => touchesPool(subnet, pool))
      if (around.length === 0 || !mayUseAnyInterface(pool, node)) return []
      const words = `${insteadOf} and ${name} are in one LAN. Only ${name} answers, because the kernel routes ${printSubnets(around)} through it`
      return { node, around, words }
    }),
  )
  return [...Map.groupBy(rows, ({ words }) => words)].map(([words, alike]) => {
    const nodes = alike.map(({ node }) => node)
    return noteOn(alike[0]!.around, 'two-interfaces', `on ${someNames(nodes, 3)}, ${words}`)
  })
}

export const touchesPool = (subnet: Prefix, { blocks }: Pick<Pool, 'blocks'>): boolean =>
  blocks.some(({ prefixes }) => prefixes.some((part) => overlaps(part, subnet)))

const mayUseAnyInterface = ({ l2 }: Pool, node: string): boolean =>
  l2.some((ad) => includesNode(ad, node)) && interfacesOf(l2, node).length === 0

const printSubnets = (subnets: readonly Prefix[]): string =>
  someNames([...new Set(subnets.map(({ text }) => text))], 3)

const noteOn = (subnets: readonly Prefix[], code: string, message: string): PoolRemark => ({
  code,
  severity: 'note',
  message,
  concerns: (address) => subnets.some((subnet) => contains(subnet, address)),
})
