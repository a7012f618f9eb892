import assert from 'node:assert/strict'
import test from 'node:test'
import { parseTree } from '../syntax/tree.ts'
import { diffTrees } from './diff.ts'
import { withModesInUse } from './graceful-restart.ts'

const ROUTER = `router bgp 64512 vrf red
 neighbor 10.0.0.1 remote-as 64513
 neighbor 10.0.0.1 graceful-restart
 neighbor 10.0.0.1 timers connect 5
`

function lastLines(version: string): string[] {
  const { groups } = diffTrees(parseTree(''), parseTree(ROUTER), version)
  const steps = withModesInUse(groups, version).flatMap((group) => group.steps)
  return steps.slice(-2).map(({ line }) => line)
}

test('FRR 8 takes the mode of graceful restart over before the session starts', () => {
  const start = 'neighbor 10.0.0.1 timers connect 5'
  assert.deepEqual(lastLines('8.4.4'), ['do clear bgp vrf red ipv4 multicast * soft out', start])
  assert.deepEqual(lastLines('10.3'), ['neighbor 10.0.0.1 graceful-restart', start])
})
