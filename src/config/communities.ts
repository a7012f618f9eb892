// Pure. Resolves the communities of an advertisement. Each entry is a value, an alias from a Community object, or
// the name of a Community object, which stands for all its values.

import {
  type CommunitySpec,
  type CommunityValue,
  compareCommunities,
  isCommunity,
  parseCommunity,
} from '../api/specs/community.ts'
import { didYouMean } from './nearest.ts'
import { type ObjectRef, type Problem, problemAt } from './problem.ts'

/**
 * The limits of one route, measured on FRR 8.4, 10.3 and 10.7. FRR takes 252 values in one command, and loses a command of
 * more than 3,583 bytes. All attributes of a route must fit into one BGP message of 4,096 bytes: instead of a larger one FRR
 * sends nothing, and the session ends. The rest is for the other attributes.
 */
const VALUES_MAX = 252
const TEXT_BYTES_MAX = 3500
const MESSAGE_BYTES_MAX = 3800

export const COMMUNITY_LIMIT =
  'a route can carry 252 communities of each kind, and only 106 large ones if their numbers are long'

/** Whether one route can carry all of these communities. They may contain duplicates. */
export function fitOnRoute(communities: Iterable<CommunityValue>): boolean {
  const byKind = { standard: new Set<string>(), large: new Set<string>() }
  for (const { kind, text } of communities) byKind[kind].add(text)
  const isSendable = (texts: ReadonlySet<string>) =>
    texts.size <= VALUES_MAX && [...texts].join(' ').length <= TEXT_BYTES_MAX
  const messageBytes = 4 * byKind.standard.size + 12 * byKind.large.size
  return (
    isSendable(byKind.standard) && isSendable(byKind.large) && messageBytes <= MESSAGE_BYTES_MAX
  )
}

export interface CommunityDraft extends CommunitySpec {
  readonly name: string
}

export interface CommunityNames {
  /** Alias → value, and the object that defines it. */
  readonly aliases: Map<string, { readonly value: CommunityValue; readonly owner: string }>
  /** Name of a Community object → all its values. */
  readonly objects: Map<string, readonly CommunityValue[]>
}

export const noCommunityNames = (): CommunityNames => ({ aliases: new Map(), objects: new Map() })

/** An alias must be unique among all Community objects. */
export function aliasConflicts(
  names: CommunityNames,
  ref: ObjectRef,
  spec: CommunitySpec,
): Problem[] {
  return spec.communities.flatMap(({ name }, index) => {
    const owner = names.aliases.get(name)?.owner
    if (owner === undefined) return []
    const message = `duplicate definition of community "${name}": Community "${owner}" defines it already; give one of them another name`
    return [problemAt(ref, `spec.communities[${index}].name`, 'duplicate', message)]
  })
}

export function addCommunity(names: CommunityNames, draft: CommunityDraft): void {
  const { name: owner, communities } = draft
  for (const { name, value } of communities) names.aliases.set(name, { value, owner })
  const values = communities.map((community) => community.value)
  names.objects.set(owner, values)
}

/**
 * Returns the values, sorted and without duplicates. `path` is the field with the list. The problem of an unknown
 * name is transient, because the Community may be created later.
 */
export function resolveCommunities(
  names: CommunityNames,
  at: { readonly ref: ObjectRef; readonly path: string },
  written: readonly string[],
): { values: readonly CommunityValue[]; problems: Problem[] } {
  const byText = new Map<string, CommunityValue>()
  const problems: Problem[] = []
  written.forEach((text, index) => {
    const values = valuesOf(names, text)
    if (!('message' in values)) {
      for (const value of values) byText.set(`${value.kind} ${value.text}`, value)
      return
    }
    const path = `${at.path}[${index}]`
    problems.push({ ...problemAt(at.ref, path, values.code, values.message), ...values.transient })
  })
  if (!fitOnRoute(byText.values())) {
    const message = `${byText.size} communities are too many: ${COMMUNITY_LIMIT}; remove some`
    problems.push(problemAt(at.ref, at.path, 'too-many-communities', message))
  }
  return { values: [...byText.values()].sort(compareCommunities), problems }
}

function valuesOf(names: CommunityNames, text: string) {
  const alias = names.aliases.get(text)
  if (alias) return [alias.value]
  const parsed = parseCommunity(text)
  if (isCommunity(parsed)) return [parsed]
  if (parsed.wrong === 'value') return { code: 'invalid-community', message: parsed.message }
  const object = names.objects.get(text)
  if (object) return object
  const guess = didYouMean(text, [...names.aliases.keys(), ...names.objects.keys()])
  const remedy = guess || '; create a Community with this alias, or write A:B or large:A:B:C'
  const message = `${parsed.message} is neither a value nor the name of a known community${remedy}`
  return { code: 'unknown-community', message, transient: { transient: true } as const }
}
