// The mistakes of test/malformed as objects that can exist in one cluster together, each with its own name, and the
// valid objects that some of the mistakes need.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseAllDocuments } from 'yaml'
import type { RawObject } from '../../../src/api/kinds.ts'
import { MISTAKES } from '../../malformed/rejections.ts'

const MALFORMED = join(import.meta.dirname, '../../malformed')
/** A label of all these objects, by which the test deletes them. */
export const LABEL = 'ferrule.test/wrong'
/** Objects of a version that only the webhook converts. No webhook answers here. */
const CONVERTED = /^peer-v1beta1-/
/** An unknown field is no mistake of an object that the API server has stored. */
const UNKNOWN_FIELD = /-(unknown-field|ttl-misspelt|many-mistakes)$/
/** Names that several inputs use. */
const SHARED: ReadonlySet<unknown> = new Set(['wrong', 'router', 'elsewhere'])

const documentsIn = (path: string): RawObject[] =>
  parseAllDocuments(readFileSync(join(MALFORMED, path), 'utf8')).map((one) => one.toJSON())

export function goodObjects(): RawObject[] {
  return documentsIn('good/network.yaml')
}

/** Returns the objects in the order of the inputs. `beside` are valid, and mistakes refer to them. */
export function wrongObjects(): { readonly wrong: RawObject[]; readonly beside: RawObject[] } {
  const objects = MISTAKES.filter(
    (name) => !CONVERTED.test(name) && !UNKNOWN_FIELD.test(name),
  ).flatMap((name) =>
    documentsIn(`inputs/${name}.yaml`).map((one) => labelled(withUniqueNames(one, name))),
  )
  const { true: wrong = [], false: beside = [] } = Object.groupBy(objects, (one) =>
    isWrong(one) ? 'true' : 'false',
  )
  return { wrong, beside }
}

/** No rule applies to Secrets, and the first of two equal aliases is valid. */
const isWrong = ({ kind, metadata }: RawObject): boolean =>
  kind !== 'Secret' && !(kind === 'Community' && metadata.name === 'other')

/** Replaces shared names by the name of the input, everywhere in the object. */
function withUniqueNames<T>(value: T, name: string): T {
  if (SHARED.has(value)) return name as T
  if (Array.isArray(value)) return value.map((one) => withUniqueNames(one, name)) as T
  if (typeof value !== 'object' || value === null) return value
  return Object.fromEntries(
    Object.entries(value).map(([key, one]) => [key, withUniqueNames(one, name)]),
  ) as T
}

function labelled(object: RawObject): RawObject {
  return { ...object, metadata: { ...object.metadata, labels: { [LABEL]: 'true' } } } as RawObject
}

/** YAML documents that contain JSON. In plain YAML, kubectl would read the text `yes` as true. */
export const toYaml = (objects: readonly RawObject[]): string =>
  objects.map((one) => `---\n${JSON.stringify(one)}\n`).join('')
