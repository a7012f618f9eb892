// Pure. Finds BGPPeers with a loopback address. MetalLB's native mode connects to one, and FRR does not.
import { isLoopback } from '../net/address.ts'
import { type ConfigObjects, isInNamespace, refOfKind } from './objects.ts'
import { type Problem, problemAt } from './problem.ts'
import { writtenTexts } from './raw-text/texts.ts'

export function loopbackPeers(objects: ConfigObjects): Problem[] {
  // With this line, FRR 10 does connect to 127.0.0.0/8.
  if (writtenTexts(objects).some(({ text }) => text.includes('allow-reserved-ranges'))) return []
  return (objects.BGPPeer ?? []).flatMap((peer) => {
    const address = peer.spec.peerAddress?.text ?? ''
    if (!isLoopback(address) || !isInNamespace(peer, objects.namespace)) return []
    const message = `${address} is a loopback address, so the session stays down; for a router on the node, give each node a BGPPeer with the node's own address and ebgpMultiHop`
    const problem = problemAt(
      refOfKind(peer, 'BGPPeer'),
      'spec.peerAddress',
      'loopback-peer',
      message,
    )
    return [{ ...problem, severity: 'warning' }]
  })
}
