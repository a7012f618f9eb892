// The Services that kube-proxy must forward in each of its modes, over BGP and on layer 2, and the visits that check them.
import assert from 'node:assert/strict'
import type { Netns } from '../../../tools/lab/netns.ts'
import { ADVERTISEMENTS } from './advertisements.ts'
import type { Outside } from './machines.ts'
import { CLIENT, type Dual, NEIGHBOR, ROUTER } from './network.ts'
import { visit } from './visits.ts'

/** For each URL. The router spreads them over the nodes. */
const VISITS = 10

const onBgp = (host: number): Dual => ({ v4: `198.51.100.${host}`, v6: `2001:db8:64::${host}` })
export const onLan = (host: number): Dual => ({ v4: `192.0.2.${host}`, v6: `2001:db8:2::${host}` })
export const SERVICES = [
  { name: 'bgp-cluster', policy: 'Cluster', address: onBgp(10) },
  { name: 'bgp-local', policy: 'Local', address: onBgp(11) },
  { name: 'lan-cluster', policy: 'Cluster', address: onLan(210) },
  { name: 'lan-local', policy: 'Local', address: onLan(211) },
] as const satisfies readonly ProxiedService[]

export interface ProxiedService {
  readonly name: string
  readonly policy: 'Cluster' | 'Local'
  readonly address: Dual
}

/** Every Service answers over IPv4 and IPv6, and Local keeps the client's address. */
export async function assertAnswers({ client, neighbor }: Outside): Promise<void> {
  const isBgp = ({ name }: { name: string }) => name.startsWith('bgp')
  const results = await Promise.all([
    wrongAnswers(client, CLIENT, SERVICES.filter(isBgp)),
    wrongAnswers(
      neighbor,
      NEIGHBOR,
      SERVICES.filter((one) => !isBgp(one)),
    ),
  ])
  assert.deepEqual(results.flat(), [])
}

/** One line for each visit that fails, or that reaches a Pod with another address than the client's. */
export async function wrongAnswers(
  from: Netns,
  own: Dual,
  services: readonly ProxiedService[],
): Promise<string[]> {
  const wanted = services.flatMap(({ name, policy, address }) =>
    (['v4', 'v6'] as const).map((family) => {
      const host = family === 'v4' ? address.v4 : `[${address.v6}]`
      const client =
        policy === 'Local' ? own[family].replaceAll('.', String.raw`\.`) : String.raw`\S+`
      return {
        name,
        url: `http://${host}/`,
        answer: new RegExp(`^web-\\S+ (?:::ffff:)?${client}$`),
      }
    }),
  )
  const results = await visit(
    from,
    wanted.map(({ url }) => url),
    VISITS,
  )
  return wanted.flatMap(({ name, url, answer }) =>
    results
      .get(url)!
      .filter((body) => !answer.test(body))
      .map((body) => `${name} ${url} ${body}`),
  )
}

export const serviceText = ({ name, policy, address: { v4, v6 } }: ProxiedService): string => `
apiVersion: v1
kind: Service
metadata:
  name: ${name}
  namespace: default
  annotations: { metallb.io/loadBalancerIPs: "${v4},${v6}" }
spec:
  type: LoadBalancer
  externalTrafficPolicy: ${policy}
  ipFamilyPolicy: RequireDualStack
  selector: { app: web }
  ports: [{ port: 80, targetPort: 8080 }]
`

export const CONFIGURATION = `
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: bgp, namespace: metallb-system }
spec: { addresses: [198.51.100.0/24, "2001:db8:64::/120"] }
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: lan, namespace: metallb-system }
spec: { addresses: [192.0.2.210-192.0.2.219, "2001:db8:2::210-2001:db8:2::219"] }
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: { name: router-v4, namespace: metallb-system }
spec: { myASN: 64513, peerASN: 64512, peerAddress: "${ROUTER.v4}" }
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: { name: router-v6, namespace: metallb-system }
spec: { myASN: 64513, peerASN: 64512, peerAddress: "${ROUTER.v6}" }
---
${ADVERTISEMENTS}`
