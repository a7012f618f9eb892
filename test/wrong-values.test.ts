// Puts a value of each type into every place of each kind of object, and of the requests that carry one. The webhook and a
// folder must answer each with a result or a problem, never with an exception. hostile.test.ts tries such values at random.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parse } from 'yaml'
import type { RawObject } from '../src/api/kinds.ts'
import { OWN_KINDS } from '../src/config/objects.ts'
import { parseObject } from '../src/config/parse.ts'
import { readYamlFile } from '../src/folder/yaml-file.ts'
import { WorldSnapshot } from '../src/process/snapshot.ts'
import { convert } from '../src/webhook/convert.ts'
import { reviewWrite } from '../src/webhook/review.ts'
import { EXAMPLES } from '../tools/generate/examples.ts'
import { configObjects, NAMESPACE } from './support/objects/build.ts'
import { placesIn, SAMPLE_OBJECTS, withValue } from './support/objects/sample-objects.ts'

/** JavaScript cannot turn the last object into a text. */
const WRONG: unknown[] = [
  undefined,
  null,
  true,
  -1e308,
  '',
  'constructor',
  [],
  [null],
  {},
  { toString: 1 },
]
const OWN = OWN_KINDS.map((kind) => parse(EXAMPLES[kind]) as RawObject)

function assertNeverThrows(honest: object, take: (json: string) => unknown): void {
  const exceptions = placesIn(honest).flatMap((path) =>
    WRONG.flatMap((value) => {
      try {
        take(JSON.stringify(withValue(honest, path, value)))
        return []
      } catch (error) {
        return [`${path.join('.')} = ${JSON.stringify(value)}: ${error}`]
      }
    }),
  )
  assert.deepEqual(exceptions, [])
}

function admissionOf(object: RawObject) {
  const [group, version] = object.apiVersion.split('/')
  const kind = { group, version, kind: object.kind }
  const asked = { uid: 'u', kind, name: 'a', namespace: NAMESPACE, operation: 'UPDATE' }
  const request = { ...asked, object, oldObject: { ...object, spec: {} } }
  return { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', request }
}

const admit = (body: unknown) => reviewWrite(body, { objects: configObjects([]) })

for (const object of OWN) {
  test(`the admission of a ${object.kind}`, () => {
    assertNeverThrows(admissionOf(object), (json) => admit(JSON.parse(json)))
  })

  test(`the admission of a ${object.kind} rejects an object of another kind`, () => {
    for (const other of SAMPLE_OBJECTS.filter(({ kind }) => kind !== object.kind)) {
      const answer = admit(withValue(admissionOf(object), ['request', 'object'], other))
      assert.ok('response' in answer)
      assert.equal(answer.response.status?.message, `kind: must be ${object.kind}`)
    }
  })
}

for (const [from, to] of [
  ['v1beta1', 'v1beta2'],
  ['v1beta2', 'v1beta1'],
]) {
  test(`the conversion of a BGPPeer to ${to}`, () => {
    const { spec, ...peer } = parse(EXAMPLES.BGPPeer)
    const matchExpressions = [{ key: 'a', operator: 'In', values: ['b'] }]
    const full = { ...spec, holdTime: '9s', nodeSelectors: [{ matchExpressions }] }
    const objects = [{ ...peer, apiVersion: `metallb.io/${from}`, spec: full }]
    const request = { uid: 'u', desiredAPIVersion: `metallb.io/${to}`, objects }
    const review = { apiVersion: 'apiextensions.k8s.io/v1', kind: 'ConversionReview', request }
    assertNeverThrows(review, (json) => convert(JSON.parse(json)))
  })
}

for (const [kind, object] of new Map([...OWN, ...SAMPLE_OBJECTS].map((one) => [one.kind, one]))) {
  test(`a ${kind} in a folder`, () => {
    assertNeverThrows({ apiVersion: 'v1', kind: 'List', items: [object] }, (json) => {
      const entries = [...readYamlFile(json, NAMESPACE).entries.values()]
      const snapshot = new WorldSnapshot({ namespace: NAMESPACE, lbClass: '' })
      snapshot.update(entries.map(({ ref, raw }) => ({ ref, ...parseObject(raw, NAMESPACE) })))
      snapshot.world(0).remarks!()
    })
  })
}
