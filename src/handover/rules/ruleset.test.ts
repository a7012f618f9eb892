// test/net/handover-rules.test.ts loads the rules into a kernel.
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { HANDOVER_WORLD, MACHINE, nodeAt } from '../../../test/support/objects/handover-world.ts'
import { address } from '../../net/address.ts'
import { prefix } from '../../net/prefix.ts'
import type { HandoverNode } from '../paths.ts'
import { planHandover } from '../plan.ts'
import { renderRuleset } from './ruleset.ts'

const rulesBeside = (...nodes: HandoverNode[]) =>
  planHandover({
    ...HANDOVER_WORLD,
    machine: { ...MACHINE, families: [4] },
    udpPrefixes: [prefix('192.0.2.0/25')],
    nodes,
  }).rules

const RULES = rulesBeside(nodeAt('10.0.0.2'), nodeAt('10.0.1.3'))

const render = (before?: typeof RULES, found: string[] = []) =>
  renderRuleset(RULES, { before, tunnelIndex: 3 }, () => found)

test('example.nft has the rules of today', () => {
  const path = join(import.meta.dirname, 'example.nft')
  const text = `# The IPv4 rules of the node 10.0.0.5. It shares the link (interface 2) with 10.0.0.2, and reaches 10.0.1.3 through the
# tunnel (interface 3). "npm run accept" writes this file.
${render()}`
  if (process.env.UPDATE) writeFileSync(path, text)
  assert.equal(text, readFileSync(path, 'utf8'))
})

test('the rules for silent nodes come with such a node, and go with it', () => {
  const mixed = { ...RULES, silentHops: [address('10.0.0.2')] }
  assert.deepEqual(render(mixed).match(/^delete .*/gm), [
    'delete set ip ferrule repetitions',
    'delete chain ip ferrule to_silent',
    'delete chain ip ferrule unclaimed',
  ])
})

test('a new speaker removes what another release has left, and keeps the owners', () => {
  const text = render(undefined, ['set signatures', 'map owners', 'chain known', 'chain overdue'])
  assert.deepEqual(text.match(/^delete .*/gm), [
    'delete set ip ferrule signatures',
    'delete chain ip ferrule overdue',
  ])
})
