// Drill: reports. Alone. Checks the answers of `explain --probe` to faults that were chosen without knowledge of it.
import { test } from 'node:test'
import { playCases, skipWithoutProbeSite as skip } from './support/probes/drill.ts'
import { MORE_FAULTS } from './support/probes/more-faults.ts'

test('the probe names each fault', { skip }, (t) => playCases(t, MORE_FAULTS))
