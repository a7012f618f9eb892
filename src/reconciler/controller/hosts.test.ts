// The record of the namespaces that share an address. `../speaker/namespaces.test.ts` shows what the speakers make of it.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { pool, service } from '../../../test/support/objects/build.ts'
import { ControllerRun } from '../../../test/support/objects/controller-run.ts'

const ADDRESS = '192.0.2.1'

function web(namespace: string, created: number, { isNamed = true } = {}) {
  const named = isNamed && { 'metallb.io/loadBalancerIPs': ADDRESS }
  const annotations = { 'metallb.io/allow-shared-ip': 'k', ...named }
  return service('web', { ports: [80 + created] }, { namespace, created, annotations })
}

test('the order of arrival outlasts edits and restarts, and ends with the sharing', () => {
  const run = new ControllerRun(pool('lan', [`${ADDRESS}/32`]), web('shop', 3))
  const namespaces = () => run.pool('lan').hosts?.flatMap((entry) => entry.namespaces)
  assert.equal(namespaces(), undefined)
  run.apply(web('wiki', 2))
  run.apply(web('lab', 1))
  assert.deepEqual(namespaces(), ['shop', 'wiki', 'lab'])
  run.apply(web('lab', 1, { isNamed: false }))
  run.restart()
  assert.deepEqual(namespaces(), ['shop', 'wiki', 'lab'])
  run.delete(web('shop', 3))
  assert.deepEqual(namespaces(), ['wiki', 'lab'])
  run.delete(web('wiki', 2))
  assert.equal(namespaces(), undefined)
})

test('a namespace that replaces its Service stays first, although a former guest returns', () => {
  const withKey = (namespace: string, name: string, created: number, key: string) => {
    const annotations = { 'metallb.io/allow-shared-ip': key, 'metallb.io/loadBalancerIPs': ADDRESS }
    return service(name, { ports: [80 + created] }, { namespace, created, annotations })
  }
  const blue = withKey('shop', 'blue', 1, 'k')
  const run = new ControllerRun(pool('lan', ['192.0.2.0/29']), blue)
  run.apply(withKey('lab', 'web', 2, 'k'))
  run.apply(withKey('lab', 'web', 2, 'other'))
  run.apply(withKey('shop', 'green', 3, 'other'))
  run.delete(blue)
  assert.deepEqual(run.pool('lan').hosts, [{ address: ADDRESS, namespaces: ['shop', 'lab'] }])
})
