import assert from 'node:assert/strict'
import test from 'node:test'
import { ATTRIBUTE_VALUES } from '../../test/support/objects/attribute-values.ts'
import {
  bgpAd,
  node,
  PLAN_FLAGS,
  peer,
  pool,
  service,
  slice,
  world,
} from '../../test/support/objects/build.ts'
import { ROUTE_ATTRIBUTES } from '../api/fields/route-fields.ts'
import { BgpAdvertisementSpec } from '../api/specs/bgp-advertisement.ts'
import { planSpeaker } from '../reconciler/speaker/plan.ts'
import { numberClasses } from './classes.ts'
import { compileFrrConf } from './frr-conf.ts'
import type { FrrModel } from './model.ts'
import { traceFrrConf } from './templates.ts'

function modelWith(advertisement: Record<string, unknown>): FrrModel {
  const given = world([
    ...[node('n1'), peer('tor'), pool('p', ['192.0.2.0/24']), bgpAd('a', advertisement)],
    service('web', {}, { ips: ['192.0.2.1'] }),
    slice('web', [{ nodeName: 'n1', addresses: ['10.1.0.1'] }]),
  ])
  return planSpeaker({ ...given, node: 'n1', hostname: 'n1', ...PLAN_FLAGS }).frr
}

/** Renders a partial for the only neighbor. */
function render(partial: string): string {
  const main = '{{#each routers}}{{#each neighbors}}{{> partial}}{{/each}}{{/each}}'
  const model = modelWith({})
  const { frame } = compileFrrConf({ main, partials: new Map([['partial', partial]]) })
  return frame(model, numberClasses(model)).text
}

for (const template of [
  '{{typo}}',
  '{{#if typo}}x{{/if}}',
  '{{#if peer.typo}}x{{/if}}',
  '{{#if ../typo}}x{{/if}}',
  '{{#if port}}x{{else if typo}}y{{/if}}',
  '{{#unless typo}}x{{/unless}}',
  '{{#each typo}}x{{/each}}',
  '{{#with typo}}x{{/with}}',
  '{{#each clauses}}{{#if typo}}x{{/if}}{{/each}}',
  '{{from typo}}',
]) {
  test(`a template fails on an unknown name: ${template}`, () =>
    assert.throws(() => render(template), /"typo" not defined/))
}

test('a template may ask for an optional field that is absent', () => {
  const template =
    '{{#if peer.localASN}}x{{/if}}{{#each clauses}}{{#unless med}}y{{/unless}}{{/each}}'
  assert.equal(render(template), 'y')
})

/** These fields choose the prefixes, nodes and peers of an advertisement. */
const SELECTORS = [
  'aggregationLength',
  'aggregationLengthV6',
  'ipAddressPools',
  'ipAddressPoolSelectors',
  'nodeSelectors',
  'peers',
  'serviceSelectors',
]

test('every field of BGPAdvertisement is an attribute or a selector', () => {
  const known = [...ROUTE_ATTRIBUTES, 'communities', 'weightByEndpoints', ...SELECTORS]
  const others = Object.keys(BgpAdvertisementSpec.shape).filter((field) => !known.includes(field))
  const remedy =
    'move it to ATTRIBUTES in src/api/fields/route-fields.ts, or list it as a selector here'
  assert.deepEqual(others, [], `${others} would never reach frr.conf: ${remedy}`)
})

for (const [field, values] of Object.entries({ ...ATTRIBUTE_VALUES, communities: [['1:1']] })) {
  test(`the attribute ${field} has a line in frr.conf`, () => {
    const model = modelWith({ [field]: values.at(-1) })
    assert.ok(
      traceFrrConf(model, numberClasses(model)).origins.some((origin) => origin?.field === field),
      `templates/partials/policy.hbs needs a line that ends with {{from owner '${field}'}}`,
    )
  })
}
