// Watches the hand-over between the passes of its loop: tests the node's own rules and the paths to other nodes, notices the
// death of a node, and repeats the packets that the rules hold.
import type { HandoverKernel } from '../../handover/kernel.ts'
import type { FrameEntry, LoopbackSocket } from '../../handover/loopback-socket.ts'
import {
  encodeSegment,
  encodeTest,
  SELF_TEST_MARK,
  type TcpSegment,
} from '../../handover/packets.ts'
import { type PathHealth, PathTests, TEST_EVERY_MS } from '../../handover/path-tests.ts'
import type { HandoverNode } from '../../handover/paths.ts'
import type { HandoverPlan } from '../../handover/plan.ts'
import { Repeats } from '../../handover/repeats.ts'
import { describe } from '../../net/describe.ts'
import { contains } from '../../net/prefix.ts'
import type { Log } from '../../program/log.ts'
import type { HandoverNeighbors } from './neighbors.ts'

export interface HandoverWatchOptions {
  readonly kernel: Pick<HandoverKernel, 'openSocket' | 'isTunnelIntact' | 'tableHandles'>
  readonly neighbors: HandoverNeighbors
  readonly log: Log
  /** A path or a node is in another state. */
  readonly onChange: () => void
  /** Another program has changed the rules or the tunnel. */
  readonly onDamage: (what: string) => void
}

export interface LoadedPlan extends HandoverPlan {
  readonly tunnelIndex: number | undefined
  readonly tableHandles: string
}

const SELF_TEST_EVERY_MS = 1_000
const SELF_TEST_BYTES = 60
/** Repetitions that are due at almost the same time share a timer. */
const REPEAT_BATCH_MS = 10

export class HandoverWatch implements Disposable {
  readonly #options: HandoverWatchOptions
  readonly #tests = new PathTests()
  readonly #repeats = new Repeats<TcpSegment>()
  #socket: LoopbackSocket | undefined
  #plan: LoadedPlan | undefined
  #absent: readonly HandoverNode[] = []
  /** The tests of the own rules that have not come back. */
  readonly #awaited = new Set<number>()
  #selfTestAt = 0
  #timer: NodeJS.Timeout | undefined
  #repeatTimer: NodeJS.Timeout | undefined

  constructor(options: HandoverWatchOptions) {
    this.#options = options
  }

  readonly healthOf = (id: number): PathHealth => this.#tests.healthOf(id)

  /** The kernel has the rules of this plan. */
  follow(plan: LoadedPlan, nodes: readonly HandoverNode[]): void {
    const { kernel } = this.#options
    this.#socket ??= kernel.openSocket({ onTested: this.#onTested, onHeld: this.#onHeld })
    this.#plan = plan
    const absent = nodes.filter(({ isAbsent }) => isAbsent)
    // The first probe runs beside the first tests, because clients wait for its result.
    for (const node of absent) if (!this.#absent.includes(node)) this.#probe(node)
    this.#absent = absent
    this.#tests.follow(plan.tests.map(({ id }) => id))
    this.#awaited.clear()
    this.#look()
  }

  /** `follow` starts again. */
  [Symbol.dispose](): void {
    clearTimeout(this.#timer)
    clearTimeout(this.#repeatTimer)
    this.#repeats.takeDue(Infinity)
    this.#socket?.[Symbol.dispose]()
    this.#socket = this.#plan = this.#repeatTimer = undefined
  }

  /** The tests of the own rules have the ids 0 and 1, which no path has. */
  readonly #onTested = (id: number): void => {
    if (!this.#awaited.delete(id) && this.#tests.answer(id)) this.#options.onChange()
  }

  readonly #onHeld = (segment: TcpSegment): void => {
    const { holdMs, prefixes } = this.#plan!.rules
    // Any program of the node can send a packet with this hop limit.
    if (!prefixes.some((prefix) => contains(prefix, segment.to.address))) return
    this.#repeats.add(segment, { now: performance.now(), holdMs })
    if (!this.#repeatTimer) this.#repeat()
  }

  readonly #repeat = (): void => {
    const { rules, facts, tunnelIndex } = this.#plan!
    const now = performance.now()
    for (const { packet, isLast } of this.#repeats.takeDue(now)) {
      // A repetition has no data. On a path that loses only large packets, its answer would leave the client hanging.
      if (!isLast && facts.unreached.length > 0) continue
      // A strict `rp_filter` drops a client's packet on the loopback interface. Such a node has the tunnel, which is loose.
      const tunnel = packet.to.address.family === 4 ? rules.tunnel : undefined
      const frame = encodeSegment(packet, { mac: tunnel?.keys.tunnelMac })
      this.#send(frame, { index: tunnel && tunnelIndex })
    }
    const { nextAt } = this.#repeats
    this.#repeatTimer =
      nextAt === undefined
        ? undefined
        : setTimeout(this.#repeat, Math.max(REPEAT_BATCH_MS, nextAt - now + 1)).unref()
  }

  readonly #look = (): void => {
    const plan = this.#plan!
    const now = performance.now()
    this.#testRules(plan, now)
    this.#testPaths(plan, now)
    const isBusy = this.#tests.isBusy || this.#awaited.size > 0 || this.#absent.length > 0
    clearTimeout(this.#timer)
    this.#timer = setTimeout(this.#look, isBusy ? TEST_EVERY_MS : SELF_TEST_EVERY_MS).unref()
  }

  #send(frame: Buffer, entry: FrameEntry): void {
    try {
      this.#socket!.send(frame, entry)
    } catch (error) {
      // The missing answers to tests make the condition False.
      this.#options.log.debug({ op: 'handover', error }, 'cannot send a packet to the rules')
    }
  }

  #testRules({ rules, tableHandles }: LoadedPlan, now: number): void {
    const { kernel, onDamage } = this.#options
    if (this.#awaited.size > 0) onDamage('the rules do not answer')
    this.#awaited.clear()
    if (now < this.#selfTestAt) return
    this.#selfTestAt = now + SELF_TEST_EVERY_MS - TEST_EVERY_MS / 2
    try {
      if (kernel.tableHandles() !== tableHandles) onDamage('the tables are gone or replaced')
      if (rules.tunnel && !kernel.isTunnelIntact()) onDamage('the tunnel has lost its settings')
    } catch (error) {
      onDamage(`the kernel does not answer (${describe(error)})`)
    }
    for (const [id, to] of rules.testAddresses.entries()) {
      this.#awaited.add(id)
      this.#send(encodeTest({ id, to, bytes: SELF_TEST_BYTES }), { mark: SELF_TEST_MARK })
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
    for (const test of tests) if (due.has(test.id)) this.#send(encodeTest(test), { mark: test.id })
  }

  #pathsOf({ number }: HandoverNode): number[] {
    return this.#plan?.tests.filter(({ node }) => node.number === number).map(({ id }) => id) ?? []
  }

  #probe(node: HandoverNode): void {
    void this.#options.neighbors.probe(node, () =>
      this.#pathsOf(node).some(this.#tests.isAnswering),
    )
  }
}
