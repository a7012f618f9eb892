// Pure. Warnings for users who move addresses from one pool to another. The webhook sees one write at a time, so it cannot
// accept the new pool before the old one has shrunk.
import * as z from 'zod'
import type { AddressBlock } from '../api/fields/address-block.ts'
import type { AnyObject, IpAddressPool } from '../api/kinds.ts'
import { type ConfigObjects, isInNamespace } from '../config/objects.ts'
import type { Problem } from '../config/problem.ts'
import { lastBits, type Prefix } from '../net/prefix.ts'

const TO_MOVE =
  'to move addresses to this pool, remove them from their present pool first, in the same apply: Services keep them for the grace period only'

export function adviceOnOverlap(problems: readonly Problem[]): string[] {
  const isWithOtherPool = ({ code, message }: Problem) =>
    code === 'overlap' && !message.includes('of the same pool')
  return problems.some(isWithOtherPool) ? [TO_MOVE] : []
}

const Count = z.number().default(0)
const InUse = z
  .object({ status: z.object({ assignedIPv4: Count, assignedIPv6: Count }) })
  .refine(({ status }) => status.assignedIPv4 + status.assignedIPv6 > 0)

/** `stored` is the pool before the write, with its status. */
export function warningsOnShrinking(
  stored: unknown,
  object: AnyObject,
  { IPAddressPool: pools = [], namespace }: ConfigObjects,
): string[] {
  if (object.kind !== 'IPAddressPool' || !InUse.safeParse(stored).success) return []
  const before = pools.find(
    (pool) => pool.metadata.name === object.metadata.name && isInNamespace(pool, namespace),
  )
  const { addresses } = (object as IpAddressPool).spec
  const texts = new Set(addresses.map(({ text }) => text))
  const sorted = addresses
    .flatMap(({ prefixes }) => prefixes)
    .sort((a, b) => (a.bits < b.bits ? -1 : 1))
  const lost = before?.spec.addresses.find(
    (block) => !texts.has(block.text) && !isCovered(block, sorted),
  )
  if (!lost) return []
  return [
    `spec.addresses: the pool is in use, and loses addresses of "${lost.text}". A Service with such an address gets another one, unless a pool has it again within the grace period`,
  ]
}

function isCovered({ prefixes }: AddressBlock, sorted: readonly Prefix[]): boolean {
  const { family, bits: first } = prefixes[0]!
  let next = first
  for (const prefix of sorted) {
    if (prefix.family === family && prefix.bits <= next && next <= lastBits(prefix))
      next = lastBits(prefix) + 1n
  }
  return next > lastBits(prefixes.at(-1)!)
}
