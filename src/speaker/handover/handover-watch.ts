// Watches the hand-over between the passes of its loop: tests the node's own rules and the paths to other nodes, notices the
// death of a node, and then resets its clients.
import type { HandoverKernel } from '../../handover/kernel.ts'
import type { LoopbackSocket } from '../../handover/loopback-socket.ts'
import { encodeReset, encodeTest, OWN_MARKS } from '../../handover/packets.ts'
import { type PathHealth, PathTests, TEST_EVERY_MS } from '../../handover/path-tests.ts'
import type { HandoverNode } from '../../handover/paths.ts'
import type { HandoverPlan } from '../../handover/plan.ts'
import type { Family } from '../../net/address.ts'
import type { Log } from '../../program/log.ts'
import type { HandoverNeighbors } from './neighbors.ts'

export interface HandoverWatchOptions {
  readonly kernel: Pick<HandoverKernel, 'openSocket' | 'unanswered'>
  readonly neighbors: HandoverNeighbors
  readonly log: Log
  /** A path or a node is in another state. */
  readonly onChange: () => void
  /** The node's own rules do not answer. */
  readonly onLostRules: () => void
}

const SELF_TEST_EVERY_MS = 1_000
const SELF_TEST_BYTES = 60
/** After a death, so long the speaker resets connections itself. The rules do so only when a client repeats its packet. */
const RESETTING_MS = 10_000
/** A living owner answers much sooner. */
const ANSWER_MS = 200

export class HandoverWatch implements Disposable {
  readonly #options: HandoverWatchOptions
  readonly #tests = new PathTests()
  #socket: LoopbackSocket | undefined
  #plan: HandoverPlan | undefined
  #absent: readonly HandoverNode[] = []
  /** The tests of the own rules that have not come back. */
  readonly #awaited = new Set<number>()
  #selfTestAt = 0
  #resetting: { readonly until: number; readonly sent: Set<string>; isBusy: boolean } | undefined
  #timer: NodeJS.Timeout | undefined

  constructor(options: HandoverWatchOptions) {
    this.#options = options
  }

  readonly healthOf = (id: number): PathHealth => this.#tests.healthOf(id)

  /** The kernel has the rules of this plan. */
  follow(plan: HandoverPlan, nodes: readonly HandoverNode[]): void {
    this.#socket ??= this.#options.kernel.openSocket(this.#onTested)
    this.#plan = plan
    const absent = nodes.filter(({ isAbsent }) => isAbsent)
    // The first probe runs beside the first tests, because clients wait for its result.
    for (const node of absent) if (!this.#absent.includes(node)) this.#probe(node)
    this.#absent = absent
    this.#tests.follow(plan.tests.map(({ id }) => id))
    this.#awaited.clear()
    this.#resetting?.sent.clear()
    this.#look()
  }

  noteDeath(): void {
    this.#resetting = { until: performance.now() + RESETTING_MS, sent: new Set(), isBusy: false }
    if (this.#plan) void this.#resetClients(this.#plan)
  }

  /** `follow` starts again. */
  [Symbol.dispose](): void {
    clearTimeout(this.#timer)
    this.#socket?.[Symbol.dispose]()
    this.#socket = this.#plan = undefined
  }

  /** The tests of the own rules have the ids 0 and 1, which no path has. */
  readonly #onTested = (id: number): void => {
    if (!this.#awaited.delete(id) && this.#tests.answer(id)) this.#options.onChange()
  }

  readonly #look = (): void => {
    const plan = this.#plan!
    const now = performance.now()
    try {
      this.#testRules(plan, now)
      this.#testPaths(plan, now)
    } catch (error) {
      // The missing answers make the condition False.
      this.#options.log.debug({ op: 'handover', error }, 'cannot send a test packet')
    }
    if (this.#resetting && this.#resetting.until < now) this.#resetting = undefined
    void this.#resetClients(plan)
    const isBusy =
      this.#tests.isBusy || this.#awaited.size > 0 || this.#absent.length > 0 || this.#resetting
    clearTimeout(this.#timer)
    this.#timer = setTimeout(this.#look, isBusy ? TEST_EVERY_MS : SELF_TEST_EVERY_MS).unref()
  }

  #testRules({ pools }: HandoverPlan, now: number): void {
    if (this.#awaited.size > 0) this.#options.onLostRules()
    this.#awaited.clear()
    if (now < this.#selfTestAt) return
    this.#selfTestAt = now + SELF_TEST_EVERY_MS - TEST_EVERY_MS / 2
    for (const [id, to] of pools.entries()) {
      this.#awaited.add(id)
      this.#socket!.send(encodeTest({ id, to, bytes: SELF_TEST_BYTES }), OWN_MARKS.selfTest)
    }
  }

  #testPaths({ tests }: HandoverPlan, now: number): void {
    const { neighbors, onChange } = this.#options
    const urgent = new Set(tests.filter(({ node }) => node.isAbsent).map(({ id }) => id))
    const { due, hasChanged } = this.#tests.step(now, urgent)
    if (hasChanged) onChange()
    for (const node of this.#absent) {
      const ids = this.#pathsOf(node)
      if (!ids.some(this.#tests.isAnswering)) this.#probe(node)
      if (ids.length === 0 || ids.some((id) => this.healthOf(id) !== 'failed')) continue
      neighbors.forget(node)
      onChange()
    }
    for (const test of tests) if (due.has(test.id)) this.#socket!.send(encodeTest(test), test.id)
  }

  #pathsOf({ number }: HandoverNode): number[] {
    return this.#plan?.tests.filter(({ node }) => node.number === number).map(({ id }) => id) ?? []
  }

  #probe(node: HandoverNode): void {
    void this.#options.neighbors.probe(node, () =>
      this.#pathsOf(node).some(this.#tests.isAnswering),
    )
  }

  /** TCP doubles its pauses, so a client's next packet may be seconds away. The rules drop a reset if the flow has an owner. */
  async #resetClients({ rules, pools }: HandoverPlan): Promise<void> {
    const { kernel, log } = this.#options
    const resetting = this.#resetting
    if (!resetting || resetting.isBusy || rules.isPatient || rules.silent.length > 0) return
    resetting.isBusy = true
    try {
      const families: Family[] = pools.map(({ family }) => family)
      for (const frame of (await kernel.unanswered(families, ANSWER_MS)).map(encodeReset)) {
        const key = frame.toString('latin1')
        if (!resetting.sent.has(key)) this.#socket?.send(frame, OWN_MARKS.reset)
        resetting.sent.add(key)
      }
      resetting.isBusy = false
    } catch (error) {
      log.warn(
        { op: 'handover', error },
        "cannot reset a dead node's clients before they repeat a packet",
      )
    }
  }
}
