import assert from 'node:assert/strict'
import { test } from 'node:test'
import { story } from './story.ts'

test('steps run in order, until one fails and names itself', async (t) => {
  const { step, runSteps } = story()
  const ran: string[] = []
  const cause = new Error('no route')
  step('install', async ({ name }) => ran.push(await Promise.resolve(name)))
  step('configure', ({ name }) => ran.push(name))
  step('announce', () => Promise.reject(cause))
  step('remove', ({ name }) => ran.push(name))
  await assert.rejects(runSteps(t), { message: 'step 3 of 4 failed: announce', cause })
  assert.deepEqual(ran, ['install', 'configure'])
})

test('a test without steps fails, and a late step is not lost silently', async (t) => {
  const { step, runSteps } = story()
  await assert.rejects(runSteps(t), /no steps/)
  assert.throws(() => step('install', () => {}), /after the test has begun: install/)
})
