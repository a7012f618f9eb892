// Long. Runs `ferrule status` on a node with a real FRR: while all is well, after a manual change of FRR, and while a
// daemon or the speaker hangs.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import type { NodeStatusReport } from '../../src/inspect/node-status.ts'
import type { Netns } from '../../tools/lab/netns.ts'
import { kill } from '../../tools/lab/process.ts'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { peerText } from '../support/objects/many-services.ts'
import { MAIN } from '../support/repository/program.ts'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { frrFlagsOf } from '../support/site/site.ts'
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
    let netns: Netns
    before(async () => {
      node = stack.use(await openWholeNode(version))
      await fillWith(node, 'web', 2)
      await node.start()
      netns = node.netns
    })
    after(() => stack.disposeAsync())

    const command = (...args: string[]): [string, string[]] => {
      const paths = frrFlagsOf(node.frr)
      const [program = '', ...rest] = netns.command([process.execPath, MAIN, 'status', ...paths])
      return [program, [...rest, ...args]]
    }
    const clearCommand = (...args: string[]): [string, string[]] => {
      const [program, all] = command(...args)
      return [program, all.map((arg) => (arg === 'status' ? 'clear' : arg))]
    }
    const clear = (...args: string[]) =>
      execa(...clearCommand(...args), { reject: false, stdin: 'ignore' })
    const status = async (...args: string[]) => {
      const { stdout, exitCode } = await execa(...command(...args), { reject: false })
      return { text: stdout, exitCode }
    }
    const json = async () => JSON.parse((await status('--json')).text) as NodeStatusReport

    const sessionState = async () => {
      const files = await node.statusFiles()
      const file = files.find((path) => path.includes('BGPSessionState'))
      return await readFile(file!, 'utf8')
    }

    step('all is well', async () => {
      await eventually(async () => {
        const { text, exitCode } = await status()
        assert.match(text, /^Node n1 .* all is well$/m)
        assert.match(text, /^Sessions: 1 of 1 up$/m)
        assert.match(text, /^router +192\.0\.2\.1 +Established +\d+s +2 of 2 +90s +0$/m)
        assert.match(text, /^Services: 2 of 2 announced from here$/m)
        assert.equal(exitCode, 0)
      })
    })

    step('--width limits the length of every line', async () => {
      const { text } = await status('--width', '30')
      for (const line of text.split('\n')) assert.ok(line.length <= 30, line)
      assert.match(text, /…$/m)
    })

    step('a manual change of FRR is shown until it is reverted', async () => {
      const within = ['configure terminal', `router bgp ${NEIGHBOR.nodeAsn}`]
      const change = `neighbor ${NEIGHBOR.address} advertisement-interval 7`
      // A pass of the speaker may revert the change before the command runs.
      await eventually(async () => {
        await node.frr.vtysh(...within, change)
        const { text, exitCode } = await status()
        assert.match(text, /^! bgpd runs 3 lines that frr\.conf does not have$/m)
        assert.match(text, /^\+ {2}neighbor 192\.0\.2\.1 advertisement-interval 7$/m)
        assert.equal(exitCode, 1)
      })
      await node.frr.vtysh(...within, `no ${change}`)
      await eventually(async () => assert.deepEqual((await json()).wrong, []))
    })

    step('a session that is down is shown with its cause and a remedy', async () => {
      await node.write('peer.yaml', peerText({ ...NEIGHBOR, asn: 64599 }))
      await eventually(async () => {
        const { text, exitCode } = await status()
        assert.match(text, /^! session down: router \(.*\): \w+, the router .*AS.*\. To fix: /m)
        assert.match(text, /^Services: 0 of 2 announced from here$/m)
        assert.equal(exitCode, 1)
      })
      await eventually(async () => {
        assert.match(await sessionState(), /downSince: .*\n +lastReset: \S/)
      })
      await node.write('peer.yaml', peerText(NEIGHBOR))
      await eventually(async () => assert.deepEqual((await json()).wrong, []))
    })

    const settings = async () => {
      const [session] = (await json()).sessions
      const { holdTime, pending = [] } = session!
      const texts = pending.map((one) => `${one.setting} ${one.inUse} ${one.configured}`)
      return [holdTime?.seconds, ...texts]
    }
    step(
      'an edited hold time waits for a new session, until `ferrule clear` restarts it',
      async () => {
        await node.write('peer.yaml', peerText(NEIGHBOR, { holdTime: '9s' }))
        const waiting = ['holdTime 90s 9s', 'keepaliveTime 30s 3s']
        await eventually(async () => assert.deepEqual(await settings(), [90, ...waiting]))
        await eventually(async () => assert.match(await sessionState(), /configured: 9s/))
        assert.equal((await status()).exitCode, 0)
        const rejected = await clear(PEER)
        assert.match(
          rejected.stderr,
          /router \(192\.0\.2\.1\): a restart withdraws 2 routes .*holdTime changes/,
        )
        assert.match(rejected.stderr, /use --yes/)
        assert.equal(rejected.exitCode, 2)
        assert.deepEqual(await settings(), [90, ...waiting])
        const { stdout, exitCode } = await clear(PEER, '--yes')
        assert.match(stdout, /^router \(192\.0\.2\.1\) is up again after \d+\.\d s$/)
        assert.equal(exitCode, 0)
        assert.deepEqual(await settings(), [9])
        await eventually(async () => assert.match(await sessionState(), /holdTime: 9s/))
        // FRR does not say whether the neighbor asked for 9 s. The speaker knows that it did not.
        await node.write('peer.yaml', peerText(NEIGHBOR))
        const longer = ['holdTime 9s 90s', 'keepaliveTime 3s 30s']
        await eventually(async () => assert.deepEqual(await settings(), [9, ...longer]))
        assert.equal((await clear(PEER, '--yes')).exitCode, 0)
        assert.deepEqual(await settings(), [90])
      },
    )

    step("no edit is pending while the router's hold time of 90 s is the limit", async () => {
      const holdTime = async () => (await json()).sessions[0]!.holdTime
      const configure = async (seconds: number) => {
        await node.write('peer.yaml', peerText(NEIGHBOR, { holdTime: `${seconds}s` }))
        await eventually(async () => assert.equal((await holdTime())?.configuredSeconds, seconds))
      }
      await configure(120)
      assert.equal((await clear(PEER, '--yes')).exitCode, 0)
      await eventually(async () => assert.equal((await holdTime())?.isOfNeighbor, true))
      for (const seconds of [90, 150, 90]) {
        await configure(seconds)
        assert.deepEqual(await settings(), [90])
      }
    })

    step('`ferrule clear` asks on a terminal, and does nothing after a no', async () => {
      const dropped = async () => (await json()).sessions[0]!.dropped
      const before = await dropped()
      for (const [answer, exitCode, resets] of [
        ['\r', 1, 0],
        ['y\r', 0, 1],
      ] as const) {
        await using terminal = await Terminal.open(clearCommand(PEER), { columns: 200, rows: 9 })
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
        const [session] = (await json()).sessions
        assert.deepEqual([session?.isUp, session?.bfd?.status], [true, 'down'])
      })
      const { stdout, exitCode } = await clear(NEIGHBOR.address, '--yes')
      assert.match(stdout, /is up again/)
      assert.equal(exitCode, 0)
      await node.write('peer.yaml', peerText(NEIGHBOR))
      await eventually(async () => assert.deepEqual((await json()).wrong, []))
    })

    step('`ferrule clear` says why a session does not come up', async () => {
      await node.write('peer.yaml', peerText({ ...NEIGHBOR, asn: 64599 }))
      await eventually(async () => assert.match((await status()).text, /the peer expects AS 64599/))
      const { stdout, exitCode } = await clear(PEER, '--yes', '--wait-seconds', '1')
      assert.match(stdout, /^router .* is not up after 1 s: FRR says \w+, last reset: /)
      assert.equal(exitCode, 1)
      await node.write('peer.yaml', peerText(NEIGHBOR))
      await eventually(async () => assert.deepEqual((await json()).wrong, []))
    })

    step(
      'the speaker hangs: sessions come from FRR, and the peer’s name from frr.conf',
      async () => {
        kill(node.speaker.pid, 'SIGSTOP')
        try {
          const { wrong, sessions } = await json()
          assert.equal(wrong.length, 1)
          assert.match(wrong[0]!, /^the speaker does not answer: .*no answer within 3 s/)
          assert.deepEqual(
            sessions.map(({ name, isUp, sent }) => [name, isUp, sent[4]]),
            [[PEER, true, 2]],
          )
          assert.equal((await status()).exitCode, 1)
        } finally {
          kill(node.speaker.pid, 'SIGCONT')
        }
      },
    )

    step('bgpd hangs: its sessions are still listed, with an unknown state', async () => {
      const report = await node.speaker.tells(/"error":".*bgpd/)
      await node.frr.kill('bgpd', 'SIGSTOP')
      try {
        const { wrong, sessions } = await json()
        assert.match(wrong.join('\n'), /^bgpd does not answer: no answer from .* for 3 s/m)
        const [session] = sessions
        assert.deepEqual([session?.name, session?.state], [PEER, 'Unknown'])
        await report.line()
      } finally {
        await node.frr.kill('bgpd', 'SIGCONT')
      }
      await eventually(async () => assert.deepEqual((await json()).wrong, []))
    })

    step(
      '--watch redraws in place and in colour, and restores the terminal at its end',
      async () => {
        await using terminal = await Terminal.open(command('--watch'), { columns: 44, rows: 9 })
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
        const { text, exitCode } = await status()
        assert.match(
          text,
          /^! this speaker reaches 1 of 2 speakers, and not those of 192\.0\.2\.99$/m,
        )
        assert.match(text, /^Speakers: 1 of 2 heard from here$/m)
        assert.equal(exitCode, 1)
      })
    })

    step('--watch fails without a terminal', async () => {
      const { exitCode } = await execa(...command('--watch'), { reject: false })
      assert.equal(exitCode, 2)
    })

    test('the commands follow a node through edits and faults', runSteps)
  })
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: terminal sequences begin with a control character
const plain = (line: string): string => line.replace(/\u001b\[[?\d]*[A-Za-z]/gu, '')

/** Runs one program in a pseudo-terminal. */
class Terminal implements AsyncDisposable {
  #text = ''
  readonly #program: ReturnType<typeof execa>

  static async open(
    [program, args]: [string, string[]],
    { columns, rows }: { columns: number; rows: number },
  ): Promise<Terminal> {
    const line = ['exec', program, ...args].join(' ')
    const sized = `stty cols ${columns} rows ${rows}; ${line}`
    const terminal = new Terminal(
      execa('script', ['-qefc', sized, '/dev/null'], { stdin: 'pipe', reject: false }),
    )
    await once(terminal.#program.nodeChildProcess, 'spawn')
    return terminal
  }

  private constructor(program: ReturnType<typeof execa>) {
    this.#program = program
    program.stdout?.on('data', (chunk: Buffer) => {
      this.#text += chunk
    })
  }

  get text(): string {
    return this.#text
  }

  /** Each frame begins with a move to the upper left corner. */
  get frames(): string[] {
    return this.#text.split('\u001b[H').slice(1, -1)
  }

  press(keys: string): void {
    this.#program.stdin?.write(keys)
  }

  async ended(): Promise<number | undefined> {
    return (await this.#program).exitCode
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#program.kill()
    await this.#program
  }
}
