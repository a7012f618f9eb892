// A host without Kubernetes follows the prefix of its interface. The client's ping is the oracle.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { MAIN } from '../support/repository/program.ts'
import { installedFrr, skipOf } from '../support/site/frr-versions.ts'
import { openSite } from '../support/site/site.ts'

const OBJECTS = `
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: home}
spec: {nodeNetwork: {hosts: [0.0.0.200-0.0.0.220, "::1000-::10ff"]}}
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: home}
---
apiVersion: v1
kind: Service
metadata:
  name: web
  annotations: {metallb.io/loadBalancerIPs: "0.0.0.210,::1080"}
spec: {type: LoadBalancer, clusterIPs: [10.96.0.1, "fd00::1"], ports: [{port: 80}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web, labels: {kubernetes.io/service-name: web}}
endpoints: [{addresses: [10.1.0.1]}]
`

test('a pool follows a new prefix when the old one is deprecated, also while the process is down', {
  skip: skipOf(await installedFrr()),
}, async () => {
  await using site = await openSite()
  await site.write('all.yaml', OBJECTS)
  const prefixes = ['a', 'b', 'c'].map((name) => `2001:db8:${name}::2/64`)
  const { netns, router: client } = await site.addPair({
    node: ['192.0.2.1/24', '2001:db8:a::1/64'],
    router: ['192.0.2.2/24', ...prefixes],
  })
  const flags = ['--layer2-only', '--answer-ping']
  const host = site.addSpeaker(netns, { command: 'standalone', node: 'host', flags })
  const ping = (address: string) => client.exec(['ping', '-c1', '-W0.5', address])
  const answers = async (name: string) => {
    for (const address of ['192.0.2.210', `2001:db8:${name}::1080`])
      await eventually(() => ping(address))
  }
  const add = (name: string) => netns.addAddresses('eth0', [`2001:db8:${name}::1/64`])
  const deprecate = (name: string) =>
    netns.ip(`address change 2001:db8:${name}::1/64 dev eth0 preferred_lft 0`)

  await host.start()
  await answers('a')
  await add('b')
  await eventually(async () =>
    assert.match(await host.log(), /the pool stays in 2001:db8:a::.*within/),
  )
  const status = await netns.exec([
    process.execPath,
    MAIN,
    'status',
    '--cluster',
    `--objects=${site.objectsDir}`,
  ])
  assert.match(
    status.replaceAll(/\s+/g, ' '),
    /warning: IPAddressPool \S+ spec.nodeNetwork: the pool stays/,
  )
  await answers('a')
  await deprecate('a')
  await answers('b')
  await eventually(() => assert.rejects(ping('2001:db8:a::1080')))
  await host.kill('SIGTERM')
  await add('c')
  await deprecate('b')
  await host.start()
  await answers('c')
})
