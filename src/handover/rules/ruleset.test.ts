// test/net/handover-rules.test.ts loads the rules into a kernel.
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { HANDOVER_WORLD, MACHINE, nodeAt } from '../../../test/support/handover-world.ts'
import { prefix } from '../../net/prefix.ts'
import { type HandoverWorld, planHandover } from '../plan.ts'
import { parseDeclarations } from './listings.ts'
import { renderRuleset } from './ruleset.ts'

function render(more: Partial<HandoverWorld> = {}, found = '') {
  const { rules } = planHandover({
    ...HANDOVER_WORLD,
    machine: { ...MACHINE, families: [4] },
    udpPrefixes: [prefix('192.0.2.0/25')],
    nodes: [nodeAt('10.0.0.2'), nodeAt('10.0.1.3')],
    ...more,
  })
  return renderRuleset(rules, { before: undefined, tunnelIndex: 3 }, { 4: found })
}

test('example.nft has the rules of today', () => {
  const path = join(import.meta.dirname, 'example.nft')
  const text = `# The IPv4 rules of the node 10.0.0.5. It shares the link (interface 2) with 10.0.0.2, and reaches 10.0.1.3 through the
# tunnel (interface 3). "npm run accept" writes this file.
${render()}`
  if (process.env.UPDATE) writeFileSync(path, text)
  assert.equal(text, readFileSync(path, 'utf8'))
})

test('the rules for 0.3.0 come with such a node, and go with it', () => {
  const mixed = render({ nodes: [nodeAt('10.0.0.7', { secret: undefined, groups: 6n })] })
  const added = parseDeclarations(mixed).filter(
    (some) => !parseDeclarations(render()).includes(some),
  )
  assert.deepEqual(added, ['set repetitions', 'chain to_silent', 'chain unclaimed'])
  assert.deepEqual(render({}, mixed).match(/^delete .*/gm), [
    'delete set ip ferrule repetitions',
    'delete chain ip ferrule to_silent',
    'delete chain ip ferrule unclaimed',
  ])
})
