// Drill: reports. Alone. Checks the answers of `explain --probe` and `status --cluster` to faults and to unusual healthy set-ups.
import { test } from 'node:test'
import { playCases, skipWithoutProbeSite as skip } from './support/probes/drill.ts'
import { FAULT_CASES } from './support/probes/faults.ts'
import { HEALTHY_CASES } from './support/probes/healthy.ts'

test('probe and status name each fault, and no healthy set-up', { skip }, (t) =>
  playCases(t, [...FAULT_CASES, ...HEALTHY_CASES]),
)
