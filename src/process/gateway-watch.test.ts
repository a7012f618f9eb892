import assert from 'node:assert/strict'
import { type TestContext, test } from 'node:test'
import { address } from '../net/address.ts'
import { GatewayWatch } from './gateway-watch.ts'

/** A speaker that makes a pass whenever the watch asks for one, in virtual time. */
async function follow({ mock }: TestContext, first: string) {
  mock.timers.enable({ apis: ['setTimeout', 'Date'] })
  const node = { route: first as string | undefined, inUse: '', sockets: 0, readings: 0 }
  let notify = () => {}
  const pass = () => {
    const [gateways = []] = watch.of([{ family: 4 }], Date.now()).values()
    node.inUse = gateways.map((gateway) => gateway.address.text).join()
  }
  const watch = new GatewayWatch(pass, async () => ({
    readDefaultRoutes() {
      node.readings++
      const route = { interface: 'eth0', vrf: undefined, metric: 0, isFromBgp: false }
      return node.route ? [{ ...route, address: address(node.route) }] : []
    },
    watchDefaultRoutes(onChange) {
      notify = onChange
      node.sockets++
      return { [Symbol.dispose]: () => void node.sockets-- }
    },
  }))
  await watch.load()
  pass()
  /** Returns the gateway in use after the route has lasted so long. */
  const lasts = (route: string | undefined, seconds: number): string => {
    node.route = route
    notify()
    for (let step = 0; step < seconds * 10; step++) mock.timers.tick(100)
    return node.inUse
  }
  return { node, watch, lasts, pass }
}

test('the first gateway counts at once, and another one after 5 s', async (t) => {
  const { node, lasts } = await follow(t, '10.0.0.1')
  assert.equal(node.inUse, '10.0.0.1')
  assert.equal(lasts('10.0.0.2', 4.9), '10.0.0.1')
  assert.equal(lasts('10.0.0.2', 1), '10.0.0.2')
})

test('a route that vanishes or flaps changes nothing', async (t) => {
  const { lasts } = await follow(t, '10.0.0.1')
  assert.equal(lasts(undefined, 60), '10.0.0.1')
  for (const route of ['10.0.0.2', undefined, '10.0.0.2', '10.0.0.3', '10.0.0.1']) {
    assert.equal(lasts(route, 4), '10.0.0.1')
  }
})

test('a pass reads no routes without a change, and the last query closes the socket', async (t) => {
  const { node, watch, pass } = await follow(t, '10.0.0.1')
  pass()
  assert.deepEqual([node.readings, node.sockets], [1, 1])
  watch.of([], 0)
  assert.deepEqual([node.readings, node.sockets], [1, 0])
})
