// A setting that nobody sets leaves the manifests as they are, also after `helm upgrade --reuse-values`. Helm renders here
// without a cluster. install-paths.test.ts compares the values of test/install.
import assert from 'node:assert/strict'
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { Document, stringify } from 'yaml'
import * as z from 'zod'
import { readBase } from '../../src/operator/base.ts'
import { buildObjects } from '../../src/operator/objects.ts'
import { type Json, setAt, spot } from '../../src/operator/places.ts'
import type { InstallSetting } from '../../src/operator/setting.ts'
import { templateOf } from '../../tools/generate/chart-template.ts'
import { releasedCharts } from '../promises/record.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { ROOT } from '../support/repository/source.ts'
import { type Helm, openHelm } from './support/helm.ts'
import { skipWithoutHelm } from './support/programs.ts'
import { byHelm, objectsIn } from './support/rendered-objects.ts'

const CHART = join(ROOT, 'charts/ferrule')

const ALL_BUT_CRDS = [
  'crds.enabled=false',
  'networkpolicies.enabled=true',
  ...['serviceMonitor', 'podMonitor', 'prometheusRule'].map(
    (kind) => `prometheus.${kind}.enabled=true`,
  ),
]

interface ScalarRow {
  readonly schema: z.ZodType
  readonly initial: Json
  readonly as?: (value: string) => Json
  /** Absent: the manifest lacks the key. */
  readonly base?: Json
  /** Values of a user, and what each puts into the manifest. */
  readonly results: readonly (readonly [value: Json, result: Json])[]
}

const NUMBER = { schema: z.int().nullable(), initial: null }
const BOOLEAN = { schema: z.boolean().nullable(), initial: null }
const TEXT = { schema: z.string(), initial: '' }
const asFlag = (value: string): string => `--flag=${value}`
const same = (...values: Json[]): ScalarRow['results'] => values.map((value) => [value, value])

const SCALARS: readonly ScalarRow[] = [
  { ...NUMBER, base: 30, results: same(0, 5, 1_000_000) },
  { ...NUMBER, results: same(0, 5) },
  { ...NUMBER, base: '30', as: String, results: [[0, '0']] },
  {
    ...NUMBER,
    base: '--flag=30',
    as: asFlag,
    results: [
      [0, '--flag=0'],
      [1_000_000, '--flag=1000000'],
    ],
  },
  { schema: z.int(), initial: 0, base: 0, results: same(5) },
  { ...BOOLEAN, base: true, results: same(false, true) },
  { ...BOOLEAN, results: same(false, true) },
  { schema: z.boolean(), initial: false, base: false, results: same(true) },
  { ...TEXT, base: 'a', results: same('b', '0') },
  { ...TEXT, base: '--flag=a', as: asFlag, results: [['b', '--flag=b']] },
]

/** A setting `name`, and the object of that name that it edits. */
function scalarCase({ schema, initial, as, base }: ScalarRow, name: string) {
  const edits = [setAt(spot(`Sample/${name}`, 'spec', 'field'), as)]
  const setting: InstallSetting = { path: [name], schema, initial, about: '', edits }
  const spec = { other: 1, ...(base !== undefined && { field: base }) }
  const object = { apiVersion: 'example.org/v1', kind: 'Sample', metadata: { name }, spec }
  return {
    setting,
    object,
    template: templateOf(new Document(object), [setting], () => undefined).text,
  }
}

test('the generator rejects a default of 0 or false that hides such a value', () => {
  for (const row of [
    { schema: z.int(), initial: 0, base: 30, results: [] },
    { schema: z.boolean(), initial: false, base: true, results: [] },
  ]) {
    assert.throws(
      () => scalarCase(row, 'sample'),
      /sample needs a nullable schema and null as its default/,
    )
  }
})

suite('the chart', { skip: await skipWithoutHelm() }, () => {
  const folder = temporaryFolder()
  let helm: Helm
  before(async () => {
    helm = await openHelm(folder.path('helm'))
  })
  after(() => folder[Symbol.dispose]())

  const template = (chart: string, ...args: string[]): Promise<string> =>
    helm.run(['template', 'any', chart, '-n', 'metallb-system', ...args])

  test('without values it yields the objects of the manifests', async () => {
    assert.deepEqual(byHelm(objectsIn(await template(CHART))), byHelm(buildObjects(readBase(), {})))
  })

  test('a value that a released chart lacks acts as its default does, so a new setting needs an empty default', async () => {
    cpSync(CHART, folder.path('reused'), { recursive: true })
    for (const { chart } of releasedCharts()) {
      folder.write('reused/values.yaml', await helm.run(['show', 'values', chart]))
      const values = ['-f', folder.path('reused/values.yaml'), `--set=${ALL_BUT_CRDS}`]
      assert.equal(
        await template(folder.path('reused'), ...values),
        await template(CHART, ...values),
      )
    }
  })

  test('an unset number, boolean or text keeps the value of the manifest, and 0 and false replace it', async () => {
    const cases = SCALARS.flatMap((row) =>
      [[undefined, row.base], [row.initial, row.base], ...row.results].map(([value, result]) => ({
        row,
        value,
        result,
      })),
    ).map((one, at) => ({ ...one, ...scalarCase(one.row, `value${at}`) }))
    const values = Object.fromEntries(
      cases.map(({ object, value }) => [object.metadata.name, value]),
    )
    folder.write(
      'scalars/Chart.yaml',
      stringify({ apiVersion: 'v2', name: 'scalars', version: '1.0.0' }),
    )
    folder.write('scalars/values.yaml', stringify(values))
    folder.write('scalars/templates/all.yaml', cases.map((one) => one.template).join('---\n'))
    const wanted = byHelm(
      cases.map(({ object, result }) => ({ ...object, spec: { other: 1, field: result } })),
    )
    assert.deepEqual(byHelm(objectsIn(await template(folder.path('scalars')))), wanted)
    const byOperator = buildObjects(
      cases.map(({ object }) => object),
      values,
      cases.map(({ setting }) => setting),
    )
    assert.deepEqual(byHelm(byOperator), wanted)
  })
})
