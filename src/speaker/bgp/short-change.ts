// The difference between two versions of frr.conf without the routes that both have. Exact, because FRR's commands for a
// route depend only on the lines about this route, as long as everything else is the same.
import { listChange } from '../../config/incremental/sorted-lists.ts'
import type { ShortChange } from '../../frr/apply/apply.ts'
import type { ConfFrame } from '../../render/frr-conf.ts'
import type { FrrModel } from '../../render/model.ts'
import { renderConfFrame } from '../../render/templates.ts'

export interface RenderedModel {
  readonly model: FrrModel
  /** See `numberClasses`. */
  readonly numbers: ReadonlyMap<string, number>
  readonly text: string
  /** The pieces of the text. Absent when its lines were changed afterwards. */
  readonly source?: { readonly frame: ConfFrame; readonly parts: readonly string[] }
}

export function renderModel(model: FrrModel, numbers: RenderedModel['numbers']): RenderedModel {
  const frame = renderConfFrame(model, numbers)
  const parts = frame.partsWith(model.routers.map(({ networks }) => networks))
  // `join` would copy all parts. A sum only refers to them, until somebody reads it.
  const text = parts.reduce((sum, part) => sum + part, '')
  return { model, numbers, text, source: { frame, parts } }
}

/** Undefined when more than routes differs. */
export function shortChange(
  before: RenderedModel | undefined,
  after: RenderedModel,
): ShortChange | undefined {
  if (!before || !after.source) return undefined
  const { frame, parts } = after.source
  if (frame.text !== before.source?.frame.text) return undefined
  const [old, now] = [before.model.routers, after.model.routers]
  const changes = now.map(({ networks }, at) => listChange(old[at]!.networks, networks))
  return {
    since: before.text,
    before: frame.partsWith(changes.map(({ gone }) => gone)).join(''),
    after: frame.partsWith(changes.map(({ fresh }) => fresh)).join(''),
    parts,
  }
}
