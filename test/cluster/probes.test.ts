// Drill: probes. Alone. What `explain --probe` and `status --cluster` say about faults and about unusual healthy set-ups.
//   FAULTS=REGEX  chooses cases by name
//   PROBES=N      repeats each probe so many times
//   CASES=FILE    plays the list that this module exports as CASES instead
//   ANSWERS=DIR   writes the answers to a file for each case, and checks only the truth of the cases
import assert from 'node:assert/strict'
import { mkdir, writeFile } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { test } from 'node:test'
import { skipWithoutNodePrograms } from '../kube/support/programs.ts'
import { skipWithoutCluster } from './support/cluster.ts'
import { FAULT_CASES } from './support/probes/faults.ts'
import { HEALTHY_CASES } from './support/probes/healthy.ts'
import { type CaseAnswers, judge, renderAnswers } from './support/probes/judge.ts'
import { batchesOf, playBatch } from './support/probes/play.ts'
import type { ProbeCase } from './support/probes/scene.ts'
import { openProbeSite } from './support/probes/site.ts'

const { FAULTS = '', PROBES = '10', CASES, ANSWERS } = process.env
/** A case mostly waits for timers. */
const SITES = 2

const cases: readonly ProbeCase[] = CASES
  ? (await import(resolve(CASES))).CASES
  : [...FAULT_CASES, ...HEALTHY_CASES]
const skip = (await skipWithoutCluster()) || (await skipWithoutNodePrograms())

async function judgeOrWrite(answers: CaseAnswers): Promise<void> {
  if (!ANSWERS) return judge(answers)
  await mkdir(ANSWERS, { recursive: true })
  await writeFile(join(ANSWERS, `${answers.probeCase.name}.txt`), renderAnswers(answers))
}

test('probe and status name each fault, and no healthy set-up', { skip }, async (t) => {
  const batches = batchesOf(cases.filter(({ name }) => new RegExp(FAULTS).test(name)))
  assert.ok(batches.length > 0, `no case matches ${FAULTS}`)
  const options = { probes: Number(PROBES), isPatient: Boolean(ANSWERS) }
  const playOnOneSite = async () => {
    await using site = await openProbeSite()
    for (let batch = batches.shift(); batch; batch = batches.shift()) {
      const played = playBatch(site, batch, options)
      // A batch that cannot be played fails its own cases below, and the next one still runs.
      await Promise.allSettled([played])
      for (const [at, { name, about }] of batch.entries())
        await t.test(`${name}: ${about}`, async () => judgeOrWrite((await played)[at]!))
    }
  }
  // A site that fails must not leave the other one running.
  const sites = Array.from({ length: Math.min(SITES, batches.length) }, playOnOneSite)
  for (const result of await Promise.allSettled(sites))
    if (result.status === 'rejected') throw result.reason
})
