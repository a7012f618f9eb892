// Sends configuration lines to the daemons, each line in its context, and stops at the first line that FRR
// rejects. Separate from apply.ts: walking FRR's nodes safely is one question, what to do about a rejection
// another.

import {
  answerWithoutSecrets,
  placeWithoutSecrets,
  withoutSecrets,
} from '../../config/raw-text/masks.ts'
import type { ConfigStep } from '../diff/change.ts'
import type { StepGroup } from '../diff/diff.ts'
import { ROUTE_MAP_DELAY } from '../diff/map-removal.ts'
import { DAEMONS, type Daemon } from '../syntax/grammar.ts'
import type { PlacedLine } from '../syntax/placed-lines.ts'
import { type ConfigContext, type ConfigTree, ownedBy } from '../syntax/tree.ts'
import { type ReplyCheck, VTY_STATUS, type Vty, type VtyReply, whyUnsendable } from './vty.ts'

export type Vtys = ReadonlyMap<Daemon, Vty>

export interface SendFailure {
  readonly daemon: Daemon
  readonly step: PlacedLine
  readonly reply: VtyReply
}

export interface SendResult {
  /** Accepted steps, in order. Lines go out in batches, so some may stand behind the rejected one. */
  readonly done: readonly ConfigStep[]
  readonly failure?: SendFailure
  /** Texts that came with an accepted line: FRR explains itself there without rejecting. */
  readonly remarks: readonly string[]
}

/** Sends the groups in order and stops at the first rejected line. */
export async function sendGroups(vtys: Vtys, groups: readonly StepGroup[]): Promise<SendResult> {
  const done: ConfigStep[] = []
  const remarks: string[] = []
  let failure: SendFailure | undefined
  const walk = new NodeWalk(vtys)
  for (const { daemon, path, steps } of groups) {
    const { rejectedEntry, replies } = await walk.send(daemon, path, steps)
    if (rejectedEntry) failure = { daemon, step: { path, line: '' }, reply: rejectedEntry }
    for (const [at, reply] of replies.entries()) {
      const step = steps[at]!
      if (isAccepted(reply, step.line)) done.push(step)
      else failure ??= { daemon, step, reply }
      if (reply.text !== '')
        remarks.push(`${withoutSecrets(step.line)}: ${reasonOf({ step, reply })}`)
    }
    if (failure) break
  }
  await walk.end()
  return { done, remarks, ...(failure ? { failure } : {}) }
}

/** Sends every line, whatever FRR answers. For rolling back, where the configuration is read afterwards. */
export async function sendAnyway(vtys: Vtys, lines: readonly PlacedLine[]): Promise<void> {
  const walk = new NodeWalk(vtys)
  for (const { path, line } of lines) {
    const daemon = path[0] === 'bfd' ? 'bfdd' : 'bgpd'
    await walk.send(daemon, path, [{ path, line }])
  }
  await walk.end()
}

/** The rejected line with its context and FRR's reason, for logs and errors. */
export const describeFailure = (failure: SendFailure): string => {
  const { daemon, step } = failure
  return `${daemon}: ${placeWithoutSecrets(step.path, step.line)}: ${reasonOf(failure)}`
}

/** FRR's own text, without the secrets of the line. */
export const reasonOf = ({ step, reply }: Omit<SendFailure, 'daemon'>): string =>
  answerWithoutSecrets(reply.text, step.line || (step.path.at(-1) ?? '')).trim()

/**
 * FRR 8.4 answers 13 when a line changes nothing: `no network` of an absent network, and graceful restart
 * that is set already. Reading the configuration back finds a real rejection. No change depends on the delay of route-maps.
 */
export const isAccepted: ReplyCheck = ({ status }, line) =>
  status === VTY_STATUS.success ||
  line === ROUTE_MAP_DELAY ||
  (status === VTY_STATUS.rejected && /^no network |^(no )?neighbor \S+ graceful-restart/.test(line))

