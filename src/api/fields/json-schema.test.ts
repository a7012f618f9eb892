import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as z from 'zod'
import { jsonSchemaOf, structuralSchemaOf } from './json-schema.ts'

const crdOf = (schema: z.ZodType) => structuralSchemaOf(jsonSchemaOf(schema), 'Kind spec')

for (const [name, schema, expected] of [
  ['the bounds of safe integers are left out', z.int(), { type: 'integer' }],
  ['other bounds are kept', z.int().min(1).max(9), { type: 'integer', minimum: 1, maximum: 9 }],
  ['a default is kept', z.int().default(179), { type: 'integer', default: 179 }],
  ['a default that is the zero value is left out', z.int().default(0), { type: 'integer' }],
  [
    'a default that is an empty list is left out',
    z.array(z.int()).default([]),
    { type: 'array', items: { type: 'integer' } },
  ],
  [
    'a zero default is kept when `crd` asks for it',
    z
      .boolean()
      .default(false)
      .meta({ crd: { default: false } }),
    { type: 'boolean', default: false },
  ],
  [
    'null in `crd` leaves a key out',
    z
      .int()
      .min(0)
      .max(5)
      .meta({ crd: { maximum: null } }),
    { type: 'integer', minimum: 0 },
  ],
  [
    '`crd` also works inside an optional schema',
    z
      .int()
      .min(0)
      .meta({ crd: { minimum: null } })
      .optional()
      .meta({ description: 'One.' }),
    { description: 'One.', type: 'integer' },
  ],
  [
    'a title is left out, because only the reference pages show it',
    z.string().meta({ title: 'duration' }),
    { type: 'string' },
  ],
  [
    'a slash in a pattern is not escaped',
    z.string().regex(/^a\/b$/),
    { type: 'string', pattern: '^a/b$' },
  ],
  [
    'a transformed value has the type of its input',
    z.string().transform(Number),
    { type: 'string' },
  ],
  [
    'a count beyond 2^53',
    z.bigint().meta({ type: 'integer', format: 'int64' }),
    { type: 'integer', format: 'int64' },
  ],
  [
    'a map',
    z.record(z.string(), z.string()),
    { type: 'object', additionalProperties: { type: 'string' } },
  ],
  [
    'a strict object',
    z.strictObject({ a: z.string(), b: z.string().optional() }),
    {
      type: 'object',
      properties: { a: { type: 'string' }, b: { type: 'string' } },
      required: ['a'],
    },
  ],
  ['an empty object', z.strictObject({}), { type: 'object' }],
  [
    'int-or-string, in the only form that Kubernetes allows',
    z.union([z.int(), z.string()]).meta({ 'x-kubernetes-int-or-string': true }),
    { anyOf: [{ type: 'integer' }, { type: 'string' }], 'x-kubernetes-int-or-string': true },
  ],
] as const) {
  test(`structural schema: ${name}`, () => assert.deepEqual(crdOf(schema), expected))
}

for (const [name, schema, message] of [
  ['a union', z.strictObject({ a: z.union([z.int(), z.string()]) }), /Kind spec\.a: .*union/],
  ['anything', z.array(z.unknown()), /Kind spec\[\]: a schema without a type/],
  ['a bigint that does not say its type', z.record(z.string(), z.bigint()), /Kind spec\.\*: /],
  ['an unknown key', z.string().meta({ formt: 'int32' }), /"formt"/],
  ['an unknown key in `crd`', z.string().meta({ crd: { minimun: null } }), /"minimun"/],
] as const) {
  test(`structural schema: ${name} is rejected`, () => {
    assert.throws(() => crdOf(schema), message)
  })
}

test('the pages show defaults and types that the CRD leaves out', () => {
  const schema = jsonSchemaOf(
    z
      .int()
      .max(32)
      .default(0)
      .meta({ crd: { maximum: null } }),
  )
  assert.equal(schema.maximum, 32)
  assert.equal(schema.default, 0)
})
