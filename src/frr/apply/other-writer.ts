// Pure. Another program may write FRR's configuration again and again, such as an old frr-reload. Ferrule corrects that at once for
// the first times, and then after growing pauses: some lines reset sessions each time that they change.

import { placeWithoutSecrets } from '../../config/raw-text/masks.ts'
import { backoffMs } from '../../tasks/backoff.ts'
import { inSlotsOf, linesIn, type PrintedForm, treeOfLine } from '../diff/printed-forms.ts'
import type { PlacedLine } from '../syntax/placed-lines.ts'
import { type ConfigTree, equalTrees, parseTree, subtractTree } from '../syntax/tree.ts'

const AT_ONCE = 3
const PAUSE = { firstMs: 20_000, maxMs: 3_600_000 }
/** After such a time of peace the next change is the first one. */
const PEACE_MS = 600_000

export interface ForeignChange {
  /** FRR's lines whose correction has to wait, each with Ferrule's own. */
  readonly forms: readonly PrintedForm[]
  /** The same for people; a minus stands before missing lines. */
  readonly lines: readonly string[]
}

const NOTHING: ForeignChange = { forms: [], lines: [] }

export class OtherWriter {
  #corrections = 0
  #lastAt = Number.NEGATIVE_INFINITY

  /** `accepted` is what FRR ran after Ferrule's last change. */
  waiting(running: ConfigTree, accepted: ConfigTree, now: number): ForeignChange {
    if (now >= this.#lastAt + this.#pauseMs || equalTrees(running, accepted)) {
      return NOTHING
    }
    const added = linesIn(subtractTree(running, accepted)).filter(canWait)
    const missing = linesIn(subtractTree(accepted, running)).filter(canWait)
    const changed = missing
      .map(treeOfLine)
      .map((sent) => ({ sent, printed: inSlotsOf(sent, running) }))
    return {
      forms: [
        ...changed,
        ...added.map((line) => ({ sent: parseTree(''), printed: treeOfLine(line) })),
      ],
      lines: [...added.map(textOf), ...missing.map((line) => `- ${textOf(line)}`)],
    }
  }

  noteCorrection(now: number): void {
    const isPeace = now > this.#lastAt + this.#pauseMs + PEACE_MS
    this.#corrections = isPeace ? 1 : this.#corrections + 1
    this.#lastAt = now
  }

  get #pauseMs(): number {
    const waited = this.#corrections - AT_ONCE + 1
    return waited > 0 ? backoffMs(PAUSE, waited) : 0
  }
}

/** Route-maps and address families decide who hears which route, so they are always corrected at once. */
const canWait = ({ path, line }: PlacedLine): boolean =>
  line !== '' && !path.some((opener) => /^(route-map|address-family) /.test(opener))

const textOf = ({ path, line }: PlacedLine): string => placeWithoutSecrets(path, line)
