// Runs `ferrule status` and `ferrule clear` on a whole node, also in a terminal.

import { once } from 'node:events'
import { execa } from 'execa'
import type { NodeStatusReport } from '../../../src/inspect/node-status.ts'
import { runCommand } from '../../support/harness/run-command.ts'
import { MAIN } from '../../support/repository/program.ts'
import { inside } from '../../support/site/inside.ts'
import { frrFlagsOf } from '../../support/site/site.ts'
import type { WholeNode } from './whole-node.ts'

export type CommandLine = [program: string, args: string[]]

export function commandOn({ netns, frr }: WholeNode, name: string, ...args: string[]): CommandLine {
  const argv = [process.execPath, MAIN, name, ...frrFlagsOf(frr), ...args]
  const [program = '', ...rest] = netns.command(argv)
  return [program, rest]
}

export const clearOn = (node: WholeNode, ...args: string[]) =>
  execa(...commandOn(node, 'clear', ...args), { reject: false, stdin: 'ignore' })

/**
 * Tests ask dozens of times, so the command runs in this process. It asks the speaker on the node's loopback, so the main
 * thread stays in the node's namespace until it ends. The test must do nothing else meanwhile.
 */
export async function statusOf(
  { netns, frr }: WholeNode,
  ...args: string[]
): Promise<{ text: string; exitCode: number }> {
  using _ = inside(netns)
  const { stdout, exitCode } = await runCommand('status', ...frrFlagsOf(frr), ...args)
  return { text: stdout, exitCode }
}

export async function reportOf(node: WholeNode): Promise<NodeStatusReport> {
  return JSON.parse((await statusOf(node, '--json')).text)
}

/** The hold time of the first session, and its settings that wait for a new session. */
export async function settingsOf(node: WholeNode): Promise<(number | string | undefined)[]> {
  const [session] = (await reportOf(node)).sessions
  const { holdTime, pending = [] } = session!
  const texts = pending.map((one) => `${one.setting} ${one.inUse} ${one.configured}`)
  return [holdTime?.seconds, ...texts]
}

/** Runs one program in a pseudo-terminal. */
export class Terminal implements AsyncDisposable {
  #text = ''
  readonly #program: ReturnType<typeof execa>

  static async open(
    [program, args]: CommandLine,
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
