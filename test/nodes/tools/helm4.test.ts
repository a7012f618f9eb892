// Drill: install. One row of the table of tools and steps in docs/measurements.md.
import { test } from 'node:test'
import { plainHelm } from './support/helm-tools.ts'
import { skipWithoutTools } from './support/site.ts'
import { takeAllSteps } from './support/steps.ts'

const skip = await skipWithoutTools()

test('all steps with Helm 4', { skip }, (t) => takeAllSteps(t, 4, plainHelm()))
