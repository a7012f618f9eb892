// Drill: layer2. Ferrule for arm64 under emulation. qemu passes its system calls to the guest's kernel, so this shows that
// Node, koffi and Ferrule's calls of the C library work, and nothing about a kernel for arm64.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import { story } from '../support/harness/story.ts'
import { MAIN } from '../support/repository/program.ts'
import { ROOT } from '../support/repository/source.ts'
import { nodeAsShipped } from '../support/site/component-process.ts'
import { ARM64_ENTRY, ARM64_NODE } from './support/arm64.ts'
import { vlanLines } from './support/site.ts'
import { bondLines, StackedNode, through } from './support/stacked-node.ts'

const program = [...(await nodeAsShipped(ARM64_NODE)), ARM64_ENTRY]
const objects = ['--objects', join(ROOT, 'test/cases/guide-multi-router')]

for (const args of [['check'], ['render', '--node', 'n1']]) {
  test(`${args[0]} prints the same bytes on arm64 as on x86-64`, async () => {
    const expected = await outputOf([process.execPath, MAIN, ...args, ...objects])
    assert.equal(await outputOf([...program, ...args, ...objects]), expected)
  })
}

async function outputOf([file = '', ...args]: readonly string[]): Promise<string> {
  return (await execa(file, args, { stripFinalNewline: false })).stdout
}

suite('a speaker for arm64', () => {
  let node: StackedNode
  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    node = await StackedNode.openWith({ program })
  })
  after(() => node?.[Symbol.asyncDispose]())

  step(
    'a VLAN on a bond answers once with its tag, and announces again through the other port',
    async () => {
      await node.ip(...bondLines('mode active-backup'), ...vlanLines('bond0', 100))
      await node.serve('bond0.100')
      await node.assertAnswers(through('eth0', 100), [0])
      await node.assertAnnouncesAfter(() => node.unplug('eth0'), through('eth1', 100))
      await node.assertAnswers(through('eth1', 100))
    },
  )

  step('an interface in a VRF answers', async () => {
    await node.reset()
    const [vlan = '', ...addresses] = vlanLines('eth0', 100)
    await node.ip(
      'link set eth0 up',
      'link add red up type vrf table 10',
      vlan,
      'link set eth0.100 master red',
      ...addresses,
    )
    await node.serve('eth0.100')
    await node.assertAnswers(through('eth0', 100), [0])
  })
})
