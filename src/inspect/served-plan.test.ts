import assert from 'node:assert/strict'
import { test } from 'node:test'
import { readSpeakerMemory } from './served-plan.ts'

test('leaves FRR out of the troubles that a speaker serves', () => {
  const troubles = [
    { source: 'frr', subject: 'bgpd', text: 'does not answer' },
    { source: 'apiServer', subject: 'The API server', text: 'does not answer' },
  ]
  const served = JSON.stringify({ troubles, speaker: { sessions: { rows: [] } } })
  assert.deepEqual(readSpeakerMemory(served).troubles, ['The API server does not answer'])
})
