import assert from 'node:assert/strict'
import test from 'node:test'
import { LASTING_MS, Outages } from './outages.ts'

function start() {
  const reports: string[] = []
  const outages = new Outages({
    onError: ({ message }) => reports.push(message.replace('; what was known stays in force', '')),
    onRecovered: (sentence) => reports.push(sentence),
  })
  const problems = () => outages.problems().map(({ name, code }) => `${name} ${code}`)
  return { reports, outages, problems }
}
const failure = { message: 'refused' }
const answer = (status: number) => ({ message: `said ${status}`, status })

test('one failure before a success is not reported', () => {
  const { reports, outages } = start()
  assert.equal(outages.failed('nodes', failure, 0), false)
  assert.equal(outages.recovered('nodes'), false)
  assert.deepEqual(reports, [])
})

test('an outage is reported once for all kinds, and its end when every kind has recovered', () => {
  const { reports, outages } = start()
  for (let times = 0; times < 3; times++) {
    for (const plural of ['nodes', 'services']) outages.failed(plural, failure, 0)
  }
  assert.equal(outages.recovered('nodes'), false)
  assert.deepEqual(reports, ['refused'])
  assert.equal(outages.recovered('services'), true, 'a pass repeats the writes that failed')
  outages.failed('nodes', failure, 0)
  assert.equal(reports.length, 2, 'one failure after the outage is not reported')
  outages.failed('nodes', failure, 0)
  assert.deepEqual(reports, ['refused', 'the API server answers again', 'refused'])
})

test('away() returns the failure of an outage, but not of a single failure or a refusal', () => {
  const { outages } = start()
  outages.failed('nodes', failure, 0)
  assert.equal(outages.outage(), undefined)
  outages.failed('nodes', failure, 0)
  assert.equal(outages.outage(), 'refused')
  outages.recovered('nodes')
  assert.equal(outages.outage(), undefined)
  for (const now of [0, LASTING_MS]) outages.failed('services', answer(403), now)
  assert.equal(outages.outage(), undefined)
})

for (const status of [401, 403, 404]) {
  test(`a short row of ${status}, as from a starting server, is not reported`, () => {
    const { reports, outages, problems } = start()
    const kinds = ['nodes', 'services']
    for (const plural of kinds) outages.failed(plural, answer(status), 0)
    for (const plural of kinds) outages.failed(plural, answer(status), LASTING_MS - 1)
    for (const plural of kinds) assert.equal(outages.recovered(plural), false)
    assert.deepEqual([reports, problems()], [[], []])
  })
}

test('a short row of 403 after an outage prolongs the outage, and is not reported by itself', () => {
  const { reports, outages, problems } = start()
  for (const now of [0, 1]) outages.failed('nodes', failure, now)
  outages.failed('nodes', answer(403), 60_000)
  outages.failed('nodes', answer(403), 60_500)
  assert.deepEqual([reports, problems()], [['refused'], []])
  outages.recovered('nodes')
  assert.deepEqual(reports, ['refused', 'the API server answers again'])
})

test('another failure starts the row of refusals again', () => {
  const { outages, problems } = start()
  outages.failed('nodes', answer(403), 0)
  outages.failed('nodes', failure, 5_000)
  outages.failed('nodes', answer(403), LASTING_MS)
  assert.deepEqual(problems(), [])
  assert.equal(outages.failed('nodes', answer(403), 2 * LASTING_MS), true)
  assert.deepEqual(problems(), ['nodes forbidden'])
})

test('a lasting refusal hides neither the next outage nor its end', () => {
  const { reports, outages, problems } = start()
  outages.failed('secrets', answer(403), 0)
  assert.equal(outages.failed('secrets', answer(403), LASTING_MS), true)
  assert.equal(outages.failed('secrets', answer(403), 2 * LASTING_MS), false)
  for (let times = 0; times < 2; times++) {
    for (const now of [0, 1]) outages.failed('nodes', failure, now)
    outages.recovered('nodes')
  }
  const outage = ['refused', 'the API server answers again']
  assert.deepEqual(reports, ['said 403', ...outage, ...outage])
  assert.deepEqual(problems(), ['secrets forbidden'])
  assert.equal(outages.recovered('secrets'), true)
  assert.equal(reports.at(-1), 'secrets (403) answers again')
  assert.deepEqual(problems(), [])
})

test('a kind that is not installed has its own problem code', () => {
  const { outages } = start()
  for (const now of [0, LASTING_MS]) outages.failed('bgppeers', answer(404), now)
  const [problem] = outages.problems()
  assert.equal(problem?.code, 'not-served')
  assert.match(problem!.message, /not installed \(said 404\)/)
})

test('429 and 503 count as an outage, not as a refusal', () => {
  const { reports, outages, problems } = start()
  for (const now of [0, LASTING_MS]) outages.failed('nodes', answer(429), now)
  for (const now of [0, 1]) outages.failed('services', answer(503), now)
  assert.deepEqual([reports, problems()], [['said 429'], []])
})
