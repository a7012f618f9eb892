import assert from 'node:assert/strict'
import { test } from 'node:test'
import { frrRejectionsIn, reportedProblems } from './reported-problems.ts'

test('the states of the speakers say what FRR refuses', () => {
  const byFrr = 'BGPPeer ours/r1 spec.localASN: FRR refused "neighbor 10.0.0.1 local-as 1": % no'
  const rejected = 'Service shop/web: the API server rejects the write of its address: a policy'
  const states = Object.entries({
    controller: `IPAddressPool ours/a: is wrong\n${rejected}`,
    'speaker-n1': `BGPPeer ours/r2 spec.myASN: is required\n${byFrr}`,
    'speaker-n2': '',
  }).map(([name, errorSummary]) => ({ metadata: { name }, status: { errorSummary } }))
  assert.deepEqual(reportedProblems(states), [
    { reporter: 'controller', message: 'IPAddressPool ours/a: is wrong' },
    { reporter: 'controller', message: rejected },
    { reporter: 'speaker-n1', message: 'BGPPeer ours/r2 spec.myASN: is required' },
    { reporter: 'speaker-n1', message: byFrr },
  ])
  assert.deepEqual(frrRejectionsIn(states), [`controller: ${rejected}`, `speaker-n1: ${byFrr}`])
})
