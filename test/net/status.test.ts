// Drill: frr. Long. `ferrule status` and `ferrule clear` on a node with a real FRR, in rare states: with edited timers and
// BFD, and while a daemon or the speaker hangs. one-node.test.ts has the usual ones.

import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import { kill } from '../../tools/lab/process.ts'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { peerText } from '../support/objects/many-services.ts'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import {
  clearOn,
  commandOn,
  reportOf,
  settingsOf,
  statusOf,
  Terminal,
} from './support/node-commands.ts'
import { fillWith, NEIGHBOR, openWholeNode, type WholeNode } from './support/whole-node.ts'

const PEER = 'router'
const BFD_PROFILE = `---
apiVersion: metallb.io/v1beta1
kind: BFDProfile
metadata:
  name: fast
spec: {}
`

for (const version of await frrVersions()) {
  suite(`the status of a node with ${version.name}`, { skip: skipOf(version) }, () => {
    const { step, runSteps } = story()
    const stack = new AsyncDisposableStack()
    let node: WholeNode
    before(async () => {
      node = stack.use(await openWholeNode(version))
      await fillWith(node, 'web', 2)
      await node.start()
      await eventually(async () => assert.equal((await statusOf(node)).exitCode, 0))
    })
    after(() => stack.disposeAsync())

    step("no edit is pending while the router's hold time of 90 s is the limit", async () => {
      const holdTime = async () => (await reportOf(node)).sessions[0]!.holdTime
      const configure = async (seconds: number) => {
        await node.write('peer.yaml', peerText(NEIGHBOR, { holdTime: `${seconds}s` }))
        await eventually(async () => assert.equal((await holdTime())?.configuredSeconds, seconds))
      }
      await configure(120)
      assert.equal((await clearOn(node, PEER, '--yes')).exitCode, 0)
      await eventually(async () => assert.equal((await holdTime())?.isOfNeighbor, true))
      for (const seconds of [90, 150, 90]) {
        await configure(seconds)
        assert.deepEqual(await settingsOf(node), [90])
      }
    })

    step('`ferrule clear` asks on a terminal, and does nothing after a no', async () => {
      const dropped = async () => (await reportOf(node)).sessions[0]!.dropped
      const before = await dropped()
      for (const [answer, exitCode, resets] of [
        ['\r', 1, 0],
        ['y\r', 0, 1],
      ] as const) {
        await using terminal = await Terminal.open(commandOn(node, 'clear', PEER), {
          columns: 200,
          rows: 9,
        })
        await eventually(() => assert.match(terminal.text, /Restart it\? \[y\/N\] /))
        terminal.press(answer)
        assert.equal(await terminal.ended(), exitCode, terminal.text)
        assert.equal(await dropped(), before + resets)
      }
    })

    // FRR 10.3 leaves such a session down after `clear bgp`.
    step('`ferrule clear` restarts a session with BFD whose router has none', async () => {
      const bfdProfile = 'fast'
      await node.write('bfd.yaml', BFD_PROFILE)
      await node.write('peer.yaml', peerText(NEIGHBOR, { bfdProfile }))
      await eventually(async () => {
        const [session] = (await reportOf(node)).sessions
        assert.deepEqual([session?.isUp, session?.bfd?.status], [true, 'down'])
      })
      const { stdout, exitCode } = await clearOn(node, NEIGHBOR.address, '--yes')
      assert.match(stdout, /is up again/)
      assert.equal(exitCode, 0)
      await node.write('peer.yaml', peerText(NEIGHBOR))
      await eventually(async () => assert.deepEqual((await reportOf(node)).wrong, []))
    })

    step('`ferrule clear` says why a session does not come up', async () => {
      await node.write('peer.yaml', peerText({ ...NEIGHBOR, asn: 64599 }))
      await eventually(async () =>
        assert.match((await statusOf(node)).text, /the peer expects AS 64599/),
      )
      const { stdout, exitCode } = await clearOn(node, PEER, '--yes', '--wait-seconds', '1')
      assert.match(stdout, /^router .* is not up after 1 s: FRR says \w+, last reset: /)
      assert.equal(exitCode, 1)
      await node.write('peer.yaml', peerText(NEIGHBOR))
      await eventually(async () => assert.deepEqual((await reportOf(node)).wrong, []))
    })

    step(
      'the speaker hangs: sessions come from FRR, and the peer’s name from frr.conf',
      async () => {
        kill(node.speaker.pid, 'SIGSTOP')
        try {
          const { wrong, sessions } = await reportOf(node)
          assert.equal(wrong.length, 1)
          assert.match(wrong[0]!, /^the speaker does not answer: .*no answer within 3 s/)
          assert.deepEqual(
            sessions.map(({ name, isUp, sent }) => [name, isUp, sent[4]]),
            [[PEER, true, 2]],
          )
          assert.equal((await statusOf(node)).exitCode, 1)
        } finally {
          kill(node.speaker.pid, 'SIGCONT')
        }
      },
    )

    step('bgpd hangs: its sessions are still listed, with an unknown state', async () => {
      const report = await node.speaker.tells(/"error":".*bgpd/)
      await node.frr.kill('bgpd', 'SIGSTOP')
      try {
        const { wrong, sessions } = await reportOf(node)
        assert.match(wrong.join('\n'), /^bgpd does not answer: no answer from .* for 3 s/m)
        const [session] = sessions
        assert.deepEqual([session?.name, session?.state], [PEER, 'Unknown'])
        await report.line()
      } finally {
        await node.frr.kill('bgpd', 'SIGCONT')
      }
      await eventually(async () => assert.deepEqual((await reportOf(node)).wrong, []))
    })

    step('the log has lines for the searches that guides for MetalLB use', async () => {
      const filters = ['grep -i "session"', 'grep -i error']
      const input = await node.speaker.log()
      const { stdout } = await execa('bash', ['--norc', '-c', filters[0]!], { input })
      assert.match(stdout, /"msg":"BGP session is up"/)
      // FRR was stopped for a while above, so the log has errors about bgpd.
      const errors = await execa('bash', ['--norc', '-c', filters[1]!], { input })
      assert.match(errors.stdout, /bgpd/)
    })

    step('a speaker that does not hear another one is not well', async () => {
      const address = NEIGHBOR.nodeAddress
      await node.speaker.end()
      node.speaker.setFlags('--ml-bindaddr', address, '--ml-join', `${address},192.0.2.99`)
      await node.speaker.start()
      await eventually(async () => {
        const { text, exitCode } = await statusOf(node)
        assert.match(
          text,
          /^! this speaker reaches 1 of 2 speakers, and not those of 192\.0\.2\.99$/m,
        )
        assert.match(text, /^Speakers: 1 of 2 heard from here$/m)
        assert.equal(exitCode, 1)
      })
    })

    test('the commands follow a node through edits and faults', runSteps)
  })
}
