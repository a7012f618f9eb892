// A layer 2 cluster with three Services, of which one moves when n1 fails.

import type { Layer2Cluster, Layer2ClusterOptions } from './layer2-cluster.ts'
import { openLayer2Cluster } from './layer2-cluster.ts'
import { ElectedAddresses, layer2ServiceText } from './layer2-objects.ts'
import { endpointsText, NAMES } from './objects.ts'

export const addresses = new ElectedAddresses(NAMES)
/** Owned by n1, and by n2 while n1 is away. */
export const moving = addresses.take('n1', 'n2')
/** Owned by n2 and n3, and by n2 alone while n3 is away. */
export const unmoved = [addresses.take('n2', 'n3'), addresses.take('n3', 'n2')] as const

export async function openFailoverCluster(
  options: Layer2ClusterOptions = {},
): Promise<Layer2Cluster> {
  await using stack = new AsyncDisposableStack()
  const cluster = stack.use(await openLayer2Cluster({ frr: ['n1', 'n2'], ...options }))
  await serveAll(cluster)
  stack.move()
  return cluster
}

/** Creates the three Services, and waits until their owners answer. */
export async function serveAll(cluster: Layer2Cluster): Promise<void> {
  const texts = [moving, ...unmoved].map(
    (address, at) => layer2ServiceText(`web-${at}`, { address }) + endpointsText(`web-${at}`, 'n3'),
  )
  await cluster.apply(texts.join(''))
  await allAnswered(cluster, 'n1')
}

/** Waits until this node answers for `moving`, and the others for their own addresses. */
export async function allAnswered(cluster: Layer2Cluster, owner: 'n1' | 'n2'): Promise<void> {
  await cluster.answeredBy(moving, owner)
  await cluster.answeredBy(unmoved[0], 'n2')
  await cluster.answeredBy(unmoved[1], 'n3')
}
