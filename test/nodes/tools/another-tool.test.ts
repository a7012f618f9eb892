// Drill: install. One more row of the table of tools and steps in docs/measurements.md. Each row takes five minutes and
// differs little from the three that always run, so the seed chooses one. TOOL=NAME names another.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SEED } from '../../support/harness/seed.ts'
import { fluxReplay, k3sReplay, parentChart, plainHelm } from './support/helm-tools.ts'
import { argoCdReplay, kustomizeHelmCharts } from './support/rendering-tools.ts'
import { skipWithoutTools } from './support/site.ts'
import { takeAllSteps } from './support/steps.ts'

const TOOLS = [
  { name: 'parent-chart', helmVersion: 3, toolAt: parentChart },
  { name: 'argo-cd', helmVersion: 3, toolAt: argoCdReplay },
  { name: 'flux', helmVersion: 4, toolAt: fluxReplay },
  { name: 'k3s', helmVersion: 3, toolAt: k3sReplay },
  { name: 'kustomize', helmVersion: 3, toolAt: kustomizeHelmCharts },
  { name: 'helm3-wait', helmVersion: 3, toolAt: plainHelm('--wait') },
  { name: 'helm4', helmVersion: 4, toolAt: plainHelm() },
] as const

const { TOOL } = process.env
const tool = TOOL ? TOOLS.find(({ name }) => name === TOOL) : TOOLS.at(SEED % TOOLS.length)
assert.ok(tool, `TOOL is none of ${TOOLS.map(({ name }) => name).join(', ')}`)

test(`all steps with TOOL=${tool.name}`, { skip: await skipWithoutTools() }, (t) =>
  takeAllSteps(t, tool.helmVersion, tool.toolAt),
)
