// Proves that an event causes no BGP update. After the event, the test announces one more Service, the
// marker, and checks that each router received only the marker's route. Used for one node with a folder, and
// for a cluster.
import assert from 'node:assert/strict'
import type { Hearing } from '../../support/lab/hearing.ts'
import { serviceText } from '../../support/objects/many-services.ts'
import { NEIGHBOR, type WholeNode } from './whole-node.ts'

export const MARKER = 'marker'

export interface Marker {
  /** Creates the marker. Resolves with its prefix when all routers have received it. */
  comes(): Promise<string>
  /** Removes the marker. Resolves when all routers have received the withdrawal. */
  goes(prefix: string): Promise<void>
}

export async function onlyMarkerTold(
  hearings: readonly Hearing[],
  marker: Marker,
  happens: () => Promise<void>,
): Promise<void> {
  const marks = hearings.map((hearing) => hearing.mark())
  const assertTold = (expected: readonly string[]) =>
    assert.deepEqual(
      hearings.map((hearing, at) => hearing.told(marks[at]!)),
      hearings.map(() => expected),
      'each node announced only the marker',
    )
  await happens()
  const prefix = await marker.comes()
  try {
    assertTold([`+${prefix}`])
  } finally {
    await marker.goes(prefix)
  }
  assertTold([`+${prefix}`, `-${prefix}`])
}

export async function unnoticed(node: WholeNode, happens: () => Promise<void>): Promise<void> {
  const connections = await connectionsOf(node)
  await onlyMarkerTold([node.hearing], markerOf(node), happens)
  assert.equal(await connectionsOf(node), connections, 'the session is the same as before')
}

export const markerOf = (node: WholeNode): Marker => ({
  async comes() {
    await node.write(`${MARKER}.yaml`, serviceText(MARKER, NEIGHBOR.node))
    const prefix = `${await node.addressOf(MARKER)}/32`
    await node.hearing.hears(prefix)
    return prefix
  },
  async goes(prefix) {
    await node.remove(`${MARKER}.yaml`)
    await node.hearing.hearsWithdrawn(prefix)
  },
})

interface Summary {
  readonly ipv4Unicast?: {
    readonly peers: Readonly<Record<string, { readonly connectionsEstablished: number }>>
  }
}

/** FRR's own count of connections, in addition to the receiver's events. */
async function connectionsOf({ frr }: WholeNode): Promise<number | undefined> {
  const { ipv4Unicast } = await frr.show<Summary>('show bgp summary')
  const count = ipv4Unicast?.peers[NEIGHBOR.address]?.connectionsEstablished
  assert.ok(count, 'FRR has no session with the neighbour')
  return count
}
