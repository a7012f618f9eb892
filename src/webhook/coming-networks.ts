// Pure. The controller chooses the network of a pool with `nodeNetwork` only after a write. So a mistyped `interface` or `within`
// takes its addresses one step later. This file takes that step in advance, for the webhook and for `ferrule apply`.
import type { Pool } from '../config/config.ts'
import { sameValue } from '../config/incremental/same.ts'
import { awaitedBlocks } from '../config/node-network.ts'
import { resolvePool } from '../config/pools.ts'
import { chooseNetworks, type NetworkReports } from '../ipam/network-choice.ts'
import type { WorldChange } from '../reconciler/prediction/effects.ts'

export function poolsThatMayMove({ before, after }: WorldChange): Pool[] {
  const former = new Map(before.config.pools.map((pool) => [pool.name, pool]))
  const choiceOf = (pool: Pool | undefined) => ({ ...pool?.nodeNetwork, hosts: undefined })
  const mayMove = (pool: Pool) =>
    awaitedBlocks(pool).length > 0 || !sameValue(choiceOf(pool), choiceOf(former.get(pool.name)))
  return after.config.pools.filter((pool) => pool.nodeNetwork && mayMove(pool))
}

export function withComingNetworks(change: WorldChange, reports: NetworkReports): WorldChange {
  const { after } = change
  const moving = new Set(poolsThatMayMove(change))
  const chosen = chooseNetworks(after, reports)
  const pools = after.config.pools.map((pool) => {
    if (!moving.has(pool)) return pool
    const { object } = after.accepted.objects.IPAddressPool.get(pool.name)!
    const placed = resolvePool(object, [], chosen.get(pool.name)).value ?? pool
    const { networks, blocks, reservations } = placed
    return { ...pool, networks, blocks, reservations }
  })
  return { ...change, after: { ...after, config: { ...after.config, pools } } }
}
