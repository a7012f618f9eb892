import assert from 'node:assert/strict'
import { test } from 'node:test'
import { seededRandom } from '../../test/sim/random.ts'
import { configObjects, pool } from '../../test/support/objects/build.ts'
import { resolveConfig } from '../config/resolve.ts'
import { address } from '../net/address.ts'
import { type AddressUser, claim, emptyLedger, findFree, findShared, keepClaims } from './ledger.ts'

const lan = resolveConfig(configObjects([pool('lan', ['10.0.0.0/16'])])).config.pools[0]!
const IN_LAN = { pool: lan, family: 4 } as const

const userOf = (name: string, ports: number[], more = {}): AddressUser => ({
  key: name,
  terms: {
    sharing: 'key',
    namespace: 'shop',
    backend: '',
    ports: ports.toSorted((a, b) => a - b),
    ...more,
  },
})

/** The address of each user, if they arrive in this order. */
function serve(users: readonly AddressUser[]): string[] {
  const ledger = emptyLedger(new Map([['lan', lan]]))
  return users.map((user) => {
    const at = findShared(ledger, IN_LAN, user) ?? findFree(ledger, lan, 4, 1)[0]!
    claim(ledger, 'lan', [at], user)
    return at.text
  })
}

test('a drawn Service joins the first address that fits', () => {
  const { whole } = seededRandom(1)
  const below = (count: number) => whole(0, count - 1)
  const users = Array.from({ length: 400 }, (_, at) =>
    userOf(`s${at}`, [10 + below(4), 10 + below(20), 10 + below(20)].slice(below(3)), {
      namespace: `team${below(2)}`,
      backend: `local:${below(2)}`,
    }),
  )
  const groups: AddressUser['terms'][][] = []
  const expected = users.map(({ terms }) => {
    const fits = ({ namespace, backend, ports }: typeof terms) =>
      namespace === terms.namespace &&
      backend === terms.backend &&
      !ports.some((port) => terms.ports.includes(port))
    let at = groups.findIndex((group) => group.every(fits))
    if (at < 0) at = groups.push([]) - 1
    groups[at]!.push(terms)
    return `10.0.${at >> 8}.${at & 255}`
  })
  assert.deepEqual(serve(users), expected)
})

test('Services with one key and one common port do not each visit all addresses', () => {
  let visits = 0
  const users = Array.from({ length: 1_000 }, (_, at) => {
    const { key, terms } = userOf(`s${at}`, [80, 1_000 + at])
    return Object.defineProperty({ key, terms }, 'terms', { get: () => ++visits && terms })
  })
  assert.equal(new Set(serve(users)).size, 1_000)
  assert.ok(visits < 50 * users.length, `${visits} visits`)
})

test('a search finds an address that an earlier search has not seen', () => {
  const ledger = emptyLedger(new Map([['lan', lan]]))
  const waiting = userOf('waiting', [80])
  claim(ledger, 'lan', [address('10.0.0.1')], userOf('web', [80]))
  keepClaims(ledger)
  assert.equal(findShared(ledger, IN_LAN, waiting), undefined)
  claim(ledger, 'lan', [address('10.0.0.2')], userOf('dns', [53]))
  keepClaims(ledger)
  assert.equal(findShared(ledger, IN_LAN, waiting)?.text, '10.0.0.2')
})
