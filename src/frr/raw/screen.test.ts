import assert from 'node:assert/strict'
import { test } from 'node:test'
import { pino } from 'pino'
import { FatalLines } from './fatal-lines.ts'
import { screenText, whyStray } from './screen.ts'
import { commandsIn } from './split.ts'

const fatalLines = new FatalLines('/nonexistent', pino({ level: 'silent' }))

for (const [version, at] of [
  ['8.4.0', 1],
  ['10.3', 1],
  ['10.7.0', undefined],
  [undefined, undefined],
] as const) {
  test(`match metric 0, with FRR ${version}`, async () => {
    const lines = commandsIn('route-map m permit 1\n match  metric 0')
    assert.equal((await screenText(lines, { runDir: '', version, fatalLines }))?.at, at)
  })
}

test('FRR does not get the password of an undeclared neighbor, because it would log it', () => {
  const printed = () => ['bgpd\nrouter bgp 1\nneighbor fd00::1 remote-as 2']
  assert.equal(whyStray('neighbor FD00:0::1 password hush', printed), undefined)
  assert.match(whyStray('neigh fd00::2 passw hush', printed) ?? '', /no remote-as/)
})
