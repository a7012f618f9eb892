// Proves that an event on a node causes no BGP update. After the event, the test adds one Service, the
// marker, and checks that its route is the only UPDATE that every router received, over the same sessions.
import assert from 'node:assert/strict'
import type { Fleet } from './fleet.ts'
import { nodesAt, patiently, routesFromNodes } from './fleet-checks.ts'
import type { SessionCounts } from './router-container.ts'

const MARKER = 'marker.yaml'

/** Checks this node's updates at all routers. The pool must have IPv4 addresses. */
export async function unnoticed(
  fleet: Fleet,
  node: string,
  happens: () => Promise<unknown>,
): Promise<void> {
  const before = await countsAtAll(fleet, node)
  await happens()
  await withMarker(fleet, node)
  // The marker's route is IPv4. It arrives in one UPDATE over the IPv4 session, and leaves in another one.
  const expected = [...before].map(([key, { updates, sessions }]) => {
    return [key, { updates: updates + (key.includes('::') ? 0 : 2), sessions }] as const
  })
  assert.deepEqual(
    await countsAtAll(fleet, node),
    new Map(expected),
    'the routers received only the marker',
  )
}

/** Adds the marker's Service, waits until every router has its route, and removes it. */
async function withMarker(fleet: Fleet, node: string): Promise<void> {
  const routes = await routesAtAll(fleet)
  await fleet.write(MARKER, markerText(node))
  try {
    await patiently(async () => {
      const more = (await routesAtAll(fleet)).map((lines, at) => lines.length - routes[at]!.length)
      assert.deepEqual(
        more,
        Array(fleet.routers.length).fill(1),
        'number of new routes at each router',
      )
    })
  } finally {
    await fleet.remove(MARKER)
  }
  await patiently(async () => assert.deepEqual(await routesAtAll(fleet), routes))
}

const routesAtAll = (fleet: Fleet) =>
  Promise.all(fleet.routers.map((router) => routesFromNodes(fleet, router)))

type Counts = ReadonlyMap<string, SessionCounts>

async function countsAtAll(fleet: Fleet, node: string): Promise<Counts> {
  const counts = new Map<string, SessionCounts>()
  for (const router of fleet.routers) {
    for (const [address, name] of nodesAt(fleet, router)) {
      if (name !== node) continue
      counts.set(`${router.spec.name} of ${address}`, await router.countsFor(address))
    }
  }
  return counts
}

/** Only this node has an endpoint, so with the traffic policy Local only this node announces the Service. */
const markerText = (node: string): string => `apiVersion: v1
kind: Service
metadata:
  name: marker
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  ports:
    - port: 80
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: marker-1
  labels:
    kubernetes.io/service-name: marker
addressType: IPv4
ports:
  - port: 80
    protocol: TCP
endpoints:
  - { addresses: [10.244.9.9], nodeName: ${node}, conditions: { ready: true } }
`
