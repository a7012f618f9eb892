// `ferrule drain` and `undrain` on a folder, with reports that the test writes. test/net/handover.test.ts has real speakers.
import assert from 'node:assert/strict'
import { cp, mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import { runCommand } from '../../test/support/harness/run-command.ts'
import { ROOT } from '../../test/support/repository/source.ts'
import { type DrainFacts, reportDrain } from '../report/drain-condition.ts'

test('drain and undrain say what remains, and their exit codes follow', async () => {
  using files = temporaryFolder()
  const input = join(files.dir, 'input.yaml')
  await cp(join(ROOT, 'test/cases/drained-node-layer-2/input.yaml'), input)
  async function ferrule(name: string, ...args: string[]): Promise<string> {
    const { exitCode, stdout, stderr } = await runCommand(name, ...args, '--objects', files.dir)
    return `${exitCode} ${[stderr, stdout].filter(Boolean).join('\n')}`
  }
  assert.match(
    await ferrule('drain', 'n1', '--dry-run'),
    /^0 .*\ndefault\/only-here +stays.*\ndefault\/web +moves$/,
  )
  await assert.rejects(ferrule('drain', 'n9'), { name: 'UsageError', message: /has a Node "n9"/ })
  assert.doesNotMatch(await readFile(input, 'utf8'), /ferrule\.dev\/drain/)
  await assert.rejects(
    ferrule('drain', 'n1', '--timeout=0'),
    /^Error: .*keeps its label: its speaker has not reported/,
  )
  assert.match(await readFile(input, 'utf8'), /ferrule\.dev\/drain/)

  const dir = join(files.dir, '.status/ConfigurationState/metallb-system')
  await mkdir(dir, { recursive: true })
  async function report(facts: Partial<DrainFacts>, more: object = {}): Promise<void> {
    const usual = { causes: [{ because: 'cordon' }], isMixed: false, hasIbgp: false } as const
    const { condition, drain } = reportDrain({ ...usual, ...facts })
    const state = {
      apiVersion: 'metallb.io/v1beta1',
      kind: 'ConfigurationState',
      metadata: { name: 'speaker-n1' },
      status: {
        conditions: [{ ...condition, message: 'Commands read the fields' }],
        drain,
        ...more,
      },
    }
    await writeFile(join(dir, 'speaker-n1.yaml'), JSON.stringify(state))
  }
  await report({ connections: 49, isOverdue: true })
  const remain =
    'Node n1 is drained, but 49 connections are still open through it, and will break when it stops.'
  assert.equal(await ferrule('drain', 'n1'), `0 ${remain}`)
  assert.equal(await ferrule('drain', 'n1', '--strict'), `1 ${remain}`)
  await report({ staying: ['default/only-here'] })
  assert.equal(
    await ferrule('drain', 'n1', '--strict'),
    '1 Node n1 is drained, but no other node serves default/only-here.',
  )
  assert.equal(
    await ferrule('undrain', 'node/n1'),
    '0 Node n1 has lost the label, but is still drained, because it is cordoned.',
  )
  assert.match(
    await ferrule('explain', 'web'),
    /Layer 2: node n2 would answer.*\n {2}Node n1: this node is drained or unhealthy/,
  )

  await report({ causes: [{ because: 'drainLabel' }], waitsFor: 'layer2' })
  await assert.rejects(
    ferrule('drain', 'n1', '--timeout=0'),
    /^Error: .*label: its layer 2 addresses have not moved yet$/s,
  )
  await assert.rejects(ferrule('undrain', 'n1', '--timeout=0'), /^Error: .*has not reported that/)

  // The condition has arrived, and its fields have not.
  for (const drain of [undefined, { reason: 'Moving', causes: [], why: '', progress: '' }]) {
    await report({}, { drain })
    for (const command of ['drain', 'undrain'])
      await assert.rejects(ferrule(command, 'n1', '--timeout=0'), /^Error: .*has not reported/)
  }
})
