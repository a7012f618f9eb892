// The folder of objects is moved away and back, with and without an empty directory in its place, at every step of
// a read. No object may be reported as changed.
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { type TestContext, test } from 'node:test'
import { eventually } from '../../test/support/harness/eventually.ts'
import {
  serviceYaml,
  type TemporaryFolder,
  temporaryFolder,
} from '../../test/support/harness/folder.ts'
import { mockBuiltin } from '../../test/support/harness/mock-builtin.ts'
import { runCount } from '../../test/support/harness/seed.ts'
import { openFolder } from './folder.ts'

const { cpSync, readlinkSync, renameSync } = fs
/** By the path of a test's folder: what to do before each read of anything in it. */
const steps = new Map<string, () => void>()

function stepOnReads({ mock }: TestContext): void {
  for (const name of ['statSync', 'readdirSync', 'readFileSync', 'openSync'] as const) {
    const original = fs[name] as (...args: unknown[]) => unknown
    mock.method(fs, name, (...args: unknown[]) => {
      // A read through an open directory counts for the directory, wherever it is now.
      const path = String(args[0]).replace(/^\/proc\/self\/fd\/\d+/, (open) => readlinkSync(open))
      for (const [dir, step] of steps) if (path.startsWith(dir)) step()
      return original(...args)
    })
  }
}

const ADDRESS = 'status: {loadBalancer: {ingress: [{ip: 192.0.2.1}]}}\n'
/** More steps than a read of the whole folder has. */
const STEPS = 40
/** For how many steps the folder is away. With one length for each step, the lengths take turns. */
const LENGTHS = [1, 5, 20]
const lengthsAt = (step: number): number[] =>
  Array.from(
    { length: runCount({ usual: 1, all: LENGTHS.length }) },
    (_, at) => LENGTHS[(step + at) % LENGTHS.length]!,
  )

for (const [what, away, back] of [
  ['missing', [['x', 'y']], [['y', 'x']]],
  [
    'replaced by an empty directory',
    [
      ['x', 'y'],
      ['empty', 'x'],
    ],
    [
      ['x', 'empty'],
      ['y', 'x'],
    ],
  ],
] as const) {
  test(`a folder that is ${what} during any steps of a read changes no object`, async (t) => {
    mockBuiltin(t, stepOnReads)
    const moves = Array.from({ length: STEPS }, (_, at) =>
      lengthsAt(at).map((length) => [at + 1, at + 1 + length] as const),
    )
    await Promise.all(
      moves.flat().map(async ([from, to]) => {
        using files = filledFolder()
        const move = (renames: typeof away | typeof back) => {
          for (const [one, other] of renames) renameSync(files.path(one), files.path(other))
        }
        const changed = await changesDuring(files, (step) => {
          if (step === from) move(away)
          if (step === to) move(back)
          return step >= to
        })
        assert.deepEqual(changed, ['marker'], `${what} from step ${from} to ${to}`)
      }),
    )
  })
}

test('a folder that is moved to another disk and copied back in pieces changes no object', async (t) => {
  mockBuiltin(t, stepOnReads)
  using files = filledFolder()
  const changed = await changesDuring(files, (step) => {
    if (step === 1) {
      renameSync(files.path('x'), files.path('y'))
      cpSync(files.path('y/a.yaml'), files.path('x/a.yaml'))
    }
    if (step === 20) cpSync(files.path('y'), files.path('x'), { recursive: true })
    return step >= 20
  })
  assert.deepEqual(changed, ['marker'])
})

const filledFolder = (): TemporaryFolder =>
  temporaryFolder({
    'empty/.keep': '',
    'x/a.yaml': serviceYaml('a'),
    'x/sub/b.yaml': serviceYaml('b'),
    'x/.status/Service/default/a.yaml': serviceYaml('a', ADDRESS),
    'x/.status/Service/default/b.yaml': serviceYaml('b', ADDRESS),
  })

/** Reads the whole folder again and again until `onStep` returns true. Returns the names of changed objects. */
async function changesDuring(
  files: TemporaryFolder,
  onStep: (step: number) => boolean,
): Promise<string[]> {
  const dir = files.path('x')
  await using folder = openFolder({ dir, namespace: 'm', onError: assert.fail, rescanMs: 300 })
  folder.takeChanges()
  const changed: string[] = []
  folder.onChange(() => changed.push(...folder.takeChanges().map(({ ref }) => ref.name)))
  await new Promise<void>((resolve) => {
    let step = 0
    steps.set(files.dir, () => {
      if (onStep(++step)) resolve()
    })
  })
  steps.delete(files.dir)
  files.write('x/marker.yaml', serviceYaml('marker'))
  await eventually(() => assert.ok(changed.includes('marker')))
  return changed
}
