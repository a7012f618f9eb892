// Sends one difference to FRR, and finishes it: rolls back after a rejected line, reads the result back, and creates the
// neighbors again whose sessions have ended. apply.ts decides what to send, and when.
import type { Logger } from 'pino'
import {
  describeFailure,
  reasonOf,
  type SendResult,
  sendAnyway,
  sendGroups,
  type Vtys,
} from '../daemons/send.ts'
import { type ConfigDifference, diffTrees } from '../diff/diff.ts'
import { withModesInUse } from '../diff/graceful-restart.ts'
import { endedSessions, planRenewal, type SessionsAroundEdit } from '../diff/renewal.ts'
import type { BgpSession } from '../sessions/sessions.ts'
import type { Daemon } from '../syntax/grammar.ts'
import { type ConfigTree, commonTree, equalTrees } from '../syntax/tree.ts'
import type { ReadBack } from './read-back.ts'

export interface RejectedLine {
  readonly kind: 'rejected'
  readonly daemon: Daemon
  readonly context: readonly string[]
  /** As it was sent, to find its origin. It may have a password, so show it only with `sentenceOf`. */
  readonly line: string
  /** FRR's own text, without the secrets of the line. */
  readonly text: string
  /** True when FRR runs its earlier configuration again. */
  readonly restored: boolean
  /** For a line of raw text: its number in `ConfParts.raw`, from 0. */
  readonly rawAt?: number
  /** True when the change would also have reset sessions, so another attempt may cost them. */
  readonly isCostly?: boolean
}

interface SenderEdge {
  readonly log: Pick<Logger, 'debug' | 'warn'>
  /** FRR's version, once a reading has shown it. */
  version(): string | undefined
  /** The configuration that these daemons print now. */
  read(vtys: Vtys): Promise<ConfigTree>
  sessions(): Promise<readonly BgpSession[]>
}

/** The configuration that a change starts from, and the daemons that run it. */
interface ChangeBase {
  readonly tree: ConfigTree
  readonly vtys: Vtys
}

export class ChangeSender {
  readonly #readBack: ReadBack
  readonly #edge: SenderEdge
  #ignoredLines: readonly string[] = []

  constructor(readBack: ReadBack, edge: SenderEdge) {
    this.#readBack = readBack
    this.#edge = edge
  }

  /** The lines that FRR accepted and did not keep when it was last read. */
  get ignoredLines(): readonly string[] {
    return this.#ignoredLines
  }

  /** Stops at the first rejected line. A caller that has not read `tree` from FRR rolls back by itself, after a reading. */
  async send(
    { vtys, tree }: ChangeBase,
    difference: ConfigDifference,
    { rollsBack = true } = {},
  ): Promise<RejectedLine | undefined> {
    const { failure, done } = await this.#sendLines(vtys, difference)
    if (!failure) return undefined
    const restored = rollsBack && (await this.#rollBack(vtys, tree, done))
    const { daemon, step } = failure
    return {
      kind: 'rejected',
      daemon,
      context: step.line === '' ? step.path.slice(0, -1) : step.path,
      line: step.line || step.path.at(-1)!,
      text: reasonOf(failure),
      restored,
      ...(difference.resets.length > 0 ? { isCostly: true } : {}),
    }
  }

  /**
   * Creates the neighbors again whose sessions the change has ended. FRR runs the same lines afterwards, unless it rejects a
   * line that it took as an edit.
   */
  async renew(
    base: ChangeBase,
    { before, resets }: Omit<SessionsAroundEdit, 'after'>,
  ): Promise<RejectedLine | undefined> {
    if (before.length === 0) return undefined
    const ended = endedSessions({ before, after: await this.#edge.sessions(), resets })
    if (ended.size === 0) return undefined
    const printed = await this.#edge.read(base.vtys)
    const target = this.#readBack.asSent(printed)
    // FRR may reject a line that it has dropped, and one that it prints by itself.
    const after = commonTree(printed, target)
    const rejection = await this.send(base, planRenewal(ended, { before: base.tree, after }))
    if (rejection) return { ...rejection, isCostly: true }
    // FRR adds lines of its own to some new neighbors.
    await this.confirm(base.vtys, target)
    return undefined
  }

  /** Stops at the first rejected line. */
  async #sendLines(vtys: Vtys, { groups, refresh }: ConfigDifference): Promise<SendResult> {
    const { log } = this.#edge
    const sent = await sendGroups(vtys, withModesInUse(groups, this.#edge.version()))
    for (const remark of sent.remarks) log.debug({ remark }, 'FRR remarks')
    if (sent.failure) return sent
    for (const command of refresh) {
      const { status, text } = await vtys.get('bgpd')!.request(command)
      if (status !== 0) log.warn({ command, status, text }, 'FRR did not refresh a peer')
    }
    return sent
  }

  /** Returns the lines that FRR accepts and does not keep. */
  async confirm(vtys: Vtys, target: ConfigTree): Promise<readonly string[]> {
    const ignoredLines = await this.#readBack.confirm(target, {
      read: () => this.#edge.read(vtys),
      send: async (difference) => {
        const { failure } = await this.#sendLines(vtys, difference)
        if (failure)
          this.#edge.log.debug({ line: describeFailure(failure) }, 'FRR rejects a repair')
        return failure === undefined
      },
    })
    const isNew = ignoredLines.some((line) => !this.#ignoredLines.includes(line))
    this.#ignoredLines = ignoredLines
    if (isNew) {
      const sentence = 'FRR accepts these lines and does not run them; trying again later'
      this.#edge.log.warn({ lines: ignoredLines }, sentence)
    }
    return ignoredLines
  }

  /** True when FRR runs `base` again. */
  async #rollBack(vtys: Vtys, base: ConfigTree, done: SendResult['done']): Promise<boolean> {
    await sendAnyway(
      vtys,
      done.toReversed().flatMap((step) => step.undo),
    )
    let running = this.#readBack.asSent(await this.#edge.read(vtys))
    if (!equalTrees(running, base)) {
      await sendGroups(vtys, diffTrees(running, base).groups)
      running = this.#readBack.asSent(await this.#edge.read(vtys))
    }
    return equalTrees(running, base)
  }
}
