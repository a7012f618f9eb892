import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { test } from 'node:test'
import { hex, VECTORS } from '../../test/support/gossip/gossip-vectors.ts'
import { GossipKeys } from './keys.ts'
import { deriveKey, hashKey } from './wire/seal.ts'

const [OLD, NEW] = ['old', 'new'].map((text) => Buffer.from(text)) as [Buffer, Buffer]
const nameOf = (key: Uint8Array | undefined) =>
  [OLD, NEW].find((secret) => key && Buffer.from(deriveKey(secret, 32)).equals(key))?.toString()

function changing(...secrets: Uint8Array[]) {
  const keys = new GossipKeys()
  keys.replace(secrets.length > 0 ? secrets : [NEW, OLD])
  return keys
}

test('without a secret nothing is sealed', () => {
  const keys = changing(new Uint8Array())
  assert.deepEqual([keys.all, keys.keyFor('a')], [[], undefined])
})

test('a secret gives the keys of MetalLB v0.14 and v0.16', () => {
  const secret = Buffer.from('AAECAwQFBgcICQoLDA0ODw')
  const keys = changing(secret)
  assert.deepEqual(keys.all, [
    hex(VECTORS.keys.aes256),
    new Uint8Array(createHash('sha256').update(secret).digest()),
  ])
  const short = new GossipKeys(16)
  short.replace([secret])
  assert.equal(short.all.length, 1)
})

test('a member gets the key that it uses: MetalLB v0.16 has another one', () => {
  for (const keys of [changing(OLD), changing(NEW, OLD)]) {
    const hashed = keys.all.find((key) => Buffer.from(key).equals(hashKey(OLD)))!
    keys.noteUse('a', hashed)
    keys.noteUse('b', deriveKey(OLD, 32))
    assert.equal(keys.keyFor('a'), hashed)
    assert.equal(nameOf(keys.keyFor('b')), 'old')
    assert.equal(nameOf(keys.keyFor('c')), 'old')
    // Ferrule replaces MetalLB on that node.
    keys.noteUse('a', deriveKey(OLD, 32))
    assert.equal(nameOf(keys.keyFor('a')), 'old')
  }
})

test('a member gets the newest key once it says that it has it', () => {
  const keys = changing()
  const meta = `x=1 ${keys.word} off=eth1`
  assert.match(keys.word, /^keys=[0-9a-f]{8},[0-9a-f]{8}$/)
  assert.equal(
    keys.noteMembers([
      { address: 'a', meta },
      { address: 'b', meta: 'x=1' },
    ]),
    false,
  )
  assert.deepEqual(
    ['a', 'b', 'c'].map((one) => nameOf(keys.keyFor(one))),
    ['new', 'old', 'old'],
  )
  assert.equal(
    keys.noteMembers([
      { address: 'a', meta },
      { address: 'b', meta },
    ]),
    true,
  )
  assert.equal(
    keys.noteMembers([
      { address: 'a', meta },
      { address: 'b', meta },
    ]),
    false,
    'once',
  )
  assert.equal(nameOf(keys.keyFor('c')), 'new')
})

test('a member that has only one of the keys gets that one', () => {
  const keys = changing()
  keys.noteUse('a', deriveKey(NEW, 32))
  keys.noteUse('b', deriveKey(OLD, 32))
  keys.noteMembers([
    { address: 'a', meta: '' },
    { address: 'b', meta: '' },
  ])
  assert.deepEqual(
    ['a', 'b'].map((one) => nameOf(keys.keyFor(one))),
    ['new', 'old'],
  )
})

test('with one key, members say nothing of it', () => {
  for (const keys of [changing(NEW), changing(NEW, NEW)]) {
    assert.deepEqual([keys.word, nameOf(keys.keyFor('a'))], ['', 'new'])
    assert.equal(keys.noteMembers([{ address: 'a', meta: '' }]), false)
  }
})
