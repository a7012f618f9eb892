import assert from 'node:assert/strict'
import test from 'node:test'
import { type Given, node, pool, service, slice, world } from '../../test/support/objects/build.ts'
import { hasOnlyNewServices } from './new-services.ts'

const ON_N1 = [{ nodeName: 'n1', addresses: ['10.1.0.1'] }]
const served = (name: string, ip: string) => service(name, {}, { ips: [ip] })
const OLD = [served('old', '192.0.2.1'), slice('old', ON_N1)]
const PENDING = service('pending', {})
const before = world([pool('p', ['192.0.2.0/24']), node('n1'), ...OLD, PENDING])

function after(...objects: Given[]) {
  const { services, slices } = world(objects)
  return { ...before, services, slices }
}

const CREATED = after(...OLD, PENDING, served('new', '192.0.2.2'), slice('new', ON_N1))

for (const [what, now, mayWait] of [
  ['a new Service', CREATED, true],
  ['the first address of a Service', after(...OLD, served('pending', '192.0.2.2')), true],
  ['a deleted Service', after(PENDING, served('new', '192.0.2.2')), false],
  ['lost endpoints', after(OLD[0]!, PENDING), false],
  ['another address', after(served('old', '192.0.2.9'), OLD[1]!, PENDING), false],
  ['a new Service beside a changed pool', { ...CREATED, config: world([]).config }, false],
  ['a new Service beside a changed node', { ...CREATED, nodes: new Map() }, false],
  ['no change of objects, as from the health gate', before, false],
] as const)
  test(`${what} ${mayWait ? 'may wait' : 'never waits'} for a burst`, () => {
    assert.equal(hasOnlyNewServices(before, now), mayWait)
  })
