// Pure. Takes over objects that MetalLB or a person installed. Server-side apply removes a field only when
// its manager stops naming it, so fields of an earlier manager, even a whole container of MetalLB's, would
// stay for ever. The operator therefore rewrites managedFields so that it owns these fields itself; its
// next apply then removes all that it does not name.
import type { FieldTree, InstalledObject, ManagedFields } from './kube-object.ts'

/** The name that MetalLB's operator applies under, so Ferrule owns the fields of that operator at once. */
export const FIELD_MANAGER = 'metallb-operator'

/** Writes computed values, not what a user configured. */
const COMPUTING_MANAGERS: ReadonlySet<string> = new Set(['kube-controller-manager'])

/**
 * The new managedFields, or undefined when no other manager owns a field. Deleting the objects and creating them again
 * would take all addresses away at once.
 */
export function takeOverFields({
  apiVersion,
  kind,
  metadata,
}: InstalledObject): ManagedFields[] | undefined {
  const entries = metadata.managedFields ?? []
  // Fields of another API version may have other names, so they stay as they are.
  const isConfiguration = (item: ManagedFields) =>
    !item.subresource &&
    item.apiVersion === apiVersion &&
    !COMPUTING_MANAGERS.has(item.manager ?? '')
  const isOwn = ({ manager, operation }: ManagedFields) =>
    manager === FIELD_MANAGER && operation === 'Apply'
  const configuration = entries.filter(isConfiguration)
  const own = configuration.filter(isOwn)
  const foreign = configuration
    .filter((item) => !isOwn(item))
    .map((entry) => ({ entry, ...splitFields(entry.fieldsV1 ?? {}, kind) }))
  if (foreign.every(({ taken }) => isEmptyTree(taken))) return undefined
  const fields = [...own.map(({ fieldsV1 = {} }) => fieldsV1), ...foreign.map(({ taken }) => taken)]
  return [
    ...entries.filter((entry) => !isConfiguration(entry)),
    ...foreign
      .filter(({ left }) => !isEmptyTree(left))
      .map(({ entry, left }) => ({ ...entry, fieldsV1: left })),
    {
      manager: FIELD_MANAGER,
      operation: 'Apply',
      apiVersion,
      fieldsType: 'FieldsV1',
      fieldsV1: fields.reduce(unionOfTrees, {}),
    },
  ]
}

/** Names for the log. */
export function formerManagers({ metadata }: InstalledObject): string[] {
  const entries = (metadata.managedFields ?? []).filter(({ subresource }) => !subresource)
  const managers = entries.map(({ manager = '' }) => manager)
  return [...new Set(managers.filter((name) => !COMPUTING_MANAGERS.has(name)))].sort()
}

/**
 * `left` stays with its manager: labels and annotations of the object, which other tools set for their own
 * purposes, and the keys of a Secret. `taken` goes to the operator, but without `caBundle`: the controller
 * fills it in, so no manager may own it and remove it.
 */
function splitFields(fields: FieldTree, kind: string): { taken: FieldTree; left: FieldTree } {
  const isLeft = (key: string) => key === 'f:metadata' || (kind === 'Secret' && key === 'f:data')
  const only = (wanted: boolean) =>
    Object.fromEntries(Object.entries(fields).filter(([key]) => isLeft(key) === wanted))
  return { taken: withoutCaBundles(only(false)), left: only(true) }
}

const withoutCaBundles = (tree: FieldTree): FieldTree =>
  Object.fromEntries(
    Object.entries(tree)
      .filter(([key]) => key !== 'f:caBundle')
      .map(([key, entry]) => [key, withoutCaBundles(entry)]),
  )

function unionOfTrees(fieldTree: FieldTree, other: FieldTree): FieldTree {
  const all: Record<string, FieldTree> = { ...fieldTree }
  for (const [key, tree] of Object.entries(other)) {
    // A field may be called `[object Object]`.
    const known = Object.hasOwn(all, key) ? all[key] : undefined
    all[key] = known ? unionOfTrees(known, tree) : tree
  }
  return all
}

const isEmptyTree = (tree: FieldTree): boolean => Object.keys(tree).length === 0
