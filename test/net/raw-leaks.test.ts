// Drill: frr. An entry of a route-map counts as open exactly if FRR sends the router a route that is for another peer.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { openEntries } from '../../src/config/raw-text/open-entries.ts'
import { sectionLines } from '../../src/config/raw-text/sections.ts'
import { eventually } from '../support/harness/eventually.ts'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { openRoutedNode } from './support/routed-node.ts'
import { bgpPeerText } from './support/text-node.ts'

const ENTRY = 'route-map 192.0.2.1-out permit 5'
const pathList = (name: string, ...rules: string[]) =>
  `${rules.map((rule) => `bgp as-path access-list ${name} ${rule};`).join('')}${ENTRY};match as-path ${name}`

/** A semicolon stands for a line break. */
const TEXTS = [
  ...[
    'set as-path prepend 64513',
    'set metric 5;on-match next',
    'on-match goto 65001',
    ...['metric 7', 'origin igp', 'origin incomplete', 'tag 4', 'peer local'].map(
      (it) => `match ${it}`,
    ),
    ...['local-preference 0', 'local-preference 100', 'probability 100'].map((it) => `match ${it}`),
    ...['address 0.0.0.0', 'address 192.0.2.7'].map((it) => `match ip next-hop ${it}`),
  ].map((body) => `${ENTRY};${body}`),
  pathList('own', 'permit ^$'),
  pathList('all', 'permit .*'),
  pathList('far', 'permit _64600$'),
  pathList('learned', 'deny ^$', 'permit .*'),
  pathList('late', 'seq 9 deny ^$', 'seq 3 permit _'),
  `route-map choice permit 1;match tag 4;${ENTRY};call choice`,
  `route-map change permit 1;set metric 4;${ENTRY};call change`,
]

/** The route-map of a class that no entry of the peer matches, and that of a marker. */
const PREPARED =
  'route-map foreign permit 1;set tag 900;route-map marker permit 1;set tag 901;route-map 192.0.2.1-out permit 1;match tag 901'

for (const version of await frrVersions()) {
  test(`open entries leak a route, with ${version.name}`, { skip: skipOf(version) }, async () => {
    await using node = await openRoutedNode(version)
    await node.write('peer.yaml', bgpPeerText('router', '192.0.2.1'))
    await node.speaker.start()
    await eventually(async () =>
      assert.equal((await node.sessions())['192.0.2.11']?.state, 'Established'),
    )
    await node.speaker.kill('SIGKILL')
    const configure = (text: string) => node.frr.vtysh('configure terminal', ...text.split(';'))
    await configure(PREPARED)
    const wrong: string[] = []
    for (const [at, text] of TEXTS.entries()) {
      const [foreign, marker] = [`198.18.0.${at}/32`, `198.18.1.${at}/32`]
      await configure(text)
      await configure(`router bgp 64513;network ${foreign} route-map foreign`)
      await configure(`router bgp 64513;network ${marker} route-map marker`)
      await eventually(async () => assert.ok(marker in (await node.routes()), text))
      const leaks = foreign in (await node.routes())
      const open = openEntries(sectionLines(text.replaceAll(';', '\n')))
      if (leaks !== open.some(({ number }) => number === 5)) wrong.push(`leaks: ${leaks}: ${text}`)
      await configure(`no ${ENTRY}`)
    }
    assert.deepEqual(wrong, [])
  })
}
