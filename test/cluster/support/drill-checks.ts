// Whether a cluster shows what its objects ask for: in the router's routes, and in every status that people read.
import assert from 'node:assert/strict'
import type { Cluster } from './cluster.ts'
import type { DrillUsers } from './drill-users.ts'
import { COMMUNITY, NAMES, NAMESPACE, ROUTER, SHOP } from './objects.ts'

export function checkRoutes({ nodes }: Cluster, users: DrillUsers, tags = [COMMUNITY]): void {
  const wanted = users.wanted()
  for (const { name, hearing } of nodes) {
    const routes = [...hearing.table.values()].map(({ route }) => route)
    const announced = routes.map(({ prefix }) => prefix).sort()
    assert.deepEqual(announced, [...wanted.get(name)!].sort(), `routes of ${name}`)
    for (const { communities, nextHop } of routes) {
      assert.deepEqual({ communities, nextHop }, { communities: tags, nextHop: hearing.peer })
    }
  }
}

export async function checkStatuses(cluster: Cluster, users: DrillUsers): Promise<void> {
  const { sites, mistake } = users
  const services = await cluster.list('Service', SHOP)
  const addresses = services.map(({ metadata, status }) => {
    const ingress: { ip: string }[] = status.loadBalancer.ingress ?? []
    return `${metadata.name} ${ingress.map(({ ip }) => ip)}`
  })
  const given = [...sites].map(([name, { address }]) => `${name} ${address}`)
  assert.deepEqual(addresses.sort(), given.sort(), 'addresses of the Services')

  const received = (await cluster.list('ServiceBGPStatus')).map(({ status }) => {
    return `${status?.serviceName} ${status?.node} ${status?.receivedBy}`
  })
  const expected = [...sites].flatMap(([name, { policy, node }]) => {
    const nodes = policy === 'Cluster' ? NAMES : [node]
    return nodes.map((one) => `${name} ${one} router`)
  })
  assert.deepEqual(received.sort(), expected.sort(), 'ServiceBGPStatus of all Services')

  const sessions = (await cluster.list('BGPSessionState')).map(({ status }) => {
    return `${status?.node} ${status?.peer} ${status?.bgpStatus}`
  })
  const up = NAMES.map((node) => `${node} ${ROUTER.address} Established`)
  assert.deepEqual(sessions.sort(), up, 'BGPSessionState of all nodes')

  const isPoolWrong = mistake?.kind === 'IPAddressPool'
  const results = (await cluster.list('ConfigurationState')).map(({ metadata, status }) => {
    return `${metadata.name} ${status?.result}`
  })
  const right = [
    `controller ${isPoolWrong ? 'Invalid' : 'Valid'}`,
    ...NAMES.map((node) => `speaker-${node} ${mistake ? 'Invalid' : 'Valid'}`),
  ]
  assert.deepEqual(results.sort(), right, 'ConfigurationState of all roles')

  // A controller that starts with a wrong pool does not count its addresses.
  if (isPoolWrong) return
  const pool = await cluster.find('IPAddressPool', 'all', NAMESPACE)
  assert.equal(pool?.status?.assignedIPv4, sites.size, 'addresses that the pool has given')
}
