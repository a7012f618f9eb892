import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  decodeLinkRoutes,
  Gateways,
  mayChangeDefault,
  mayChangeLinkRoutes,
} from './gateway-dumps.ts'
import { encodeHostAddress } from './rtnetlink.ts'

const zeros = (count: number) => new Array<number>(count).fill(0)
const record = (body: number[]) => [body.length + 2, 0, ...body, ...zeros(-(body.length + 2) & 3)]
const attribute = (type: number, value: number[]) => record([type, 0, ...value])
const message = (type: number, attributes: number[]) =>
  record([0, 0, type, ...zeros(23), ...attributes])
const hop = (address: number[]) => record([...zeros(6), ...attribute(5, address)])
const neighbor = (address: number[], mac: number) =>
  message(28, [...attribute(1, address), ...attribute(2, [...zeros(5), mac])])

const V4 = [10, 0, 0, 1]
const V6 = [0xfe, 0x80, ...zeros(13), 1]

for (const [route, attributes, gateway] of [
  ['IPv4', attribute(5, V4), V4],
  ['IPv6', attribute(5, V6), V6],
  ['IPv4 through an IPv6 gateway', attribute(18, [10, 0, ...V6]), V6],
  ['two next hops', attribute(9, [...hop([10, 0, 0, 3]), ...hop(V4)]), V4],
] as [string, number[], number[]][]) {
  test(`the hardware address of a gateway is found: ${route}`, () => {
    const gateways = new Gateways()
    const bytes = Uint8Array.from([
      ...message(24, [...attribute(1, [10, 0, 0, 2]), ...attributes]),
      ...neighbor([10, 0, 0, 2], 2),
      ...neighbor(gateway, 1),
    ])
    for (let end = 0; end < bytes.length; end++) gateways.read(bytes.subarray(0, end))
    assert.equal(gateways.hasMac(1), false, 'truncated messages are left out')
    gateways.read(bytes)
    assert.deepEqual([1, 2].map(gateways.hasMac), [true, false])
  })
}

test('a renewed address causes no reading of the routes, but a removed one does', () => {
  const change = (validSeconds: number) =>
    encodeHostAddress({ index: 2, address: Uint8Array.of(192, 0, 2, 10), validSeconds })
  assert.deepEqual([3, 0].map(change).map(mayChangeDefault), [false, true])
})

/** A unicast route to 10.0.0.0. */
function routeOf(length: number, ...attributes: number[][]): Uint8Array {
  const bytes = Uint8Array.from(message(24, [...attribute(1, [10, 0, 0, 0]), ...attributes.flat()]))
  bytes.set([2, length, 0, 0, 0, 0, 0, 1], 16)
  return bytes
}
const through = (index: number, table: number) => [
  ...attribute(4, [index, 0, 0, 0]),
  ...attribute(15, [table, 0, 0, 0]),
]

test('an interface has the routes of its own table that need no gateway', () => {
  const links = [
    { index: 2, master: undefined },
    { index: 3, master: 9 },
    { index: 9, master: undefined, routingTable: 10 },
  ]
  for (const [attributes, isOwn, concernsSecond] of [
    [through(2, 254), true, true],
    [through(2, 10), false, true],
    [through(3, 10), true, false],
    [through(3, 254), false, false],
    [[...through(2, 254), ...attribute(5, V4)], false, false],
  ] as [number[], boolean, boolean][]) {
    const bytes = routeOf(24, attributes)
    const found = decodeLinkRoutes(bytes, links).map(({ prefix }) => prefix.text)
    assert.deepEqual(found, isOwn ? ['10.0.0.0/24'] : [])
    assert.equal(mayChangeLinkRoutes(bytes, [2]), concernsSecond)
  }
})
