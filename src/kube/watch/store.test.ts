import assert from 'node:assert/strict'
import test from 'node:test'
import { Store } from './store.ts'

/** Delivers versions from the watch, written as `name@version`. Returns the ones that the store did not know. */
function deliver(store: Store<string>, ...versions: string[]): string[] {
  return versions.filter((one) => {
    const [name = '', version = ''] = one.split('@')
    const isNews = store.isNews(name, version)
    if (isNews) store.put(name, version, one)
    return isNews
  })
}

test('a version is new only once', () => {
  const store = new Store<string>()
  assert.deepEqual(deliver(store, 'a@1', 'a@1', 'a@2', 'b@1'), ['a@1', 'a@2', 'b@1'])
})

test('events from before a write do not undo it', () => {
  const store = new Store<string>()
  deliver(store, 'a@7')
  store.wrote('a', '10', 'written')
  assert.deepEqual(deliver(store, 'a@8', 'a@9'), [])
  assert.equal(store.remove('a', '9'), undefined)
  assert.deepEqual(deliver(store, 'a@10'), [], 'the write itself, from the watch')
  assert.deepEqual(deliver(store, 'a@11'), ['a@11'])
  assert.equal(store.remove('a', '12'), 'a@11')
})

test('the answer to a write does not replace a newer version from the watch', () => {
  const store = new Store<string>()
  deliver(store, 'a@7', 'a@10', 'a@11')
  store.wrote('a', '10', 'written')
  assert.equal(store.get('a'), 'a@11')
})

test('a list removes objects that it does not contain, but not those written meanwhile', () => {
  const store = new Store<string>()
  deliver(store, 'a@1', 'b@2', 'c@3')
  store.begin()
  deliver(store, 'a@1')
  store.wrote('b', '9', 'written')
  assert.deepEqual(store.sweep(), [['c', 'c@3']])
  assert.equal(store.get('b'), 'written')
})

test('a list that begins after a write replaces it, also with an older version from a restored etcd', () => {
  const store = new Store<string>()
  store.wrote('a', '100', 'written')
  store.begin()
  assert.deepEqual(deliver(store, 'a@5'), ['a@5'])
})

test('a list that starts over forgets its first part', () => {
  const store = new Store<string>()
  deliver(store, 'a@1', 'b@1')
  store.begin()
  deliver(store, 'a@1', 'b@1')
  store.begin()
  deliver(store, 'a@1')
  assert.deepEqual(store.sweep(), [['b', 'b@1']])
})

for (const [older, newer] of [
  ['9', '10'],
  ['18446744073709551615', '18446744073709551616'],
]) {
  test(`compares versions as whole numbers of any size: ${older} is before ${newer}`, () => {
    const store = new Store<string>()
    store.wrote('a', newer!, 'written')
    assert.equal(store.isNews('a', older!), false)
  })
}

test('a version that is no number is only equal or different', () => {
  const store = new Store<string>()
  store.wrote('a', 'x-2', 'written')
  assert.equal(store.isNews('a', 'x-1'), true)
})
