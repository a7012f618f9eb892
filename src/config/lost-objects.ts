// Pure. Compares the objects that the last speaker on a node served with those that this one serves. An upgrade or a rollback must
// not take an object away on one node after the other.
import type { RawObject } from '../api/kinds.ts'
import type { Accepted } from './acceptance.ts'
import { draftIn, textIn } from './frr-rejections.ts'
import { sameValue } from './incremental/same.ts'
import { OWN_KINDS } from './objects.ts'
import { refOf } from './parse.ts'
import { type Problem, refKey } from './problem.ts'
import { textForFrr } from './raw-text/commands.ts'
import { fieldOfText, splitLines } from './raw-text/texts.ts'

export interface Succession {
  /** The speaker that stored the objects differs from this one in version, settings or FRR. */
  readonly isRollout: boolean
  /** The stored objects, as far as this version accepts them. */
  readonly acceptedBefore: () => Accepted
  /** The versions that this speaker accepts. */
  readonly accepted: Accepted
  /** Those of them that FRR took. */
  readonly served: Accepted
  /** Of this node, with FRR's rejections. */
  readonly problems: readonly Problem[]
}

export interface LostObject {
  readonly stored: RawObject
  /** Undefined while FRR has yet to answer about the present version of the object. */
  readonly problem: Problem | undefined
}

/** An object that is deleted or corrected has no problem, and is not lost. */
export function lostObjects(all: readonly RawObject[], succession: Succession): LostObject[] {
  const { isRollout, accepted, served, problems } = succession
  const byObject = Map.groupBy(problems, refKey)
  const lost = all.flatMap((stored): LostObject[] => {
    const ref = refOf(stored)
    const field = lostField(stored, served)
    if (field === undefined) return []
    const problem = byObject.get(refKey(ref))?.find(({ path }) => path.startsWith(field))
    if (!problem && sameValue(draftIn(accepted, ref), draftIn(served, ref))) return []
    return [{ stored, problem }]
  })
  if (isRollout || lost.length === 0) return lost
  // If this version accepts the stored object, an edit or the node has caused the loss, and no rollout spreads it.
  const before = succession.acceptedBefore()
  return lost.filter(({ stored }) => lostField(stored, before) !== undefined)
}

/** Empty for the whole object. Undefined when a version of the object is in force, with the stored raw text. */
function lostField(stored: RawObject, now: Accepted): string | undefined {
  const ref = refOf(stored)
  if (OWN_KINDS.some((kind) => kind === ref.kind) && !draftIn(now, ref)) return ''
  const { data, spec } = stored as {
    data?: { extras?: unknown }
    spec?: { raw?: { rawConfig?: unknown } }
  }
  const text = ref.kind === 'ConfigMap' ? data?.extras : spec?.raw?.rawConfig
  if (typeof text !== 'string' || text === '') return undefined
  const linesOf = (some: string) => new Set(splitLines(some).map(({ words }) => words.join(' ')))
  const isKept = linesOf(textForFrr(text)).isSubsetOf(linesOf(textIn(now, ref) ?? ''))
  return isKept ? undefined : fieldOfText(ref)
}
