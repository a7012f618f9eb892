// The objects that the chart and the operator install: the manifests, changed by settings.
// test/install contains values and the changes that they make; UPDATE=1 writes these changes.
// test/kube/install-paths.test.ts checks that Helm creates the same objects from the same values.
import assert from 'node:assert/strict'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { readBase } from '../src/operator/base.ts'
import { installKey, installRank, type KubeObject } from '../src/operator/kube-object.ts'
import { buildObjects } from '../src/operator/objects.ts'
import { InstallSettings, SETTINGS } from '../src/operator/settings.ts'
import { installCases } from './support/installation/install-cases.ts'
import { installed, optional } from './support/installation/manifests.ts'
import { changesBetween } from './support/installation/object-changes.ts'
import { ROOT, read } from './support/repository/source.ts'

const BASE = readBase()
const UNCHANGED = buildObjects(BASE, {})
const CASES = installCases()
const byKey = (objects: readonly KubeObject[]) =>
  objects.toSorted((one, other) => (installKey(one) < installKey(other) ? -1 : 1))

test('the base contains every object of the manifests', () => {
  const all = [...installed(), ...optional()].map(({ object }) => object)
  assert.deepEqual(byKey(BASE), byKey(all))
})

test('without settings, the result is what the manifests install', () => {
  assert.deepEqual(byKey(UNCHANGED), byKey(installed().map(({ object }) => object)))
})

test('a setting with its default value changes nothing', () => {
  const values = {}
  for (const { path, initial } of SETTINGS) putAt(values, path, initial)
  assert.deepEqual(buildObjects(BASE, InstallSettings.parse(values)), UNCHANGED)
})

for (const { name, settings, golden } of CASES) {
  test(`the values ${name} make exactly the expected changes`, () => {
    const changes = changesBetween(UNCHANGED, buildObjects(BASE, settings), BASE)
    const text = changes.map((line) => `${line}\n`).join('')
    if (process.env.UPDATE) writeFileSync(join(ROOT, golden), text)
    assert.notEqual(text, '')
    assert.equal(text, existsSync(join(ROOT, golden)) ? read(golden) : '')
  })
}

test('every setting has a case with a value other than its default', () => {
  const untried = SETTINGS.filter(({ path, initial }) =>
    CASES.every(({ settings }) => {
      const given = valueAt(settings, path)
      return given === undefined || JSON.stringify(given) === JSON.stringify(initial)
    }),
  )
  assert.deepEqual(
    untried.map(({ path }) => path.join('.')),
    [],
  )
})

/** Any combination of the cases. If two of them set the same value, the later one counts. */
const together = fc.subarray([...CASES], { minLength: 1 })
/** A setting can rename an account, so accounts are compared by their component. */
const originalName = ({ kind, metadata }: KubeObject): string =>
  kind === 'ServiceAccount' ? (metadata.labels?.component ?? '') : metadata.name
const keysOf = (objects: readonly KubeObject[]) =>
  objects.map((one) => `${one.kind}/${originalName(one)}`)
const KEYS = keysOf(UNCHANGED)
const KEYS_ALONE = new Map(CASES.map((one) => [one, keysOf(buildObjects(BASE, one.settings))]))

test('combined settings add and remove the same objects as each alone, in the same order', async () => {
  const before = structuredClone(BASE)
  await fc.assert(
    fc.property(together, (some) => {
      const all = some.map(({ settings }) => settings)
      const settings = all.reduce<unknown>((sum, one) => merged(sum, one), {}) as InstallSettings
      const objects = buildObjects(BASE, settings)
      assert.deepEqual(BASE, before)
      assert.deepEqual(buildObjects(BASE, settings), objects)

      const keys = keysOf(objects)
      const alone = some.map((one) => KEYS_ALONE.get(one)!)
      for (const key of KEYS) {
        if (alone.every((one) => one.includes(key))) assert.ok(keys.includes(key), `${key} is lost`)
      }
      for (const key of keys) {
        assert.ok(
          KEYS.includes(key) || alone.some((one) => one.includes(key)),
          `${key} appears in no case alone`,
        )
      }
      const order = BASE.map(installKey)
      assert.deepEqual(
        keys,
        order.filter((key) => keys.includes(key)),
      )
      const ranks = objects.map(installRank)
      assert.deepEqual(
        ranks,
        ranks.toSorted((one, other) => one - other),
      )
    }),
  )
})

test('another namespace replaces the default one everywhere', () => {
  const settings = { namespace: 'load-balancer', prometheus: { prometheusRule: { enabled: true } } }
  const moved = JSON.stringify(buildObjects(BASE, settings))
  const left = moved.match(/[^"]*metallb-system[^"]*/g) ?? []
  assert.deepEqual(
    [...new Set(left)].filter((text) => !/^metallb-system:(?:controller|speaker)$/.test(text)),
    [],
  )
  assert.ok(moved.includes('namespace=\\"load-balancer\\"'))
})

function merged(first: unknown, second: unknown): unknown {
  if (!isPlain(first) || !isPlain(second)) return second ?? first
  const keys = [...Object.keys(first), ...Object.keys(second)]
  return Object.fromEntries(keys.map((key) => [key, merged(first[key], second[key])]))
}

const isPlain = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

function valueAt(values: unknown, path: readonly string[]): unknown {
  return path.reduce((value, key) => (value as Record<string, unknown> | undefined)?.[key], values)
}

function putAt(values: object, path: readonly string[], value: unknown): void {
  let holder = values as Record<string, Record<string, unknown>>
  for (const key of path.slice(0, -1)) holder = (holder[key] ??= {}) as typeof holder
  ;(holder as Record<string, unknown>)[path.at(-1)!] = value
}
