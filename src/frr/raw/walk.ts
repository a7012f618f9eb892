// Gives FRR a raw text once, from its first line on, and measures the effect of each line. Separate from raw-text.ts, which
// undoes the effects that the text no longer has.
import { isAccepted, reasonOf } from '../daemons/send.ts'
import type { PlacedLine } from '../syntax/placed-lines.ts'
import { factOf, holds, isEmptyEffect, keyOf, type LineEffect, shownPart } from './effects.ts'
import { type RawRejection, whyStray } from './screen.ts'
import type { LineOutcome, Shell } from './shell.ts'
import { isExit, type RawLine } from './split.ts'

export interface WalkFailure extends RawRejection {
  readonly context: readonly string[]
  /** No daemon knows the line. Otherwise FRR may take it later. */
  readonly isUnknown: boolean
}

/** `vtysh -f` holds this lock of mgmtd, for example while FRR starts. */
const LOCKED =
  /lock(ed)?\b.*\b(DS|datastore|candidate|running)|(DS|datastore|configuration).* locked/i

export class Walk {
  readonly #shell: Shell
  readonly #effects: Map<string, LineEffect>
  /** The keys of the lines that FRR took, in the order of the text. */
  readonly reached = new Set<string>()
  /** Lines that leave a context in which the text does not stand. */
  readonly idle: number[] = []
  /** The line that FRR is getting. */
  current: PlacedLine | undefined

  /** Adds to `effects` line by line, so that they are complete also when a daemon ends. */
  constructor(shell: Shell, effects: Map<string, LineEffect>) {
    this.#shell = shell
    this.#effects = effects
  }

  /** Stops at the first line that FRR rejects. */
  async through(lines: readonly RawLine[]): Promise<WalkFailure | undefined> {
    await this.#shell.rewind()
    for (const raw of lines) {
      this.current = { path: this.#shell.path, line: raw.line }
      const failure = await (isExit(raw.line) ? this.#exit(raw) : this.#take(raw, this.current))
      if (failure) return failure
    }
    this.current = undefined
    return undefined
  }

  async #exit({ at, line }: RawLine): Promise<undefined> {
    const isIdle = this.#shell.path.length === 0 || (await this.#shell.run(line)).syntaxError
    if (isIdle) this.idle.push(at)
  }

  async #take(raw: RawLine, here: PlacedLine): Promise<WalkFailure | undefined> {
    const shell = this.#shell
    const known = this.#effects.get(keyOf(here))
    // Some lines reset a session each time that FRR gets them.
    if (known && !isEmptyEffect(known) && holds(known, shell))
      return void this.reached.add(known.key)
    const stray = whyStray(raw.line, () => shell.facts)
    if (stray) return { ...raw, context: here.path, text: stray, isUnknown: false }
    const outcome = await shell.run(raw.line)
    const { placed, replies, syntaxError } = outcome
    if (syntaxError) return { ...raw, context: here.path, text: syntaxError, isUnknown: true }
    await this.#measure(outcome)
    for (const [daemon, reply] of replies) {
      // FRR rejects some lines because it has them already.
      if (isAccepted(reply, raw.line) || shell.has(factOf(daemon, placed))) continue
      const text = reasonOf({ step: here, reply })
      if (daemon === 'mgmtd' && LOCKED.test(text)) throw new Error(`mgmtd is busy: ${text}`)
      const context = placed.line === '' ? placed.path.slice(0, -1) : placed.path
      return { ...raw, context, text, isUnknown: false }
    }
    this.reached.add(keyOf(placed))
    return undefined
  }

  async #measure({ placed, replies }: LineOutcome): Promise<void> {
    const key = keyOf(placed)
    const change = await this.#shell.read(replies.keys())
    const asWritten = [...replies.keys()]
      .map((daemon) => factOf(daemon, placed))
      .filter((fact) => this.#shell.has(fact))
    const gone = new Set(change.removed)
    const replaced = [...(gone.size > 0 ? this.#effects.values() : [])].filter(
      (other) => other.key !== key && other.added.some((fact) => gone.has(fact)),
    )
    for (const fact of replaced.flatMap(({ added }) => added)) gone.delete(fact)
    const before = this.#effects.get(key)
    const effect = {
      key,
      added: [...new Set([...(before?.added ?? []), ...change.added, ...asWritten])],
      removed: [...new Set([...(before?.removed ?? []), ...gone])],
      needs: asWritten.length > 0 ? [] : replaced.map((other) => other.key),
    }
    // A daemon that was busy still has to get the line, so its part of the effect must not be forgotten.
    const isTaken = [...replies.values()].every((reply) => !LOCKED.test(reply.text))
    this.#effects.set(key, isTaken ? shownPart(effect, this.#shell) : effect)
  }
}
