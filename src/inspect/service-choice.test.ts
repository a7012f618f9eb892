import assert from 'node:assert/strict'
import { test } from 'node:test'
import { pool, service, world } from '../../test/support/objects/build.ts'
import { findServices, parseServiceName } from './service-choice.ts'

const WORLD = world([
  pool('a', ['192.0.2.0/24', '2001:db8::/120']),
  service('web', {}, { ips: ['192.0.2.1'] }),
  service('web', {}, { namespace: 'shop', ips: ['192.0.2.1', '2001:db8::1'] }),
  service('web', {}, { namespace: 'service' }),
])

function find(line: string, flag = ''): string {
  const question = parseServiceName(line.split(' '), flag)
  return findServices(question, question.namespace ?? 'default', WORLD).join()
}

for (const [line, flag, expected] of [
  ['web', '', 'default/web'],
  ['svc/web', '', 'default/web'],
  ['svc web', 'shop', 'shop/web'],
  ['service shop/web', '', 'shop/web'],
  ['service/web', 'shop', 'shop/web'],
  ['service/web', '', 'service/web'],
  ['192.0.2.1', '', 'default/web,shop/web'],
  ['2001:DB8:0::1', '', 'shop/web'],
] as const) {
  test(`explain ${line} -n "${flag}"`, () => assert.equal(find(line, flag), expected))
}

for (const [line, flag, message] of [
  ['192.0.2.7', '', /no Service has the address 192.0.2.7; it is in the pool a/],
  ['10.0.0.1', '', /no pool contains it/],
  ['shop/web', 'other', /not in the namespace other/],
  ['svc/web', 'other', /no Service "other\/web".*there is default\/web/],
] as const) {
  test(`explain ${line} -n "${flag}" fails`, () => assert.throws(() => find(line, flag), message))
}
