// Reads the objects that Helm or kustomize print, in a form that compares with those of the operator.
import { parseAllDocuments } from 'yaml'
import { installKey, type KubeObject } from '../../../src/operator/kube-object.ts'

export function objectsIn(yaml: string): KubeObject[] {
  const documents = parseAllDocuments(yaml)
  const all = 'empty' in documents ? [] : documents
  return all.map((one) => one.toJS() as KubeObject | null).filter((one) => one !== null)
}

export const byKey = (objects: readonly KubeObject[]) =>
  new Map(objects.map((one): [string, unknown] => [installKey(one), normalized(one)]).toSorted())

/** Helm does not create the namespace, so the comparison with the chart ignores it. */
export const byHelm = (objects: readonly KubeObject[]) =>
  byKey(objects.filter(({ kind }) => kind !== 'Namespace'))

/**
 * Removes empty maps and lists, because the API server treats them like missing fields. Also removes the annotations
 * that only Helm uses.
 */
function normalized(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(normalized)
  if (typeof value !== 'object' || value === null) return value
  const entries = Object.entries(value)
    .filter(([key]) => !['helm.sh/resource-policy', 'ferrule.dev/parent-chart'].includes(key))
    .map(([key, one]) => [key, normalized(one)] as const)
  return Object.fromEntries(entries.filter(([key, one]) => KEPT_EMPTY.has(key) || !isEmpty(one)))
}

/** `emptyDir: {}` defines a volume, so it has a meaning although it is empty. */
const KEPT_EMPTY = new Set(['emptyDir'])
const isEmpty = (value: unknown) =>
  value === undefined ||
  value === null ||
  (typeof value === 'object' && Object.keys(value).length === 0)
