// Checks the data of the status page with a real FRR: a session that is up, the reason why it goes down, and
// its return.
import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import type { StatusReport } from '../../src/status/status-report.ts'
import { type Netns, openNet, uniquePrefix } from '../../tools/lab/netns.ts'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { assertThere, imageFrr, skipOf } from '../support/site/frr-versions.ts'
import { fillWith, WholeNode } from './support/whole-node.ts'

const version = await imageFrr()

suite(`the report of a speaker with ${version.name}`, { skip: skipOf(version) }, () => {
  const { step, runSteps } = story()
  const stack = new AsyncDisposableStack()
  let netns: Netns
  before(async () => {
    assertThere(version)
    const net = stack.use(await openNet(uniquePrefix('page')))
    const dir = await mkdtemp(join(tmpdir(), 'ferrule-page-'))
    stack.defer(() => rm(dir, { recursive: true, force: true }))
    const node = stack.use(await WholeNode.open({ net, name: 'n1', dir, root: version.root }))
    await fillWith(node, 'web', 2)
    await node.start()
    netns = net.netns('n1-node')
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
