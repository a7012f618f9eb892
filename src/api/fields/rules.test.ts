// Each CEL rule has a counterpart in Ferrule's parser. The parser rejects an object that breaks the rule
// at the same field and with the same sentence. `test/kube` checks the API server's half.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { BROKEN_RULES, type BrokenRule } from '../../../test/support/objects/broken-rules.ts'
import { buildCrd } from '../../../tools/generate/crd.ts'
import { DEFINITIONS } from '../../../tools/generate/definitions.ts'
import { parseObject } from '../../config/parse.ts'
import type { CelRule, JsonSchema } from './json-schema.ts'
import { celRuleOf, ruleSentence } from './rules.ts'

const NAMESPACE = 'metallb-system'

for (const row of BROKEN_RULES) {
  test(`rejected: ${row.kind} ${row.version} ${JSON.stringify(row.spec)}`, () => {
    const problems = problemsOf(row).map(({ path, message }) => ({ path, message }))
    assert.equal(problems.length, 1, 'one mistake, one problem')
    const [{ path, message } = { path: '', message: '' }] = problems
    // CEL reports the list, and the parser reports the entry.
    assert.ok(path.startsWith(`spec.${row.path}`), `${path} is at ${row.path}`)
    assert.ok(message.startsWith(row.sentence), `"${message}" says "${row.sentence}"`)
  })
}

function problemsOf({ kind, version, spec, name = 'a' }: BrokenRule) {
  const apiVersion = `metallb.io/${version}`
  const raw = { apiVersion, kind, metadata: { name }, spec }
  const parsed = parseObject(raw, NAMESPACE)
  return 'problems' in parsed ? parsed.problems : []
}

interface Place {
  readonly at: string
  readonly rule: CelRule
}

/** `BGPPeer v1beta2.spec.holdTime` and its rules, one by one. */
function* placesIn(node: JsonSchema, at: string): Generator<Place> {
  for (const rule of node['x-kubernetes-validations'] ?? []) {
    yield { at: at + (rule.fieldPath ?? ''), rule }
  }
  if (node.items) yield* placesIn(node.items, `${at}[]`)
  for (const [name, field] of Object.entries(node.properties ?? {})) {
    yield* placesIn(field, `${at}.${name}`)
  }
}

const PLACES = DEFINITIONS.map(buildCrd).flatMap(({ spec }) =>
  spec.versions.flatMap(({ name, schema }) => [
    ...placesIn(schema.openAPIV3Schema, `${spec.names.kind} ${name}`),
  ]),
)

const patternOf = (message: string) =>
  new RegExp(`^${message.split('…').map(RegExp.escape).join('.*')}$`, 's')

test('every CEL rule has an object that breaks it, except for rules about a change', () => {
  const broken = ({ at, rule }: Place) =>
    BROKEN_RULES.some(({ kind, version, path, sentence }) => {
      const where = `${kind} ${version}.spec.${path.replaceAll(/\[\d+\]/g, '[]')}`
      return where.startsWith(at) && patternOf(rule.message).test(sentence)
    })
  const unbroken = PLACES.filter((place) => place.at.includes('.spec') && !broken(place))
  assert.deepEqual(
    unbroken.map(({ at, rule }) => `${at}: ${rule.rule}`),
    ['BGPPeer v1beta2.spec.enableGracefulRestart: self == oldSelf'],
  )
})

test('Ferrule accepts the unusual spellings that MetalLB accepts', () => {
  for (const [kind, version, spec] of [
    ['IPAddressPool', 'v1beta1', { addresses: ['::ffff:10.0.0.0/104', '10.1.2.3/024'] }],
    ['IPAddressPool', 'v1beta1', { addresses: ['10.0.0.1 - 10.0.0.9', '2001:DB8::1-2001:db8::2'] }],
    ['BGPPeer', 'v1beta2', { myASN: 1, peerASN: 2, peerAddress: '::ffff:10.0.0.1' }],
    ['BGPPeer', 'v1beta2', { myASN: 1, peerASN: 2, peerAddress: '::1', sourceAddress: '' }],
    ['BGPPeer', 'v1beta1', { myASN: 1, peerASN: 2, peerAddress: '::1', keepaliveTime: '0s' }],
    ['Community', 'v1beta1', { communities: [{ name: 'a', value: 'No-Export' }] }],
  ] as const) {
    assert.deepEqual(problemsOf({ kind, version, spec, path: '', sentence: '' }), [])
  }
})

test('a sentence with values is the same from the parser and from CEL', () => {
  const rule = {
    message: `{} isn't {}`,
    shown: [
      { cel: 'self.a', of: (value: { a: string }) => value.a },
      { cel: 'self.b', of: () => 'b' },
    ],
    cel: 'false',
    at: 'a',
  }
  assert.equal(ruleSentence(rule, { a: 'a$&' }), "a$& isn't b")
  assert.deepEqual(celRuleOf(rule), {
    message: "… isn't …",
    messageExpression: `self.a + ' isn\\'t ' + self.b`,
    rule: 'false',
    fieldPath: '.a',
  })
})
