// Layer 2 from objects to the LAN: which node answers for a Service, to which machine the kernel of a client sends, and
// what users see. features.test.ts and layer2.test.ts run these steps.
import assert from 'node:assert/strict'
import { eventually } from '../support/harness/eventually.ts'
import type { Story } from '../support/harness/story.ts'
import { addresses } from './support/failover-cluster.ts'
import type { Layer2Cluster } from './support/layer2-cluster.ts'
import {
  type Layer2ServiceOptions,
  layer2ServiceText,
  layer2Text,
  ownerOf,
} from './support/layer2-objects.ts'
import { endpointsText, NAMES, type NodeName, SHOP } from './support/objects.ts'
import { assigned, Shop } from './support/shop.ts'

/** One address of each node, which the node always answers. See `answeredByNobody`. */
export const FENCES = NAMES.map((node) => addresses.take(node))

/** The speakers elect by the hash. The Services of `FENCES` stay after these steps. */
export function addLayer2Steps(step: Story['step'], opened: () => Layer2Cluster): void {
  let cluster: Layer2Cluster

  step('every node answers for the addresses for which it is elected', async () => {
    cluster = opened()
    for (const [at, address] of FENCES.entries())
      await serve(cluster, `fence-${NAMES[at]}`, { address })
    for (const [at, address] of FENCES.entries()) await cluster.answeredBy(address, NAMES[at]!)
  })

  step(
    'the node that is elected for the first address of a Service answers for both families',
    async () => {
      await serve(cluster, 'dual', { isDual: true })
      const both = await cluster.addressesOf('dual')
      assert.deepEqual(both.map((address) => address.includes(':')).sort(), [false, true])
      const owner = ownerOf(both[0]!, NAMES)
      for (const address of both) await cluster.answeredBy(address, owner)
    },
  )

  step('events and statuses name the node that announces a Service', async () => {
    const address = addresses.take('n3', 'n1')
    await serve(cluster, 'told', { address })
    await new Shop(cluster).untilEvents('told', (events) => {
      assert.deepEqual(
        events.filter((event) => / nodeAssigned /.test(event)),
        [assigned('n3', 'layer2')],
      )
    })
    await untilStatuses(cluster, 'told', ['n3'])
  })

  step(
    'with policy Local a node with endpoints answers, and the address follows the endpoints',
    async () => {
      const address = addresses.take('n1', 'n2')
      await serve(cluster, 'local', { address, policy: 'Local', on: 'n2' })
      await cluster.answeredBy(address, 'n2')
      await cluster.apply(endpointsText('local', 'n3'))
      await cluster.answeredBy(address, 'n3')
      await untilStatuses(cluster, 'local', ['n3'])
      await cluster.remove('EndpointSlice', 'local-1')
      await cluster.answeredByNobody(address, FENCES)
      await untilStatuses(cluster, 'local', [])
    },
  )

  step(
    'a node gives its addresses away while a label excludes it from load balancers',
    async () => {
      const address = addresses.take('n2', 'n3')
      await serve(cluster, 'labelled', { address })
      await cluster.answeredBy(address, 'n2')
      const label = 'node.kubernetes.io/exclude-from-external-load-balancers'
      await cluster.server.kubectl('label', 'node', 'n2', `${label}=`)
      await cluster.answeredBy(address, 'n3')
      await cluster.server.kubectl('label', 'node', 'n2', `${label}-`)
      await cluster.answeredBy(address, 'n2')
      await untilStatuses(cluster, 'labelled', ['n2'])
    },
  )

  step('another node answers while the speaker of the elected one is dead', async () => {
    const address = addresses.take('n1', 'n2')
    await serve(cluster, 'orphan', { address })
    await cluster.answeredBy(address, 'n1')
    const { speaker } = cluster.node('n1')
    await speaker.kill('SIGKILL')
    await cluster.answeredBy(address, 'n2')
    await speaker.start()
    await cluster.answeredBy(address, 'n1')
  })

  step('only nodes that the advertisement selects can be elected', async () => {
    const address = addresses.take('n1', 'n2', 'n3')
    await serve(cluster, 'selected', { address })
    await cluster.answeredBy(address, 'n1')
    const nodeSelectors = [{ matchLabels: { 'kubernetes.io/hostname': 'n3' } }]
    await cluster.apply(layer2Text('all', { nodeSelectors }))
    await cluster.answeredBy(address, 'n3')
    await cluster.apply(layer2Text('all'))
    await cluster.answeredBy(address, 'n1')
  })

  step(
    'after a Service is deleted, no node answers for its address, and its status is deleted',
    async () => {
      const address = addresses.take('n2')
      await serve(cluster, 'brief', { address })
      await cluster.answeredBy(address, 'n2')
      await untilStatuses(cluster, 'brief', ['n2'])
      await cluster.remove('Service', 'brief')
      await cluster.answeredByNobody(address, FENCES)
      await untilStatuses(cluster, 'brief', [])
    },
  )
}

interface ServedOptions extends Layer2ServiceOptions {
  /** The node of the endpoint. */
  readonly on?: NodeName
}

export function serve(
  cluster: Layer2Cluster,
  name: string,
  { on = 'n1', ...options }: ServedOptions,
): Promise<void> {
  return cluster.apply(layer2ServiceText(name, options) + endpointsText(name, on))
}

/** Waits until the ServiceL2Status objects of a Service name exactly these nodes. */
export async function untilStatuses(
  cluster: Layer2Cluster,
  service: string,
  nodes: readonly NodeName[],
): Promise<void> {
  await eventually(async () => {
    const statuses = (await cluster.list('ServiceL2Status')).map(({ status }) => status)
    const about = statuses.filter((status) => status?.serviceName === service)
    const expected = nodes.map((node) => ({
      node,
      serviceName: service,
      serviceNamespace: SHOP,
    }))
    assert.deepEqual(
      about.map(({ interfaces: _, ...rest }) => rest),
      expected,
    )
  })
}
