// An API server in memory with two nodes, one peer, and the Service default/web, whose only Pod is on n1.
import { ALLOCATED_FROM_POOL, SERVICE_NAME_LABEL } from '../../../src/api/annotations.ts'
import { type FakeCluster, fakeCluster } from './fake-cluster.ts'

export const PEER = {
  myASN: 64513,
  peerASN: 64512,
  peerAddress: '192.0.2.1',
  passwordSecret: { name: 'bgp' },
}

export const servingCluster = (more?: Parameters<typeof fakeCluster>[1]): Promise<FakeCluster> =>
  fakeCluster({}, (filling) => {
    const { put } = filling
    for (const name of ['n1', 'n2']) put('Node', name, {}, { labels: { name } })
    put('Secret', 'bgp', { type: 'kubernetes.io/basic-auth', data: { password: btoa('old') } })
    put('IPAddressPool', 'lan', { spec: { addresses: ['198.51.100.0/24'] } })
    put('BGPPeer', 'router', { spec: PEER })
    put('BGPAdvertisement', 'all', { spec: {} })
    const spec = {
      type: 'LoadBalancer',
      externalTrafficPolicy: 'Local',
      clusterIPs: ['10.96.0.1'],
      ports: [{ port: 80 }],
    }
    const status = { loadBalancer: { ingress: [{ ip: '198.51.100.10' }] } }
    put('Service', 'web', { spec, status }, { annotations: { [ALLOCATED_FROM_POOL]: 'lan' } })
    const endpoints = [{ addresses: ['10.1.0.1'], nodeName: 'n1' }]
    put('EndpointSlice', 'web', { endpoints }, { labels: { [SERVICE_NAME_LABEL]: 'web' } })
    more?.(filling)
  })
