// Pure. Finds the origin of a line that FRR rejected, and decides which of the objects behind that line give way.
import type { Accepted } from '../../config/acceptance.ts'
import type { BgpAd } from '../../config/config.ts'
import { draftIn, RAW_CONFIG, type RejectedVersion } from '../../config/frr-rejections.ts'
import { sameValue } from '../../config/incremental/same.ts'
import { type HomeNamespaces, homeNamespaceOf } from '../../config/objects.ts'
import { splitConf } from '../../frr/raw/split.ts'
import { type ContextKind, openerOf } from '../../frr/syntax/grammar.ts'
import { type PlacedLine, readLines } from '../../frr/syntax/placed-lines.ts'
import { settingOf } from '../../frr/syntax/tree.ts'
import type { FrrModel } from '../../render/model.ts'
import type { LineOrigin, TracedConf } from '../../render/origins.ts'
import type { FrrRejection } from './rejection-problems.ts'

/**
 * `template`: a line of Ferrule's own that FRR can do without. `absent`: the configuration does not have the line, as with a
 * command that removes something.
 */
export function originOf(
  { context, line, rawAt }: Pick<FrrRejection, 'context' | 'line' | 'rawAt'>,
  { text, origins }: TracedConf,
): LineOrigin | 'template' | 'absent' {
  const { own } = splitConf(text)
  if (rawAt !== undefined) {
    const at = own.split('\n').length - 1 + rawAt
    return { ...origins[at]!, line: at - origins.indexOf(origins[at]) + 1 }
  }
  const kind = context.reduce<ContextKind>(
    (around, opener) => openerOf(around, opener)!.kind,
    'file',
  )
  const wanted = [...context, line].join('\n')
  // FRR got the line in its own spelling.
  const isRejected = ({ path, line: written }: PlacedLine): boolean =>
    [...path, ...(written === '' ? [] : [settingOf(kind, written).line])].join('\n') === wanted
  const found = readLines(own).find(isRejected)
  return found ? (origins[found.at] ?? 'template') : 'absent'
}

export interface BlameContext {
  readonly namespaces: HomeNamespaces
  /** The objects of the configuration that FRR rejected. */
  readonly sent: Accepted
  /** The objects that FRR took last. */
  readonly taken: Accepted | undefined
}

/** Empty for a route that only Services announce. */
export function versionsBehind(origin: LineOrigin, context: BlameContext): RejectedVersion[] {
  const { kind, names, field } = origin
  // A FRRConfiguration goes first, because its additions are the smaller loss.
  const parts = origin.parts.toSorted().map((name) => versionOf(context, 'FRRConfiguration', name))
  if (parts.length > 0) return newOrAll(parts, (part) => isNew(part, context)).slice(-1)
  if (kind === 'route') return []
  if (kind !== 'BGPAdvertisement') return names.map((name) => versionOf(context, kind, name, field))
  const { sent, taken } = context
  const adding = names.filter((name) => addsTo(adIn(sent, name)!, field))
  const isNewAd = (name: string) => !sameValue(adIn(sent, name), adIn(taken, name))
  const name = newOrAll(adding.length > 0 ? adding : names, isNewAd).at(-1)!
  // A legacy pool has its advertisements itself: they are named `POOL[INDEX]`.
  const [, pool, index] = /^(.*)(\[\d+\])$/.exec(name) ?? []
  if (pool === undefined) return [versionOf(context, kind, name, field)]
  const inPool = [`bgpAdvertisements${index}`, field].filter(Boolean).join('.')
  return [versionOf(context, 'AddressPool', pool, inPool)]
}

/** For a line without an origin: the raw texts that FRR has not taken before, or else all of them. */
export function rawTextsOf({ extras, texts }: FrrModel, context: BlameContext): RejectedVersion[] {
  const all = [
    ...(extras === '' ? [] : [versionOf(context, 'ConfigMap', 'bgpextras')]),
    ...texts.map(({ part }) => versionOf(context, 'FRRConfiguration', part, RAW_CONFIG)),
  ]
  return newOrAll(all, (version) => isNew(version, context))
}

const versionOf = (
  { namespaces, sent }: BlameContext,
  kind: string,
  name: string,
  field = '',
): RejectedVersion => ({
  ref: { kind, namespace: homeNamespaceOf(kind, namespaces), name },
  field,
  sent,
})

const isNew = ({ ref }: RejectedVersion, { sent, taken }: BlameContext): boolean =>
  !sameValue(draftIn(sent, ref), draftIn(taken, ref))

const newOrAll = <T>(suspects: readonly T[], isNew: (suspect: T) => boolean): T[] =>
  suspects.some(isNew) ? suspects.filter(isNew) : [...suspects]

const adIn = (accepted: Accepted | undefined, name: string): BgpAd | undefined =>
  accepted?.config.pools.flatMap(({ bgp }) => bgp).find((ad) => ad.name === name)

function addsTo(ad: BgpAd, field: string): boolean {
  const value = ad[field as keyof BgpAd]
  return Array.isArray(value) ? value.length > 0 : Boolean(value)
}
