// A router with FRR for the nodes of a cluster.
import type { LabFrr } from '../../../tools/lab/frr.ts'
import type { Netns } from '../../../tools/lab/netns.ts'
import type { Site } from '../../support/site/site.ts'
import { addressOfNode, NAMES, NODE_ASN, ROUTER } from './objects.ts'

/** It accepts a session with both families from each node. */
export async function startClusterRouter(site: Site, netns: Netns): Promise<LabFrr> {
  const router = await site.startRouter(netns)
  await configureNeighbors(
    router,
    ['no bgp ebgp-requires-policy'],
    `remote-as ${NODE_ASN}`,
    'passive',
  )
  await configureNeighbors(router, ['address-family ipv6 unicast'], 'activate')
  return router
}

/** After the `lines`, gives the neighbor of each node these settings. */
export const configureNeighbors = (
  router: LabFrr,
  lines: readonly string[],
  ...settings: string[]
) =>
  router.vtysh(
    'configure terminal',
    `router bgp ${ROUTER.asn}`,
    ...lines,
    ...NAMES.flatMap((node) => settings.map((text) => `neighbor ${addressOfNode(node)} ${text}`)),
  )
