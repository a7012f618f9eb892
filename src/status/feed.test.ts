import assert from 'node:assert/strict'
import { test } from 'node:test'
import { eventually } from '../../test/support/harness/eventually.ts'
import { speakerIn } from '../../test/support/monitoring/status-scenes.ts'
import type { AnswerRoute, StreamRoute } from '../http/routes.ts'
import type { ProcessStatus } from '../report/process-status.ts'
import { StatusFeed } from './feed.ts'
import type { StatusReport, StatusSummary } from './status-report.ts'

const well = { speaker: speakerIn() }
const down = { speaker: speakerIn({ down: { 'tor-b': '' } }) }

function open(
  first: ProcessStatus,
  options: { readonly soonMs?: number; readonly aliveMs?: number },
) {
  const at = { status: first }
  // No timer of the feed runs unless a test asks for it.
  const never = 1_000_000
  const feed = new StatusFeed({ look: () => at.status, soonMs: 1, aliveMs: never, ...options })
  const routes = new Map(feed.routes())
  const report = async (query = ''): Promise<StatusReport> => {
    const { answer } = routes.get('/status.json') as AnswerRoute
    return JSON.parse((await answer(new URLSearchParams(query))).text)
  }
  const listen = () => {
    const received: StatusSummary[] = []
    const end = new AbortController()
    const { stream } = routes.get('/events') as StreamRoute
    stream({ send: (data) => void received.push(JSON.parse(data)), signal: end.signal })
    return { received, end }
  }
  const show = (status: ProcessStatus) => {
    at.status = status
    feed.look()
  }
  return { feed, report, listen, show, at, [Symbol.dispose]: () => feed[Symbol.dispose]() }
}

test('a listener gets a summary at once and after each change', async () => {
  using feed = open(well, {})
  const { received } = feed.listen()
  assert.equal(received[0]!.headline.mood, 'well')
  feed.show(down)
  await eventually(() => assert.equal(received.at(-1)!.headline.mood, 'bad'))
  assert.notEqual(received.at(-1)!.revision, received[0]!.revision)
  const report = await feed.report()
  assert.deepEqual(
    [report.revision, report.headline],
    [received.at(-1)!.revision, received.at(-1)!.headline],
  )
})

test('before the first pass the headline says so', async () => {
  using feed = open({ unready: 'no pass has succeeded yet' }, {})
  const { received } = feed.listen()
  assert.equal(received[0]!.headline.text, 'Starting: no pass has succeeded yet')
})

test('a pass without changes keeps the revision', async () => {
  using feed = open(well, {})
  const before = await feed.report()
  feed.show({ speaker: { ...well.speaker, plan: { ...well.speaker.plan! } } })
  assert.equal((await feed.report()).revision, before.revision)
})

test('the page changes when an elected node begins to answer', async () => {
  const answering = (...services: string[]) => {
    const l2 = { addresses: [], statuses: services.map((service) => ({ service, interfaces: [] })) }
    return { speaker: { ...well.speaker, plan: { ...well.speaker.plan!, l2 } } }
  }
  using feed = open(answering(), {})
  const before = await feed.report()
  feed.show(answering('shop/web'))
  assert.notEqual((await feed.report()).revision, before.revision)
})

test('many changes at once are one event', async () => {
  using feed = open(well, { soonMs: 20 })
  const { received } = feed.listen()
  for (const status of [down, well, down, well, down]) feed.show(status)
  await eventually(() => assert.equal(received.length, 2))
  assert.equal(received[1]!.headline.mood, 'bad')
  assert.equal((await feed.report()).changes.filter(({ topic }) => topic === 'session').length, 5)
})

test('the timer finds changes without a pass and keeps sending summaries', async () => {
  using feed = open(well, { aliveMs: 1 })
  const { received } = feed.listen()
  feed.at.status = { ...well, outage: 'connection refused' }
  await eventually(() => assert.equal(received.at(-1)!.headline.mood, 'warn'))
  const count = received.length
  await eventually(() => assert.ok(received.length > count + 2))
})

test('a disconnected listener gets no events', async () => {
  using feed = open(well, {})
  const [gone, there] = [feed.listen(), feed.listen()]
  gone.end.abort()
  feed.show(down)
  await eventually(() => assert.equal(there.received.length, 2))
  assert.equal(gone.received.length, 1)
})

test('the report follows the query', async () => {
  using feed = open(well, {})
  const { speaker } = await feed.report('q=wiki&rows=1')
  assert.deepEqual([speaker!.services.total, speaker!.services.matching], [11, 1])
})
