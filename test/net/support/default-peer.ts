// A BGPPeer without timers, and what FRR and the speaker say about its hold time.
import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually } from '../../support/harness/eventually.ts'
import { NEIGHBOR, type WholeNode } from './whole-node.ts'

export const defaultPeerText = (name: string, address: string): string => `---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: {name: ${name}}
spec: {myASN: ${NEIGHBOR.nodeAsn}, peerASN: ${NEIGHBOR.asn}, peerAddress: ${address}}
`

export interface ShownNeighbor {
  readonly bgpState: string
  readonly bgpTimerConfiguredHoldTimeMsecs: number
  readonly bgpTimerHoldTimeMsecs: number
  readonly connectionsEstablished: number
}

export async function shownNeighbor({ frr }: WholeNode, address: string): Promise<ShownNeighbor> {
  const all = await frr.show<Record<string, ShownNeighbor>>(`show bgp neighbors ${address}`)
  return all[address]!
}

/** Waits until the speaker's ConfigurationState has the warning, and is valid all the same. */
export const warnsOf = (node: WholeNode, warning: RegExp): Promise<void> =>
  eventually(async () => {
    const path = '.status/ConfigurationState/metallb-system/speaker-n1.yaml'
    const text = await readFile(join(node.objectsDir, path), 'utf8')
    assert.match(text.replaceAll(/\s+/g, ' '), warning)
    assert.match(text, /result: Valid/)
  })
