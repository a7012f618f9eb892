import assert from 'node:assert/strict'
import { test } from 'node:test'
import { readSpeakerMemory } from './served-plan.ts'

for (const [version, frr, apiServer] of [
  ['0.4.0', { subject: "FRR's bgpd" }, { subject: 'The API server' }],
  ['today', { source: 'frr', subject: 'bgpd' }, { source: 'apiServer', subject: 'The API server' }],
] as const) {
  test(`leaves FRR out of the troubles that a speaker of ${version} serves`, () => {
    const troubles = [frr, apiServer].map((trouble) => ({ ...trouble, text: 'does not answer' }))
    const served = JSON.stringify({ troubles, speaker: { sessions: { rows: [] } } })
    assert.deepEqual(readSpeakerMemory(served).troubles, ['The API server does not answer'])
  })
}
