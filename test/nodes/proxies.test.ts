// Drill: maintenance. Kubernetes forwards what arrives at a Service's address in one of three ways: kube-proxy with
// iptables, nftables or IPVS. In each of them Services over BGP and on layer 2 answer clients outside of the cluster.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { eventually } from '../support/eventually.ts'
import { ROOT } from '../support/source.ts'
import { ADVERTISEMENTS } from './support/advertisements.ts'
import { type Cluster, openCluster, skipWithoutNodes } from './support/cluster.ts'
import { CLIENT, type Dual, NEIGHBOR, ROUTER } from './support/network.ts'
import { PROXY_MODES } from './support/node-files.ts'
import { visit } from './support/visits.ts'
import { webText } from './support/web.ts'

const PATIENCE_MS = 180_000
/** For each URL. The router spreads them over the nodes. */
const VISITS = 10

const onBgp = (host: number): Dual => ({ v4: `198.51.100.${host}`, v6: `2001:db8:64::${host}` })
const onLan = (host: number): Dual => ({ v4: `192.0.2.${host}`, v6: `2001:db8:2::${host}` })
const SERVICES = [
  { name: 'bgp-cluster', policy: 'Cluster', address: onBgp(10) },
  { name: 'bgp-local', policy: 'Local', address: onBgp(11) },
  { name: 'lan-cluster', policy: 'Cluster', address: onLan(210) },
  { name: 'lan-local', policy: 'Local', address: onLan(211) },
] as const

suite('modes of kube-proxy', { skip: await skipWithoutNodes() }, () => {
  let cluster: Cluster

  before(async () => {
    cluster = await openCluster()
    const { server, images } = cluster
    await server.kubectl('apply', '--server-side', '-f', join(ROOT, 'manifests/install.yaml'))
    await server.crdsEstablished()
    const objects = [webText(images.ferrule), CONFIGURATION, ...SERVICES.map(serviceText)]
    // While a controller starts, the API server cannot convert the peers.
    await eventually(() => server.apply(objects.join('---')), PATIENCE_MS)
  })
  after(() => cluster?.[Symbol.asyncDispose]())

  for (const mode of PROXY_MODES) {
    test(`${mode}: every Service answers over IPv4 and IPv6, and Local keeps the client's address`, async (t) => {
      const nodes = Object.values(cluster.nodes)
      const [unsupported] = (
        await Promise.all(nodes.map((node) => node.useProxyMode(mode)))
      ).filter((why) => why !== undefined)
      if (unsupported) {
        t.skip(`this kernel has no IPVS: ${unsupported}`)
        return
      }
      await eventually(assertAnswers, PATIENCE_MS)
    })
  }

  async function assertAnswers(): Promise<void> {
    const isBgp = ({ name }: { name: string }) => name.startsWith('bgp')
    const results = await Promise.all([
      wrongAnswers(cluster.client, CLIENT, SERVICES.filter(isBgp)),
      wrongAnswers(
        cluster.neighbor,
        NEIGHBOR,
        SERVICES.filter((one) => !isBgp(one)),
      ),
    ])
    assert.deepEqual(results.flat(), [])
  }
})

/** One line for each visit that fails, or that reaches a Pod with another address than the client's. */
async function wrongAnswers(
  from: Cluster['client'],
  own: Dual,
  services: readonly (typeof SERVICES)[number][],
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

const serviceText = ({ name, policy, address: { v4, v6 } }: (typeof SERVICES)[number]): string => `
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

const CONFIGURATION = `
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