interface GroupReplies {
  /** FRR's answer to the context opener it rejected. No line of the group was accepted then. */
  readonly rejectedEntry?: VtyReply
  readonly replies: readonly VtyReply[]
}

/** Knows in which node of FRR's command line each connection stands. Every group starts at the top. */
class NodeWalk {
  readonly #vtys: Vtys
  readonly #depth = new Map<Daemon, number>()

  constructor(vtys: Vtys) {
    this.#vtys = vtys
  }

  async send(
    daemon: Daemon,
    path: readonly string[],
    steps: readonly PlacedLine[],
  ): Promise<GroupReplies> {
    const vty = this.#vtys.get(daemon)
    if (!vty) throw new Error(`there is no connection to ${daemon}`)
    const openers = [...this.#toTop(daemon), ...path]
    // An empty line stands for a step that only enters its context. FRR accepts `!` as a comment.
    const lines = steps.map(({ line }) => line || '!')
    this.#depth.set(daemon, path.length)
    if (isRouteMap(path)) return await sendAtOnce(vty, openers, lines)
    // FRR must accept the openers first. After a rejected one the lines would change another context.
    const entry = await vty.pipeline(openers, isAccepted)
    const rejectedEntry = entry.find((reply) => reply.status !== VTY_STATUS.success)
    if (rejectedEntry) return { rejectedEntry, replies: [] }
    return { replies: await vty.pipeline(lines, isAccepted) }
  }

  /** Leaves configuration mode, where `show` does not work. One `exit` too many would close the socket. */
  async end(): Promise<void> {
    for (const daemon of this.#depth.keys()) {
      const vty = this.#vtys.get(daemon)!
      if (vty.isOpen) await vty.request('end')
    }
    this.#depth.clear()
  }

  #toTop(daemon: Daemon): string[] {
    const depth = this.#depth.get(daemon)
    return depth === undefined ? ['configure terminal'] : new Array<string>(depth).fill('exit')
  }
}

const isRouteMap = (path: readonly string[]): boolean =>
  path.length === 1 && path[0]!.startsWith('route-map ')

/**
 * Sends a route-map entry in one write. An entry without its match lines matches every route, even if only
 * until the next answer. One write is safe for route-maps alone: at the top FRR knows none of their words,
 * so after a rejected opener it rejects the lines as well.
 */
async function sendAtOnce(
  vty: Vty,
  openers: readonly string[],
  lines: readonly string[],
): Promise<GroupReplies> {
  const replies = await vty.pipeline([...openers, ...lines], isAccepted)
  const entry = replies.slice(0, openers.length)
  const rejectedEntry = entry.find((reply) => reply.status !== VTY_STATUS.success)
  if (rejectedEntry) return { rejectedEntry, replies: [] }
  return { replies: replies.slice(openers.length) }
}

export interface UnsendableLine {
  readonly daemon: Daemon
  readonly context: readonly string[]
  readonly line: string
  readonly text: string
}

/** Finds a line that must not reach FRR, because FRR would run something else. The caller then sends nothing at all. */
export function findUnsendable(tree: ConfigTree): UnsendableLine | undefined {
  for (const daemon of DAEMONS) {
    const found = unsendableIn(ownedBy(daemon, tree), [])
    if (!found) continue
    const { path, line } = found
    return { daemon, context: path, line, text: whyUnkeepable(line)! }
  }
  return undefined
}

function unsendableIn(
  { lines, contexts }: ConfigContext,
  path: readonly string[],
): PlacedLine | undefined {
  const openers = [...contexts.values()].map(({ opener }) => opener)
  const line = [...lines.values(), ...openers].find((line) => whyUnkeepable(line) !== undefined)
  if (line !== undefined) return { path, line }
  for (const context of contexts.values()) {
    const found = unsendableIn(context, [...path, context.opener])
    if (found) return found
  }
  return undefined
}

/** Ferrule must be able to remove the line as well. */
export const whyUnkeepable = (line: string): string | undefined => whyUnsendable(`no ${line}`)
