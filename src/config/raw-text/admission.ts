// Pure. Decides which version of each raw text is in force. This follows the admission of the objects, because the peers and
// advertisements in service decide which entries leak routes. So a new peer may end an old entry.
import type { Accepted, AcceptedObjects } from '../acceptance.ts'
import type { ConfigObjects } from '../objects.ts'
import type { Problem } from '../problem.ts'
import type { ServedObjects } from '../served-objects.ts'
import { textForFrr, warningsOnCommands } from './commands.ts'
import { AFTER_CLASSES, leakOf, peerMapOf } from './leaks.ts'
import { openEntries } from './open-entries.ts'
import { faultsOfText, type LeakCheck } from './rules.ts'
import { sectionLines, withoutSettings } from './sections.ts'
import { hasSettings, type LineFault, problemsOfLines, writtenTexts } from './texts.ts'

interface Admitted {
  readonly served: ServedObjects
  readonly accepted: AcceptedObjects
}

/**
 * A text that breaks a rule gives way to its last accepted version. Without one, it runs without the rejected lines if it can,
 * so that one line costs no filter. The rest of a FRRConfiguration counts. Returns the text of `bgpextras`.
 */
export function admitTexts(round: Admitted, extras: string, previous?: Accepted): string {
  return replaceTexts(round, extras, (written, name, leak) => {
    const text = textForFrr(written)
    if (faultsOfText(text, leak).length === 0) return { text }
    const before =
      name === undefined
        ? { text: previous?.config.extras ?? '' }
        : previous?.objects.FRRConfiguration.get(name)?.draft.raw
    const kept = validPart(before?.text ?? '', leak)
    return kept ? { ...before, text: kept } : { text: validPart(text, leak) }
  })
}

/** For texts that replace one that FRR rejects. The speaker must know what FRR gets, so each runs whole or not at all. */
export const readmitTexts = (round: Admitted, extras: string): string =>
  replaceTexts(round, extras, (text, _name, leak) => ({
    text: faultsOfText(text, leak).length === 0 ? text : '',
  }))

/** `name` is that of a FRRConfiguration. */
type TextChoice = (
  text: string,
  name: string | undefined,
  leak: LeakCheck,
) => { readonly text: string; readonly priority?: number }

function replaceTexts({ served, accepted }: Admitted, extras: string, choose: TextChoice): string {
  const texts = [extras, ...served.parts.values().map(({ raw }) => raw.text)]
  const leak: LeakCheck = (entry) => leakOf(entry, served, texts)
  for (const [name, { object, draft }] of accepted.FRRConfiguration) {
    const raw = { ...draft.raw, ...choose(draft.raw.text, name, leak) }
    if (raw.text === draft.raw.text) continue
    const part = { ...draft, raw }
    accepted.FRRConfiguration.set(name, { object, draft: part })
    served.parts.set(name, part)
  }
  return choose(extras, undefined, leak).text
}

/** The text without the lines that break a rule. Empty if the rest must not run alone, or has no setting. */
export function validPart(text: string, leak: LeakCheck = () => undefined): string {
  const rest = withoutSettings(
    text,
    faultsOfText(text, leak).flatMap(({ expendable = [] }) => expendable),
  )
  return hasSettings(rest) && faultsOfText(rest, leak).length === 0 ? rest : ''
}

export function problemsOfTexts({ served }: Admitted, objects: ConfigObjects): Problem[] {
  const written = writtenTexts(objects)
  const texts = written.map(({ text }) => text)
  const leak: LeakCheck = (entry) => leakOf(entry, served, texts)
  return written.flatMap(({ ref, text }) =>
    problemsOfLines(ref, faultsOfText(textForFrr(text), leak)),
  )
}

/** Skipped commands, and open entries that take the place of Ferrule's. Such an entry may have a problem as well. */
export function warningsOnTexts(objects: ConfigObjects): Problem[] {
  return writtenTexts(objects).flatMap(({ ref, text }) => {
    const maps = new Set(objects.BGPPeer?.map(({ spec }) => peerMapOf(spec, 'out')))
    const open = openEntries(sectionLines(textForFrr(text)))
      .filter(({ map, number }) => maps.has(map) && number < AFTER_CLASSES)
      .map(({ map, lines }): LineFault => {
        const message = `this entry of ${map} lets every route pass, without the attributes of advertisements and drains; add "on-match next" to an entry below 10, or "match ip address prefix-list NAME"`
        return { line: lines[0]!.line, code: 'raw-open-entry', message, severity: 'warning' }
      })
    return problemsOfLines(ref, [...warningsOnCommands(text), ...open])
  })
}
