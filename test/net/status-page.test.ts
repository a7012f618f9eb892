// Checks the data of the status page with a real FRR: a session that is up, the reason why it goes down, and
// its return.

import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import type { StatusReport } from '../../src/status/status-report.ts'
import type { Netns } from '../../tools/lab/netns.ts'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { imageFrr, skipOf } from '../support/site/frr-versions.ts'
import { fillWith, openWholeNode } from './support/whole-node.ts'

const version = await imageFrr()

suite(`the report of a speaker with ${version.name}`, { skip: skipOf(version) }, () => {
  const { step, runSteps } = story()
  const stack = new AsyncDisposableStack()
  let netns: Netns
  before(async () => {
    const node = stack.use(await openWholeNode(version))
    await fillWith(node, 'web', 2)
    await node.start()
    netns = node.netns
  })
  after(() => stack.disposeAsync())

  const report = async () => {
    const url = 'http://127.0.0.1:9120/status.json'
    return JSON.parse(await netns.exec(['curl', '--silent', '--fail', url])) as StatusReport
  }
  /** The changes of the session, newest first. */
  const sessionChanges = ({ changes }: StatusReport) =>
    changes.filter(({ topic }) => topic === 'session').map(({ text }) => text)

  step('the session is up and every route is sent: all is well', async () => {
    await eventually(async () => {
      const { headline, speaker } = await report()
      assert.equal(
        `${headline.mood}: ${headline.text}`,
        'well: All is well: 1 of 1 sessions up, 2 addresses announced',
      )
      const [session] = speaker!.sessions.rows
      assert.deepEqual(
        [session!.sent, session!.wanted],
        [
          { 4: 2, 6: 0 },
          { 4: 2, 6: 0 },
        ],
      )
      assert.ok(session!.since! <= Date.now())
    })
  })

  step('a failed link: the report names the session, the time and the reason', async () => {
    const started = Date.now()
    await netns.ip('link set eth0 down')
    await eventually(async () => {
      const all = await report()
      const { text, since, because } = all.headline
      assert.equal(text, '0 of 1 sessions up: router is down')
      assert.ok(because, 'the headline has no reason from FRR')
      assert.ok(since! >= started)
      assert.equal(sessionChanges(all)[0], `down (${because})`)
      assert.deepEqual(all.speaker!.states.fault, 2)
    })
  })

  step('the link is back: the session is up', async () => {
    await netns.ip('link set eth0 up')
    await eventually(async () => {
      const all = await report()
      assert.equal(all.headline.mood, 'well')
      assert.equal(sessionChanges(all)[0], 'up')
    })
  })

  test('the report follows a link that fails and comes back', runSteps)
})
