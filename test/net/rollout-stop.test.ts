// A new speaker finds the file of accepted objects that release 0.2.0 wrote. It serves the raw text as that release did, or it
// stays unready, so that Kubernetes replaces no further speaker.

import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { raw } from '../support/objects/build.ts'
import { MAIN } from '../support/repository/program.ts'
import { imageFrr, skipOf } from '../support/site/frr-versions.ts'
import { frrFlagsOf } from '../support/site/site.ts'
import { openRoutedNode } from './support/routed-node.ts'

const [OWN, SERVICE] = ['203.0.113.0/24', '198.18.0.1/32']
const ANNOUNCES = `router bgp 64513
 address-family ipv4 unicast
  network ${OWN}
 exit-address-family
exit
ip prefix-list own seq 5 permit ${OWN}
route-map 192.0.2.1-out permit 5
 match ip address prefix-list own
exit
`
const LEAKS = 'route-map 192.0.2.1-out permit 4000\n'

const HOME = { namespace: 'metallb-system' }
const own = (kind: Parameters<typeof raw>[0], name: string, spec: object) =>
  raw(kind, name, { spec }, HOME)
const peer = (name: string, peerAddress: string) =>
  own('BGPPeer', name, { myASN: 64513, peerASN: 64512, peerAddress, connectTime: '1s' })
const extras = (text: string) => raw('ConfigMap', 'bgpextras', { data: { extras: text } }, HOME)

/** Each peer gets the routes of one pool. */
const OBJECTS = ['router', 'other'].flatMap((name, at) => [
  peer(name, `192.0.2.${at + 1}`),
  own('IPAddressPool', name, { addresses: [`198.18.${at}.0/24`] }),
  own('BGPAdvertisement', name, { ipAddressPools: [name], peers: [name] }),
])
const SERVICES = ['198.18.0.1', '198.18.1.1'].flatMap((ip, at) => [
  raw('Service', `s${at}`, {
    spec: { type: 'LoadBalancer', ports: [{ port: 80 }] },
    status: { loadBalancer: { ingress: [{ ip }] } },
  }),
  raw(
    'EndpointSlice',
    `s${at}`,
    { addressType: 'IPv4', endpoints: [{ addresses: ['10.1.0.1'], nodeName: 'n1' }] },
    { labels: { 'kubernetes.io/service-name': `s${at}` } },
  ),
])
const documents = (objects: readonly object[]) =>
  objects.map((object) => JSON.stringify(object)).join('\n---\n')

const version = await imageFrr()

test(`an upgrade keeps the routes of raw text, or stops, with ${version.name}`, {
  skip: skipOf(version),
}, async () => {
  await using node = await openRoutedNode(version)
  const path = join(node.frr.configDir, 'accepted-objects.metallb-system.json')
  const setText = (text: string) => node.write('extras.yaml', documents([extras(text)]))
  const shows = (readiness: RegExp, routes: readonly string[]) =>
    eventually(async () => {
      assert.match(await node.speaker.page('/readyz'), readiness)
      assert.deepEqual(Object.keys(await node.routes()).sort(), routes)
    })
  /** A new Pod has a new FRR. */
  async function replacePod(meanwhile: () => Promise<unknown>): Promise<void> {
    await node.speaker.kill('SIGTERM')
    await node.frr.stop()
    await eventually(async () => assert.deepEqual(await node.routes(), {}))
    await Promise.all([writeFile(join(node.frr.configDir, 'frr.conf'), ''), meanwhile()])
    await node.frr.startAll()
    await node.speaker.start()
  }
  const fileWith = (text: string) =>
    JSON.stringify({ format: 1, objects: [...OBJECTS, extras(text)] })
  const upgrade = (text: string) =>
    replacePod(() => Promise.all([setText(text), writeFile(path, fileWith(text))]))
  await node.write('objects.yaml', documents([...OBJECTS, ...SERVICES]))
  await node.speaker.start()
  await shows(/^ok/, [SERVICE])

  const beside = 'router ospf\n redistribute connected\nexit\nno ip forwarding\nnonsense\n'
  const unsorted = 'router bgp 64513\n neighbor 192.0.2.9 solo\n neighbor 192.0.2.9 remote-as 1\n'
  await upgrade(`configure terminal\n${ANNOUNCES}${unsorted}${beside}write memory\n`)
  await shows(/^ok/, [SERVICE, OWN])
  assert.match(await node.speaker.log(), /line 1: this is a command, not a setting/)

  await upgrade(ANNOUNCES + LEAKS)
  const stop = /^ConfigMap \S+ data\.extras line 10: .*for other peers.* stops the rollout; correct/
  await shows(stop, [SERVICE, OWN])
  await eventually(async () => {
    assert.match(await node.speaker.log(), /bgpextras: the last speaker .* stops the rollout/)
    const paths = frrFlagsOf(node.frr)
    const status = ['sh', '-c', '"$@" || true', 'sh', process.execPath, MAIN, 'status', ...paths]
    assert.match(await node.netns.exec(status), /stops\s+the\s+rollout/)
  })
  await replacePod(async () =>
    assert.equal(await readFile(path, 'utf8'), fileWith(ANNOUNCES + LEAKS)),
  )
  await shows(stop, [SERVICE, OWN])
  await setText(ANNOUNCES)
  await shows(/^ok/, [SERVICE, OWN])

  await eventually(async () => assert.match(await readFile(path, 'utf8'), /"version"/))
  await replacePod(() => setText(ANNOUNCES + LEAKS))
  await shows(/^ok/, [SERVICE, OWN])

  await upgrade(ANNOUNCES.replace('64513', '64999'))
  await shows(/data\.extras: FRR refused "router bgp 64999".* stops the rollout/, [SERVICE])
  await node.write('extras.yaml')
  await shows(/^ok/, [SERVICE])
})
