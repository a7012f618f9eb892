// Pure. Finds who answered for an address before this node. The responder treats a living, a dead and no last owner
// differently.

import { listChange } from '../../config/incremental/sorted-lists.ts'
import type { L2Address, LastOwner } from '../../l2/layer2.ts'
import { bySlot, type Layer2Announcement } from '../../reconciler/speaker/announcements.ts'
import type { Layer2Plan } from '../../reconciler/speaker/election/plan-layer2.ts'

export interface LastElection {
  /** The Services at the last election, where a draft has a rival for the owner. Undefined: this node has just joined. */
  readonly before: readonly Layer2Announcement[] | undefined
  /** Whether there are other candidates. */
  readonly hasOthers: boolean
  readonly isDead: (node: string) => boolean
}

/** Says of each address who answered for it until now. After joining, this node assumes that one of the others did. */
export function addLastOwners(
  { addresses }: Layer2Plan,
  services: readonly Layer2Announcement[],
  { before, hasOthers, isDead }: LastElection,
): L2Address[] {
  if (!before) {
    return addresses.map((address) => ({ ...address, lastOwner: hasOthers ? 'living' : 'none' }))
  }
  const taken = new Map<string, LastOwner>()
  for (const { addresses, owner, because } of takeoversIn(before, services)) {
    // The node itself was elected, but lacked an interface.
    if (because === 'noInterface') continue
    for (const { text } of addresses) taken.set(text, isDead(owner) ? 'dead' : 'living')
  }
  return addresses.map((address) => ({
    ...address,
    lastOwner: taken.get(address.address.text) ?? 'none',
  }))
}

/** The slots that this node answers for now and did not before, with their last owner and this node's last reason. */
export function takeoversIn(
  before: readonly Layer2Announcement[],
  now: readonly Layer2Announcement[],
) {
  const { gone, fresh } = listChange(before, now)
  const last = Map.groupBy(gone.flatMap(bySlot), ({ key }) => key)
  return fresh.flatMap(bySlot).flatMap(({ key, addresses, l2 }) => {
    const slots = last.get(key) ?? []
    const was = slots.find((slot) => slot.addresses.some((text) => addresses.includes(text)))?.l2
    if (!l2?.announce || !was || was.announce || was.owner === undefined) return []
    return [{ key, addresses: l2.addresses, owner: was.owner, because: was.because }]
  })
}
