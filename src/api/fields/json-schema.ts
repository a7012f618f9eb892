// Pure. Translates zod schemas into JSON schemas: complete ones for the reference pages, and "structural" ones for
// CRDs, which allow less. Separate from `crd.ts`, because nothing here depends on a kind.
//
// Keys that a schema may have in `.meta`, besides those of JSON schema:
//   title   the name of the type on the pages, such as `duration` or `LabelSelector`
//   crd     keys with another value in the CRD than in the parser; null removes a key
//   x-kubernetes-*   copied into the CRD
import assert from 'node:assert/strict'
import * as z from 'zod'

export interface JsonSchema {
  readonly title?: string
  readonly description?: string
  readonly type?: string
  readonly format?: string
  readonly default?: unknown
  readonly enum?: readonly string[]
  readonly pattern?: string
  readonly minimum?: number
  readonly maximum?: number
  readonly minLength?: number
  readonly maxLength?: number
  readonly minItems?: number
  readonly maxItems?: number
  readonly anyOf?: readonly JsonSchema[]
  readonly items?: JsonSchema
  readonly properties?: Readonly<Record<string, JsonSchema>>
  readonly additionalProperties?: false | JsonSchema
  readonly required?: readonly string[]
  readonly crd?: Readonly<Record<string, unknown>>
  readonly 'x-kubernetes-int-or-string'?: true
  readonly 'x-kubernetes-list-type'?: 'atomic' | 'map'
  readonly 'x-kubernetes-list-map-keys'?: readonly string[]
  readonly 'x-kubernetes-map-type'?: 'atomic'
  readonly 'x-kubernetes-preserve-unknown-fields'?: true
  readonly 'x-kubernetes-validations'?: readonly CelRule[]
}

export interface CelRule {
  readonly message: string
  /** A CEL expression for the same sentence with the user's values. */
  readonly messageExpression?: string
  readonly rule: string
  /** The wrong field, relative to the schema with the rule. */
  readonly fieldPath?: string
}

/** The schema of the text that a user may write. */
export function jsonSchemaOf(schema: z.ZodType): JsonSchema {
  return z.toJSONSchema(schema, {
    target: 'openapi-3.0',
    // `input` is the written text, `output` would be the parsed values.
    io: 'input',
    reused: 'inline',
    // JSON schema has no bigint. Its schema names a type in `.meta`, and `structuralSchemaOf` fails if that is missing.
    unrepresentable: 'any',
    // JavaScript escapes slashes in the text of a pattern; other languages need no escape.
    override: ({ jsonSchema }) => {
      if (jsonSchema.pattern) jsonSchema.pattern = jsonSchema.pattern.replaceAll('\\/', '/')
    },
  }) as JsonSchema
}

// In the order of the generated files. An unknown key is a misspelling and fails.
const CRD_KEYS = [
  'description',
  'type',
  'format',
  'default',
  'enum',
  'pattern',
  'minimum',
  'maximum',
  'minLength',
  'maxLength',
  'minItems',
  'maxItems',
  'anyOf',
  'items',
  'properties',
  'additionalProperties',
  'required',
  'x-kubernetes-int-or-string',
  'x-kubernetes-list-map-keys',
  'x-kubernetes-list-type',
  'x-kubernetes-map-type',
  'x-kubernetes-preserve-unknown-fields',
  'x-kubernetes-validations',
] as const satisfies readonly (keyof JsonSchema)[]
const KNOWN: ReadonlySet<string> = new Set([...CRD_KEYS, 'title', 'crd'])

/** Translates a schema into the form that the API server accepts. `path` is for the message of a failed assertion. */
export function structuralSchemaOf(schema: JsonSchema, path: string): JsonSchema {
  const node: Record<string, unknown> = { ...schema, ...ofItsKind(schema, path), ...schema.crd }
  for (const key of Object.keys(node)) assert(KNOWN.has(key), `${path}: "${key}" in a schema`)
  const entries = CRD_KEYS.map((key) => [key, node[key]] as const)
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined && value !== null))
}

function ofItsKind(schema: JsonSchema, path: string): JsonSchema | Record<string, undefined> {
  // The API server accepts exactly this union, without limits.
  if (schema['x-kubernetes-int-or-string']) {
    return { anyOf: [{ type: 'integer' }, { type: 'string' }] }
  }
  assert(schema.type, `${path}: a schema without a type (a union or an unknown) is not structural`)
  assert(!schema.anyOf, `${path}: a union is not structural; write optional fields and a CEL rule`)
  return {
    default: isZero(schema.default) ? undefined : schema.default,
    minimum: schema.minimum === Number.MIN_SAFE_INTEGER ? undefined : schema.minimum,
    maximum: schema.maximum === Number.MAX_SAFE_INTEGER ? undefined : schema.maximum,
    items: schema.items && structuralSchemaOf(schema.items, `${path}[]`),
    properties: propertiesOf(schema, path),
    additionalProperties: valuesOf(schema, path),
  }
}

// Leaves out defaults that mean the same as a missing field. The API server would store them in every object, and
// they would appear in every diff. A rule such as `self == oldSelf` would also forbid the first change.
const isZero = (value: unknown) =>
  value === 0 ||
  value === false ||
  value === '' ||
  (typeof value === 'object' && value !== null && Object.keys(value).length === 0)

function propertiesOf({ properties = {} }: JsonSchema, path: string) {
  const entries = Object.entries(properties)
  if (entries.length === 0) return undefined
  return Object.fromEntries(
    entries.map(([name, field]) => [name, structuralSchemaOf(field, `${path}.${name}`)]),
  )
}

// `z.strictObject` forbids other properties. The API server removes them anyway, and rejects a schema with both this
// key and `properties`. Ferrule's parser still reports them.
function valuesOf(schema: JsonSchema, path: string) {
  const { additionalProperties: values, 'x-kubernetes-preserve-unknown-fields': isFree } = schema
  return values && !isFree ? structuralSchemaOf(values, `${path}.*`) : undefined
}
