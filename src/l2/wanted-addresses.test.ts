import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type Address, address, addressOf } from '../net/address.ts'
import { ADDRESSES_MAX } from './counters.ts'
import { RANK_BYTES } from './layer2.ts'
import { WantedAddresses } from './wanted-addresses.ts'

const A = address('10.0.0.1')
const B = address('10.0.0.2')
const wantedOf = (which: Address, ...interfaces: string[]) => ({ address: which, interfaces })
const ignore = () => {}

test('change returns the difference, or undefined without one', () => {
  const wanted = new WantedAddresses(ignore)
  const change = (...addresses: ReturnType<typeof wantedOf>[]) => wanted.change(addresses, 1)
  assert.deepEqual(change(wantedOf(A), wantedOf(B)), {
    put: [
      { ...wantedOf(A), slot: 0 },
      { ...wantedOf(B), slot: 1 },
    ],
    removed: [],
  })
  assert.equal(change(wantedOf(B), wantedOf(A)), undefined)
  assert.deepEqual(change(wantedOf(A, 'eth0')), {
    put: [{ ...wantedOf(A, 'eth0'), slot: 0 }],
    removed: [B.text],
  })
  assert.deepEqual(wanted.all, [{ ...wantedOf(A, 'eth0'), slot: 0 }])
  assert.deepEqual(change(), { put: [], removed: [A.text] })
})

test('an address with another rank is a change', () => {
  const wanted = new WantedAddresses(ignore)
  const ranked = (last: number) => ({
    ...wantedOf(A),
    rank: new Uint8Array(RANK_BYTES).fill(last, 11),
  })
  wanted.change([ranked(1)], 1)
  assert.equal(wanted.change([{ ...ranked(1), lastOwner: 'dead' }], 2), undefined)
  assert.deepEqual(wanted.change([ranked(2)], 2)?.put, [{ ...ranked(2), slot: 0 }])
})

test('a slot is reused only after the worker has confirmed that it is free', () => {
  const begun: number[] = []
  const wanted = new WantedAddresses((slot) => begun.push(slot))
  wanted.change([wantedOf(A)], 1)
  wanted.change([], 2)
  wanted.change([wantedOf(A)], 3)
  wanted.confirm(1)
  wanted.change([wantedOf(A), wantedOf(B)], 4)
  assert.deepEqual(begun, [0, 1, 2], 'no confirmed generation has given up a slot')
  wanted.confirm(2)
  wanted.change([wantedOf(A), wantedOf(B), wantedOf(address('10.0.0.3'))], 5)
  assert.deepEqual(begun, [0, 1, 2, 0])
})

test('an address that stays keeps its slot', () => {
  const wanted = new WantedAddresses(ignore)
  wanted.change([wantedOf(A), wantedOf(B)], 1)
  wanted.change([wantedOf(B)], 2)
  wanted.change([wantedOf(B, 'eth0'), wantedOf(A)], 3)
  assert.equal(wanted.all.find(({ address: { text } }) => text === B.text)?.slot, 1)
})

test('too many addresses are rejected as a whole, and the previous list stays', () => {
  const wanted = new WantedAddresses(ignore)
  wanted.change([wantedOf(A)], 1)
  const many = Array.from({ length: ADDRESSES_MAX + 1 }, (_, i) =>
    wantedOf(addressOf(6, BigInt(i))),
  )
  assert.throws(() => wanted.change(many, 2), /at most 65536 addresses, not for 65537/)
  assert.deepEqual(wanted.all, [{ ...wantedOf(A), slot: 0 }])
})

test('an address that is listed twice fails an assertion', () => {
  assert.throws(
    () => new WantedAddresses(ignore).change([wantedOf(A), wantedOf(A, 'eth0')], 1),
    /in the list once/,
  )
})
