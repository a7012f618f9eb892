// Pure. Applies settings to the objects of manifests/. Without settings the result equals the manifests.
import assert from 'node:assert/strict'
import { parseImage, printImage } from './image.ts'
import { installKey, type KubeObject } from './kube-object.ts'
import {
  isEmptyValue,
  isItemNamed,
  type Json,
  type JsonMap,
  type ObjectEdit,
  type PathStep,
  printSpot,
  type Spot,
} from './places.ts'
import type { ImageSetting } from './setting.ts'
import { type InstallSettings, NAMESPACE, SETTINGS } from './settings.ts'

/** Keeps the order of `base`, in which the objects can be applied. */
export function buildObjects(
  base: readonly KubeObject[],
  settings: InstallSettings,
  table = SETTINGS,
): KubeObject[] {
  const objects: Objects = new Map(
    base.map((object) => [installKey(object), structuredClone(object) as JsonMap]),
  )
  const edits = table.flatMap((setting) => {
    const written = valueAt(settings, setting.path)
    // A default changes nothing, also where it is 0.
    const given = written === setting.initial ? undefined : written
    return setting.edits.map((edit) => ({ edit, given, value: given ?? setting.initial }))
  })
  for (const { edit, given } of edits) {
    const isLater = edit.do === 'keep' || edit.do === 'merge'
    if (!isLater && given !== undefined) applyEdit(objects, edit, given as Json)
  }
  // Removals come after the edits above, so that every edit still finds its spot.
  for (const { edit, value } of edits) {
    if (edit.do === 'keep' && !isKept(edit.unless, value)) removeAt(objects, edit.at)
  }
  // Merges come last: a label that a user sets stays, also where a removal took the default one.
  for (const { edit, given } of edits) {
    if (edit.do === 'merge' && given !== undefined) applyEdit(objects, edit, given as Json)
  }
  const { namespace = NAMESPACE } = settings
  return [...objects.values()].map((object) => moveTo(namespace, object) as unknown as KubeObject)
}

type Objects = Map<string, JsonMap>

const isKept = (unless: string | true | undefined, value: unknown): boolean =>
  unless === undefined ? !isEmptyValue(value) : value !== unless

function valueAt(settings: InstallSettings, path: readonly string[]): unknown {
  let value: unknown = settings
  for (const key of path) value = (value as Record<string, unknown> | undefined)?.[key]
  return value
}

function applyEdit(objects: Objects, edit: ObjectEdit, value: Json): void {
  const places = locate(objects, edit.at)
  const isObjectGone = edit.do === 'merge' && keysOfObjects(objects, edit.at.object).length === 0
  assert(places.length > 0 || isObjectGone, `manifests/ have nothing at ${printSpot(edit.at)}`)
  for (const [holder, key] of places) {
    const result = edited(holder[key], edit, value)
    if (result !== undefined) holder[key] = result
  }
}

function edited(before: Json | undefined, edit: ObjectEdit, value: Json): Json | undefined {
  // An empty setting changes nothing. But 0 and false are values where they are not the default.
  if (isEmptyValue(value) && value !== 0 && value !== false) return before
  switch (edit.do) {
    case 'set':
      return edit.as ? edit.as(String(value)) : value
    case 'merge':
      return edit.baseWins ? merged(value, before) : merged(before, value)
    case 'append':
      return [...((before as Json[]) ?? []), ...(value as Json[])]
    case 'insert': {
      const [items, item] = [(before as Json[]) ?? [], edit.as(String(value))]
      return items.includes(item) ? items : [...items, item]
    }
    case 'image':
      return withImage(before as JsonMap, value as ImageSetting)
    case 'keep':
      return before
  }
}

function withImage(container: JsonMap, { pullPolicy, ...setting }: ImageSetting): JsonMap {
  const given = Object.fromEntries(Object.entries(setting).filter(([, value]) => value))
  const written = String(container.image ?? container.value)
  // The digest in the manifest belongs to another image, so a new repository or tag drops it.
  const { digest: _, ...before } = parseImage(written)
  const image = isEmptyValue(given) ? written : printImage({ ...before, ...given })
  if ('value' in container) return { ...container, value: image }
  return { ...container, image, ...(pullPolicy && { imagePullPolicy: pullPolicy }) }
}

/** Merges maps key by key, to any depth. For other values `second` wins. */
function merged(first: Json | undefined, second: Json | undefined): Json {
  if (!isJsonMap(first) || !isJsonMap(second)) return (second ?? first)!
  const all = { ...first }
  for (const [key, value] of Object.entries(second)) all[key] = merged(first[key], value)
  return all
}

const isJsonMap = (value: Json | undefined): value is JsonMap =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

type Holder = Record<string | number, Json>

/** Maps and lists that hold the spot, each with the key or index. Only the last key may be missing yet. */
function locate(objects: Objects, { object, path }: Spot): [Holder, string | number][] {
  const last = path.at(-1)
  if (last === undefined) return []
  let parents = keysOfObjects(objects, object).map((key) => objects.get(key) as Json)
  for (const step of path.slice(0, -1)) {
    parents = parents.flatMap((parent) =>
      keysAt(parent, step).map((key) => (parent as Holder)[key]!),
    )
  }
  return parents.flatMap((parent) =>
    (typeof last === 'string' && isJsonMap(parent) ? [last] : keysAt(parent, last)).map(
      (key): [Holder, string | number] => [parent as Holder, key],
    ),
  )
}

function keysOfObjects(objects: Objects, object: string): string[] {
  if (!object.endsWith('/*')) return objects.has(object) ? [object] : []
  return [...objects.keys()].filter((key) => key.startsWith(object.slice(0, -1)))
}

function keysAt(value: Json, step: PathStep): (string | number)[] {
  if (typeof step === 'string') return isJsonMap(value) && step in value ? [step] : []
  if (!Array.isArray(value)) return []
  return [...value.keys()].filter((index) => isItemNamed(value[index], step.item))
}

/** Does nothing where another setting removed the spot already. */
function removeAt(objects: Objects, at: Spot): void {
  if (at.path.length === 0) {
    for (const key of keysOfObjects(objects, at.object)) objects.delete(key)
    return
  }
  for (const [holder, key] of locate(objects, at).toReversed()) {
    if (Array.isArray(holder)) holder.splice(key as number, 1)
    else delete holder[key]
  }
}

/** Replaces the namespace everywhere: in metadata, subjects of bindings, webhooks and alerts. */
function moveTo(namespace: string, value: Json): Json {
  if (namespace === NAMESPACE) return value
  if (typeof value === 'string') return moveText(namespace, value)
  if (Array.isArray(value)) return value.map((item) => moveTo(namespace, item))
  if (!isJsonMap(value)) return value
  return Object.fromEntries(
    Object.entries(value).map(([key, entry]) => [key, moveTo(namespace, entry)]),
  )
}

/**
 * Alerts contain the namespace as a label of a metric. Names of ClusterRoles contain it, too, but stay: a
 * cluster has one installation.
 */
const moveText = (namespace: string, text: string): string =>
  text === NAMESPACE
    ? namespace
    : text.replaceAll(`namespace="${NAMESPACE}"`, `namespace="${namespace}"`)
