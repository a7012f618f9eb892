// Plays a list of cases on two sites, and judges each.
//   FAULTS=REGEX  chooses cases by name
//   PROBES=N      repeats each probe so many times
//   ANSWERS=DIR   writes the answers to a file for each case, and checks only the truth of the cases
import assert from 'node:assert/strict'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { TestContext } from 'node:test'
import { skipWithoutNodePrograms } from '../../../kube/support/programs.ts'
import { skipWithoutCluster } from '../cluster.ts'
import { type CaseAnswers, judge, renderAnswers } from './judge.ts'
import { batchesOf, playBatch } from './play.ts'
import type { ProbeCase } from './scene.ts'
import { openProbeSite } from './site.ts'

const { FAULTS = '', PROBES = '10', ANSWERS } = process.env
/** A case mostly waits for timers. */
const SITES = 2

export const skipWithoutProbeSite =
  (await skipWithoutCluster()) || (await skipWithoutNodePrograms())

async function judgeOrWrite(answers: CaseAnswers): Promise<void> {
  if (!ANSWERS) return judge(answers)
  await mkdir(ANSWERS, { recursive: true })
  await writeFile(join(ANSWERS, `${answers.probeCase.name}.txt`), renderAnswers(answers))
}

export async function playCases(t: TestContext, cases: readonly ProbeCase[]): Promise<void> {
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
}
