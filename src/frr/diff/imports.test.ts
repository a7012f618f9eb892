import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseTree } from '../syntax/tree.ts'
import { diffTrees } from './diff.ts'

const router = (name: string, ...imports: string[]) =>
  `router bgp ${name}\n address-family ipv4 unicast\n${imports.map((vrf) => `  import vrf ${vrf}\n`).join('')}`
const RUNNING = router('1', 'red') + router('1 vrf red', 'default')

for (const [change, wanted, expected] of [
  [
    'the default router goes',
    router('1 vrf red'),
    ['no import vrf red', 'no import vrf default', 'no router bgp 1'],
  ],
  [
    'the default router gets another AS number',
    router('2', 'red') + router('1 vrf red', 'default'),
    [
      ...['no import vrf red', 'no import vrf default', 'no router bgp 1'],
      ...['import vrf red', 'import vrf default'],
    ],
  ],
  ['another VRF comes', RUNNING + router('1 vrf blue', 'default'), ['import vrf default']],
] as const) {
  test(`imports when ${change}`, () => {
    const { groups } = diffTrees(parseTree(RUNNING), parseTree(wanted))
    const lines = groups.flatMap(({ steps }) => steps.map(({ line }) => line))
    assert.deepEqual(lines.filter(Boolean), expected)
  })
}
