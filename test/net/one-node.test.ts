// Long. One node with a real FRR, a controller and a speaker: its commands, its page, a bgpd that hangs, and its log level.
// The steps share the node, because its start takes longer than most of them.

import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import type { StatusReport } from '../../src/status/status-report.ts'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { POOL, peerText, serviceText } from '../support/objects/many-services.ts'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { logsAt, metalLb } from './support/frr-log-level.ts'
import {
  clearOn,
  commandOn,
  reportOf,
  settingsOf,
  statusOf,
  Terminal,
} from './support/node-commands.ts'
import { unnoticed } from './support/unnoticed.ts'
import { fillWith, NEIGHBOR, openWholeNode, type WholeNode } from './support/whole-node.ts'

const PEER = 'router'
const LAYER2 = '{apiVersion: metallb.io/v1beta1, kind: L2Advertisement, metadata: {name: all}}'

for (const version of await frrVersions()) {
  suite(`one node with ${version.name}`, { skip: skipOf(version) }, () => {
    const { step, runSteps } = story()
    let node: WholeNode
    before(async () => {
      node = await openWholeNode(version)
      await fillWith(node, 'web', 2)
      // A deleted object would apply for ten more seconds.
      node.speaker.setFlags('--grace-period-ms=0')
      await node.start()
    })
    after(() => node?.[Symbol.asyncDispose]())

    step('status: all is well', async () => {
      await eventually(async () => {
        const { text, exitCode } = await statusOf(node)
        assert.match(text, /^Node n1 .* all is well$/m)
        assert.match(text, /^Sessions: 1 of 1 up$/m)
        assert.match(text, /^router +192\.0\.2\.1 +Established +\d+s +2 of 2 +90s +0$/m)
        assert.match(text, /^Services: 2 of 2 announced from here$/m)
        assert.equal(exitCode, 0)
      })
    })

    step('--width limits the length of every line', async () => {
      const { text } = await statusOf(node, '--width', '30')
      for (const line of text.split('\n')) assert.ok(line.length <= 30, line)
      assert.match(text, /…$/m)
    })

    step('a manual change of FRR is shown until it is reverted', async () => {
      const within = ['configure terminal', `router bgp ${NEIGHBOR.nodeAsn}`]
      const change = `neighbor ${NEIGHBOR.address} advertisement-interval 7`
      // A pass of the speaker may revert the change before the command runs.
      await eventually(async () => {
        await node.frr.vtysh(...within, change)
        const { text, exitCode } = await statusOf(node)
        assert.match(text, /^! bgpd runs 3 lines that frr\.conf does not have$/m)
        assert.match(text, /^\+ {2}neighbor 192\.0\.2\.1 advertisement-interval 7$/m)
        assert.equal(exitCode, 1)
      })
      await node.frr.vtysh(...within, `no ${change}`)
      await eventually(async () => assert.deepEqual((await reportOf(node)).wrong, []))
    })

    step('a session that is down is shown with its cause and a remedy', async () => {
      await node.write('peer.yaml', peerText({ ...NEIGHBOR, asn: 64599 }))
      await eventually(async () => {
        const { text, exitCode } = await statusOf(node)
        assert.match(text, /^! session down: router \(.*\): \w+, the router .*AS.*\. To fix: /m)
        assert.match(text, /^Services: 0 of 2 announced from here$/m)
        assert.equal(exitCode, 1)
      })
      await eventually(async () => {
        assert.match(await statusTexts(node, 'BGPSessionState'), /reason: WrongPeerASN/)
      })
      await node.write('peer.yaml', peerText(NEIGHBOR))
      await eventually(async () => assert.deepEqual((await reportOf(node)).wrong, []))
    })

    step(
      'an edited hold time waits for a new session, until `ferrule clear` restarts it',
      async () => {
        await node.write('peer.yaml', peerText(NEIGHBOR, { holdTime: '9s' }))
        const waiting = ['holdTime 90s 9s', 'keepaliveTime 30s 3s']
        await eventually(async () => assert.deepEqual(await settingsOf(node), [90, ...waiting]))
        await eventually(async () =>
          assert.match(await statusTexts(node, 'BGPSessionState'), /configured: 9s/),
        )
        assert.equal((await statusOf(node)).exitCode, 0)
        const rejected = await clearOn(node, PEER)
        assert.match(
          rejected.stderr,
          /router \(192\.0\.2\.1\): a restart withdraws 2 routes .*holdTime changes/,
        )
        assert.match(rejected.stderr, /use --yes/)
        assert.equal(rejected.exitCode, 2)
        assert.deepEqual(await settingsOf(node), [90, ...waiting])
        const { stdout, exitCode } = await clearOn(node, PEER, '--yes')
        assert.match(stdout, /^router \(192\.0\.2\.1\) is up again after \d+\.\d s$/)
        assert.equal(exitCode, 0)
        assert.deepEqual(await settingsOf(node), [9])
        await eventually(async () =>
          assert.match(await statusTexts(node, 'BGPSessionState'), /holdTime: 9s/),
        )
        // FRR does not say whether the neighbor asked for 9 s. The speaker knows that it did not.
        await node.write('peer.yaml', peerText(NEIGHBOR))
        const longer = ['holdTime 9s 90s', 'keepaliveTime 3s 30s']
        await eventually(async () => assert.deepEqual(await settingsOf(node), [9, ...longer]))
        assert.equal((await clearOn(node, PEER, '--yes')).exitCode, 0)
        assert.deepEqual(await settingsOf(node), [90])
      },
    )

    step(
      '--watch redraws in place and in colour, and restores the terminal at its end',
      async () => {
        await using terminal = await Terminal.open(commandOn(node, 'status', '--watch'), {
          columns: 44,
          rows: 9,
        })
        await eventually(() => assert.ok(terminal.frames.length > 2, terminal.text))
        terminal.press('\u0003')
        assert.equal(await terminal.ended(), 0)
        const { text, frames } = terminal
        assert.ok(text.includes('\u001b[32mall is well\u001b[0m'))
        for (const frame of frames) {
          const lines = frame.split('\r\n').map(plain)
          assert.ok(lines.length <= 9, `${lines.length} lines`)
          for (const line of lines) assert.ok(line.length <= 44, line)
        }
        assert.ok(
          text.trimEnd().endsWith('\u001b[?7h\u001b[?25h'),
          'line wrapping and the cursor are on again',
        )
      },
    )

    step('--watch fails without a terminal', async () => {
      const { exitCode } = await execa(...commandOn(node, 'status', '--watch'), { reject: false })
      assert.equal(exitCode, 2)
    })

    step('the page: the session is up and every route is sent', async () => {
      await eventually(async () => {
        const { headline, speaker } = await node.speaker.status()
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

    step(
      'the page: after a failed link, it names the session, the time and the reason',
      async () => {
        const started = Date.now()
        await node.netns.ip('link set eth0 down')
        await eventually(async () => {
          const all = await node.speaker.status()
          const { text, since, because } = all.headline
          assert.equal(text, '0 of 1 sessions up: router is down')
          assert.ok(because, 'the headline has no reason')
          assert.ok(since! >= started)
          // The page has FRR's reason at once, and the speaker's cause after three seconds. Only that state lasts.
          const [fault, loss = ''] = sessionChanges(all)
          assert.equal(fault, `has a fault: ${because}`)
          assert.match(loss, /^down \(.+\)$/)
          assert.deepEqual(all.speaker!.states.fault, 2)
        })
        await eventually(async () => {
          assert.match(await statusTexts(node, 'BGPSessionState'), /downSince: .*\n +lastReset: \S/)
        })
      },
    )

    step('the page: the link is back, and the session is up', async () => {
      // The router notices the loss only by its hold timer. Later, that would look like the end of the new session.
      await node.hearing.closed()
      await node.netns.ip('link set eth0 up')
      await eventually(async () => {
        const all = await node.speaker.status()
        assert.equal(all.headline.mood, 'well')
        assert.equal(sessionChanges(all)[0], 'up')
      })
    })

    // Layer 2 needs no FRR, so it must answer long before the speaker gives up on bgpd.
    step(
      'while bgpd is stopped, layer 2 answers for new Services, and their routes follow later',
      async () => {
        const client = node.router
        await client.exec(['ip', 'route', 'add', POOL, 'dev', 'eth0'])
        await node.write('layer2.yaml', LAYER2)

        await using stopped = new AsyncDisposableStack()
        await node.frr.kill('bgpd', 'SIGSTOP')
        stopped.defer(() => node.frr.kill('bgpd', 'SIGCONT'))
        const addresses: string[] = []
        // The first one makes the speaker wait for bgpd, and the second one comes meanwhile.
        for (const name of ['first', 'second']) {
          await node.write(`${name}.yaml`, serviceText(name, NEIGHBOR.node))
          const address = await node.addressOf(name)
          addresses.push(address)
          await eventually(async () => {
            await client.exec(['ip', 'neigh', 'replace', address, 'dev', 'eth0', 'use'])
            assert.match(await client.exec(['ip', 'neigh', 'show', address]), /lladdr/)
          })
        }
        assert.doesNotMatch(
          await node.speaker.log(),
          /the pass failed/,
          'layer 2 waited until FRR timed out',
        )

        await stopped.disposeAsync()
        for (const address of addresses) await node.hearing.hears(`${address}/32`)
      },
    )

    // The speaker leaves the log level of a new FRR alone for ten seconds, so this step comes last.
    step('the log level changes while a session stays up', async () => {
      await logsAt(node, 'informational')

      await unnoticed(node, async () => {
        await node.write('metallb.yaml', metalLb('debug'))
        await logsAt(node, 'debugging')
      })
      assert.match(await node.confText(), /^log stdout debugging$/m)

      await unnoticed(node, async () => {
        await node.write('metallb.yaml', metalLb('error'))
        await logsAt(node, 'errors')
      })
      // An unknown value is reported, and the last valid one stays in force.
      await node.write('metallb.yaml', metalLb('loud'))
      await eventually(async () =>
        assert.match(
          await statusTexts(node, 'ConfigurationState'),
          /MetalLB metallb.*spec\.logLevel/,
        ),
      )
      await logsAt(node, 'errors')

      await node.remove('metallb.yaml')
      await logsAt(node, 'informational')
    })

    test('all steps pass, in order', runSteps)
  })
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: terminal sequences begin with a control character
const plain = (line: string): string => line.replace(/\u001b\[[?\d]*[A-Za-z]/gu, '')

/** The changes of the session, newest first. */
const sessionChanges = ({ changes }: StatusReport) =>
  changes.filter(({ topic }) => topic === 'session').map(({ text }) => text)

async function statusTexts(node: WholeNode, kind: string): Promise<string> {
  const paths = (await node.statusFiles()).filter((path) => path.includes(kind))
  return (await Promise.all(paths.map((path) => readFile(path, 'utf8')))).join()
}
