// Drill: install. One row of the table of tools and steps in docs/measurements.md.
import { test } from 'node:test'
import { helmTemplate } from './support/rendering-tools.ts'
import { skipWithoutTools } from './support/site.ts'
import { takeAllSteps } from './support/steps.ts'

const skip = await skipWithoutTools()

test('all steps with helm template and kubectl', { skip }, (t) => takeAllSteps(t, 4, helmTemplate))
