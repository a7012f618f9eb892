import assert from 'node:assert/strict'
import { test } from 'node:test'
import { openLog } from '../../program/log.ts'
import { BgpStatusLimit } from './bgp-status-limit.ts'

test('a node reports its Services until those of all nodes are too many, and again well below', () => {
  const limit = new BgpStatusLimit(1_000, openLog('none'))
  const allowed = [10, 100, 101, 100, 91, 90, 100].map((nodes) =>
    limit.allows({ services: 10, nodes }),
  )
  assert.deepEqual(allowed, [true, true, false, false, false, true, true])
})

test('with a limit of 0 no Service is reported, and without nodes this one counts', () => {
  assert.equal(new BgpStatusLimit(0, openLog('none')).allows({ services: 1, nodes: 0 }), false)
  assert.equal(new BgpStatusLimit(1, openLog('none')).allows({ services: 1, nodes: 0 }), true)
})
