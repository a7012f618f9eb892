// Drill: release. Checks the files in .github as far as that is possible without GitHub.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { test } from 'node:test'
import { execa } from 'execa'
import { parse } from 'yaml'
import { condaProgram, skipWithoutConda } from './kube/support/programs.ts'
import { DRILLS } from './runner/drills.ts'
import { temporaryFolder } from './support/harness/folder.ts'
import { find, ROOT, read } from './support/repository/source.ts'

const workflow = (name: string) => parse(read(`.github/workflows/${name}.yaml`))

test('actionlint accepts the workflows', { skip: await skipWithoutConda() }, async () => {
  const shellcheck = await condaProgram('shellcheck', '0.11')
  const args = [`-shellcheck=${shellcheck}`, ...find('.github/workflows/*')]
  await execa(await condaProgram('actionlint', '1.7'), args, { cwd: ROOT })
})

test('the workflow lists make test and every part of the drills, in a checkout without packages', async () => {
  const files = find('package.json', 'test/runner/*.ts').map((path) => [path, read(path)])
  using checkout = temporaryFolder(Object.fromEntries(files))
  const { run } = workflow('drills').jobs.list.steps.at(-1)
  await execa('bash', ['-ec', run], { cwd: checkout.dir, env: { GITHUB_OUTPUT: 'output' } })
  const [, targets] = /^targets=(.*)\n$/.exec(readFileSync(checkout.path('output'), 'utf8'))!
  const parts = [...DRILLS.keys()].map((part) => `drills PART=${part}`)
  assert.deepEqual(JSON.parse(targets!), ['test', ...parts])
})

test('only the schedule changes the seed', () => {
  const { run, env } = workflow('drills').jobs.make.steps.at(-1)
  assert.match(run, / SEED="\$SEED" /)
  assert.match(env.SEED, /== 'schedule' && github\.run_number \|\| 1 /)
})

test('a release waits for that workflow', () => {
  const { jobs } = workflow('release')
  assert.equal(jobs[jobs.release.needs].uses, './.github/workflows/drills.yaml')
  // A condition could run the job after a failure.
  assert.equal(jobs.release.if, undefined)
})

test('Dependabot knows every Go module', () => {
  const updates: Record<string, unknown>[] = parse(read('.github/dependabot.yml')).updates
  assert.deepEqual(
    updates.find((update) => update['package-ecosystem'] === 'gomod')?.directories,
    find('{bench,test,tools}/**/go.mod').map((path) => `/${dirname(path)}`),
  )
})
