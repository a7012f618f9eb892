// The objects of a first route: a pool, the router as peer, and a Service for the Pods of web.ts.
import { ROUTER } from './network.ts'

export const ADDRESS = '198.51.100.10'
export const FIRST_ROUTE = `
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: routed, namespace: metallb-system }
spec: { addresses: [${ADDRESS}/32] }
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: { name: router, namespace: metallb-system }
spec: { myASN: 64513, peerASN: 64512, peerAddress: ${ROUTER.v4} }
---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata: { name: all, namespace: metallb-system }
---
apiVersion: v1
kind: Service
metadata: { name: web, namespace: default }
spec: { type: LoadBalancer, selector: { app: web }, ports: [{ port: 80, targetPort: 8080 }] }
`
